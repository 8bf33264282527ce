//! Stateright goes through our world as ours does: the same number of states, the same verdict, and a
//! counterexample as short. It is given the world as plain values, by rules that are written apart from
//! the search's own.

use coordinator_core::{
    checker::Limits,
    explore::{
        Budget, Goal, Method, Query, QueryResult, explore_with,
        fault_matrix::{FaultClass, ROWS},
    },
    fault::BUDGET_KINDS,
    protocol::Protocol,
    protocols::Visit,
    scenario::Scenario,
};
use coordinator_tests::{disagreements, draft};
use stateright::Checker;

use super::timer_order::VARIANTS;
use crate::second_opinion::{Checkable, worlds::Worlds};

/// Larger searches take stateright too long for a test.
const MOST: u32 = 12_000;

struct Theirs<'a>(&'a Query);

impl Visit for Theirs<'_> {
    /// How many states, how many steps to the goal.
    type Out = (u64, Option<usize>);

    fn visit<P: Protocol>(self) -> Self::Out {
        searched(Worlds::<P>::new(self.0).expect("it can be asked"))
    }
}

pub(crate) fn searched<M: Checkable>(model: M) -> (u64, Option<usize>) {
    let checker = model.checker().threads(1).spawn_bfs().join();
    let path = checker.discovery("goal");
    (checker.unique_state_count() as u64, path.map(|path| path.into_actions().len()))
}

/// Asks both, and tells whether it was found; nothing if there are too many states.
fn compared(query: &Query) -> Option<bool> {
    let name = format!("{} {query}, {}", query.scenario.info().id, query.goal);
    let (answer, progress) = explore_with(query, Method::Exact).expect("it can be asked").finish();
    if matches!(answer, QueryResult::Limit(_)) {
        return None;
    }
    let theirs = |query: &Query| query.scenario.protocol.with(Theirs(query));
    let without = query.without_faults();
    let without = without.as_ref().map(theirs).filter(|(_, steps)| steps.is_some());
    let (their_states, their_moves) = without.unwrap_or_else(|| theirs(query));
    if let QueryResult::Found(finding) = answer {
        // Which of several nearest is found first, and when it stops, differs.
        assert_eq!(Some(finding.steps as usize), their_moves, "{name}");
        Some(true)
    } else {
        assert_eq!((progress.states, None), (their_states, their_moves), "{name}");
        Some(false)
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn agrees_on_every_row_of_the_truth_table() {
    let limits = Limits { states: MOST, ..Limits::default() };
    let asked = ROWS.iter().flat_map(|row| {
        FaultClass::ALL
            .into_iter()
            .flat_map(move |class| class.queries(row, Goal::Violated, limits))
    });
    let small = asked.filter(|query| query.scenario.votes.len() == 2);
    let answers: Vec<bool> = small.filter_map(|query| compared(&query)).collect();
    let broken = answers.iter().filter(|broken| **broken).count();
    assert!(answers.len() > 5 * ROWS.len() && broken > 5, "{} compared, {broken}", answers.len());
}

/// The coordinator can forget the commit between a participant's ACK and its write.
#[test]
fn every_search_finds_an_early_ack_without_a_fault() {
    let scenario = Scenario::from_text("protocol: 2pc\nmistake: m33\nparticipants: 2").unwrap();
    let query = Query { budget: Budget::NONE, goal: Goal::Safety, ..Query::new(scenario) };

    let (answer, _) = explore_with(&query, Method::Exact).unwrap().finish();
    assert!(matches!(answer, QueryResult::Found(_)), "{answer:?}");
    assert_eq!(disagreements(&query, true), [""; 0]);

    let (_, steps) = query.scenario.protocol.with(Theirs(&query));
    assert!(steps.is_some(), "the reference model finds no violation");
}

/// Compares the reference model, the plain search and the reduced search in each variant that
/// orders its timeouts. The reference model checks only safety.
fn assert_agreement_on_ordered_timeouts(budget: Budget) {
    for (variant, mistake) in VARIANTS {
        let draft = draft(variant, 2);
        let draft = if mistake > 0 { draft.with_option("mistake", mistake) } else { draft };
        let scenario = draft.build().expect("the variant is valid");
        let safety = Query { budget, goal: Goal::Safety, ..Query::new(scenario) };
        let is_unsafe = compared(&safety).expect("the search finishes");
        assert_eq!(disagreements(&safety, is_unsafe), [""; 0], "{variant} {mistake}");

        let blocking = Query { goal: Goal::Blocked, ..safety };
        let (answer, _) = explore_with(&blocking, Method::Exact).expect("it is valid").finish();
        let blocks = matches!(answer, QueryResult::Found(_));
        assert!(blocks || answer == QueryResult::None, "{variant} {mistake}: {answer:?}");
        assert_eq!(disagreements(&blocking, blocks), [""; 0], "{variant} {mistake}");
    }
}

#[test]
#[cfg_attr(playground, ignore)]
fn agrees_on_ordered_timeouts_after_a_crash() {
    assert_agreement_on_ordered_timeouts(Budget { crashes: 1, ..Budget::NONE });
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn agrees_on_ordered_timeouts_after_a_second_crash_or_a_restart() {
    assert_agreement_on_ordered_timeouts(Budget { crashes: 2, ..Budget::NONE });
    assert_agreement_on_ordered_timeouts(Budget { crashes: 1, recoveries: 1, ..Budget::NONE });
}

#[test]
#[cfg_attr(playground, ignore)]
fn agrees_on_transient_goals() {
    let limits = Limits { states: MOST, ..Limits::default() };
    let (mut all, mut found) = (0, 0);
    for row in ROWS {
        for class in [FaultClass::None, FaultClass::CrashStop] {
            for query in class.queries(row, Goal::Violated, limits).into_iter().take(1) {
                for goal in Goal::of(query.scenario.info()) {
                    if matches!(goal, Goal::Reached(_))
                        && let Some(is_found) = compared(&Query { goal, ..query.clone() })
                    {
                        all += 1;
                        found += u32::from(is_found);
                    }
                }
            }
        }
    }
    assert!(found > 100 && all > found + 50, "{found} of {all} found");
}

#[test]
#[cfg_attr(playground, ignore)]
fn on_expressions() {
    let limits = Limits { states: MOST, ..Limits::default() };
    let (mut all, mut found) = (0, 0);
    for row in ROWS {
        for class in [FaultClass::None, FaultClass::CrashStop] {
            for query in class.queries(row, Goal::Violated, limits).into_iter().take(1) {
                for text in [
                    "in_doubt and knows",
                    "locks and down",
                    "decided(commit) and decided(abort)",
                    "in_doubt and not (knows or down)",
                    "violated or down and decided(abort)",
                ] {
                    let goal = Goal::of_text(text);
                    if let Some(is_found) = compared(&Query { goal, ..query.clone() }) {
                        all += 1;
                        found += u32::from(is_found);
                    }
                }
            }
        }
    }
    assert!(found > 40 && all > found + 20, "{found} of {all} found");
}

/// A search that does not use a kind of fault finds fewer states than the reference model, whose rules the compiler
/// keeps complete.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn with_each_kind_of_fault_that_is_budgeted() {
    let limits = Limits { states: MOST, ..Limits::default() };
    let (mut all, mut found) = (0, 0);
    for (row, info) in ROWS.iter().flat_map(|row| BUDGET_KINDS.iter().map(move |info| (row, info)))
    {
        // Those that a class of the fault matrix budgets are compared above, in every row.
        let queries = FaultClass::ALL
            .into_iter()
            .flat_map(|class| class.queries(row, Goal::Violated, limits));
        if row.variant != ROWS[0].variant
            && queries.into_iter().any(|query| query.budget.count(info.kind) > 0)
        {
            continue;
        }
        for query in FaultClass::None.queries(row, Goal::Violated, limits).into_iter().take(1) {
            let mut budget = Budget { recoveries: 1, ..query.budget };
            if !info.kind.info().halts {
                budget.crashes = 1;
            }
            *budget.count_mut(info.kind).expect("it is budgeted") = 1;
            if let Some(broken) = compared(&Query { budget, ..query }) {
                all += 1;
                found += u32::from(broken);
            }
        }
    }
    assert!(all > 15 && found > 5, "{all} compared, {found} found");
}
