//! A state of the reference model, and what a goal sees of it.

use alloc::{collections::BTreeSet, vec, vec::Vec};
use core::hash::{Hash, Hasher};

use super::{Envelope, Target};
use crate::{
    analysis::verdict::Monitor,
    fault::Budget,
    goal::StateView,
    protocol::{AttemptHorizons, Decision, ProcessId, ProcessSet, Protocol, Setup, Status},
    world::{Node, unobserved},
};

/// A world without time, and what an adversary may still do to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State<P: Protocol> {
    /// Every process, in the order of the setup.
    pub nodes: Vec<Node<P>>,
    /// What is in flight, in an order of its own.
    pub flights: Vec<Envelope<P::Message>>,
    pub(super) monitor: Monitor,
    /// The faults that are left.
    pub(super) left: Budget,
    /// One side of the partition, if there is one.
    pub(super) cut: Option<ProcessSet>,
    /// From whom to whom the last message was lost; empty where no timer asks.
    pub(super) lost: BTreeSet<(ProcessId, ProcessId)>,
    /// Which processes have crashed at some time.
    pub(super) crashed: ProcessSet,
}

impl<P: Protocol> State<P> {
    pub(super) fn new(nodes: Vec<Node<P>>, monitor: Monitor, left: Budget) -> Self {
        let (flights, lost) = (vec![], BTreeSet::new());
        Self { nodes, flights, monitor, left, cut: None, lost, crashed: ProcessSet::EMPTY }
    }

    /// The state without what observers were told of its processes: nothing that may happen depends on it, but states that
    /// differ only there are two to the search.
    #[must_use]
    pub fn unobserved(mut self) -> Self {
        for node in &mut self.nodes {
            node.status = unobserved("");
        }
        self.monitor.forget_states();
        self
    }

    /// A process.
    pub fn node(&self, id: ProcessId) -> &Node<P> {
        &self.nodes[id.index()]
    }

    /// The first process that has effects to carry out.
    pub(super) fn busy(&self, setup: &Setup) -> Option<ProcessId> {
        setup.ids().find(|id| self.node(*id).next_effect().is_some())
    }

    /// Each message in flight, and one of several that are alike.
    pub(super) fn messages(&self) -> impl Iterator<Item = Envelope<P::Message>> {
        let mut messages = self.flights.clone();
        messages.dedup();
        messages.into_iter()
    }

    /// Whether a partition lies between two processes.
    pub(super) fn is_cut(&self, from: ProcessId, to: ProcessId) -> bool {
        self.cut.is_some_and(|side| side.contains(from) != side.contains(to))
    }
}

/// Messages in an order that hangs on nothing but what they say, so that equal networks are equal lists.
pub(super) fn in_order<M: Hash>(mut flights: Vec<Envelope<M>>) -> Vec<Envelope<M>> {
    flights.sort_by_cached_key(|it| {
        let mut hasher = Fnv(0xcbf2_9ce4_8422_2325);
        it.hash(&mut hasher);
        hasher.finish()
    });
    flights
}

/// FNV-1a (Fowler, Noll, Vo): slow and short.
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

/// Forgets the attempts of timers beyond their horizons, and the order in which timers were armed.
pub(super) fn forget_attempts<P: Protocol>(node: &mut Node<P>, horizons: &AttemptHorizons) {
    if let Some(running) = &mut node.running {
        running.cap_attempts(horizons);
        running.timers.sort_unstable();
    }
}

/// A state, and who is blocked in it.
pub(super) struct Seen<'a, P: Protocol> {
    pub(super) target: &'a Target,
    pub(super) setup: &'a Setup,
    pub(super) state: &'a State<P>,
    pub(super) blocked: ProcessSet,
}

impl<P: Protocol> StateView for Seen<'_, P> {
    fn setup(&self) -> &Setup {
        self.setup
    }

    fn status(&self, id: ProcessId) -> Option<&Status> {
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
