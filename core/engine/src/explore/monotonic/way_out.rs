//! Proves that no process is ever blocked, under asynchronous timing without crashes or partitions.
//!
//! A monotonic search that postpones nothing finds every combination of local states that a real
//! run can reach. From each combination, with no message in flight, this module looks for one run
//! without faults after which no process is in doubt or waiting for acknowledgements. In that run,
//! each message is delivered at most once.
//!
//! A real state with the same local states can follow the same run. It only has to leave its own
//! messages in flight, which asynchronous timing allows. Under synchronous timing those messages
//! would hold back the timers, so the argument does not apply. For the same reason, a run may stop
//! as soon as it reaches a combination that has a way out.
//!
//! The runs are found by seeded random walks. If none is found, nothing is proved.

use alloc::{vec, vec::Vec};

use coordinator_protocols::num::bounded;

use super::{graph::Move, model::State, search::Space};
use crate::{explore::reduction::bits, simulate::Random};

/// The number of walks from one combination, and the number of moves in each.
const MAX_WALKS: u32 = 200;
const MAX_MOVES: u32 = 200;
/// While a message can be delivered, one move in this many is chosen among all moves, including
/// timeouts.
const TIMEOUT_ODDS: u32 = 8;

pub(super) struct WayOut {
    /// The number of combinations that have a way out. They are the last ones, which are nearest to
    /// an outcome.
    proved: usize,
    random: Random,
}

impl WayOut {
    pub(super) fn new() -> Self {
        Self { proved: 0, random: Random::new(1) }
    }

    /// Examines up to this number of combinations. Returns whether all have a way out, or `None` if
    /// some remain.
    pub(super) fn advance(&mut self, space: &mut Space, combinations: u32) -> Option<bool> {
        for _ in 0..combinations {
            let Some(key) = space.cover.keys().checked_sub(self.proved + 1) else {
                return Some(true);
            };
            if !(0..MAX_WALKS).any(|_| self.walk(space, bounded(key))) {
                return Some(false);
            }
            self.proved += 1;
        }
        None
    }

    /// Makes random moves from a combination, and returns whether they are a way out.
    fn walk(&mut self, space: &mut Space, start: u32) -> bool {
        let Space { model, symmetry, cover, .. } = space;
        let mut state = State { network: vec![0; model.words], ..State::default() };
        cover.read_key(start, &mut state);

        let (mut locals, mut networks) = (vec![], vec![]);
        let mut possible: Vec<(usize, Move)> = vec![];
        for _ in 0..MAX_MOVES {
            symmetry.canonical(&state, &mut locals, &mut networks);
            let has_way_out = cover.key_of(&locals).is_some_and(|key| key > start);
            if has_way_out || !model.summary(&state.locals).is_waiting() {
                return true;
            }

            possible.clear();
            for (process, vertices) in model.graph.processes.iter().enumerate() {
                let moves = vertices[state.locals[process] as usize].moves.iter().filter(|next| {
                    !next.is_chance
                        && next.input.is_none_or(|message| bits::contains(&state.network, message))
                });
                possible.extend(moves.map(|next| (process, *next)));
            }

            if possible.iter().any(|it| it.1.input.is_some()) && self.random.below(TIMEOUT_ODDS) > 0
            {
                possible.retain(|it| it.1.input.is_some());
            }
            if possible.is_empty() {
                return false;
            }

            let (process, taken) = possible[self.random.below(bounded(possible.len())) as usize];
            taken.input.into_iter().for_each(|it| bits::remove(&mut state.network, it));
            bits::extend(&mut state.network, model.sent_by(taken));
            state.locals[process] = taken.to;
        }
        false
    }
}
