//! Finds the messages that a process ignores in every state that it can still reach.
//!
//! Such a message is *dead*: delivering it, at any later time, leaves the process in an equivalent
//! state and has no effect. It is not enough that the process ignores the message now. A message
//! that arrives too early, or before a crash, may matter if it stays in flight.
//!
//! The result is sound under two conditions:
//!
//! - The table is complete. It has the reaction to every message that may be sent to the process,
//!   and every crash and restart that the budget still allows.
//! - Nothing but the receiver depends on the message. Synchronous timers do, until no message can
//!   be lost any more, so the schedule model checks this before it discards a dead message.

use alloc::{vec, vec::Vec};

use super::bits;

/// The messages that are not dead, for each state of one process.
#[derive(Clone)]
pub(in crate::explore) struct LiveMessages {
    words: usize,
    sets: Vec<u64>,
}

impl LiveMessages {
    /// Analyses a table with `messages` possible inputs. `transitions` returns the input, if any,
    /// and the target of each transition from a state, except those that ignore a message.
    pub(in crate::explore) fn new<T: Iterator<Item = (Option<u32>, u32)>>(
        states: usize,
        messages: usize,
        transitions: impl Fn(usize) -> T,
    ) -> Self {
        let words = bits::words(messages);
        let mut live = Self { words, sets: vec![0; states * words] };

        let (mut set, mut is_stable) = (vec![0; words], false);
        while !core::mem::replace(&mut is_stable, true) {
            // States are numbered in order of discovery, so most successors come later.
            for state in (0..states).rev() {
                set.fill(0);
                for (input, to) in transitions(state) {
                    if let Some(input) = input {
                        bits::insert(&mut set, input);
                    }
                    bits::extend(&mut set, live.of(to));
                }

                let known = &mut live.sets[state * words..][..words];
                is_stable &= bits::is_subset(&set, known);
                bits::extend(known, &set);
            }
        }

        live
    }

    /// Returns the messages that the process reacts to in this state or a later one.
    #[inline]
    pub(in crate::explore) fn of(&self, state: u32) -> &[u64] {
        &self.sets[state as usize * self.words..][..self.words]
    }
}
