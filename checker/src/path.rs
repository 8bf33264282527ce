//! Paths through a model.

use alloc::{string::String, vec::Vec};

/// A path through a model: an initial state followed by a sequence of transitions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Path<S, A> {
    /// The initial state.
    pub initial: S,
    /// The actions in order, each with the resulting state.
    pub steps: Vec<(A, S)>,
}

/// A [`Path`] whose states are formatted with [`Model::describe`](crate::Model::describe) and whose
/// actions are formatted with `Display`.
pub type DescribedPath = Path<String, String>;
