//! Describes what a user would break by following the advice for a finding and changing nothing
//! else.

use coordinator_workflow::{Finding, FindingKind, Kind, StateId, TaskId};

use super::graph::Graph;
use crate::{data_fact::DataFact, encoding::origin};

const GUARD: &str =
    "for example with a condition on a marker that the step sets and the compensation removes";

impl Graph<'_> {
    /// Returns the changes that must come before the usual remedy for a finding.
    pub(super) fn cautions(&self, finding: &Finding, facts: &[DataFact]) -> Vec<String> {
        use FindingKind as K;
        let Some(state) = finding.state else { return Vec::new() };
        match finding.kind {
            K::FailedCompensation => self.repetition(state).into_iter().collect(),
            K::UncaughtError
            | K::SkippedCompensation
            | K::IgnoredFailure
            | K::UncompensatedBranch
            | K::LostInput => self
                .misdirection(finding, state)
                .into_iter()
                .chain(self.guess(finding))
                .chain(self.absent_input(finding, state, facts))
                .collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the name of a task if it is not idempotent.
    fn unrepeatable(&self, task: TaskId) -> Option<&str> {
        (self.workflow.task(task).idempotent == Some(false))
            .then(|| self.name(self.workflow.caller(task)))
    }

    /// Warns of a rollback through a task whose role is a guess.
    fn guess(&self, finding: &Finding) -> Option<String> {
        let tasks = finding.applied.iter().flat_map(|it| self.workflow.opposites(it).iter());
        let mut names = tasks.map(|it| self.name(self.workflow.caller(it)));
        let name =
            names.find(|name| self.rows.iter().any(|it| it.task == *name && it.is_uncertain()))?;
        Some(format!(
            "The role of `{name}` is uncertain. If it is not a compensation, keep it out of the rollback"
        ))
    }

    fn repetition(&self, state: StateId) -> Option<String> {
        let name = self.unrepeatable(self.workflow.callee(state)?)?;
        Some(format!(
            "First make `{name}` idempotent, {GUARD}. Otherwise a retry can apply it twice"
        ))
    }

    fn misdirection(&self, finding: &Finding, state: StateId) -> Option<String> {
        let step = self.workflow.callee(state).filter(|it| finding.applied.contains(*it))?;
        // Appending to a list, such as a history, does not give anything back.
        let gives_back = |task: &TaskId| {
            let caller = self.workflow.caller(*task);
            let mut rows = self.rows.iter().filter(|row| row.task == self.name(caller));
            origin(self.workflow, caller).accumulates
                || rows.any(|row| row.assumption.idempotent == Some(false))
        };

        let undoing = self.workflow.opposites(step);
        let name = undoing.iter().filter(gives_back).find_map(|task| self.unrepeatable(task))?;
        Some(format!(
            "First make `{name}` change nothing unless `{}` took effect, {GUARD}. \
             Otherwise it also runs after an error without an effect, such as throttling, and corrupts the data",
            self.name(state)
        ))
    }

    /// Warns of a compensation that reads the result of the state that fails, or of a later one.
    fn absent_input(
        &self,
        finding: &Finding,
        state: StateId,
        facts: &[DataFact],
    ) -> Option<String> {
        let unfinished = self.reach(vec![state, self.outermost(state)], Kind::successors);
        finding.applied.iter().find_map(|step| {
            self.workflow.opposites(step).iter().find_map(|task| {
                let name = self.name(self.workflow.caller(task));
                let path = unfinished.iter().find_map(|it| late_read(facts, name, self.name(*it)))?;
                Some(format!(
                    "First pass `{name}` an id from the execution's input. It reads {path}, which does not exist \
                     at this point, so leading to it would fail the execution without a rollback"
                ))
            })
        })
    }
}

/// Returns the path at which a compensation reads the result of a task after its step.
fn late_read<'a>(facts: &'a [DataFact], reader: &str, writer: &str) -> Option<&'a str> {
    facts.iter().find_map(|fact| match fact {
        DataFact::ReadsLate { compensation, task, path }
            if compensation == reader && task == writer =>
        {
            Some(&**path)
        }
        _ => None,
    })
}
