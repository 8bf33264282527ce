//! Reports how far a workflow has got.

use alloc::vec::Vec;

use coordinator_protocols::protocol::ProcessId;
use coordinator_workflow::{StateId, TaskId};

use crate::{event::Event, program::SetupExt, trace::Trace};

/// Returns the states whose tasks were called in the first `cursor` steps, in order. Empty unless a
/// workflow runs.
pub fn visited(trace: &Trace, cursor: u32) -> Vec<StateId> {
    let Some(workflow) = trace.setup.workflow() else { return Vec::new() };
    trace
        .events_until(cursor)
        .iter()
        .filter_map(|it| called(trace, it))
        .map(|it| workflow.caller(it))
        .collect()
}

/// Returns the task that an event requests, if any.
pub(super) fn called(trace: &Trace, event: &Event) -> Option<TaskId> {
    let Event::Sent { from: ProcessId(0), name, .. } = event else { return None };
    let workflow = trace.setup.workflow()?;
    workflow.task_ids().find(|task| workflow.task(*task).name == *name)
}
