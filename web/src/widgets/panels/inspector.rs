//! The panels beside the stage: one is in front, the others are a tab away.

use std::rc::Rc;

use coordinator_core::protocol::ProtocolFamily;
use yew::prelude::*;

use super::{
    cost_chart::CostChart, cost_table::CostTable, event_list::EventList, node_cards::node_cards,
    notes::NotesPanel, saga::saga_panel, selection::selection_strip, setup::SetupPanel,
    verdict::verdict_panel,
};
use crate::{
    platform::{focus, worker::WorkerHandle},
    run::{
        model::{at_cursor::AtCursor, panel::Panel, run::Run},
        store::{Action, Dispatch, Selection, State},
    },
    widgets::{
        lazy::{Lazy, lazy},
        window,
    },
};

/// The panels beside the stage.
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
                aria-labelledby={format!("tab-{}", panel.id())}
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

/// What to watch for in a run of the library.
fn watch_for(run: &Run) -> Html {
    match run.entry {
        None => html! {},
        Some(entry) => html! {
            <details class="watch-for" open={window::is_wide()}>
                <summary>{ "What to watch for" }</summary>
                <p>{ entry.watch_for }</p>
            </details>
        },
    }
}

#[derive(Clone, PartialEq, Properties)]
struct TabsProps {
    chosen: Panel,
    family: ProtocolFamily,
    dispatch: Dispatch,
}

#[component]
fn Tabs(props: &TabsProps) -> Html {
    let TabsProps { chosen, family, dispatch } = props;
    let (chosen, family) = (*chosen, *family);
    // Where there is little room the strip scrolls.
    use_effect_with(chosen, |chosen| focus::show_first(&format!("#tab-{}", chosen.id())));
    let show = |panel: Panel| {
        let dispatch = dispatch.clone();
        Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::ShowPanel(panel.number())))
    };
    let onkeydown = {
        let dispatch = dispatch.clone();
        Callback::from(move |event: KeyboardEvent| {
            if let Some(panel) = beside(chosen, family, &event.key()) {
                event.prevent_default();
                dispatch.dispatch(Action::ShowPanel(panel.number()));
                focus::give_first(&format!("#tab-{}", panel.id()));
            }
        })
    };
    // A click leaves the focus where it is, so that the arrow keys go on stepping through the run.
    let onmousedown = |event: MouseEvent| event.prevent_default();
    html! {
        <div class="tabs" role="tablist" aria-label="Panels" {onkeydown} {onmousedown}>
            for panel in Panel::of(family) {
                <button
                    key={panel.id()}
                    type="button"
                    id={format!("tab-{}", panel.id())}
                    class={format!("tab tab-{}", panel.id())}
                    role="tab"
                    aria-controls="panel"
                    aria-selected={(panel == chosen).to_string()}
                    tabindex={if panel == chosen { "0" } else { "-1" }}
                    onclick={show(panel)}
                >
                    { panel.name() }
                </button>
            }
        </div>
    }
}

/// The panel that a key goes to.
fn beside(chosen: Panel, family: ProtocolFamily, key: &str) -> Option<Panel> {
    let all: Vec<_> = Panel::of(family).collect();
    let here = all.iter().position(|panel| *panel == chosen).unwrap_or(0);
    let count = all.len();
    let there = match key {
        "ArrowLeft" => (here + count - 1) % count,
        "ArrowRight" => (here + 1) % count,
        "Home" => 0,
        "End" => count - 1,
        _ => return None,
    };
    Some(all[there])
}
