//! Infers the role of each task from its place in the graph, its name and its resource.
//!
//! A wrong `NoEffect`, `Handover` or `undoes` hides defects, so each needs evidence. A wrong `Step` only adds findings.

use std::collections::BTreeMap;

use super::{
    choices,
    errors::Rules,
    pairing::Steps,
    syntax::{Body, Pattern, StateMachine, States, Task},
};
use crate::{
    Assumption, AssumptionRow, Error, TaskRole,
    error::{quoted, suggestion},
    names::Name,
};

/// Returns the saved assumption about a task.
type Saved<'a> = dyn Fn(&str) -> Option<&'a Assumption> + 'a;

/// The roles of the tasks of a state machine.
pub(super) struct Roles {
    /// The assumption about each task state.
    pub(super) rows: BTreeMap<usize, AssumptionRow>,
    /// The states on the paths on which the saga succeeds.
    pub(super) forward: States,
    /// Whether the user has named a handover that was not inferred.
    has_declared_handover: bool,
}

impl Roles {
    pub(super) fn new(machine: &StateMachine, saved: &Saved<'_>) -> Self {
        let names: Vec<Name> = machine.states.iter().map(|it| Name::new(&it.name)).collect();
        let inferred = Inference::new(machine, &names, BTreeMap::new()).run();
        let own = |id: &usize| Some((*id, saved(&machine.states[*id].name)?));
        // A saved copy of an inference is not evidence, so saving the table changes nothing.
        let is_changed = |(id, it): &(usize, &Assumption)| {
            let inferred = &inferred.rows[id].assumption;
            (it.role, &it.undoes) != (inferred.role, &inferred.undoes)
        };
        let changed: BTreeMap<_, _> =
            inferred.rows.keys().filter_map(own).filter(is_changed).collect();
        let has_declared_handover = changed.values().any(|it| it.role == TaskRole::Handover);
        let mut roles = if changed.is_empty() {
            inferred
        } else {
            Inference::new(machine, &names, changed).run()
        };
        for (id, row) in &mut roles.rows {
            if let Some((_, assumption)) = own(id) {
                if *assumption != row.assumption {
                    row.reason = SAVED.into();
                }
                (row.assumption, row.is_inferred) = (assumption.clone(), false);
            }
        }
        Self { has_declared_handover, ..roles }
    }

    pub(super) fn role(&self, id: usize) -> Option<TaskRole> {
        self.rows.get(&id).map(|row| row.assumption.role)
    }

    pub(super) fn is_step(&self, id: usize) -> bool {
        self.role(id).is_some_and(TaskRole::is_step)
    }

    pub(super) fn with(&self, roles: &[TaskRole]) -> States {
        let rows = self.rows.iter().filter(|(_, row)| roles.contains(&row.assumption.role));
        rows.map(|(id, _)| *id).collect()
    }

    /// Checks that each compensation undoes steps.
    pub(super) fn validate(&self) -> Result<(), Error> {
        let steps =
            || self.rows.values().filter(|it| it.assumption.role.is_step()).map(|it| &*it.task);
        for row in self.rows.values().filter(|it| it.assumption.role == TaskRole::Compensation) {
            let undoes = &row.assumption.undoes;
            let problem = match undoes.iter().find(|name| steps().all(|it| it != *name)) {
                Some(name) => format!(
                    "undoes {}, which is not a step{}",
                    quoted(name),
                    suggestion(name, steps())
                ),
                None if undoes.is_empty() => {
                    "is a compensation, but not which steps it undoes".into()
                }
                None => continue,
            };
            let message = format!("the assumptions say that {} {problem}", quoted(&row.task));
            return Err(Error::new(row.line, 0, message));
        }
        Ok(())
    }

    /// Returns a note on each task that is named like a compensation, but was not matched with a step.
    pub(super) fn unpaired(&self) -> impl Iterator<Item = String> {
        let is_unpaired = |row: &&AssumptionRow| {
            row.assumption.role == TaskRole::NoEffect
                && row.reason != SAVED
                && Name::new(&row.task).undoes()
        };
        self.rows.values().filter(is_unpaired).map(|row| {
            format!(
                "{} is named like a compensation, but matches no step. If it undoes one, say so in the assumptions",
                quoted(&row.task)
            )
        })
    }

    pub(super) fn why_not_a_saga(&self) -> Option<&'static str> {
        if self.rows.is_empty() {
            Some("It has no Task states")
        } else if self.forward.is_empty() && self.rows.values().all(|it| it.is_inferred) {
            Some("No path succeeds without an error")
        } else if self.with(&[TaskRole::Compensation, TaskRole::Pivot]).is_empty()
            && !self.has_declared_handover
        {
            Some(
                "No task seems to undo another. If this is a saga, \
                 mark its compensations or its pivot in the assumptions",
            )
        } else {
            None
        }
    }
}

const SAVED: &str = "The saved assumptions say so";
const READS: &str = "Its resource only reads";

struct Inference<'a> {
    machine: &'a StateMachine,
    names: &'a [Name],
    /// The saved assumptions that differ from the inferred ones.
    declared: BTreeMap<usize, &'a Assumption>,
    roles: Roles,
}

impl<'a> Inference<'a> {
    fn new(
        machine: &'a StateMachine,
        names: &'a [Name],
        declared: BTreeMap<usize, &'a Assumption>,
    ) -> Self {
        let roles =
            Roles { rows: BTreeMap::new(), forward: States::new(), has_declared_handover: false };
        Self { machine, names, declared, roles }
    }

    fn run(mut self) -> Roles {
        let machine = self.machine;
        self.roles.forward = self.forward();
        for (id, assumption) in self.declared.clone() {
            self.set(id, assumption.clone(), SAVED);
        }
        self.infer(|this, id, task| {
            this.roles.forward.contains(&id).then(|| this.forward_role(id, task))
        });
        self.infer(Self::fallback);
        for id in self.undone_despite_name() {
            self.set(
                id,
                TaskRole::Step.into(),
                "Its name suggests no effect, but another task seems to undo it",
            );
        }
        let steps = self.steps();
        self.infer(|_, id, _| {
            let (undone, reason) = steps.undone_by(id)?;
            let undoes = undone.into_iter().map(|it| machine.states[it].name.clone()).collect();
            Some((Assumption { undoes, ..TaskRole::Compensation.into() }, reason))
        });
        let (routine, after_rollback) = self.routine();
        self.infer(|this, id, task| {
            Some(this.recovery_role(id, task, routine.contains(&id), after_rollback.contains(&id)))
        });
        for (id, _) in machine.tasks() {
            if self.roles.is_step(id) {
                let result_checked = choices::tests_result(machine, &self.roles, id);
                self.refine(id, Rules::of(machine, id).refusals(), result_checked);
            }
        }
        self.roles
    }

    fn steps(&self) -> Steps<'a> {
        Steps::new(
            self.machine,
            self.names,
            &self.roles.with(&[TaskRole::Step, TaskRole::Optional]),
        )
    }

    /// Returns the tasks that look harmless, but share their subject with an undoing task that matches no step.
    fn undone_despite_name(&self) -> States {
        let is_doubtful = |id: &usize| {
            let reason = &self.roles.rows[id].reason;
            // `ValidateOrder` does not create the order that `CancelOrder` cancels.
            reason != SAVED && reason != READS && !self.names[*id].only_inspects()
        };
        let harmless = self.roles.with(&[TaskRole::NoEffect]).into_iter().filter(is_doubtful);
        let (steps, harmless) =
            (self.steps(), Steps::new(self.machine, self.names, &harmless.collect()));
        let is_unpaired = |id: &usize| {
            !self.roles.rows.contains_key(id)
                && self.names[*id].undoes()
                && steps.undone_by(*id).is_none()
        };
        let unpaired = self.machine.tasks().map(|(id, _)| id).filter(is_unpaired);
        unpaired.flat_map(|it| harmless.sharing_subject(it)).collect()
    }

    /// Applies a rule to the tasks that have no role yet.
    fn infer(&mut self, rule: impl Fn(&Self, usize, &Task) -> Option<(Assumption, &'static str)>) {
        let open = self.machine.tasks().filter(|(id, _)| !self.roles.rows.contains_key(id));
        let found: Vec<_> =
            open.filter_map(|(id, task)| Some((id, rule(self, id, task)?))).collect();
        for (id, (assumption, reason)) in found {
            self.set(id, assumption, reason);
        }
    }

    fn set(&mut self, id: usize, assumption: Assumption, reason: &str) {
        let state = &self.machine.states[id];
        let (task, reason) = (state.name.clone(), reason.into());
        let row = AssumptionRow { task, line: state.line, assumption, reason, is_inferred: true };
        self.roles.rows.insert(id, row);
    }

    fn refine(&mut self, id: usize, refusals: Vec<String>, result_checked: bool) {
        let Some(row) = self.roles.rows.get_mut(&id).filter(|it| it.reason != SAVED) else {
            return;
        };
        if !refusals.is_empty() {
            let names: Vec<String> = refusals.iter().map(|it| quoted(it)).collect();
            row.reason = format!(
                "{}. Judging by the name, {} means that nothing happened",
                row.reason,
                names.join(" or ")
            );
        }
        if result_checked {
            row.reason.push_str(". The Choice after it seems to test whether it was refused");
        }
        row.assumption = Assumption { refusals, result_checked, ..row.assumption.clone() };
    }

    /// Returns the successful paths. They avoid states that are named after a failure, wherever they can.
    fn forward(&self) -> States {
        let machine = self.machine;
        let is_recovery =
            |it: &Assumption| matches!(it.role, TaskRole::Compensation | TaskRole::Handover);
        let mut avoided: States = self
            .declared
            .iter()
            .filter(|(_, assumption)| is_recovery(assumption))
            .map(|(id, _)| *id)
            .collect();
        let mut forward = machine.successful(&avoided);
        let is_negative = |id: &usize| {
            let is_declared = self.declared.get(id).is_some_and(|it| it.role.is_step());
            self.names[*id].is_negative()
                && !is_declared
                && !matches!(machine.states[*id].body, Body::Choice(_))
        };
        for id in forward.clone().into_iter().filter(is_negative) {
            avoided.insert(id);
            match machine.successful(&avoided) {
                fewer if fewer.is_empty() => _ = avoided.remove(&id),
                fewer => forward = fewer,
            }
        }
        forward
    }

    fn is_notification(&self, id: usize, task: &Task) -> bool {
        let is_messaging = task.resource.is_messaging();
        let name = &self.names[id];
        // A topic can also carry commands, as in `PublishPayment` or `ReserveStock`.
        name.is_notification() || (is_messaging && name.only_sends() && name.reports_outcome())
    }

    /// Returns the evidence that a task has no effect.
    fn harmless(&self, id: usize, task: &Task) -> Option<&'static str> {
        let (name, action) = (&self.names[id], Name::new(&task.resource.action));
        let is_declared = |it: &&Assumption| it.undoes.contains(&self.machine.states[id].name);
        let writes = action.has("put update delete create write post patch");
        if self.declared.values().any(is_declared) {
            None
        } else if action.is_query() || action.has("scan head") {
            Some(READS)
        } else if name.is_query() && (!writes || name.has("log")) {
            Some("Its name says that it only reads, checks or logs")
        } else if self.is_notification(id, task) && task.resource.pattern == Pattern::Response {
            Some("It only sends a notification")
        } else {
            None
        }
    }

    fn forward_role(&self, id: usize, task: &Task) -> (Assumption, &'static str) {
        match self.harmless(id, task) {
            Some(reason) => (TaskRole::NoEffect.into(), reason),
            None => (TaskRole::Step.into(), "It is on the successful path, and may have an effect"),
        }
    }

    /// Recognises a task off the successful path that takes the saga forward, like a second payment provider.
    fn fallback(&self, id: usize, task: &Task) -> Option<(Assumption, &'static str)> {
        let name = &self.names[id];
        let is_recovery = name.undoes()
            || name.is_negative()
            || name.is_for_operator()
            || name.marks()
            || name.has("admin ops");
        let later = self.machine.reach([id], |_, it| it.onward().collect());
        let continues = later.iter().any(|it| self.roles.is_step(*it));
        let is_step =
            !is_recovery && self.harmless(id, task).is_none() && (continues || name.acquires());
        is_step.then(|| {
            (TaskRole::Step.into(), "It runs after a failure, but seems to take the saga forward")
        })
    }

    /// Returns the states that can run although no compensation has failed, and those of them that follow one.
    fn routine(&self) -> (States, States) {
        let machine = self.machine;
        let compensations = self.roles.with(&[TaskRole::Compensation]);
        let scopes = compensations.iter().flat_map(|id| machine.scopes(*id));
        // The catchers of a forward Parallel or Map state also handle the errors of steps.
        let undoing: States = scopes.filter(|id| !self.roles.forward.contains(id)).collect();
        let reach = |start: &States| {
            machine.reach(start.iter().copied(), |id, state| {
                state.onward().chain(state.handlers().filter(|_| !undoing.contains(&id))).collect()
            })
        };
        let routine = reach(&States::from([machine.start]));
        let rollbacks = undoing.intersection(&routine).copied();
        let after_rollback = machine.reach(rollbacks, |_, state| state.onward().collect());
        (routine, after_rollback)
    }

    fn recovery_role(
        &self,
        id: usize,
        task: &Task,
        is_routine: bool,
        ends_rollback: bool,
    ) -> (Assumption, &'static str) {
        let name = &self.names[id];
        let is_message = self.is_notification(id, task)
            || (["sns", "sqs"].contains(&&*task.resource.service) && !name.undoes());
        let is_for_operator = name.is_for_operator() && !ends_rollback && !name.is_query();
        let is_alarm = is_message && !is_routine && !name.is_for_customer();
        // A handover excuses whatever follows it.
        let acts = |it: &usize| {
            self.roles.is_step(*it)
                || self.roles.role(*it) == Some(TaskRole::Compensation)
                || (self.machine.states[*it].task().is_some() && self.names[*it].undoes())
        };
        let (role, reason) = if (is_for_operator || is_alarm)
            && self.machine.after(id).iter().any(acts)
        {
            (
                TaskRole::NoEffect,
                "A step or a compensation can follow it, so no person is assumed to take over",
            )
        } else if is_for_operator {
            (
                TaskRole::Handover,
                "It runs only after a failure, and its name says that a person takes over",
            )
        } else if is_alarm {
            (TaskRole::Handover, "It sends a message only when a compensation has failed")
        } else if is_message && ends_rollback {
            (
                TaskRole::NoEffect,
                "It also reports rollbacks that succeed, so it is not assumed to alert a person",
            )
        } else if let Some(reason) = self.harmless(id, task) {
            (TaskRole::NoEffect, reason)
        } else {
            (
                TaskRole::NoEffect,
                "It runs only after a failure, but its name does not say which step it undoes, if any",
            )
        };
        (role.into(), reason)
    }
}
