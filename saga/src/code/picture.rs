//! Builds the definition of recorded code, which lists its tasks and is drawn as the step graph.
//!
//! The reactions decide what happens, so the states only illustrate it. The usual run forms a
//! chain, and any other task leads to the state that followed it first.

use std::collections::BTreeMap;

use coordinator_workflow::{
    Catcher, Definition, Errors, Interrupt, Kind, Lane, Role, State, StateId, Task, TaskId, TaskSet,
};

use super::{
    recording::{End, Recording, To},
    tree::{Event, Tree},
};

/// One of several tasks that overlap, and the task whose success starts it.
type Member = (TaskId, Option<TaskId>);

pub(super) struct Picture<'a, 'b> {
    tree: &'b Tree<'a>,
    name: String,
    line: u32,
    tasks: Vec<Task>,
    /// The state of each task has the task's number.
    states: Vec<State>,
    /// The other states, by name and line.
    named: BTreeMap<(String, u32), StateId>,
    /// The state that stands for each task: its own, or the parallel state that contains it.
    entries: Vec<StateId>,
}

fn state_of(task: TaskId) -> StateId {
    StateId(task.0.into())
}

impl<'a, 'b> Picture<'a, 'b> {
    pub(super) fn new(recording: &Recording, tree: &'b Tree<'a>) -> Self {
        let mut tasks = tree.tasks.lower();
        // A model needs a task, even if the function fails before its first call.
        if tasks.is_empty() {
            tasks.push(Task {
                name: "no call".into(),
                service: "none".into(),
                role: Role::NoEffect,
                idempotent: None,
                failures: Vec::new(),
                interruptible: false,
                is_check: false,
            });
        }

        let state = |(id, task): (u8, &Task)| {
            let request = tree.tasks.all.get(usize::from(id));
            let retry = request.and_then(super::tasks::Request::retrier).into_iter().collect();
            let kind = Kind::Task { task: TaskId(id), retry, catch: Vec::new(), next: None };
            State { name: task.name.clone(), line: request.map_or(0, |request| request.line), kind }
        };
        let states = (0..=u8::MAX).zip(&tasks).map(state).collect();
        let entries = (0..).map(StateId).take(tasks.len()).collect();

        let name = recording.name.clone();
        // The search treats an ending without a line as one that the caller cannot see.
        let line = recording.line.max(1);
        Self { tree, name, line, tasks, states, named: BTreeMap::new(), entries }
    }

    pub(super) fn name(&self, task: TaskId) -> &str {
        &self.tasks[usize::from(task.0)].name
    }

    /// Adds a state.
    pub(super) fn add(&mut self, name: &str, line: u32, kind: Kind) -> StateId {
        // Validation rejects the definition long before the ids run out.
        let id = StateId(u16::try_from(self.states.len()).unwrap_or(u16::MAX));
        self.states.push(State { name: name.into(), line, kind });
        id
    }

    fn intern(&mut self, name: &str, line: u32, kind: Kind) -> StateId {
        let key = (name.to_owned(), line);
        let id = self.named.get(&key).copied().unwrap_or_else(|| self.add(name, line, kind));
        self.named.insert(key, id);
        id
    }

    /// Returns the state that names an input.
    pub(super) fn label(&mut self, name: &str, line: u32) -> StateId {
        self.intern(name, line, Kind::Pass { next: None })
    }

    /// Returns the state of an ending. The failures that can end a clean rollback share one state,
    /// and all other failures share another.
    pub(super) fn ending(&mut self, end: &End) -> Option<StateId> {
        let (name, line) = match end {
            End::Succeeded {} => return Some(self.label("Succeeded", self.line)),
            End::Failed { label, .. } if self.tree.routine.contains(&**label) => {
                ("Failed", self.line)
            }
            End::Failed { .. } => ("Failed with another error", self.line),
            End::Stuck { line } => ("Waits forever", *line),
            End::TaskFailure { error, line } => (&**error, *line),
            End::Unsupported { .. } => return None,
        };
        Some(self.intern(name, line, Kind::Fail { error: name.into() }))
    }

    pub(super) fn finish(mut self) -> Definition {
        let (start, chained) = self.chain();
        let mut cancellation = None;
        let mut seen: Vec<Event<'_>> = Vec::new();

        for edge in self.tree.nodes.iter().flat_map(|node| &node.edges) {
            let To::Node(child) = edge.to else { continue };
            let task = match edge.event {
                _ if seen.contains(&edge.event) => continue,
                Event::Result(task, _) if !chained.contains(task) => Some(task),
                // A later attempt shows where the error leads in the end.
                Event::Failure(task, _) if self.is_retried(child, task) => continue,
                Event::Failure(task, _) => Some(task),
                Event::Cancellation => None,
                Event::Result(..) | Event::Signal(..) | Event::Choice(..) => continue,
            };

            let Some(next) = self.following(child, task) else { continue };
            match edge.event {
                Event::Result(task, _) => self.set_successor(task, next),
                Event::Failure(task, failure) => self.catch(task, failure, next),
                _ => cancellation = Some(Interrupt { line: self.line, handler: Some(next) }),
            }
            seen.push(edge.event);
        }

        let Self { name, tasks, states, .. } = self;
        Definition { name, tasks, states, start, deadline: None, cancellation }
    }

    /// Links the forward tasks of the usual run, and returns its first state and those tasks.
    fn chain(&mut self) -> (StateId, TaskSet) {
        let tree = self.tree;
        let mut chained = TaskSet::EMPTY;
        let is_call = |task: &TaskId| tree.tasks.get(*task).declared.is_some();

        // A group lasts for as long as some call is in progress.
        let mut groups: Vec<Vec<Member>> = Vec::new();
        let mut finished = None;
        for node in tree.usual_run(0) {
            let is_busy = node.pending.iter().any(is_call);
            let new = node.calls.iter().map(|&(task, _)| task);
            let mut in_progress = node.pending.iter().filter(|task| is_call(task));
            if in_progress.all(|task| new.clone().any(|started| started == *task)) {
                groups.push(Vec::new());
            }

            let is_shown =
                |task: &TaskId| !tree.tasks.get(*task).is_recovery && (is_call(task) || !is_busy);
            let shown = new.filter(is_shown).filter(|task| chained.insert(*task));
            if let Some(group) = groups.last_mut() {
                group.extend(shown.map(|task| (task, finished)));
            }

            finished = match tree.usual_edge(node).map(|edge| edge.event) {
                Some(Event::Result(task, _)) => Some(task),
                Some(Event::Choice(..)) => finished,
                _ => None,
            };
        }

        let mut next = self.label("Succeeded", self.line);
        for group in groups.iter().rev() {
            next = match group[..] {
                [] => next,
                [(task, _)] => {
                    self.set_successor(task, next);
                    state_of(task)
                }
                _ => self.parallel(group, next),
            };
        }
        (next, chained)
    }

    /// Adds a state for tasks that overlap.
    fn parallel(&mut self, group: &[Member], next: StateId) -> StateId {
        let to_lane = |(index, (task, after)): (usize, &Member)| {
            let earlier =
                (0..=u8::MAX).zip(&group[..index]).filter(|(_, (other, _))| Some(*other) == *after);
            Lane { start: state_of(*task), after: earlier.map(|(lane, _)| lane).collect() }
        };
        let lanes = group.iter().enumerate().map(to_lane).collect();
        let line = self.tree.tasks.get(group[0].0).line;
        let kind = Kind::Parallel { lanes, retry: Vec::new(), catch: Vec::new(), next: Some(next) };
        let state = self.add("Concurrent calls", line, kind);

        for (task, _) in group {
            self.entries[usize::from(task.0)] = state;
        }
        state
    }

    /// Returns the first state after a node in a run without further faults, other than that of
    /// `own`.
    fn following(&mut self, node: usize, own: Option<TaskId>) -> Option<StateId> {
        let tree = self.tree;
        let own = own.map(|task| self.entries[usize::from(task.0)]);

        for node in tree.usual_run(node) {
            let is_shown = |task: &&TaskId| {
                tree.tasks.get(**task).declared.is_some() || node.pending.len() <= 1
            };
            let shown = node.calls.iter().map(|(task, _)| task).filter(is_shown);
            let other = shown
                .map(|task| self.entries[usize::from(task.0)])
                .find(|entry| Some(*entry) != own);
            if let Some(state) = other.or_else(|| self.ending(node.end?)) {
                return Some(state);
            }
        }
        None
    }

    /// Returns whether the next call from a node on repeats a task.
    fn is_retried(&self, node: usize, task: TaskId) -> bool {
        let mut calls = self.tree.usual_run(node).flat_map(|node| &node.calls);
        calls
            .find(|(called, _)| self.tree.tasks.get(*called).declared.is_some())
            .is_some_and(|(called, _)| *called == task)
    }

    /// Sets the successor of a task, unless it has one or that would close a loop.
    fn set_successor(&mut self, task: TaskId, target: StateId) {
        let successor =
            |state: &StateId| self.states.get(usize::from(state.0))?.kind.successors().pop();
        let is_loop =
            std::iter::successors(Some(target), successor).any(|state| state == state_of(task));
        if let (Kind::Task { next: next @ None, .. }, false) =
            (&mut self.states[usize::from(task.0)].kind, is_loop)
        {
            *next = Some(target);
        }
    }

    fn catch(&mut self, task: TaskId, failure: u8, next: StateId) {
        let Some(error) =
            self.tasks[usize::from(task.0)].failures[usize::from(failure)].error.clone()
        else {
            return;
        };

        let entry = self.states.get_mut(usize::from(self.entries[usize::from(task.0)].0));
        let Some(State { kind: Kind::Task { catch, .. } | Kind::Parallel { catch, .. }, .. }) =
            entry
        else {
            return;
        };

        if catch.iter().any(|catcher| catcher.errors.contains(&error)) {
            return;
        }
        match catch.iter_mut().find(|catcher| catcher.next == next) {
            Some(Catcher { errors: Errors::Only(errors), .. }) => errors.push(error),
            _ => catch.push(Catcher { errors: Errors::Only(vec![error]), next }),
        }
    }
}
