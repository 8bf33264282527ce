//! Remembers the points at which walks found something new, so that later walks can start there.
//!
//! Independent walks almost never reach a state that needs several rare steps in a row, such as a
//! second ballot after a restart. Returning to rare states, as a coverage-guided fuzzer does, finds
//! such states one step at a time.

use alloc::vec::Vec;
use core::iter::successors;

use coordinator_protocols::num::bounded;

use super::walker::State;
use crate::{
    explore::schedules::{Interner, Move, Packed},
    simulate::Random,
};

/// The length of the longest walk that is continued. Longer ones would not fit in a scenario.
const MAX_DEPTH: u32 = 160;

/// A tree of steps. A point in it is the index of its last step, or `None` for the initial state.
pub(super) struct Archive {
    steps: Vec<Step>,
    /// The points to start from, each with the number of walks that have started there.
    starts: Vec<(u32, u32)>,
    features: Interner<u64>,
}

struct Step {
    previous: Option<u32>,
    depth: u32,
    taken: (Move, State),
}

impl Archive {
    pub(super) fn new() -> Self {
        Self { steps: Vec::new(), starts: Vec::new(), features: Interner::new() }
    }

    /// Chooses where the next walk starts, and prefers points that few walks have started from.
    pub(super) fn pick(&mut self, random: &mut Random) -> Option<u32> {
        if self.starts.is_empty() || random.below(8) == 0 {
            return None;
        }

        let drawn = (0..4).map(|_| random.below(bounded(self.starts.len())) as usize);
        let index = drawn.min_by_key(|it| self.starts[*it].1)?;
        self.starts[index].1 += 1;
        Some(self.starts[index].0)
    }

    pub(super) fn steps_to(&self, point: Option<u32>) -> Vec<(Move, State)> {
        let step = |index: u32| &self.steps[index as usize];
        let back = successors(point.map(step), |it| it.previous.map(step));
        let mut steps: Vec<_> = back.map(|it| it.taken).collect();
        steps.reverse();
        steps
    }

    /// Adds the steps of a walk from `point`, up to the last one that has a new feature.
    pub(super) fn add(
        &mut self,
        model: &Packed<32>,
        mut point: Option<u32>,
        steps: &[(Move, State)],
    ) {
        let mut needed = self.steps.len();
        let before = point.map_or(0, |it| self.steps[it as usize].depth);
        for (depth, taken) in (before + 1..=MAX_DEPTH).zip(steps) {
            let index = bounded(self.steps.len());
            self.steps.push(Step { previous: point.replace(index), depth, taken: *taken });

            let known = self.features.len();
            model.features(&taken.1, |feature| _ = self.features.number(feature));
            if self.features.len() > known {
                self.starts.push((index, 0));
                needed = self.steps.len();
            }
        }

        self.steps.truncate(needed);
    }

    pub(super) fn bytes(&self) -> u64 {
        (self.steps.capacity() * size_of::<Step>()) as u64 + self.features.bytes()
    }
}
