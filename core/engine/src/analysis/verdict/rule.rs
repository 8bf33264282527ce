//! Types for defining properties.

use coordinator_protocols::protocol::{ProcessSet, Setup};

use super::{Bound, Reason};

/// The definition of a property: a function from observations `O` to the reason for its ruling.
///
/// A violation under [`Future::Open`] is a safety violation. A violation that appears only under
/// [`Future::Unchanging`] is an *obligation*: something that must eventually happen. The property
/// is then violated only if no possible future event fulfils the obligation.
pub(super) type Rule<O> = (PropertyKind, fn(&O, &Setup, Future) -> Reason);

/// The classification of a property as safety, liveness or both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PropertyKind {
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
