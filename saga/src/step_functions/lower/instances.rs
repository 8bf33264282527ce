//! Copies the states inside a Map state for each item.

use coordinator_workflow::Workflow;

use super::Instance;
use crate::{
    Error, TaskRole,
    error::quoted,
    step_functions::{
        errors::ALL,
        roles::Roles,
        syntax::{self, Body, Map, StateMachine, Tolerance},
    },
};

/// Returns whether the items of a Map state contain all steps, and no item can fail or stop
/// another.
fn has_independent_items(machine: &StateMachine, roles: &Roles, id: usize, map: &Map) -> bool {
    let is_inside = |other: &usize| machine.scopes(*other).any(|it| it == id);
    let can_fail = |state: &syntax::State| match &state.body {
        Body::Pass { .. } => false,
        Body::Choice(choice) => choice.is_partial,
        _ => !state.catch.iter().any(|it| it.errors == [ALL]),
    };
    let mut members = machine.states.iter().filter(|it| it.parent == Some(id));
    let roles =
        roles.with(&[TaskRole::Step, TaskRole::Pivot, TaskRole::Optional, TaskRole::Compensation]);
    roles.iter().all(is_inside) && (map.tolerance == Tolerance::All || !members.any(can_fail))
}

/// Returns the error for a definition that exceeds a limit at this state.
pub(in crate::step_functions) fn too_large(state: &syntax::State) -> Error {
    let (tasks, states) = (Workflow::MAX_TASKS, Workflow::MAX_STATES);
    let message = format!(
        "the definition has more than {tasks} tasks or {states} states, counting each Map item: \
         check a part of it"
    );
    Error::new(state.line, 0, message)
}

/// Returns the copies of all states, in the order of the source.
pub(super) fn instances(
    machine: &StateMachine,
    roles: &Roles,
    notes: &mut Vec<String>,
) -> Result<Vec<Instance>, Error> {
    // For each state, the items that the states inside it belong to.
    let mut inside: Vec<Vec<Vec<u8>>> = Vec::new();
    let mut all: Vec<Instance> = Vec::new();
    for (id, state) in machine.states.iter().enumerate() {
        let mut paths = state.parent.map_or_else(|| vec![Vec::new()], |it| inside[it].clone());
        all.extend(paths.iter().map(|path| (id, path.clone())));
        let tasks = all.iter().filter(|(id, _)| roles.rows.contains_key(id)).count();
        if tasks > Workflow::MAX_TASKS || all.len() > Workflow::MAX_STATES {
            return Err(too_large(state));
        }

        if let Body::Map(map) = &state.body {
            let name = quoted(&state.name);
            let (items, note) = if has_independent_items(machine, roles, id, map) {
                (1, format!("Each item of {name} is a saga of its own, so 1 item is checked"))
            } else {
                (2, format!("The Map state {name} is checked with 2 items"))
            };
            notes.push(note);
            paths = paths
                .iter()
                .flat_map(|path| (1..=items).map(|it| [&path[..], &[it]].concat()))
                .collect();
        }
        inside.push(paths);
    }

    all.sort_by_key(|(id, path)| (machine.states[*id].line, *id, path.clone()));
    Ok(all)
}
