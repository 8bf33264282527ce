//! Stateright reaches the same goals in the reference model as the search does in its own. The reference model
//! shares no reduction with the search, so their numbers of states differ.

use coordinator_checker::Limits;
use coordinator_engine::{
    explore::{
        Budget, Goal, Grain, Method, Query, QueryResult,
        fault_matrix::{FaultClass, ROWS},
    },
    fault::BUDGET_KINDS,
    registry::Visit,
    scenario::Scenario,
};
use coordinator_protocols::protocol::Runnable;
use coordinator_tests::{disagreements, draft, explore_with};
use stateright::{Checker, Model};

use super::timer_order::VARIANTS;
use crate::second_opinion::worlds::Worlds;

/// Larger searches take stateright too long for a test.
const MOST: u32 = 12_000;
/// The reference model interleaves every effect, so stateright stops after this many transitions.
const MOST_TRANSITIONS: usize = 200_000;

struct Theirs<'a>(&'a Query);

impl Visit for Theirs<'_> {
    /// Whether the goal is reachable, or `None` if the model is too large.
    type Out = Option<bool>;

    fn visit<P: Runnable>(self) -> Self::Out {
        let model = Worlds::<P>::new(self.0).expect("it can be asked");
        let checker = model.checker().threads(1).target_state_count(MOST_TRANSITIONS);
        let checker = checker.spawn_bfs().join();

        let is_found = checker.discovery("goal").is_some();
        (is_found || checker.state_count() < MOST_TRANSITIONS).then_some(is_found)
    }
}

/// Asks both, and returns whether the goal is reachable, or `None` if either has too many states.
fn compared(query: &Query) -> Option<bool> {
    let ours = match explore_with(query, Method::Exact).expect("it can be asked").finish().0 {
        QueryResult::Limit(_) => return None,
        answer => matches!(answer, QueryResult::Found(_)),
    };

    let theirs = |query: &Query| query.scenario.protocol.with(Theirs(query));
    let without_faults = query.without_faults().as_ref().and_then(theirs).filter(|it| *it);
    let theirs = without_faults.or_else(|| theirs(query))?;
    assert_eq!(ours, theirs, "{} {query}, {}", query.scenario.info().id, query.goal);
    Some(ours)
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn stateright_agrees_with_the_search_on_the_fault_matrix_cases_with_two_participants() {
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
    let query = Query::new(scenario).with_budget(Budget::NONE).with_goal(Goal::Safety);

    let (answer, _) = explore_with(&query, Method::Exact).unwrap().finish();
    assert!(matches!(answer, QueryResult::Found(_)), "{answer:?}");
    assert_eq!(disagreements(&query, true), [""; 0]);

    for grain in [Grain::Effect, Grain::Step] {
        assert_eq!(compared(&query.clone().with_grain(grain)), Some(true), "{grain:?}");
    }
}

/// Compares the reference model, the plain search and the reduced search in each variant that
/// orders its timeouts. The reference model checks only safety.
fn assert_agreement_on_ordered_timeouts(budget: Budget) {
    let mut comparisons = 0;
    for (variant, mistake) in VARIANTS {
        let draft = draft(variant, 2);
        let draft = if mistake > 0 { draft.with_option("mistake", mistake) } else { draft };
        let scenario = draft.build().expect("the variant is valid");
        let safety = Query::new(scenario).with_budget(budget).with_goal(Goal::Safety);
        let is_unsafe = is_reachable(&safety);
        comparisons += usize::from(compared(&safety).is_some());
        assert_eq!(disagreements(&safety, is_unsafe), [""; 0], "{variant} {mistake}");

        let blocking = safety.with_goal(Goal::Blocked);
        let blocks = is_reachable(&blocking);
        assert_eq!(disagreements(&blocking, blocks), [""; 0], "{variant} {mistake}");
    }
    assert!(comparisons > VARIANTS.len() / 2, "stateright finished only {comparisons} searches");
}

fn is_reachable(query: &Query) -> bool {
    let (answer, _) = explore_with(query, Method::Exact).expect("it is valid").finish();
    let is_found = matches!(answer, QueryResult::Found(_));
    assert!(is_found || answer == QueryResult::None, "{query}: {answer:?}");
    is_found
}

#[test]
#[cfg_attr(playground, ignore)]
fn stateright_agrees_with_the_search_on_ordered_timeouts_after_a_crash() {
    assert_agreement_on_ordered_timeouts(Budget { crashes: 1, ..Budget::NONE });
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn stateright_agrees_with_the_search_on_ordered_timeouts_after_a_second_crash_or_a_restart() {
    assert_agreement_on_ordered_timeouts(Budget { crashes: 2, ..Budget::NONE });
    assert_agreement_on_ordered_timeouts(Budget { crashes: 1, recoveries: 1, ..Budget::NONE });
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn stateright_agrees_with_the_search_on_transient_goals() {
    let limits = Limits { states: MOST, ..Limits::default() };
    let (mut all, mut found) = (0, 0);
    for row in ROWS {
        for class in [FaultClass::None, FaultClass::CrashStop] {
            for query in class.queries(row, Goal::Violated, limits).into_iter().take(1) {
                for goal in Goal::of(query.scenario.info()) {
                    if matches!(goal, Goal::Reached(_))
                        && let Some(is_found) = compared(&query.clone().with_goal(goal))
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
fn stateright_agrees_with_the_search_on_goal_expressions() {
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
                    if let Some(is_found) = compared(&query.clone().with_goal(goal)) {
                        all += 1;
                        found += u32::from(is_found);
                    }
                }
            }
        }
    }
    assert!(found > 40 && all > found + 20, "{found} of {all} found");
}

/// A search that does not use a kind of fault misses violations of the reference model, whose rules the compiler keeps
/// complete.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn stateright_agrees_with_the_search_under_each_kind_of_budgeted_fault() {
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
            if let Some(broken) = compared(&query.with_budget(budget)) {
                all += 1;
                found += u32::from(broken);
            }
        }
    }
    assert!(all > 15 && found > 5, "{all} compared, {found} found");
}
