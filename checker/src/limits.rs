//! Resource limits for a search.

/// Resource limits. A search ends with [`SearchOutcome::Stopped`](crate::SearchOutcome::Stopped)
/// before exceeding one.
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
    /// Returns the default limits: 2³² - 1 states (the maximum) and 2 GiB of memory.
    fn default() -> Self {
        Self { states: u32::MAX, bytes: 2 << 30 }
    }
}

/// Identifies which of the [`Limits`] ended a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum Limit {
    /// The search reached [`Limits::states`].
    States,
    /// The search reached [`Limits::bytes`], or an allocation failed.
    Memory,
}
