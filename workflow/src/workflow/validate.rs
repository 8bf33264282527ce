//! Checks the limits, names and references of a definition.

use alloc::{format, string::String, vec, vec::Vec};

use thiserror::Error;

use crate::{Definition, Interruption, Kind, Role, State, StateId, Task, TaskId, Workflow};

/// The reason why a definition is not a workflow.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{message}")]
pub struct Invalid {
    /// The line in the source file, or 0 if the error has none.
    pub line: u32,
    /// A sentence without its full stop.
    pub message: String,
}

impl Invalid {
    pub(super) fn at(state: &State, problem: &str) -> Self {
        Self { line: state.line, message: format!("`{}` {problem}", state.name) }
    }

    pub(crate) fn whole(message: impl Into<String>) -> Self {
        Self { line: 0, message: message.into() }
    }
}

/// Checks that every id exists, and returns the state that calls each task.
pub(super) fn references(definition: &Definition) -> Result<Vec<StateId>, Invalid> {
    let Definition { tasks, states, .. } = definition;
    for (count, limit, things) in [
        (tasks.len(), Workflow::MAX_TASKS, "tasks"),
        (states.len(), Workflow::MAX_STATES, "states"),
    ] {
        if count > limit {
            return Err(Invalid::whole(format!(
                "the workflow has {count} {things}, but the limit is {limit}: check a part of it"
            )));
        }
    }
    if tasks.is_empty() {
        return Err(Invalid::whole("the workflow has no tasks"));
    }

    name(&definition.name).map_err(Invalid::whole)?;
    let handlers = Interruption::ALL.into_iter().filter_map(|it| definition.interrupt(it)?.handler);
    if handlers.chain([definition.start]).any(|id| usize::from(id.0) >= states.len()) {
        return Err(Invalid::whole("the first state or a handler does not exist"));
    }

    let mut callers = vec![None; tasks.len()];
    for (id, state) in (0..).map(StateId).zip(states) {
        let at_line = |message| Invalid { line: state.line, message };
        name(&state.name).map_err(at_line)?;
        check_state(definition, state).map_err(|problem| Invalid::at(state, problem))?;
        match &state.kind {
            Kind::Task { task, .. } => {
                let index = usize::from(task.0);
                if callers.get_mut(index).is_none_or(|caller| caller.replace(id).is_some()) {
                    return Err(Invalid::at(state, "needs a task of its own"));
                }
                let task = &tasks[index];
                // Messages are identified by the names of their tasks.
                if tasks[..index].iter().any(|other| other.name == task.name) {
                    return Err(Invalid::at(
                        state,
                        "has the same name as another task: rename one",
                    ));
                }
                let errors = task.failures.iter().filter_map(|failure| failure.error.as_ref());
                let mut names = errors.chain([&task.name, &task.service]);
                names.try_for_each(|it| name(it)).map_err(at_line)?;
                check_task(definition, task).map_err(|problem| Invalid::at(state, problem))?;
            }
            Kind::Fail { error } => name(error).map_err(at_line)?,
            _ => {}
        }
    }

    callers.into_iter().collect::<Option<_>>().ok_or_else(|| Invalid::whole("a task has no state"))
}

/// Rejects control characters, because names are printed to terminals and into line-based exports.
fn name(name: &str) -> Result<(), String> {
    let is_control = |it: char| it.is_control() || matches!(it, '\u{2028}' | '\u{2029}');
    if name.is_empty() || name.chars().count() > Workflow::MAX_NAME || name.contains(is_control) {
        let limit = Workflow::MAX_NAME;
        return Err(format!("a name must be one line of 1 to {limit} printable characters"));
    }
    Ok(())
}

fn is_step(definition: &Definition, task: TaskId) -> bool {
    definition.tasks.get(usize::from(task.0)).is_some_and(|it| matches!(it.role, Role::Step { .. }))
}

fn check_state(definition: &Definition, state: &State) -> Result<(), &'static str> {
    let kind = &state.kind;
    let (successors, lanes) = (kind.successors(), kind.lanes());
    let sizes = [successors.len(), lanes.len(), kind.retriers().len(), kind.catchers().len()];
    if sizes.into_iter().any(|size| size > Workflow::MAX_RULES) {
        return Err("has too many branches, retriers or catchers");
    }

    let handlers = kind.catchers().iter().map(|catcher| catcher.next);
    let mut targets = handlers.chain(successors).chain(lanes.iter().map(|lane| lane.start));
    if targets.any(|id| usize::from(id.0) >= definition.states.len()) {
        return Err("leads to a state that does not exist");
    }
    if (0..).zip(lanes).any(|(own, lane)| lane.after.iter().any(|other| *other >= own)) {
        return Err("has a lane that waits for a later one");
    }

    match kind {
        Kind::Choice { branches } if branches.is_empty() => Err("has no branches"),
        Kind::Choice { branches } => {
            let mut guards = branches.iter().filter_map(|branch| branch.guard);
            let is_valid = guards.all(|guard| is_step(definition, guard.task));
            is_valid.then_some(()).ok_or("tests the result of a task that is not a step")
        }
        _ => Ok(()),
    }
}

fn check_task(definition: &Definition, task: &Task) -> Result<(), &'static str> {
    match &task.role {
        _ if task.failures.len() > Workflow::MAX_RULES => Err("has too many kinds of error"),
        Role::Step { compensation: Some(id), .. }
            if usize::from(id.0) >= definition.states.len() =>
        {
            Err("has a compensation that does not exist")
        }
        Role::Compensation(steps)
            if steps.is_empty() || !steps.iter().all(|step| is_step(definition, *step)) =>
        {
            Err("must undo one or more steps that have an effect")
        }
        _ => Ok(()),
    }
}
