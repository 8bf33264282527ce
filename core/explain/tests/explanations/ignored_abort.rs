//! The story of a participant that ignores an abort before it has voted.

use coordinator_engine::{scenario::Draft, simulate::simulate};
use coordinator_explain::story::Explanation;
use coordinator_tests::templates::{program, source};

#[test]
fn a_story_says_that_an_early_abort_was_ignored_only_if_that_kept_a_lock() {
    let story = |source: &str| {
        let late = "the 1st message from C to p2";
        let lines = [format!("once {late} is in flight: delay {late} by 100 ticks")];
        let run = Draft::of_program(&program(source), 2).build().unwrap();
        let causes = Explanation::of(&simulate(&run.with_lines(&lines).unwrap())).cause;
        causes.into_iter().map(|cause| cause.sentence).collect::<String>()
    };
    let patient = source("2pc").replace("goto INITIAL; arm request", "goto INITIAL");
    let deaf = patient.replace("on ABORT in INITIAL, PREPARING", "on ABORT in PREPARING");

    assert!(story(&deaf).contains("ignored ABORT from"), "{}", story(&deaf));
    assert!(!story(&patient).contains("ignored"), "{}", story(&patient));
}
