//! Recognises a workflow that writes at most once in any run, and so has nothing to keep
//! consistent.

use coordinator_workflow::{Kind, Role, StateId, Workflow};

use crate::flow::{exits, starts};

/// The reason why such a workflow is not checked.
pub(crate) const REASON: &str = "No run has more than one effect, and no task seems to undo another. If this is a \
    saga, mark its compensations or its pivot in the assumptions";
/// The count that stands for any number of writes above one.
const SEVERAL: usize = 2;

/// Returns whether no reading has a compensation, a pivot, or a path with two attempts to write.
pub(crate) fn holds(workflow: &Workflow) -> bool {
    let is_single = |reading: &Workflow| {
        let mut roles = reading.definition().tasks.iter().map(|it| &it.role);
        !roles.any(|it| matches!(it, Role::Compensation(_) | Role::Step { pivot: true, .. }))
            && most_writes(reading) < SEVERAL
    };
    !workflow.has_more_alternatives()
        && is_single(workflow)
        && workflow.alternatives().iter().all(is_single)
}

/// Returns an upper bound on the attempts to write in one run, up to [`SEVERAL`].
fn most_writes(workflow: &Workflow) -> usize {
    let definition = workflow.definition();
    let mut counts = vec![0; definition.states.len()];
    // The counts only grow, and are capped, so this ends even if the workflow loops.
    loop {
        let next: Vec<usize> =
            definition.states.iter().map(|it| writes_from(workflow, &it.kind, &counts)).collect();
        if next == counts {
            return counts[usize::from(definition.start.0)];
        }
        counts = next;
    }
}

/// Counts the writes from a state to the end of its lane, given the counts of the other states.
fn writes_from(workflow: &Workflow, state: &Kind, counts: &[usize]) -> usize {
    let count = |id: StateId| counts[usize::from(id.0)];
    let own = match state {
        Kind::Task { task, .. } => matches!(workflow.task(*task).role, Role::Step { .. }).into(),
        _ => starts(state).into_iter().map(count).sum::<usize>(),
    };
    let attempts =
        if state.retriers().iter().all(|it| it.retries == Some(0)) { 1 } else { SEVERAL };
    (own * attempts + exits(state).into_iter().map(count).max().unwrap_or(0)).min(SEVERAL)
}
