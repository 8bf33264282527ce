//! The goals, witnesses, limits and symmetry reduction of the exhaustive search.
#![cfg(not(playground))]

use coordinator_checker::{Limits, Progress};
use coordinator_engine::{
    analysis::verdict::Verdict,
    explore::{
        Budget, Condition, Goal, Grain, Method, Query, QueryError, QueryLimit, QueryResult, Timing,
        Witness, explore,
    },
    scenario::Link,
    simulate::simulate,
};
use coordinator_explain::report::interventions;
use coordinator_protocols::protocol::Decision;
use coordinator_tests::{draft, explore_with};

const CALM: Budget = Budget::NONE;
const ONE_CRASH: Budget = Budget { crashes: 1, ..CALM };
const CRASH_AND_RECOVERY: Budget = Budget { crashes: 1, recoveries: 1, ..CALM };

fn query(variant: &str, participants: u8, goal: Goal, budget: Budget) -> Query {
    let scenario = draft(variant, participants).build().expect("it is valid");
    Query::new(scenario).with_goal(goal).with_budget(budget)
}

fn answer(query: &Query) -> (QueryResult, Progress) {
    explore(query).expect("it can be asked").finish()
}

/// Searches without reductions, so that the numbers of states can be compared.
fn exact(query: &Query) -> (QueryResult, Progress) {
    explore_with(query, Method::Exact).expect("it can be asked").finish()
}

fn found(query: &Query) -> Witness {
    match answer(query).0 {
        QueryResult::Found(finding) => *finding,
        other => panic!("{other:?}"),
    }
}

#[test]
fn without_a_fault_two_phase_commit_commits_in_every_schedule() {
    for participants in 1..=4 {
        for variant in ["2pc", "2pc-pa", "2pc-pc", "2pc-cooperative"] {
            for goal in [Goal::Violated, Goal::Blocked, Goal::Decided(Decision::Abort)] {
                let (answer, _) = answer(&query(variant, participants, goal.clone(), CALM));
                assert_eq!(answer, QueryResult::None, "{variant} {participants} {goal:?}");
            }
            let commit = query(variant, participants, Goal::Decided(Decision::Commit), CALM);
            let finding = found(&commit);
            assert!(finding.scenario.is_undisturbed() || participants > 1, "{variant}");
            assert!(!finding.who.is_empty(), "a search that finds nothing finds no commit either");
        }
    }
}

#[test]
fn skipping_witnesses_gives_finitely_many_runs_with_different_faults() {
    for (goal, budget) in
        [(Goal::Blocked, ONE_CRASH), (Goal::Decided(Decision::Abort), Budget { losses: 1, ..CALM })]
    {
        let first = query("2pc", 2, goal, budget);
        let next = |skip| match answer(&first.clone().with_skip(skip)).0 {
            QueryResult::Found(finding) => Some(interventions(&finding.scenario)),
            _ => None,
        };
        let seen: Vec<Vec<String>> = (0..40).map_while(next).collect();
        // There are finitely many places: after the last one there is no other run.
        assert!((2..40).contains(&seen.len()), "{first}: {seen:?}");
        for (place, faults) in seen.iter().enumerate() {
            assert!(!seen[..place].contains(faults), "{first}: {faults:?} twice");
        }
    }
}

#[test]
fn transient_goals_are_found_and_the_link_opens_at_them() {
    use Condition::{EverybodyKnows, LockedOut, NobodyKnows, OneKnows, Split, State};
    let reached = |variant, condition: &Condition, budget| {
        let goal = Goal::Reached(condition.clone());
        let QueryResult::Found(finding) = answer(&query(variant, 2, goal.clone(), budget)).0 else {
            return false;
        };
        let link = Link::parse(&finding.link().address()).expect("it is a link");
        let trace = simulate(&link.scenario);
        assert!(trace.refused.is_empty(), "{variant} {goal}: {:?}", trace.refused);
        let snapshot = trace.snapshot(link.cursor.expect("it passes"));
        assert!(condition.holds(&trace.setup, |id| snapshot.status(id)), "{variant} {goal}");
        let (why, who) = condition.words(&trace.setup, |id| snapshot.status(id));
        assert_eq!((why, who), (finding.why, finding.who), "{variant} {goal}");
        true
    };
    for condition in
        [EverybodyKnows, NobodyKnows, OneKnows, State("READY".into()), State("END".into())]
    {
        assert!(reached("2pc", &condition, CALM), "{condition:?}");
    }
    for condition in [Split, LockedOut, State("UNKNOWN".into())] {
        assert!(!reached("2pc", &condition, CALM), "{condition:?}");
    }
    assert!(reached("2pc", &LockedOut, ONE_CRASH));
    assert!(reached("2pc", &State("UNKNOWN".into()), CRASH_AND_RECOVERY));
    assert!(!reached("2pc", &Split, CRASH_AND_RECOVERY));
    assert!(reached("3pc-naive", &Split, CRASH_AND_RECOVERY));
    assert!(reached("3pc", &State("PRECOMMITTED".into()), ONE_CRASH));
}

#[test]
fn a_witness_replays_as_an_ordinary_run_from_its_link() {
    let finding = found(&query("2pc", 3, Goal::Blocked, ONE_CRASH));
    assert!(finding.steps <= 8, "{}", finding.steps);
    let link = Link::parse(&Link::new(finding.scenario).address()).expect("it is a link");
    let trace = simulate(&link.scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);
    assert!(!trace.blocked_at(trace.len()).is_empty());

    let finding = found(&query("2pc-unilateral", 2, Goal::Violated, ONE_CRASH));
    assert_eq!(finding.property, Some("AC1"));
    let trace = simulate(&finding.scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);
    assert_eq!(Verdict::at(&trace, trace.len()).violated().map(|it| it.id), Some("AC1"));
}

#[test]
fn the_shortest_blocking_run_is_longer_and_blocks_both_participants_with_cooperative_termination() {
    // Shortest: with the coordinator only, one crash blocks the first who votes; with everybody's help
    // all have to have voted.
    let alone = found(&query("2pc", 2, Goal::Blocked, ONE_CRASH));
    let helped = found(&query("2pc-cooperative", 2, Goal::Blocked, ONE_CRASH));
    assert!((alone.who.len(), helped.who.len()) == (1, 2), "{} {}", alone.why, helped.why);
    assert!(alone.steps < helped.steps);
}

/// Keidar and Dolev's reason for another protocol: one message of three sites is lost, then one site, and
/// the two that are left are connected and enough, but one is in PC and the other in PA. With one election
/// a site the last of them would come sooner, and block as well.
#[test]
fn a_connected_quorum_can_be_blocked_in_skeens_protocol() {
    let budget = Budget { losses: 1, ..ONE_CRASH };
    let mut query = query("3pc-quorum", 2, Goal::Blocked, budget);
    query.settings.grain = Grain::Step;
    let draft = query.scenario.draft().with_option("elections", 3);
    query.scenario = draft.build().expect("it is valid");
    let finding = found(&query);
    let trace = simulate(&finding.scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);
    let end = trace.snapshot(trace.len());
    let up = end.processes.iter().filter(|process| process.up);
    let mut states: Vec<_> = up.map(|process| &*process.status.state).collect();
    states.sort_unstable();
    assert_eq!(states, ["PA", "PC"], "{}", finding.why);
    assert_eq!(trace.blocked_at(trace.len()), finding.who);
    assert_eq!(finding.who.len(), 2);
}

#[test]
fn step_granularity_explores_fewer_states_and_asynchronous_timing_explores_more() {
    let fine = query("2pc", 2, Goal::Violated, CRASH_AND_RECOVERY);
    let (answer_fine, states_fine) = exact(&fine);
    let (answer_coarse, states_coarse) = exact(&fine.clone().with_grain(Grain::Step));
    let (answer_loose, states_loose) = exact(&fine.with_timing(Timing::Asynchronous));
    assert_eq!(
        (&answer_fine, &answer_coarse, &answer_loose),
        (&QueryResult::None, &QueryResult::None, &QueryResult::None)
    );
    assert!(states_coarse.states < states_fine.states);
    assert!(states_fine.states < states_loose.states);
}

#[test]
fn a_search_that_reaches_the_state_or_memory_limit_reports_which_limit() {
    let limits = Limits { states: 500, ..Limits::default() };
    let bounded = query("2pc", 2, Goal::Violated, CRASH_AND_RECOVERY).with_limits(limits);
    assert_eq!(answer(&bounded).0, QueryResult::Limit(QueryLimit::States));
    let limits = Limits { bytes: 1 << 20, ..Limits::default() };
    let bounded = query("2pc", 4, Goal::Violated, CRASH_AND_RECOVERY).with_limits(limits);
    assert_eq!(answer(&bounded).0, QueryResult::Limit(QueryLimit::Memory));
}

#[test]
fn invalid_queries_are_refused() {
    let budget = Budget { timeouts: Some(2), ..CALM };
    let error = |query: &Query| explore(query).err();
    let blocked = query("2pc", 2, Goal::Blocked, budget);
    assert_eq!(error(&blocked), Some(QueryError::BlockedWithTimeouts));
    let large = error(&query("2pc", 64, Goal::Violated, CALM));
    assert_eq!(large, Some(QueryError::Processes { greatest: 30, found: 65 }));
}

#[test]
fn symmetry_reduction_keeps_the_verdict_and_gives_a_witness_that_replays() {
    let base = query("2pc", 4, Goal::Decided(Decision::Commit), CRASH_AND_RECOVERY)
        .with_grain(Grain::Step);
    let alike = base.clone().with_symmetry(true);
    assert_eq!(found(&base).steps, found(&alike).steps, "the shortest is as short");
    let trace = simulate(&found(&alike).scenario);
    assert!(trace.refused.is_empty(), "{:?}", trace.refused);

    let base = base.with_goal(Goal::Violated);
    let alike = base.clone().with_symmetry(true);
    let ((one, all), (other, orbits)) = (exact(&base), exact(&alike));
    assert_eq!((one, other), (QueryResult::None, QueryResult::None));
    assert!(orbits.states * 10 < all.states, "{} of {}", orbits.states, all.states);
}

#[test]
fn symmetry_reduction_is_rejected_for_queries_that_are_not_symmetric() {
    let calm = query("2pc", 2, Goal::Violated, CALM).with_symmetry(true);
    let crashing = calm.clone().with_budget(ONE_CRASH);
    assert_eq!(explore(&crashing).err(), Some(QueryError::SymmetryWithCrashes));
    let blocked = calm.clone().with_goal(Goal::Blocked);
    assert_eq!(explore(&blocked).err(), Some(QueryError::SymmetryWithBlocked));
    let initiated = calm.scenario.draft().with_option("initiator", 1).build().expect("it is valid");
    let initiated = Query { scenario: initiated, ..calm };
    assert_eq!(explore(&initiated).err(), Some(QueryError::NotInterchangeable));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn one_crash_blocks_no_process_in_a_scaled_down_search_of_paxos_commit() {
    let asked = query("paxos-commit", 3, Goal::Blocked, ONE_CRASH);
    let case = asked.smaller_case().expect("it has one");
    let limits = Limits { states: 600_000, ..Limits::default() };
    let smaller =
        Query { scenario: case.scenario, ..asked }.with_grain(case.grain).with_limits(limits);
    assert_eq!(answer(&smaller).0, QueryResult::None);
}
