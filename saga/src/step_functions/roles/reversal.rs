//! Looks for any sign that one task undoes another. This needs less evidence than a role does.

use super::{effect::Effect, pairing::is_related};
use crate::{
    names::Name,
    step_functions::syntax::{State, StateMachine, States, Task},
};

/// Returns whether some task may undo an earlier one.
pub(in crate::step_functions) fn may_undo(machine: &StateMachine) -> bool {
    let names = super::names(machine);
    let acts =
        |(id, task): &(usize, &Task)| !matches!(Effect::of(&names[*id], task), Effect::None(_));
    let steps: Vec<_> =
        machine.tasks().filter(acts).map(|(id, task)| (id, task, machine.after(id))).collect();
    let successful = machine.successful(&States::new());
    let handlers = machine.states.iter().flat_map(State::handlers);
    let caught = machine.reach(handlers, |_, state| state.onward().collect());

    steps.iter().any(|(id, task, _)| {
        let (name, resource) = (&names[*id], &task.resource);
        let action = Name::new(&resource.action);
        let is_recovery =
            (!successful.contains(id) || name.is_negative()) && !name.is_for_operator();
        let bypassing = machine.successful(&States::from([*id]));
        let polls = machine.states[*id].next.is_some_and(|it| machine.onward(it).contains(id));
        let is_unexplained = resource.is_opaque() && !name.has_verb() && !polls;
        let undoes = name.undoes() || action.undoes() || resource.label().undoes();
        let mut earlier = steps.iter().filter(|(step, _, later)| step != id && later.contains(id));
        earlier.any(|(step, other, _)| {
            let is_conditional = bypassing.contains(step) || caught.contains(id);
            let pairs = [(name, &names[*step]), (&action, &Name::new(&other.resource.action))];
            is_recovery
                || (is_conditional && (undoes || is_unexplained))
                || pairs.iter().any(|(own, step)| {
                    own.mirrors(step) || (own.undoes() && (own.is_vague() || is_related(own, step)))
                })
        })
    })
}

/// Returns the tasks that take or release a lock: a row that every successful run updates, and then
/// updates back.
pub(super) fn locks(machine: &StateMachine, names: &[Name]) -> States {
    let rows =
        || machine.tasks().filter(|(_, it)| it.resource.table.is_some() && it.resource.writes());
    let is_release =
        |id: usize| names[id].undoes() && machine.successful(&States::from([id])).is_empty();

    let mut locks = States::new();
    for (release, own) in rows().filter(|(id, _)| is_release(*id)) {
        let takes = |(id, other): &(usize, &Task)| {
            names[*id].acquires()
                && own.resource.table == other.resource.table
                && own.resource.row.is_same(&other.resource.row) == Some(true)
                && machine.after(*id).contains(&release)
        };
        locks.extend(rows().filter(takes).flat_map(|(id, _)| [id, release]));
    }
    locks
}
