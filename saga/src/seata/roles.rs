//! Decides the role of each task. `CompensateState` settles most of them.

use std::collections::{BTreeMap, BTreeSet};

use super::{Body, Chart, State, Task, TaskType};
use crate::{
    Assumption, AssumptionRow, Error, TaskRole,
    error::{quoted, suggestion},
    skips::{skip_note, skipping},
};

/// The first words of methods that leave nothing to undo.
const HARMLESS: &[&str] = &[
    "get",
    "query",
    "find",
    "read",
    "select",
    "search",
    "check",
    "validate",
    "verify",
    "calculate",
    "is",
    "has",
    "notify",
    "log",
];

/// The assumptions, by the index of the task's state.
pub(super) type Rows = BTreeMap<usize, AssumptionRow>;

/// Returns a row for each task that can run.
pub(super) fn rows<'a>(chart: &Chart, saved: impl Fn(&str) -> Option<&'a Assumption>) -> Rows {
    let routed = chart.routed();
    let mut undone: BTreeMap<usize, Vec<String>> = BTreeMap::new();
    for state in routed.iter().map(|index| &chart.states[*index]) {
        if let Some(compensation) = state.task().and_then(|task| task.compensation) {
            undone.entry(compensation).or_default().push(state.name.clone());
        }
    }

    let forward = forward(chart, &routed);
    let row = |&index: &usize| {
        let state = &chart.states[index];
        let task = state.task()?;
        let own = saved(&state.name);
        let (inferred, reason) = match undone.get(&index) {
            Some(steps) if task.compensation.is_none() || !routed.contains(&index) => {
                let assumption =
                    Assumption { undoes: steps.clone(), ..TaskRole::Compensation.into() };
                (assumption, "named as a `CompensateState`")
            }
            _ => {
                let (role, reason) = infer(task, forward.contains(&index));
                (role.into(), reason)
            }
        };

        let row = AssumptionRow {
            task: state.name.clone(),
            line: state.line,
            assumption: own.cloned().unwrap_or(inferred),
            reason: if own.is_some() { "set in the assumptions" } else { reason }.into(),
            is_inferred: own.is_none(),
            is_in_doubt: false,
        };
        Some((index, row))
    };
    routed.iter().chain(undone.keys()).filter_map(row).collect()
}

fn infer(task: &Task, is_forward: bool) -> (TaskRole, &'static str) {
    let mut words = task.method.split(|c: char| !c.is_lowercase());
    let does_more = ["And", "OrCreate", "OrAdd", "checkIn", "checkOut"]
        .iter()
        .any(|phrase| has_words(&task.method, phrase));
    let is_harmless = !does_more && words.next().is_some_and(|verb| HARMLESS.contains(&verb));

    match task.kind {
        TaskType::Script => (TaskRole::NoEffect, "a script"),
        TaskType::SubMachine => (TaskRole::Step, "calls another state machine"),
        _ if task.compensation.is_some() => (TaskRole::Step, "has a `CompensateState`"),
        _ if task.is_for_update => (TaskRole::Step, "has `IsForUpdate`"),
        _ if !is_forward => (TaskRole::NoEffect, "runs only after a failure"),
        _ if is_harmless => {
            (TaskRole::NoEffect, "its method is named like a query or a notification")
        }
        _ => (TaskRole::Step, "nothing shows that it has no effect"),
    }
}

/// Returns whether a name in camel case contains these whole words.
fn has_words(name: &str, words: &str) -> bool {
    name.split(words).skip(1).any(|rest| !rest.starts_with(char::is_lowercase))
}

/// Returns the states from which the machine can succeed, except those that only an exception or a
/// rollback leads to.
pub(super) fn forward(chart: &Chart, routed: &[usize]) -> BTreeSet<usize> {
    let is_open = |index: &usize| !matches!(chart.states[*index].body, Body::Trigger | Body::Fail);
    let mut reached = BTreeSet::new();
    let mut pending = vec![chart.start];
    while let Some(index) = pending.pop() {
        if is_open(&index) && reached.insert(index) {
            pending.extend(chart.states[index].successors());
        }
    }

    let mut succeeding = BTreeSet::new();
    loop {
        let before = succeeding.len();
        for index in routed.iter().rev().filter(|index| reached.contains(index)) {
            let next = chart.states[*index].successors();
            if next.is_empty() || next.iter().any(|successor| succeeding.contains(successor)) {
                succeeding.insert(*index);
            }
        }
        if succeeding.len() == before {
            return succeeding;
        }
    }
}

/// Returns the states that run only after a rollback, with no step since.
pub(super) fn rolled_back(chart: &Chart, rows: &Rows) -> BTreeSet<usize> {
    let steps = rows.iter().filter(|(_, row)| row.assumption.role.is_step()).map(|(id, _)| *id);
    let active = chart.reach(steps.chain([chart.start]), |state| match state.body {
        Body::Trigger => Vec::new(),
        _ => state.successors().into_iter().chain(state.handlers()).collect(),
    });
    chart.routed().into_iter().filter(|index| !active.contains(index)).collect()
}

/// Returns a note on each branch that succeeds with fewer steps than another.
pub(super) fn early_endings(
    chart: &Chart,
    rows: &Rows,
    abandoned: &BTreeSet<(usize, usize)>,
) -> Vec<String> {
    let forward = forward(chart, &chart.routed());
    let name = |index: usize| quoted(&chart.states[index].name);
    let is_step = |index: &usize| rows.get(index).is_some_and(|row| row.assumption.role.is_step());

    let mut notes = Vec::new();
    for &choice in
        forward.iter().filter(|index| matches!(chart.states[**index].body, Body::Choice { .. }))
    {
        let onward = |state: &State| -> Vec<usize> {
            state
                .successors()
                .into_iter()
                .filter(|next| *next != choice && forward.contains(next))
                .collect()
        };
        let steps = |target| chart.reach([target], onward).into_iter().filter(is_step).collect();

        let targets = onward(&chart.states[choice]).into_iter();
        let branches = targets
            .filter(|target| !abandoned.contains(&(choice, *target)))
            .map(|target| (target, steps(target)))
            .collect();
        notes.extend(skipping(&branches).map(|target| skip_note(&name(choice), &name(target))));
    }
    notes
}

/// Rejects assumptions that contradict the engine's behaviour.
pub(super) fn validate(chart: &Chart, rows: &Rows) -> Result<(), Error> {
    let routed = chart.routed();
    let steps = || rows.values().filter(|row| row.assumption.role.is_step()).map(|row| &*row.task);
    for (index, AssumptionRow { task: name, line, assumption, .. }) in rows {
        let fail = |problem: String| {
            Err(Error::new(
                *line,
                0,
                format!("{} {problem}: correct the assumptions", quoted(name)),
            ))
        };

        let Some(task) = chart.states[*index].task() else { continue };
        if let Some(step) =
            assumption.undoes.iter().find(|step| steps().all(|known| known != *step))
        {
            return fail(format!(
                "undoes {}, which is not a step{}",
                quoted(step),
                suggestion(step, steps())
            ));
        }

        if !routed.contains(index) {
            continue;
        }
        let is_update = task.compensation.is_some() || task.is_for_update;
        if is_update && !assumption.role.is_step() && assumption.role != TaskRole::Compensation {
            return fail("has `CompensateState` or `IsForUpdate`, so it has an effect".into());
        }

        if let Some(other) = task.compensation.and_then(|id| rows.get(&id))
            && !other.is_inferred
            && !other.assumption.undoes.contains(name)
        {
            return fail(format!(
                "has the `CompensateState` {}, which must be a compensation that undoes it",
                quoted(&other.task)
            ));
        }
    }
    Ok(())
}
