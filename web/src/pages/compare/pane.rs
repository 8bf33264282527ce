//! One pane of a comparison: a run's outcome, its picture and its main measures.

use coordinator_engine::registry::ProtocolId;
use coordinator_explain::compare::LockTimes;
use coordinator_protocols::protocol::Variant;
use yew::prelude::*;

use super::{
    caveat, name_of,
    rows::rows,
    state::{Action, Pane, State},
};
use crate::{
    routes::variants::offered,
    run::{
        model::at_cursor::AtCursor,
        store::{Action as RunAction, Dispatch, ViewChange},
    },
    widgets::{
        causal_past::{self, PastOf},
        conclusion::{Conclusion, outcome_tag},
        controls::{
            field::SelectField,
            icon::{Icon, IconButton, icon},
        },
        menu::ActionMenu,
        scene::{caption, summary},
        space_time::SpaceTime,
        stage::Stage,
        window::use_is_wide,
    },
};

/// The length of a protocol's name above which a smaller font is used.
const LONG_NAME: usize = 20;
/// The reply to a menu entry that asks for one of Play's panels.
const NO_PANELS: &str =
    "To change the settings of this run, choose Open in Play under All measures.";

/// The properties of a [`PaneView`].
#[derive(Clone, PartialEq, Properties)]
#[expect(clippy::struct_excessive_bools, reason = "none of them follows from another")]
pub(super) struct PaneProps {
    /// The index of the run.
    pub(super) place: usize,
    pub(super) pane: Pane,
    /// Whether to show the sequence diagram instead of the network view.
    pub(super) diagram: bool,
    /// Whether this is the visible pane on narrow screens.
    pub(super) in_front: bool,
    pub(super) removable: bool,
    /// Whether this run supplies the title and notes.
    pub(super) leads: bool,
    pub(super) dispatch: UseReducerDispatcher<State>,
}

/// Renders one run of the comparison.
#[component]
pub(super) fn PaneView(props: &PaneProps) -> Html {
    let PaneProps { place, pane, dispatch, .. } = props.clone();
    let state = &pane.state;
    let (run, cursor) = (&state.run, state.cursor);
    let at = use_memo((run.clone(), cursor), |(run, cursor)| AtCursor::new(run, *cursor));
    let locked_longest =
        use_memo(run.clone(), |run| LockTimes::longest(&run.trace).map_or(0, |(nth, _)| nth));
    let is_wide = use_is_wide();

    let on_run = {
        let dispatch = dispatch.clone();
        use_callback(place, move |action: RunAction, place| {
            dispatch.dispatch(match action {
                RunAction::View(ViewChange::ShowPanel(_)) => {
                    Action::All(RunAction::View(ViewChange::Say(NO_PANELS.into())))
                }
                action => Action::In(*place, action),
            });
        })
    };
    let on_run = Dispatch::Pane(on_run);

    let past = PastOf::shown(state);
    let is_under_way = cursor < run.end() && (cursor > 0 || state.is_playing());
    let class = classes!(
        "pane",
        props.in_front.then_some("in-front"),
        is_under_way.then_some("is-under-way")
    );

    html! {
        <section {class} aria-label={name_of(&pane)}>
            if is_wide {
                { head(props) }
            }
            <div class="pane-words">
                if let Some(caveat) = caveat(&pane) {
                    <p class="caveat">{ caveat }</p>
                }
                { said(props) }
                <Conclusion run={run.clone()} folded=true untagged=true dispatch={on_run.clone()} />
                { caption(&at, pane.state.playback) }
            </div>
            <div class="pane-picture">
                { summary(&at) }
                <div class="stage-slot">
                    if props.diagram {
                        <SpaceTime run={run.clone()} {cursor} selection={state.selection}
                            over={past.as_ref().map(causal_past::over)} dispatch={on_run.clone()} />
                    } else {
                        <Stage at={at.clone()} playing={state.is_playing()} whole=true
                            speed_percent={state.speed.percent()} selection={state.selection}
                            dispatch={on_run.clone()} />
                    }
                </div>
                if let Some(past) = &past {
                    { causal_past::words(past, &on_run) }
                }
            </div>
            { rows(&at, *locked_longest) }
            if !is_wide {
                { head(props) }
            }
            if let Some(request) = state.menu.clone() {
                <ActionMenu run={run.clone()} {cursor} {request} past_of={state.past_of}
                    button={state.fault_button} dispatch={on_run} />
            }
        </section>
    }
}

/// Renders the pane's header, with its protocol and its outcome.
fn head(props: &PaneProps) -> Html {
    let PaneProps { place, pane, dispatch, .. } = props.clone();
    let scenario = pane.state.run.scenario();
    let variants: Vec<&'static Variant> =
        ProtocolId::all().flat_map(|protocol| offered(protocol.info())).collect();
    let variant = scenario.info().variant_of(&scenario.options);
    // A recording, a changed rule, or a variant that is not offered, is listed last.
    let own_name = name_of(&pane);
    let chosen = variants
        .iter()
        .position(|it| it.id == variant.id && it.name == own_name)
        .unwrap_or(variants.len());
    let mut choices: Vec<AttrValue> = variants.iter().map(|it| it.name.into()).collect();
    let protocol = AttrValue::from(own_name);
    if chosen == variants.len() {
        let qualifier = if choices.contains(&protocol) { ", modified" } else { "" };
        choices.push(format!("{protocol}{qualifier}").into());
    }

    let onchange = {
        let dispatch = dispatch.clone();
        Callback::from(move |chosen: usize| {
            if let Some(variant) = variants.get(chosen) {
                dispatch.dispatch(Action::Choose(place, variant.id));
            }
        })
    };
    let remove = Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Remove(place)));

    let is_long = protocol.len() > LONG_NAME;
    let id = AttrValue::from(format!("protocol-{}", place + 1));
    let name = format!("Protocol of run {}", place + 1);
    html! {
        <header class="pane-head">
            <label class="visually-hidden" for={id.clone()}>{ name }</label>
            <div class={classes!("pane-name", is_long.then_some("is-long"))} data-name={protocol}>
                { icon(Icon::Down) }
                <SelectField {id} {choices} {chosen} {onchange} />
            </div>
            <p class="pane-outcome">
                if pane.difference.is_none() {
                    if pane.state.cursor < pane.state.run.end() {
                        <small>{ "In the end: " }</small>
                    }
                    { outcome_tag(&pane.state.run) }
                }
            </p>
            if props.removable {
                <IconButton icon={Icon::Cross} name={format!("Remove {}", name_of(&pane))} onclick={remove} />
            }
        </header>
    }
}

/// Renders the author's title.
fn said(props: &PaneProps) -> Html {
    let PaneProps { pane, leads, .. } = props;
    let run = &pane.state.run;
    let title = &run.scenario().notes.title;
    html! {
        if *leads && !title.is_empty() {
            <p><strong>{ title }</strong></p>
        }
    }
}
