//! The search finds every mistake of the catalogue when only that mistake is enabled, and finds no violation without
//! the mistake.

use coordinator_checker::Limits;
use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    explore::{Budget, Goal, Query, QueryResult, Timing, Witness, explore},
    registry::ProtocolId,
    scenario::{Draft, Scenario},
    simulate::simulate,
};
use coordinator_tests::{draft, library};

/// What may go wrong, the least first.
fn budgets() -> [(Budget, Timing); 9] {
    let none = Budget::default();
    let synchronous = |budget| (budget, Timing::Synchronous);
    [
        synchronous(none),
        synchronous(Budget { rivals: 1, crashes: 1, recoveries: 1, ..none }),
        synchronous(Budget { duplicates: 1, ..none }),
        synchronous(Budget { losses: 1, ..none }),
        (none, Timing::Asynchronous),
        (Budget { duplicates: 1, ..none }, Timing::Asynchronous),
        synchronous(Budget { crashes: 1, recoveries: 1, losses: 1, ..none }),
        synchronous(Budget { crashes: 2, recoveries: 1, ..none }),
        synchronous(Budget { crashes: 1, recoveries: 1, log_restores: 1, ..none }),
    ]
}

fn answer(query: &Query) -> QueryResult {
    explore(query).expect("it can be asked").finish().0
}

fn shows(finding: &Witness, property: &str) -> bool {
    let trace = simulate(&finding.scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);
    let verdict = Verdict::at(&trace, trace.len());
    verdict.property(property).is_some_and(|it| it.ruling == Ruling::Violated)
}

/// The run in which a mistake was made, without what intervenes in it, and as small as it may be where
/// acceptors or elections make it large.
fn calm(scenario: &Scenario) -> Draft {
    let mut draft = Draft { interventions: vec![], ..scenario.draft() };
    if draft.info().option("faults").is_some() {
        draft.votes.truncate(1);
        draft = draft.with_option("faults", 0).with_option("rounds", 1);
    }
    if draft.info().option("terms").is_some() {
        draft.votes.truncate(1);
        draft = draft.with_option("terms", 2);
    }
    if draft.info().id == "3pc" {
        draft.votes.truncate(2);
    }
    draft
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_search_finds_every_mistake_and_finds_no_violation_without_the_mistake() {
    let limits = Limits { states: 1_500_000, ..Limits::default() };
    for protocol in ProtocolId::all() {
        for mistake in protocol.info().mistakes {
            let wrong = library(mistake.scenario);
            let wrong = calm(&wrong).build().expect("it is valid");
            let right = calm(&wrong).with_option("mistake", 0).build().expect("it is valid");
            let ask = |scenario: &Scenario, (budget, timing), goal| {
                Query::new(scenario.clone())
                    .with_budget(budget)
                    .with_timing(timing)
                    .with_goal(goal)
                    .with_limits(limits)
            };
            // Asynchrony breaks even correct three-phase commit, as does a crash with a loss.
            let is_fair = |(budget, timing): &(Budget, Timing)| {
                protocol.info().id != "3pc"
                    || (*timing == Timing::Synchronous && budget.crashes.min(budget.losses) == 0)
            };
            // Replicas have too many states for a proof with a crash, a restart and a loss.
            let of_replicas =
                [Budget { crashes: 1, ..Budget::NONE }, Budget { cuts: 1, ..Budget::NONE }];
            let tried = if wrong.has_replicas() {
                of_replicas.map(|budget| (budget, Timing::Synchronous)).to_vec()
            } else {
                budgets().to_vec()
            };
            let asked = tried
                .into_iter()
                .filter(is_fair)
                .flat_map(|it| [(it, Goal::Violated), (it, Goal::Blocked)]);
            let exposing = asked.into_iter().find(|(it, goal)| {
                match answer(&ask(&wrong, *it, goal.clone())) {
                    QueryResult::Found(finding) => shows(&finding, mistake.breaks.code()),
                    _ => false,
                }
            });
            let (with, goal) = exposing.unwrap_or_else(|| panic!("{} is not found", mistake.id));
            // Even a correct saga never finishes if its log is restored to an empty one.
            let broken = Goal::of_text(&format!("violated({})", mistake.breaks));
            let goal = if with.0.log_restores > 0 { broken } else { goal };
            let without = answer(&ask(&right, with, goal));
            assert_eq!(without, QueryResult::None, "without {}: {with:?}", mistake.id);
        }
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_mistakes_of_paxos_commit_are_found_with_replicated_leaders() {
    let right = draft("paxos-commit-replicated", 1).with_option("rounds", 1);
    for (choice, mistake) in (1..).zip(right.info().mistakes) {
        let query =
            Query::new(right.clone().with_option("mistake", choice).build().expect("it is valid"))
                .with_budget(Budget { unbounded: true, ..Budget::NONE })
                .with_goal(Goal::Safety);

        let QueryResult::Found(run) = answer(&query) else { panic!("{} is not found", mistake.id) };
        assert!(shows(&run, mistake.breaks.code()), "{}", mistake.id);
    }
}
