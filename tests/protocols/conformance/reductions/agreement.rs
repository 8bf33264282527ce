//! The reduced search and the monotonic proof against the exact search, on every built-in variant and every mistake.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{Goal, Method, QueryResult},
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
use coordinator_tests::{disagreements, explore_with, library};

use super::{query, result};

const BUDGETS: [&str; 13] = [
    "votes=all",
    "crashes=1",
    "crashes=1&recoveries=1&rivals=1",
    "crashes=2&recoveries=1&step",
    "losses=1",
    "losses=1&duplicates=1",
    "cuts=1",
    "cuts=1&heals=1",
    "cuts=1&partial-cuts",
    "async&duplicates=1",
    "work-failures=1&crashes=1",
    "failed-writes=1&recoveries=1",
    "crashes=1&recoveries=1&log-restores=1",
];

/// The gate tries a quarter of the pairs. This does not divide the number of budgets, so each scenario gets other ones.
const SAMPLE_STEP: usize = 4;

/// Returns a scenario without interventions, and with so few ballots that an exact search can finish.
fn small(mut draft: Draft) -> Option<Scenario> {
    draft.interventions.clear();
    if draft.info().option("rounds").is_some() {
        draft.votes.truncate(1);
        draft = draft.with_option("rounds", 1);
    }
    draft.build().ok()
}

fn variants() -> Vec<Scenario> {
    let variants = ProtocolId::all().flat_map(|protocol| {
        let options = protocol.info().variants.iter().map(move |it| protocol.info().options_of(it));
        options.map(move |options| Draft { options, ..Draft::new(protocol, 2) })
    });
    variants.filter(|it| it.info().id != "lab").filter_map(small).collect()
}

fn mistakes() -> Vec<Scenario> {
    let mistakes = ProtocolId::all().flat_map(|protocol| protocol.info().mistakes);
    mistakes.map(|it| small(library(it.scenario).draft()).expect("it is valid")).collect()
}

/// Compares the methods on every `step`th pair of a scenario and a budget. Returns the numbers of queries for which the
/// exact search found a run, and found none.
fn compare(scenarios: &[Scenario], budgets: &[&str], step: usize, states: u32) -> [usize; 2] {
    let mut counts = [0; 2];
    let pairs = scenarios.iter().flat_map(|it| budgets.iter().map(move |budget| (it, budget)));
    for (scenario, budget) in pairs.step_by(step) {
        for goal in ["violated", "safety", "blocked", "decided(abort) and locks and not in_doubt"] {
            let limits = Limits { states, ..Limits::default() };
            let query = query(scenario, budget).with_goal(Goal::of_text(goal)).with_limits(limits);
            let is_found =
                match explore_with(&query, Method::Exact).expect("it is valid").finish().0 {
                    QueryResult::Found(_) => true,
                    QueryResult::None => false,
                    // The other goals have as many states.
                    _ => break,
                };
            counts[usize::from(!is_found)] += 1;
            assert_eq!(
                disagreements(&query, is_found),
                [""; 0],
                "{}{query}, {goal}",
                scenario.to_text()
            );
        }
    }
    counts
}

#[test]
fn the_search_methods_agree_on_small_queries() {
    let [found, none] = compare(&[variants(), mistakes()].concat(), &BUDGETS[..2], 1, 2_000);
    assert!(found > 50 && none > 50, "{found} found, {none} not found");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_search_methods_agree_on_a_sample_of_variants_and_fault_budgets() {
    let [found, none] = compare(&variants(), &BUDGETS, SAMPLE_STEP, 15_000);
    assert!(found > 30 && none > 30, "{found} found, {none} not found");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_search_methods_agree_on_a_sample_of_mistakes_and_fault_budgets() {
    let [found, none] = compare(&mistakes(), &BUDGETS, SAMPLE_STEP, 15_000);
    assert!(found > 40 && none > 40, "{found} found, {none} not found");
}

#[test]
#[ignore = "sweep: `cargo test -- --ignored large_sweep` runs it"]
fn large_sweep_finds_that_the_search_methods_agree_wherever_the_exact_search_finishes() {
    let [found, none] = compare(&[variants(), mistakes()].concat(), &BUDGETS, 1, 15_000);
    assert!(found > 350 && none > 350, "{found} found, {none} not found");
}

/// The tables give a process combinations of messages that no run does, and the protocol must tolerate them.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_unbounded_search_passes_no_mistake_that_violates_safety() {
    let mut found = 0;
    for mistake in ProtocolId::all().flat_map(|protocol| protocol.info().mistakes) {
        let mut draft = Draft { interventions: vec![], ..library(mistake.scenario).draft() };
        if draft.info().option("rounds").is_some() {
            draft.votes.truncate(2);
            draft = draft.with_option("rounds", 1);
        }
        let has_replicas = draft.info().option("terms").is_some();
        if has_replicas {
            draft.votes.truncate(1);
            draft = draft.with_option("terms", 2);
        }
        let faults = library(mistake.scenario).interventions.clone();
        let kinds = faults.iter().filter_map(|it| it.fault.kind().info().budget);
        let settings: Vec<String> = kinds.map(|it| format!("{}=1&", it.id)).collect();
        let settings = format!("{}unbounded&goal=violated({})", settings.concat(), mistake.breaks);
        let query = query(&draft.build().expect("it is valid"), &settings);
        if query.check().is_ok() {
            // Replicas have no tables that could be wrong, and their states are slow to expand.
            let states = if has_replicas { 20_000 } else { 400_000 };
            let limits = Limits { states, ..Limits::default() };
            let result = result(&query.with_limits(limits), Method::Automatic);
            assert!(
                [mistake.breaks.code(), "inconclusive"].contains(&result),
                "{}: {result}",
                mistake.id
            );
            found += usize::from(result == mistake.breaks.code());
        }
    }
    assert!(found >= 25, "{found} mistakes were found");
}
