//! Suggests fixes in the Amazon States Language: `advice` in words, and `edit` as a change to the definition.

mod advice;
mod draft;
mod edit;
mod graph;
mod handover;
mod rollback;

pub(crate) use advice::fix;
use coordinator_workflow::{Finding, TaskSet, Workflow};
pub(crate) use edit::{definition, edit};

/// Returns whether a finding's step stays applied although a fallback has replaced it.
fn is_replaced(workflow: &Workflow, finding: &Finding) -> bool {
    let step = finding.state.and_then(|it| workflow.callee(it));
    finding.missing.is_empty()
        && step.is_some_and(|it| finding.applied == TaskSet::one(it))
        && finding.run.outcome(workflow).is_completed
}
