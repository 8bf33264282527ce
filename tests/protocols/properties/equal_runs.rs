//! The translation of faults to another protocol or size depends on the events of a run, and not on the triggers that
//! its scenario uses.

use coordinator_engine::{
    analysis::verdict::Verdict,
    scenario::{Draft, Fault, LIBRARY, Scenario, Trigger},
    simulate::{edited, simulate},
    trace::Trace,
};
use coordinator_explain::compare::{Under, as_variant};
use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, ProtocolFamily, WorkOutcome};
use coordinator_tests::draft;

use super::cases;

const COMMIT_PROTOCOLS: [&str; 4] = ["2pc", "3pc", "paxos-commit", "paxos-commit-replicated"];

/// The violating library runs that one more participant makes harmless, each with the reason.
const HARMLESS_WHEN_LARGER: [(&str, &str); 6] = [
    ("3pc-two-lost-messages", "p3 gets PRE-COMMIT, so not every participant is still in READY"),
    ("3pc-recovered-site-votes", "p3 stays up and commits, so p2 does not decide alone"),
    ("3pc-without-view-rule", "PRE-COMMIT goes to p3 before p2, and p1 hears of it from p3"),
    ("m10-old-coordinator", "PRE-COMMIT goes to p3 before p2, and p1 hears of it from p3"),
    ("m13-fresh-voter", "p3 stays up and commits, so p2 does not decide alone"),
    ("m34-leader-commits-at-once", "p4 gets PRE-COMMIT and stays up, so p2 hears of it"),
];

fn played(draft: Draft) -> Trace {
    simulate(&draft.build().expect("it is valid"))
}

fn larger(run: &Scenario) -> Draft {
    edited(run, |draft| draft.votes.push(WorkOutcome::Done)).draft
}

fn under(run: &Scenario, variant: &str) -> Scenario {
    let choices = as_variant(run, variant).expect("it is a variant");
    Under::new(run, &choices).expect("it is valid").scenario
}

/// Returns the stride of a sweep, which is complete unless few cases are wanted.
fn stride() -> usize {
    if cases() < 64 { 7 } else { 1 }
}

/// Returns a run with other triggers in place of those that are not ticks, and numbered messages.
fn respelt(trace: &Trace, trigger_at: fn(&Trace, u32) -> Trigger) -> Trace {
    let mut draft = trace.scenario.draft();
    for (cursor, step) in (0..).zip(&trace.steps) {
        let Some(place) = step.intervention else { continue };
        let intervention = &mut draft.interventions[usize::from(place)];

        if !matches!(intervention.trigger, Trigger::Tick(_)) {
            intervention.trigger = trigger_at(trace, cursor);
        }
        if let Fault::Drop(message) | Fault::Duplicate(message) | Fault::Delay { message, .. } =
            &mut intervention.fault
        {
            *message = trace.messages[trace.message(*message).expect("it is sent").index()].named();
        }
    }
    played(draft)
}

#[test]
fn equivalent_triggers_give_the_same_faults_when_a_run_is_translated_to_another_protocol() {
    let runs = LIBRARY.iter().map(|entry| (entry.id, entry.scenario()));
    let runs = runs.filter(|(_, run)| run.program.is_none() && !run.interventions.is_empty());
    let translations = |run: &Scenario| {
        let others = ["2pc", "3pc", "paxos-commit", "saga-orchestrated"].into_iter();
        let others = others.filter(|id| *id != run.info().id).map(|id| under(run, id).draft());
        // Some sagas have a fixed size.
        let resized = Some(larger(run)).filter(|draft| draft.clone().build().is_ok());
        others.chain(resized).map(|draft| draft.interventions).collect::<Vec<_>>()
    };

    for (id, run) in runs.step_by(stride()) {
        let trace = simulate(&run);
        let expected = translations(&run);

        let by_step = respelt(&trace, |_, cursor| Trigger::Step(cursor));
        assert_eq!(by_step.digest(), trace.digest(), "{id}");

        for other in [by_step, respelt(&trace, Trace::trigger_at)] {
            if other.digest() == trace.digest() {
                assert_eq!(translations(&other.scenario), expected, "{id}");
            }
        }
    }
}

#[test]
fn a_fault_at_a_tick_keeps_its_tick_in_another_protocol_or_size() {
    let run = played(draft("2pc", 3).with(Trigger::Tick(20), Fault::Crash(ProcessId(0)))).scenario;
    for other in [larger(&run), under(&run, "3pc").draft(), under(&run, "paxos-commit").draft()] {
        assert_eq!(other.interventions, run.interventions);
    }
}

/// Returns whether the process that a run crashes has decided by then.
fn crashes_after_decision(trace: &Trace) -> Option<bool> {
    let (cursor, _) = (0..).zip(&trace.steps).find(|(_, step)| step.intervention.is_some())?;
    let Fault::Crash(id) = trace.scenario.interventions[0].fault else { return None };
    let status = trace.snapshot(cursor).processes[id.index()].status.outcome_status;
    Some(matches!(status, OutcomeStatus::Decided(_)))
}

#[test]
fn a_translated_crash_stays_on_the_same_side_of_the_decision_of_its_process() {
    let mut moved = vec![];
    for from in COMMIT_PROTOCOLS {
        for vote in [WorkOutcome::Done, WorkOutcome::Refused] {
            let calm = played(Draft { votes: vec![WorkOutcome::Done, vote], ..draft(from, 2) });
            let ids = calm.setup.workers().into_iter().chain([ProcessId(0)]);
            let crashes = ids.flat_map(|id| (1..=calm.len()).map(move |cursor| (id, cursor)));

            for (id, cursor) in crashes.step_by(stride()) {
                let origin =
                    played(calm.scenario.draft().with(Trigger::Step(cursor), Fault::Crash(id)));
                for to in COMMIT_PROTOCOLS.into_iter().filter(|to| *to != from) {
                    let other = simulate(&under(&origin.scenario, to));
                    if crashes_after_decision(&other) != crashes_after_decision(&origin) {
                        moved.push(format!("{from} to {to}, {vote:?}, {id:?} at {cursor}"));
                    }
                }
            }
        }
    }
    assert!(moved.is_empty(), "{} crashes moved: {moved:?}", moved.len());
}

#[test]
fn library_runs_keep_their_violation_with_one_more_participant_apart_from_listed_exceptions() {
    let violates = |trace: Trace| Verdict::at(&trace, trace.len()).violated().is_some();
    let harmless = LIBRARY.iter().filter(|entry| {
        let run = entry.scenario();
        !matches!(run.info().family, ProtocolFamily::Saga | ProtocolFamily::Transactions)
            && violates(simulate(&run))
            && !violates(played(larger(&run)))
    });

    let harmless: Vec<_> = harmless.map(|entry| entry.id).collect();
    assert_eq!(harmless, HARMLESS_WHEN_LARGER.map(|(id, _)| id));
}
