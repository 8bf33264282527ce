//! Memoised transitions of single processes. A reaction depends only on the process's own state and
//! input.

use alloc::{boxed::Box, vec, vec::Vec};
use core::cell::RefCell;

use coordinator_protocols::{
    num::bounded,
    protocol::{Names, ProcessId, ProcessSet, Setup},
};

use super::{
    interner::{Interner, ListInterner, Memo},
    processes::{Activity, Beginning, NodeView, Reaction, SharedProcesses, Stimulus},
};
use crate::{
    analysis::verdict::Monitor,
    event::Event,
    heap,
    program::{Reached, each_reached},
};

/// The events for the monitor, in one list for each step of a process.
pub(super) type Happening = Vec<Vec<Event>>;

/// A transition of one process and its visible effects.
#[derive(Clone, Copy)]
pub(super) struct Change {
    /// The id of the new state.
    pub(super) node: u32,
    /// The id of the sorted list of the messages that it sent, or 0 if there are none.
    pub(super) sent: u32,
    /// The id of the events for the monitor, or 0 if there are none.
    pub(super) happening: u32,
    /// The memoised result of [`NodeTransitions::completed`].
    completed: Option<u32>,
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
    /// The activity of each cached state, which a search reads far more often than the rest.
    activities: Vec<Activity>,
    pub(super) sent: ListInterner,
    pub(super) happenings: Interner<Happening>,
    /// The memoised results of [`Self::awaits`].
    awaited: RefCell<Memo>,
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
            activities: Vec::new(),
            sent: ListInterner::new(),
            awaited: Memo::new().into(),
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
    #[inline]
    pub(super) fn cached(&mut self, node: u32) -> u32 {
        if self.nodes.get(node as usize).is_none_or(Option::is_none) {
            self.cache(node);
        }
        node
    }

    fn cache(&mut self, node: u32) {
        let place = node as usize;
        if place >= self.nodes.len() {
            self.nodes.resize_with(place + 1, || None);
            self.activities.resize(place + 1, Activity::Down);
        }

        let view = self.processes.borrow().node(node);
        self.fact_bytes += heap::of(&view.status.facts);
        self.activities[place] = view.activity;
        self.nodes[place] = Some(Box::new(view));
    }

    pub(super) fn activity(&self, number: u32) -> Activity {
        self.activities[number as usize]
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
        0..bounded(self.ends.len())
    }

    /// Returns the sender and receiver of a message.
    pub(super) fn ends(&self, envelope: u32) -> (ProcessId, ProcessId) {
        self.ends[envelope as usize]
    }

    pub(super) fn change(&self, place: u32) -> Change {
        self.changes[place as usize]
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
        let place = self.memo.get(key).unwrap_or_else(|| {
            let reaction = self.processes.borrow_mut().react(setup, id, node, stimulus);
            let place = reaction.map_or(IMPOSSIBLE, |reaction| self.learn(setup, reaction));
            self.memo.insert(key, place)
        });
        (place != IMPOSSIBLE).then_some(place)
    }

    #[inline(never)]
    fn learn(&mut self, setup: &Setup, reaction: Reaction) -> u32 {
        let Reaction { node, sent, mut events, reached } = reaction;
        self.cached(node);
        self.cache_envelopes();
        self.reached.extend(each_reached(reached));

        events.retain(|event| Monitor::depends_on(setup, event));
        self.add_change(node, sent, if events.is_empty() { vec![] } else { vec![events] })
    }

    fn add_change(&mut self, node: u32, mut sent: Vec<u32>, happening: Happening) -> u32 {
        sent.sort_unstable();
        let sent = self.sent.number(&sent);
        let owns = |steps: &Happening| heap::of(steps) + steps.iter().map(heap::of).sum::<usize>();
        let happening = self.happenings.number_owning(happening, owns);
        self.changes.push(Change { node, sent, happening, completed: None });
        bounded(self.changes.len() - 1)
    }

    /// Returns the index of a change that consists of this one, and of the effects that follow for as
    /// long as the process is busy. The states in between then need no network or environment.
    #[inline]
    pub(super) fn completed(&mut self, setup: &Setup, id: ProcessId, place: u32) -> u32 {
        self.change(place).completed.unwrap_or_else(|| self.complete(setup, id, place))
    }

    fn complete(&mut self, setup: &Setup, id: ProcessId, place: u32) -> u32 {
        let (mut last, mut sent, mut happening) = (place, Vec::new(), Vec::new());
        let node = loop {
            let change = self.change(last);
            sent.extend(self.sent.value(change.sent));
            happening.extend_from_slice(self.happenings.value(change.happening));
            if self.activity(change.node) != Activity::Busy {
                break change.node;
            }
            let next = self.react(setup, id, change.node, Stimulus::Advance);
            last = next.expect("a busy process has an effect");
        };

        let completed = if last == place { place } else { self.add_change(node, sent, happening) };
        *self.changes[place as usize].completed.insert(completed)
    }

    /// See [`Processes::awaits`](super::Processes::awaits).
    pub(super) fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet {
        let (key, mut memo) = ([id.0.into(), node, kind.into()], self.awaited.borrow_mut());
        let bits = memo.get(key).unwrap_or_else(|| {
            let awaited = self.processes.borrow().awaits(setup, id, node, kind);
            memo.insert(key, bounded(awaited.intersection(setup.ids().collect()).bits()))
        });
        ProcessSet::from_bits(bits.into())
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
        // The heap allocations of nodes are estimated to double their size.
        let nodes = self.nodes.len() * size_of::<NodeView>();
        let changes = self.changes.capacity() * size_of::<Change>();
        self.processes.borrow().bytes()
            + self.fact_bytes as u64
            + (2 * nodes + changes) as u64
            + self.sent.bytes()
            + self.awaited.borrow().bytes()
            + self.happenings.bytes()
            + self.memo.bytes()
    }
}

/// The memo entry for an impossible transition.
const IMPOSSIBLE: u32 = u32::MAX;
