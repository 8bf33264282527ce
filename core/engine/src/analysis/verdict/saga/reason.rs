//! Explains why each saga property holds or is violated.

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use coordinator_protocols::protocol::Decision;

use super::steps::{HalfDone, Place};
use crate::{
    analysis::verdict::{NonTriviality, Ruling, Termination},
    program::SetupExt,
    trace::Trace,
};

/// The reason for a ruling on a saga property. Sagas, saga steps and run steps are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are what the variant is about")]
pub enum SagaReason {
    /// S1 is violated: the effects of a step do not match the outcome of its saga.
    HalfDone(HalfDone<u32>),
    /// S1: no saga has ended.
    NoneEnded,
    /// S1: every finished saga either completed all steps or compensated those that took effect.
    AllOrNone,
    /// S2 is violated: a step, or its compensation, took effect a second time.
    Repeated { place: Place<u32>, compensation: bool },
    /// S2: no effect occurred twice.
    NoneRepeated,
    /// S3 is violated: the compensation of `place` took effect before that of the `later` step.
    OutOfOrder { place: Place<u32>, later: u8 },
    /// S3: no compensation took effect before that of a later step.
    InOrder,
    /// S3: the compensations are declared independent, so any order is valid. Holds the first
    /// departure from reverse order.
    Independent(Option<(Place<u32>, u8)>),
    /// S4 is violated: a step took effect after it counted as compensated, or had released its reservation.
    Late(Place<u32>),
    /// S4: no step took effect after it counted as compensated.
    NoneLate,
    /// S5: no saga has begun.
    NoneBegun,
    /// S5: this saga was parked for an operator, which counts as ending.
    Parked(u8),
    /// The status of termination (S5).
    Termination(Termination),
    /// ISO is violated. Each tuple holds two sagas and the step in which the first accessed the
    /// data of the second.
    Interference { dirty_read: Option<(u8, u8, u32)>, lost_update: Option<(u8, u8, u32)> },
    /// ISO: no saga accessed the data of another, unfinished saga.
    Isolated,
    /// S6 is violated: a saga changed its outcome in this step of the run.
    Reversed { saga: u8, step: u32 },
    /// S6: no saga changed its outcome.
    NoneReversed,
    /// S7 is violated: a step, or its compensation, was counted as done although its local work had
    /// not succeeded.
    Unfounded { place: Place<u32>, compensation: bool },
    /// S7: only work that succeeded was counted.
    Founded,
    /// The status of non-triviality (S8).
    NonTriviality(NonTriviality),
    /// RELEASE: whether every reservation and lock is released in the end.
    Release(Termination),
}

impl SagaReason {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(&self) -> Ruling {
        match self {
            Self::NoneEnded
            | Self::AllOrNone
            | Self::NoneRepeated
            | Self::InOrder
            | Self::Independent(_)
            | Self::NoneLate
            | Self::NoneBegun
            | Self::Parked(_)
            | Self::NoneReversed
            | Self::Founded
            | Self::Isolated => Ruling::Holds,
            Self::HalfDone(_)
            | Self::Repeated { .. }
            | Self::OutOfOrder { .. }
            | Self::Late(_)
            | Self::Reversed { .. }
            | Self::Unfounded { .. }
            | Self::Interference { .. } => Ruling::Violated,
            Self::NonTriviality(reason) => reason.ruling(),
            Self::Termination(reason) | Self::Release(reason) => reason.ruling(),
        }
    }

    /// Returns the reason as a sentence.
    pub fn sentence(&self, trace: &Trace) -> String {
        let names = Names { trace };
        match *self {
            Self::HalfDone(half_done) => names.half_done(half_done),
            Self::NoneEnded => "No saga has ended yet.".into(),
            Self::AllOrNone => {
                "Every finished saga either completed all its steps or compensated the ones \
                 it had executed."
                    .into()
            }
            Self::Repeated { place, compensation } => {
                let effect = names.effect(place, compensation);
                format!("{effect} took effect again at step {} of the run.", place.at + 1)
            }
            Self::NoneRepeated => "No step or compensation took effect more than once.".into(),
            Self::OutOfOrder { place, later } => {
                format!("{}.", names.out_of_order(place, later))
            }
            Self::InOrder => "No step was compensated out of order.".into(),
            Self::Independent(first) => {
                let first = first.map(|(place, later)| names.out_of_order(place, later));
                let detail = first.map_or_else(String::new, |first| format!(": {first}"));
                format!("This saga allows its compensations to run in any order{detail}.")
            }
            Self::Late(place) => names.late(place),
            Self::NoneLate => "No step took effect after its compensation.".into(),
            Self::NoneBegun => "No saga has begun.".into(),
            Self::Parked(saga) => {
                format!("{} was parked for manual intervention (dead letter).", names.saga(saga))
            }
            Self::Termination(reason) => {
                reason.sentence(trace, "Every saga that started has finished.")
            }
            Self::Interference { dirty_read, lost_update } => {
                Names::interference(dirty_read, lost_update)
            }
            Self::Isolated => "No saga read or overwrote the data of an unfinished saga.".into(),
            Self::Reversed { saga, step } => {
                format!("{} changed its outcome at step {} of the run.", names.saga(saga), step + 1)
            }
            Self::NoneReversed => "No saga changed its outcome.".into(),
            Self::Unfounded { place, compensation } => format!(
                "{} was recorded as successful at step {} of the run, but its local transaction had not succeeded.",
                names.effect(place, compensation),
                place.at + 1,
            ),
            Self::Founded => "Every step that was recorded as successful did succeed.".into(),
            Self::NonTriviality(reason) => non_triviality(trace, reason),
            Self::Release(reason) => reason.sentence(trace, "No reservation or lock is held."),
        }
    }
}

/// The display names of sagas and their steps.
#[derive(Clone, Copy)]
struct Names<'a> {
    trace: &'a Trace,
}

impl Names<'_> {
    fn late(self, place: Place<u32>) -> String {
        let (forward, backward) = self.step(place.step);
        let earlier = match place.end_of_reservation(self.trace) {
            Some(ended) => format!("{ended} its reservation"),
            None => format!("acknowledged {backward}"),
        };
        format!(
            "{forward}{} took effect at step {} of the run, after its service had {earlier}.",
            self.of_saga(place.saga),
            place.at + 1,
        )
    }

    fn effect(self, place: Place<u32>, compensation: bool) -> String {
        let (forward, backward) = self.step(place.step);
        format!("{}{}", if compensation { backward } else { forward }, self.of_saga(place.saga))
    }

    fn half_done(self, HalfDone { place, decision, counts }: HalfDone<u32>) -> String {
        let (forward, backward) = self.step(place.step);
        if self.trace.setup.workflow().is_some() {
            return match decision {
                Decision::Commit if counts.applied == 0 => {
                    format!("The saga completed without {forward}.")
                }
                Decision::Commit => {
                    format!("The saga completed with a fallback, but {forward} stays applied.")
                }
                Decision::Abort => format!("The saga failed, but {forward} stays applied."),
            };
        }

        format!(
            "{} ended as {}, but by step {} of the run, {forward} had {} and {backward} had {}.",
            self.saga(place.saga),
            decision.past_tense(self.trace.scenario.info().family),
            place.at + 1,
            times(counts.applied),
            times(counts.compensated),
        )
    }

    fn out_of_order(self, place: Place<u32>, later: u8) -> String {
        let has_owner = self.trace.setup.step_owner(later).is_some();
        let noun = if has_owner { "" } else { "the later saga step " };
        format!(
            "{}{} took effect at step {} of the run, before {noun}{} had been compensated",
            self.step(place.step).1,
            self.of_saga(place.saga),
            place.at + 1,
            self.step(later).0,
        )
    }

    fn interference(
        dirty_read: Option<(u8, u8, u32)>,
        lost_update: Option<(u8, u8, u32)>,
    ) -> String {
        let dirty_read = dirty_read.map(|(reader, writer, at)| {
            format!(
                "Dirty read: at step {} of the run, saga {} read a value that saga {} had written and \
                 could still undo.",
                at + 1,
                reader + 1,
                writer + 1,
            )
        });
        let lost_update = lost_update.map(|(writer, other, at)| {
            format!(
                "Lost update: at step {} of the run, saga {} overwrote a change by saga {} that it had not seen.",
                at + 1,
                writer + 1,
                other + 1,
            )
        });

        dirty_read.into_iter().chain(lost_update).collect::<Vec<_>>().join(" ")
    }

    fn saga(self, saga: u8) -> String {
        if self.trace.setup.leaders().len() == 1 {
            "The saga".into()
        } else {
            format!("Saga {}", saga + 1)
        }
    }

    /// Returns a suffix such as ` of saga 2` if there are several sagas.
    fn of_saga(self, saga: u8) -> String {
        if self.trace.setup.leaders().len() == 1 {
            String::new()
        } else {
            format!(" of saga {}", saga + 1)
        }
    }

    /// Returns the names of a step and its compensation.
    fn step(self, step: u8) -> (Cow<'static, str>, Cow<'static, str>) {
        let scenario = &self.trace.scenario;
        if let Some(task) = self.trace.setup.task(step) {
            return (task.name.clone().into(), format!("The compensation of {}", task.name).into());
        }
        if let Some(owner) = self.trace.setup.step_owner(step) {
            return (format!("{owner}'s step").into(), format!("{owner}'s compensation").into());
        }
        scenario.protocol.step_names(&scenario.options, step)
    }
}

fn non_triviality(trace: &Trace, reason: NonTriviality) -> String {
    let end = match reason {
        NonTriviality::Failure(_) | NonTriviality::Timeout(_) => return reason.sentence(trace),
        NonTriviality::VotedNo(set) => {
            return format!("{} refused a step.", trace.setup.display_names(set));
        }
        NonTriviality::Aborted => "but the saga was rolled back or escalated to an operator",
        NonTriviality::EndedUndecided => "but the saga never completed",
        NonTriviality::Committed | NonTriviality::AllReadOnly => "and the saga completed",
        NonTriviality::Pending => "and the saga has not ended yet",
    };
    format!("No failure occurred and no step was refused, {end}.")
}

fn times(count: u8) -> String {
    match count {
        0 => "never taken effect".into(),
        1 => "taken effect once".into(),
        2 => "taken effect twice".into(),
        more => format!("taken effect {more} times"),
    }
}
