//! The details in Play's side column: the diagram, the panels and the settings.

use std::rc::Rc;

use yew::prelude::*;

use super::{
    cost_chart::CostChart, cost_table::CostTable, event_list::EventList, event_terms::event_terms,
    node_cards::node_cards, notes::NotesPanel, rules::rules_panel, safety::safety_panel,
    saga::saga_panel, selection::selection_strip, setup::SetupPanel,
};
use crate::{
    platform::{focus, worker::WorkerHandle},
    run::{
        model::{
            at_cursor::AtCursor,
            panel::{Column, Details, Panel},
        },
        store::{Dispatch, Selection, State, ViewChange},
    },
    widgets::{
        causal_past::{self, PastOf},
        controls::{
            icon::{Icon, IconButton},
            transport::{StepArrows, step_controls},
        },
        space_time::SpaceTime,
    },
};

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = concat!(
    include_str!("inspector.css"),
    include_str!("node_cards.css"),
    include_str!("cost_table.css"),
    include_str!("cost_chart.css"),
);

/// Each button that opens the settings, and the element that then takes the focus from it.
const OPENERS: [(&str, &str); 3] = [
    (".more-settings", "#settings-title"),
    (".edit-transactions", "#script"),
    (".more-faults", "#faults"),
];

/// Renders the details that are open.
pub(crate) fn inspector(
    state: &State,
    at: &Rc<AtCursor>,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) -> Html {
    let column = state.column();
    if column == Column::Rules {
        return rules_panel(state, at, dispatch);
    }

    // A causal past is drawn in the diagram, which then takes the place of any panel.
    let chosen = if state.past_of.is_some() { None } else { chosen(state) };
    let has_diagram = state.past_of.is_some() || state.details().diagram;

    html! {
        <>
            <style>{ STYLE }</style>
            if column == Column::Diagram {
                <div class="panel-bar">{ switch(state, chosen.unwrap_or(Panel::Diagram), dispatch) }</div>
            }
            if has_diagram {
                <section class="diagram-zone" aria-label="Sequence diagram">{ diagram(state, dispatch) }</section>
            }
            if let Some(chosen) = chosen {
                <section class="inspector" aria-label={if column == Column::Settings { column.name() } else { "Inspector" }}>
                    <div class="panel-bar">
                        if column == Column::Settings {
                            <SettingsTitle {chosen} dispatch={dispatch.clone()} />
                            { switch(state, chosen, dispatch) }
                        }
                    </div>
                    if state.selection != Selection::None && column != Column::Settings {
                        { selection_strip(at, state.selection, dispatch) }
                    }
                    <div class="tab-panel">{ panel(state, at, dispatch, worker) }</div>
                </section>
            }
            if has_diagram || column == Column::Diagram || chosen == Some(Panel::Notes) {
                { step_controls(state, (0, state.run.end()), StepArrows::Shown, dispatch) }
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct SettingsTitleProps {
    chosen: Panel,
    dispatch: Dispatch,
}

/// Renders the heading of the settings and the button that closes them. It takes the focus from the
/// button that opened them, which also scrolls them into view on a phone.
#[component]
fn SettingsTitle(SettingsTitleProps { chosen, dispatch }: &SettingsTitleProps) -> Html {
    use_effect_with(*chosen, |_| {
        let has_focus =
            |selector| focus::active().is_some_and(|active| active.matches(selector) == Ok(true));
        if let Some((_, target)) = OPENERS.into_iter().find(|(opener, _)| has_focus(opener)) {
            focus::show_first(".inspector");
            focus::give_first(target);
        }
    });

    let close =
        dispatch.on_click(ViewChange::ShowPanel(Details::default().number())).reform(|event| {
            focus::give_first(".more-settings");
            event
        });

    html! {
        <>
            <h2 id={Column::Settings.id()} tabindex="-1">{ Column::Settings.name() }</h2>
            <IconButton icon={Icon::Cross} name="Close the settings" onclick={close} />
        </>
    }
}

/// Renders the switch between the panels that share the column.
fn switch(state: &State, chosen: Panel, dispatch: &Dispatch) -> Html {
    let has_costs = state.run.capabilities().has_costs();
    let is_offered =
        |panel: &Panel| panel.column() == chosen.column() && (has_costs || !panel.is_about_costs());
    let panels: Vec<_> = Panel::of(state.run.scenario().info().family).filter(is_offered).collect();

    let show = |panel| {
        let details = match panel {
            Panel::Diagram => Column::Diagram.details(),
            _ => Details { panel: Some(panel), ..Details::default() },
        };
        dispatch.on_click(ViewChange::ShowPanel(details.number()))
    };
    // A click must not move the focus, so that the arrow keys still step through the run.
    let onmousedown = |event: MouseEvent| event.prevent_default();

    html! {
        <div class="panel-switch" role="group" aria-label="View" {onmousedown}>
            for panel in panels {
                <button key={panel.id()} type="button" aria-pressed={(panel == chosen).to_string()} onclick={show(panel)}>
                    { panel.name() }
                </button>
            }
        </div>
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
pub(crate) fn panel(
    state: &State,
    at: &Rc<AtCursor>,
    dispatch: &Dispatch,
    worker: &WorkerHandle,
) -> Html {
    let State { run, selection, view, .. } = state;
    match chosen(state).unwrap_or(Panel::Events) {
        Panel::Events | Panel::Diagram => html! {
            <>
                <EventList run={run.clone()} cursor={state.cursor} dispatch={dispatch.clone()} />
                { event_terms(at) }
            </>
        },
        Panel::Processes => node_cards(at, *selection, dispatch),
        Panel::Verdict => safety_panel(state, at, dispatch),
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

/// Returns the open panel. A run without costs shows its events instead of them.
fn chosen(state: &State) -> Option<Panel> {
    let panel = state.details().panel?;
    let is_missing = panel.is_about_costs() && !state.run.capabilities().has_costs();
    Some(if is_missing { Panel::Events } else { panel })
}
