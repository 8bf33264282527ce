//! Finds the steps that a recovery task clearly undoes. Any other pair leads to a question.

use super::fit::Fit;
use crate::{
    names::Name,
    step_functions::{
        resource::Resource,
        syntax::{StateMachine, States},
    },
};

/// The steps of a state machine.
pub(super) struct Steps<'a> {
    pub(super) machine: &'a StateMachine,
    pub(super) names: &'a [Name],
    /// Each step, with the states that can follow it.
    later: Vec<(usize, States)>,
}

impl<'a> Steps<'a> {
    pub(super) fn new(machine: &'a StateMachine, names: &'a [Name], steps: &States) -> Self {
        Self { machine, names, later: steps.iter().map(|id| (*id, machine.after(*id))).collect() }
    }

    pub(super) fn precedes(&self, step: usize, other: usize) -> bool {
        self.later.iter().any(|(id, after)| *id == step && after.contains(&other))
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = usize> {
        self.later.iter().map(|(id, _)| *id)
    }

    /// Returns whether a task can follow a step, and its resource allows it to undo the step.
    pub(super) fn may_undo(&self, task: usize, step: usize) -> bool {
        self.precedes(step, task) && self.fit(task, step) >= Fit::Possible
    }

    /// Returns whether a task may undo a step, and no final clause of its name puts that in doubt.
    pub(super) fn may_undo_by_name(&self, task: usize, step: usize) -> bool {
        let all: Vec<&Name> = self.ids().map(|id| &self.names[id]).collect();
        self.may_undo(task, step) && self.names[task].has_plain_clause(&self.names[step], &all)
    }

    /// Returns whether a task is named like the undoing of a step that no task follows, as when a
    /// catcher of the last step skips the rollback.
    fn is_cut_off(&self, task: usize, step: usize) -> bool {
        let (name, other) = (&self.names[task], &self.names[step]);
        self.machine.tasks().all(|(id, _)| !self.precedes(step, id))
            && name.subject() == other.subject()
            && self.fit(task, step) >= Fit::Possible
    }

    /// Returns the steps that a task undoes, with the main one first, and the evidence.
    pub(super) fn undone_by(&self, task: usize) -> Option<(Vec<usize>, &'static str)> {
        let name = &self.names[task];
        let proven = self.proven(task);
        let (step, reason) = match proven.first() {
            Some(step) => {
                (*step, "It runs only after a failure, and its resource reverses that of the step")
            }
            None if name.may_only_read() => return None,
            None => self.named_by(task).filter(|(step, _)| {
                self.may_undo_by_name(task, *step) || self.is_cut_off(task, *step)
            })?,
        };

        // Cancelling a booking also cancels its confirmation.
        let is_sequel = |other: usize| {
            let sequel = &self.names[other];
            sequel.confirms()
                && (is_related(sequel, name) || is_related(sequel, &self.names[step]))
                && !is_contradictory(sequel, &self.names[step])
                && !name.cannot_return(sequel)
                && self.precedes(step, other)
                && self.fit(task, other) >= Fit::Possible
        };
        let others = self.ids().filter(|id| *id != step && (proven.contains(id) || is_sequel(*id)));
        Some(([step].into_iter().chain(others).collect(), reason))
    }

    /// Returns the steps that a task undoes according to the resources alone. Only a table's key
    /// can distinguish several.
    fn proven(&self, task: usize) -> Vec<usize> {
        let resource = self.machine.states[task].task().map(|task| &task.resource);
        if resource.is_none_or(Resource::is_opaque) {
            return Vec::new();
        }

        let all: Vec<usize> =
            self.ids().filter(|step| self.fit(task, *step) == Fit::Proven).collect();
        let is_clear = all.len() == 1 || resource.is_some_and(|resource| resource.table.is_some());
        if is_clear && all.iter().any(|step| self.precedes(*step, task)) { all } else { Vec::new() }
    }

    fn named_by(&self, task: usize) -> Option<(usize, &'static str)> {
        let name = &self.names[task];
        if let Some(step) = only(self.ids().filter(|id| name.mirrors(&self.names[*id]))) {
            Some((
                step,
                "It runs only after a failure, and its name is the opposite of the step's name",
            ))
        } else if let Some(step) = self.with_undone_verb(task) {
            Some((
                step,
                "It runs only after a failure, and it names the verb of only this earlier step",
            ))
        } else if name.undoes() {
            self.reversed_by(task).filter(|(step, _)| {
                let step = &self.names[*step];
                let is_whole = name.has_object_of(step) && !name.cannot_return(step);
                name.only_undoes(step) && (name.extends(step) || is_whole)
            })
        } else if name.marks() && !name.is_notification() {
            // Marking a record as failed cancels the record, but not a payment, a seat or a
            // cluster.
            let is_record = |id: &usize| {
                let step = &self.names[*id];
                let is_first = *id == self.machine.start && step.is_generic();
                let is_status = step.marks() && (step.keeps_books() || step.confirms());
                step.subject() == name.subject()
                    && (is_status
                        || ((step.creates_record() || is_first) && step.is_about_record()))
            };
            let step = self.best(task, &self.ids().filter(is_record).collect::<Vec<_>>())?;
            Some((step, "It runs only after a failure, and changes the status of the same record"))
        } else {
            None
        }
    }

    /// Returns the only earlier step whose verb a task names, as `CompensateDebit` does.
    fn with_undone_verb(&self, task: usize) -> Option<usize> {
        let name = &self.names[task];
        let earlier = self.ids().filter(|step| self.precedes(*step, task));
        let step = only(earlier.filter(|step| name.undoes_word_of(&self.names[*step])))?;
        let other = &self.names[step];
        (name.undoes_verb_of(other) && !name.cannot_return(other)).then_some(step)
    }

    /// Returns the earlier step that best shares a task's subject, or all of them if there is a
    /// tie.
    pub(super) fn sharing_subject(&self, task: usize) -> Vec<usize> {
        let shares = |step: &usize| {
            is_related(&self.names[task], &self.names[*step]) && self.may_undo(task, *step)
        };
        let related: Vec<usize> = self.ids().filter(shares).collect();
        self.best(task, &related).map_or(related, |best| vec![best])
    }

    fn reversed_by(&self, task: usize) -> Option<(usize, &'static str)> {
        let name = &self.names[task];
        let related: Vec<usize> = self
            .ids()
            .filter(|step| name.extends(&self.names[*step]) || is_related(name, &self.names[*step]))
            .collect();
        if !related.is_empty() {
            let reason = "It runs only after a failure, and its name reverses the step's name";
            return Some((self.best(task, &related)?, reason));
        }

        let earlier = || self.ids().filter(|step| name.is_vague() && self.precedes(*step, task));
        let opposite = earlier().filter(|step| name.is_opposite_of(&self.names[*step]));
        // `CancelApprove` names `ApproveOrder`, although its verb reverses that of `PlaceOrder`.
        let shared = |step: usize| name.shared_words(&self.names[step]);
        if let Some(step) =
            only(opposite).filter(|step| earlier().all(|other| shared(other) <= shared(*step)))
        {
            return Some((
                step,
                "It runs only after a failure, and its verb reverses only this step",
            ));
        }

        if !name.subject().is_empty() {
            return None;
        }
        let step = only(earlier())?;
        Some((step, "Its name says that it undoes something, and only this step can precede it"))
    }

    /// Returns the candidate that the most evidence favours, unless there is a tie.
    fn best(&self, task: usize, candidates: &[usize]) -> Option<usize> {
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
            )
        };

        let most = candidates.iter().map(|step| merit(*step)).max()?;
        let tied = || candidates.iter().copied().filter(|step| merit(*step) == most);

        // A catcher may lead to the compensation of its own step, or to that of any earlier one.
        let catching = tied()
            .filter(|step| self.machine.states[*step].handlers().any(|handler| handler == task));
        let is_first =
            |step: &usize| tied().all(|other| other == *step || !self.precedes(other, *step));
        only(tied()).or_else(|| only(catching).filter(is_first))
    }
}

fn only(mut items: impl Iterator<Item = usize>) -> Option<usize> {
    let first = items.next()?;
    if items.next().is_none() { Some(first) } else { None }
}

fn includes(all: &[String], some: &[String]) -> bool {
    some.iter().all(|noun| all.contains(noun))
}

/// Returns whether one subject is a part of the other, as `rental` is of `car rental`.
pub(super) fn is_related(one: &Name, other: &Name) -> bool {
    let is_named = !one.subject().is_empty() && !other.subject().is_empty();
    is_named && !is_contradictory(one, other) && one.is_money() == other.is_money()
}

fn is_contradictory(one: &Name, other: &Name) -> bool {
    let one = one.subject();
    let other = other.subject();
    !includes(one, other) && !includes(other, one)
}
