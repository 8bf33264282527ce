//! Memoised transitions of single processes. A reaction depends only on the process's own state and input.

use alloc::{boxed::Box, vec::Vec};

use super::{
    interner::{Interner, Memo},
    processes::{NodeView, Processes, Reaction, Stimulus},
};
use crate::{
    analysis::verdict::Monitor,
    event::Event,
    protocol::{Names, ProcessId, ProcessSet, Setup, Work, WorkOutcome},
};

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
    processes: Box<dyn Processes>,
    nodes: Vec<NodeView>,
    /// The sender and receiver of each message.
    ends: Vec<(ProcessId, ProcessId)>,
    happenings: Interner<Vec<Event>>,
    memo: Memo,
    changes: Vec<Change>,
}

impl NodeTransitions {
    pub(super) fn new(processes: Box<dyn Processes>) -> Self {
        let mut happenings = Interner::new();
        happenings.number(Vec::new());
        Self {
            processes,
            nodes: Vec::new(),
            ends: Vec::new(),
            happenings,
            memo: Memo::new(),
            changes: Vec::new(),
        }
    }

    /// See [`Processes::begin`].
    pub(super) fn begin(&mut self, setup: &Setup) -> (Vec<u32>, Vec<Event>) {
        let begun = self.processes.begin(setup);
        self.view_new();
        begun
    }

    /// Caches views of the states and messages interned since the last call.
    fn view_new(&mut self) {
        while let Some(node) = self.processes.node(self.nodes.len()) {
            self.nodes.push(node);
        }
        while let Some(ends) = self.processes.ends(self.ends.len()) {
            self.ends.push(ends);
        }
    }

    pub(super) fn processes(&self) -> &dyn Processes {
        &*self.processes
    }

    pub(super) fn node(&self, number: u32) -> &NodeView {
        &self.nodes[number as usize]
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

    /// Returns the index of the [`Change`] that a stimulus causes, or `None` for a disk fault that is impossible in
    /// this state. Any other stimulus must be enabled.
    pub(super) fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        stimulus: Stimulus,
    ) -> Option<u32> {
        let (place, new) = self.memo.place([u32::from(id.0), node, code(stimulus)]);
        if !new {
            return Some(self.memo.result(place)).filter(|number| *number != IMPOSSIBLE);
        }
        let Some(reaction) = self.processes.react(setup, id, node, stimulus) else {
            self.memo.learn(IMPOSSIBLE);
            return None;
        };
        self.view_new();
        let Reaction { node, mut sent, mut events } = reaction;
        sent.sort_unstable();
        events.retain(Monitor::depends_on);
        let happening = self.happenings.number(events);
        let number = u32::try_from(self.changes.len()).expect("memory ends before the numbers do");
        self.changes.push(Change { node, sent: sent.into(), happening });
        Some(self.memo.learn(number))
    }

    /// See [`Processes::awaits`].
    pub(super) fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet {
        self.processes.awaits(setup, id, node, kind)
    }

    /// See [`Processes::renamed_node`].
    pub(super) fn renamed_node(&mut self, node: u32, names: &Names) -> u32 {
        let renamed = self.processes.renamed_node(node, names);
        self.view_new();
        renamed
    }

    /// See [`Processes::renamed_envelope`].
    pub(super) fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32 {
        let renamed = self.processes.renamed_envelope(envelope, names);
        self.view_new();
        renamed
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn bytes(&self) -> u64 {
        // What these two point to is taken to be as much again.
        let nodes = self.nodes.capacity() * size_of::<NodeView>();
        let changes = self.changes.capacity() * size_of::<Change>();
        self.processes.bytes()
            + 2 * (nodes + changes) as u64
            + self.happenings.bytes()
            + self.memo.bytes()
    }
}

/// The memo entry for an impossible transition.
const IMPOSSIBLE: u32 = u32::MAX;

/// Encodes a stimulus as a unique number. Three bits hold the kind, and all eight values are in use.
fn code(stimulus: Stimulus) -> u32 {
    let (kind, more) = match stimulus {
        Stimulus::Advance => (0, 0),
        Stimulus::Receive(envelope) => (1, envelope),
        Stimulus::Finish(work, outcome) => {
            let work = match work {
                Work::Prepare => 0,
                Work::Step(step) => 0x100 + u32::from(step),
                Work::Compensate(step) => 0x200 + u32::from(step),
            };
            let outcome = match outcome {
                WorkOutcome::Done => 0,
                WorkOutcome::Refused => 1,
                WorkOutcome::ReadOnly => 2,
                WorkOutcome::Failed => 3,
            };
            (2, work << 2 | outcome)
        }
        Stimulus::Fire(kind) => (3, u32::from(kind)),
        Stimulus::Stop { kept } => (4, u32::from(kept)),
        Stimulus::Restart => (5, 0),
        Stimulus::Rival => (6, 0),
        Stimulus::Flush => (6, 1),
        Stimulus::Wait => (6, 2),
        Stimulus::Disk(fault) => {
            (7, fault.number().unwrap_or_default() << 8 | u32::from(fault.kind() as u8))
        }
    };
    more << 3 | kind
}
