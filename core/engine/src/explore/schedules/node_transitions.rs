//! Memoised transitions of single processes. A reaction depends only on the process's own state and
//! input.

use alloc::{boxed::Box, vec::Vec};

use coordinator_protocols::protocol::{Names, ProcessId, ProcessSet, Setup};

use super::{
    interner::{Interner, Memo},
    processes::{Beginning, NodeView, Reaction, SharedProcesses, Stimulus},
};
use crate::{analysis::verdict::Monitor, event::Event, heap, program::Reached};

/// A transition of one process and its visible effects.
pub(super) struct Change {
    /// The id of the new state.
    pub(super) node: u32,
    /// The messages that it sent.
    pub(super) sent: Box<[u32]>,
    /// The id of the events for the monitor, or 0 if there are none.
    pub(super) happening: u32,
}

/// The interned process states and messages, and their memoised transitions.
pub(super) struct NodeTransitions {
    pub(super) processes: SharedProcesses,
    /// The coverage of the Lab program by the transitions so far.
    pub(super) reached: Reached,
    /// The states that this search has met. Shared processes may know many more.
    nodes: Vec<Option<Box<NodeView>>>,
    /// The bytes that the facts in their statuses have allocated.
    fact_bytes: usize,
    /// The sender and receiver of each message.
    ends: Vec<(ProcessId, ProcessId)>,
    happenings: Interner<Vec<Event>>,
    memo: Memo,
    changes: Vec<Change>,
    /// The memoised results of [`Self::without_repeats`].
    compacted: Vec<Option<u32>>,
}

impl NodeTransitions {
    pub(super) fn new(processes: SharedProcesses) -> Self {
        Self {
            processes,
            reached: Reached::new(),
            nodes: Vec::new(),
            fact_bytes: 0,
            ends: Vec::new(),
            happenings: Interner::starting_with(Vec::new()),
            memo: Memo::new(),
            changes: Vec::new(),
            compacted: Vec::new(),
        }
    }

    /// Begins the transaction, and returns the state id of each process and the resulting events.
    pub(super) fn begin(&mut self, setup: &Setup) -> (Vec<u32>, Vec<Event>) {
        let Beginning { nodes, events, reached } = self.processes.borrow_mut().begin(setup);
        self.reached.extend(reached);
        (nodes.into_iter().map(|node| self.cached(node)).collect(), events)
    }

    /// Caches the view of a state for [`Self::node`], and returns its id.
    pub(super) fn cached(&mut self, node: u32) -> u32 {
        let place = node as usize;
        if place >= self.nodes.len() {
            self.nodes.resize_with(place + 1, || None);
        }
        self.nodes[place].get_or_insert_with(|| {
            let view = self.processes.borrow().node(node);
            self.fact_bytes += heap::of(&view.status.facts);
            Box::new(view)
        });
        node
    }

    fn cache_envelopes(&mut self) {
        while let Some(ends) = self.processes.borrow().ends(self.ends.len()) {
            self.ends.push(ends);
        }
    }

    pub(super) fn node(&self, number: u32) -> &NodeView {
        self.nodes[number as usize].as_ref().expect("every state in a row is cached")
    }

    /// Returns the ids of all messages so far.
    pub(super) fn envelopes(&self) -> core::ops::Range<u32> {
        0..coordinator_protocols::num::bounded(self.ends.len())
    }

    /// Returns the sender and receiver of a message.
    pub(super) fn ends(&self, envelope: u32) -> (ProcessId, ProcessId) {
        self.ends[envelope as usize]
    }

    pub(super) fn happening(&self, number: u32) -> &[Event] {
        self.happenings.value(number)
    }

    pub(super) fn change(&self, place: u32) -> &Change {
        &self.changes[place as usize]
    }

    /// Returns the index of the [`Change`] that a stimulus causes, or `None` for a disk fault that
    /// is impossible in this state. Any other stimulus must be enabled.
    pub(super) fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        stimulus: Stimulus,
    ) -> Option<u32> {
        let key = [u32::from(id.0), node, stimulus.code()];
        if let Some(known) = self.memo.get(key) {
            return Some(known).filter(|number| *number != IMPOSSIBLE);
        }

        let Some(reaction) = self.processes.borrow_mut().react(setup, id, node, stimulus) else {
            self.memo.insert(key, IMPOSSIBLE);
            return None;
        };

        let Reaction { node, mut sent, mut events, reached } = reaction;
        self.cached(node);
        self.cache_envelopes();
        self.reached.extend(reached);

        sent.sort_unstable();
        events.retain(|event| Monitor::depends_on(setup, event));
        let happening = self.happenings.number_owning(events, heap::of);
        let number = u32::try_from(self.changes.len()).expect("memory ends before the numbers do");
        self.changes.push(Change { node, sent: sent.into(), happening });
        Some(self.memo.insert(key, number))
    }

    /// See [`Processes::awaits`](super::Processes::awaits).
    pub(super) fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet {
        self.processes.borrow().awaits(setup, id, node, kind)
    }

    /// See [`Processes::without_repeats`](super::Processes::without_repeats).
    pub(super) fn without_repeats(&mut self, node: u32) -> u32 {
        self.compacted.resize(self.nodes.len(), None);
        let known = &mut self.compacted[node as usize];
        let compacted =
            *known.get_or_insert_with(|| self.processes.borrow_mut().without_repeats(node));
        self.cached(compacted)
    }

    /// See [`Processes::renamed_node`](super::Processes::renamed_node).
    pub(super) fn renamed_node(&mut self, node: u32, names: &Names) -> u32 {
        let renamed = self.processes.borrow_mut().renamed_node(node, names);
        self.cached(renamed)
    }

    /// See [`Processes::renamed_envelope`](super::Processes::renamed_envelope).
    pub(super) fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32 {
        let renamed = self.processes.borrow_mut().renamed_envelope(envelope, names);
        self.cache_envelopes();
        renamed
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn bytes(&self) -> u64 {
        // The heap allocations of nodes and changes are estimated to double their size.
        let nodes = self.nodes.len() * size_of::<NodeView>();
        let changes = self.changes.capacity() * size_of::<Change>();
        self.processes.borrow().bytes()
            + self.fact_bytes as u64
            + 2 * (nodes + changes) as u64
            + self.happenings.bytes()
            + self.memo.bytes()
    }
}

/// The memo entry for an impossible transition.
const IMPOSSIBLE: u32 = u32::MAX;
