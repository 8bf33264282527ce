//! The order in which roles are inferred, and the roles of the tasks that take the saga forward.

use std::collections::BTreeMap;

use super::{
    Roles, SAVED,
    effect::{Effect, READS},
    pairing::{Steps, is_related},
    reversal,
};
use crate::{
    Assumption, AssumptionRow, TaskRole,
    error::quoted,
    names::Name,
    readings::{Doubt, Reading},
    step_functions::{
        choices,
        errors::{self, Rules},
        syntax::{Body, StateMachine, States},
    },
};

pub(super) const ANSWERED: &str = "The answer to a question says so";
const LOCK: &str = "It takes or releases a lock. A failure leaves the lock held, unless it expires or something else frees it";

pub(super) struct Inference<'a> {
    pub(super) machine: &'a StateMachine,
    pub(super) names: &'a [Name],
    pub(super) reading: &'a Reading<'a>,
    pub(super) roles: Roles,
    /// The evidence about the effect of each task.
    pub(super) effects: BTreeMap<usize, Effect>,
    declared: BTreeMap<usize, &'a Assumption>,
}

impl<'a> Inference<'a> {
    pub(super) fn run(
        machine: &'a StateMachine,
        names: &'a [Name],
        declared: BTreeMap<usize, &'a Assumption>,
        reading: &'a Reading<'a>,
    ) -> Roles {
        let mut effects: BTreeMap<_, _> =
            machine.tasks().map(|(id, task)| (id, Effect::of(&names[id], task))).collect();
        effects.extend(
            reversal::locks(machine, names).into_iter().map(|id| (id, Effect::Unknown(LOCK))),
        );

        let mut this = Self { machine, names, reading, roles: Roles::default(), effects, declared };
        this.roles.forward = this.forward();
        for (id, assumption) in this.declared.clone() {
            this.set(id, assumption.clone(), SAVED);
        }

        this.assign_forward_roles();
        this.assign_fallbacks(false);
        this.promote_undone_tasks();
        this.pair();
        this.ask_about_steps(&this.roles.with(&[TaskRole::Step, TaskRole::Optional]));

        let fallbacks = this.assign_fallbacks(true);
        if !fallbacks.is_empty() {
            this.pair();
            this.ask_about_steps(&fallbacks);
        }

        this.assign_recovery_roles();
        for id in this.roles.with(&[TaskRole::Step]) {
            this.refine(id);
        }
        this.roles
    }

    pub(super) fn steps(&self) -> Steps<'a> {
        Steps::new(
            self.machine,
            self.names,
            &self.roles.with(&[TaskRole::Step, TaskRole::Optional]),
        )
    }

    /// Returns the tasks that have no role yet.
    pub(super) fn open(&self) -> Vec<usize> {
        self.effects.keys().copied().filter(|id| !self.roles.rows.contains_key(id)).collect()
    }

    pub(super) fn is_saved(&self, id: usize) -> bool {
        self.declared.contains_key(&id)
    }

    /// Returns whether some compensation undoes a task.
    pub(super) fn is_undone(&self, id: usize) -> bool {
        let name = &self.machine.states[id].name;
        self.roles.rows.values().any(|it| it.assumption.undoes.contains(name))
    }

    pub(super) fn set(&mut self, id: usize, assumption: impl Into<Assumption>, reason: &str) {
        let state = &self.machine.states[id];
        let row = AssumptionRow {
            task: state.name.clone(),
            line: state.line,
            assumption: assumption.into(),
            reason: reason.into(),
            is_inferred: !self.is_saved(id),
            is_in_doubt: false,
        };
        self.roles.rows.insert(id, row);
    }

    /// Returns the successful paths. They avoid states that are named after a failure, wherever
    /// they can.
    fn forward(&self) -> States {
        let machine = self.machine;
        let role = |id: &usize| self.declared.get(id).map(|it| it.role);
        let is_recovery =
            |id: &usize| matches!(role(id), Some(TaskRole::Compensation | TaskRole::Handover));
        let mut avoided: States = self.declared.keys().copied().filter(is_recovery).collect();
        let mut forward = machine.successful(&avoided);

        let is_negative = |id: &usize| {
            self.names[*id].is_negative()
                && !role(id).is_some_and(TaskRole::is_step)
                && !matches!(machine.states[*id].body, Body::Choice(_))
        };
        for id in forward.clone().into_iter().filter(is_negative) {
            avoided.insert(id);
            match machine.successful(&avoided) {
                fewer if fewer.is_empty() => _ = avoided.remove(&id),
                fewer if self.is_own_work(id, &(&forward - &fewer)) => _ = avoided.remove(&id),
                fewer => forward = fewer,
            }
        }

        for id in self.effects.keys().copied().filter(|it| !self.is_saved(*it)) {
            if let Some(fewer) = self.without_opposite(id, &forward, &avoided) {
                avoided.insert(id);
                forward = fewer;
            }
        }
        forward
    }

    /// Asks whether a task that a Choice can bypass undoes its opposite, as `Credit` may undo
    /// `Debit`. If it does, returns the successful paths without it.
    fn without_opposite(&self, id: usize, forward: &States, avoided: &States) -> Option<States> {
        let machine = self.machine;
        let step = self.effects.keys().find(|it| {
            forward.contains(&id)
                && self.names[id].mirrors(&self.names[**it])
                && machine.after(**it).contains(&id)
        })?;

        let fewer = machine.successful(&(avoided | &States::from([id])));
        let doubt = Doubt::undoes(machine.states[id].place(), &machine.states[*step].name, true)
            .because(
                "Its name is the opposite of the step's name, but it can run without an error",
            );
        (fewer.contains(step) && self.reading.ask(doubt)).then_some(fewer)
    }

    /// Returns whether a task that is named like a compensation is a step, like `CancelReminder`
    /// between two others. This is the case if it undoes nothing that the saga does, and `lost`
    /// contains a step. `lost` holds the states that succeed only through the task.
    fn is_own_work(&self, id: usize, lost: &States) -> bool {
        let name = &self.names[id];
        let is_step = |id: &&usize| {
            matches!(self.effects.get(id), Some(Effect::Write(_)))
                && !self.names[**id].is_negative()
        };

        let mut steps = self.effects.keys().filter(is_step);
        self.effects.contains_key(&id)
            && name.undoes()
            && !name.is_vague()
            && !steps.any(|it| is_related(name, &self.names[*it]))
            && lost.iter().any(|it| is_step(&it))
    }

    /// Assigns the role of a step to each task on the successful path, unless it clearly has no
    /// effect.
    fn assign_forward_roles(&mut self) {
        for id in self.open() {
            match self.effects[&id] {
                _ if !self.roles.forward.contains(&id) => {}
                _ if self.is_undone(id) => {
                    self.set(id, TaskRole::Step, "The saved assumptions undo it");
                }
                Effect::None(reason) => self.set(id, TaskRole::NoEffect, reason),
                Effect::Write(reason) => self.set(id, TaskRole::Step, reason),
                Effect::Unknown(_) => {
                    self.set(
                        id,
                        TaskRole::Step,
                        "It is on the successful path, and may have an effect",
                    );
                }
            }
        }
    }

    /// Assigns the role of a step to the tasks off the successful path that take the saga forward,
    /// like a second payment provider, and returns them. If their names are inconclusive and
    /// `may_ask` is set, asks the user.
    fn assign_fallbacks(&mut self, may_ask: bool) -> States {
        let machine = self.machine;
        let steps = self.roles.with(&[TaskRole::Step, TaskRole::Pivot, TaskRole::Optional]);
        let mut fallbacks = States::new();
        for id in self
            .open()
            .into_iter()
            .filter(|it| self.may_be_fallback(*it, &steps))
            .collect::<Vec<_>>()
        {
            let (name, later) = (&self.names[id], machine.onward(id));
            let continues = !later.is_disjoint(&steps);
            let succeeds = later
                .iter()
                .map(|it| &machine.states[*it])
                .any(|it| it.successors().is_empty() && !matches!(it.body, Body::Fail(..)));

            let leads_here = |step: &&usize| {
                let handlers = machine.scopes(**step).flat_map(|it| machine.states[it].handlers());
                machine
                    .reach(handlers, |_, it| it.onward().chain(it.handlers()).collect())
                    .contains(&id)
            };
            let failed: Vec<usize> = steps.iter().filter(leads_here).copied().collect();

            let is_like = |step: &usize| {
                let step = &self.names[*step];
                name.has_verb_of(step)
                    || (name.acquires()
                        && (name.is_money() && step.is_money() || is_related(name, step)))
            };

            let doubt = |step: &usize| {
                Doubt::replaces(machine.states[id].place(), &machine.states[*step].name)
                    .because("It runs after that step has failed, and the saga can then succeed")
            };

            let reason = if self.is_undone(id) {
                "The saved assumptions undo it"
            } else if (continues || succeeds) && name.writes() && failed.iter().any(is_like) {
                "It runs after a step has failed, and its name says that it does the same work"
            } else if name.acquires() && failed.is_empty() {
                "It is off the successful path, but its name says that it takes or holds something"
            } else if may_ask
                && (continues
                    || (succeeds
                        && (!name.has_verb()
                            || failed.iter().any(|it| is_related(name, &self.names[*it])))))
                && failed.last().is_some_and(|it| self.reading.ask(doubt(it)))
            {
                ANSWERED
            } else {
                continue;
            };

            self.set(id, TaskRole::Step, reason);
            fallbacks.insert(id);
        }
        fallbacks
    }

    fn may_be_fallback(&self, id: usize, steps: &States) -> bool {
        let name = &self.names[id];
        let is_recovery = name.undoes()
            || name.is_negative()
            || name.is_for_operator()
            || name.marks()
            || name.has("admin ops")
            || steps.iter().any(|it| name.mirrors(&self.names[*it]));
        self.is_undone(id) || !(is_recovery || matches!(self.effects[&id], Effect::None(_)))
    }

    /// Promotes to steps the tasks that seem to have no effect, but share their subject with an
    /// undoing task that matches no step.
    fn promote_undone_tasks(&mut self) {
        let is_doubtful = |id: &usize| {
            // `ValidateOrder` does not create the order that `CancelOrder` cancels.
            !self.is_saved(*id)
                && self.effects[id] != Effect::None(READS)
                && !self.names[*id].only_inspects()
        };
        let harmless = self.roles.with(&[TaskRole::NoEffect]).into_iter().filter(is_doubtful);
        let harmless = Steps::new(self.machine, self.names, &harmless.collect());
        if harmless.ids().next().is_none() {
            return;
        }

        let steps = self.steps();
        let is_unpaired = |id: &usize| self.names[*id].undoes() && steps.undone_by(*id).is_none();
        let unpaired = self.open().into_iter().filter(is_unpaired);
        for id in unpaired.flat_map(|it| harmless.sharing_subject(it)).collect::<Vec<_>>() {
            self.set(
                id,
                TaskRole::Step,
                "Its name suggests no effect, but another task seems to undo it",
            );
        }
    }

    /// Infers the refusals of a step, and whether a Choice tests its result.
    fn refine(&mut self, id: usize) {
        if self.is_saved(id) {
            return;
        }

        let result_checked = choices::tests_result(self.machine, &self.roles, id);
        let mut refusals = Rules::of(self.machine, id).refusals();
        let named: Vec<String> = refusals.iter().map(|it| quoted(it)).collect();
        refusals.extend(self.doubtful_refusals(id, &refusals));
        let own = self.machine.states[id].task().and_then(|it| it.resource.refusal());
        refusals.extend(own.filter(|it| !refusals.contains(it)));

        let Some(row) = self.roles.rows.get_mut(&id) else { return };
        if !named.is_empty() {
            let named = named.join(" or ");
            row.reason =
                format!("{}. Judging by the name, {named} means that nothing happened", row.reason);
        }
        if result_checked {
            row.reason.push_str(". The Choice after it seems to test whether it was refused");
        }
        row.assumption = Assumption { refusals, result_checked, ..row.assumption.clone() };
    }

    /// Asks about each error that a catcher of a step names and treats like a refusal, by bypassing
    /// the step's compensation. Returns the errors that are refusals.
    fn doubtful_refusals(&self, id: usize, known: &[String]) -> Vec<String> {
        let state = &self.machine.states[id];
        let undoes = |task: &usize| {
            self.roles.rows.get(task).is_some_and(|row| row.assumption.undoes.contains(&state.name))
        };

        let mut refusals = Vec::new();
        for catcher in &state.catch {
            for error in
                catcher.errors.iter().filter(|it| errors::may_be_refusal(it, &self.names[id]))
            {
                let doubt = Doubt::refuses(state.place(), error)
                    .because("Its catcher does not lead to a compensation of the step");
                if !known.contains(error)
                    && !self.machine.onward(catcher.next).iter().any(undoes)
                    && self.reading.ask(doubt)
                {
                    refusals.push(error.clone());
                }
            }
        }
        refusals
    }
}
