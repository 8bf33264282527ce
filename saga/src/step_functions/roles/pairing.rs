//! Infers which steps a recovery task undoes. A doubtful pair is left out, which can only add findings.

use super::syntax::{StateMachine, States};
use crate::names::Name;

/// The steps of a state machine.
pub(super) struct Steps<'a> {
    machine: &'a StateMachine,
    names: &'a [Name],
    /// Each step, with the states that can follow it.
    later: Vec<(usize, States)>,
}

impl<'a> Steps<'a> {
    pub(super) fn new(machine: &'a StateMachine, names: &'a [Name], steps: &States) -> Self {
        Self { machine, names, later: steps.iter().map(|id| (*id, machine.after(*id))).collect() }
    }

    fn precedes(&self, step: usize, other: usize) -> bool {
        self.later.iter().any(|(id, after)| *id == step && after.contains(&other))
    }

    fn ids(&self) -> impl Iterator<Item = usize> {
        self.later.iter().map(|(id, _)| *id)
    }

    /// Returns the steps that a task undoes, with the main one first, and the evidence.
    pub(super) fn undone_by(&self, task: usize) -> Option<(Vec<usize>, &'static str)> {
        let name = &self.names[task];
        let (step, reason) = if name.undoes() {
            self.reversed_by(task)?
        } else if name.marks() && !name.is_notification() {
            // Marking a record as failed cancels the record, but not a payment or a reservation.
            let is_record = |step: &usize| {
                let is_first = *step == self.machine.start && self.names[*step].is_generic();
                (self.names[*step].creates_record() || is_first)
                    && self.names[*step].subject() == name.subject()
            };
            let step = self.best(task, self.ids().filter(is_record).collect())?;
            (step, "It runs only after a failure, and changes the status of the same record")
        } else {
            return None;
        };
        // A refund that never follows the payment is an operation of its own.
        if !self.precedes(step, task) || !self.can_reach_data(task, step) {
            return None;
        }
        // Cancelling a booking also cancels its confirmation.
        let is_sequel = |other: &usize| {
            let sequel = &self.names[*other];
            *other != step
                && sequel.confirms()
                && (is_related(sequel, name) || is_related(sequel, &self.names[step]))
                && !is_contradictory(sequel, &self.names[step])
                && self.precedes(step, *other)
                && self.can_reach_data(task, *other)
        };
        Some(([step].into_iter().chain(self.ids().filter(is_sequel)).collect(), reason))
    }

    /// Returns the earlier step that best shares a task's subject, or all of them if there is a tie.
    pub(super) fn sharing_subject(&self, task: usize) -> Vec<usize> {
        let shares = |step: &usize| {
            is_related(&self.names[task], &self.names[*step])
                && self.precedes(*step, task)
                && self.can_reach_data(task, *step)
        };
        let related: Vec<usize> = self.ids().filter(shares).collect();
        self.best(task, related.clone()).map_or(related, |best| vec![best])
    }

    /// Returns whether the resources allow a task to undo a step, rather than only to report that it is undone.
    fn can_reach_data(&self, task: usize, step: usize) -> bool {
        let resource = |id: usize| self.machine.states[id].task().map(|it| &it.resource);
        let Some((task, step)) = resource(task).zip(resource(step)) else { return false };
        let is_other_table =
            task.table.is_some() && step.table.is_some() && task.table != step.table;
        let is_announcement = task.service == "sns" && step.service != "sns";
        !is_other_table && !is_announcement
    }

    fn reversed_by(&self, task: usize) -> Option<(usize, &'static str)> {
        let name = &self.names[task];
        let related: Vec<usize> = self
            .ids()
            .filter(|it| name.extends(&self.names[*it]) || is_related(name, &self.names[*it]))
            .collect();
        if !related.is_empty() {
            let reason = "It runs only after a failure, and its name reverses the step's name";
            return Some((self.best(task, related)?, reason));
        }
        let earlier = || self.ids().filter(|step| name.is_vague() && self.precedes(*step, task));
        let opposite = earlier().filter(|step| name.is_opposite_of(&self.names[*step]));
        if let Some(step) = only(opposite) {
            return Some((
                step,
                "It runs only after a failure, and its verb reverses only this step",
            ));
        }
        let step = only(earlier()).filter(|_| name.subject().is_empty())?;
        Some((step, "Its name says that it undoes something, and only this step can precede it"))
    }

    /// Returns the candidate that the most evidence favours, unless there is a tie.
    fn best(&self, task: usize, candidates: Vec<usize>) -> Option<usize> {
        let name = &self.names[task];
        let merit = |step: usize| {
            let other = &self.names[step];
            (
                name.extends(other),
                !other.confirms(),
                self.precedes(step, task),
                name.is_opposite_of(other),
                name.subject() == other.subject(),
                other.is_generic(),
                self.machine.states[step].handlers().any(|it| it == task),
            )
        };
        let most = candidates.iter().map(|step| merit(*step)).max()?;
        only(candidates.into_iter().filter(|step| merit(*step) == most))
    }
}

fn only(mut items: impl Iterator<Item = usize>) -> Option<usize> {
    items.next().filter(|_| items.next().is_none())
}

fn includes(all: &[String], some: &[String]) -> bool {
    some.iter().all(|noun| all.contains(noun))
}

/// Returns whether one subject is a part of the other, as `rental` is of `car rental`.
fn is_related(one: &Name, other: &Name) -> bool {
    let is_named = !one.subject().is_empty() && !other.subject().is_empty();
    is_named && !is_contradictory(one, other) && one.is_money() == other.is_money()
}

fn is_contradictory(one: &Name, other: &Name) -> bool {
    let (one, other) = (one.subject(), other.subject());
    !includes(one, other) && !includes(other, one)
}
