//! The limits that a caller sets for a search, and its progress towards them.

use crate::limit::{MAX_BYTES, MAX_STATES, MAX_WORK};

/// The limits of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SearchLimits {
    /// The number of states. A number above the default also allows more work, in proportion.
    pub states: usize,
    /// The estimated memory for states, in bytes.
    pub bytes: usize,
}

impl Default for SearchLimits {
    fn default() -> Self {
        Self { states: MAX_STATES, bytes: MAX_BYTES }
    }
}

impl SearchLimits {
    pub(super) fn work(self) -> usize {
        MAX_WORK.saturating_mul(self.states.div_ceil(MAX_STATES).max(1))
    }
}

/// The size of a search that is in progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SearchProgress {
    /// The number of states that all the searches so far have found.
    pub states: usize,
    /// The estimated memory in use, in bytes.
    pub bytes: usize,
}

impl SearchProgress {
    /// Adds the states of earlier searches.
    pub(super) const fn after(self, earlier: usize) -> Self {
        Self { states: self.states + earlier, ..self }
    }
}
