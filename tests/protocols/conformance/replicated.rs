//! Replicated two-phase commit, and XA with a recovery scan: their counts, searches and fault sentences.

use coordinator_engine::{
    analysis::{costs::MeasuredCosts, verdict::Verdict},
    explore::{Budget, Goal, Method, Query, QueryResult, Timing, explore},
    scenario::Scenario,
    simulate::simulate,
};
use coordinator_explain::{fault_sentences::with_faults, story::Ending};
use coordinator_protocols::protocol::Convention;
use coordinator_tests::{draft, library};

const CRASH: Budget = Budget { crashes: 1, ..Budget::NONE };

/// Returns a query about one database, and one election in each group.
fn smallest(mistake: &str, budget: Budget) -> Query {
    let text = format!("protocol: 2pc-replicated\nparticipants: 1\nterms: 2\nmistake: {mistake}");
    Query::new(Scenario::from_text(&text).expect("it is valid")).with_budget(budget)
}

fn answer(query: &Query) -> QueryResult {
    explore(query).expect("it can be asked").finish().0
}

fn is_found(query: &Query) -> bool {
    match answer(query) {
        QueryResult::Found(_) => true,
        QueryResult::None => false,
        other => panic!("{query}: {other:?}"),
    }
}

#[test]
fn a_replicated_commit_costs_what_its_formulas_say_at_every_size() {
    for participants in 1..=8 {
        let trace = simulate(&draft("2pc-replicated", participants).build().unwrap());
        let costs = MeasuredCosts::of(&trace, trace.len(), Convention::RStar).total;
        let n = u32::from(participants);
        assert_eq!(
            (costs.messages, costs.delays, costs.forced_writes),
            (12 * n + 4, 10, 6 * n + 3),
            "N = {n}"
        );
    }
}

#[test]
fn the_library_shows_an_abort_a_commit_and_a_group_that_blocks() {
    for (id, ending) in [
        ("2pc-replicated-crash-before", Ending::Aborted),
        ("2pc-replicated-crash-after", Ending::Committed),
        ("2pc-replicated-failover", Ending::Committed),
        ("2pc-replicated-majority-down", Ending::Blocked),
        ("xa-scan-orphan", Ending::Aborted),
        ("xa-scan-manager-crash", Ending::Aborted),
    ] {
        assert_eq!(Ending::of_run(&simulate(&library(id))), ending, "{id}");
    }
}

#[test]
fn a_sentence_can_name_a_leader_or_a_whole_group() {
    let run = library("2pc-replicated-commit");
    let crashed = |sentence: &str| {
        let trace = simulate(&with_faults(&run, &[sentence]).expect(sentence));
        assert!(trace.refused.is_empty(), "{sentence}");
        assert!(Verdict::at(&trace, trace.len()).violated().is_none(), "{sentence}");
        let faults = trace.scenario.interventions.iter().filter_map(|it| it.fault.process());
        faults.map(|id| trace.setup.processes[id.index()].name.to_string()).collect::<Vec<_>>()
    };

    assert_eq!(crashed("Payment's leader crashes after it votes"), ["p2a"]);
    assert_eq!(crashed("p1 fails over after it votes"), ["p1a"]);
    assert_eq!(crashed("the coordinator crashes after it logs commit"), ["Ca"]);
    assert_eq!(crashed("all of Payment crashes after it votes"), ["p2a", "p2b", "p2c"]);
}

#[test]
fn a_database_that_fails_to_commit_crashes_before_it_logs_the_commit() {
    let run = library("2pc-commit");
    assert_eq!(
        with_faults(&run, &["p2 fails to commit"]).unwrap(),
        with_faults(&run, &["p2 crashes before it logs commit"]).unwrap()
    );
}

#[test]
#[cfg_attr(playground, ignore)]
fn one_fault_exposes_each_mistake_of_replication_and_a_crash_blocks_no_correct_group() {
    // A stale follower needs a lost record, which a crash alone does not cause.
    for (mistake, budget) in [("m38", CRASH), ("m39", Budget { cuts: 1, ..Budget::NONE })] {
        assert!(is_found(&smallest(mistake, budget)), "{mistake}");
    }
    assert!(!is_found(&smallest("none", CRASH)));
    assert!(!is_found(&smallest("none", CRASH).with_goal(Goal::Blocked)));
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_search_for_an_early_election_replaces_a_running_leader_of_either_group() {
    let early = |goal| {
        let query = smallest("none", Budget::ELECTION).with_timing(Timing::Asynchronous);
        Query { elects_early: true, ..query }.with_goal(Goal::of_text(goal))
    };
    for goal in ["state(Cb) = ELECTED", "state(p1b) = ELECTED"] {
        assert!(is_found(&early(goal)), "{goal}");
    }
}

/// The exact search keeps every obsolete message in flight.
#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn discarding_obsolete_messages_changes_no_answer() {
    let (mut found, mut absent) = (0, 0);
    for goal in [
        "decided(abort) by p1",
        "decided(commit) by p1 and down(Ca)",
        "decided(commit) by C and decided(abort) by p1",
        "state(Cc) = END",
        "state(p1c) = COMMITTED",
        "state(Cb) = ELECTED and state(Cc) = ELECTED",
    ] {
        let query = smallest("none", CRASH).with_goal(Goal::of_text(goal));
        let [exact, reduced] = [Method::Exact, Method::Reduced]
            .map(|method| is_found(&Query { method, ..query.clone() }));
        assert_eq!(exact, reduced, "{goal}");
        *(if exact { &mut found } else { &mut absent }) += 1;
    }
    assert_eq!((found, absent), (4, 2));
}
