//! The properties of atomic commitment (Bernstein, Hadzilacos, Goodman, 1987, chapter 7), using
//! uniform agreement. Additional properties check isolation, that decisions are forgotten safely,
//! and that locks are released.

mod observations;
mod reason;
mod votes;

use coordinator_protocols::protocol::{Decision, ProtocolFamily, Role, Setup};

use super::{
    PropertyKind::{Both, Liveness, Safety},
    Reason, Termination, Unfinished,
    rule::{Future, PropertySet, Rule},
};
pub(super) use observations::Observations;
pub use reason::{AtomicCommitReason, NonTriviality, no_forgetting};
pub(super) use votes::has_read_vote;

const COUNT: usize = ProtocolFamily::AtomicCommit.info().properties.len();
const _: () = assert!(COUNT < PropertySet::BITS as usize, "`PropertySet` needs another bit");

/// The definition of each property of the family, in the family's order.
pub(super) const RULES: [Rule<Observations>; COUNT] = [
    (Safety, |observed, setup, _| agreement(observed, setup).into()),
    (Safety, |observed, _, _| stability(observed).into()),
    (Safety, |observed, _, _| commit_validity(observed).into()),
    (Both, |observed, setup, future| non_triviality(observed, setup, future).into()),
    (Liveness, |observed, _, future| termination(observed, future).into()),
    (Safety, |observed, _, _| isolation(observed).into()),
    (Both, |observed, _, future| forgetting(observed, future).into()),
    (Liveness, |observed, _, future| release(observed, future).into()),
];

impl From<AtomicCommitReason> for Reason {
    fn from(reason: AtomicCommitReason) -> Self {
        Self::AtomicCommit(reason)
    }
}

fn agreement(observed: &Observations, setup: &Setup) -> AtomicCommitReason {
    let first_to_decide = |decision| {
        let deciders = observed.decisions.iter().zip(setup.ids());
        deciders
            .filter_map(|(made, id)| Some((id, made.of(decision)?)))
            .min_by_key(|(_, step)| *step)
    };

    match (first_to_decide(Decision::Commit), first_to_decide(Decision::Abort)) {
        (Some(commit), Some(abort)) => AtomicCommitReason::Diverged { commit, abort },
        (None, None) => AtomicCommitReason::NoneDecided,
        (Some(_), None) => AtomicCommitReason::AllDecided(Decision::Commit),
        (None, Some(_)) => AtomicCommitReason::AllDecided(Decision::Abort),
    }
}

fn stability(observed: &Observations) -> AtomicCommitReason {
    match observed.reversed {
        Some((process, step)) => AtomicCommitReason::Reversed { process, step },
        None => AtomicCommitReason::NoneReversed,
    }
}

fn commit_validity(observed: &Observations) -> AtomicCommitReason {
    if let Some((process, step)) = observed.false_read {
        AtomicCommitReason::FalseRead { process, step }
    } else if let Some((process, step, missing)) = observed.unfounded {
        AtomicCommitReason::CommittedWithoutVotes { process, step, missing }
    } else if let Some((process, step, unprepared)) = observed.unprepared {
        AtomicCommitReason::CommittedOnFalseVotes { process, step, unprepared }
    } else if let Some((process, step)) = observed.committed_lost_work {
        AtomicCommitReason::CommittedLostWork { process, step }
    } else if observed.deciders(Decision::Commit).is_empty() {
        AtomicCommitReason::NoneCommitted
    } else {
        AtomicCommitReason::AllVotedYes
    }
}

fn non_triviality(observed: &Observations, setup: &Setup, future: Future) -> AtomicCommitReason {
    AtomicCommitReason::NonTriviality(if observed.aborted_needlessly {
        NonTriviality::Aborted
    } else if let Some(excuse) = observed.excuse() {
        excuse
    } else if !observed.deciders(Decision::Commit).is_empty() {
        NonTriviality::Committed
    } else if observed.votes.truly_read_only() == setup.with_role(Role::Participant) {
        NonTriviality::AllReadOnly
    } else if future == Future::Unchanging {
        NonTriviality::EndedUndecided
    } else {
        NonTriviality::Pending
    })
}

fn termination(observed: &Observations, future: Future) -> AtomicCommitReason {
    let undecided = Unfinished::of(Unfinished::Undecided, observed.undecided());
    AtomicCommitReason::Termination(Termination::of(undecided, &observed.faults, future))
}

fn isolation(observed: &Observations) -> AtomicCommitReason {
    match observed.trespass {
        Some((process, step)) => AtomicCommitReason::WrittenInDoubt { process, step },
        None => AtomicCommitReason::NoneWrittenInDoubt,
    }
}

fn forgetting(observed: &Observations, future: Future) -> AtomicCommitReason {
    if let Some((process, step, in_doubt)) = observed.forgotten {
        return AtomicCommitReason::ForgottenInDoubt { process, step, in_doubt };
    }
    let waiting = observed.unacknowledged();
    AtomicCommitReason::Forgetting(Termination::of(waiting, &observed.faults, future))
}

fn release(observed: &Observations, future: Future) -> AtomicCommitReason {
    let locking = Unfinished::of(Unfinished::KeepsLocks, observed.locking);
    AtomicCommitReason::Release(Termination::of(locking, &observed.faults, future))
}
