//! The runs in which a compensation, or another task of the rollback, fails on every attempt.
//!
//! An outage is one edge of the search, however many attempts it takes, so it adds few states. Its
//! attempts all fail alike, because only the last error decides how the execution continues.

use alloc::vec::Vec;

use super::{Cost, Search, State};
use crate::{Event, FailureKind, Move, Role, TaskId, system::Log};

/// The maximum number of attempts in an outage. Only deeply nested retries make more.
const MAX_ATTEMPTS: u16 = 2_000;

impl Search {
    /// Returns the first move of each possible outage, and the cost of the run after it.
    pub(super) fn outages(&self, state: &State, cost: Cost) -> Vec<(Move, Cost)> {
        let workflow = &self.workflow;
        let may_start = self.has_outage && state.failed_compensations < self.bounds.compensations;
        let may_be_down = |task: &TaskId| {
            !workflow.is_forward(*task)
                && workflow.task(*task).role != Role::Handover
                && state.outage.map_or(may_start, |down| down == *task)
        };

        let cost = Cost {
            failures: cost.failures.saturating_add(state.outage.is_none().into()),
            failed_attempts: cost.failed_attempts.saturating_add(2),
            ..cost
        };

        let mut moves = Vec::new();
        for task in state.system.pending(workflow).iter().filter(may_be_down) {
            let failures = (0..=u8::MAX).zip(&workflow.task(task).failures);
            let unavailable = failures.filter(|(_, it)| {
                matches!(it.kind, FailureKind::Failed | FailureKind::TimedOut) && it.error.is_some()
            });
            let attempt = |(index, _)| (Move::Finish { task, failure: Some(index) }, cost);
            moves.extend(unavailable.map(attempt));
        }
        moves
    }

    /// Repeats a failure of a task until the orchestrator stops calling it, and returns the number
    /// of attempts.
    ///
    /// Returns `None` if it never stops, or if the run is the same as one with a single failed
    /// attempt.
    pub(super) fn exhaust(
        &mut self,
        state: &mut State,
        task: TaskId,
        failure: Move,
        log: &mut Log,
    ) -> Option<u16> {
        let workflow = &self.workflow;
        state.failed_compensations += u8::from(state.outage.replace(task).is_none());

        for attempts in 1..=MAX_ATTEMPTS {
            log.events.clear();
            state.system.apply(workflow, failure, log);
            // A blocking choice comes first, and the outage then continues with another edge.
            let must_choose = workflow.control().properties().choices_block_tasks
                && state.system.execution.choice().is_some();
            if must_choose || !state.system.pending(workflow).contains(task) {
                let is_new = attempts > 1 || workflow.flow.repeatable().contains(task);
                return is_new.then_some(attempts);
            }
            if !log.events.iter().any(|it| matches!(it, Event::Retried { is_limited: true, .. })) {
                return None;
            }
        }

        self.is_truncated = true;
        None
    }
}
