//! Asks about the tasks and branches whose meaning a Seata definition does not declare.

use std::collections::BTreeSet;

use super::{
    Body, Chart, State, TaskType, choices,
    roles::{self, Rows},
};
use crate::{
    TaskRole,
    names::Name,
    readings::{Doubt, Reading},
    skips::{SKIPS, skipping},
};

const ANSWERED: &str = "the answer to a question says so";

fn exits(state: &State) -> Vec<usize> {
    state.successors().into_iter().chain(state.handlers()).collect()
}

/// Asks whether a `CompensateState` undoes its step, if it repeats the step's call or belongs to
/// another step's service.
pub(super) fn settle_compensations(chart: &Chart, rows: &mut Rows, reading: &Reading<'_>) {
    let routed = chart.routed();
    let tasks = || {
        routed.iter().map(|id| &chart.states[*id]).filter_map(|state| Some((state, state.task()?)))
    };

    for (state, step) in tasks() {
        let Some(id) = step.compensation else { continue };
        let (Some(task), Some(row)) = (chart.states[id].task(), rows.get_mut(&id)) else {
            continue;
        };

        let reason = if task.service == step.service {
            let is_same = !task.method.is_empty()
                && (&task.method, &task.input) == (&step.method, &step.input);
            is_same.then_some("It makes the same call as the step")
        } else {
            let is_other = tasks()
                .any(|(_, other)| other.compensation.is_some() && other.service == task.service);
            is_other.then_some("It calls the service of another step")
        };

        let doubt =
            |reason| Doubt::undoes((&row.task, row.line), &state.name, true).because(reason);
        if row.is_inferred && reason.is_some_and(|reason| !reading.ask(doubt(reason))) {
            row.assumption.undoes.retain(|undone| *undone != state.name);
            row.reason = ANSWERED.into();
            if row.assumption.undoes.is_empty() {
                row.assumption.role = TaskRole::NoEffect;
            }
        }
    }
}

/// Asks whether a task that follows a failure undoes a step without a `CompensateState`, and
/// otherwise whether the step has an effect at all.
pub(super) fn settle_roles(chart: &Chart, rows: &mut Rows, reading: &Reading<'_>) {
    let routed = chart.routed();
    let forward = roles::forward(chart, &routed);
    let service =
        |id: &usize| chart.states[*id].task().filter(|task| task.kind == TaskType::Service);
    let place = |id: usize| (&*chart.states[id].name, chart.states[id].line);

    let may_undo = |id: &usize| {
        let name = service(id).map(|task| Name::new(&task.method));
        name.is_some_and(|name| !name.is_query() && !name.only_reports())
            && !forward.contains(id)
            && rows[id].is_inferred
            && rows[id].assumption.role == TaskRole::NoEffect
    };
    let candidates: Vec<usize> = routed.iter().copied().filter(may_undo).collect();

    for &step in &routed {
        let Some(task) = service(&step).filter(|task| task.compensation.is_none()) else {
            continue;
        };
        let name = &chart.states[step].name;
        if rows[&step].assumption.role != TaskRole::Step
            || rows.values().any(|row| row.assumption.undoes.contains(name))
        {
            continue;
        }

        let is_certain = task.is_for_update
            || !rows[&step].is_inferred
            || [&task.method, name].into_iter().any(|text| Name::new(text).writes());

        // The first candidate that is confirmed wins, so the most similar name is asked about
        // first.
        let later = chart.reach([step], exits);
        let mut candidates: Vec<usize> =
            candidates.iter().copied().filter(|id| later.contains(id)).collect();
        candidates.sort_by_key(|id| {
            std::cmp::Reverse(Name::new(place(*id).0).shared_words(&Name::new(name)))
        });

        let undoes = |id: &usize| {
            let reason = "It runs only after a failure, but is not the step's `CompensateState`";
            reading.ask(Doubt::undoes(place(*id), name, is_certain).because(reason))
        };
        let doubt = Doubt::effect(place(step))
            .because("It has neither `CompensateState` nor `IsForUpdate`");
        if let Some(row) = candidates.into_iter().find(undoes).and_then(|id| rows.get_mut(&id)) {
            row.assumption.role = TaskRole::Compensation;
            row.reason = ANSWERED.into();
            row.assumption.undoes.push(name.clone());
        } else if let Some(row) = rows.get_mut(&step)
            && !is_certain
            && !reading.ask(doubt)
        {
            row.assumption.role = TaskRole::NoEffect;
            row.reason = ANSWERED.into();
        }
    }
}

/// Returns the choices that lead the refusal of the step before them to a fallback. That is another
/// step which only the refusal reaches, and which does the same work.
pub(super) fn replacing(chart: &Chart, rows: &Rows, reading: &Reading<'_>) -> BTreeSet<usize> {
    let routed = chart.routed();
    let forward = roles::forward(chart, &routed);
    let is_step = |id: &usize| rows.get(id).is_some_and(|row| row.assumption.role.is_step());
    let verb = |id: usize| Name::new(chart.states[id].task().map_or("", |task| &task.method));

    let mut choices = BTreeSet::new();
    for (choice, correlation) in choices::correlations(chart, &routed) {
        let (step, targets) = (correlation.task, chart.states[choice].successors());
        let [succeeded, failed] = [correlation.succeeded, correlation.failed].map(|branches| {
            let starts = branches.iter().filter_map(|it| targets.get(*it)).copied();
            &chart.reach(starts, State::successors) & &forward
        });
        let is_new = |id: &&usize| is_step(id) && failed.contains(id) && !succeeded.contains(id);
        let Some(&fallback) = routed.iter().find(is_new) else { continue };

        let (state, own) = (&chart.states[fallback], &chart.states[step]);
        let doubt = Doubt::replaces((&state.name, state.line), &own.name)
            .because("It runs after that step is refused, and the saga can then succeed");
        if is_step(&step)
            && own.next == Some(choice)
            && !succeeded.is_empty()
            && !failed.contains(&step)
            && (verb(fallback).has_verb_of(&verb(step)) || reading.ask(doubt))
        {
            choices.insert(choice);
        }
    }
    choices
}

/// Returns each choice and target that gives up, although it leads to a successful ending.
pub(super) fn abandoning(
    chart: &Chart,
    rows: &Rows,
    reading: &Reading<'_>,
) -> BTreeSet<(usize, usize)> {
    let routed = chart.routed();
    let forward = roles::forward(chart, &routed);
    let correlations = choices::correlations(chart, &routed);
    let steps: BTreeSet<usize> =
        rows.iter().filter(|(_, row)| row.assumption.role.is_step()).map(|(id, _)| *id).collect();
    let after_step = chart.reach(steps.iter().copied(), State::successors);

    // A choice that tests the status of a step is followed exactly.
    let is_open = |id: &&usize| {
        matches!(chart.states[**id].body, Body::Choice { .. })
            && after_step.contains(id)
            && correlations.get(id).is_none_or(|correlation| !steps.contains(&correlation.task))
    };

    let mut exits = BTreeSet::new();
    for &id in forward.iter().filter(is_open) {
        let state = &chart.states[id];
        let later = |target: usize| chart.reach([target], State::successors);
        let targets = state
            .successors()
            .into_iter()
            .filter(|target| forward.contains(target) && !later(*target).contains(&id));
        let branches = targets.map(|target| (target, &later(target) & &steps)).collect();

        for target in skipping(&branches) {
            let name = &chart.states[target].name;
            let doubt = Doubt::gives_up((&state.name, state.line), name).because(SKIPS);
            if (branches[&target].is_empty() && Name::new(name).is_negative()) || reading.ask(doubt)
            {
                exits.insert((id, target));
            }
        }
    }
    exits
}
