//! Static analysis of the tasks that each state contains or leads to.

use alloc::{format, vec::Vec};

use super::{
    Invalid,
    flow::{at, fixed_point},
};
use crate::{Definition, Interruption, Kind, Role, State, StateId, TaskSet, Workflow};

/// Returns the tasks that can run in each state or after it, within its lane.
///
/// # Errors
/// If nesting is too deep, or a task can be in progress in two lanes at once.
pub(super) fn contents(definition: &Definition) -> Result<Vec<TaskSet>, Invalid> {
    let compensations = definition.tasks.iter().filter_map(|task| match task.role {
        Role::Step { compensation, .. } => compensation,
        _ => None,
    });
    let compensations: Vec<StateId> = compensations.collect();
    let start = (0, TaskSet::EMPTY);
    let contents = fixed_point(&definition.states, start, |contents, _, kind| {
        let own = if let Kind::Task { task, .. } = kind { Some(*task) } else { None };
        let undone = if matches!(kind, Kind::Compensate { .. }) { &compensations[..] } else { &[] };
        let inside = kind.lanes().iter().map(|lane| lane.start).chain(undone.iter().copied());
        let after = kind.successors().into_iter().chain(kind.catchers().iter().map(|it| it.next));
        let reached = inside.map(|id| (1, id)).chain(after.map(|id| (0, id)));
        reached.fold((0, TaskSet::from_iter(own)), |(depth, tasks): (u32, _), (deeper, id)| {
            let (inner, more) = at(contents, id);
            (depth.max(inner + deeper).min(Workflow::MAX_DEPTH + 1), tasks | more)
        })
    });

    for (state, (depth, _)) in definition.states.iter().zip(&contents) {
        if *depth > Workflow::MAX_DEPTH {
            let limit = Workflow::MAX_DEPTH;
            return Err(Invalid::at(state, &format!("nests more than {limit} levels of states")));
        }

        let mut seen = TaskSet::EMPTY;
        for lane in state.kind.lanes() {
            let (_, tasks) = at(&contents, lane.start);
            if !(seen & tasks).is_empty() {
                return Err(Invalid::at(state, "has lanes that share a task"));
            }
            seen = seen | tasks;
        }
    }
    Ok(contents.into_iter().map(|(_, tasks)| tasks).collect())
}

/// Returns the tasks that a loop, the retry of a parallel state or the handler of an interruption
/// may call again.
pub(super) fn repeatable(definition: &Definition, contents: &[TaskSet]) -> TaskSet {
    let union = |states: &mut dyn Iterator<Item = StateId>| {
        states.fold(TaskSet::EMPTY, |all, id| all | at(contents, id))
    };
    let mut handlers =
        Interruption::ALL.into_iter().filter_map(|it| definition.interrupt(it)?.handler);
    let mut repeatable = union(&mut handlers);

    for (State { kind, .. }, all) in definition.states.iter().zip(contents) {
        let later = union(&mut kind.catchers().iter().map(|it| it.next).chain(kind.successors()));
        let inside = match kind {
            Kind::Task { task, .. } => TaskSet::one(*task),
            Kind::Compensate { .. } => *all,
            _ => union(&mut kind.lanes().iter().map(|lane| lane.start)),
        };
        let is_retried = !kind.lanes().is_empty() && !kind.retriers().is_empty();
        repeatable = repeatable | if is_retried { inside } else { inside & later };
    }
    repeatable
}
