//! The edges that leave a state.

use alloc::vec::Vec;

use super::{Attempts, Cost, Edge, Search, State};
use crate::{Interruption, Move, TaskId};

impl Search {
    /// Adds the edges from a new node to the frontier.
    pub(super) fn expand(&mut self, parent: u32, state: &State, cost: Cost) {
        let mut retried = Vec::new();
        for (next, cost) in self.moves(state, cost) {
            if let Some(counter) = self.counter(state, next) {
                let edge = Edge { parent, next, attempts: Attempts::Remaining };
                self.push(edge, cost.after(counter.remaining()));
                if retried.contains(&counter) {
                    continue;
                }
                retried.push(counter);
            }
            self.push(Edge { parent, next, attempts: Attempts::One }, cost);
        }

        for (next, cost) in self.outages(state, cost) {
            self.push(Edge { parent, next, attempts: Attempts::Outage }, cost);
        }
    }

    fn push(&mut self, edge: Edge, cost: Cost) {
        self.bytes += 2 * size_of::<Edge>() as u64;
        self.frontier.entry(cost).or_default().push_back(edge);
    }

    /// Returns whether the bounds allow the failure of another forward task.
    fn may_fail_forward(&self, state: &State) -> bool {
        let further = state.system.execution.further_failures(&self.workflow);
        self.bounds.steps > 0 && state.failed_steps < self.bounds.steps.saturating_add(further)
    }

    /// Counts a failed attempt against the bounds.
    pub(super) fn count_failure(&self, state: &mut State, task: TaskId) {
        if !self.workflow.is_forward(task) {
            state.failed_compensations += 1;
        } else if state.failing.insert(task) {
            state.failed_steps += 1;
        }
    }

    /// Returns the possible moves, and the cost of the run after each.
    fn moves(&self, state: &State, cost: Cost) -> Vec<(Move, Cost)> {
        let (workflow, system) = (&self.workflow, &state.system);
        // A choice commutes with the moves of other lanes, so it is made first.
        if let Some((state, branches)) = system.execution.choice() {
            let choose = |&branch| {
                let next = Move::Choose { state, branch };
                let choices = cost.choices.saturating_add((!workflow.is_usual(next)).into());
                (next, Cost { choices, ..cost })
            };
            let possible = branches.iter().filter(|it| system.may_choose(workflow, **it));
            return possible.map(choose).collect();
        }

        let one_more = Cost { failures: cost.failures.saturating_add(1), ..cost };
        let mut moves = Vec::new();
        for task in system.pending(workflow).iter() {
            moves.push((Move::Finish { task, failure: None }, cost));

            let is_allowed = if workflow.is_forward(task) {
                self.may_fail_forward(state)
            } else {
                state.failed_compensations < self.bounds.compensations
            };
            let cost = match (state.failing.contains(task), is_allowed) {
                (true, _) => cost,
                (false, true) => one_more,
                (false, false) => continue,
            };

            let cost = cost.after(1);
            let failures = (0..=u8::MAX).zip(&workflow.task(task).failures);
            let possible =
                failures.filter(|(_, failure)| system.may_fail(workflow, task, failure.kind));
            moves.extend(
                possible.map(|(index, _)| (Move::Finish { task, failure: Some(index) }, cost)),
            );
        }

        // The crash of a plain function always leaves it half done, so it is reported once instead
        // of searched.
        let possible = |it: &Interruption| {
            system.execution.may_interrupt(workflow, *it) && !workflow.is_crash(*it)
        };
        let interruptions = Interruption::ALL.into_iter().filter(possible);
        moves.extend(interruptions.map(|it| (Move::Interrupt(it), one_more)));
        moves
    }
}
