//! Describes violated properties by their effect on a process, such as "Payment: charged twice".

use alloc::{format, string::String, vec::Vec};
use core::cell::LazyCell;

use coordinator_protocols::protocol::{Decision, Note, ProcessId, PropertyId, Setup};
use coordinator_workflow::{TaskId, TaskSet, Workflow};

use super::verdict::{AtomicCommitReason, Monitor, Reason, SagaReason, Verdict};
use crate::{event::Event, program::SetupExt, trace::Trace};

/// The effect of a property violation on one process.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consequence {
    /// The affected process.
    pub process: ProcessId,
    /// The violated property.
    pub property: PropertyId,
    /// A short description, such as `charged twice`.
    pub text: String,
}

impl Consequence {
    /// Returns the description with the display name of the process, such as
    /// `Payment: charged twice`.
    pub fn label(&self, setup: &Setup) -> String {
        format!("{}: {}", setup.display_name(self.process), self.text)
    }
}

/// Returns at most one consequence per process, given the `verdict` after `cursor` steps.
///
/// Violations that belong to no single process, such as a disagreement, have no entry.
pub fn at(trace: &Trace, cursor: u32, verdict: &Verdict) -> Vec<Consequence> {
    let monitor = LazyCell::new(|| Monitor::at(trace, cursor));
    let of_process = |process| {
        let found = verdict.properties.iter().filter_map(|property| {
            let text = match &property.reason {
                Reason::Saga(reason) => of_saga(trace, cursor, &monitor, process, *reason)?,
                Reason::AtomicCommit(reason) => of_commit(process, reason)?.into(),
                Reason::Transactions(_)
                | Reason::Program(_)
                | Reason::Anomaly(_)
                | Reason::Stated(..) => return None,
            };
            Some(Consequence { process, property: property.key, text })
        });
        // Most saga violations also break S1, which says the least about the cause.
        found.min_by_key(|consequence| consequence.property == PropertyId::AllOrNone)
    };

    trace.setup.ids().filter_map(of_process).collect()
}

/// Returns the consequences at the end of a run.
pub fn at_end(trace: &Trace) -> Vec<Consequence> {
    at(trace, trace.len(), &Verdict::at(trace, trace.len()))
}

fn of_commit(id: ProcessId, reason: &AtomicCommitReason) -> Option<&'static str> {
    let (process, text) = match *reason {
        AtomicCommitReason::Reversed { process, .. } => (process, "reversed its decision"),
        AtomicCommitReason::CommittedLostWork { process, .. } => (process, "lost its changes"),
        AtomicCommitReason::WrittenInDoubt { process, .. } => (process, "rows overwritten"),
        AtomicCommitReason::ForgottenInDoubt { process, .. } => (process, "forgot too early"),
        AtomicCommitReason::Diverged { .. }
        | AtomicCommitReason::NoneDecided
        | AtomicCommitReason::AllDecided(_)
        | AtomicCommitReason::NoneReversed
        | AtomicCommitReason::CommittedWithoutVotes { .. }
        | AtomicCommitReason::AllVotedYes
        | AtomicCommitReason::NoneCommitted
        | AtomicCommitReason::NonTriviality(_)
        | AtomicCommitReason::Termination(_)
        | AtomicCommitReason::NoneWrittenInDoubt
        | AtomicCommitReason::Forgetting(_)
        | AtomicCommitReason::CommittedOnFalseVotes { .. }
        | AtomicCommitReason::FalseRead { .. }
        | AtomicCommitReason::Release(_) => return None,
    };
    (process == id).then_some(text)
}

fn of_workflow(
    workflow: &Workflow,
    monitor: &Monitor,
    id: ProcessId,
    reason: SagaReason,
) -> Option<&'static str> {
    let (steps, text) = match reason {
        SagaReason::HalfDone(half_done) if half_done.decision == Decision::Abort => {
            (monitor.applied(), "not compensated")
        }
        SagaReason::HalfDone(half_done) => {
            let text =
                if half_done.counts.applied == 0 { "step missing" } else { "not compensated" };
            (TaskSet::one(TaskId(half_done.place.step)), text)
        }
        SagaReason::Repeated { place, .. } => (TaskSet::one(TaskId(place.step)), "effect repeated"),
        _ => return None,
    };
    steps.iter().any(|step| workflow.service_of(step) + 1 == id.0).then_some(text)
}

fn of_saga(
    trace: &Trace,
    cursor: u32,
    monitor: &Monitor,
    id: ProcessId,
    reason: SagaReason,
) -> Option<String> {
    let setup = &trace.setup;
    if let Some(workflow) = setup.workflow() {
        return of_workflow(workflow, monitor, id, reason).map(String::from);
    }

    let (step, _) = (0..=u8::MAX).zip(setup.workers()).find(|(_, worker)| *worker == id)?;
    let (done, undone) = setup.story_role(id).map_or(("executed", "undone"), |role| role.verbs);
    let counts =
        |saga| monitor.step_counts(saga, step).map_or((0, 0), |it| (it.applied, it.compensated));
    // Until the run ends, a missing effect may still arrive.
    let never = if cursor < trace.len() { "not" } else { "never" };
    let is_here = |at| trace.events_of(at).iter().any(|event| event.process() == Some(id));

    Some(match reason {
        SagaReason::Repeated { place, .. } => match counts(place.saga) {
            (2, _) => format!("{done} twice"),
            (times @ 3.., _) => format!("{done} {times} times"),
            (_, 2) => format!("{undone} twice"),
            (_, times @ 3..) => format!("{undone} {times} times"),
            _ => return None,
        },
        SagaReason::HalfDone(half_done) => match (half_done.decision, counts(half_done.place.saga))
        {
            (_, (0, 1..)) => format!("{undone}, {never} {done}"),
            (Decision::Abort, (1.., 0)) => format!("{done}, {never} {undone}"),
            (Decision::Commit, (0, 0)) if !setup.is_read_only(step) => format!("{never} {done}"),
            (Decision::Commit, (_, 1..)) => format!("wrongly {undone}"),
            _ => return None,
        },
        SagaReason::Late(place) if place.step == step => format!("{done} after rollback"),
        SagaReason::OutOfOrder { place, later } if is_ever_undone(trace, place.saga, later) => {
            (place.step == step).then(|| format!("{undone} too early"))?
        }
        // The compensation of the later step was skipped, so the harm is at that step.
        SagaReason::OutOfOrder { place, later } if later == step && counts(place.saga).0 > 0 => {
            format!("{done}, {never} {undone}")
        }
        SagaReason::Interference { lost_update: Some((.., at)), .. } if is_here(at) => {
            "lost update".into()
        }
        SagaReason::Interference { dirty_read: Some((.., at)), .. } if is_here(at) => {
            "dirty read".into()
        }
        _ => return None,
    })
}

/// Returns whether a step is undone at any point of the run.
fn is_ever_undone(trace: &Trace, saga: u8, step: u8) -> bool {
    let undoes = [Note::Compensated { saga, step }, Note::Unmarked { saga, step }];
    let mut events = trace.events_until(trace.len()).iter();
    events.any(|event| matches!(event, Event::Noted { note, .. } if undoes.contains(note)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        scenario::{Scenario, entry},
        simulate::simulate,
    };

    fn labels(scenario: &Scenario) -> Vec<String> {
        let trace = simulate(scenario);
        at_end(&trace)
            .iter()
            .map(|it| format!("{} {}", it.property, it.label(&trace.setup)))
            .collect()
    }

    #[test]
    fn a_crash_between_the_charge_and_its_key_charges_twice() {
        for name in ["s2", "Payment"] {
            let text = format!(
                "protocol: checkout\nmistake: m16\nparticipants: 3\n\
                 just after s2's 1st log write: crash {name}\nat tick 90: recover s2"
            );
            let scenario = Scenario::from_text(&text).expect("the run is valid");
            assert_eq!(labels(&scenario), ["S2 Payment: charged twice"]);
            assert!(!scenario.to_json().contains("Payment"));
        }
    }

    #[test]
    fn each_affected_service_is_reported() {
        let of = |id| labels(&entry(id).expect("it is in the library").scenario());
        assert_eq!(
            of("course-19-3-4-as-taught"),
            ["S1 Inventory: reserved, never released", "S1 Payment: charged, never refunded"]
        );
        assert_eq!(of("checkout-lost-update"), ["ISO Inventory: lost update"]);
        assert_eq!(of("m17-no-tombstone"), ["S4 s1: executed after rollback"]);
        assert_eq!(of("checkout-last-item"), [""; 0]);
    }
}
