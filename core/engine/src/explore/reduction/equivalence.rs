//! Merges the states of a process that no search can tell apart (strong bisimulation).
//!
//! Two states are equivalent if they look the same and every stimulus has the same
//! [`Label`](super::Label) in both and leads to equivalent states. Replacing a state with an
//! equivalent one then preserves every run, step by step, so a path through the merged states is
//! also a path through the real ones.
//!
//! The condition is that "look the same" covers everything that the schedule model and the goals
//! read from a state. To be safe from omissions, [`appearance`] starts from the whole [`NodeView`]
//! and removes only what is known to be unused.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{FactValue, ProcessId, ProcessSet, Setup, Status};

use super::{Automaton, Class, Future, Transition, dead_messages::LiveMessages};
use crate::explore::schedules::{Activity, Interner, NodeView, Processes, Stimulus};

/// The limit on the rounds of [`refine`], and on the total length of their signatures.
const MAX_ROUNDS: usize = 300;
const MAX_WORDS: usize = 100_000_000;

/// Splits `blocks` until the states of each block have the same signature, and returns the block of
/// each state. Blocks are numbered in the order of their first states. `signature` describes a
/// state in terms of the current blocks.
///
/// Returns `None` if that takes too long. Each round may split off only one state, as it does for a
/// counter.
pub(in crate::explore) fn refine(
    mut blocks: Vec<u32>,
    mut signature: impl FnMut(usize, &[u32], &mut Vec<u32>),
) -> Option<Vec<u32>> {
    let (mut count, mut words, mut work) = (0, Vec::new(), 0);
    for _ in 0..MAX_ROUNDS {
        let mut known: Interner<Vec<u32>> = Interner::new();
        let split = (0..blocks.len()).map(|state| {
            words.clear();
            words.push(blocks[state]);
            signature(state, &blocks, &mut words);
            // Interning a signature costs about as much as this many words.
            work += words.len() + 16;
            known.find(&words).unwrap_or_else(|| known.number(words.clone()))
        });
        blocks = split.collect();

        // Blocks only split, so an unchanged number of blocks means that the partition is stable.
        if core::mem::replace(&mut count, known.len()) == known.len() {
            return Some(blocks);
        }
        if work > MAX_WORDS {
            break;
        }
    }

    None
}

/// Returns the first state of each block that [`refine`] returned.
pub(in crate::explore) fn first_states(blocks: &[u32]) -> Vec<usize> {
    let mut first = Vec::new();
    for (state, block) in blocks.iter().enumerate() {
        if *block as usize == first.len() {
            first.push(state);
        }
    }
    first
}

/// Returns what a search can read from a state, and the processes that each of its timers awaits.
pub(super) fn appearance(
    processes: &dyn Processes,
    setup: &Setup,
    id: ProcessId,
    node: u32,
) -> (NodeView, Vec<ProcessSet>) {
    let mut view = processes.node(node);
    let awaited = view.timers.iter().map(|kind| processes.awaits(setup, id, node, *kind)).collect();

    // The length of the log only determines the disk faults, which are transitions.
    view.records = 0;
    view.status.facts.retain(|fact| matches!(fact.value, FactValue::Spent(_)));
    if view.activity == Activity::Down {
        view.status = Status::unobserved("");
    }
    // Only the timers of a user's protocol can starve.
    if setup.is_built_in() {
        view.steady = vec![];
    }

    (view, awaited)
}

/// The complete table of one process.
pub(super) struct Unmerged<'a> {
    /// The id and the activity of each state.
    pub(super) nodes: &'a [(u32, Activity)],
    /// A number for the [`appearance`] of each state.
    pub(super) appearances: &'a [u32],
    pub(super) transitions: &'a [Vec<Transition>],
    pub(super) inbox_index: &'a [u32],
    pub(super) inbox_size: usize,
}

impl Unmerged<'_> {
    /// Returns the transitions of a state between blocks, except those that ignore a message.
    fn between<'a>(
        &'a self,
        state: usize,
        blocks: &'a [u32],
        future: Future,
    ) -> impl Iterator<Item = Transition> + 'a {
        let merged = self.transitions[state].iter();
        merged.map(|it| Transition { to: blocks[it.to as usize], ..*it }).filter(move |it| match it
            .stimulus
        {
            Stimulus::Receive(_) => it.label != 0 || it.to != blocks[state],
            Stimulus::Restart => future == Future::MayRestart,
            _ => true,
        })
    }

    /// Merges the states that behave alike, counting restarts only if `future` allows them. Returns
    /// `None` if the partition refinement exceeds its limit on work.
    pub(super) fn merged(&self, future: Future) -> Option<Automaton> {
        let class_of = refine(self.appearances.to_vec(), |state, blocks, words| {
            for it in self.between(state, blocks, future) {
                words.extend([it.stimulus.code(), it.label, it.to]);
            }
        })?;

        let class = |state: usize| {
            let (node, activity) = self.nodes[state];
            Class { node, activity, transitions: self.between(state, &class_of, future).collect() }
        };
        let classes: Vec<Class> = first_states(&class_of).into_iter().map(class).collect();

        let live = LiveMessages::new(classes.len(), self.inbox_size, |class| {
            let index = |envelope: u32| self.inbox_index[envelope as usize];
            classes[class]
                .transitions
                .iter()
                .map(move |it| (it.stimulus.message().map(index), it.to))
        });

        let ids = self.nodes.iter().map(|(node, _)| *node as usize);
        let mut by_id = vec![u32::MAX; ids.clone().max().map_or(0, |last| last + 1)];
        ids.zip(class_of).for_each(|(id, class)| by_id[id] = class);
        Some(Automaton { class_of: by_id, classes, live })
    }
}
