//! A reduction that keeps the retry counts of forward tasks from multiplying the states.
//!
//! A count matters only when it reaches its limit, and repeating a failure changes nothing but the
//! count. So one edge uses up all remaining retries, and a state is dropped if it was reached
//! earlier with fewer retries.

use super::{Cost, Search, State};
use crate::{FailureKind, Move, StateId};

/// A retrier with a limit, and its count before a failure that it applies to. From one state,
/// failures with equal counters lead to the same state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Counter {
    caller: StateId,
    retrier: usize,
    count: u8,
    limit: u8,
    /// The outcome at the service, which is the same for an error and a timeout.
    outcome: FailureKind,
}

impl Counter {
    /// Returns the number of retries that are left.
    pub(super) fn remaining(self) -> u16 {
        (self.limit - self.count).into()
    }

    pub(super) fn use_up(self, state: &mut State) {
        state.system.execution.set_retries(self.caller, self.retrier, self.limit);
    }
}

impl Search {
    /// Returns the counter that a move increments, if the reduction applies to it.
    pub(super) fn counter(&self, state: &State, next: Move) -> Option<Counter> {
        self.reduced_from?;
        let Move::Finish { task, failure: Some(failure) } = next else { return None };
        let workflow = &self.workflow;
        let caller = workflow.caller(task);
        // The run to another finding should not repeat a task that is not idempotent.
        if !workflow.flow.is_forward(caller) || workflow.task(task).idempotent == Some(false) {
            return None;
        }

        let failure = &workflow.task(task).failures[usize::from(failure)];
        let outcome = match failure.kind {
            FailureKind::TimedOut => FailureKind::Failed,
            FailureKind::TimedOutAfterEffect => FailureKind::FailedAfterEffect,
            kind => kind,
        };

        let error = failure.error.as_ref()?;
        let retriers = workflow.state(caller).kind.retriers();
        let retrier = retriers.iter().position(|it| it.errors.contains(error))?;
        let limit = retriers[retrier].retries?;
        let count = state.system.execution.retries(caller, retrier);
        (count < limit).then_some(Counter { caller, retrier, count, limit, outcome })
    }

    /// Returns whether the state after a retry has already been visited with fewer retries, at a
    /// cost that is no higher even after the extra failed attempts are added.
    pub(super) fn is_dominated(&self, state: &mut State, counter: Counter, cost: Cost) -> bool {
        let Counter { caller, retrier, count, .. } = counter;
        let is_dominated = (0..=count).rev().any(|lower| {
            state.system.execution.set_retries(caller, retrier, lower);
            self.visited.get(&self.key(state)).is_some_and(|known| {
                // A state from before the reduction lacks the edges that use up its retries.
                Some(*known) >= self.reduced_from && known.after((count + 1 - lower).into()) <= cost
            })
        });
        state.system.execution.set_retries(caller, retrier, count + 1);
        is_dominated
    }
}
