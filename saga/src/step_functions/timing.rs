//! The latest time at which each state can end, which decides where a deadline can interrupt.

use super::{
    resource::Pattern,
    syntax::{Body, State, StateMachine, States, Task},
};

/// The longest time for which a Lambda function can run, in seconds.
const LAMBDA_LIMIT: f64 = 900.0;
/// The time limit of an HTTP task, in seconds.
const HTTP_LIMIT: f64 = 60.0;
/// The number of retries above which a state counts as taking any time.
const MAX_RETRIES: u32 = 10_000;

/// The time that is counted for a task or a wait whose duration the file does not declare.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Undeclared {
    Instant,
    /// The limit of its service, or else any time.
    Longest,
}

/// Returns the states during which the execution's time limit can pass.
pub(super) fn late(machine: &StateMachine, undeclared: Undeclared) -> States {
    let Some(deadline) = machine.deadline else { return States::new() };
    // A limit that is a placeholder is infinite, and may stand for any time.
    let seconds = match undeclared {
        _ if deadline.seconds.is_finite() => deadline.seconds,
        Undeclared::Instant => return States::new(),
        Undeclared::Longest => 0.0,
    };
    let ends = latest(machine, undeclared).into_iter().enumerate();
    ends.filter(|(_, end)| *end >= seconds).map(|(id, _)| id).collect()
}

/// Returns the longest time that the branch with this first state can take, in seconds.
pub(super) fn longest(machine: &StateMachine, start: usize) -> f64 {
    Times::new(machine, Undeclared::Longest).branch(start)
}

/// Returns for each state the latest time, in seconds, at which it can be in progress.
pub(super) fn latest(machine: &StateMachine, undeclared: Undeclared) -> Vec<f64> {
    let mut times = Times::new(machine, undeclared);
    times.branch(machine.start);

    // Each end is relative to the start of its branch so far. An enclosing state has a smaller
    // index.
    for (id, state) in machine.states.iter().enumerate() {
        if let Some(parent) = state.parent {
            let last_start = times.ends[parent] - times.once[parent];
            times.ends[id] += if last_start.is_nan() { f64::INFINITY } else { last_start };
        }
    }
    times.ends
}

struct Times<'a> {
    machine: &'a StateMachine,
    undeclared: Undeclared,
    /// The duration of one attempt at each state, or of one item of a Map state.
    once: Vec<f64>,
    ends: Vec<f64>,
}

impl<'a> Times<'a> {
    fn new(machine: &'a StateMachine, undeclared: Undeclared) -> Self {
        let count = machine.states.len();
        Self { machine, undeclared, once: vec![0.0; count], ends: vec![0.0; count] }
    }

    /// Returns the longest duration of a branch. States in or after a loop can end at any time.
    fn branch(&mut self, start: usize) -> f64 {
        let machine = self.machine;
        let exits = |state: &State| -> Vec<usize> {
            state.successors().iter().copied().chain(state.handlers()).collect()
        };

        let members = machine.reach([start], |_, state| exits(state));
        let mut entries = vec![0_usize; machine.states.len()];
        let mut starts = vec![0.0_f64; machine.states.len()];
        let mut durations = starts.clone();
        for id in &members {
            durations[*id] = self.duration(*id);
            self.ends[*id] = f64::INFINITY;
            for next in exits(&machine.states[*id]) {
                entries[next] += 1;
            }
        }

        // Visit the states in topological order. Those in or after a loop never become ready, so
        // their ends stay infinite.
        let mut ready = Vec::from_iter((entries[start] == 0).then_some(start));
        while let Some(id) = ready.pop() {
            self.ends[id] = starts[id] + durations[id];
            for next in exits(&machine.states[id]) {
                starts[next] = starts[next].max(self.ends[id]);
                entries[next] -= 1;
                ready.extend((entries[next] == 0).then_some(next));
            }
        }

        members.iter().map(|id| self.ends[*id]).fold(0.0, f64::max)
    }

    /// Returns the longest duration of a state with all of its retries.
    fn duration(&mut self, id: usize) -> f64 {
        let state = &self.machine.states[id];
        let once = match &state.body {
            Body::Task(task) => attempt(task, self.undeclared),
            Body::Pass { seconds } if self.undeclared == Undeclared::Longest => *seconds,
            Body::Pass { seconds } => Some(*seconds).filter(|it| it.is_finite()).unwrap_or(0.0),
            _ => state.branches().iter().map(|start| self.branch(*start)).fold(0.0, f64::max),
        };
        self.once[id] = once;

        let is_sequential = matches!(&state.body, Body::Map(map) if map.is_sequential);
        let attempt = if is_sequential { 2.0 * once } else { once };
        let mut total = attempt;
        for retrier in &state.retry {
            if retrier.attempts > MAX_RETRIES {
                return f64::INFINITY;
            }
            let mut delay = retrier.interval;
            for _ in 0..retrier.attempts {
                total += delay.min(retrier.max_delay) + attempt;
                delay *= retrier.backoff;
            }
        }
        total
    }
}

fn attempt(task: &Task, undeclared: Undeclared) -> f64 {
    let limit = match (task.resource.pattern, &*task.resource.service) {
        // A token that is lost never returns, so that wait is no guess.
        (Pattern::Callback, _) if task.timeout.is_none() => return f64::INFINITY,
        (Pattern::Response, "" | "lambda") => LAMBDA_LIMIT,
        (Pattern::Response, "http") => HTTP_LIMIT,
        _ => f64::INFINITY,
    };
    let function = task.function_timeout.filter(|_| task.resource.pattern == Pattern::Response);
    let declared = task.timeout.into_iter().chain(function).filter(|it| it.is_finite());
    let otherwise = if undeclared == Undeclared::Longest { limit } else { 0.0 };
    declared.reduce(f64::min).unwrap_or(otherwise)
}
