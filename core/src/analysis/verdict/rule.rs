//! Types for defining properties.

use alloc::string::String;

use super::{AtomicCommitReason, Bound, NonTriviality, Occurrence, Reason, Ruling};
use crate::{
    protocol::{ProcessSet, Setup},
    trace::Trace,
};

/// The definition of a property: a function from observations `O` to a judgement.
///
/// A violation under [`Future::Open`] is a safety violation. A violation that appears only under
/// [`Future::Unchanging`] is an *obligation*: something that must eventually happen. The property
/// is then violated only if no possible future event fulfils the obligation.
pub(super) type Rule<O> = (PropertyKind, fn(&O, &Setup, Future) -> Judgement);

/// The result of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Judgement {
    pub(super) reason: Reason,
    statement: Option<Statement>,
}

/// The explanation of a property that has no variant in [`Reason`].
#[derive(Clone, Debug, PartialEq, Eq)]
enum Statement {
    /// A sentence, and the processes that `{}` in it stands for.
    Sentence(&'static str, ProcessSet),
    Occurrence(Occurrence),
}

impl Judgement {
    /// Wraps the reason for a property that has a variant in [`Reason`].
    pub(super) const fn of(reason: Reason) -> Self {
        Self { reason, statement: None }
    }

    /// Creates the result for a property that has no variant in [`Reason`]. Its reason is a
    /// placeholder.
    pub(super) const fn stated(ruling: Ruling, sentence: &'static str, who: ProcessSet) -> Self {
        let placeholder = match ruling {
            Ruling::Holds => NonTriviality::Committed,
            Ruling::Violated => NonTriviality::EndedUndecided,
            Ruling::Pending => NonTriviality::Pending,
            Ruling::NotApplicable => NonTriviality::VotedNo(who),
        };
        let reason = Reason::AtomicCommit(AtomicCommitReason::NonTriviality(placeholder));
        Self { reason, statement: Some(Statement::Sentence(sentence, who)) }
    }

    /// Creates the result for an anomaly, with the nearest [`Reason`].
    pub(super) const fn occurred(reason: Reason, occurrence: Occurrence) -> Self {
        Self { reason, statement: Some(Statement::Occurrence(occurrence)) }
    }

    pub(super) fn sentence(&self, trace: &Trace) -> String {
        match self.statement {
            Some(Statement::Sentence(sentence, who)) => {
                sentence.replace("{}", &trace.setup.names(who))
            }
            Some(Statement::Occurrence(occurrence)) => occurrence.sentence(trace),
            None => self.reason.sentence(trace),
        }
    }
}

/// The classification of a property as safety, liveness or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PropertyKind {
    /// The property is violated when a forbidden event occurs.
    Safety,
    /// The property is violated when a required event never occurs.
    Liveness,
    /// The property has both a safety part and a liveness part.
    Both,
}

/// An assumption about the events after those observed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Future {
    /// The run continues.
    Open,
    /// The run was cut off, and might have made progress.
    Unknown,
    /// The local work of these processes fails again and again.
    Failing(ProcessSet),
    /// An option stops a process that the protocol itself would let continue.
    Bounded(Bound),
    /// Nothing that the property depends on changes any more.
    Unchanging,
}

/// A set of properties: bit `n` is property `n` of
/// [`Monitor::properties`](super::Monitor::properties).
pub(crate) type PropertySet = u16;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{scenario::FIRST, simulate::simulate};

    #[test]
    fn a_stated_judgement_keeps_its_ruling_and_names_its_processes() {
        let trace = simulate(&FIRST.scenario());
        for ruling in [Ruling::Holds, Ruling::Violated, Ruling::Pending, Ruling::NotApplicable] {
            let judgement = Judgement::stated(ruling, "{} voted twice.", ProcessSet::from_bits(2));
            assert_eq!((judgement.reason.ruling(), judgement.reason.termination()), (ruling, None));
            assert_eq!(judgement.sentence(&trace), "p1 voted twice.");
        }
    }
}
