//! The successors of a state of the monotonic model.
//!
//! Three rules keep the states few. All rely on the fact that an additional message never disables
//! a move.
//!
//! - [Dead messages](crate::explore::reduction::dead_messages) are removed.
//! - A reply that leaves its sender unchanged is sent as soon as it is possible, so that it needs
//!   no state of its own.
//! - In a safety proof, a move is *postponed* if it sends nothing new, has no events and leaves the
//!   summary unchanged. It stays possible, and no other process or property can tell whether it has
//!   happened. It is made only on the way to a move of the same process that can be noticed. Every
//!   reachable state then differs from a stored one only by postponed moves and missing messages,
//!   and so has the same summaries.

use alloc::{vec, vec::Vec};

use super::graph::{Builder, Graph, Move};
use crate::{
    analysis::verdict::Summary,
    explore::reduction::{bits, dead_messages::LiveMessages},
};

#[derive(Clone, Default)]
pub(super) struct State {
    /// The state of each process.
    pub(super) locals: Vec<u32>,
    /// The global monitor, or 0 if there is none.
    pub(super) monitor: u32,
    /// The live messages that have been sent.
    pub(super) network: Vec<u64>,
}

/// A move of a process.
#[derive(Clone, Copy)]
pub(super) struct Step {
    pub(super) process: usize,
    pub(super) taken: Move,
    /// The postponed step that has to come first, as an index into [`Model::postponed`].
    after: Option<usize>,
}

pub(super) struct Model {
    pub(super) builder: Builder,
    pub(super) graph: Graph,
    /// Whether moves are postponed.
    is_lazy: bool,
    /// The width of a network.
    pub(super) words: usize,
    /// The sets of the graph, as networks.
    sets: Vec<u64>,
    live: Vec<LiveMessages>,
    /// For each state of each process, the moves that only send messages.
    replies: Vec<Vec<Vec<Move>>>,
    /// The postponed steps that the last call of [`Self::steps`] found.
    postponed: Vec<Step>,
    /// A buffer for the messages that are live in a state.
    wanted: Vec<u64>,
}

impl Model {
    pub(super) fn new(builder: Builder, graph: Graph, is_lazy: bool) -> Self {
        let words = bits::words(graph.messages);
        let mut sets = vec![0; graph.sets.len() * words];
        for (set, messages) in sets.chunks_mut(words).zip(graph.sets.values()) {
            for message in messages {
                bits::insert(set, *message);
            }
        }

        let (mut live, mut replies) = (vec![], vec![]);
        for vertices in &graph.processes {
            live.push(LiveMessages::new(vertices.len(), graph.messages, |state| {
                vertices[state].moves.iter().map(|it| (it.input, it.to))
            }));
            let loops = (0..).zip(vertices).map(|(state, vertex)| {
                vertex.moves.iter().filter(|it| it.to == state && it.events == 0).copied().collect()
            });
            replies.push(loops.collect());
        }

        let (postponed, wanted) = (vec![], vec![0; words]);
        Self { builder, graph, is_lazy, words, sets, live, replies, postponed, wanted }
    }

    /// Returns the initial state, and calls `replied` with each reply that it includes.
    pub(super) fn initial(&mut self, replied: &mut impl FnMut(usize, Move)) -> State {
        let mut state = State {
            locals: vec![0; self.graph.processes.len()],
            monitor: self.builder.global.unwrap_or(0),
            network: vec![0; self.words],
        };
        self.saturate(&mut state, replied);
        state
    }

    /// Returns the messages that a move sends.
    #[inline]
    pub(super) fn sent_by(&self, taken: Move) -> &[u64] {
        &self.sets[taken.sends as usize * self.words..][..self.words]
    }

    /// Returns the union of the summaries of all processes.
    pub(super) fn summary(&self, locals: &[u32]) -> Summary {
        let vertices = self.graph.processes.iter().zip(locals);
        vertices.fold(Summary::default(), |all, (it, state)| all.union(it[*state as usize].summary))
    }

    /// Returns whether a move sends a message that is in `wanted`.
    #[inline]
    fn sends_wanted(&self, taken: Move) -> bool {
        taken.sends != 0 && self.sent_by(taken).iter().zip(&self.wanted).any(|(a, b)| a & b != 0)
    }

    /// Removes the dead messages from the network, and sets `wanted` to the live ones that have not
    /// been sent.
    fn find_wanted(&mut self, locals: &[u32], network: &mut [u64]) {
        self.wanted.fill(0);
        for (live, state) in self.live.iter().zip(locals) {
            bits::extend(&mut self.wanted, live.of(*state));
        }
        for (wanted, sent) in self.wanted.iter_mut().zip(network) {
            *sent &= *wanted;
            *wanted &= !*sent;
        }
    }

    /// Returns the number of live messages that had not been sent in the state that was computed
    /// last.
    pub(super) fn missing(&self) -> u32 {
        self.wanted.iter().map(|word| word.count_ones()).sum()
    }

    /// Fills `steps` with the steps that lead to the successors of a state.
    pub(super) fn steps(&mut self, state: &mut State, steps: &mut Vec<Step>) {
        self.find_wanted(&state.locals, &mut state.network);
        let mut postponed = core::mem::take(&mut self.postponed);
        postponed.clear();
        steps.clear();

        for (process, (vertices, start)) in
            self.graph.processes.iter().zip(&state.locals).enumerate()
        {
            let (first_step, first_postponed) = (steps.len(), postponed.len());
            let (mut from, mut after) = (*start, None);
            let summary = vertices[from as usize].summary;
            loop {
                for taken in vertices[from as usize].moves.iter().copied() {
                    if taken.input.is_some_and(|it| !bits::contains(&state.network, it)) {
                        continue;
                    }

                    let is_quiet = taken.events == 0 && !self.sends_wanted(taken);
                    if is_quiet && (taken.to == from || taken.to == *start) {
                        continue;
                    }

                    let step = Step { process, taken, after };
                    if is_quiet && self.is_lazy && vertices[taken.to as usize].summary == summary {
                        if postponed[first_postponed..].iter().all(|it| it.taken.to != taken.to) {
                            postponed.push(step);
                        }
                    } else if !steps[first_step..].iter().any(|it| it.taken.has_effect_of(taken)) {
                        steps.push(step);
                    }
                }

                // Continue from the state that the next postponed step leads to.
                let next = after.map_or(first_postponed, |it| it + 1);
                let Some(step) = postponed.get(next) else { break };
                (from, after) = (step.taken.to, Some(next));
            }
        }

        self.postponed = postponed;
    }

    /// Returns the moves of a step from the last call of [`Self::steps`], with the postponed ones
    /// first.
    pub(super) fn moves_of(&self, step: Step) -> Vec<Move> {
        let steps = core::iter::successors(Some(step), |it| Some(self.postponed[it.after?]));
        let mut moves: Vec<Move> = steps.map(|it| it.taken).collect();
        moves.reverse();
        moves
    }

    /// Takes a step, and calls `replied` with each reply that follows it.
    pub(super) fn take(
        &mut self,
        state: &mut State,
        step: Step,
        replied: &mut impl FnMut(usize, Move),
    ) {
        let Step { process, taken, .. } = step;
        state.locals[process] = taken.to;
        bits::extend(&mut state.network, self.sent_by(taken));

        let Builder { monitors, setup, events, .. } = &mut self.builder;
        state.monitor =
            monitors.after(setup, state.monitor, taken.events, events.value(taken.events));
        self.saturate(state, replied);
    }

    /// Sends every reply that adds a live message, until there is none left, and calls `replied`
    /// with each.
    fn saturate(&mut self, state: &mut State, replied: &mut impl FnMut(usize, Move)) {
        self.find_wanted(&state.locals, &mut state.network);

        let mut is_stable = false;
        while !core::mem::replace(&mut is_stable, true) {
            for (process, local) in state.locals.iter().enumerate() {
                for reply in self.replies[process][*local as usize].iter().copied() {
                    if reply.input.is_none_or(|it| bits::contains(&state.network, it))
                        && self.sends_wanted(reply)
                    {
                        let sent = &self.sets[reply.sends as usize * self.words..];
                        for ((word, wanted), sent) in
                            state.network.iter_mut().zip(&mut self.wanted).zip(sent)
                        {
                            *word |= sent & *wanted;
                            *wanted &= !sent;
                        }
                        replied(process, reply);
                        is_stable = false;
                    }
                }
            }
        }
    }
}

impl Move {
    const fn has_effect_of(self, other: Self) -> bool {
        self.to == other.to && self.sends == other.sends && self.events == other.events
    }
}
