//! The conditions on the lanes of a workflow under which its search can be reduced.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use crate::{Kind, Lane, StateId, TaskSet, Workflow};

/// Returns every state that a state refers to.
pub(super) fn targets(kind: &Kind) -> Vec<StateId> {
    let mut targets = kind.successors();
    targets.extend(kind.catchers().iter().map(|it| it.next));
    targets.extend(kind.lanes().iter().map(|it| it.start));
    targets
}

fn states(workflow: &Workflow, lane: &Lane) -> BTreeSet<StateId> {
    let mut states = BTreeSet::new();
    let mut pending = vec![lane.start];
    while let Some(state) = pending.pop() {
        if states.insert(state) {
            pending.extend(targets(&workflow.state(state).kind));
        }
    }
    states
}

/// Returns whether no step can run at the same time as its compensation, and nothing depends on the
/// order of the tasks.
pub(super) fn are_independent(workflow: &Workflow) -> bool {
    let is_independent = |kind: &Kind| {
        let mut earlier = TaskSet::EMPTY;
        kind.lanes().iter().all(|lane| {
            let tasks: TaskSet =
                states(workflow, lane).into_iter().filter_map(|it| workflow.callee(it)).collect();
            let others = earlier;
            earlier = earlier | tasks;
            tasks.iter().all(|it| (workflow.opposites(it) & others).is_empty())
        })
    };

    let mut kinds = workflow.definition().states.iter().map(|it| &it.kind);
    !workflow.control().properties().observes_order
        && kinds.all(|it| !matches!(it, Kind::Compensate { .. }) && is_independent(it))
}

/// Returns whether the position of a lane is irrelevant, although lanes start and make their
/// choices in order.
pub(super) fn is_movable(workflow: &Workflow, lane: &Lane) -> bool {
    let states = states(workflow, lane);
    let chooses = states.iter().any(|it| matches!(workflow.state(*it).kind, Kind::Choice { .. }));
    // An outage is the only move that can precede a pending choice, and so lead to a second one.
    let may_be_down =
        states.iter().filter_map(|it| workflow.callee(*it)).any(|it| !workflow.is_forward(it));
    !(chooses && may_be_down) && only_calls(workflow, lane.start)
}

/// Returns whether entering a state does nothing but call tasks. A fallback also reads the failures
/// of other lanes.
fn only_calls(workflow: &Workflow, mut state: StateId) -> bool {
    while let Kind::Pass { next: Some(next) } = workflow.state(state).kind {
        state = next;
    }
    match &workflow.state(state).kind {
        Kind::Task { task, .. } => {
            workflow.flow.is_forward(state) || !workflow.steps().contains(*task)
        }
        Kind::Parallel { lanes, .. } if !lanes.is_empty() => {
            lanes.iter().all(|it| !it.after.is_empty() || only_calls(workflow, it.start))
        }
        _ => false,
    }
}
