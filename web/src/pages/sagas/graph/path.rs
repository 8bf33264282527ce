//! Follows a run through the graph, and notes what happens to each task.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{
    Ending, Event, Execution, Failure, Interruption, Kind, Move, Outcome, Run, TaskId, Workflow,
};

use super::outline::{Edge, EdgeKind, Node, Outline, is_drawn};

/// The meaning of a note, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tone {
    Undone,
    Applied,
    Failed,
    HalfDone,
}

/// A remark on what a run does to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Note {
    pub(super) tone: Tone,
    pub(super) text: String,
}

/// The part of a graph that a run visits. It is empty without a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Path {
    pub(super) visited: BTreeSet<Node>,
    /// Indices into the outline's edges.
    pub(super) taken: BTreeSet<usize>,
    pub(super) notes: BTreeMap<Node, Vec<Note>>,
    /// The lines from which recorded code makes each call.
    pub(super) lines: BTreeMap<Node, BTreeSet<u32>>,
    /// The edges that recorded code takes and the outline lacks. Their indices follow those of the
    /// outline's edges.
    pub(super) extra: Vec<Edge>,
}

struct Walk<'a> {
    workflow: &'a Workflow,
    outline: &'a Outline,
    path: Path,
    /// The visited nodes, with the most recently active one last.
    recent: Vec<Node>,
    /// The nodes from which control has passed on within their lane since they were last active.
    continued: BTreeSet<Node>,
    /// Whether an error is looking for its catcher.
    is_raised: bool,
}

impl Path {
    /// Follows a run. An outcome without its run shows the visited states, but not the failures.
    pub(super) fn new(
        workflow: &Workflow,
        outline: &Outline,
        run: Option<&Run>,
        outcome: Option<&Outcome>,
    ) -> Self {
        let replayed = if outcome.is_none() { run.map(|run| run.outcome(workflow)) } else { None };
        let Some(outcome) = outcome.or(replayed.as_ref()) else { return Self::default() };

        let (path, continued) = (Self::default(), BTreeSet::new());
        let mut walk =
            Walk { workflow, outline, path, recent: vec![], continued, is_raised: false };
        walk.enter(Node::Start);
        match run {
            Some(run) => walk.replay(run),
            None => walk.follow(&outcome.events),
        }

        if outcome.ending == Some(Ending::Succeeded) && outline.ends.contains(&Node::End) {
            let has_ended = outline.ends.iter().any(|end| walk.path.visited.contains(end));
            if !has_ended {
                walk.enter(Node::End);
            }
        }

        for task in workflow.task_ids() {
            walk.note_effect(task, run, outcome);
        }
        walk.path
    }
}

impl Walk<'_> {
    fn replay(&mut self, run: &Run) {
        let (workflow, mut events) = (self.workflow, vec![]);
        let mut execution = Execution::start(workflow, &mut events);
        self.follow(&events);
        self.note_lines(&execution);

        for next in &run.moves {
            events.clear();
            match *next {
                Move::Finish { task, failure } => {
                    let details = details(workflow, task, failure);
                    self.touch(Node::State(workflow.caller(task)));
                    self.is_raised = details.is_some_and(|it| it.error.is_some());
                    if !details.is_some_and(never_replies) {
                        execution.finish(workflow, task, failure, &mut events);
                    }
                    self.note_attempt(task, details);
                    let is_caught = events.iter().any(|it| matches!(it, Event::Entered(_)));
                    if self.is_raised && !is_caught && execution.ending().is_some() {
                        self.note(task, Tone::Failed, "not caught");
                    }
                }
                Move::Choose { state, branch } => {
                    if is_drawn(workflow, state) {
                        self.touch(Node::State(state));
                    }
                    execution.choose(workflow, branch, &mut events);
                }
                Move::Interrupt(interruption) => {
                    let text = match interruption {
                        _ if workflow.is_crash(interruption) => "the process crashes",
                        Interruption::Deadline => "the deadline passes",
                        Interruption::Cancellation => "the user cancels",
                    };
                    for task in execution.calls(workflow).iter() {
                        self.touch(Node::State(workflow.caller(task)));
                        self.note(task, Tone::Failed, text);
                    }
                    self.is_raised = true;
                    execution.interrupt(workflow, interruption, &mut events);
                    events.retain(|it| !matches!(it, Event::Abandoned(_)));
                }
            }

            self.follow(&events);
            self.note_lines(&execution);
        }
    }

    fn note_lines(&mut self, execution: &Execution) {
        let workflow = self.workflow;
        if workflow.reactions().is_none() {
            return;
        }
        for task in execution.calls(workflow).iter() {
            let lines = self.path.lines.entry(Node::State(workflow.caller(task))).or_default();
            lines.extend(Some(execution.line_of(workflow, task)).filter(|it| *it > 0));
        }
    }

    fn follow(&mut self, events: &[Event]) {
        let cause =
            if self.workflow.reactions().is_some() { self.recent.last().copied() } else { None };
        let kind = if self.is_raised { EdgeKind::Error } else { EdgeKind::Next };
        for event in events {
            match *event {
                Event::Entered(id) => {
                    let state = self.workflow.state(id);
                    match cause {
                        _ if !is_drawn(self.workflow, id) => {}
                        Some(from) => self.react(from, Node::State(id), kind),
                        None => self.enter(Node::State(id)),
                    }
                    self.is_raised |= matches!(state.kind, Kind::Fail { .. });
                }
                Event::Abandoned(task) => self.note(task, Tone::Undone, "abandoned"),
                Event::Called(_) | Event::Retried { .. } => {}
            }
        }
    }

    /// Visits a node of recorded code, whose outline has only the usual edges.
    fn react(&mut self, from: Node, to: Node, kind: EdgeKind) {
        let all = || self.outline.edges.iter().chain(&self.path.extra);
        let known = all().position(|it| (it.from, it.to, it.kind) == (from, to, kind));
        if from != to {
            let index = known.unwrap_or_else(|| all().count());
            let errors = "this failure".into();
            let edge = Edge { from, to, kind, errors, is_join: false, is_implied: true };
            self.path.extra.extend(known.is_none().then_some(edge));
            self.path.taken.insert(index);
        }

        self.is_raised = false;
        self.touch(to);
    }

    /// Visits a node. Events do not say where control came from, so this takes the edge from the
    /// most recently active node that has one, and the edges from the other lanes that the node has
    /// waited for.
    fn enter(&mut self, node: Node) {
        let expected = if self.is_raised { EdgeKind::Error } else { EdgeKind::Next };
        let age = |edge: &Edge| self.recent.iter().rev().position(|it| *it == edge.from);
        let edges = self.outline.edges.iter().enumerate();
        let edges: Vec<_> = edges.filter(|it| it.1.to == node && age(it.1).is_some()).collect();

        if let Some((index, edge)) =
            edges.iter().min_by_key(|it| (it.1.kind != expected, age(it.1)))
        {
            self.path.taken.insert(*index);
            if edge.is_join {
                let is_awaited = |it: &Edge| {
                    it.is_join
                        && it.kind == EdgeKind::Next
                        && it.from != edge.from
                        && !self.continued.contains(&it.from)
                };
                self.path.taken.extend(edges.iter().filter(|it| is_awaited(it.1)).map(|it| it.0));
            } else {
                self.continued.insert(edge.from);
            }
        }

        self.is_raised = false;
        self.touch(node);
    }

    fn touch(&mut self, node: Node) {
        self.recent.retain(|it| *it != node);
        self.recent.push(node);
        self.continued.remove(&node);
        self.path.visited.insert(node);
    }

    /// Adds a note, unless the task already has it.
    fn note(&mut self, task: TaskId, tone: Tone, text: &str) {
        let notes = self.path.notes.entry(Node::State(self.workflow.caller(task))).or_default();
        if notes.iter().all(|note| note.text != text) {
            notes.push(Note { tone, text: text.into() });
        }
    }

    fn note_attempt(&mut self, task: TaskId, failure: Option<&Failure>) {
        let notes = self.path.notes.get(&Node::State(self.workflow.caller(task)));
        match failure {
            Some(failure) if never_replies(failure) => {
                self.note(task, Tone::Failed, "never replies");
            }
            Some(failure) => self.note(task, Tone::Failed, failure.kind.phrase()),
            None if notes.is_some() => self.note(task, Tone::Applied, "then succeeds"),
            None => {}
        }
    }

    fn note_effect(&mut self, task: TaskId, run: Option<&Run>, outcome: &Outcome) {
        let workflow = self.workflow;
        let takes_effect = |next: &Move| match *next {
            Move::Finish { task: own, failure } if own == task => {
                details(workflow, task, failure).is_none_or(|it| it.kind.takes_effect())
            }
            _ => false,
        };

        let is_applied = outcome.applied.contains(task);
        let had_effect = run.is_some_and(|run| run.moves.iter().any(takes_effect));
        if outcome.repeated.contains(task) {
            self.note(task, Tone::HalfDone, "takes effect twice");
        }
        if had_effect && !is_applied && workflow.steps().contains(task) {
            self.note(task, Tone::Undone, "undone");
        }

        match outcome.half_done {
            Some(it) if it.missing.contains(task) => self.note(task, Tone::HalfDone, "missing"),
            Some(it) if is_applied && it.missing.is_empty() => {
                self.note(task, Tone::HalfDone, "stays applied");
            }
            _ if is_applied => self.note(task, Tone::Applied, "applied"),
            _ => {}
        }
    }
}

fn details(workflow: &Workflow, task: TaskId, failure: Option<u8>) -> Option<&Failure> {
    workflow.task(task).failures.get(usize::from(failure?))
}

const fn never_replies(failure: &Failure) -> bool {
    failure.kind.is_timeout() && failure.error.is_none()
}
