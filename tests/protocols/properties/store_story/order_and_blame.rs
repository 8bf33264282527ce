//! A store's story keeps the order of events, and names what stopped an awaited message.

use coordinator_engine::{scenario::Scenario, simulate::simulate, trace::Trace};
use coordinator_explain::story::{Alternatives, Explanation};

use super::scripted;

const WRITE_THEN_READ: &str = "left = 5; right = 5; T1: w(left = left - 1) r(right); \
    T2: w(right = right - 1) r(left); order: T1 T2 T1 T2 T1 T2";

#[track_caller]
fn assert_told_in_order(trace: &Trace, phrases: &[&str]) {
    let told = Explanation::of(trace).to_string();
    let mut rest = told.as_str();
    for phrase in phrases {
        (_, rest) = rest.split_once(phrase).unwrap_or_else(|| panic!("no `{phrase}` in {told}"));
    }
}

#[test]
fn the_explanation_of_a_wait_for_a_timestamp_names_the_service_and_the_fault() {
    let run = Scenario::from_json(include_str!("partition.json")).expect("it is valid");
    let phrases = [
        "While it was down, it missed TS-REQ commit from T1.",
        "T2 timed out waiting for a timestamp from ts, and aborted.",
        "T1 timed out waiting for a timestamp from ts, and aborted.",
        "also included the partition and the delay of VOTE-REQ from T1 to s2.",
        "T2 times out waiting for a timestamp from ts",
    ];
    assert_told_in_order(&simulate(&run), &phrases);
}

#[test]
fn a_timeout_that_two_faults_could_cause_is_blamed_on_the_earlier_fault() {
    let request = "the 1st message from T1 to s1";
    let cases = [
        (format!("once {request} is in flight: drop {request}"), "did not need the loss of READ x"),
        (
            format!("once {request} is in flight: delay {request} by 900 ticks"),
            "the delay of READ x",
        ),
    ];
    for (fault, told) in cases {
        let script = format!("T1: r(x)\nafter step 1: crash s1\n{fault}");
        assert_told_in_order(
            &scripted("kv-read-committed", 1, &script),
            &["s1 crashed", "T1 timed out", told],
        );
    }
}

#[test]
fn a_timeout_is_blamed_on_the_first_lost_vote_and_the_second_loss_is_only_listed() {
    let lose = |shard| {
        let vote = format!("the 2nd message from {shard} to T1");
        format!("once {vote} is in flight: drop {vote}")
    };
    let script = format!("T1: w(x) w(y)\n{}\n{}", lose("s1"), lose("s2"));
    let phrases = ["lost YES from s1", "T1 timed out trying to commit", "the loss of YES from s2"];
    assert_told_in_order(&scripted("kv", 2, &script), &phrases);
}

#[test]
fn the_explanation_of_a_wait_for_a_lock_names_the_fault_that_kept_the_lock_held() {
    let request = "the 2nd message from T1 to s1";
    let commit = "the 3rd message from T1 to s1";
    let script = format!(
        "T1: w(x); T2: w(x); order: T1 T2 T1 T2\nonce {commit} is in flight: delay {commit} by 20 ticks\n\
         once {request} is in flight: delay {request} by 5 ticks"
    );
    let phrases = ["T2 waited for T1's lock on x", "The network delayed COMMIT from T1 to s1"];
    assert_told_in_order(&scripted("kv-read-committed", 1, &script), &phrases);
}

#[test]
fn a_story_lists_reads_and_writes_in_the_order_of_their_transaction() {
    let phrases = [
        "21  T1 wrote left = 4, and then read right = 5.",
        "25  T2 wrote right = 4, and then read left = 5.",
    ];
    assert_told_in_order(&scripted("kv-snapshot", 1, WRITE_THEN_READ), &phrases);

    let backwards = scripted("kv", 1, "a = 0; b = 0; T1: w(b = 1) w(a = 2)");
    assert_told_in_order(&backwards, &["T1 wrote b = 1 and a = 2, and committed."]);
}

#[test]
fn a_story_lists_an_abort_before_the_statement_that_gets_the_released_lock() {
    let phrases = [
        "T1 waited for T2's lock on right, and read 5 after T2 aborted.",
        "13  T2 aborted rather than wait",
        "T2 aborts rather than wait",
        "T1 stops waiting and reads right",
    ];
    assert_told_in_order(&scripted("kv", 1, WRITE_THEN_READ), &phrases);

    let script = "T1: w(x); T2: w(y) w(x); T3: w(y); order: T2 T1 T1 T3 T2 T3 T2";
    let phrases = ["T2 aborts, because T1 has changed x", "T3 stops waiting"];
    assert_told_in_order(&scripted("kv-snapshot", 1, script), &phrases);
}

#[test]
fn the_isolation_table_says_when_a_fix_causes_a_deadlock() {
    let table = Alternatives::of(&scripted("kv-snapshot", 1, WRITE_THEN_READ)).expect("a store");
    let fixes: Vec<_> = table.parts().0.iter().map(|row| (&*row.name, &*row.summary)).collect();
    assert_eq!(
        fixes,
        [("Read FOR UPDATE", "T1 must retry after a deadlock"), ("Serialisable", "T2 must retry")]
    );
}
