//! Resource limits for a search.

/// Resource limits. A search ends with [`SearchOutcome::Stopped`](crate::SearchOutcome::Stopped) before exceeding one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of distinct states to store.
    pub states: u32,
    /// The maximum number of bytes to allocate, including the model's ([`Model::bytes`]).
    ///
    /// [`Model::bytes`]: crate::Model::bytes
    pub bytes: u64,
}

impl Default for Limits {
    /// Returns limits of 2³² - 1 states, the most that can be numbered, and 2 GiB.
    fn default() -> Self {
        Self { states: u32::MAX, bytes: 2 << 30 }
    }
}

/// Identifies which of the [`Limits`] ended a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// [`Limits::states`].
    States,
    /// [`Limits::bytes`], or the allocator had no more memory.
    Memory,
}
