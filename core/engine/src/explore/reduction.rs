//! Reductions that are derived from the transition table of each process.
//!
//! | Step | Module |
//! | --- | --- |
//! | Compute every state and transition of each process | [`tabulation`] |
//! | Merge the states that behave alike | [`equivalence`] |
//! | Find the messages that a process ignores from now on | [`dead_messages`] |
//!
//! The resulting [`Tables`] reduce the search of every schedule, and are the input of the
//! [monotonic search](super::monotonic).

pub(super) mod bits;
pub(super) mod dead_messages;
pub(super) mod equivalence;
mod tabulation;

use alloc::{boxed::Box, vec::Vec};

use coordinator_protocols::protocol::ProcessId;

use super::schedules::{Activity, Interner, SharedProcesses, Stimulus};
use crate::{event::Event, program::Reached};
use dead_messages::LiveMessages;
pub(super) use tabulation::{Tabulated, Tabulation};

/// The minimised transition tables of all processes, for every vote and every fault that a budget
/// allows.
pub(super) struct Tables {
    pub(super) processes: SharedProcesses,
    /// The events with which the transaction begins.
    pub(super) beginning: Vec<Event>,
    /// The parts of a Lab program that run at the beginning, or were known to run before the tables
    /// were computed.
    covered: Reached,
    /// Every label. Label 0 is [`Label::default`].
    pub(super) labels: Interner<Label>,
    /// For each message, its index among the messages of its receiver.
    inbox_index: Vec<u32>,
    by_process: Vec<Table>,
    /// The approximate memory use, without that of the processes.
    pub(super) bytes: u64,
}

/// An assumption about the future of a process. If it never restarts, its log does not matter.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Future {
    MayRestart,
    NeverRestarts,
}

/// The table of one process.
struct Table {
    /// The minimised table for each [`Future`].
    automata: [Automaton; 2],
}

/// A transition table in which each state is a class of equivalent states. Class 0 is the initial
/// one.
#[derive(Clone)]
pub(super) struct Automaton {
    /// The class of each state, by its id in [`Tables::processes`]. Those of other processes have
    /// `u32::MAX`.
    class_of: Vec<u32>,
    pub(super) classes: Vec<Class>,
    live: LiveMessages,
}

#[derive(Clone)]
pub(super) struct Class {
    /// The state that represents the class, as an id of [`Tables::processes`].
    node: u32,
    pub(super) activity: Activity,
    /// Every transition, except those that ignore a message.
    pub(super) transitions: Vec<Transition>,
}

#[derive(Clone, Copy)]
pub(super) struct Transition {
    pub(super) stimulus: Stimulus,
    pub(super) label: u32,
    pub(super) to: u32,
}

/// Everything about a transition that is visible outside the process.
#[derive(Default, PartialEq, Eq, Hash)]
pub(super) struct Label {
    pub(super) sent: Box<[u32]>,
    /// The [essence](crate::analysis::verdict::Monitor::essence) of the events that a monitor
    /// depends on.
    pub(super) events: Vec<Event>,
    /// The parts of a Lab program that ran, and were not known to run before.
    pub(super) reached: Reached,
}

impl Tables {
    /// Returns the number of messages that any process may send. They are numbered from 0.
    pub(super) const fn messages(&self) -> usize {
        self.inbox_index.len()
    }

    /// Returns every part of a Lab program that a transition runs.
    pub(super) fn reached(&self) -> Reached {
        let labels = self.labels.values().iter().flat_map(|it| &it.reached);
        labels.chain(&self.covered).copied().collect()
    }

    pub(super) fn automaton(&self, id: ProcessId, future: Future) -> &Automaton {
        &self.by_process[id.index()].automata[future as usize]
    }

    fn class(&self, id: ProcessId, node: u32, future: Future) -> u32 {
        self.automaton(id, future).class_of[node as usize]
    }

    /// Returns the state that represents all states equivalent to `node`.
    #[inline]
    pub(super) fn representative(&self, id: ProcessId, node: u32, future: Future) -> u32 {
        self.automaton(id, future).classes[self.class(id, node, future) as usize].node
    }

    /// Returns whether a process ignores a message in the state `node` and in every later state.
    #[inline]
    pub(super) fn is_dead(&self, id: ProcessId, node: u32, future: Future, envelope: u32) -> bool {
        let live = self.automaton(id, future).live.of(self.class(id, node, future));
        // A message without an index was only created by renaming, and is never sent.
        self.inbox_index.get(envelope as usize).is_none_or(|index| !bits::contains(live, *index))
    }
}
