//! The state of the reference model, and its view for evaluating goals.

use alloc::{collections::BTreeSet, vec, vec::Vec};
use core::hash::{Hash, Hasher};

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet, Runnable, Setup, Status};

use super::{Envelope, Target};
use crate::{
    analysis::verdict::Monitor, fault::Budget, goal::StateView, program::AttemptHorizons,
    world::Node,
};

/// A state of the reference model: the processes, the network and the remaining fault budget. It
/// has no clock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State<P: Runnable> {
    /// Every process, in the order of the setup.
    pub nodes: Vec<Node<P>>,
    /// The messages in flight, in canonical order.
    pub flights: Vec<Envelope<P::Message>>,
    pub(super) monitor: Monitor,
    /// The remaining fault budget.
    pub(super) left: Budget,
    /// One side of the partition, if there is one.
    pub(super) cut: Option<ProcessSet>,
    /// The (sender, receiver) pairs whose last message was lost. Empty if no timer depends on
    /// losses.
    pub(super) lost: BTreeSet<(ProcessId, ProcessId)>,
    /// The processes that have ever crashed.
    pub(super) crashed: ProcessSet,
}

impl<P: Runnable> State<P> {
    pub(super) fn new(nodes: Vec<Node<P>>, monitor: Monitor, left: Budget) -> Self {
        let (flights, lost) = (vec![], BTreeSet::new());
        Self { nodes, flights, monitor, left, cut: None, lost, crashed: ProcessSet::EMPTY }
    }

    /// Clears the status that each process reports, so that states that differ only in status
    /// compare equal. Statuses do not affect transitions.
    #[must_use]
    pub fn unobserved(mut self) -> Self {
        for node in &mut self.nodes {
            node.status = Status::unobserved("");
        }
        self.monitor.forget_states();
        self
    }

    /// Returns the state of a process.
    pub fn node(&self, id: ProcessId) -> &Node<P> {
        &self.nodes[id.index()]
    }

    /// Returns the distinct messages in flight.
    pub(super) fn messages(&self) -> impl Iterator<Item = Envelope<P::Message>> {
        let mut messages = self.flights.clone();
        messages.dedup();
        messages.into_iter()
    }

    /// Returns whether a partition lies between two processes.
    pub(super) fn is_cut(&self, from: ProcessId, to: ProcessId) -> bool {
        self.cut.is_some_and(|side| side.contains(from) != side.contains(to))
    }
}

/// Sorts messages by content alone, so that equal networks give equal lists.
pub(super) fn in_order<M: Hash>(mut flights: Vec<Envelope<M>>) -> Vec<Envelope<M>> {
    flights.sort_by_cached_key(|it| {
        let mut hasher = Fnv(0xcbf2_9ce4_8422_2325);
        it.hash(&mut hasher);
        hasher.finish()
    });
    flights
}

/// The FNV-1a hash (Fowler, Noll, Vo), which is slow but simple.
struct Fnv(u64);

impl Hasher for Fnv {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.0 = (self.0 ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3);
        }
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// Normalises timers by discarding their order and capping attempt counts where later attempts
/// behave identically.
pub(super) fn forget_attempts<P: Runnable>(node: &mut Node<P>, horizons: &AttemptHorizons) {
    if let Some(running) = &mut node.running {
        running.cap_attempts(horizons);
        running.timers.sort_unstable();
    }
}

/// A state and its blocked processes.
pub(super) struct Seen<'a, P: Runnable> {
    pub(super) target: &'a Target,
    pub(super) setup: &'a Setup,
    pub(super) state: &'a State<P>,
    pub(super) blocked: ProcessSet,
}

impl<P: Runnable> StateView for Seen<'_, P> {
    fn setup(&self) -> &Setup {
        self.setup
    }

    fn monitor(&self) -> &Monitor {
        &self.state.monitor
    }

    fn own_status(&self, id: ProcessId) -> Option<&Status> {
        let node = self.state.node(id);
        node.running.is_some().then_some(&node.status)
    }

    fn deciders(&self, decision: Decision) -> ProcessSet {
        self.state.monitor.decided(decision)
    }

    fn blocked(&self) -> ProcessSet {
        self.blocked
    }

    fn is_violated(&self) -> bool {
        let violated = self.state.monitor.violated(self.setup);
        violated != 0 && violated & self.target.covered(&self.state.monitor) != 0
    }

    fn at_end(&self) -> Option<bool> {
        None
    }
}
