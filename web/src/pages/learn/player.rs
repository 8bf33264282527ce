//! The player embedded in a lesson.

use std::{cell::RefCell, rc::Rc};

use coordinator_engine::scenario::{Draft, Link, Notes, Scenario};
use coordinator_protocols::protocol::{Convention, ProcessSet};
use yew::prelude::*;

use super::fault_row::fault_row;
use crate::{
    hooks::{
        use_auto_dismiss::use_auto_dismiss, use_focus_rescued::use_focus_rescued, use_keys,
        use_playback::use_playback, use_remembered_details::use_remembered_details,
    },
    platform::{media::reduced_motion, page},
    run::{
        model::{at_cursor::AtCursor, panel::Details, run::Run},
        store::{Action, Dispatch, Edit, Move, Playback, Rules, State, Transport, ViewChange},
    },
    widgets::{
        conclusion::{Conclusion, Offer},
        controls::{
            icon::{Icon, IconButton},
            levels::Levels,
            live_line::live_line,
            scrubber::Scrubber,
            transport::{self, stepper},
        },
        counters::Counters,
        menu::ActionMenu,
        panels::inspector::diagram,
        scene::{self, scene},
    },
};

/// A run and a cursor in it.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Place {
    pub(super) run: Rc<Run>,
    pub(super) cursor: u32,
}

/// An optional row of a player.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extra {
    /// The live counters. Figures omit them, because they would answer the questions that follow.
    Counters,
    /// The message counter alone, for the same reason.
    MessageCounter,
    /// Buttons for the faults that the exercise allows. Playback also stops around the log writes
    /// and sends of the processes.
    Faults(ProcessSet),
}

/// The properties of a [`Player`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct PlayerProps {
    /// The initial run. Changing it resets the player.
    pub(super) scenario: Scenario,
    /// A saved attempt to show first. "Start again" still returns to `scenario`.
    #[prop_or_default]
    pub(super) resume: Option<Link>,
    /// The initial cursor. Defaults to the start.
    #[prop_or_default]
    pub(super) at: Option<u32>,
    /// Whether playback starts automatically.
    #[prop_or_default]
    pub(super) play: bool,
    /// Whether the player also says why things happen. Until an exercise is solved, the remarks,
    /// the author's notes, the conclusion and the link to Play would all give away its answer.
    #[prop_or(true)]
    pub(super) explains: bool,
    /// Whether the bar and the diagram leave out what has not been played, which in a hunt would
    /// reveal a violation.
    #[prop_or_default]
    pub(super) hides_future: bool,
    /// The actions that the conclusion offers. `None` hides it.
    #[prop_or(Some(Offer::Nothing))]
    pub(super) conclusion: Option<Offer>,
    /// The ids of the allowed fault kinds and of vote changes. `None` allows everything.
    #[prop_or_default]
    pub(super) may: Option<Vec<String>>,
    /// The extra row to show above the controls.
    #[prop_or_default]
    pub(super) extra: Option<Extra>,
    /// The result of an exercise, which takes the place of the caption's remark.
    #[prop_or_default]
    pub(super) result: Option<Html>,
    /// Called whenever the run or the cursor changes.
    #[prop_or_default]
    pub(super) on_place: Callback<Place>,
}

/// The cursor that opens a run at its end.
pub(super) const END: u32 = u32::MAX;

thread_local! {
    /// The player that started most recently.
    static ACTIVE: RefCell<Option<(NodeRef, Dispatch)>> = const { RefCell::new(None) };
}

/// Pauses the previous player when this one starts.
#[hook]
fn use_exclusive_playback(root: &NodeRef, playing: bool, dispatch: &Dispatch) {
    let (root, dispatch) = (root.clone(), dispatch.clone());
    use_effect_with(playing, move |playing| {
        if *playing
            && let Some((other, other_dispatch)) = ACTIVE.replace(Some((root.clone(), dispatch)))
            && other != root
        {
            other_dispatch.dispatch(Action::Transport(Transport::Pause));
        }
    });
}

/// Returns the run with which the player starts.
fn first_run(props: &PlayerProps) -> Scenario {
    if props.explains {
        return props.scenario.clone();
    }
    let draft = Draft { notes: Notes::default(), ..props.scenario.draft() };
    draft.build().unwrap_or_else(|_| props.scenario.clone())
}

fn initial_state(props: &PlayerProps) -> State {
    let start = || Link { cursor: props.at, ..Link::new(first_run(props)) };
    let rules = match props.extra {
        Some(Extra::Faults(watched)) => Rules::exercise(props.may.as_deref(), watched),
        _ => Rules::new(props.may.as_deref(), false),
    };

    let mut state = State::new(&props.resume.clone().unwrap_or_else(start)).with_rules(rules);
    state.playback = Playback::starting(props.play && !reduced_motion());
    if props.play && reduced_motion() {
        state.cursor = state.run.end();
        state.furthest = state.cursor;
    }
    state
}

/// Renders the player.
#[component]
pub(super) fn Player(props: &PlayerProps) -> Html {
    let state: UseReducerHandle<State> = use_reducer(|| initial_state(props));
    let dispatch = Dispatch::from(state.dispatcher());
    use_playback(&state, &dispatch);
    use_auto_dismiss(state.notice.as_ref(), &dispatch);

    let (run, cursor) = (&state.run, state.cursor);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));
    {
        let on_place = props.on_place.clone();
        use_effect_with((run.clone(), cursor), move |(run, cursor)| {
            on_place.emit(Place { run: run.clone(), cursor: *cursor });
        });
    }

    let onkeydown = {
        let dispatch = dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(action) = use_keys::action_of(&event) {
                event.prevent_default();
                dispatch.dispatch(action);
            }
        })
    };

    use_remembered_details(crate::platform::keys::LEARN_DETAILS, state.view.panel, &dispatch);
    let first = use_memo((), |()| first_run(props));
    let root = use_node_ref();
    use_exclusive_playback(&root, state.is_playing(), &dispatch);

    let buttons = (
        cursor == 0,
        cursor == run.end(),
        state.history.can_undo(),
        run.scenario() == &*first,
        state.notice.is_some(),
        run.digest,
    );
    // A player that started by itself must not take the focus, which would scroll the page.
    let focus_home = use_state_eq(NodeRef::default);
    use_focus_rescued(&focus_home, buttons);
    let (setter, focused) = (focus_home.setter(), root.clone());
    let onfocusin = move |_| setter.set(focused.clone());

    let class = classes!(
        "player",
        (!props.explains).then_some("is-question"),
        props.hides_future.then_some("hides-future")
    );
    html! {
        <div ref={root} {class} role="group" aria-label="Player" tabindex="-1" data-own-keys="" {onkeydown} {onfocusin}>
            // Another isolation level is a fix, so it is offered only where it cannot give away the
            // answer to an exercise.
            if props.conclusion == Some(Offer::Fix) {
                <Levels run={run.clone()} dispatch={dispatch.clone()} />
            }
            { scene(&state, &at, &dispatch, scene::Place::Text) }
            if let Some(extra @ (Extra::Counters | Extra::MessageCounter)) = props.extra {
                <Counters at={at.clone()} convention={Convention::RStar} only_messages={extra == Extra::MessageCounter} />
            } else if let Some(Extra::Faults(_)) = props.extra {
                <div class="player-result" role="status">{ props.result.clone() }</div>
                { fault_row(&state, &dispatch) }
            }
            { controls(&state, &first, props, &dispatch) }
            if let Some(offer) = props.conclusion.clone() && props.explains && state.shows_outcome() {
                <Conclusion run={run.clone()} folded=true {offer} dispatch={dispatch.clone()} />
            }
            if state.details().diagram || state.past_of.is_some() {
                <div class="diagram-zone">{ diagram(&state, &dispatch) }</div>
            }
            { live_line(&at, state.playback, state.notice.as_ref().map(|it| &*it.words)) }
            if let Some(request) = state.menu.clone() {
                <ActionMenu run={run.clone()} {cursor} {request} {dispatch} may={props.may.clone()}
                    button={state.fault_button} past_of={state.past_of} />
            }
        </div>
    }
}

/// Renders the playback controls and the link to Play.
fn controls(state: &State, first: &Scenario, props: &PlayerProps, dispatch: &Dispatch) -> Html {
    let State { run, cursor, .. } = state;
    let act = |action: Action| {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(action.clone()))
    };

    let is_open = state.details().diagram;
    let toggle = Action::View(ViewChange::ShowPanel(
        Details { diagram: !is_open, ..Details::default() }.number(),
    ));
    let changed = run.scenario() != first;
    let again = {
        let (dispatch, first) = (dispatch.clone(), first.clone());
        Callback::from(move |_: MouseEvent| {
            let link = Link::new(first.clone()).into();
            dispatch.dispatch(Edit::Open { link, play: false });
        })
    };

    html! {
        <div class="player-controls">
            <div class="transport-row">
                { transport::buttons(state.is_playing(), (*cursor == 0, *cursor == run.end()), dispatch) }
                <Scrubber run={run.clone()} cursor={*cursor} range={(0, run.end())}
                    convention={matches!(props.extra, Some(Extra::Counters | Extra::MessageCounter)).then_some(Convention::RStar)}
                    hides_future={props.hides_future} dispatch={dispatch.clone()} />
            </div>
            <div class="player-row">
                { stepper(format!("step {cursor} of {}", run.end()), (*cursor == 0, *cursor == run.end()), dispatch) }
                <button type="button" disabled={*cursor == run.end()} onclick={act(Action::Move(Move::Seek(run.end())))}>{ "Skip to end" }</button>
                <IconButton icon={Icon::Undo} name="Undo" hint="Ctrl+Z"
                    disabled={!state.history.can_undo()} onclick={act(Action::Edit(Edit::Undo))} />
                if changed {
                    <button type="button" onclick={again}>{ "Start again" }</button>
                }
                <button type="button" aria-pressed={is_open.to_string()} onclick={act(toggle)}>{ "Sequence diagram" }</button>
                if props.explains {
                    <a class="to-run" href={format!("{}{}", page::root(), state.address())}>{ "Open in Play" }</a>
                }
            </div>
        </div>
    }
}

#[cfg(test)]
mod walk_tests;
