//! A verdict observes what a program does, and a search adds no harm that a real system lacks.

use coordinator_engine::{
    explore::Timing,
    program::Program,
    scenario::{Draft, Scenario},
    simulate::simulate,
};
use coordinator_explain::{
    job::{Job, JobBuilder},
    report::SearchResult,
    story::Explanation,
};
use coordinator_lab::TEMPLATES;

const RUNS_AGAIN: &str = include_str!("../full_check/trusted/step-runs-again-unrecorded.lab");
const LEAVES_PARKED: &str = include_str!("../full_check/trusted/leaves-parked.lab");
const LAST_RESOURCE: &str = include_str!("../full_check/trusted/last-resource-not-forced.lab");

pub(crate) fn template(id: &str) -> &'static str {
    TEMPLATES.iter().find(|template| template.id == id).expect("it is a template").source
}

/// Returns a search of an edited source, without the source's own assumption about the network.
#[track_caller]
pub(crate) fn edited(source: &str, edits: &[(&str, &str)], participants: u8) -> JobBuilder {
    let source = edits.iter().fold(source.to_owned(), |source, (old, new)| {
        assert!(source.contains(old), "the source has no `{old}`");
        source.replace(old, new)
    });
    let program =
        Program::parse(&source.replace("assume reliable network", "")).expect("it parses");
    let scenario = Draft::of_program(&program, participants).build().expect("it is valid");
    Job::check(scenario).timing(Timing::Synchronous).given_votes()
}

/// Returns the property that a finished search finds violated, and the story of its run.
#[track_caller]
fn finding(search: &JobBuilder) -> Option<(&'static str, String)> {
    let mut job = search.start().expect("it can be searched");
    let search = job.finish().check.search;
    assert_ne!(search.result, SearchResult::Limit, "{}", search.sentence);
    let run = job.witness()?;
    let story = Explanation::of(&simulate(&run.scenario)).to_string();
    Some((run.property.expect("it is a violation"), story))
}

#[track_caller]
pub(crate) fn violated(search: &JobBuilder) -> Option<&'static str> {
    finding(search).map(|(property, _)| property)
}

fn built_in(protocol: &str) -> JobBuilder {
    let text = format!("protocol: {protocol}\nvotes: yes, yes");
    Job::check(Scenario::from_text(&text).expect("it is valid"))
}

#[test]
fn work_that_succeeds_again_after_its_record_violates_s2() {
    let (property, story) = finding(&edited(RUNS_AGAIN, &[], 2).duplicates(1)).unwrap();
    assert_eq!(property, "S2");
    assert!(story.contains("more than once"), "{story}");
}

#[test]
fn work_may_be_repeated_if_a_crash_came_before_its_record() {
    let saga = edited(template("saga-orchestrated"), &[], 2);
    assert_eq!(violated(&saga.crashes(1).recoveries(1)), None);
}

#[test]
fn a_saga_counts_as_parked_only_while_it_is_in_a_parked_state() {
    let search = |edits: &[_]| edited(LEAVES_PARKED, edits, 2).all_votes().losses(1);
    assert_eq!(violated(&search(&[])), Some("S5"));
    assert_eq!(violated(&search(&[("STUCK: undecided", "STUCK: parked")])), None);

    let passes_through = "send UNDO(step) to orchestrator; goto PARKED; goto STUCK";
    let edits =
        [("goto PARKED; arm reply", passes_through), ("ignore DONE,", "ignore UNDO, DONE,")];
    assert_eq!(violated(&search(&edits)), Some("S5"));
}

#[test]
fn a_crash_shows_that_a_last_resource_must_force_its_commit() {
    let search = |edits: &[_]| edited(LAST_RESOURCE, edits, 2).crashes(1).recoveries(1);
    assert!(violated(&search(&[])).is_some());
    assert_eq!(violated(&search(&[("append commit", "force commit")])), None);
}

#[test]
fn a_crash_keeps_the_record_that_let_a_rival_write() {
    assert_eq!(violated(&built_in("2pc-pa").unbounded().rivals(1)), None);
}

#[test]
fn a_message_to_a_crashed_process_does_not_outlive_a_timeout() {
    let search = edited(template("easycommit"), &[], 2).crashes(2).recoveries(2);
    assert_eq!(violated(&search), None);
}

#[test]
fn a_fault_behind_a_timeout_of_a_counterexample_is_told_as_a_cause() {
    let (_, story) = finding(&built_in("3pc").losses(1).crashes(1)).unwrap();
    assert!(story.contains("lost") && !story.contains("did not need"), "{story}");
}
