//! Queries on a workflow that the written advice needs.

use std::collections::BTreeSet;

use coordinator_workflow::{Kind, Role, StateId, TaskId, TaskSet, Workflow};

use crate::{
    AssumptionRow,
    encoding::source_name,
    flow::{exits, onward, reach, starts},
};

pub(super) struct Graph<'a> {
    pub(super) workflow: &'a Workflow,
    pub(super) rows: &'a [AssumptionRow],
}

impl Graph<'_> {
    pub(super) fn kind(&self, state: StateId) -> &Kind {
        &self.workflow.state(state).kind
    }

    fn ids(&self) -> impl Iterator<Item = StateId> {
        (0..).map(StateId).take(self.workflow.definition().states.len())
    }

    pub(super) fn name(&self, state: StateId) -> &str {
        source_name(self.workflow, state)
    }

    pub(super) fn list(&self, tasks: TaskSet) -> String {
        self.sequence(tasks.iter())
    }

    pub(super) fn sequence(&self, tasks: impl Iterator<Item = TaskId>) -> String {
        let mut names: Vec<String> = Vec::new();
        for name in tasks.map(|it| format!("`{}`", self.name(self.workflow.caller(it)))) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        names.join(", ")
    }

    pub(super) fn reach(
        &self,
        start: Vec<StateId>,
        edges: impl Fn(&Kind) -> Vec<StateId>,
    ) -> BTreeSet<StateId> {
        reach(self.workflow, start, edges)
    }

    /// Returns the states of the lanes of a state, but not the states nested in those.
    fn members(&self, state: StateId) -> BTreeSet<StateId> {
        self.reach(starts(self.kind(state)), exits)
    }

    pub(super) fn parent(&self, state: StateId) -> Option<StateId> {
        self.ids().find(|it| self.members(*it).contains(&state))
    }

    pub(super) fn outermost(&self, state: StateId) -> StateId {
        std::iter::successors(Some(state), |it| self.parent(*it)).last().unwrap_or(state)
    }

    /// Returns the steps that can be in effect while a top-level state is in progress.
    pub(super) fn exposed(&self, state: StateId) -> TaskSet {
        let is_exposed = |step: &TaskId| {
            let own = self.outermost(self.workflow.caller(*step));
            self.reach(vec![own], Kind::successors).contains(&state)
        };
        let steps = self.workflow.steps().iter();
        steps.filter(|it| !self.workflow.opposites(*it).is_empty()).filter(is_exposed).collect()
    }

    /// Returns the steps that every path from a state undoes, unless a task fails. Returns `None`
    /// if a step can run.
    fn undone(&self, start: StateId) -> Option<TaskSet> {
        let reached = self.reach(vec![start], onward);
        let mut tasks = reached.iter().filter_map(|it| self.workflow.callee(*it));
        if tasks.any(|task| self.workflow.is_forward(task) && self.workflow.steps().contains(task))
        {
            return None;
        }

        let (mut undone, mut seen, mut pending) = (TaskSet::EMPTY, BTreeSet::new(), vec![start]);
        while let Some(state) = pending.pop() {
            // The states after a choice may not run.
            if seen.insert(state) && !matches!(self.kind(state), Kind::Choice { .. }) {
                let task = self.workflow.callee(state);
                let role = task.map(|it| &self.workflow.task(it).role);
                if let Some(Role::Compensation(steps)) = role {
                    undone = undone | steps.iter().copied().collect();
                }
                pending.extend(onward(self.kind(state)));
            }
        }
        Some(undone)
    }

    /// Returns the top-level state that starts the shortest rollback of some steps that leaves
    /// `spared` alone.
    pub(super) fn rollback(&self, steps: TaskSet, spared: TaskSet) -> Option<StateId> {
        let top = self.reach(vec![self.workflow.definition().start], exits);
        let acts = |it: &StateId| match self.kind(*it) {
            Kind::Task { task, .. } => !self.workflow.is_forward(*task),
            kind => !kind.lanes().is_empty(),
        };

        let covering = top.into_iter().filter(acts).filter_map(|state| {
            let undone = self.undone(state).filter(|it| {
                !it.is_empty() && (steps - *it).is_empty() && (spared & *it).is_empty()
            })?;
            Some((undone.len(), self.reach(vec![state], Kind::successors).len(), state))
        });
        covering.min().map(|(_, _, state)| state)
    }
}
