//! Infers the role of each task from its resource, its place in the graph and its name, in that
//! order.
//!
//! A wrong `NoEffect`, `Handover` or `undoes` hides defects, and a wrong `Step` adds false ones.
//! Each therefore needs evidence that nothing contradicts. Without it, the inference raises a
//! doubt, and each answer is searched.

mod effect;
mod fit;
mod inference;
mod pairing;
mod recovery;
mod reversal;

use std::collections::{BTreeMap, btree_map::Entry};

use effect::Effect;
use inference::Inference;
pub(super) use reversal::may_undo;

use super::{
    choices::{self, Exits},
    errors,
    syntax::{Loss, LossAt, Missing, Origin, State, StateMachine, States},
};
use crate::{
    Assumption, AssumptionRow, Error, TaskRole,
    error::{quoted, suggestion},
    names::Name,
    readings::{Doubt, Reading},
    single_write,
};

const SAVED: &str = "The saved assumptions say so";

/// Returns the saved assumption about a task.
type Saved<'a> = dyn Fn(&str) -> Option<&'a Assumption> + 'a;

/// The roles of the tasks of a state machine.
#[derive(Default)]
pub(super) struct Roles {
    /// The assumption about each task state.
    pub(super) rows: BTreeMap<usize, AssumptionRow>,
    /// The states on the paths on which the saga succeeds.
    pub(super) forward: States,
    /// The branches that give up although they are on such a path.
    pub(super) abandoned: Exits,
    /// The transitions to a compensation that cannot work, because an error has replaced its data.
    pub(super) starved: Exits,
    /// The value that is missing after each transition, given as its source and its target.
    pub(super) missing: BTreeMap<(usize, Option<usize>), Missing>,
    /// Whether `States.ALL` matches `States.DataLimitExceeded`.
    pub(super) all_matches_data_limit: bool,
}

/// Returns the name that describes each state. If only the name of its function is clear, that name
/// is used.
pub(super) fn names(machine: &StateMachine) -> Vec<Name> {
    machine.states.iter().map(|state| descriptive_name(machine, state)).collect()
}

fn descriptive_name(machine: &StateMachine, state: &State) -> Name {
    let own = Name::new(if state.origin == Origin::LostInput { "" } else { &state.name });
    let Some(resource) = state.task().map(|task| &task.resource) else { return own };
    let label = resource.label();

    // `ReleaseStockFailed` may report a failed release, or be the release after a failure.
    let is_settled = !own.undoes() && label.undoes() && label.has_verb_of(&own);

    let is_only_caller = |function: &Option<String>| {
        let mut others = machine.states.iter().filter(|other| other.name != state.name);
        !others.any(|other| other.task().is_some_and(|task| task.resource.function == *function))
    };
    let is_silent = !own.has_verb() && !own.is_for_operator() && !own.is_negative();
    let is_described = is_silent && label.has_verb() && is_only_caller(&resource.function);

    if is_settled || is_described { label } else { own }
}

/// Returns whether every reading has a step: a task that may have an effect, on a successful path
/// that avoids all recovery.
pub(super) fn has_obvious_step(machine: &StateMachine, names: &[Name], saved: &Saved<'_>) -> bool {
    let assumption = |id: usize| saved(&machine.states[id].name);
    let may_recover = |id: &usize| {
        names[*id].is_negative() || assumption(*id).is_some_and(|it| !it.role.is_step())
    };
    let forward = machine.successful(&(0..names.len()).filter(may_recover).collect());

    machine.tasks().any(|(id, task)| {
        forward.contains(&id) && !matches!(Effect::of(&names[id], task), Effect::None(_))
    })
}

/// Returns the values that are missing in a reading. It asks only about transitions that lack
/// nothing else.
fn missing(
    machine: &StateMachine,
    reading: &Reading<'_>,
) -> BTreeMap<(usize, Option<usize>), Missing> {
    let is_missing = |reader: usize, value: &Missing| {
        let Some(field) = &value.unless else { return true };
        let reason = format!(
            "The reply replaces the input, and {} then needs that field. To keep the input, give the task a \
             `ResultPath`, or an `Output` in JSONata",
            machine.states[reader].name
        );
        reading.ask(Doubt::drops(machine.states[field.task].place(), &field.name).because(&reason))
    };

    let mut all = BTreeMap::new();
    for (id, state) in machine.states.iter().enumerate() {
        for (reader, value) in &state.missing {
            if let Entry::Vacant(entry) = all.entry((id, *reader))
                && is_missing(reader.unwrap_or(id), value)
            {
                entry.insert(value.clone());
            }
        }
    }
    all
}

impl Roles {
    pub(super) fn new(
        machine: &StateMachine,
        names: &[Name],
        saved: &Saved<'_>,
        reading: &Reading<'_>,
    ) -> Self {
        let own = |(id, _): (usize, _)| Some((id, saved(&machine.states[id].name)?));
        let declared = machine.tasks().filter_map(own).collect();
        let roles = Inference::run(machine, names, declared, reading);

        let starved = roles.starved(machine, reading);
        let missing = missing(machine, reading);
        let abandoned = choices::abandoning(machine, &roles, reading);
        let all_matches_data_limit = errors::all_matches_data_limit(machine, reading);
        Self { abandoned, starved, missing, all_matches_data_limit, ..roles }
    }

    fn starved(&self, machine: &StateMachine, reading: &Reading<'_>) -> Exits {
        // A task still runs with the wrong value. That matters only for a compensation, which then
        // undoes nothing.
        let matters = |lost: &&LossAt| {
            let state = &machine.states[lost.task];
            let doubt = Doubt::needs_input(state.place())
                .because("A catcher replaces the input that it passes on");
            // A definition without parameters says nothing about data, so its report describes the
            // control flow.
            let guess = state.task().is_some_and(|task| !task.resource.is_bare());
            self.role(lost.task) == Some(TaskRole::Compensation)
                && lost.loss != Loss::Result
                && (lost.loss == Loss::Field
                    || reading.ask(Doubt { guess, hides_defects: !guess, ..doubt }))
        };

        let states = machine.states.iter().enumerate();
        states
            .flat_map(|(id, state)| {
                state.losses.iter().filter(matters).map(move |lost| (id, Some(lost.next)))
            })
            .collect()
    }

    pub(super) fn role(&self, id: usize) -> Option<TaskRole> {
        self.rows.get(&id).map(|row| row.assumption.role)
    }

    pub(super) fn is_step(&self, id: usize) -> bool {
        self.role(id).is_some_and(TaskRole::is_step)
    }

    /// Returns whether a task has no effect, but the saga must roll back if it fails.
    pub(super) fn is_check(&self, machine: &StateMachine, id: usize) -> bool {
        let state = &machine.states[id];
        self.role(id) == Some(TaskRole::NoEffect)
            && self.forward.contains(&id)
            && !Name::new(&state.name).only_reports()
            && state.task().is_some_and(|task| !task.resource.is_message())
    }

    /// Returns whether the saga is complete even if the execution fails at a state.
    pub(super) fn is_complete_at(&self, machine: &StateMachine, id: usize) -> bool {
        let is_dispensable = |later: usize| {
            self.forward.contains(&later)
                && !self.is_check(machine, later)
                && matches!(self.role(later), None | Some(TaskRole::NoEffect | TaskRole::Optional))
        };
        // A failure in a branch also stops the other branches.
        let outermost = machine.scopes(id).last().unwrap_or(id);
        machine.onward(outermost).into_iter().all(is_dispensable)
    }

    pub(super) fn with(&self, roles: &[TaskRole]) -> States {
        let rows = self.rows.iter().filter(|(_, row)| roles.contains(&row.assumption.role));
        rows.map(|(id, _)| *id).collect()
    }

    /// Returns the assumption about each task of the source.
    pub(super) fn table(&self, machine: &StateMachine) -> Vec<AssumptionRow> {
        let rows = self.rows.iter().filter(|(id, _)| machine.states[**id].origin == Origin::Source);
        rows.map(|(_, row)| row.clone()).collect()
    }

    /// Checks that each compensation undoes steps.
    pub(super) fn validate(&self) -> Result<(), Error> {
        let steps =
            || self.rows.values().filter(|row| row.assumption.role.is_step()).map(|row| &*row.task);

        for row in self.rows.values().filter(|row| row.assumption.role == TaskRole::Compensation) {
            let undoes = &row.assumption.undoes;
            let problem = match undoes.iter().find(|name| steps().all(|step| step != *name)) {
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

    /// Returns notes on the tasks that are named like compensations but match no step.
    pub(super) fn notes(&self) -> Vec<String> {
        let is_unpaired = |row: &&AssumptionRow| {
            row.assumption.role == TaskRole::NoEffect
                && row.is_inferred
                && Name::new(&row.task).undoes()
        };

        let unpaired = self.rows.values().filter(is_unpaired).map(|row| {
            format!(
                "{} is named like a compensation, but matches no step. If it undoes one, say so in the assumptions",
                quoted(&row.task)
            )
        });
        unpaired.collect()
    }

    pub(super) fn why_not_a_saga(&self) -> Option<&'static str> {
        let is_declared =
            |row: &AssumptionRow| !row.is_inferred && row.assumption.role == TaskRole::Handover;

        if self.rows.is_empty() {
            Some("It has no Task states")
        } else if self.forward.is_empty() && self.rows.values().all(|row| row.is_inferred) {
            Some("No path succeeds without an error")
        } else if self.with(&[TaskRole::Compensation]).is_empty()
            && !self.rows.values().any(|row| row.assumption.role.is_step() || is_declared(row))
        {
            Some(single_write::REASON)
        } else {
            None
        }
    }
}
