//! The effects that services hold, and the test for a half-done saga.

use serde::{Deserialize, Serialize};

use crate::{Role, TaskId, TaskSet, Workflow, permutation::Permutation};

/// The tasks that are in effect. A step and its compensations cancel each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ledger(TaskSet);

/// The result of executing a task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// A step took effect.
    Applied,
    /// A compensation undid these steps, which may be none.
    Undid(TaskSet),
    /// The step or compensation was already in effect.
    Repeated,
    /// A person was asked to take over.
    HandedOver,
    /// The task has no effect.
    None,
}

/// The effects that contradict the outcome of a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HalfDone {
    /// The steps that are in effect: all of them if some are missing, and otherwise those that
    /// should not be.
    pub applied: TaskSet,
    /// The steps that a completed saga lacks. Empty if the saga did not complete.
    pub missing: TaskSet,
}

/// The effects that a completed saga must have and must not have.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Completion {
    /// The steps that must be in effect.
    pub required: TaskSet,
    /// The steps that must not be, because a fallback has taken their place.
    pub replaced: TaskSet,
}

impl HalfDone {
    /// Compares the applied steps with the saga's completion, or with `None` if it did not
    /// complete.
    pub fn of(applied: TaskSet, completion: Option<Completion>) -> Option<Self> {
        let (unwanted, missing) = completion
            .map_or((applied, TaskSet::EMPTY), |it| (applied & it.replaced, it.required - applied));
        let applied = if missing.is_empty() { unwanted } else { applied };
        (!(applied | missing).is_empty()).then_some(Self { applied, missing })
    }
}

impl Ledger {
    pub(crate) fn permuted(self, by: &Permutation) -> Self {
        Self(by.set(self.0))
    }

    /// Returns whether a service can refuse a task. It cannot refuse what it has done, except in a
    /// later iteration.
    pub fn may_refuse(self, workflow: &Workflow, task: TaskId) -> bool {
        !self.0.contains(task) || workflow.flow.iterated().contains(task)
    }

    /// Returns the steps that are in effect.
    pub fn applied(self, workflow: &Workflow) -> TaskSet {
        self.0 & workflow.steps()
    }

    /// Returns whether a person has been asked to take over.
    pub fn is_handed_over(self, workflow: &Workflow) -> bool {
        !(self.0 & workflow.handovers()).is_empty()
    }

    /// Lets a task take effect.
    pub fn execute(&mut self, workflow: &Workflow, task: TaskId) -> Change {
        let role = &workflow.task(task).role;
        if *role == Role::NoEffect {
            return Change::None;
        }

        let cancelled = self.0 & workflow.opposites(task);
        self.0 = self.0 - cancelled;
        let is_new = self.0.insert(task);

        match role {
            Role::Handover => Change::HandedOver,
            _ if !is_new => Change::Repeated,
            Role::Compensation(_) => Change::Undid(cancelled),
            Role::Step { .. } | Role::NoEffect => Change::Applied,
        }
    }
}
