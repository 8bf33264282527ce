//! Follows the transitions between the states of a workflow.

use std::collections::BTreeSet;

use coordinator_workflow::{Kind, StateId, Workflow};

/// Returns the first state of each lane.
pub(crate) fn starts(kind: &Kind) -> Vec<StateId> {
    kind.lanes().iter().map(|lane| lane.start).collect()
}

/// Returns the states that can follow in the same lane, with or without an error.
pub(crate) fn exits(kind: &Kind) -> Vec<StateId> {
    kind.successors().into_iter().chain(kind.catchers().iter().map(|it| it.next)).collect()
}

/// Returns the states that can follow without an error, including the first state of each lane.
pub(crate) fn onward(kind: &Kind) -> Vec<StateId> {
    [kind.successors(), starts(kind)].concat()
}

/// Returns the `pending` states and all states that `edges` leads to from them.
pub(crate) fn reach(
    workflow: &Workflow,
    mut pending: Vec<StateId>,
    edges: impl Fn(&Kind) -> Vec<StateId>,
) -> BTreeSet<StateId> {
    let mut reached = BTreeSet::new();
    while let Some(state) = pending.pop() {
        if reached.insert(state) {
            pending.extend(edges(&workflow.state(state).kind));
        }
    }
    reached
}
