//! The roles of the tasks that run only after a failure.

use std::cmp::Reverse;

use super::{
    effect::{Effect, is_notification},
    fit::Fit,
    inference::{ANSWERED, Inference},
    pairing::{Steps, is_related},
};
use crate::{
    Assumption, TaskRole,
    names::Name,
    readings::Doubt,
    step_functions::syntax::{States, Task},
};

impl Inference<'_> {
    /// Assigns the role of a compensation to each task that clearly undoes a step.
    pub(super) fn pair(&mut self) {
        let steps = self.steps();
        for id in self.open() {
            // The other steps are inferred from the main one.
            if let Some((undone, reason)) = steps.undone_by(id)
                && !self.is_denied(id, undone[0])
            {
                for step in undone {
                    self.undo(id, step, reason);
                }
            }
        }

        // Beside other compensations, a general name does not say which steps are left to it.
        if !self.roles.with(&[TaskRole::Compensation]).is_empty() {
            return;
        }

        let rollbacks: Vec<usize> =
            self.open().into_iter().filter(|it| self.names[*it].undoes()).collect();
        let [id] = &rollbacks[..] else { return };
        if !self.names[*id].undoes_all() || self.names[*id].may_only_read() {
            return;
        }

        for step in steps.ids().filter(|step| steps.may_undo_by_name(*id, *step)) {
            self.undo(
                *id,
                step,
                "It is the only compensation, and its name says that it undoes everything",
            );
        }
    }

    fn is_denied(&self, task: usize, step: usize) -> bool {
        let states = &self.machine.states;
        self.reading.denies(Doubt::undoes(states[task].place(), &states[step].name, true))
    }

    /// Records that a task undoes a step, unless the user has denied it.
    fn undo(&mut self, task: usize, step: usize, reason: &str) {
        if self.is_denied(task, step) {
            return;
        }

        let name = self.machine.states[step].name.clone();
        match self.roles.rows.get_mut(&task) {
            Some(row) if row.assumption.undoes.contains(&name) => {}
            Some(row) => row.assumption.undoes.push(name),
            None => self.set(
                task,
                Assumption { undoes: vec![name], ..TaskRole::Compensation.into() },
                reason,
            ),
        }
    }

    /// Asks which tasks undo each step, and whether a step that none undoes has an effect at all.
    pub(super) fn ask_about_steps(&mut self, asked: &States) {
        let (machine, steps) = (self.machine, self.steps());
        let rollbacks: Vec<States> = steps.ids().map(|step| self.rollback(step)).collect();
        let recovering = self.after_one_failure();
        let is_unpaired = |id: &usize| recovering.contains(id) && self.may_compensate(*id);
        let unpaired: States = self.open().into_iter().filter(is_unpaired).collect();
        let paired = self.roles.with(&[TaskRole::Compensation]);

        for &step in asked {
            let (state, effect) = (&machine.states[step], self.effects[&step]);
            let is_certain = self.is_saved(step) || !matches!(effect, Effect::Unknown(_));
            let mut candidates: Vec<usize> = (unpaired.iter().chain(&paired).copied())
                .filter(|it| self.is_candidate(&steps, *it, step, paired.contains(it)))
                .collect();
            // The likeliest task runs after every failure from the step on, and after the fewest
            // earlier ones.
            candidates.sort_by_cached_key(|task| {
                let runs = steps.ids().zip(&rollbacks).filter(|(_, it)| it.contains(task));
                let (own, earlier): (Vec<_>, Vec<_>) =
                    runs.partition(|(other, _)| *other == step || steps.precedes(step, *other));
                let words = self.names[*task].shared_words(&self.names[step]);
                (Reverse(words), Reverse(own.len()), earlier.len())
            });

            for task in candidates {
                if self.is_undone_on_every_path(step, task) {
                    continue;
                }
                let reason = match steps.fit(task, step) {
                    Fit::Doubtful(reason) => reason,
                    _ => "It runs only after a failure, but nothing shows that it undoes this step",
                };
                let doubt = Doubt::undoes(machine.states[task].place(), &state.name, is_certain);
                if self.reading.ask(doubt.because(reason)) {
                    self.undo(task, step, ANSWERED);
                }
            }

            if let Effect::Unknown(reason) = effect
                && !is_certain
                && !self.is_undone(step)
                && !self.reading.ask(Doubt::effect(state.place()).because(reason))
            {
                self.set(step, TaskRole::NoEffect, ANSWERED);
            }
        }
    }

    /// Returns whether a known compensation of a step runs in the same rollback as a task, which is
    /// then not needed.
    fn is_undone_on_every_path(&self, step: usize, task: usize) -> bool {
        let (machine, name) = (self.machine, &self.machine.states[step].name);
        let undoing = self.roles.rows.iter().filter(|(_, it)| it.assumption.undoes.contains(name));
        undoing.map(|(id, _)| *id).any(|other| {
            let is_beside = machine.states[task].parent.is_some()
                && machine.states[task].parent == machine.states[other].parent;
            is_beside
                || machine.after(other).contains(&task)
                || machine.onward(task).contains(&other)
        })
    }

    /// Returns the states that follow the failure of a step, if nothing else fails.
    fn rollback(&self, step: usize) -> States {
        let machine = self.machine;
        let handlers = machine.scopes(step).flat_map(|it| machine.states[it].handlers());
        machine.reach(handlers, |_, state| state.onward().collect())
    }

    /// Returns the states that can run although no task of the recovery has failed. Any other task
    /// is more likely an alert than a compensation, whatever its name.
    fn after_one_failure(&self) -> States {
        let machine = self.machine;
        let steps = self.roles.with(&[TaskRole::Step, TaskRole::Pivot, TaskRole::Optional]);
        let mut working: States = steps.iter().flat_map(|id| machine.scopes(*id)).collect();
        working.extend(&self.roles.forward);
        machine.reach([machine.start], |id, state| {
            state.onward().chain(state.handlers().filter(|_| working.contains(&id))).collect()
        })
    }

    /// Returns whether a task without a role may undo something.
    fn may_compensate(&self, id: usize) -> bool {
        let name = &self.names[id];
        let Some(Task { resource, .. }) = self.machine.states[id].task() else { return false };
        let is_overwritten = |(step, it): (usize, &Task)| {
            self.roles.is_step(step) && resource.row.overwrites(&it.resource.row)
        };

        !matches!(self.effects[&id], Effect::None(_))
            && !name.is_for_operator()
            && !name.is_query()
            && !name.is_notification()
            && !resource.row.is_projected
            && (!name.reports_failure() || self.machine.tasks().any(is_overwritten))
            && (!resource.is_message() || name.undoes() || name.requests_undoing())
    }

    fn is_candidate(&self, steps: &Steps<'_>, task: usize, step: usize, is_paired: bool) -> bool {
        let (name, other) = (&self.names[task], &self.names[step]);
        let is_general = name.subject().is_empty() && name.undone_verb().is_none();

        let may_cover = if is_paired {
            let is_sequel =
                is_related(name, other) && (other.confirms() || other.marks() || other.is_money());
            let is_alone = self.roles.with(&[TaskRole::Compensation]).len() == 1;
            !self.is_saved(task)
                && !self.is_undone(step)
                && (is_sequel || (name.marks() && other.keeps_books()) || (is_general && is_alone))
        } else if self.is_undone(step) {
            name.undoes() || !(name.has_verb() || name.is_negative())
        } else {
            // A change of status is a candidate only for a step that it may be about.
            !name.marks() || is_general || !other.writes() || name.shared_words(other) > 0
        };
        may_cover
            && !name.undoes_opposite_of(other)
            && steps.precedes(step, task)
            && steps.fit(task, step) != Fit::Impossible
    }

    /// Gives the remaining tasks their roles.
    pub(super) fn assign_recovery_roles(&mut self) {
        let (routine, after_rollback) = self.routine();
        for id in self.open() {
            let Some(task) = self.machine.states[id].task() else { continue };
            let (role, reason) = if routine.contains(&id) {
                self.routine_role(id, task, after_rollback.contains(&id))
            } else {
                self.alarm_role(id, task, &routine)
            };
            self.set(id, role, reason);
        }
    }

    /// Returns the states that can run although no compensation has failed, and those of them that
    /// follow one.
    fn routine(&self) -> (States, States) {
        let machine = self.machine;
        let compensations = self.roles.with(&[TaskRole::Compensation]);
        let scopes = compensations.iter().flat_map(|id| machine.scopes(*id));
        // The catchers of a forward Parallel or Map state also handle the errors of steps.
        let undoing: States = scopes.filter(|id| !self.roles.forward.contains(id)).collect();

        let reach = |start: &States| {
            machine.reach(start.iter().copied(), |id, state| {
                if undoing.contains(&id) {
                    state.onward().collect()
                } else {
                    state.onward().chain(state.handlers()).collect()
                }
            })
        };
        let routine = reach(&States::from([machine.start]));

        let rollbacks = undoing.intersection(&routine).copied();
        let after_rollback = machine.reach(rollbacks, |_, state| state.onward().collect());
        (routine, after_rollback)
    }

    /// Returns the role of a task that can run although no compensation has failed.
    fn routine_role(
        &self,
        id: usize,
        task: &Task,
        ends_rollback: bool,
    ) -> (TaskRole, &'static str) {
        let name = &self.names[id];
        // A handover excuses whatever follows it.
        let acts = |it: &usize| {
            self.roles.is_step(*it)
                || self.roles.role(*it) == Some(TaskRole::Compensation)
                || (self.machine.states[*it].task().is_some() && self.names[*it].undoes())
        };
        let is_for_operator = name.is_for_operator() && !ends_rollback && !name.is_query();

        let reason = match self.effects[&id] {
            _ if is_for_operator && self.machine.after(id).iter().any(acts) => {
                "A step or a compensation can follow it, so no person is assumed to take over"
            }
            _ if is_for_operator => {
                let reason =
                    "It runs only after a failure, and its name says that a person takes over";
                return (TaskRole::Handover, reason);
            }
            _ if ends_rollback && (is_notification(name, task) || task.resource.is_message()) => {
                "It also reports rollbacks that succeed, so it is not assumed to alert a person"
            }
            Effect::None(reason) => reason,
            _ => "It runs only after a failure, and undoes no step",
        };
        (TaskRole::NoEffect, reason)
    }

    /// Returns the role of a task that runs only when a compensation has failed.
    fn alarm_role(&self, id: usize, task: &Task, routine: &States) -> (TaskRole, &'static str) {
        let (name, resource) = (&self.names[id], &task.resource);
        let is_message = resource.is_message() || is_notification(name, task);
        let destination = resource.destination();
        let is_personal =
            name.may_be_for_customer() || resource.is_personal() || destination.is_for_customer();
        let is_for_staff =
            |it: &Name| it.is_for_operator() || it.has("alert alarm ops admin support");
        let is_alarm = name.is_for_operator()
            || (is_message && (is_for_staff(name) || is_for_staff(&destination)))
            || (is_message && !is_personal && name.raises_alarm());

        let is_twin = |(other, it): (usize, &Task)| {
            routine.contains(&other) && resource.is_message() && it.resource.is_same_call(resource)
        };
        let doubt = Doubt::alerts(self.machine.states[id].place()).because(if is_personal {
            "It runs only when a compensation has failed, but its message may go to the customer"
        } else {
            "It runs only when a compensation has failed, but nothing shows that a person hears of it"
        });

        if name.is_query() || resource.reads() {
            (TaskRole::NoEffect, "It only reads or logs")
        } else if self.machine.after(id).iter().any(|it| self.roles.is_step(*it)) {
            (TaskRole::NoEffect, "A step can follow it, so no person is assumed to take over")
        } else if self.machine.tasks().any(is_twin) && !name.is_for_operator() {
            (
                TaskRole::NoEffect,
                "It sends the same message as a task that runs when nothing is wrong",
            )
        } else if is_alarm {
            (TaskRole::Handover, "It sends a message only when a compensation has failed")
        } else if name.is_for_customer() && is_message {
            (TaskRole::NoEffect, "It only notifies the customer")
        } else if self.reading.ask(doubt) {
            (TaskRole::Handover, ANSWERED)
        } else {
            (TaskRole::NoEffect, ANSWERED)
        }
    }
}
