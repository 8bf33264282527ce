//! The form in which a property is defined.

use super::Bound;
use crate::protocol::{ProcessSet, Setup};

/// The definition of a property: a function from the observations `O` of a family to a reason `R`.
///
/// A rule that reports a violation under [`Future::Open`] has found a safety violation. One that reports it only under
/// [`Future::Unchanging`] has found an obligation, which is violated if nothing that can still happen fulfils it.
pub(super) type Rule<O, R> = (PropertyKind, fn(&O, &Setup, Future) -> R);

/// How a property can be violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PropertyKind {
    /// By an event.
    Safety,
    /// By an obligation that is never fulfilled.
    Liveness,
    /// In either way.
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

/// A set of properties: bit `n` is property `n` of [`Monitor::properties`](super::Monitor::properties).
pub(crate) type PropertySet = u16;
