//! Describes the step at which a property is violated, or else a commit point that no message shows.

use alloc::{format, string::String};

use coordinator_engine::analysis::commit_point::{self, CommitPoint};
use coordinator_engine::{
    analysis::{
        narrate::capitalized,
        verdict::{
            Anomaly, AtomicCommitReason as Commit, HalfDone, Occurrence, Property, Reason,
            SagaReason as Saga, TransactionReason as Store, Verdict,
        },
    },
    program::SetupExt,
    trace::Trace,
};
use coordinator_protocols::{protocol::Decision, words::times};

use super::BeatKind;
use crate::story::{
    facts::order::{Count, GOODS, is_order},
    outcome::{violating_step, violation},
    words::{agree, group},
};

/// A step with a beat of its own: its title, and the sentence that follows its description.
pub(super) struct Landmark {
    pub(super) step: u32,
    pub(super) kind: BeatKind,
    pub(super) title: String,
    pub(super) sentence: String,
}

impl Landmark {
    /// Describes the violation that the headline states, unless it has no step.
    pub(super) fn of_violation(trace: &Trace, verdict: &Verdict) -> Option<Self> {
        let ((first, id), last) = (violating_step(trace, verdict)?, violation(verdict)?);
        let step = match last.reason {
            // A lost update is worse than the read that precedes it.
            Reason::Saga(Saga::Interference { lost_update: Some((.., at)), .. }) => at,
            _ => first,
        };

        let then = Verdict::asking(trace, step + 1, &[id]);
        let property = then.property(id)?;
        let sentence = of_saga(trace, step, property)
            .or_else(|| of_commit(trace.of_groups(), property))
            .or_else(|| violation::plain(trace.of_groups(), &then, property))
            .unwrap_or_else(|| format!("This violates the property “{}”.", property.name));

        let title = title(trace, &property.reason);
        Some(Self { step, kind: BeatKind::Violation, title, sentence })
    }

    /// Describes the write that commits a transaction whose coordinator only learns the outcome.
    pub(super) fn of_commit_point(trace: &Trace) -> Option<Self> {
        let (point, step) = commit_point::of(trace)?;
        let reason = match point {
            CommitPoint::AllPrepared => "every write is on disk, although nobody knows it yet",
            CommitPoint::FirstRecord => "the primary’s record decides for every row",
        };
        let sentence = format!("This is the commit point: {reason}.");
        Some(Self { step, kind: BeatKind::Round, title: "Commit point".into(), sentence })
    }
}

fn title(trace: &Trace, reason: &Reason) -> String {
    String::from(match *reason {
        Reason::Saga(Saga::Repeated { place, compensation }) if is_order(trace) => {
            let verb = GOODS[usize::from(place.step)].verbs[usize::from(compensation)];
            return capitalized(verb) + " again";
        }
        Reason::Saga(Saga::Repeated { .. }) => "Repeated",
        Reason::Saga(Saga::OutOfOrder { place, later }) => {
            let is_skipped = Count::of(trace, trace.len(), place.saga, later).undone == 0;
            if is_skipped { "Undo skipped" } else { "Wrong order" }
        }
        Reason::Saga(Saga::Late(_)) => "Too late",
        Reason::Saga(Saga::HalfDone(_)) => "Half done",
        Reason::Saga(Saga::Unfounded { .. }) => "False success",
        Reason::Saga(Saga::Interference { lost_update: Some(_), .. }) => "Lost update",
        Reason::Saga(Saga::Interference { .. })
        | Reason::Transactions(Store::DirtyRead { .. })
        | Reason::Anomaly(Occurrence { anomaly: Anomaly::DirtyRead, .. }) => "Dirty read",
        Reason::Saga(Saga::Reversed { .. }) | Reason::AtomicCommit(Commit::Reversed { .. }) => {
            "Reversal"
        }
        Reason::AtomicCommit(Commit::Diverged { .. })
        | Reason::Transactions(Store::Diverged { .. }) => "Disagreement",
        Reason::AtomicCommit(Commit::CommittedWithoutVotes { .. }) => "Wrong commit",
        Reason::AtomicCommit(Commit::WrittenInDoubt { .. }) => "Overwritten",
        _ => "Violation",
    })
}

fn of_commit(trace: &Trace, property: &Property) -> Option<String> {
    let Reason::AtomicCommit(reason) = property.reason else { return None };
    let name = |id| trace.setup.display_name(id);
    Some(match reason {
        Commit::Diverged { commit: (one, first), abort: (_, second) } if first < second => {
            format!("But {} has already committed.", name(one))
        }
        Commit::Diverged { commit: (_, first), abort: (other, second) } if second < first => {
            format!("But {} has already aborted.", name(other))
        }
        Commit::CommittedWithoutVotes { missing, .. } => {
            format!(
                "But {} {} not voted YES.",
                group(&trace.setup, missing),
                agree(missing, "has", "have")
            )
        }
        Commit::WrittenInDoubt { process, .. } => {
            format!("But {} is still in doubt.", name(process))
        }
        _ => return None,
    })
}

/// Describes a saga's violation as it stands after the step `at`.
fn of_saga(trace: &Trace, at: u32, property: &Property) -> Option<String> {
    let Reason::Saga(reason) = property.reason else { return None };
    let words = |step: u8, undoes: bool| match GOODS.get(usize::from(step)) {
        Some(goods) if is_order(trace) => {
            (format!("the {}", goods.name), goods.verbs[usize::from(undoes)])
        }
        _ => (violation::step_name(trace, step), if undoes { "undone" } else { "executed" }),
    };
    let is_stock = is_order(trace) && trace.setup.is_built_in();

    Some(match reason {
        Saga::Repeated { place, compensation } => {
            let ((name, did), count) =
                (words(place.step, compensation), Count::of(trace, at + 1, place.saga, place.step));
            let count = if compensation { count.undone } else { count.done };
            if count == 1 && !compensation && trace.setup.workflow().is_some() {
                return Some(format!("Both {name} and an earlier request are in effect."));
            }
            // A program need not record the work that it repeats.
            format!("Now {name} has been {did} {}.", times(count.max(2)))
        }
        Saga::OutOfOrder { later, .. } => {
            let (name, undid) = words(later, true);
            format!("But {name} has not been {undid}.")
        }
        Saga::HalfDone(HalfDone { place, decision: Decision::Abort, counts })
            if counts.applied > 0 && counts.compensated == 0 =>
        {
            let (name, undid) = words(place.step, true);
            format!("The saga has ended, but {name} has not been {undid}.")
        }
        Saga::Late(place) if let Some(ended) = place.end_of_reservation(trace) => {
            format!("But the reservation for that step has already been {ended}.")
        }
        Saga::Late(_) => "But that step has already been cancelled.".into(),
        Saga::Interference { lost_update: Some((_, other, _)), .. } if is_stock => {
            format!("That overwrites customer {}'s change to the stock count.", other + 1)
        }
        Saga::Interference { lost_update: Some((writer, other, _)), .. } => {
            format!(
                "Saga {} overwrites a change by saga {} that it has not seen.",
                writer + 1,
                other + 1
            )
        }
        Saga::Interference { dirty_read: Some((reader, writer, _)), .. } if is_stock => format!(
            "Customer {}'s order reads a stock count that customer {}'s order can still undo.",
            reader + 1,
            writer + 1
        ),
        Saga::Interference { dirty_read: Some((reader, writer, _)), .. } => {
            format!("Saga {} reads a value that saga {} can still undo.", reader + 1, writer + 1)
        }
        _ => return None,
    })
}
