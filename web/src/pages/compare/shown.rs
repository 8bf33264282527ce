//! The large layout used in presentations, embeds and exported images.

use std::rc::Rc;

use coordinator_explain::compare::outcome_tick;
use coordinator_protocols::{num::bounded, protocol::Level};
use coordinator_worker::messages::CONVENTION;
use yew::prelude::*;

use super::{caveat, is_order_in_store, state::State, toolbar::fault_controls};
use crate::{
    routes::Screen,
    run::{
        model::{at_cursor::AtCursor, caption::Caption},
        store::{Action as RunAction, Dispatch, Rules, State as RunState},
    },
    widgets::{
        controls::notices::quoting,
        elsewhere::lab_link,
        menu::ActionMenu,
        presentation::{Presentation, Progress},
        stage::Stage,
    },
};

/// The layout's styles, which exported images also need.
pub(super) const STYLE: &str = include_str!("shown.css");
/// The caption length above which a smaller font is used.
const LONG_CAPTION: usize = 70;
/// The number of processes above which the network view uses small cards.
const FEW: usize = 5;

/// Renders the presentation screen.
pub(super) fn presentation(
    state: &UseReducerHandle<State>,
    dispatch: &Dispatch,
    on_run: &OnRun,
) -> Html {
    let progress = progress(state);
    let tools = html! { <div class="compare compare-tools">{ fault_controls(state) }</div> };
    html! {
        <Presentation title={state.title()} {progress} {tools} dispatch={dispatch.clone()}>
            <style>{ super::STYLE }{ STYLE }</style>
            { told(state) }
            { runs(state, Some(on_run)) }
        </Presentation>
    }
}

/// Returns the playback state of a comparison, whose steps are its rows.
pub(super) fn progress(state: &State) -> Progress {
    Progress {
        cursor: bounded(state.row),
        end: bounded(state.end()),
        playing: state.is_playing(),
        speed: state.panes[0].state.speed,
        has_notes: state.notes().next().is_some(),
    }
}

/// Renders the current notice, such as an error in the URL.
pub(super) fn told(state: &State) -> Html {
    html! {
        if let Some(notice) = &state.notice {
            <p class="shown-notice" role="alert">
                { quoting(&notice.words) }{ " " }{ lab_link(state.lab_url(), Some("_blank")) }
            </p>
        }
    }
}

/// A callback that applies an action to the run at an index.
pub(super) type OnRun = Callback<(usize, RunAction)>;

/// Renders the runs side by side. Selection is disabled without `on_run`.
pub(super) fn runs(state: &State, on_run: Option<&OnRun>) -> Html {
    let run = |(place, pane): (usize, &super::state::Pane)| {
        html! { <ShownRun key={place} {place} run={pane.state.clone()} note={state.note_of(place)}
        caveat={caveat(pane)} on_run={on_run.cloned()} /> }
    };
    html! {
        <div class={format!("shown of-{}", state.panes.len())}>
            { for state.panes.iter().enumerate().map(run) }
        </div>
    }
}

#[derive(Clone, PartialEq, Properties)]
struct ShownRunProps {
    place: usize,
    run: Rc<RunState>,
    /// The author's note for this step. If it is empty, the caption or the outcome is shown
    /// instead.
    note: String,
    /// The statement that the run lacks one of the faults, if it does.
    caveat: Option<String>,
    on_run: Option<OnRun>,
}

/// Renders one run, which only a presenter can break. Its end has the tick of its outcome, unless the
/// run lacks a fault and has to say that instead.
#[component]
fn ShownRun(props: &ShownRunProps) -> Html {
    let ShownRunProps { run: state, note, .. } = props;
    let (run, cursor) = (&state.run, state.cursor);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));

    let tools = (props.place, props.on_run.clone());
    let dispatch = use_callback(tools, |action: RunAction, (place, on_run)| {
        if let Some(on_run) = on_run {
            on_run.emit((*place, action));
        }
    });

    let dispatch = Dispatch::Pane(dispatch);
    let rules =
        if state.screen == Screen::Present { state.rules.clone() } else { Rules::read_only() };

    // A run may go wrong long after its last decision.
    let reached = use_memo((run.clone(), cursor == run.end()), |(run, is_at_end)| {
        if *is_at_end && !run.goes_wrong() { outcome_tick(&run.trace) } else { None }
    });
    let caption = match cursor {
        _ if !note.is_empty() => note.clone(),
        _ if cursor == run.end() => run.explanation().outcome.clone(),
        _ => Caption::of(&at, state.playback).text,
    };
    let crowded = (run.trace.setup.processes.len() > FEW).then_some("is-crowded");
    let long = (caption.chars().count() > LONG_CAPTION).then_some("is-long");
    let name = super::name_with_changes(run);
    // The names of the other stores include their levels.
    let is_serialisable = Level::of(&run.trace.setup) == Some(Level::Serialisable);
    let level = (is_serialisable && !is_order_in_store(run)).then_some(" (serialisable)");
    let messages = at.costs(CONVENTION).total.messages;

    html! {
        <section class={classes!("shown-run", crowded)} aria-label={name.clone()}>
            <div class="shown-head">
                <h2>{ name }{ level }</h2>
                if state.screen == Screen::Present {
                    <p class="shown-count"><b>{ messages }</b>{ if messages == 1 { " message" } else { " messages" } }</p>
                }
            </div>
            <div class="present-stage stage-slot">
                <div>
                    <Stage at={at.clone()} playing={state.is_playing()} speed_percent={state.speed_percent()}
                        selection={state.selection} whole=true {rules} dispatch={dispatch.clone()} />
                </div>
            </div>
            <div class="shown-words">
                <p class={classes!("shown-caption", long)}>{ caption }</p>
                if let Some(caveat) = &props.caveat {
                    <p class="shown-caveat">{ caveat }</p>
                } else if let Some(tick) = *reached {
                    <p class="shown-tick">{ format!("Outcome reached at tick {}", tick.0) }</p>
                }
            </div>
            if let Some(request) = state.menu.clone() {
                <ActionMenu run={run.clone()} {cursor} {request} button={state.fault_button} lacks_panels=true {dispatch} />
            }
        </section>
    }
}
