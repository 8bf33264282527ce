//! Counts how often each step of a saga was applied and compensated.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Decision, Note, Setup};

use crate::{event::Event, program::SetupExt, trace::Trace};

/// A saga step, and the point in the run at which it or its compensation took effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Place<At> {
    /// The saga, counted from 0.
    pub saga: u8,
    /// The step of the saga, counted from 0.
    pub step: u8,
    /// The step of the run, counted from 0.
    pub at: At,
}

impl Place<u32> {
    /// Returns whether a [late](super::SagaReason::Late) step had `released` or `lost` its
    /// reservation, or `None` if the step had been compensated.
    pub fn end_of_reservation(self, trace: &Trace) -> Option<&'static str> {
        let Self { saga, step, at } = self;
        let has = |wanted: Note| {
            let mut events = trace.events_until(at + 1).iter();
            events.any(|event| matches!(event, Event::Noted { note, .. } if *note == wanted))
        };
        if has(Note::Settled { saga, step }) || has(Note::Compensated { saga, step }) {
            None
        } else if has(Note::Unmarked { saga, step }) {
            Some("released")
        } else {
            has(Note::Marked { saga, step }).then_some("lost")
        }
    }
}

/// A step whose effects do not match the outcome of its finished saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct HalfDone<At> {
    /// The step, and when the violation was detected.
    pub place: Place<At>,
    /// The outcome of the saga.
    pub decision: Decision,
    /// The number of times that the step had been applied and compensated at that point.
    pub counts: StepCounts,
}

/// The outcome of a saga and the effects of its steps.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Saga {
    pub(super) ended: Option<Decision>,
    pub(super) was_parked: bool,
    pub(super) steps: Vec<StepCounts>,
}

/// The number of times that a step and its compensation took effect.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct StepCounts {
    /// The number of times that the step took effect.
    pub applied: u8,
    /// The number of times that the compensation took effect.
    pub compensated: u8,
    /// Whether the step counts as compensated, and so must no longer take effect.
    pub(super) settled: bool,
    /// Whether the step holds a reservation or a semantic lock.
    pub(super) reserved: bool,
    /// Whether the step has given up its reservation, and has neither reserved nor worked again.
    pub(super) released: bool,
}

impl Saga {
    /// Returns the counts of a step. Out-of-range steps are tracked too, so that their effects are
    /// still checked.
    pub(super) fn step(&mut self, step: u8) -> &mut StepCounts {
        let place = usize::from(step);
        if place >= self.steps.len() {
            self.steps.resize(place + 1, StepCounts::default());
        }
        &mut self.steps[place]
    }

    fn find(&self, is_meant: &dyn Fn(u8, StepCounts) -> bool) -> Option<u8> {
        let mut steps = (0..=u8::MAX).zip(&self.steps);
        steps.find(|(step, counts)| is_meant(*step, **counts)).map(|(step, _)| step)
    }

    /// Returns the first step whose effects contradict the outcome, if the saga has ended.
    pub(super) fn half_done(&self, setup: &Setup) -> Option<(u8, Decision, StepCounts)> {
        let decision = self.ended?;
        let step = self.find(&|step, it| match (decision, it.applied, it.compensated) {
            (Decision::Commit, 0, 0) => step < setup.participants && !setup.is_read_only(step),
            (Decision::Commit, applied, compensated) => (applied, compensated) != (1, 0),
            (Decision::Abort, applied, compensated) => applied != compensated,
        })?;
        Some((step, decision, self.steps[usize::from(step)]))
    }

    /// Returns the first uncompensated step that has to be compensated before this one.
    pub(super) fn dependant_of(&self, setup: &Setup, step: u8) -> Option<u8> {
        self.find(&|later, it| {
            later > step && it.applied > it.compensated && !setup.are_independent(step, later)
        })
    }

    /// Returns the first step that holds a reservation.
    pub(super) fn reserved(&self) -> Option<u8> {
        self.find(&|_, it| it.reserved)
    }
}
