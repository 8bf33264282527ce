//! The properties of a workflow: all steps or none (S1), no effect twice (S2), and termination
//! (S5).
//!
//! The other properties of sagas do not apply, because a workflow chooses its own order and may
//! skip steps.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Decision, Note, PropertyInfo, ProtocolFamily, Setup};
use coordinator_workflow::{Completion, TaskId, TaskSet};

use super::{
    HalfDone, Place, PropertyKind, SagaReason, StepCounts, Termination, Unfinished, faults::Faults,
    rule::Future,
};
use crate::{event::Event, heap, program::SetupExt};

const SAGA: &[PropertyInfo] = ProtocolFamily::Saga.info().properties;

pub(super) const PROPERTIES: [(PropertyInfo, PropertyKind); 3] = [
    (SAGA[0], PropertyKind::Safety),
    (SAGA[1], PropertyKind::Safety),
    (SAGA[4], PropertyKind::Liveness),
];

/// The facts observed so far, including the first occurrence of each violation.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Observations {
    pub(super) faults: Faults,
    pub(super) ended: Option<Decision>,
    has_begun: bool,
    is_handed_over: bool,
    pub(super) applied: TaskSet,
    completion: Completion,
    /// The number of requests of a step that the ending allows to be in effect.
    limits: Vec<(TaskId, u8)>,
    half_done: Option<HalfDone<u32>>,
    doubled: Option<(Place<u32>, bool)>,
}

impl Observations {
    pub(super) fn observe(&mut self, setup: &Setup, event: &Event, at: u32) {
        self.faults.observe(event);
        // A plain function writes nothing.
        self.has_begun |=
            matches!(event, Event::Wrote { .. } | Event::Armed { .. } | Event::Noted { .. });

        let Event::Noted { note, .. } = *event else { return };
        match note {
            Note::Applied { saga, step } | Note::Compensated { saga, step } => {
                let is_compensation = matches!(note, Note::Compensated { .. });
                if self.applied.insert(TaskId(step)) == is_compensation {
                    self.doubled.get_or_insert((Place { saga, step, at }, is_compensation));
                }
                if is_compensation {
                    self.applied.remove(TaskId(step));
                }
            }
            Note::Marked { step, .. } => _ = self.completion.required.insert(TaskId(step)),
            Note::Unmarked { saga: limit @ 1.., step } => self.limits.push((TaskId(step), limit)),
            Note::Unmarked { step, .. } => _ = self.completion.replaced.insert(TaskId(step)),
            Note::Parked { .. } => self.is_handed_over = true,
            Note::Ended { decision, .. } => self.ended = Some(decision),
            _ => return,
        }

        let (Some(decision), Some(workflow)) = (self.ended, setup.workflow()) else { return };
        let excess = self.limits.iter().find_map(|limit| workflow.excess(self.applied, *limit));
        if let Some(TaskId(step)) = excess.and_then(|it| it.iter().last()) {
            self.doubled.get_or_insert((Place { saga: 0, step, at }, false));
        }

        let completion = (decision == Decision::Commit).then_some(self.completion);
        if let Some(wrong) = workflow.half_done(self.applied, completion, self.is_handed_over)
            && let Some(TaskId(step)) = wrong.missing.iter().chain(wrong.applied.iter()).next()
        {
            let mut counts = StepCounts::default();
            counts.applied = wrong.missing.is_empty().into();
            let place = Place { saga: 0, step, at };
            self.half_done.get_or_insert(HalfDone { place, decision, counts });
        }
    }

    pub(super) fn unfinished(&self) -> Option<Unfinished> {
        (self.has_begun && self.ended.is_none()).then_some(Unfinished::Saga(0))
    }

    /// Returns the reasons, in the order of [`PROPERTIES`].
    pub(super) fn reasons(&self, future: Future) -> [SagaReason; 3] {
        let all_or_none = match (self.half_done, self.ended) {
            (Some(half_done), _) => SagaReason::HalfDone(half_done),
            (None, None) => SagaReason::NoneEnded,
            (None, Some(_)) if self.is_handed_over => SagaReason::Parked(0),
            (None, Some(_)) => SagaReason::AllOrNone,
        };
        let repeated = |(place, compensation)| SagaReason::Repeated { place, compensation };
        let termination = if self.has_begun {
            SagaReason::Termination(Termination::of(self.unfinished(), &self.faults, future))
        } else {
            SagaReason::NoneBegun
        };

        [all_or_none, self.doubled.map_or(SagaReason::NoneRepeated, repeated), termination]
    }

    /// Returns the bytes that this has allocated.
    pub(super) const fn heap_bytes(&self) -> usize {
        heap::of(&self.limits)
    }
}
