//! Suggests fixes in the Amazon States Language: `advice` in words, and `edit` as a change to the
//! definition.

mod advice;
mod cautions;
mod draft;
mod edit;
mod endings;
mod facts;
mod graph;
mod handover;
mod hazards;
mod input;
mod lost_input;
mod obstacles;
mod rollback;

pub(crate) use advice::fix;
use coordinator_workflow::{Finding, TaskSet, Workflow};
pub(crate) use edit::edit;
pub(super) use facts::{facts, input_text};
pub(super) use handover::TOPIC;
pub(super) use hazards::hazards;

use super::template;
use crate::yaml::Node;

/// Returns the definition of a state machine, and whether it is an Express workflow, if the file
/// shows that.
pub(crate) fn definition(roots: &[Node], name: &str) -> Option<(Node, Option<bool>)> {
    let mut sources = roots.iter().filter_map(|it| template::sources(it).ok()).flatten();
    let source = sources.find(|it| it.name == name)?;
    Some((source.definition().ok()?.into_owned(), source.is_express()))
}

/// Returns whether a finding's step stays applied although a fallback has replaced it.
fn is_replaced(workflow: &Workflow, finding: &Finding) -> bool {
    let step = finding.state.and_then(|it| workflow.callee(it));
    finding.missing.is_empty()
        && step.is_some_and(|it| finding.applied == TaskSet::one(it))
        && finding.run.outcome(workflow).is_completed
}
