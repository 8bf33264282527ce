//! Static analysis of the control flow: which states can complete the saga, and which steps lie
//! ahead of them.

use alloc::{vec, vec::Vec};

use super::{
    Invalid,
    nesting::{contents, repeatable},
};
use crate::{Catcher, Definition, Kind, Role, State, StateId, TaskId, TaskSet};

/// Facts about each state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Flow {
    /// Whether the state's lane can end successfully without an error, a compensation or a
    /// handover.
    completes: Vec<bool>,
    /// Whether the state lies on such a path from the start.
    forward: Vec<bool>,
    /// The steps on such paths from the state, including its own.
    ahead: Vec<TaskSet>,
    /// The least number of states before the lane ends without an error.
    distance: Vec<Option<u16>>,
    repeatable: TaskSet,
    iterated: TaskSet,
    undecided: Vec<Option<bool>>,
}

pub(super) fn at<T: Copy>(values: &[T], id: StateId) -> T {
    values[usize::from(id.0)]
}

/// Applies a monotonic rule to every state until nothing changes. Later states go first, since most
/// edges lead forward.
pub(super) fn fixed_point<T: Copy + PartialEq>(
    states: &[State],
    initial: T,
    rule: impl Fn(&[T], usize, &Kind) -> T,
) -> Vec<T> {
    let mut values = vec![initial; states.len()];
    loop {
        let mut is_stable = true;
        for (index, state) in states.iter().enumerate().rev() {
            let value = rule(&values, index, &state.kind);
            is_stable &= core::mem::replace(&mut values[index], value) == value;
        }
        if is_stable {
            return values;
        }
    }
}

/// Returns the states that can follow a state or start inside it, without an error.
fn onward(kind: &Kind) -> impl Iterator<Item = StateId> {
    kind.successors().into_iter().chain(kind.lanes().iter().map(|lane| lane.start))
}

/// Returns the tasks that a run without failures can call. A branch for a step that has had no
/// effect counts as the result of a failure.
pub(super) fn faultless(definition: &Definition) -> TaskSet {
    let reached = fixed_point(&definition.states, TaskSet::EMPTY, |reached, _, kind| {
        let beyond = |all, id| all | at(reached, id);
        match kind {
            Kind::Task { task, .. } => onward(kind).fold(TaskSet::one(*task), beyond),
            Kind::Choice { branches } => {
                let usual = branches.iter().filter(|it| it.guard.is_none_or(|guard| guard.started));
                usual.map(|it| it.next).fold(TaskSet::EMPTY, beyond)
            }
            _ => onward(kind).fold(TaskSet::EMPTY, beyond),
        }
    });
    at(&reached, definition.start)
}

/// Returns, for each top-level forward state, whether a choice, a check or a catcher can still make
/// the saga give up.
fn undecided(
    definition: &Definition,
    completes: &[bool],
    contents: &[TaskSet],
) -> Vec<Option<bool>> {
    let states = &definition.states;
    let undoes =
        |task: TaskId| matches!(definition.tasks[usize::from(task.0)].role, Role::Compensation(_));
    let can_give_up = fixed_point(states, false, |values, _, kind| {
        let rolls_back = |catcher: &Catcher| at(contents, catcher.next).iter().any(undoes);
        let is_check = |task: &TaskId| definition.tasks[usize::from(task.0)].is_check;
        onward(kind).any(|id| !at(completes, id) || at(values, id))
            || matches!(kind, Kind::Task { task, catch, .. } if catch.iter().any(rolls_back) || is_check(task))
    });

    let (mut undecided, mut pending) = (vec![None; states.len()], vec![definition.start]);
    while let Some(id) = pending.pop() {
        let index = usize::from(id.0);
        if completes[index] && undecided[index].replace(can_give_up[index]).is_none() {
            pending.extend(states[index].kind.successors());
        }
    }
    undecided
}

/// Returns the tasks in loops that need no error. Each iteration is taken to be a new request.
fn iterated(states: &[State]) -> TaskSet {
    let reached = fixed_point(states, TaskSet::EMPTY, |reached, _, kind| {
        let own = if let Kind::Task { task, .. } = kind { Some(*task) } else { None };
        onward(kind).fold(TaskSet::from_iter(own), |all, id| all | at(reached, id))
    });

    let again = |State { kind, .. }: &State| {
        let lanes = kind.lanes().iter().map(|lane| at(&reached, lane.start));
        let own = if let Kind::Task { task, .. } = kind { Some(*task) } else { None };
        let inside = lanes.fold(TaskSet::from_iter(own), |all, tasks| all | tasks);
        kind.successors().pop().map_or(TaskSet::EMPTY, |next| inside & at(&reached, next))
    };
    states.iter().map(again).fold(TaskSet::EMPTY, |all, tasks| all | tasks)
}

impl Flow {
    pub(super) fn new(definition: &Definition) -> Result<Self, Invalid> {
        let states = &definition.states;
        let contents = contents(definition)?;
        let repeatable = repeatable(definition, &contents);

        let distance = fixed_point(states, None, |distance: &[Option<u16>], _, kind| {
            let next = kind.successors();
            let least = next.iter().filter_map(|id| at(distance, *id)).min();
            if next.is_empty() { Some(0) } else { least.map(|it| it + 1) }
        });
        if let Some(index) = distance.iter().position(Option::is_none) {
            return Err(Invalid::at(&states[index], "leads to a loop that has no exit"));
        }

        let role = |kind: &Kind| match kind {
            Kind::Task { task, .. } => Some((*task, &definition.tasks[usize::from(task.0)].role)),
            _ => None,
        };
        let completes = fixed_point(states, false, |completes, _, kind| match kind {
            Kind::Fail { .. } | Kind::Compensate { .. } => false,
            Kind::Choice { branches } => branches.iter().any(|it| at(completes, it.next)),
            _ if matches!(role(kind), Some((_, Role::Compensation(_) | Role::Handover))) => false,
            _ => onward(kind).all(|id| at(completes, id)),
        });
        if !at(&completes, definition.start) {
            return Err(Invalid::at(
                &states[usize::from(definition.start.0)],
                "starts no path that succeeds without a compensation or a handover",
            ));
        }

        let ahead = fixed_point(states, TaskSet::EMPTY, |ahead, index, kind| {
            let own = role(kind)
                .filter(|(_, role)| matches!(role, Role::Step { .. }))
                .map(|(task, _)| task);
            let all = onward(kind).fold(TaskSet::from_iter(own), |all, id| all | at(ahead, id));
            if completes[index] { all } else { TaskSet::EMPTY }
        });

        let (mut forward, mut pending) = (vec![false; states.len()], vec![definition.start]);
        while let Some(id) = pending.pop() {
            let index = usize::from(id.0);
            if completes[index] && !core::mem::replace(&mut forward[index], true) {
                pending.extend(onward(&states[index].kind));
            }
        }

        let undecided = undecided(definition, &completes, &contents);
        Ok(Self {
            completes,
            forward,
            ahead,
            distance,
            repeatable,
            iterated: iterated(states),
            undecided,
        })
    }

    /// Returns the facts for recorded code, which repeats these tasks and never makes a new request
    /// with an old task.
    pub(super) fn repeating(&self, repeatable: TaskSet) -> Self {
        Self { repeatable, iterated: TaskSet::EMPTY, ..self.clone() }
    }

    pub(crate) fn is_undecided(&self, state: StateId) -> Option<bool> {
        at(&self.undecided, state)
    }

    pub(crate) fn completes(&self, state: StateId) -> bool {
        at(&self.completes, state)
    }

    pub(crate) fn is_forward(&self, state: StateId) -> bool {
        at(&self.forward, state)
    }

    pub(crate) fn ahead(&self, state: StateId) -> TaskSet {
        at(&self.ahead, state)
    }

    /// Returns the tasks whose state can be entered more than once.
    pub(crate) const fn repeatable(&self) -> TaskSet {
        self.repeatable
    }

    pub(crate) const fn iterated(&self) -> TaskSet {
        self.iterated
    }

    pub(crate) fn distance(&self, state: StateId) -> Option<u16> {
        at(&self.distance, state)
    }
}
