//! The stories of replicated groups, of XA's recovery scan, and of the templates that Play runs.

use coordinator_engine::{simulate::simulate, trace::Trace};
use coordinator_explain::story::Explanation;
use coordinator_tests::library;

fn played(id: &str, faults: &[&str]) -> Trace {
    simulate(&library(id).with_lines(faults).expect("the faults are valid"))
}

fn story(id: &str, faults: &[&str]) -> String {
    Explanation::of(&played(id, faults)).to_string()
}

fn assert_tells(story: &str, sentence: &str) {
    assert_eq!(story.matches(sentence).count(), 1, "“{sentence}” in {story}");
}

#[test]
fn a_cause_says_which_crash_took_a_majority() {
    let story = story("2pc-replicated-group-down", &[]);
    assert_tells(&story, "p2b crashed, which left p2 without a majority.");
    assert_tells(&story, "All of p2 is now down.");
}

#[test]
fn a_cause_says_that_an_isolated_leader_had_the_only_copy_of_the_decision() {
    let others = "p1a, p1b, p1c, p2a, p2b, p2c, p3a, p3b, p3c, Cb, Cc";
    let cut = format!("just after Ca's 1st log write: cut the network between Ca and {others}");
    let story = story("2pc-replicated-commit", &[&cut]);
    assert_tells(&story, "This cut off the leader when only its own disk had “commit”.");
    assert_tells(&story, "adopted the newest log of a majority, which was empty.");
}

#[test]
fn one_cause_names_all_the_groups_that_a_partition_blocks() {
    let others = "p1a, p1b, p1c, p2a, p2b, p2c, p3a, p3b, p3c";
    let cut =
        format!("just after Ca's 1st log write: cut the network between Ca, Cb, Cc and {others}");
    assert_tells(&story("2pc-replicated-commit", &[&cut]), "The partition keeps");
}

#[test]
fn a_recovery_scan_is_not_told_as_a_timeout() {
    let story = story("xa-scan-orphan", &[]);
    assert!(story.contains("begins a recovery scan") && !story.contains("out waiting"), "{story}");
}

#[test]
fn a_parallel_commit_that_blocks_after_its_commit_point_has_committed() {
    let cut = "just after p3's 1st log write: cut the network between p2 and C, p1, p3";
    let story = story("parallel-commits-commit", &[cut]);
    assert_tells(&story, "This is the commit point");
    assert_tells(&story, "would have learned the outcome");
}
