//! Shrinks a [`Graph`] without changing the combinations of summaries that a monotonic search can
//! reach.
//!
//! Three steps are repeated, because each enables more of the others:
//!
//! - A move is removed if another one needs no more, sends no less and leads to the same state,
//!   directly or by a [silent](Move::is_silent) move such as a crash. In a monotonic network an
//!   additional message never disables a move. This also removes the crashes in the middle of a
//!   broadcast, which would make its receivers look different.
//! - States with the same summary and the same moves are merged.
//! - Messages that have the same effect in every state of their receiver are merged, and those with
//!   none are removed.
//!
//! Every remaining move is a real move of each state in its class, with each message in its class.
//! A path in the result can therefore be followed in the original graph.

use alloc::{vec, vec::Vec};

use coordinator_protocols::num::bounded;

use super::graph::{Graph, Move, Vertex};
use crate::explore::{
    reduction::equivalence::{first_states, refine},
    schedules::Interner,
};

/// The classes into which [`minimise`] has merged the original graph.
pub(super) struct Classes {
    /// For each process, the class of each state.
    pub(super) states: Vec<Vec<u32>>,
    /// The class of each message, or `None` if it has no effect.
    pub(super) messages: Vec<Option<u32>>,
}

/// The limit on the repetitions. Stopping early only leaves the graph larger.
const MAX_ROUNDS: usize = 32;

/// Minimises a graph. Returns `None` if that takes too long.
pub(super) fn minimise(graph: &mut Graph) -> Option<Classes> {
    let mut classes = Classes {
        states: graph
            .processes
            .iter()
            .map(|vertices| (0..bounded(vertices.len())).collect())
            .collect(),
        messages: (0..bounded(graph.messages)).map(Some).collect(),
    };

    for _ in 0..MAX_ROUNDS {
        let before = size(graph);

        for (vertices, states) in graph.processes.iter_mut().zip(&mut classes.states) {
            remove_dominated(vertices, &graph.sets);
            let blocks = equivalent_states(vertices)?;
            let merged = |state: usize| Vertex {
                summary: vertices[state].summary,
                moves: moves_between(vertices, state, &blocks),
            };
            *vertices = first_states(&blocks).into_iter().map(merged).collect();
            for class in states {
                *class = blocks[*class as usize];
            }
        }

        let merged = merge_messages(graph);
        for class in &mut classes.messages {
            *class = class.and_then(|class| merged[class as usize]);
        }

        if size(graph) == before {
            break;
        }
    }

    Some(classes)
}

/// Returns the total number of messages, states and moves.
fn size(graph: &Graph) -> usize {
    let vertices = graph.processes.iter().flatten();
    graph.messages + vertices.map(|vertex| 1 + vertex.moves.len()).sum::<usize>()
}

/// Returns the class of each state, or `None` if that takes too long.
pub(super) fn equivalent_states(vertices: &[Vertex]) -> Option<Vec<u32>> {
    let mut summaries = Interner::new();
    let blocks = vertices.iter().map(|vertex| summaries.number(vertex.summary)).collect();
    refine(blocks, |state, blocks, words| {
        for edge in moves_between(vertices, state, blocks) {
            edge.describe(words);
        }
    })
}

/// Returns the distinct moves of a state between blocks, except those that change nothing.
fn moves_between(vertices: &[Vertex], state: usize, blocks: &[u32]) -> Vec<Move> {
    let moves =
        vertices[state].moves.iter().map(|edge| Move { to: blocks[edge.to as usize], ..*edge });
    let mut moves: Vec<Move> = moves
        .filter(|edge| edge.to != blocks[state] || edge.sends != 0 || edge.events != 0)
        .collect();
    moves.sort_unstable();
    moves.dedup();
    moves
}

impl Move {
    /// Returns whether the move from this state is always possible, and nothing outside the process
    /// can notice it.
    fn is_silent(self, from: usize, vertices: &[Vertex]) -> bool {
        (self.input, self.sends, self.events) == (None, 0, 0)
            && vertices[self.to as usize].summary == vertices[from].summary
    }
}

fn remove_dominated(vertices: &mut [Vertex], sets: &Interner<Vec<u32>>) {
    let silent_targets = |from: usize| {
        let moves = vertices[from].moves.iter();
        moves.filter(|edge| edge.is_silent(from, vertices)).map(|edge| edge.to).collect()
    };
    let silent: Vec<Vec<u32>> = (0..vertices.len()).map(silent_targets).collect();

    let dominates = |better: &Move, worse: &Move| {
        (better.to == worse.to || silent[better.to as usize].contains(&worse.to))
            && better.events == worse.events
            && (worse.is_chance || !better.is_chance)
            && sets.value(worse.sends).iter().all(|sent| sets.value(better.sends).contains(sent))
    };

    for state in 0..vertices.len() {
        let mut moves = core::mem::take(&mut vertices[state].moves);
        moves.sort_unstable();
        moves.dedup();

        let mut kept: Vec<Move> = Vec::new();
        // The moves without an input come first, and may dominate any other.
        for group in moves.chunk_by(|one, other| one.input == other.input) {
            let without_input = kept.partition_point(|edge| edge.input.is_none());
            let start = kept.len();
            for (place, edge) in group.iter().enumerate() {
                let mut others =
                    kept[..without_input].iter().chain(&kept[start..]).chain(&group[place + 1..]);
                // Silent moves justify the other removals, so they all stay.
                if edge.is_silent(state, vertices) || !others.any(|other| dominates(other, edge)) {
                    kept.push(*edge);
                }
            }
        }

        vertices[state].moves = kept;
    }
}

/// Merges the messages with the same effects, and returns the new number of each.
fn merge_messages(graph: &mut Graph) -> Vec<Option<u32>> {
    let mut effects: Vec<Vec<u32>> = vec![vec![]; graph.messages];
    for (state, vertex) in (0..).zip(graph.processes.iter().flatten()) {
        for edge in &vertex.moves {
            if let Some(input) = edge.input {
                // The state replaces the input, so that different messages can have equal
                // descriptions.
                Move { input: Some(state), ..*edge }.describe(&mut effects[input as usize]);
            }
        }
    }

    let mut known = Interner::new();
    let merged: Vec<Option<u32>> = effects
        .into_iter()
        .map(|effect| (!effect.is_empty()).then(|| known.number(effect)))
        .collect();

    let mut sets = Interner::starting_with(Vec::new());
    let renumber = |set: &Vec<u32>| sets.number(renamed(set, |message| merged[message as usize]));
    let renumbered: Vec<u32> = graph.sets.values().iter().map(renumber).collect();

    for edge in graph.processes.iter_mut().flatten().flat_map(|vertex| &mut vertex.moves) {
        edge.input = edge.input.and_then(|input| merged[input as usize]);
        edge.sends = renumbered[edge.sends as usize];
    }
    graph.messages = known.len();
    graph.sets = sets;
    merged
}

/// Returns the sorted set of the new names of some messages.
pub(super) fn renamed(set: &[u32], name: impl Fn(u32) -> Option<u32>) -> Vec<u32> {
    let mut set: Vec<u32> = set.iter().copied().filter_map(name).collect();
    set.sort_unstable();
    set.dedup();
    set
}
