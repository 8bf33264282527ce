//! A renaming of the states, tasks and lanes of a workflow that leaves its definition unchanged.

use alloc::vec::Vec;

use crate::{Kind, Lane, Move, Role, StateId, TaskId, TaskSet, Workflow};

/// An automorphism of a definition. Names, lines and services do not affect a run, so they may
/// differ.
pub(crate) struct Permutation {
    states: Vec<StateId>,
    tasks: Vec<TaskId>,
    /// For each state, the index of each lane in the image of that state.
    lanes: Vec<Vec<u8>>,
}

impl Permutation {
    /// Returns the permutation with these distinct images of the states, if it maps the definition
    /// to itself.
    pub(crate) fn new(workflow: &Workflow, states: Vec<StateId>) -> Option<Self> {
        let image = |state: StateId| states[usize::from(state.0)];
        let tasks = workflow.task_ids().map(|it| workflow.callee(image(workflow.caller(it))));
        let lanes = workflow.state_ids().map(|state| {
            let others = workflow.state(image(state)).kind.lanes();
            let index = |lane: &Lane| {
                let mut matches =
                    (0..=u8::MAX).zip(others).filter(|(_, it)| it.start == image(lane.start));
                let (index, _) = matches.next()?;
                matches.next().is_none().then_some(index)
            };
            workflow.state(state).kind.lanes().iter().map(index).collect()
        });
        let permutation = Self {
            tasks: tasks.collect::<Option<_>>()?,
            lanes: lanes.collect::<Option<_>>()?,
            states,
        };

        let definition = workflow.definition();
        let handlers = [definition.deadline, definition.cancellation].map(|it| it?.handler);
        let mut entries = handlers.into_iter().flatten().chain([definition.start]);
        (entries.all(|it| permutation.state(it) == it)
            && workflow.task_ids().all(|it| permutation.preserves_task(workflow, it))
            && workflow.state_ids().all(|it| permutation.preserves_state(workflow, it)))
        .then_some(permutation)
    }

    fn preserves_task(&self, workflow: &Workflow, id: TaskId) -> bool {
        let other = workflow.task(self.task(id));
        let mut task = workflow.task(id).clone();
        task.name.clone_from(&other.name);
        task.service.clone_from(&other.service);
        match (&mut task.role, &other.role) {
            (Role::Step { compensation: Some(state), .. }, _) => *state = self.state(*state),
            // The steps are compared below, in any order.
            (Role::Compensation(steps), Role::Compensation(others)) => steps.clone_from(others),
            _ => {}
        }
        task == *other && self.set(workflow.opposites(id)) == workflow.opposites(self.task(id))
    }

    fn preserves_state(&self, workflow: &Workflow, id: StateId) -> bool {
        let other = &workflow.state(self.state(id)).kind;
        let mut kind = workflow.state(id).kind.clone();
        let rename = |state: &mut StateId| *state = self.state(*state);
        if let Kind::Task { catch, next, .. }
        | Kind::Parallel { catch, next, .. }
        | Kind::Compensate { catch, next, .. } = &mut kind
        {
            catch.iter_mut().map(|it| &mut it.next).chain(next).for_each(rename);
        }

        match &mut kind {
            Kind::Task { task, .. } => *task = self.task(*task),
            Kind::Pass { next } => next.iter_mut().for_each(rename),
            Kind::Choice { branches } => {
                for branch in branches {
                    rename(&mut branch.next);
                    if let Some(guard) = &mut branch.guard {
                        guard.task = self.task(guard.task);
                    }
                }
            }
            Kind::Parallel { lanes, .. } => {
                for lane in &mut *lanes {
                    rename(&mut lane.start);
                    lane.after = lane.after.iter().map(|it| self.lane(id, *it)).collect();
                    lane.after.sort_unstable();
                }
                lanes.sort_by_key(|lane| other.lanes().iter().position(|it| it == lane));
            }
            Kind::Compensate { .. } | Kind::Fail { .. } => {}
        }
        kind == *other
    }

    pub(crate) fn state(&self, state: StateId) -> StateId {
        self.states[usize::from(state.0)]
    }

    #[inline]
    pub(crate) fn task(&self, task: TaskId) -> TaskId {
        self.tasks[usize::from(task.0)]
    }

    pub(crate) fn lane(&self, state: StateId, lane: u8) -> u8 {
        self.lanes[usize::from(state.0)][usize::from(lane)]
    }

    pub(crate) fn set(&self, tasks: TaskSet) -> TaskSet {
        tasks.map(|it| self.task(it))
    }

    pub(crate) fn apply(&self, next: Move) -> Move {
        match next {
            Move::Finish { task, failure } => Move::Finish { task: self.task(task), failure },
            Move::Choose { state, branch } => Move::Choose { state: self.state(state), branch },
            Move::Interrupt(_) => next,
        }
    }
}
