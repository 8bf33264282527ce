//! The Compare page: tables of failures, costs and isolation levels, and a view that plays several
//! protocols under one fault list. Only this page loads its chunk.

pub(crate) mod action;
pub(crate) mod batch;
mod chips;
mod controls;
mod cost;
mod details;
mod examples;
pub(crate) mod frame;
mod headline;
mod hooks;
mod isolation;
mod live_line;
mod measures;
mod overview;
mod pane;
mod rows;
pub mod scene;
mod showing;
mod shown;
pub(crate) mod state;
mod table;
mod toolbar;
mod views;
mod walk;

use coordinator_explain::rule_sheet::ChangedRule;
use yew::prelude::*;

use crate::{
    hooks::{
        use_auto_dismiss::use_auto_dismiss, use_focus_on_navigation::use_focus_on_screen,
        use_hash_change::use_hash_change, use_keys::use_run_keys, use_theme::use_theme,
    },
    platform::page,
    routes::lab::is_recording,
    run::{
        model::{headline::name_with_mistakes, run::Run, system::Family},
        store::Dispatch,
    },
    widgets::{
        conclusion::outcome_tag,
        controls::{footer::footer, help::Help, notices::notice_with},
        elsewhere::lab_link,
        window::use_is_wide,
    },
};
use batch::ManyRuns;
use controls::{choices, steps, top_bar, transport};
use cost::CostView;
use details::AllMeasures;
use headline::headline;
use hooks::{first_state, use_address, use_playback};
use isolation::IsolationTable;
use live_line::live_line;
use overview::Overview;
use pane::PaneView;
use state::{Action, State};
use toolbar::toolbar;
use views::View;

/// The styles, bundled with this code to keep them out of the first load.
const STYLE: &str = include_str!("compare/compare.css");
/// The words that replace the outcome of a run that lacks one of the shared faults.
const NOT_THE_SAME: &str = "Not the same test";

/// Renders the Compare page.
#[component]
pub fn Compare() -> Html {
    let view = use_state_eq(|| View::of(&page::fragment()));
    let setter = view.setter();
    use_hash_change(move |fragment| setter.set(View::of(&fragment)));
    use_focus_on_screen(*view, ());
    match *view {
        View::Failures => html! { <Overview /> },
        View::Cost => html! { <CostView /> },
        View::Isolation => html! { <IsolationTable /> },
        View::SideBySide => html! { <SideBySide /> },
    }
}

/// Renders the runs that the URL names, with their shared controls. The narrow layout has those
/// after the runs, so that the outcomes and the picture are on the first screen.
#[component]
fn SideBySide() -> Html {
    let state: UseReducerHandle<State> = use_reducer(first_state);
    let (theme, on_theme) = use_theme();
    let is_wide = use_is_wide();
    use_address(&state);
    use_focus_on_screen(state.is_presented(), ());

    let dispatch = state.dispatcher();
    let in_all = use_callback(dispatch.clone(), |action, dispatch| {
        dispatch.dispatch(Action::All(action));
    });
    let in_all = Dispatch::Pane(in_all);
    let on_run = use_callback(dispatch.clone(), |(place, action), dispatch| {
        dispatch.dispatch(Action::In(place, action));
    });
    // Presentation mode has its own key bindings.
    use_run_keys(!state.is_presented(), &in_all);
    use_playback(&state, &in_all);
    use_auto_dismiss(state.notice.as_ref(), &in_all);

    if state.is_presented() {
        return html! { <>{ shown::presentation(&state, &in_all, &on_run) }{ live_line(&state) }</> };
    }

    let pane = |(place, pane): (usize, &state::Pane)| {
        html! {
            <PaneView key={place} {place} pane={pane.clone()} diagram={state.diagram}
                in_front={place == state.front} removable={state.lineup.can_shrink()}
                leads={place == state.lineup.source()}
                dispatch={dispatch.clone()} />
        }
    };

    let like: Vec<_> = state.panes.iter().map(|it| it.under.clone()).collect();
    let settings = state.batch_settings();
    let smallest = state.panes.iter().map(|pane| &pane.state.run);
    let smallest = smallest.min_by_key(|run| run.scenario().votes.len()).cloned();
    let batch_caveat = if settings.has_listed_faults { caveat } else { size_caveat };
    let caveats: Vec<_> = state.panes.iter().map(batch_caveat).collect();
    let has =
        |family| state.panes.iter().any(|it| Family::of(it.state.run.scenario()) == Some(family));
    let steps = || steps(&state, &in_all, choices(&state));
    html! {
        <div class="app compare">
            <style>{ STYLE }</style>
            { top_bar(&state, theme, &on_theme, &in_all) }
            <main class="comparison" tabindex="-1" style={format!("--runs:{}", state.panes.len())}>
                if let Some(said) = &state.notice {
                    <div role="alert">{ notice_with(&said.words, lab_link(state.lab_url(), None), &in_all) }</div>
                }
                <div class="first-screen">
                    { headline(&state) }
                    if is_wide {
                        { toolbar(&state, &in_all) }
                    }
                    if state.panes.len() > 1 {
                        { tabs(&state) }
                    }
                    <div class="panes">{ for state.panes.iter().enumerate().map(pane) }</div>
                    if !is_wide {
                        { toolbar(&state, &in_all) }
                        { steps() }
                    }
                    if has(Family::PaxosCommit) && (has(Family::TwoPhase) || has(Family::ThreePhase)) {
                        <p class="about">{ "The model of Paxos Commit sends no final ACKs, so other protocols count theirs separately." }</p>
                    }
                </div>
                <AllMeasures state={state.clone()} />
                if state.lineup.has_recording() {
                    <p class="about">{ "A recording covers only its own run, so it cannot be searched or simulated with random faults." }</p>
                } else if let Some(smallest) = smallest {
                    <ManyRuns {like} {smallest} {caveats} {settings} asked={state.batch.is_some()} dispatch={dispatch.clone()} />
                }
                { footer() }
            </main>
            { transport(&state, &in_all, if is_wide { steps() } else { html! {} }) }
            <Help />
            { live_line(&state) }
        </div>
    }
}

/// Returns the name of a pane's variant or recorded program.
fn name_of(pane: &state::Pane) -> String {
    let run = &pane.state.run;
    if is_recording(run.scenario()) {
        format!("{} (recorded)", run.name())
    } else {
        name_with_changes(run)
    }
}

/// Names the variant of a run and its changed rules, which may be all that tells two panes apart.
fn name_with_changes(run: &Run) -> String {
    // The initiator is also a convention for counting, which the panes usually share.
    let valid = ChangedRule::all(run.scenario())
        .into_iter()
        .filter(|rule| !rule.is_mistake && !rule.revert.changes.contains_key("initiator"));
    let name = if is_order_in_store(run) {
        "Two-phase commit in a store".into()
    } else {
        name_with_mistakes(run)
    };
    valid.fold(name, |name, rule| format!("{name} · {}", rule.name))
}

/// Returns whether a run is a single transaction across the shards of the usual store. It has no
/// rival, so what it shows is the commit protocol.
fn is_order_in_store(run: &Run) -> bool {
    let (scenario, setup) = (run.scenario(), &run.trace.setup);
    scenario.program.is_none()
        && scenario.info().variant_of(&scenario.options).id == "kv"
        && !scenario.protocol.makes_mistake(scenario.options)
        && setup.leaders().len() == 1
        && setup.workers().len() > 1
}

/// Says why a pane is not comparable with the others, if it is not.
fn caveat(pane: &state::Pane) -> Option<String> {
    let test = pane.difference.as_ref().map(|why| format!("{NOT_THE_SAME}: {why}."));
    test.into_iter().chain(size_caveat(pane)).reduce(|test, size| format!("{test} {size}"))
}

/// Says that a pane has another number of participants than the comparison, if it has.
fn size_caveat(pane: &state::Pane) -> Option<String> {
    let own = pane.under.scenario.votes.len();
    Some(format!("Different size: N = {own} here, not {}.", pane.expected_size?))
}

/// Renders the tabs that select the visible run on narrow screens.
fn tabs(state: &UseReducerHandle<State>) -> Html {
    let tab = |(place, pane): (usize, &state::Pane)| {
        let dispatch = state.dispatcher();
        let onclick = Callback::from(move |_: MouseEvent| dispatch.dispatch(Action::Front(place)));
        let pressed = (place == state.front).to_string();
        html! {
            <button key={place} type="button" aria-pressed={pressed} {onclick}>
                { name_of(pane) }{ " " }
                if pane.difference.is_some() {
                    <span class="caveat">{ NOT_THE_SAME }</span>
                } else {
                    { outcome_tag(&pane.state.run) }
                }
            </button>
        }
    };

    html! {
        <div class="front" role="group" aria-label="Visible run">
            { for state.panes.iter().enumerate().map(tab) }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::Scenario;

    use super::*;

    #[test]
    fn the_fair_comparison_with_a_saga_says_that_the_store_uses_two_phase_commit() {
        let state = State::of("#/compare/checkout-2pc-one-request,checkout");
        assert_eq!(state.names(), "Two-phase commit in a store · Checkout as a saga");
        for setup in state.panes.iter().map(|pane| &pane.state.run.trace.setup) {
            assert_eq!(setup.display_names(setup.workers()), "Inventory, Payment and Shipping");
        }
    }

    #[test]
    fn a_pane_names_its_changed_rules() {
        for (settings, name) in [
            ("", "2PC"),
            ("mistake: m4", "2PC, abort alone (a mistake)"),
            ("mistake: m1", "2PC, vote YES, then log (a mistake)"),
            ("termination: nobody", "2PC · When in doubt, ask: nobody"),
        ] {
            let scenario =
                Scenario::from_text(&format!("protocol: 2pc\n{settings}")).expect(settings);
            assert_eq!(name_with_changes(&Run::of(&scenario)), name);
        }
    }
}
