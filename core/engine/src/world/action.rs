//! The actions that change a world, and their observers.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Citation, ProcessId, Work, WorkOutcome};

use crate::event::{Event, MessageId, WorldFault};

/// A transition of a world.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// The transaction begins: every process that is up gets
    /// [`Input::Start`](coordinator_protocols::protocol::Input::Start).
    Begin,
    /// A process carries out its next effect.
    Advance(ProcessId),
    /// A message is delivered, or is lost if its receiver is down or the link is cut.
    Deliver(MessageId),
    /// Local work ends.
    Finish(ProcessId, Work, WorkOutcome),
    /// An armed timer fires.
    Fire(ProcessId, u8),
    /// A fault or repair. The world only reports [`Fault::Fail`](crate::fault::Fault::Fail),
    /// because its driver determines how work ends. Reorderings
    /// ([`Nature::Order`](crate::fault::Nature::Order)) are rejected; use the other variants
    /// instead.
    Fault(WorldFault),
}

/// A receiver of a world's events.
pub trait Observer {
    /// Returns whether the observer needs [`Event::Planned`] and every [`Event::Changed`], which
    /// are costly to create.
    fn watches(&self) -> bool;
    /// Receives an event.
    fn see(&mut self, event: Event);
    /// Receives an [`Event::Changed`] that only informs observers: a state that a handler passed
    /// through, or a state repeated at a moment when it matters. Stored links know nothing of such
    /// an aside, so it must affect neither the course of a run nor its digest.
    fn see_aside(&mut self, event: Event) {
        self.see(event);
    }
    /// Receives the clauses that a built-in protocol applies to an input or a restart.
    fn see_citations(&mut self, _process: ProcessId, _citations: &[Citation]) {}
}

impl Observer for Vec<Event> {
    fn watches(&self) -> bool {
        true
    }

    fn see(&mut self, event: Event) {
        self.push(event);
    }
}

/// Ignores all events, for a search that evaluates only states.
impl Observer for () {
    fn watches(&self) -> bool {
        false
    }

    fn see(&mut self, _event: Event) {}
}
