//! Resolves the calls of a recording to tasks, and follows its runs.

use std::collections::BTreeSet;

use coordinator_workflow::{TaskId, TaskSet};

use super::{
    duties::Tally,
    recording::{self, Call, End, Recording, Role, To},
    tasks::Tasks,
};

/// The maximum number of edges of a node.
const MAX_EDGES: usize = 1_000;

/// A recording whose indices are valid. Nodes have the indices that they have there, so a parent
/// precedes its children.
pub(super) struct Tree<'a> {
    pub(super) tasks: Tasks<'a>,
    pub(super) nodes: Vec<Node<'a>>,
    /// The requests of each step that has several.
    pub(super) groups: Vec<TaskSet>,
    /// The line of the first call for which the model has no room.
    pub(super) overflow: Option<u32>,
    /// The labels of the failed endings that no failure in the recovery and no handover has led to.
    pub(super) routine: BTreeSet<&'a str>,
}

#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "these are independent facts about a run")]
pub(super) struct Node<'a> {
    /// Whether the check can follow a run to this node.
    pub(super) is_known: bool,
    pub(super) abandons: Vec<TaskId>,
    pub(super) calls: Vec<(TaskId, u32)>,
    /// The tasks in progress after the reaction, oldest first.
    pub(super) pending: Vec<TaskId>,
    pub(super) edges: Vec<Edge<'a>>,
    pub(super) end: Option<&'a End>,
    /// The steps that every successful continuation without faults calls, or `None` if there is no
    /// such continuation.
    pub(super) ahead: Option<TaskSet>,
    pub(super) tally: Tally,
    /// The tasks that have succeeded, and whose compensation has not been called since.
    pub(super) held: TaskSet,
    /// Whether the run has called a compensation.
    pub(super) has_undone: bool,
    pub(super) called: TaskSet,
    pub(super) has_fault: bool,
    /// Whether the values of a further request suggest that it replaces another. Only an ending has
    /// this.
    pub(super) has_replacement: bool,
    /// For an ending, the step whose error it only passes on.
    pub(super) lost_reply: Option<TaskId>,
}

#[derive(Clone, Copy)]
pub(super) struct Edge<'a> {
    pub(super) event: Event<'a>,
    pub(super) to: To,
    /// Whether the event is a failure, a cancellation, or a timer that fires during a call.
    pub(super) is_fault: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Event<'a> {
    /// A task succeeds with the sample result that has this index.
    Result(TaskId, usize),
    /// A task fails, with an index into the failures of its model.
    Failure(TaskId, u8),
    Signal(&'a str, u32),
    Cancellation,
    /// The test or the loop on a line has this outcome.
    Choice(u32, Chosen),
}

/// The outcome of a test, or the number of items in a loop.
#[derive(Clone, Copy, serde::Deserialize, PartialEq, Eq)]
#[serde(untagged)]
pub(super) enum Chosen {
    Test(bool),
    Items(u32),
}

/// The state of a run on its way to a node.
#[derive(Clone, Default)]
struct Path<'a> {
    /// The index and the task of each call in progress.
    pending: Vec<(usize, TaskId)>,
    /// The different handovers and calls without an effect so far, which the importer numbers.
    requests: Vec<&'a Call>,
    started: TaskSet,
    held: TaskSet,
    has_undone: bool,
    is_troubled: bool,
    is_cancelled: bool,
    /// The wait for a signal that a cancellation has just ended.
    wait: Option<TaskId>,
}

impl<'a> Tree<'a> {
    /// # Errors
    /// If an index is out of range, or the nodes are not a tree.
    pub(super) fn new(recording: &'a Recording) -> Result<Self, String> {
        let (tasks, nodes, routine) = (Tasks::default(), Vec::new(), BTreeSet::new());
        let mut tree = Self { tasks, nodes, groups: Vec::new(), overflow: None, routine };
        let mut paths: Vec<Option<Box<Path<'_>>>> = vec![None; recording.nodes.len()];
        let mut has_parent = vec![false; paths.len()];
        *paths.first_mut().ok_or("it has no nodes")? = Some(Box::default());

        for (index, own) in recording.nodes.iter().enumerate() {
            let at_node = |why: &str| format!("node {index} {why}");
            for edge in &own.edges {
                if let To::Node(next) = edge.to()
                    && has_parent
                        .get_mut(next)
                        .is_none_or(|it| next <= index || std::mem::replace(it, true))
                {
                    return Err(at_node(
                        "has an edge that does not lead to a later node of its own",
                    ));
                }
            }

            if own.edges.is_empty() == own.end.is_none() || own.edges.len() > MAX_EDGES {
                return Err(at_node("needs either edges or an ending"));
            }

            let node = match paths[index].take() {
                Some(path) => tree.resolve(recording, own, *path, &mut paths).map_err(at_node)?,
                None => Node::default(),
            };
            tree.nodes.push(node);
        }

        tree.groups = tree.tasks.groups(recording);
        tree.look_ahead();
        tree.look_back();
        tree.find_lost_replies(recording.kit);
        Ok(tree)
    }

    /// Resolves a node, and stores the paths to its children.
    fn resolve(
        &mut self,
        recording: &'a Recording,
        own: &'a recording::Node,
        mut path: Path<'a>,
        paths: &mut [Option<Box<Path<'a>>>],
    ) -> Result<Node<'a>, &'static str> {
        let mut node =
            Node { end: own.end.as_ref(), has_replacement: own.has_replacement, ..Node::default() };

        node.abandons.extend(path.wait.take());
        for call in &own.abandons {
            node.abandons.push(path.finish(*call)?);
        }
        for index in &own.starts {
            let call = recording.calls.get(*index).ok_or("starts a call that does not exist")?;
            let Some(task) = self.tasks.of_call(recording, call, path.number(recording, call))
            else {
                self.overflow.get_or_insert(call.line);
                return Ok(Node::default());
            };
            if path.pending.iter().any(|it| it.1 == task) {
                return Err("starts a request that is in progress");
            }
            path.start(&self.tasks, *index, task);
            node.calls.push((task, call.line));
        }

        node.pending = path.pending.iter().map(|it| it.1).collect();
        (node.held, node.has_undone) = (path.held, path.has_undone);
        node.is_known = !matches!(own.end, Some(End::Unsupported { .. }));
        if let (Some(End::Failed { label, .. }), false) = (&own.end, path.is_troubled) {
            self.routine.insert(label);
        }

        let signal = own.edges.iter().find_map(|it| match it {
            recording::Edge::Signal { line, .. } => Some(*line),
            _ => None,
        });
        let mut wait = None;
        if let (Some(line), true) = (signal, node.pending.is_empty()) {
            wait = self.tasks.of_wait(line);
            let Some(wait) = wait else {
                self.overflow.get_or_insert(line);
                return Ok(Node::default());
            };
            node.calls.push((wait, line));
        }

        self.add_edges(own, &mut node, (&path, wait), paths)?;
        Ok(node)
    }

    /// Resolves the edges of a node, given the path to it and the wait for a signal that it has
    /// started.
    fn add_edges(
        &self,
        own: &'a recording::Node,
        node: &mut Node<'a>,
        (path, wait): (&Path<'a>, Option<TaskId>),
        paths: &mut [Option<Box<Path<'a>>>],
    ) -> Result<(), &'static str> {
        for edge in &own.edges {
            let mut next = path.clone();
            let resolved = self.edge(edge, &mut next)?;
            if node.edges.iter().any(|it| it.event == resolved.event) {
                return Err("has two edges for one input");
            }
            if self.is_impossible(resolved.event, path) {
                continue;
            }

            next.wait = if resolved.event == Event::Cancellation { wait } else { None };
            if let To::Node(child) = resolved.to {
                paths[child] = Some(Box::new(next));
            }
            if !node.edges.is_empty() && node.is_choice() != resolved.is_choice() {
                return Err("has both choices and other inputs");
            }
            node.edges.push(resolved);
        }
        Ok(())
    }

    fn edge(
        &self,
        edge: &'a recording::Edge,
        path: &mut Path<'a>,
    ) -> Result<Edge<'a>, &'static str> {
        let is_timer = |task: TaskId| self.tasks.get(task).declared.is_none();
        let (event, is_fault) = match edge {
            recording::Edge::Failure { call, index, .. } => {
                let task = path.finish(*call)?;
                let request = self.tasks.get(task);
                path.is_troubled |= request.is_recovery;
                let failure = request.failure(*index).ok_or("has a failure that does not exist")?;
                (Event::Failure(task, failure), true)
            }
            _ if edge.to() == To::Retry => return Err("retries a call that has not failed"),
            recording::Edge::Result { call, index, .. } => {
                let task = path.finish(*call)?;
                path.held.insert(task);
                let is_early = is_timer(task) && path.pending.iter().any(|it| !is_timer(it.1));
                path.is_troubled |=
                    is_early && path.pending.iter().any(|it| self.tasks.get(it.1).is_recovery);
                (Event::Result(task, *index), is_early)
            }
            recording::Edge::Choice { line, value, .. } => (Event::Choice(*line, *value), false),
            recording::Edge::Signal { name, line, .. } => (Event::Signal(name, *line), false),
            recording::Edge::Cancel { .. } if std::mem::replace(&mut path.is_cancelled, true) => {
                return Err("cancels a run for the second time");
            }
            recording::Edge::Cancel { .. } => (Event::Cancellation, true),
        };
        Ok(Edge { event, to: edge.to(), is_fault })
    }

    /// Returns whether the run so far rules out the result of a lookup.
    fn is_impossible(&self, event: Event<'_>, path: &Path<'_>) -> bool {
        let Event::Result(task, index) = event else { return false };
        self.tasks.sought(task).is_some_and(|steps| match index {
            0 => (steps & path.started).is_empty(),
            _ => !path.has_undone && !(steps & path.held).is_empty(),
        })
    }

    /// Returns the node that an edge leads to, if the check can follow it.
    pub(super) fn child(&self, to: To) -> Option<&Node<'a>> {
        let To::Node(index) = to else { return None };
        Some(&self.nodes[index]).filter(|it| it.is_known)
    }

    /// Returns the edge that continues a run without faults, towards success if that is possible.
    pub(super) fn usual_edge(&self, node: &Node<'a>) -> Option<Edge<'a>> {
        let usual =
            node.edges.iter().filter(|edge| !edge.is_fault && matches!(edge.to, To::Node(_)));
        usual
            .min_by_key(|edge| self.child(edge.to).is_none_or(|child| child.ahead.is_none()))
            .copied()
    }

    /// Returns the nodes of the usual run from a node on.
    pub(super) fn usual_run(&self, start: usize) -> impl Iterator<Item = &Node<'a>> {
        std::iter::successors(self.nodes.get(start), |node| match self.usual_edge(node)?.to {
            To::Node(next) => self.nodes.get(next),
            To::Retry | To::Skip => None,
        })
    }
}

impl Edge<'_> {
    const fn is_choice(&self) -> bool {
        matches!(self.event, Event::Choice(..))
    }
}

impl Node<'_> {
    /// Returns whether the edges are the outcomes of a test or a loop.
    pub(super) fn is_choice(&self) -> bool {
        self.edges.first().is_some_and(Edge::is_choice)
    }

    pub(super) fn tasks(&self) -> TaskSet {
        self.calls.iter().map(|it| it.0).collect()
    }
}

impl<'a> Path<'a> {
    /// Adds a call to those in progress.
    fn start(&mut self, tasks: &Tasks<'_>, call: usize, task: TaskId) {
        let role = tasks.get(task).role();
        self.is_troubled |= role == Some(Role::Handover);
        if role == Some(Role::Compensation) {
            self.has_undone = true;
            self.held = self.held - tasks.linked(task, |it| &it.compensation);
        }
        self.started.insert(task);
        self.pending.push((call, task));
    }

    /// Removes a call from those in progress, and returns its task.
    fn finish(&mut self, call: usize) -> Result<TaskId, &'static str> {
        let place = self.pending.iter().position(|it| it.0 == call);
        Ok(self.pending.remove(place.ok_or("refers to a call that is not in progress")?).1)
    }

    /// Returns the number of a request within the run. The search lets a task that has failed fail
    /// again at no cost, so calls with different arguments need different tasks.
    fn number(&mut self, recording: &Recording, call: &'a Call) -> u32 {
        let declared = call.name.as_ref().and_then(|it| recording.declared(it));
        if !matches!(declared.map(|it| it.role), Some(Role::NoEffect | Role::Handover)) {
            return call.instance;
        }

        let mut number = 1;
        for other in
            self.requests.iter().filter(|it| (&it.name, it.recovery) == (&call.name, call.recovery))
        {
            if (&other.arguments, other.instance) == (&call.arguments, call.instance) {
                return number;
            }
            number += 1;
        }
        self.requests.push(call);
        number
    }
}
