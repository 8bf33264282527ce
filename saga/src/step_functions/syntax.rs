//! A validated state machine. The states of all branches share one list, and refer to each other by
//! index.

use super::resource::Resource;

/// The indices of some states.
pub(super) type States = std::collections::BTreeSet<usize>;

pub(super) struct StateMachine {
    pub(super) states: Vec<State>,
    pub(super) start: usize,
    pub(super) deadline: Option<Deadline>,
}

/// The time limit of an execution.
#[derive(Clone, Copy)]
pub(super) struct Deadline {
    pub(super) line: u32,
    /// A placeholder is infinite.
    pub(super) seconds: f64,
}

#[derive(Clone)]
pub(super) struct State {
    pub(super) name: String,
    pub(super) line: u32,
    /// The enclosing Parallel or Map state, which has a smaller index.
    pub(super) parent: Option<usize>,
    pub(super) body: Body,
    pub(super) next: Option<usize>,
    pub(super) retry: Vec<Retrier>,
    pub(super) catch: Vec<Catcher>,
    pub(super) origin: Origin,
    pub(super) writes: Vec<Write>,
    /// The tasks that can get an error instead of their data when this state is left.
    pub(super) losses: Vec<LossAt>,
    /// The values that are missing in the states to which this one leads, by the index of the
    /// reader, or under `None` in the output with which it ends its branch.
    pub(super) missing: Vec<(Option<usize>, Missing)>,
}

/// A value that a state needs, and that its input lacks.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Missing {
    /// The error that AWS raises instead of running the state.
    pub(super) error: &'static str,
    /// Whether the previous state raises the error, so that the reader's catchers do not get it.
    pub(super) is_late: bool,
    /// The part of an unknown reply that would hold the value, or `None` if the value is certainly
    /// missing.
    pub(super) unless: Option<ReplyField>,
}

/// A top-level field that the reply of an AWS API may lack.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ReplyField {
    pub(super) task: usize,
    pub(super) name: String,
}

/// The data that a caught error has replaced, or that has no place to go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Loss {
    /// A field that the task and the steps read.
    Field,
    /// The whole input, which the task passes on.
    Input,
    /// The result of the state itself, which its `ResultPath` cannot store. Both indices of the
    /// loss are that state.
    Result,
}

/// A loss on the transition to a state.
#[derive(Clone, Copy)]
pub(super) struct LossAt {
    pub(super) next: usize,
    /// That state, or the first task of one of its branches.
    pub(super) task: usize,
    pub(super) loss: Loss,
}

/// A path or a variable that a state sets.
#[derive(Clone)]
pub(super) struct Write {
    /// The start of the references to it.
    pub(super) path: String,
    /// Whether the value is not a constant.
    pub(super) is_computed: bool,
}

/// The reason why a state exists.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    Source,
    /// A further copy of a state, numbered from 2, for the runs whose data makes it continue
    /// differently.
    Copy(usize),
    /// A Pass state that stands for the failure of the next state, which reads data that has been
    /// discarded.
    LostInput,
}

#[derive(Clone)]
#[expect(clippy::large_enum_variant, reason = "most states are tasks")]
pub(super) enum Body {
    Task(Task),
    /// A Pass, Succeed or Wait state. An unknown wait is infinite.
    Pass {
        seconds: f64,
    },
    Choice(Choice),
    Parallel {
        branches: Vec<usize>,
    },
    Map(Map),
    /// The error, and the text of every field that a caller can see.
    Fail(ErrorName, String),
}

/// The error of a Fail state.
#[derive(Clone)]
pub(super) enum ErrorName {
    Absent,
    Literal(String),
    /// The name comes from a path, an expression or a placeholder.
    Computed,
}

#[derive(Clone)]
pub(super) struct Task {
    pub(super) resource: Resource,
    /// The time limit of an attempt. An unknown limit is infinite.
    pub(super) timeout: Option<f64>,
    pub(super) has_heartbeat: bool,
    /// The prefixes of the paths and variables that hold the result.
    pub(super) results: Vec<String>,
    /// Whether no later state can read the result.
    pub(super) discards_result: bool,
    /// The kind of value to which each call adds again.
    pub(super) accumulation: Option<super::updates::Accumulation>,
    /// Whether the request's own effect makes its condition fail.
    pub(super) refuses_repeat: bool,
    /// The timeout of the function, if the same template defines it.
    pub(super) function_timeout: Option<f64>,
}

#[derive(Clone)]
pub(super) struct Choice {
    /// The target of each rule, and then of `Default`.
    pub(super) targets: Vec<usize>,
    /// Whether it is possible that no rule matches.
    pub(super) is_partial: bool,
    /// The paths and expressions that each rule reads.
    pub(super) inputs: Vec<Vec<String>>,
    /// Whether a rule tests if a number or a time is less or greater than another.
    pub(super) compares_order: bool,
}

#[derive(Clone)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(super) struct Map {
    pub(super) start: usize,
    pub(super) is_sequential: bool,
    pub(super) tolerance: Tolerance,
    /// Whether each item may run as an Express workflow.
    pub(super) may_be_express: bool,
    pub(super) has_reader: bool,
    pub(super) has_writer: bool,
}

/// The response of a Map state to an item that fails.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tolerance {
    /// The item's error becomes the state's error.
    Inline,
    /// The failure exceeds the threshold.
    None,
    /// The failure may exceed the threshold, depending on the other items.
    Some,
    All,
}

#[derive(Clone)]
pub(super) struct Retrier {
    pub(super) errors: Vec<String>,
    pub(super) attempts: u32,
    pub(super) interval: f64,
    pub(super) backoff: f64,
    pub(super) max_delay: f64,
}

#[derive(Clone)]
pub(super) struct Catcher {
    pub(super) errors: Vec<String>,
    pub(super) next: usize,
    /// Whether the next state gets only the error.
    pub(super) replaces_input: bool,
}

impl State {
    /// Returns the name and the line.
    pub(super) fn place(&self) -> (&str, u32) {
        (&self.name, self.line)
    }

    pub(super) const fn task(&self) -> Option<&Task> {
        if let Body::Task(task) = &self.body { Some(task) } else { None }
    }

    /// Returns the states that can follow without an error.
    pub(super) fn successors(&self) -> &[usize] {
        if let Body::Choice(choice) = &self.body { &choice.targets } else { self.next.as_slice() }
    }

    /// Returns the first state of each branch of a Parallel or Map state.
    pub(super) fn branches(&self) -> &[usize] {
        match &self.body {
            Body::Parallel { branches } => branches,
            Body::Map(map) => std::slice::from_ref(&map.start),
            _ => &[],
        }
    }

    /// Returns the states that can follow or start inside this one without an error.
    pub(super) fn onward(&self) -> impl Iterator<Item = usize> {
        self.branches().iter().chain(self.successors()).copied()
    }

    pub(super) fn handlers(&self) -> impl Iterator<Item = usize> {
        self.catch.iter().map(|catcher| catcher.next)
    }
}

impl StateMachine {
    /// Returns the index of each task state, with its task.
    pub(super) fn tasks(&self) -> impl Iterator<Item = (usize, &Task)> {
        self.states.iter().enumerate().filter_map(|(id, state)| Some((id, state.task()?)))
    }

    /// Returns a state and the states that enclose it, innermost first.
    pub(super) fn scopes(&self, id: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(id), |id| self.states[*id].parent)
    }

    /// Returns the states that `edges` lead to from `start`, including those.
    pub(super) fn reach(
        &self,
        start: impl IntoIterator<Item = usize>,
        edges: impl Fn(usize, &State) -> Vec<usize>,
    ) -> States {
        let (mut reached, mut pending) = (States::new(), Vec::from_iter(start));
        while let Some(id) = pending.pop() {
            if reached.insert(id) {
                pending.extend(edges(id, &self.states[id]));
            }
        }
        reached
    }

    /// Returns a state, and the states that can follow it or start inside those without an error.
    pub(super) fn onward(&self, id: usize) -> States {
        self.reach([id], |_, state| state.onward().collect())
    }

    /// Returns the states that can run after a state has started, with or without errors.
    pub(super) fn after(&self, id: usize) -> States {
        let scopes = self.scopes(id).map(|id| &self.states[id]);
        let exits = scopes.flat_map(|it| it.successors().iter().copied().chain(it.handlers()));
        self.reach(exits, |_, state| state.onward().chain(state.handlers()).collect())
    }

    /// Returns the states on the paths that succeed without an error and without entering
    /// `avoided`.
    pub(super) fn successful(&self, avoided: &States) -> States {
        let mut succeeds = vec![false; self.states.len()];
        let mut sources = vec![Vec::new(); self.states.len()];
        for (id, state) in self.states.iter().enumerate() {
            state.onward().for_each(|it| sources[it].push(id));
        }

        let mut pending: Vec<usize> = (0..self.states.len()).collect();
        while let Some(id) = pending.pop() {
            let state = &self.states[id];
            let is_new = !succeeds[id]
                && !avoided.contains(&id)
                && match state.body {
                    Body::Fail(..) => false,
                    Body::Choice(_) => state.onward().any(|it| succeeds[it]),
                    _ => state.onward().all(|it| succeeds[it]),
                };
            if is_new {
                succeeds[id] = true;
                pending.append(&mut sources[id]);
            }
        }

        let start = Some(self.start).filter(|id| succeeds[*id]);
        self.reach(start, |_, state| state.onward().filter(|it| succeeds[*it]).collect())
    }
}
