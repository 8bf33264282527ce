//! Translates a state machine into a workflow.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{
    self as model, Branch, Catcher, Definition, Errors, Guard, Kind, Role, Scope, StateId, TaskId,
    Workflow,
};

use super::{
    Body, Chart, State, Task, TaskType,
    choices::{self, Correlation},
    failures::{self, Behaviour},
    roles::{self, Rows},
};
use crate::{
    Error, TaskRole,
    encoding::{FAILED_STATUS, SeataEnding, UNKNOWN_STATUS, starved_name},
    names::Name,
    privacy::Lowered,
};

struct Builder<'a> {
    /// The origins of the tasks of loops.
    origins: BTreeMap<TaskId, model::Origin>,
    chart: &'a Chart,
    rows: &'a Rows,
    /// The choices and targets that give up.
    abandoned: &'a BTreeSet<(usize, usize)>,
    /// The choices that lead a refusal to a fallback.
    replacing: &'a BTreeSet<usize>,
    /// The steps that cannot be compensated after an exception, which leaves no `Output`.
    blind: &'a BTreeSet<usize>,
    /// The states that routing can reach, and the ids that enter them.
    entries: BTreeMap<usize, StateId>,
    /// The tasks of each of those states. A loop has one for each item.
    calls: BTreeMap<usize, Vec<TaskId>>,
    correlations: BTreeMap<usize, Correlation>,
    /// The states on the successful paths.
    forward: BTreeSet<usize>,
    /// The states that run only after a rollback.
    rolled_back: BTreeSet<usize>,
    tasks: BTreeMap<TaskId, model::Task>,
    task_count: usize,
    endings: BTreeMap<SeataEnding, StateId>,
    states: Vec<model::State>,
}

pub(super) fn definition(
    name: &str,
    chart: &Chart,
    rows: &Rows,
    (abandoned, replacing): (&BTreeSet<(usize, usize)>, &BTreeSet<usize>),
    blind: &BTreeSet<usize>,
) -> Result<Lowered, Error> {
    let routed = chart.routed();
    let placeholder = |it: &usize| {
        let State { name, line, .. } = &chart.states[*it];
        model::State { name: name.clone(), line: *line, kind: Kind::Pass { next: None } }
    };
    let mut builder = Builder {
        origins: BTreeMap::new(),
        entries: routed.iter().copied().zip((0..).map(StateId)).collect(),
        calls: BTreeMap::new(),
        correlations: BTreeMap::new(),
        forward: roles::forward(chart, &routed),
        rolled_back: roles::rolled_back(chart, rows),
        tasks: BTreeMap::new(),
        task_count: 0,
        endings: BTreeMap::new(),
        states: routed.iter().map(placeholder).collect(),
        chart,
        rows,
        abandoned,
        replacing,
        blind,
    };

    for &index in &routed {
        let Some(task) = chart.states[index].task() else { continue };
        let ids =
            (0..=usize::from(task.is_loop)).map(|_| builder.task_id()).collect::<Result<_, _>>()?;
        builder.calls.insert(index, ids);
    }

    // A guard can test only a step.
    builder.correlations = choices::correlations(chart, &routed);
    builder.correlations.retain(|_, it| rows[&it.task].assumption.role.is_step());

    for &index in &routed {
        builder.state(index)?;
    }

    let Builder { tasks, states, origins, .. } = builder;
    let tasks = tasks.into_values().collect();
    let definition = Definition {
        name: name.into(),
        tasks,
        states,
        start: StateId(0),
        deadline: None,
        cancellation: None,
    };
    Ok(crate::import::with_task_origins(definition, |task| origins.get(&task).cloned()))
}

impl<'a> Builder<'a> {
    fn task_id(&mut self) -> Result<TaskId, Error> {
        let index = self.task_count;
        self.task_count += 1;
        match u8::try_from(index) {
            Ok(id) if index < Workflow::MAX_TASKS => Ok(TaskId(id)),
            _ => Err(too_large(Workflow::MAX_TASKS, "tasks")),
        }
    }

    fn add(&mut self, name: &str, line: u32, kind: Kind) -> Result<StateId, Error> {
        let index = self.states.len();
        self.states.push(model::State { name: name.into(), line, kind });
        match u16::try_from(index) {
            Ok(id) if index < Workflow::MAX_STATES => Ok(StateId(id)),
            _ => Err(too_large(Workflow::MAX_STATES, "states")),
        }
    }

    /// Returns the state for an ending, and adds it on first use.
    fn failure(&mut self, ending: SeataEnding) -> Result<StateId, Error> {
        if let Some(id) = self.endings.get(&ending) {
            return Ok(*id);
        }

        let id = self.add(ending.error(), 0, Kind::Fail { error: ending.error().into() })?;
        self.endings.insert(ending, id);
        Ok(id)
    }

    /// Returns the target of a transition. An execution that ends after a rollback has not
    /// completed the saga.
    fn follow(&mut self, index: usize, next: Option<usize>) -> Result<Option<StateId>, Error> {
        let ends = next.is_none_or(|it| matches!(self.chart.states[it].body, Body::Succeed));
        if ends && self.rolled_back.contains(&index) {
            return self.failure(SeataEnding::RolledBack).map(Some);
        }
        if next.is_some_and(|it| self.abandoned.contains(&(index, it))) {
            return self.failure(SeataEnding::GaveUp).map(Some);
        }
        Ok(next.map(|it| self.entries[&it]))
    }

    fn state(&mut self, index: usize) -> Result<(), Error> {
        let state = &self.chart.states[index];
        let (name, kind) = match &state.body {
            Body::Task(task) => self.task(index, task)?,
            Body::Choice { .. } => (state.name.clone(), self.choice(index, false)?),
            Body::Trigger => self.trigger(state)?,
            Body::Succeed => (state.name.clone(), Kind::Pass { next: None }),
            Body::Fail => (state.name.clone(), Kind::Fail { error: state.name.clone() }),
        };
        self.states[usize::from(self.entries[&index].0)] =
            model::State { name, line: state.line, kind };
        Ok(())
    }

    /// Adds a task for each item, and returns the name and kind of the first one's state.
    fn task(&mut self, index: usize, task: &Task) -> Result<(String, Kind), Error> {
        let (state, assumption) = (&self.chart.states[index], &self.rows[&index].assumption);
        let behaviour = failures::behaviour(task, &assumption.refusals);
        let recovery = (self.chart.recovers_forward && self.forward.contains(&index))
            .then(|| failures::forward_recovery(task, &behaviour, self.follows_update(index)));
        let Behaviour { mut failures, mut retry, caught, .. } = behaviour;
        retry.splice(..0, recovery);

        let catch = self.catchers(index, task, caught, &mut failures)?;

        let mut next = self.follow(index, state.next)?;
        let is_check = assumption.role == TaskRole::NoEffect
            && self.forward.contains(&index)
            && !Name::new(if task.method.is_empty() { &state.name } else { &task.method })
                .only_reports();
        // The items are added last to first, because the state of each one leads to the next.
        for (item, id) in self.calls[&index].clone().into_iter().enumerate().rev() {
            let suffix = if task.is_loop { format!("[{}]", item + 1) } else { String::new() };
            let name = format!("{}{suffix}", state.name);
            if task.is_loop {
                self.origins.insert(id, model::Origin::new(&state.name, u32::try_from(item + 1)));
            }
            let role = match assumption.role {
                TaskRole::NoEffect => Role::NoEffect,
                TaskRole::Handover => Role::Handover,
                TaskRole::Compensation => Role::Compensation(self.tasks_named(&assumption.undoes)),
                role @ (TaskRole::Step | TaskRole::Pivot | TaskRole::Optional) => Role::Step {
                    pivot: role == TaskRole::Pivot,
                    optional: role == TaskRole::Optional,
                    compensation: self.compensation(index, id, &suffix)?,
                },
            };

            let (service, idempotent, failures) =
                (task.service.clone(), assumption.idempotent, failures.clone());
            self.tasks.insert(
                id,
                model::Task {
                    name: name.clone(),
                    service,
                    role,
                    idempotent,
                    failures,
                    is_check,
                    interruptible: false,
                },
            );

            let kind = Kind::Task { task: id, retry: retry.clone(), catch: catch.clone(), next };
            if item == 0 {
                return Ok((name, kind));
            }
            next = Some(self.add(&name, state.line, kind)?);
        }
        unreachable!("every task has a first item")
    }

    /// Returns the catchers of a task, given the errors that each rule of its `Catch` takes, and
    /// adapts its failures to them.
    fn catchers(
        &mut self,
        index: usize,
        task: &Task,
        caught: Vec<Vec<String>>,
        failures: &mut [model::Failure],
    ) -> Result<Vec<Catcher>, Error> {
        let mut catch = Vec::new();
        for (errors, (_, handler)) in
            caught.into_iter().zip(&task.catch).filter(|it| !it.0.is_empty())
        {
            let (errors, mut next) = (Errors::Only(errors), self.entries[handler]);
            if let Some(undo) = self.blind_compensation(index, *handler) {
                // A compensation without its input undoes nothing, as if the trigger skipped it.
                for failure in &mut *failures {
                    failure.clears |= failure.error.as_ref().is_some_and(|it| errors.contains(it));
                }
                next = self.add(&starved_name(undo), 0, Kind::Pass { next: Some(next) })?;
            }
            catch.push(Catcher { errors, next });
        }
        if let Some(next) =
            self.chart.states[index].next.and_then(|choice| self.unknown_route(choice))
        {
            let unknown = failures.iter_mut().filter(|it| it.error.is_none() && !it.clears);
            unknown.for_each(|it| it.error = Some(UNKNOWN_STATUS.into()));
            let errors = Errors::Only(vec![UNKNOWN_STATUS.into()]);
            catch.push(Catcher { errors, next: self.entries[&next] });
        }

        // A step is a fallback only if no path without an error leads to it.
        if let Some(choice) = self.chart.states[index].next.filter(|it| self.replacing.contains(it))
        {
            let refusals = failures.iter_mut().filter(|it| it.error.is_none() && it.clears);
            refusals.for_each(|it| it.error = Some(FAILED_STATUS.into()));
            let (state, kind) = (&self.chart.states[choice], self.choice(choice, true)?);
            let next = self.add(&state.name, state.line, kind)?;
            catch.push(Catcher { errors: Errors::Only(vec![FAILED_STATUS.into()]), next });
        }
        Ok(catch)
    }

    /// Returns whether an update has been called without an exception on every route to a state.
    fn follows_update(&self, index: usize) -> bool {
        let before = self.chart.reach([self.chart.start], |state| {
            let is_update = |it: &Task| it.is_update() && it.kind == TaskType::Service;
            let onward =
                if state.task().is_some_and(is_update) { Vec::new() } else { state.successors() };
            onward.into_iter().chain(state.handlers()).collect()
        });
        !before.contains(&index)
    }

    /// Returns the name of the compensation that lacks its input when a step's handler rolls back.
    fn blind_compensation(&self, step: usize, handler: usize) -> Option<&'a str> {
        let states = &self.chart.states;
        let undo = states[*self.blind.get(&step)?].task()?.compensation?;
        let later = self.chart.reach([handler], State::successors);
        later
            .iter()
            .any(|it| matches!(states[*it].body, Body::Trigger))
            .then_some(&states[undo].name)
    }

    fn tasks_named(&self, names: &[String]) -> Vec<TaskId> {
        let matching =
            self.calls.iter().filter(|(state, _)| names.contains(&self.chart.states[**state].name));
        matching.flat_map(|(_, tasks)| tasks).copied().collect()
    }

    /// Adds the task with which a trigger undoes a step. Each step gets its own, because it is
    /// undone separately.
    fn compensation(
        &mut self,
        index: usize,
        step: TaskId,
        suffix: &str,
    ) -> Result<Option<StateId>, Error> {
        let state = &self.chart.states[index];
        let Some(own) = state.task() else { return Ok(None) };

        let built_in = Task::default();
        let (name, line, task, idempotent) = match own.compensation {
            Some(other) if !self.rows[&other].assumption.undoes.contains(&state.name) => {
                return Ok(None);
            }
            Some(other) => {
                let (row, task) = (&self.rows[&other], self.chart.states[other].task());
                let is_shared =
                    row.assumption.undoes.len() > 1 || self.entries.contains_key(&other);
                let name = if is_shared {
                    format!("{} for {}", row.task, state.name)
                } else {
                    row.task.clone()
                };
                (name, row.line, task.unwrap_or(&built_in), row.assumption.idempotent)
            }
            None if own.kind == TaskType::SubMachine => {
                (format!("Rollback of {}", state.name), state.line, &built_in, Some(true))
            }
            None => return Ok(None),
        };

        let Behaviour { failures, retry, swallowed, .. } =
            failures::of_compensation(task, self.chart.is_persistent);
        let id = self.task_id()?;
        if let Some(items) = self.origins.get(&step).map(|it| it.items.clone()) {
            self.origins.insert(id, model::Origin::new(&name, items));
        }

        let (name, role) = (name + suffix, Role::Compensation(vec![step]));
        let mut catch = Vec::new();
        if !swallowed.is_empty() {
            let next = self.add("Status SU", 0, Kind::Pass { next: None })?;
            catch.push(Catcher { errors: Errors::Only(swallowed), next });
        }
        let state = self.add(&name, line, Kind::Task { task: id, retry, catch, next: None })?;
        let service = own.service.clone();
        self.tasks.insert(
            id,
            model::Task {
                name,
                service,
                role,
                idempotent,
                failures,
                interruptible: false,
                is_check: false,
            },
        );
        Ok(Some(state))
    }

    /// Returns the state that a choice reaches only if the preceding task has the status `UN`. This
    /// route needs a catcher, because a guard cannot tell `UN` from a success.
    fn unknown_route(&self, choice: usize) -> Option<usize> {
        let Correlation { task, succeeded, unknown, .. } = self.correlations.get(&choice)?;
        let is_separate = unknown.len() == 1 && unknown.is_disjoint(succeeded);
        if !is_separate || self.chart.states[*task].next != Some(choice) {
            return None;
        }

        let branch = unknown.first()?;
        self.chart.states[choice].successors().get(*branch).copied()
    }

    /// Translates a choice. One that leads to a fallback has a copy for the refusal of its step,
    /// which `is_refused` selects.
    fn choice(&mut self, index: usize, is_refused: bool) -> Result<Kind, Error> {
        let has_default =
            matches!(self.chart.states[index].body, Body::Choice { default: Some(_), .. });
        let targets = self.chart.states[index].successors().into_iter().map(Some);
        let is_routed = self.unknown_route(index).is_some();

        let mut branches = Vec::new();
        for (branch, target) in targets.chain((!has_default).then_some(None)).enumerate() {
            let mut guard = None;
            if let Some(Correlation { task, succeeded, failed, unknown }) =
                self.correlations.get(&index)
            {
                let started =
                    succeeded.contains(&branch) || (!is_routed && unknown.contains(&branch));
                match (started, failed.contains(&branch)) {
                    (started, failed) if self.replacing.contains(&index) => {
                        let is_possible = if is_refused { failed } else { started };
                        if !is_possible {
                            continue;
                        }
                    }
                    (false, false) => continue,
                    (true, true) => {}
                    _ => guard = Some(Guard { task: self.calls[task][0], started }),
                }
            }

            let next = match target.map(|it| self.follow(index, Some(it))).transpose()?.flatten() {
                Some(next) => next,
                None => self.failure(SeataEnding::NoChoice)?,
            };
            branches.push(Branch { next, guard });
        }
        Ok(Kind::Choice { branches })
    }

    /// Translates a trigger, which compensates nothing if any update that may have taken effect has
    /// no compensation (`CompensationHolder`).
    fn trigger(&mut self, state: &State) -> Result<(String, Kind), Error> {
        let next = self.after_trigger(state)?;
        let mut current = (
            state.name.clone(),
            Kind::Compensate { scope: Scope::Started, catch: Vec::new(), next: Some(next) },
        );

        for (index, ids) in self.calls.clone() {
            let is_blocking = |it: &Task| {
                it.is_for_update && it.compensation.is_none() && it.kind != TaskType::SubMachine
            };
            let step = &self.chart.states[index];
            if !step.task().is_some_and(is_blocking) || !self.rows[&index].assumption.role.is_step()
            {
                continue;
            }

            for task in ids {
                let targets = [
                    (self.add(&current.0, state.line, current.1)?, false),
                    (self.failure(SeataEnding::NoCompensation)?, true),
                ];
                let branches = targets
                    .map(|(next, started)| Branch { next, guard: Some(Guard { task, started }) });
                current =
                    (format!("Has {} run?", step.name), Kind::Choice { branches: branches.into() });
            }
        }
        Ok(current)
    }

    /// Returns the state after a rollback. The engine skips a trigger's `Next` if there was nothing
    /// to compensate, or if the server resumed the rollback, so the tasks after it may or may not
    /// run.
    fn after_trigger(&mut self, trigger: &State) -> Result<StateId, Error> {
        let Some(next) = trigger.next else { return self.failure(SeataEnding::RolledBack) };
        match self.chart.states[next].body {
            Body::Fail => Ok(self.entries[&next]),
            Body::Succeed => self.failure(SeataEnding::RolledBack),
            _ => {
                let branches = [self.entries[&next], self.failure(SeataEnding::RolledBack)?]
                    .map(|next| Branch { next, guard: None });
                self.add(
                    &format!("After {}", trigger.name),
                    trigger.line,
                    Kind::Choice { branches: branches.into() },
                )
            }
        }
    }
}

fn too_large(limit: usize, things: &str) -> Error {
    Error::new(0, 0, format!("the workflow has more than {limit} {things}: check a part of it"))
}
