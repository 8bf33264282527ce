//! One pane of a comparison: a run with its counters, faults and first difference.

use coordinator_core::{
    compare::{FaultFate, ListedFault, Parting},
    fault::Nature,
    protocol::Variant,
    protocols::ProtocolId,
};
use coordinator_worker::messages::CONVENTION;
use yew::prelude::*;

use super::{
    name_of,
    state::{Action, Pane, State},
};
use crate::{
    run::{
        model::{at_cursor::AtCursor, labels},
        store::{Action as RunAction, Dispatch},
    },
    widgets::{
        causal_past::{self, PastOf},
        conclusion::Conclusion,
        controls::{
            field::SelectField,
            icon::{Icon, IconButton, icon},
            ordering::ordering,
        },
        counters::Counters,
        menu::ActionMenu,
        parting,
        scene::{caption, summary},
        space_time::SpaceTime,
        stage::Stage,
    },
};

/// The maximum number of faults listed per run.
const MOST_FAULTS: usize = 12;

/// The properties of a [`PaneView`].
#[derive(Clone, PartialEq, Properties)]
#[expect(clippy::struct_excessive_bools, reason = "none of them follows from another")]
pub(super) struct PaneProps {
    /// The index of the run.
    pub(super) place: usize,
    pub(super) pane: Pane,
    /// The run's behaviour at the first difference.
    pub(super) parting: Option<Parting>,
    /// Whether to show the sequence diagram instead of the network view.
    pub(super) diagram: bool,
    /// Whether this is the visible pane on narrow screens.
    pub(super) in_front: bool,
    pub(super) removable: bool,
    /// Whether this run supplies the shared fault list, and therefore the title and notes.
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

    let on_run = {
        let dispatch = dispatch.clone();
        use_callback(place, move |action: RunAction, place| {
            dispatch.dispatch(Action::In(*place, action));
        })
    };
    let on_run = Dispatch::Pane(on_run);

    let past = PastOf::shown(state);
    let name = name_of(&pane);
    html! {
        <section class={classes!("pane", props.in_front.then_some("in-front"))} aria-label={name}
            style={format!("--column:{}", place + 1)}>
            <div class="pane-live">
                { head(props) }
                <Conclusion run={run.clone()} folded=true dispatch={on_run.clone()} />
                { summary(&at) }
                <div class="pane-drawing">
                    if props.diagram {
                        <SpaceTime run={run.clone()} {cursor} selection={state.selection}
                            over={past.as_ref().map(causal_past::over)} dispatch={on_run.clone()} />
                    } else {
                        <Stage at={at.clone()} playing={state.playing}
                            speed_percent={state.speed.percent()} selection={state.selection}
                            dispatch={on_run.clone()} />
                    }
                </div>
                if let Some(past) = &past {
                    { causal_past::words(past, &on_run) }
                }
                { caption(&at, state.playing) }
                <Counters at={at.clone()} convention={CONVENTION} is_split=true />
                { said(props) }
            </div>
            <div class="pane-details">{ parted(props) }{ faults(props) }</div>
            if let Some(request) = state.menu {
                <ActionMenu run={run.clone()} {cursor} {request} past_of={state.past_of} dispatch={on_run} />
            }
        </section>
    }
}

/// Renders the pane's header, with its protocol and actions.
fn head(props: &PaneProps) -> Html {
    let PaneProps { place, pane, dispatch, .. } = props.clone();
    let scenario = pane.state.run.scenario();
    let variants: Vec<&'static Variant> =
        ProtocolId::all().flat_map(|protocol| protocol.info().variants).collect();
    let variant = scenario.info().variant_of(&scenario.options);
    // A recording is not one of the variants, so it is listed after them.
    let chosen = variants.iter().position(|it| it.id == variant.id).unwrap_or(variants.len());
    let mut choices: Vec<AttrValue> = variants.iter().map(|it| it.name.into()).collect();
    choices.extend((chosen == variants.len()).then(|| name_of(&pane).into()));

    let onchange = {
        let dispatch = dispatch.clone();
        Callback::from(move |chosen: usize| {
            if let Some(variant) = variants.get(chosen) {
                dispatch.dispatch(Action::Choose(place, variant.id));
            }
        })
    };
    let remove = Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Remove(place)));

    let id = AttrValue::from(format!("protocol-{}", place + 1));
    let name = format!("Protocol of run {}", place + 1);
    html! {
        <header class="pane-head">
            <label class="visually-hidden" for={id.clone()}>{ name }</label>
            <SelectField {id} {choices} {chosen} {onchange} />
            <a href={pane.state.address()} title="Open this run in Play">{ "Play" }</a>
            if props.removable {
                <IconButton icon={Icon::Cross} name={format!("Remove {}", name_of(&pane))} onclick={remove} />
            }
        </header>
    }
}

/// Renders the first difference as a button that jumps to it.
fn parted(props: &PaneProps) -> Html {
    let Some(Parting { cursor, sentence }) = props.parting.clone() else { return html! {} };
    let seen = props.pane.state.cursor >= cursor;
    let onclick = {
        let (dispatch, place) = (props.dispatch.clone(), props.place);
        Callback::from(move |_: MouseEvent| {
            dispatch.dispatch(Action::In(place, RunAction::Seek(cursor)));
        })
    };
    let what = format!("Step {cursor}: {sentence}");
    parting::button(html! { what }, " First difference".into(), seen, onclick)
}

/// Renders the author's title.
fn said(props: &PaneProps) -> Html {
    let PaneProps { pane, leads, .. } = props;
    let run = &pane.state.run;
    let title = &run.scenario().notes.title;
    html! {
        if *leads && !title.is_empty() {
            <p class="pane-said"><strong>{ title }</strong></p>
        }
    }
}

/// Lists each fault with a link to its step, or the reason that it does not occur in this run.
fn faults(props: &PaneProps) -> Html {
    let PaneProps { place, pane, dispatch, .. } = props;
    let trace = &pane.state.run.trace;
    let fault = |(fault, fate): (&ListedFault, &FaultFate)| match fate {
        FaultFate::Absent(why) => html! {
            <span><strong>{ "Skipped: " }</strong>{ format!("the fault “{}” does not occur in this run, because {why}.", fault.words) }</span>
        },
        FaultFate::Happens(step) => {
            let (cursor, place, dispatch) = (step + 1, *place, dispatch.clone());
            let seek = Callback::from(move |_: MouseEvent| {
                dispatch.dispatch(Action::In(place, RunAction::Seek(cursor)));
            });
            html! {
                <span>
                    { labels::capitalized(&labels::with_display_names(&trace.setup, &fault.words)) }{ ". " }
                    <button type="button" class="plain" onclick={seek}>
                        { format!("Show step {cursor} (tick {})", trace.at(cursor).0) }
                    </button>
                </span>
            }
        }
    };

    let (order, faults): (Vec<_>, Vec<_>) =
        pane.under.faults.iter().zip(&*pane.fates).partition(|(it, _)| it.nature == Nature::Order);
    let glyph = |it: &(&ListedFault, &FaultFate)| match it {
        (_, FaultFate::Absent(_)) => Icon::Warning,
        (it, _) if it.nature == Nature::Order => Icon::On,
        _ => Icon::Bolt,
    };

    let listed = |these: &[(&ListedFault, &FaultFate)]| {
        html! {
            <ul>
                for (nth, it) in these.iter().take(MOST_FAULTS).enumerate() {
                    <li key={nth} class={classes!(matches!(it.1, FaultFate::Absent(_)).then_some("is-absent"))}>
                        { icon(glyph(it)) }
                        { fault(*it) }
                    </li>
                }
                if let Some(more @ 1..) = these.len().checked_sub(MOST_FAULTS) {
                    <li>{ format!("and {more} more") }</li>
                }
            </ul>
        }
    };

    html! {
        if !pane.fates.is_empty() {
            <div class="faults">
                if !faults.is_empty() {
                    { listed(&faults) }
                }
                { ordering(order.len(), listed(&order)) }
            </div>
        }
    }
}
