//! The Check screen, which runs a single model check or the fault matrix.

mod advanced;
mod allowed;
mod answer;
mod figures;
mod form;
mod outcome;
mod questions;
mod shards;
mod table;
mod witness;

use coordinator_engine::{
    explore::{Goal, Scope, SearchSettings},
    scenario::Link,
};
use yew::prelude::*;

use crate::{
    hooks::{
        use_fault_matrix::FaultMatrixHandle, use_focus_rescued::use_focus_rescued,
        use_search::SearchHandle, use_smaller_case::use_smaller_case,
    },
    platform::{focus, worker::WorkerHandle},
    routes::{Screen, theme::Theme},
    run::{
        model::{
            labels,
            preset::Status,
            search_state::{Stage, is_same_search, supported},
        },
        store::{Dispatch, State},
    },
    widgets::{
        controls::{
            footer::footer,
            help::{Help, RunHelp},
            notices::{notice, problem_panel},
            top_bar::{screen_link, top_bar},
        },
        design_link::DesignLink,
    },
};
use advanced::use_advanced_open;
use answer::{announcement, preset_outcome, use_preset};
use form::CheckForm;
use outcome::{outcome, said};
use table::TruthTable;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = concat!(include_str!("check/screen.css"), include_str!("check/answer.css"));

/// The properties of [`Check`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct CheckProps {
    /// The application state.
    pub(crate) state: UseReducerHandle<State>,
    /// The colour theme.
    pub(crate) theme: Theme,
    /// Selects the next theme.
    pub(crate) on_theme: Callback<()>,
    /// Reads and writes files, and shrinks runs.
    pub(crate) worker: WorkerHandle,
    /// The search.
    pub(crate) check: SearchHandle,
    /// The fault matrix.
    pub(crate) table: FaultMatrixHandle,
}

/// Renders the Check screen, or the way to the Lab if the run is a design's.
pub(crate) fn view(props: CheckProps) -> Html {
    let CheckProps { state, theme, on_theme, worker, .. } = &props;
    if state.screen == Screen::Table || state.run.capabilities().can_search().is_ok() {
        return html! { <Check ..props /> };
    }

    html! {
        <div class="app">
            { top_bar(state, *theme, on_theme, worker) }
            <main class="panel" tabindex="-1">
                <p>{ "Every run of a design is checked beside its source. " }<DesignLink run={state.run.clone()} /></p>
            </main>
            <RunHelp run={state.run.clone()} />
        </div>
    }
}

/// Renders the Check screen.
#[component]
pub(crate) fn Check(props: &CheckProps) -> Html {
    let CheckProps { state, theme, on_theme, worker, check, table } = props;
    let dispatch = Dispatch::from(state.dispatcher());
    let is_table = state.screen == Screen::Table;
    let settings = supported(state.settings.clone().fitting(state.run.scenario().info()));

    let smaller = use_smaller_case(worker, &check.state);
    let code = use_memo(state.run.clone(), |run| Link::new(run.scenario().undisturbed()).code());
    let status = use_preset(check);
    let advanced_open = use_advanced_open(&settings);

    // Start belongs to the advanced settings. A preset question needs the bar only for Stop.
    let has_bar = *advanced_open
        || match status.as_deref() {
            Some(status) => matches!(status, Status::Searching(_)),
            None => !matches!(check.state.stage, Stage::Idle),
        };
    let is_searching = matches!(status.as_deref(), Some(Status::Searching(_)))
        || matches!(check.state.stage, Stage::Running(_));

    // A button that starts another search disappears when that search begins, and Stop disappears
    // with the bar.
    let result = use_node_ref();
    let accepted = check.state.preset.as_ref().map_or(0, |preset| preset.accepted.len());
    use_focus_rescued(
        &result,
        (check.state.searched.clone(), accepted, !has_bar && status.is_some()),
    );

    let words = match &status {
        _ if is_table => table_progress(table),
        Some(status) => announcement(status),
        None => said(&check.state),
    };
    let words =
        state.notice.iter().fold(words, |words, notice| format!("{} {words}", notice.words));

    html! {
        <div class="app">
            <style>{ STYLE }</style>
            { top_bar(state, *theme, on_theme, worker) }
            <main class={classes!("check-screen", (!is_table && !has_bar).then_some("has-no-bar"))} tabindex="-1">
                { kinds(state) }
                if is_table {
                    <section class="check-zone check-table" aria-label={Screen::Table.name()}>
                        <TruthTable matrix={table.clone()} dispatch={dispatch.clone()} />
                    </section>
                } else {
                    { questions::questions(state, check) }
                    <section ref={result} class="check-zone check-outcome" aria-label="Result" tabindex="-1">
                        if let (Some(preset), Some(status)) = (&check.state.preset, &status) {
                            { preset_outcome(check, preset, status, state.run.scenario(), &dispatch) }
                        } else {
                            { outcome(check, &state.run, is_current(check, state, &settings), smaller.as_ref(), &dispatch) }
                        }
                        if !is_searching { { allowed::allowed(state, check, &dispatch) } }
                    </section>
                    <section class="check-zone check-form" aria-label="Query">
                        <CheckForm run={state.run.clone()} settings={settings.clone()} code={code.clone()}
                            {advanced_open} worker={worker.clone()} dispatch={dispatch.clone()} />
                    </section>
                }
                if let Some(problem) = &state.problem {
                    { problem_panel(problem, &dispatch) }
                }
                if let Some(said) = &state.notice {
                    { notice(&said.words, &dispatch) }
                }
            </main>
            if is_table { { table_bar(table) } } else if has_bar { { check_bar(check, &settings, state) } }
            <p class="visually-hidden" role="status" aria-live="polite">{ words }</p>
            { footer() }
            <Help />
        </div>
    }
}

/// Renders the switch between a single check and the fault matrix.
fn kinds(state: &UseReducerHandle<State>) -> Html {
    let is_table = state.screen == Screen::Table;
    html! {
        <nav class="check-kinds" aria-label="Type of check">
            { screen_link("Model check", !is_table, Screen::Check, state) }
            { screen_link(Screen::Table.name(), is_table, Screen::Table, state) }
        </nav>
    }
}

/// Returns whether the last search matches the form, ignoring requests for another run.
fn is_current(check: &SearchHandle, state: &State, now: &SearchSettings) -> bool {
    let asked = check.state.asked.as_ref();
    let run = state.run.scenario();
    // A counterexample stays valid, but a pass applies only to the run that was checked.
    let covers_run = matches!(&check.state.stage, Stage::Done(checked) if checked.report.link.is_none() && !checked.properties.is_empty());

    asked.is_some_and(|(link, settings)| {
        SearchSettings { skip: now.skip, ..settings.clone() } == *now
            && crate::routes::link::parse(link).is_ok_and(|link| {
                is_same_search(&link.scenario, run, now) && (!covers_run || link.scenario == *run)
            })
    })
}

fn check_bar(check: &SearchHandle, settings: &SearchSettings, state: &State) -> Html {
    let start = {
        let (check, run, settings) = (check.clone(), state.run.clone(), settings.clone());
        Callback::from(move |_| {
            // On a phone, the result is above the form and has scrolled out of view.
            focus::show_first(".check-outcome");
            let code = Link::new(run.scenario().clone()).code();
            check.start(code, settings.clone());
        })
    };
    let stop = {
        let check = check.clone();
        Callback::from(move |_| check.stop())
    };

    let search = &check.state.stage;
    let so_far = match search {
        Stage::Running(Some(figures)) if figures.states > 0 => {
            format!("{} states in the current search", labels::grouped(figures.states.into()))
        }
        Stage::Running(_) => "Starting…".into(),
        Stage::Done(_) if is_current(check, state, settings) => {
            check.state.result().unwrap_or_default()
        }
        Stage::Idle | Stage::Done(_) | Stage::Failed(_) => {
            let variant = state.run.scenario().info().variant_of(&state.run.scenario().options);
            match settings.scope {
                Scope::Full => format!("Full check of {}.", variant.name),
                Scope::Single if settings.goal == Goal::Expression("".into()) => {
                    format!("Advanced search of {}: the goal is empty.", variant.name)
                }
                Scope::Single => {
                    format!(
                        "Advanced search of {}: looks for {}.",
                        variant.name,
                        settings.goal.name()
                    )
                }
            }
        }
    };

    bar(matches!(search, Stage::Running(_)), "Start", start, stop, so_far)
}

fn table_bar(table: &FaultMatrixHandle) -> Html {
    let (start, stop) = (table.clone(), table.clone());
    let done = table.table.done();
    let all = table.table.cells.len();
    let start_label = match done {
        0 => "Check all",
        _ if done < all => "Check the rest",
        _ => "Check again",
    };

    bar(
        table.table.running,
        start_label,
        Callback::from(move |_| start.start()),
        Callback::from(move |_| stop.stop()),
        table_progress(table),
    )
}

fn table_progress(table: &FaultMatrixHandle) -> String {
    match (table.table.done(), table.table.cells.len()) {
        (0, all) if !table.table.running => format!("All {all} results were computed in advance."),
        (done, all) => format!("{done} of {all} cells checked in this tab."),
    }
}

/// Renders the bottom bar with the progress. A single button starts and stops the search, so that
/// it retains the focus.
fn bar(
    running: bool,
    start_label: &'static str,
    start: Callback<MouseEvent>,
    stop: Callback<MouseEvent>,
    words: String,
) -> Html {
    let (name, onclick) = if running { ("Stop", stop) } else { (start_label, start) };
    html! {
        <section class="check-bar" aria-label="Search">
            <button type="button" class={if running { "stop" } else { "primary" }} {onclick}>
                { name }
            </button>
            <p>{ words }</p>
        </section>
    }
}

#[cfg(test)]
mod walk_tests;
