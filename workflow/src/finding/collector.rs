//! Attributes each half-done ending to a cause, and keeps one run for each.

mod outages;
mod variants;

use alloc::{
    collections::{BTreeMap, BTreeSet},
    string::String,
    vec::Vec,
};

use super::{Finding, FindingKind, sentence};
use crate::{
    End, Ending, HalfDone, Interruption, Run, StateId, TaskId, TaskSet, Workflow, execution::Cause,
    search::Cost, system::System,
};

/// A reference to a run in a search.
#[derive(Clone, Copy)]
pub(crate) struct Witness {
    pub(crate) node: u32,
    /// The index of the symmetry that turns the run to `node` into this run, if they differ.
    pub(crate) symmetry: Option<usize>,
    pub(crate) cost: Cost,
    pub(crate) loses_late_requests: bool,
}

/// The evidence for one finding.
pub(super) struct Evidence {
    witness: Witness,
    pub(super) cause: Option<Cause>,
    pub(super) applied: TaskSet,
    pub(super) missing: TaskSet,
    errors: BTreeSet<String>,
}

type Key = (FindingKind, Option<StateId>);

/// The findings so far. Runs must be added with the fewest failures first.
#[derive(Default)]
pub(crate) struct Collector {
    findings: BTreeMap<Key, Evidence>,
    /// The steps that each cause is known to leave applied or missing. Further failures are not blamed for them.
    explained: BTreeMap<Cause, TaskSet>,
    outages: outages::Outages,
    variants: variants::Variants,
}

impl Collector {
    /// Adds a finding about one task, such as a requirement.
    pub(crate) fn add_task(
        &mut self,
        workflow: &Workflow,
        kind: FindingKind,
        task: TaskId,
        witness: Witness,
    ) {
        self.entry((kind, Some(workflow.caller(task))), witness, None);
    }

    pub(crate) fn has(&self, workflow: &Workflow, (kind, task): (FindingKind, TaskId)) -> bool {
        self.findings.contains_key(&(kind, Some(workflow.caller(task))))
    }

    /// Adds the defects of a final state that no outage has led to.
    fn add_ending(&mut self, workflow: &Workflow, system: &System, witness: Witness) {
        for task in system.silent.iter() {
            self.add_task(workflow, FindingKind::NoTimeout, task, witness);
        }
        if system.execution.ending() == Some(Ending::Endless) {
            return self.add_endless(workflow, system, witness);
        }
        let Some(HalfDone { applied, missing }) = system.half_done(workflow) else { return };
        let causes = &system.execution.history.causes[..];
        let (cause, earlier) =
            causes.split_last().map_or((None, causes), |(last, rest)| (Some(*last), rest));
        let wrong = if missing.is_empty() { applied } else { missing };
        let mut unexplained = wrong - self.explained_by(earlier);
        if let Some(cause) = cause.filter(|_| earlier.is_empty()) {
            let known = self.explained.entry(cause).or_default();
            *known = *known | applied | missing;
        }
        let pivot =
            (workflow.pivots() & (applied | system.execution.history.started)).iter().next();
        if pivot.is_none() && missing.is_empty() {
            for step in unexplained.iter().filter(|step| workflow.opposites(*step).is_empty()) {
                let key = (FindingKind::NoCompensation, Some(workflow.caller(step)));
                self.entry(key, witness, cause).applied = TaskSet::one(step);
                unexplained.remove(step);
            }
        }
        let Some(first) = unexplained.iter().next() else { return };
        let is_declared = workflow.control().properties().declares_outcome;
        let key = match (pivot, cause) {
            (_, None) if is_declared && missing.is_empty() => {
                (FindingKind::SkippedCompensation, Some(workflow.caller(first)))
            }
            (_, None) => (FindingKind::IgnoredFailure, Some(workflow.caller(first))),
            (_, Some(Cause::Failure { task, .. })) if !missing.is_empty() => {
                (FindingKind::IgnoredFailure, Some(workflow.caller(task)))
            }
            _ if is_declared && !missing.is_empty() => {
                (FindingKind::IgnoredFailure, Some(workflow.caller(first)))
            }
            (Some(pivot), Some(cause)) => after_pivot(workflow, system, pivot, cause),
            (None, Some(cause)) => key_of(workflow, cause),
        };
        let applied = if missing.is_empty() { unexplained } else { applied };
        self.variants.add(key, witness, cause, applied, missing);
        let evidence = self.entry(key, witness, cause);
        // Of equally simple runs, the one that leaves the most steps applied shows the consequence best.
        if (evidence.applied | evidence.missing).is_empty()
            || (witness.cost <= evidence.witness.cost && applied.len() > evidence.applied.len())
        {
            (evidence.witness, evidence.cause) = (witness, cause);
            (evidence.applied, evidence.missing) = (applied, missing);
        }
        if let Some(Cause::Failure { task, failure, .. }) = cause
            && key.1 == Some(workflow.caller(task))
            && let Some(error) = &workflow.task(task).failures[usize::from(failure)].error
            && !evidence.errors.contains(error)
        {
            evidence.errors.insert(error.clone());
        }
    }

    /// Adds the defect of an execution that never ends. Code may wait for a person to whom it has handed over.
    fn add_endless(&mut self, workflow: &Workflow, system: &System, witness: Witness) {
        let key = match system.execution.end(workflow) {
            Some(End::Stuck(_)) if system.ledger.is_handed_over(workflow) => return,
            Some(End::Stuck(state)) => (FindingKind::WaitsForever, Some(*state)),
            Some(End::FailedTask(state)) => (FindingKind::FailedWorkflowTask, Some(*state)),
            _ => {
                self.entry((FindingKind::EndlessLoop, None), witness, None);
                return;
            }
        };
        let cause = system.execution.history.causes.last().copied();
        self.variants.add(key, witness, cause, system.ledger.applied(workflow), TaskSet::EMPTY);
        if !self.findings.contains_key(&key) {
            self.entry(key, witness, cause).applied = system.ledger.applied(workflow);
        }
    }

    fn explained_by(&self, causes: &[Cause]) -> TaskSet {
        let explained = causes.iter().filter_map(|cause| self.explained.get(cause));
        explained.fold(TaskSet::EMPTY, |all, steps| all | *steps)
    }

    fn entry(&mut self, key: Key, witness: Witness, cause: Option<Cause>) -> &mut Evidence {
        self.findings.entry(key).or_insert_with(|| Evidence {
            witness,
            cause,
            applied: TaskSet::EMPTY,
            missing: TaskSet::EMPTY,
            errors: BTreeSet::new(),
        })
    }

    /// Returns the defects and then the requirements, each with the fewest failures first, or else their variants.
    pub(crate) fn findings(
        &self,
        workflow: &Workflow,
        run: &dyn Fn(Witness) -> Run,
        are_variants: bool,
    ) -> Vec<Finding> {
        let finding = |((kind, state), evidence): (Key, &Evidence)| {
            let (line, handler) = match (state, evidence.cause) {
                (Some(state), Some(Cause::Failure { handler, .. })) => {
                    (workflow.state(state).line, handler)
                }
                (Some(state), _) => (workflow.state(state).line, None),
                (None, Some(Cause::Interrupt(interruption))) => {
                    (workflow.definition().interrupt(interruption).map_or(0, |it| it.line), None)
                }
                (None, _) => (0, None),
            };
            Finding {
                message: sentence::message(workflow, kind, state, evidence),
                errors: evidence.errors.iter().cloned().collect(),
                applied: evidence.applied,
                missing: evidence.missing,
                failures: evidence.witness.cost.failures,
                run: run(evidence.witness),
                kind,
                state,
                line,
                handler,
            }
        };
        let all = self.findings.iter().map(|(key, evidence)| (*key, evidence));
        let all = all.chain(self.outages(workflow, false));
        let mut findings: Vec<Finding> = if are_variants {
            let implied = self.outages(workflow, true);
            let all = all.chain(implied.clone());
            all.flat_map(|(key, shown)| self.variants.beyond(key, shown))
                .chain(implied)
                .map(finding)
                .collect()
        } else {
            all.map(finding).collect()
        };
        findings.sort_by_key(|it| (!it.kind.is_defect(), it.failures, it.line, it.kind));
        findings
    }
}

fn key_of(workflow: &Workflow, cause: Cause) -> Key {
    match cause {
        Cause::Failure { task, failure, handler } => {
            let is_error = workflow.task(task).failures[usize::from(failure)].error.is_some();
            let kind = if !workflow.is_forward(task) {
                FindingKind::FailedCompensation
            } else if is_error && handler.is_none() {
                FindingKind::UncaughtError
            } else {
                FindingKind::SkippedCompensation
            };
            (kind, Some(workflow.caller(task)))
        }
        Cause::Choice { state, .. } => (FindingKind::UncompensatedBranch, Some(state)),
        Cause::Interrupt(Interruption::Deadline) => (FindingKind::Deadline, None),
        Cause::Interrupt(Interruption::Cancellation) => (FindingKind::Cancellation, None),
    }
}

/// Attributes an ending in which the pivot may have taken effect, so that compensation is not the remedy.
fn after_pivot(workflow: &Workflow, system: &System, pivot: TaskId, cause: Cause) -> Key {
    match key_of(workflow, cause) {
        key @ (FindingKind::FailedCompensation | FindingKind::Deadline, _) => key,
        _ if !system.execution.history.succeeded.contains(pivot) => {
            (FindingKind::UnknownPivot, Some(workflow.caller(pivot)))
        }
        (_, state) => (FindingKind::FailureAfterPivot, state),
    }
}
