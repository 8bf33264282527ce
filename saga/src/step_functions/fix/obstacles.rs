//! Describes what the user must settle before a failure can be led to its step's compensation.

use std::collections::BTreeSet;

use coordinator_workflow::{Finding, FindingKind, Workflow};

use super::graph::Graph;
use crate::{encoding::reads_result, readings::Doubt};

/// Returns the errors that are refusals of the task with some name.
fn refusals<'a>(workflow: &'a Workflow, name: &str) -> BTreeSet<&'a String> {
    let tasks = workflow.definition().tasks.iter().filter(|it| it.name == name);
    tasks.flat_map(|it| &it.failures).filter(|it| it.clears).flat_map(|it| &it.error).collect()
}

/// Returns whether a finding is about an error of a step that does not reach the step's compensation.
const fn is_mishandled(finding: &Finding) -> bool {
    use FindingKind::{IgnoredFailure, LostInput, SkippedCompensation, UncaughtError};
    matches!(finding.kind, UncaughtError | SkippedCompensation | IgnoredFailure | LostInput)
        && !finding.errors.is_empty()
}

impl Graph<'_> {
    /// Returns the remedy for a compensation that reads the result of the step that has failed, as the notes say.
    pub(super) fn missing_result(&self, finding: &Finding, notes: &[String]) -> Option<String> {
        let state = finding.state.filter(|_| is_mishandled(finding))?;
        let task = self.workflow.callee(state).filter(|it| finding.applied.contains(*it))?;
        let (step, undoing) = (self.name(state), self.workflow.opposites(task));
        let mut names = undoing.iter().map(|it| self.name(self.workflow.caller(it)));
        let compensation = names.find(|it| reads_result(notes, it, step))?;
        Some(format!(
            "Pass `{compensation}` an id that exists before `{step}` runs, such as the execution's name, \
             and send `{step}` the same id. It now reads the step's result, but a failed step leaves none"
        ))
    }

    /// Names the answers that decide whether the errors of a finding may lead to the step's compensation.
    pub(super) fn open_refusals(&self, finding: &Finding) -> Option<String> {
        let state = finding.state.filter(|_| is_mishandled(finding))?;
        let (task, name) = (self.workflow.task(self.workflow.callee(state)?), self.name(state));
        let readings = self.workflow.alternatives().iter();
        let possible: BTreeSet<_> = readings.flat_map(|it| refusals(it, &task.name)).collect();
        let open = &possible - &refusals(self.workflow, &task.name);
        let errors = finding.errors.iter().filter(|it| open.contains(it));
        let claims: Vec<_> =
            errors.map(|it| format!("`{}`", Doubt::refuses((name, 0), it).claim)).collect();
        (!claims.is_empty()).then(|| {
            format!(
                "First answer {} under `answers` in the assumptions. After a yes, the error must lead to a \
                 rollback that does not undo `{name}`. The rest of this advice applies after a no",
                claims.join(" and ")
            )
        })
    }
}
