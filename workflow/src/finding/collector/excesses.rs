//! Reports the steps of recorded code that are applied twice.

use super::{Collector, Witness};
use crate::{FindingKind, HalfDone, TaskSet, Workflow, execution::Cause, system::System};

impl Collector {
    /// Adds a defect for each step that exceeds its limit in a final state. The defect names the
    /// request that follows the first failed one, or else the last request.
    pub(super) fn add_excesses(&mut self, workflow: &Workflow, system: &System, witness: Witness) {
        let execution = &system.execution;
        // A saga that simply fails must leave no request applied, which is a finding of its own.
        if execution.completion(workflow).is_none() && !system.ledger.is_handed_over(workflow) {
            return;
        }

        for applied in system.excesses(workflow) {
            let failed = (applied & execution.failed()).iter().next();
            let next = failed.and_then(|failed| applied.iter().find(|it| *it > failed));
            let state = next.or_else(|| applied.iter().last()).map(|it| workflow.caller(it));
            let is_related = |it: &&Cause| {
                matches!(it, Cause::Failure { task, .. }
                    if Some(*task) == failed || !(workflow.opposites(*task) & applied).is_empty())
            };
            let causes = &execution.history.causes;
            let cause = causes.iter().rfind(is_related).or_else(|| causes.first()).copied();

            let key = (FindingKind::AppliedTwice, state);
            self.variants.add(key, witness, cause, HalfDone { applied, missing: TaskSet::EMPTY });
            if !self.findings.contains_key(&key) {
                self.entry(key, witness, cause).applied = applied;
            }
        }
    }
}
