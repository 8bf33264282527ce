//! Describes the questions that the user must settle before a failure can be routed to its step's
//! compensation.

use std::collections::BTreeSet;

use coordinator_workflow::{Finding, FindingKind, Kind, State, TaskId, Workflow};

use super::graph::Graph;
use crate::{data_fact::DataFact, names::Name, readings::Doubt};

/// Returns the errors that are refusals of the task with some name.
fn refusals<'a>(workflow: &'a Workflow, name: &str) -> BTreeSet<&'a String> {
    let tasks = workflow.definition().tasks.iter().filter(|it| it.name == name);
    tasks.flat_map(|it| &it.failures).filter(|it| it.clears).flat_map(|it| &it.error).collect()
}

/// Returns whether a finding is about an error of a step that does not reach the step's
/// compensation.
const fn is_mishandled(finding: &Finding) -> bool {
    use FindingKind::{IgnoredFailure, LostInput, SkippedCompensation, UncaughtError};
    matches!(finding.kind, UncaughtError | SkippedCompensation | IgnoredFailure | LostInput)
        && !finding.errors.is_empty()
}

/// Returns whether the remedy for a finding is a new transition to the rollback.
const fn skips_rollback(finding: &Finding) -> bool {
    use FindingKind::{IgnoredFailure, SkippedCompensation, UncaughtError, UncompensatedBranch};
    matches!(
        finding.kind,
        UncaughtError | SkippedCompensation | IgnoredFailure | UncompensatedBranch
    )
}

impl Graph<'_> {
    /// Returns whether a step has the same compensation in every reading.
    fn is_paired(&self, step: TaskId) -> bool {
        let name = |task: TaskId| &self.workflow.task(task).name;
        let undoes = |reading: &Workflow, task: TaskId| {
            let steps = reading.task_ids().filter(|it| reading.task(*it).name == *name(step));
            steps
                .flat_map(|it| reading.opposites(it).iter())
                .any(|it| reading.task(it).name == *name(task))
        };
        let readings = self.workflow.alternatives();
        self.workflow.opposites(step).iter().any(|task| readings.iter().all(|it| undoes(it, task)))
    }

    /// Names a state that seems to be the missing compensation of an applied step, but calls
    /// nothing.
    pub(super) fn stub(&self, finding: &Finding) -> Option<String> {
        if !skips_rollback(finding) && finding.kind != FindingKind::NoCompensation {
            return None;
        }
        finding.applied.iter().filter(|step| !self.is_paired(*step)).find_map(|step| {
            let step = self.name(self.workflow.caller(step));
            let is_stub = |state: &&State| {
                let (own, other) = (Name::new(&state.name), Name::new(step));
                own.undoes() && own.shared_words(&other) > 0
            };
            let states = self.workflow.definition().states.iter();
            let stub = states.filter(|it| it.line > 0 && matches!(it.kind, Kind::Pass { .. })).find(is_stub)?;
            Some(format!(
                "`{}` is not a Task state, so it undoes nothing. If it is meant to undo `{step}`, make it one",
                stub.name
            ))
        })
    }

    /// Returns the question to settle first, if the remedy would lead to a task that is only
    /// guessed to undo a step.
    pub(super) fn open_compensation(&self, finding: &Finding) -> Option<String> {
        let mut unpaired =
            finding.applied.iter().filter(|step| skips_rollback(finding) && !self.is_paired(*step));
        let pair =
            unpaired.find_map(|step| Some([self.workflow.opposites(step).iter().next()?, step]))?;
        let [task, step] = pair.map(|it| self.name(self.workflow.caller(it)));
        Some(format!(
            "The definition does not show whether `{task}` undoes `{step}`, and a rollback through the wrong task \
             would corrupt data. Answer the open questions or declare its role in the assumptions, and check again"
        ))
    }

    /// Returns the remedy for a compensation that reads the result of the step that has failed, as
    /// the facts say.
    pub(super) fn missing_result(&self, finding: &Finding, facts: &[DataFact]) -> Option<String> {
        if !is_mishandled(finding) {
            return None;
        }

        let state = finding.state?;
        let task = self.workflow.callee(state).filter(|it| finding.applied.contains(*it))?;
        let (step, undoing) = (self.name(state), self.workflow.opposites(task));
        let mut names = undoing.iter().map(|it| self.name(self.workflow.caller(it)));
        let compensation = names.find(|it| facts.contains(&DataFact::reads_result(it, step)))?;
        Some(format!(
            "Pass `{compensation}` an id that exists before `{step}` runs, such as the execution's name, \
             and send `{step}` the same id. It now reads the step's result, but a failed step leaves none"
        ))
    }

    /// Names the answers that decide whether the errors of a finding may lead to the step's
    /// compensation.
    pub(super) fn open_refusals(&self, finding: &Finding) -> Option<String> {
        if !is_mishandled(finding) {
            return None;
        }

        let state = finding.state?;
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
