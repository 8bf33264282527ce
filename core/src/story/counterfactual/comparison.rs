//! Compares the outcome of a run with that of the run without any fault.

use alloc::{format, string::String};

use super::Outcome;
use crate::{
    analysis::verdict::Verdict,
    event::Event,
    protocol::{ProcessId, ProcessSet, Work, WorkOutcome},
    scenario::Fault,
    story::{
        Ending,
        beats::fault,
        outcome,
        words::{fault_noun, group},
    },
    trace::Trace,
};

/// A comparison with the run without faults.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::story) struct Comparison<'a> {
    removed: Removed,
    difference: Difference,
    calm: &'a Trace,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Removed {
    One(Fault),
    Timeouts,
    Several,
}

/// The difference between a run and its replay without faults.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Difference {
    SameViolation,
    /// The replay has a violation, which the faults prevent.
    Violation,
    /// The replay has the same decisions, and no violation.
    NoViolation,
    SameOutcome,
    /// The replay aborts too, because this participant cannot prepare.
    SameRefusal(ProcessId),
    /// The replay has the same decisions, and releases every lock.
    Released,
    /// The replay has the same decisions, and more processes learn them.
    Known,
    /// The replay has the same decisions, and these processes are not blocked.
    Learned(ProcessSet),
    OtherOutcome,
}

impl<'a> Comparison<'a> {
    /// Compares a run with `calm`, its replay without the faults at the steps `faults`. Returns
    /// `None` if the comparison is uninformative.
    pub(in crate::story) fn of(
        trace: &Trace,
        verdict: &Verdict,
        calm: &'a Trace,
        faults: &[u32],
    ) -> Option<Self> {
        let calm_verdict = Verdict::at(calm, calm.len());
        let (here, there) = (Outcome::of(trace, verdict), Outcome::of(calm, &calm_verdict));

        let are_timeouts =
            faults.iter().all(|it| matches!(fault(trace, *it), Some(Fault::Fire { .. })));
        let removed = match (faults.len(), fault(trace, *faults.first()?)?) {
            (1, only) => Removed::One(only),
            _ if are_timeouts => Removed::Timeouts,
            _ => Removed::Several,
        };

        let decides_alike =
            outcome::decisions(trace, verdict) == outcome::decisions(calm, &calm_verdict);
        let ends_alike = decides_alike && here.ending == there.ending;
        let difference = match (here.ending, there.ending, here.recurs_in(calm)) {
            (Ending::Unknown, ..) | (_, Ending::Unknown, _) => return None,
            // A search fires a timer by an intervention even if it is due.
            (Ending::Violated, _, true) if are_timeouts => return None,
            (Ending::Violated, _, true) => Difference::SameViolation,
            (Ending::Aborted, _, true) if refuser(calm) != refuser(trace) => {
                refuser(calm).map_or(Difference::SameOutcome, Difference::SameRefusal)
            }
            (.., true) => Difference::SameOutcome,
            (ending, Ending::Violated, _) if ending != Ending::Violated => Difference::Violation,
            (_, Ending::Violated | Ending::Anomaly | Ending::Blocked, _) => {
                Difference::OtherOutcome
            }
            (Ending::Violated | Ending::Anomaly, ..) if decides_alike => Difference::NoViolation,
            (Ending::Blocked, ..) if decides_alike && there.ending.is_settled() => {
                Difference::Learned(here.blocked)
            }
            _ if ends_alike
                && here.ending != Ending::Undecided
                && here.unaware != there.unaware =>
            {
                Difference::Known
            }
            _ if ends_alike && here.is_held => Difference::Released,
            _ if ends_alike => return None,
            _ => Difference::OtherOutcome,
        };

        Some(Self { removed, difference, calm })
    }

    pub(in crate::story) fn words(&self) -> String {
        let faults = match self.removed {
            Removed::One(fault) => fault_noun(fault),
            Removed::Timeouts => "early timeouts",
            Removed::Several => "faults",
        };

        match self.difference {
            Difference::SameViolation => {
                format!("The same guarantee would have been broken without the {faults}")
            }
            Difference::Violation => {
                format!("Without the {faults}, a guarantee would have been broken")
            }
            Difference::NoViolation => {
                format!("Without the {faults}, nothing would have gone wrong")
            }
            Difference::SameOutcome => format!("The {faults} did not change the outcome"),
            Difference::SameRefusal(who) => {
                let who = self.calm.setup.display_name(who);
                format!(
                    "Without the {faults}, the transaction would still have aborted, because {who} would have voted NO"
                )
            }
            Difference::Released => {
                format!("Without the {faults}, every lock and reservation would have been released")
            }
            Difference::Known => {
                format!("The {faults} did not change the decision, only who knows it")
            }
            Difference::Learned(who) => {
                let who = group(&self.calm.setup, who);
                format!("Without the {faults}, {who} would have learned the outcome")
            }
            Difference::OtherOutcome => {
                let verdict = Verdict::at(self.calm, self.calm.len());
                format!("Without the {faults}, the {}", outcome::hypothesis(self.calm, &verdict))
            }
        }
    }
}

/// Returns the first participant that cannot prepare, if it gets as far as saying so.
fn refuser(trace: &Trace) -> Option<ProcessId> {
    trace.events.iter().find_map(|event| match *event {
        Event::WorkEnded { process, work: Work::Prepare, outcome: WorkOutcome::Refused } => {
            let votes =
                trace.messages.iter().any(|sent| sent.from == process && sent.vote.is_some());
            votes.then_some(process)
        }
        _ => None,
    })
}
