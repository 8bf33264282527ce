//! The container of the side tabs and the selected panel.

use std::rc::Rc;

use coordinator_core::scenario::FIRST;
use yew::prelude::*;

use super::{
    cost_chart::CostChart, cost_table::CostTable, event_list::EventList, node_cards::node_cards,
    notes::NotesPanel, saga::saga_panel, selection::selection_strip, setup::SetupPanel, tabs::Tabs,
    verdict::verdict_panel,
};
use crate::{
    platform::worker::WorkerHandle,
    run::{
        model::{at_cursor::AtCursor, panel::Panel, run::Run},
        store::{Dispatch, Selection, State},
    },
    widgets::{
        lazy::{Lazy, lazy},
        window,
    },
};

/// Renders the panels next to the network view.
pub fn inspector(
    state: &State,
    at: &Rc<AtCursor>,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) -> Html {
    let State { run, cursor, selection, view, .. } = state;
    let (cursor, selection) = (*cursor, *selection);
    let family = run.scenario().info().family;
    let panel = Panel::numbered(view.panel, family);
    html! {
        <section class="inspector" aria-label="Inspector">
            <Tabs chosen={panel} {family} dispatch={dispatch.clone()} />
            if selection != Selection::None {
                { selection_strip(at, selection, dispatch) }
            }
            <div
                class="tab-panel"
                id="panel"
                role="tabpanel"
                aria-labelledby={panel.tab().id()}
            >
                if matches!(panel, Panel::Events | Panel::Diagram) {
                    { watch_for(run) }
                    <EventList run={run.clone()} {cursor} dispatch={dispatch.clone()} />
                    { lazy(Lazy::Terms(at.clone())) }
                } else {
                    { lazy(Lazy::Panel(state.clone().into(), at.clone(), dispatch.clone(), worker.clone())) }
                }
            </div>
        </section>
    }
}

/// Renders the selected panel, unless it is the event list.
pub fn panel(state: &State, at: &Rc<AtCursor>, dispatch: &Dispatch, worker: &WorkerHandle) -> Html {
    let State { run, selection, view, .. } = state;
    match Panel::numbered(view.panel, run.scenario().info().family) {
        Panel::Events | Panel::Diagram => html! {},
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

/// Renders the description of a library run. It starts collapsed on the first run, which has the introduction.
fn watch_for(run: &Run) -> Html {
    match run.entry {
        None => html! {},
        Some(entry) => html! {
            <details class="watch-for" open={window::is_wide() && entry.id != FIRST.id}>
                <summary>{ "What to watch for" }</summary>
                <p>{ entry.watch_for }</p>
            </details>
        },
    }
}
