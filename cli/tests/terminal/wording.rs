//! Sentences about a user's protocol describe what happened in its run.

use crate::heard::say_with;

#[test]
fn a_failed_prepare_is_not_called_a_no_vote() {
    let fault = "at tick 0: the next local work of p1 fails";
    let args = ["lab", "run", "-", "--participants", "1", "--with", fault];
    let out = say_with(&args, include_str!("sources/retried-prepare.lab")).exits(0).out;
    assert!(out.contains("p1 fails to prepare: it can try again or vote NO."), "{out}");
    assert!(!out.contains("has to vote NO") && !out.contains("p1 voted NO"), "{out}");
}

#[test]
fn a_run_without_failures_mentions_no_repair() {
    let args = ["lab", "check", "-", "--votes", "yes", "--work-failures", "0"];
    let out = say_with(&args, include_str!("sources/publish-then-save.lab")).exits(1).out;
    assert!(out.contains("The saga never finishes, even though no failure occurred."), "{out}");
    assert!(!out.contains("was repaired"), "{out}");
}

#[test]
fn a_reached_goal_that_names_a_lab_state_is_reported_as_a_full_sentence() {
    let args = ["lab", "check", "-", "--votes", "yes,yes", "--goal", "state:disorder"];
    let out = say_with(&args, include_str!("sources/outbox-skips-a-row.lab")).exits(0).out;
    assert!(out.contains("Reachable: a process is in state DISORDER."), "{out}");
}
