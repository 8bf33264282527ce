//! Relates Choice states to the steps around them, without evaluating their conditions.

use std::collections::BTreeSet;

use super::{
    roles::Roles,
    syntax::{Body, Choice, Origin, State, StateMachine, States},
};
use crate::{
    TaskRole,
    error::quoted,
    names::Name,
    readings::{Doubt, Reading},
    skips::{SKIPS, skip_note, skipping},
};

/// Words that suggest that a value says whether a request was granted.
const STATUS: &str = "status success successful succeeded ok error failed failure approved declined \
    accepted rejected reserved paid booked charged confirmed available outcome";

/// Returns the Choice that runs straight after a task and at no other time.
pub(super) fn following(machine: &StateMachine, task: usize) -> Option<(usize, &Choice)> {
    let mut id = task;
    loop {
        id = machine.states[id].next?;
        let exits = machine.states.iter().flat_map(|state| state.onward().chain(state.handlers()));
        if exits.chain([machine.start]).filter(|target| *target == id).count() > 1 {
            return None;
        }

        match &machine.states[id].body {
            Body::Choice(choice) => return Some((id, choice)),
            Body::Pass { .. } => {}
            _ => return None,
        }
    }
}

/// Returns the targets that succeed without another step, although another branch has one.
fn early_targets(machine: &StateMachine, roles: &Roles, choice: &Choice) -> States {
    let has_step = |start: &usize| {
        let mut later = machine.onward(*start).into_iter();
        later.any(|id| roles.is_step(id) && roles.forward.contains(&id))
    };

    let targets: States =
        choice.targets.iter().copied().filter(|target| roles.forward.contains(target)).collect();
    let (long, short): (States, States) = targets.into_iter().partition(has_step);
    if long.is_empty() { long } else { short }
}

/// Returns whether the Choice after a step seems to test whether the step was refused.
pub(super) fn tests_result(machine: &StateMachine, roles: &Roles, step: usize) -> bool {
    let Some(((_, choice), task)) = following(machine, step).zip(machine.states[step].task())
    else {
        return false;
    };

    let is_status = |input: &String| {
        let is_whole = ["result", "body", ".stage", ".state"]
            .iter()
            .any(|suffix| input.to_lowercase().ends_with(suffix));
        task.results.iter().any(|path| input.contains(path))
            && (is_whole || Name::new(input).has(STATUS))
    };
    let gives_up = choice.targets.iter().any(|target| !roles.forward.contains(target))
        || !early_targets(machine, roles, choice).is_empty();

    roles.forward.contains(&step)
        && choice.inputs.iter().any(|paths| !paths.is_empty())
        && choice.inputs.iter().flatten().all(is_status)
        && gives_up
}

/// Returns for each branch whether it needs the step to have been granted, to have been refused, or
/// neither.
pub(super) fn guards(
    machine: &StateMachine,
    roles: &Roles,
    step: usize,
    (id, choice): (usize, &Choice),
) -> Vec<Option<bool>> {
    let name = &machine.states[step].name;
    let undoes =
        |id: &usize| roles.rows.get(id).is_some_and(|row| row.assumption.undoes.contains(name));
    let early = early_targets(machine, roles, choice);

    let guard = |target: &usize| {
        if roles.abandoned.contains(&(id, Some(*target))) {
            Some(false)
        } else if roles.forward.contains(target) {
            (!early.contains(target)).then_some(true)
        } else {
            // A branch that compensates the step expects that it may have taken effect.
            (!machine.onward(*target).iter().any(undoes)).then_some(false)
        }
    };
    choice.targets.iter().map(guard).collect()
}

/// Transitions, each from a state to the next one or to the end of its branch.
pub(super) type Exits = BTreeSet<(usize, Option<usize>)>;

/// Returns the states that can follow a transition without an error, also after the enclosing
/// states.
fn remainder(machine: &StateMachine, id: usize, next: Option<usize>) -> States {
    let outer = machine.scopes(id).skip(1).filter_map(|scope| machine.states[scope].next);
    machine.reach(next.into_iter().chain(outer), |_, state| state.onward().collect())
}

/// Returns whether a state ends a branch of `parent` without raising an error.
fn ends_branch(state: &State, parent: Option<usize>) -> bool {
    state.parent == parent && state.successors().is_empty() && !matches!(state.body, Body::Fail(..))
}

/// Returns the branches that give up although they lead to a successful ending, like the one for a
/// failed credit check.
///
/// Such a branch skips steps. So does one that does not need them, and only the user knows which.
pub(super) fn abandoning(machine: &StateMachine, roles: &Roles, reading: &Reading<'_>) -> Exits {
    let recovery = roles.with(&[TaskRole::Compensation, TaskRole::Handover]);
    let succeeding = machine.successful(&recovery);
    let hidden = hidden_failures(machine, roles);
    let steps = || roles.forward.iter().copied().filter(|id| roles.is_step(*id));
    let after_step: States = steps().flat_map(|step| machine.after(step)).collect();

    let mut exits = Exits::new();
    for &id in roles.forward.intersection(&after_step) {
        let state = &machine.states[id];
        let Body::Choice(choice) = &state.body else { continue };

        let branch = |target: &usize| {
            let later = machine
                .reach([*target], |_, state| state.onward().filter(|next| *next != id).collect());
            // The exit of a loop skips only further iterations.
            let ends = later.iter().any(|other| ends_branch(&machine.states[*other], state.parent));
            let has_failed = !roles.forward.contains(target)
                && hidden.iter().any(|(source, _)| later.contains(source));
            (ends && succeeding.contains(target) && !has_failed)
                .then(|| (*target, later.into_iter().filter(|id| roles.is_step(*id)).collect()))
        };

        for target in skipping(&choice.targets.iter().filter_map(branch).collect()) {
            let doubt = Doubt::gives_up(state.place(), &machine.states[target].name).because(SKIPS);
            if reading.ask(doubt) {
                exits.insert((id, Some(target)));
            }
        }
    }
    exits
}

/// Returns the states off the successful path that have passed a state like `OrderRejected`, and no
/// compensation.
fn given_up(machine: &StateMachine, roles: &Roles) -> States {
    let recovery = roles.with(&[TaskRole::Compensation, TaskRole::Handover]);
    // After an error, a step or a Choice may still rescue the saga.
    let is_passive = |id: &usize| {
        let is_choice = matches!(machine.states[*id].body, Body::Choice(_));
        !roles.forward.contains(id) && !recovery.contains(id) && !roles.is_step(*id) && !is_choice
    };
    let is_negative = |id: &usize| {
        let state = &machine.states[*id];
        state.origin != Origin::LostInput && Name::new(&state.name).is_negative()
    };

    let named = (0..machine.states.len()).filter(is_passive).filter(is_negative);
    let caught =
        machine.reach(named, |_, state| state.next.into_iter().filter(is_passive).collect());
    &caught | &(&machine.successful(&recovery) - &roles.forward)
}

/// Returns the transitions after which the execution succeeds, although it has passed a state like
/// `OrderRejected` and only tasks without an effect remain.
pub(super) fn hidden_failures(machine: &StateMachine, roles: &Roles) -> Exits {
    let is_forward = |id: usize| roles.forward.contains(&id);
    let is_idle = |id: usize| roles.role(id).is_none_or(|role| role == TaskRole::NoEffect);

    let mut exits = Exits::new();
    for id in given_up(machine, roles) {
        let state = &machine.states[id];
        if matches!(state.body, Body::Fail(..)) || !state.parent.is_none_or(is_forward) {
            continue;
        }

        let rejoining =
            state.successors().iter().copied().filter(|next| is_forward(*next)).map(Some);
        for next in rejoining.chain(state.successors().is_empty().then_some(None)) {
            if remainder(machine, id, next).into_iter().all(is_idle) {
                exits.insert((id, next));
            }
        }
    }
    exits
}

/// Returns notes on the branches whose outcome is a guess.
pub(super) fn early_endings(machine: &StateMachine, roles: &Roles) -> Vec<String> {
    let name = |id: usize| quoted(&machine.states[id].name);
    let sources: States =
        hidden_failures(machine, roles).into_iter().map(|(source, _)| source).collect();
    let failure =
        |id| format!("An execution that ends through {} counts as a failed saga", name(id));
    let mut notes: Vec<String> = sources.iter().copied().map(failure).collect();

    let succeeding = machine.successful(&roles.with(&[TaskRole::Compensation, TaskRole::Handover]));
    for id in &roles.forward {
        let Body::Choice(choice) = &machine.states[*id].body else { continue };

        let later = |target: usize| {
            let is_open = |next: &usize| next != id && succeeding.contains(next);
            machine.reach([target], |_, state| state.onward().filter(is_open).collect())
        };
        let steps = |target: usize| later(target).into_iter().filter(|id| roles.is_step(*id));
        let is_cut = |target: &usize| {
            roles.abandoned.contains(&(*id, Some(*target)))
                || (!roles.forward.contains(target) && !later(*target).is_disjoint(&sources))
        };

        let targets = choice.targets.iter().copied().filter(|target| succeeding.contains(target));
        let branches = targets
            .filter(|target| !is_cut(target))
            .map(|target| (target, steps(target).collect()));
        notes.extend(
            skipping(&branches.collect()).map(|target| skip_note(&name(*id), &name(target))),
        );
    }
    notes
}
