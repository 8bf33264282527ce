//! The container of the side tabs and the selected panel.

use std::rc::Rc;

use yew::prelude::*;

use super::{
    cost_chart::CostChart, cost_table::CostTable, event_list::EventList, event_terms::event_terms,
    node_cards::node_cards, notes::NotesPanel, saga::saga_panel, selection::selection_strip,
    setup::SetupPanel, tabs::Tabs, verdict::verdict_panel,
};
use crate::{
    platform::worker::WorkerHandle,
    run::{
        model::{
            at_cursor::AtCursor,
            panel::{Details, Panel},
            run::Run,
        },
        store::{Dispatch, Selection, State},
    },
    widgets::{
        causal_past::{self, PastOf},
        space_time::SpaceTime,
        window,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = concat!(
    include_str!("inspector.css"),
    include_str!("node_cards.css"),
    include_str!("cost_table.css"),
    include_str!("cost_chart.css"),
);

/// The height of the network view from which the event list has room below a run's description.
const TALL: i32 = 500;

/// Renders the tabs and the open panel.
pub fn inspector(
    state: &State,
    at: &Rc<AtCursor>,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) -> Html {
    let (details, family) = (state.details(), state.run.scenario().info().family);
    let Details { panel: Some(chosen), diagram } = details else { return html! {} };
    let chosen = available(chosen, &state.run);
    let has_costs = state.run.capabilities().has_costs();

    html! {
        <section class="inspector" aria-label="Inspector">
            <style>{ STYLE }</style>
            <Tabs {chosen} {diagram} {family} {has_costs} dispatch={dispatch.clone()} />
            if state.selection != Selection::None {
                { selection_strip(at, state.selection, dispatch) }
            }
            <div class="tab-panel" id="panel" role="tabpanel" aria-labelledby={chosen.tab().id()}>
                { panel(state, at, dispatch, worker) }
            </div>
        </section>
    }
}

/// Renders the sequence diagram, with the causal past if one is shown.
pub(crate) fn diagram(state: &State, dispatch: &Dispatch) -> Html {
    let past = PastOf::shown(state);
    html! {
        <>
            if let Some(past) = &past {
                { causal_past::words(past, dispatch) }
            }
            <SpaceTime run={state.run.clone()} cursor={state.cursor} selection={state.selection}
                over={past.as_ref().map(causal_past::over)} dispatch={dispatch.clone()} />
        </>
    }
}

/// Renders the open panel.
pub fn panel(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch, worker: &WorkerHandle) -> Html {
    let State { run, selection, view, .. } = state;
    match available(state.details().panel.unwrap_or(Panel::Events), run) {
        Panel::Events | Panel::Diagram => html! {
            <>
                { watch_for(run) }
                <EventList run={run.clone()} cursor={state.cursor} dispatch={dispatch.clone()} />
                { event_terms(at) }
            </>
        },
        Panel::Processes => node_cards(at, *selection, dispatch),
        Panel::Verdict => verdict_panel(at, dispatch),
        Panel::Costs => html! {
            <CostTable at={at.clone()} convention={view.convention} dispatch={dispatch.clone()} />
        },
        Panel::CostChart => html! {
            <CostChart run={run.clone()} convention={view.convention} dispatch={dispatch.clone()} />
        },
        Panel::Saga => saga_panel(at),
        Panel::Notes => html! { <NotesPanel at={at.clone()} dispatch={dispatch.clone()} /> },
        Panel::Setup => html! {
            <SetupPanel run={run.clone()} dispatch={dispatch.clone()} worker={worker.clone()} />
        },
    }
}

/// Returns the panel to show for one that a link or an earlier run has opened.
fn available(panel: Panel, run: &Run) -> Panel {
    if !run.capabilities().has_costs() && panel.is_about_costs() { Panel::Verdict } else { panel }
}

/// Renders the description of a library run.
fn watch_for(run: &Run) -> Html {
    match run.entry {
        None => html! {},
        Some(entry) => html! {
            <details class="watch-for" open={window::stage_room().height > TALL}>
                <summary>{ "What to watch for" }</summary>
                <p>{ entry.watch_for }</p>
            </details>
        },
    }
}
