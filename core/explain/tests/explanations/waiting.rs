//! An explanation says why a blocked run cannot continue, and never blames the protocol for a limit of the model.

use coordinator_engine::{
    scenario::{Link, Scenario},
    simulate::simulate,
};
use coordinator_explain::{
    batch::{Batch, FaultRates, Statistics},
    compare::ModelLimit,
    story::{AdvisedExplanation, Ending, Explanation, Fix},
};
use coordinator_protocols::protocol::Convention;
use coordinator_tests::library;

const EVEN_SPLIT: &str = "after step 26: cut the network between C, p1 and p2, p3";
const LAST_LEADER_DOWN: &str = "after step 31: cut the network between C and p1, p2, p3
at tick 88: crash p3
at tick 600: heal the network";

fn run(protocol: &str, rest: &str) -> Scenario {
    Scenario::from_text(&format!("protocol: {protocol}\n{rest}")).expect("the run is valid")
}

fn linked(link: &str) -> Scenario {
    Link::parse(link).expect("it is a link").scenario
}

#[track_caller]
fn assert_says(scenario: &Scenario, present: &str, absent: &[&str]) {
    let text = AdvisedExplanation::of(&simulate(scenario)).to_string();
    assert!(text.contains(present), "{text}");
    assert!(absent.iter().all(|words| !text.contains(words)), "{text}");
}

#[test]
fn the_explanation_of_a_blocked_run_names_a_missing_quorum_and_not_a_model_limit() {
    for (scenario, reason) in [
        (run("3pc-quorum", EVEN_SPLIT), "only 2 of 4 machines"),
        (run("e3pc", EVEN_SPLIT), "a decision needs 3"),
        (library("3pc-quorum-stuck"), "C has pre-committed, but p1 has pre-aborted"),
        (
            run("paxos-commit", "after step 6: crash L\nafter step 7: crash a2"),
            "Only 1 of 3 acceptors is reachable from L2, and 2 are needed.",
        ),
    ] {
        assert_eq!(ModelLimit::of(&simulate(&scenario)), None);
        assert_says(&scenario, reason, &["limit", "did nothing"]);
    }
}

#[test]
fn a_run_that_is_blocked_by_a_model_limit_names_the_limit_in_its_outcome_and_has_no_fix() {
    let ballots = "rounds: 1\nafter step 6: crash L
just after L2's 1st log write: crash L2\nat tick 300: recover L2";
    for (scenario, limit) in [
        (run("e3pc", LAST_LEADER_DOWN), "“Elections”"),
        (run("paxos-commit", ballots), "“Ballots per leader”"),
        (
            run("paxos-commit", "faults: 2\nat tick 0: crash L2\nafter step 15: crash L"),
            "no further leader",
        ),
    ] {
        let trace = simulate(&scenario);
        let explanation = Explanation::of(&trace);
        assert_eq!(explanation.result, Ending::Blocked);
        assert!(explanation.model_limit().is_some(), "{explanation}");
        assert!(explanation.outcome.contains(limit), "{explanation}");
        assert_eq!(Fix::of(&trace), None);
    }
}

#[test]
fn a_model_limit_is_not_blamed_if_a_blocked_process_is_also_partitioned() {
    let faults = "faults: 2\nat tick 0: crash L2\nafter step 15: crash L
at tick 60: cut the network between p1 and a2, a3, a4, a5";
    let scenario = run("paxos-commit", faults);
    assert_eq!(ModelLimit::of(&simulate(&scenario)), None);
    assert_says(&scenario, "p2 and p3 can reach a majority", &["only because"]);
}

#[test]
fn a_batch_counts_runs_blocked_by_faults_and_by_model_limits_separately() {
    let rates = FaultRates { crashed: 350, ..FaultRates::default() };
    let batch =
        Batch::new(&run("paxos-commit", ""), rates, Convention::RStar).expect("it is valid");
    let Statistics { tally, waits, .. } = batch.statistics(0..100);
    let mut blocked = waits.blocked.expect("some runs lose their majority");
    let limited = waits.limited.expect("some runs lose both leaders");
    assert_eq!(ModelLimit::of(&batch.run(blocked.seed)), None);
    assert_eq!(ModelLimit::of(&batch.run(limited.seed)), Some(ModelLimit::Leaders));

    blocked.merge(limited);
    assert_eq!(tally.blocked, Some(blocked));
}

#[test]
fn a_fix_is_not_offered_if_it_leaves_the_coordinator_blocked() {
    let link = "#/play/19-XCPQUACjNwYy1xdW9ydW0BBRAFBQABAAcBPgEBA0FDSwALhwEO_cmeggw";
    assert_says(&linked(link), "C is blocked", &["The fix"]);
}

#[test]
fn an_explanation_says_when_a_violation_needs_a_particular_order_of_timeouts() {
    let chosen = "#/play/1cjMN0wYAAzNwYwIGAhAFAQABAAEBAAEAAQNBQ0sBA0FDSwoBPAYBAws_Dov4ysQJ";
    let usual = "#/play/1y0WY3AUAAzNwYwIGAhAFAQABAAEBAAEAAQNBQ0sBA0FDSws3DuGi2ZUJ";
    assert_says(&linked(chosen), "that of p1 did. The violation needs this order", &[]);
    assert_says(&linked(usual), "is aborted", &["order of timeouts"]);
}

#[test]
fn an_explanation_says_that_a_process_learned_the_decision_when_it_asked_after_a_timeout() {
    let link = "#/play/1OHF0LQcADHBheG9zLWNvbW1pdAIAAQICAAIDAxAFAAMBAAEAAwEAAQdQUkVQQVJFAQdQUkVQQVJFC1YOrLHi7w0";
    assert_says(&linked(link), "and learn of the decision to abort", &[]);
}

#[test]
fn an_explanation_mentions_the_shared_machine_when_it_suggests_restarting_another_process() {
    let crashes = "participants: 4\nafter step 6: crash a3\nafter step 7: crash a2";
    let scenario = run("paxos-commit-replicated", crashes);
    assert_says(&scenario, "until a3 or L2 restarts. L2 shares a machine with a2.", &[]);
}

#[test]
fn the_explanation_of_an_orphaned_xa_branch_calls_for_a_recovery_scan() {
    assert_says(&library("2pc-xa-orphan"), "recovery scan", &["The fix"]);
}

#[test]
fn the_explanation_of_a_blocked_shard_names_the_prepared_writer_and_not_the_reader() {
    let rest = "participants: 2
script: a = 10; b = 10; T1: w(a = a - 1) w(b = b + 1); T2: r(a) r(b); order: T1 T1 T1 T2 T2 T2
after step 25: crash T1";
    let scenario = run("kv-read-committed", rest);
    assert_says(&scenario, "“prepare T1”", &["“prepare T2”"]);
    assert_says(&scenario, "applied a = 9, but not yet b = 11", &[]);
}

#[test]
fn an_explanation_includes_qualifying_context_such_as_restarts_heals_and_shared_machines() {
    for (protocol, faults, words) in [
        (
            "paxos-commit",
            "after step 8: cut the network between L and a1, a2",
            "except within a machine",
        ),
        ("e3pc", LAST_LEADER_DOWN, "The network healed"),
        ("3pc-quorum", "after step 34: crash p1", "With C itself, a majority"),
        (
            "saga-choreographed",
            "after step 19: cut the network between s3 and s1, s2, bus",
            "missed “T3 done”",
        ),
        (
            "saga-choreographed-bus",
            "after step 20: crash s3\nat tick 102: recover s3",
            "s3 restarted",
        ),
    ] {
        assert_says(&run(protocol, faults), words, &[]);
    }
}

#[test]
fn the_explanation_of_a_conflict_cycle_names_the_values_that_were_read() {
    let rest = "participants: 1
script: x = 0; y = 0; T1: w(y = 20); T2: r(y) w(x = 5); T3: r(x) r(y); order: T2 T1 T1 T3 T3 T3 T2 T2";
    assert_says(&run("kv-snapshot", rest), "it read y = 0 and did not see T1's 20", &[]);
}
