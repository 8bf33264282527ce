//! Retries that repeat forever end a run, even if they overlap so that the network is never quiet.
#![cfg(not(playground))]

use coordinator_engine::{
    analysis::{narrate, verdict::Verdict},
    scenario::Scenario,
    simulate::{simulate, simulate_prefix},
    trace::{End, Trace},
};
use coordinator_explain::story::{Ending, Explanation};

const OVERLAPS: [&str; 4] = [
    "timeout-ticks: 2",
    "latency: 40\ntimeout-ticks: 10",
    "latency: 100\ntimeout-ticks: 3",
    "timeout-ticks: 1\nwork-ticks: 7",
];

fn played(text: &str) -> Trace {
    let scenario = Scenario::from_text(text).expect("the scenario is valid");
    assert_ne!(simulate_prefix(&scenario, 20_000).end, End::StepLimit, "{text}");
    simulate(&scenario)
}

fn failing_compensation(timing: &str, failure: &str) -> Trace {
    played(&format!(
        "protocol: saga-orchestrated\nvotes: yes, no\n{timing}\n\
         once the 1st message from s1 to O is in flight: {failure}"
    ))
}

#[track_caller]
fn assert_endless(trace: &Trace, ending: Ending) {
    let text = trace.scenario.to_text();
    assert!(narrate::end(trace).contains("repeat forever"), "{text}\n{}", narrate::end(trace));
    assert!(Verdict::at(trace, trace.len()).violated().is_none(), "{text}");
    assert_eq!(Ending::of_run(trace), ending, "{text}");
}

#[test]
fn overlapping_retries_of_a_failing_compensation_end_the_run() {
    for timing in OVERLAPS {
        let trace = failing_compensation(timing, "all local work of s1 fails");
        assert_endless(&trace, Ending::Undecided);
        assert!(trace.len() < 400, "{timing}: {} steps", trace.len());

        let cause = Explanation::of(&trace).summary();
        assert!(cause.contains("s1 failed to compensate step 1"), "{cause}");
    }
}

#[test]
fn overlapping_retries_continue_until_a_finite_number_of_failures_is_used_up() {
    for timing in OVERLAPS {
        let trace = failing_compensation(timing, "the next 60 pieces of local work of s1 fail");
        assert_eq!(trace.end, End::Quiet, "{timing}");
    }
}

const UNANSWERED: &str = "protocol: 2pc\nlatency: 40\ntimeout-ticks: 2\nat tick 1: crash p1";

#[test]
fn overlapping_retries_that_change_nothing_end_the_run() {
    assert_endless(&played(UNANSWERED), Ending::Aborted);
}

#[test]
fn overlapping_retries_go_on_until_a_repair() {
    assert_eq!(played(&format!("{UNANSWERED}\nat tick 3000: recover p1")).end, End::Quiet);
}

#[test]
fn an_endless_cycle_of_retries_by_many_participants_is_detected() {
    // The participants would time out before a request arrived by itself.
    let requests: Vec<_> = (1..=20)
        .map(|id| format!("at tick 1: deliver the 1st message from C to p{id} next"))
        .collect();
    let trace = played(&format!(
        "protocol: 2pc\nparticipants: 20\nlatency: 60\ntimeout-ticks: 2\nat tick 1: crash C\n{}",
        requests.join("\n")
    ));
    assert_endless(&trace, Ending::Blocked);
}
