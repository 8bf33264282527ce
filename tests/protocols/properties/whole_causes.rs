//! A cause names the decisions that processes made alone, the messages that were stopped, and how the run survived its
//! faults.
#![cfg(not(playground))]

use coordinator_engine::{
    event::{Event, Loss},
    fault::Fault,
    scenario::{Link, Scenario, Trigger},
    simulate::simulate,
    trace::{Fate, Trace},
};
use coordinator_explain::story::{Explanation, Twins};
use coordinator_protocols::protocol::{OutcomeStatus, Phase, ProcessId, ProcessSet, WorkOutcome};

fn text(lines: &str) -> Scenario {
    Scenario::from_text(&lines.replace(" / ", "\n")).expect("the run is valid")
}

fn cause(trace: &Trace) -> Vec<String> {
    Explanation::of(trace).cause.into_iter().map(|cause| cause.sentence).collect()
}

#[track_caller]
fn assert_told(scenario: &Scenario, wanted: &str, unwanted: &str) {
    let told = cause(&simulate(scenario)).join("\n");
    assert!(told.contains(wanted) && !told.contains(unwanted), "{told}");
}

/// Returns the runs in which C or p1 crashes, or is isolated, after one round of messages.
fn one_fault_runs(scenario: &Scenario) -> Vec<Trace> {
    let calm = simulate(scenario);
    let everyone: ProcessSet = calm.setup.ids().collect();
    let faults = [ProcessId(0), ProcessId(1)].into_iter().flat_map(|id| {
        let from = ProcessSet::one(id);
        [Fault::Crash(id), Fault::Cut { from, to: everyone.without(from), both_ways: true }]
    });

    let sends = calm.messages.iter().map(|message| message.sent_in + 1);
    let pauses =
        sends.filter(|cursor| *cursor < calm.len() && calm.at(cursor + 1) > calm.at(*cursor));
    let drafts = pauses.flat_map(|cursor| {
        faults.clone().map(move |fault| scenario.draft().with(Trigger::Step(cursor), fault))
    });
    drafts.map(|draft| simulate(&draft.build().expect("the fault is valid"))).collect()
}

/// Returns the participants that decide on an input other than an announced decision.
fn lone_deciders(trace: &Trace) -> ProcessSet {
    let mut obeys = vec![false; trace.setup.processes.len()];
    let mut found = ProcessSet::EMPTY;
    for event in &trace.events {
        match event {
            Event::Received { process, message } => {
                obeys[process.index()] = trace.messages[message.index()].phase == Phase::Decision;
            }
            Event::TimedOut { process, .. } | Event::WorkEnded { process, .. } => {
                obeys[process.index()] = false;
            }
            Event::Changed { process, status, was, .. }
                if matches!(status.outcome_status, OutcomeStatus::Decided(_))
                    && status.outcome_status != *was
                    && !obeys[process.index()] =>
            {
                found = found.union(ProcessSet::one(*process));
            }
            _ => {}
        }
    }
    found.intersection(trace.setup.workers())
}

/// Returns whether a participant is the subject of a sentence about a decision of its own.
fn tells_decision(sentence: &str, name: &str) -> bool {
    ["could not prepare", "took over", "timed out"].iter().any(|verb| {
        let subject = sentence.split_once(verb).map_or("", |(subject, _)| subject);
        subject.contains(name) || subject.starts_with("All three")
    })
}

#[test]
fn the_cause_of_a_run_with_one_fault_names_every_independent_decision_and_stopped_vote() {
    let setups = ["2pc", "2pc / votes: yes, no, yes", "3pc", "3pc / votes: yes, no, yes"];
    let runs = setups.map(|setup| one_fault_runs(&text(&format!("protocol: {setup}")))).concat();
    assert!(runs.len() >= 68, "{}", runs.len());

    for trace in &runs {
        let told = cause(trace);
        let link = Link::new(trace.scenario.clone());
        for id in lone_deciders(trace) {
            let name = trace.setup.name(id);
            assert!(told.iter().any(|line| tells_decision(line, name)), "{name}: {link} {told:#?}");
        }

        let stops_vote = trace.messages.iter().any(|sent| {
            sent.vote == Some(WorkOutcome::Done) && matches!(sent.fate, Fate::Lost(_, Loss::Cut))
        });
        let is_vague = |line: &String| line.starts_with("A partition") && !line.contains("missed");
        assert!(!stops_vote || !told.iter().any(is_vague), "{link} {told:#?}");
    }
}

const ISOLATED: &str =
    "once the 1st YES from p1 to C is in flight: cut the network between p1 and C, p2, p3";

#[test]
fn a_cause_mentions_a_participant_that_takes_over_and_decides_after_the_coordinator() {
    let run = text(&format!("protocol: 3pc / {ISOLATED}"));
    assert_told(&run, "p1 took over, and nobody answered it", "must wait");
}

#[test]
fn a_cause_mentions_a_no_vote_that_reaches_no_process() {
    let run = text(
        "protocol: 2pc / votes: yes, no, yes / once the 1st VOTE-REQ from C to p3 is in flight: crash C",
    );
    assert_told(&run, "p2 could not prepare, aborted and voted NO.", "did not need");
}

#[test]
fn a_cause_groups_equal_decisions_even_if_they_are_sent_to_different_processes() {
    let run = text("protocol: 3pc-course / participants: 4 / after step 40: crash C");
    assert_told(&run, "All 4 participants timed out", "p4 timed out");
}

#[test]
fn a_cause_names_a_stopped_vote_although_equal_votes_arrive() {
    assert_told(&text(&format!("protocol: 2pc / {ISOLATED}")), "C missed YES from p1.", "from p2");
}

#[test]
fn the_cause_of_a_saga_run_omits_the_effects_of_a_fault_that_it_only_lists() {
    let run = text(
        "protocol: saga-orchestrated / votes: yes, yes, yes / after step 7: crash O / \
         at tick 35: recover O / after step 29: crash s3 / after step 36: crash O",
    );
    assert_told(&run, "s3 crashed", "O restarted, read");
    assert_told(&run, "the crash of O at step 8", "T1");
}

#[test]
fn a_cause_describes_the_crash_that_mattered_and_only_lists_the_crash_that_did_not() {
    let run = text(
        "protocol: 2pc / once the 1st message from p1 to C is in flight: crash p1 / \
         once the 1st message from p3 to C is in flight: crash p3 / at tick 200: recover p1",
    );
    assert_told(&run, "did not need the crash of p1", "p1 restarted");
    assert_told(&run, "p3 crashed", "p1 crashed");
}

#[test]
fn a_cause_blames_the_lost_message_and_not_the_timeout_that_followed_from_it() {
    // The search found this run, and fires the timer of p1 to order it before that of C.
    let run = text(
        "protocol: 3pc-naive / participants: 2 / after step 4: p1 is scheduled next / \
         after step 8: p1 is scheduled next / after step 9: p1 is scheduled next / \
         after step 10: deliver the 1st message from p1 to C next / \
         after step 18: p2 is scheduled next / after step 19: p2 is scheduled next / \
         after step 20: deliver the 2nd message from p2 to C next / \
         after step 21: drop the 2nd message from C to p1 / \
         after step 22: p1 times out waiting for the decision",
    );
    assert_told(&run, "The network lost PRE-COMMIT from C to p1.", "did not need");
    assert_told(&run, "Without the lost message, nothing would have gone wrong.", "the faults");
}

#[test]
fn a_cause_mentions_a_presumed_abort_after_its_crash_even_if_blocking_needs_neither() {
    for variant in ["2pc", "2pc-pa"] {
        let run = text(&format!(
            "protocol: {variant} / at tick 1: crash C / at tick 180: recover C / \
             at tick 40: cut the network between C and p1"
        ));
        let trace = simulate(&run);
        let twins = Twins::of(&trace).expect("p1 is blocked");

        for told in [&cause(&trace).join(" "), &twins.runs[0].sentence] {
            let (before, after) = told.split_once("so it presumed abort").expect(told);
            assert!(before.contains("C crashed"), "{told}");
            assert!(!after.contains("presumed") && !after.contains("did not need"), "{told}");
        }
    }
}

#[test]
fn a_cause_mentions_a_presumed_abort_in_three_phase_commit() {
    let run = text(
        "protocol: 3pc-course / participants: 4 / \
         once the 1st YES from p1 to C is in flight: crash C / at tick 60: recover C / \
         just after p2's 1st local work begins: cut the network between p1, p3, p4 and C, p2 / \
         just after C's 1st crash: crash p1",
    );
    assert_told(&run, "presumed abort and answered INQUIRY from p2", "did not need");
}
