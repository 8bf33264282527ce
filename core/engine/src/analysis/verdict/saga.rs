//! The properties of sagas (Garcia-Molina, Salem, 1987).
//!
//! A saga must either complete every step or compensate every step that took effect. No effect may
//! occur twice. Compensations must run in reverse order unless they are declared independent.
//! Stability, validity and non-triviality correspond to AC2, AC3 and AC4. Isolation is also
//! checked: sagas do not guarantee it, but their services can provide it.

mod isolation;
mod observations;
mod reason;
mod steps;

use coordinator_protocols::protocol::ProtocolFamily;

use super::{
    NonTriviality,
    PropertyKind::{Both, Liveness, Safety},
    Reason, Termination, Unfinished,
    rule::{Future, PropertySet, Rule},
};
pub(super) use observations::Observations;
pub use reason::SagaReason;
pub use steps::{HalfDone, Place, StepCounts};

const COUNT: usize = ProtocolFamily::Saga.info().properties.len();
const _: () = assert!(COUNT < PropertySet::BITS as usize, "`PropertySet` needs another bit");

/// The definition of each property of the family, in the family's order.
pub(super) const RULES: [Rule<Observations>; COUNT] = [
    (Safety, |observed, _, _| all_or_none(observed).into()),
    (Safety, |observed, _, _| at_most_once(observed).into()),
    (Safety, |observed, _, _| reverse_order(observed).into()),
    (Safety, |observed, _, _| observed.late.map_or(SagaReason::NoneLate, SagaReason::Late).into()),
    (Liveness, |observed, _, future| termination(observed, future).into()),
    (Safety, |observed, _, _| isolation(observed).into()),
    (Safety, |observed, _, _| stability(observed).into()),
    (Safety, |observed, _, _| validity(observed).into()),
    (Both, |observed, _, future| non_triviality(observed, future).into()),
    (Liveness, |observed, _, future| release(observed, future).into()),
];

impl From<SagaReason> for Reason {
    fn from(reason: SagaReason) -> Self {
        Self::Saga(reason)
    }
}

impl Observations {
    pub(super) fn step_counts(&self, saga: u8, step: u8) -> Option<StepCounts> {
        let (_, saga) = self.sagas.iter().find(|(id, _)| *id == saga)?;
        saga.steps.get(usize::from(step)).copied()
    }
}

fn all_or_none(observed: &Observations) -> SagaReason {
    match observed.half_done {
        Some(half_done) => SagaReason::HalfDone(half_done),
        None if observed.sagas.iter().all(|(_, saga)| saga.ended.is_none()) => {
            SagaReason::NoneEnded
        }
        None => SagaReason::AllOrNone,
    }
}

fn at_most_once(observed: &Observations) -> SagaReason {
    match observed.doubled.or_else(|| observed.redone.map(|place| (place, false))) {
        Some((place, compensation)) => SagaReason::Repeated { place, compensation },
        None => SagaReason::NoneRepeated,
    }
}

fn reverse_order(observed: &Observations) -> SagaReason {
    match observed.disordered {
        first if observed.independent => SagaReason::Independent(first),
        Some((place, later)) => SagaReason::OutOfOrder { place, later },
        None => SagaReason::InOrder,
    }
}

fn termination(observed: &Observations, future: Future) -> SagaReason {
    let parked = observed.sagas.iter().find(|(_, saga)| observed.is_parked(saga));
    match (observed.unfinished(), parked) {
        (None, Some((saga, _))) => SagaReason::Parked(*saga),
        (None, None) if observed.sagas.is_empty() => SagaReason::NoneBegun,
        (open, _) => SagaReason::Termination(Termination::of(open, &observed.faults, future)),
    }
}

fn isolation(observed: &Observations) -> SagaReason {
    match (observed.isolation.dirty, observed.isolation.lost) {
        (None, None) => SagaReason::Isolated,
        (dirty_read, lost_update) => SagaReason::Interference { dirty_read, lost_update },
    }
}

fn stability(observed: &Observations) -> SagaReason {
    match observed.reversed {
        Some((saga, step)) => SagaReason::Reversed { saga, step },
        None => SagaReason::NoneReversed,
    }
}

fn validity(observed: &Observations) -> SagaReason {
    match observed.unfounded {
        Some((place, compensation)) => SagaReason::Unfounded { place, compensation },
        None => SagaReason::Founded,
    }
}

fn non_triviality(observed: &Observations, future: Future) -> SagaReason {
    SagaReason::NonTriviality(if observed.gave_up_needlessly {
        NonTriviality::Aborted
    } else if let Some(excuse) = observed.excuse() {
        excuse
    } else if !observed.sagas.is_empty() && observed.unfinished().is_none() {
        NonTriviality::Committed
    } else if future == Future::Unchanging {
        NonTriviality::EndedUndecided
    } else {
        NonTriviality::Pending
    })
}

/// Rules on RELEASE. An operator who takes over a parked saga also takes over its reservations and
/// locks.
fn release(observed: &Observations, future: Future) -> SagaReason {
    let sagas = || observed.sagas.iter().map(|(_, saga)| saga);
    let reserved = sagas().filter(|saga| !observed.is_parked(saga)).find_map(steps::Saga::reserved);
    let is_parked = sagas().any(|saga| observed.is_parked(saga));
    let locking =
        if is_parked { None } else { Unfinished::of(Unfinished::KeepsLocks, observed.locking) };
    let held = reserved.map(Unfinished::Reserved).or(locking);
    SagaReason::Release(Termination::of(held, &observed.faults, future))
}
