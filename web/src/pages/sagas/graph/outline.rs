//! Reduces a workflow to the nodes and edges that are drawn. Most states that an importer has added
//! are left out, and edges lead through them.

use std::collections::{BTreeMap, BTreeSet};

use coordinator_workflow::{Errors, Interruption, Kind, Lane, Role, StateId, Workflow};

/// A box in the graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Node {
    Start,
    State(StateId),
    End,
}

/// The meaning of an edge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum EdgeKind {
    Next,
    Error,
    /// Joins a step to the compensation that the engine runs for it.
    Undo,
}

/// An arrow between two nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Edge {
    pub(super) from: Node,
    pub(super) to: Node,
    pub(super) kind: EdgeKind,
    /// The errors that an error edge catches, as text.
    pub(super) errors: String,
    /// Whether the edge leaves a lane, so that its target may wait for other edges too.
    pub(super) is_join: bool,
    /// Whether the edge is drawn only if a run takes it. In a saga file, every step has one to the
    /// rollback.
    pub(super) is_implied: bool,
}

/// The nodes and edges of a workflow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Outline {
    pub(super) nodes: Vec<Node>,
    pub(super) edges: Vec<Edge>,
    /// The nodes at which an execution ends without an error.
    pub(super) ends: BTreeSet<Node>,
}

/// The flow of control that a state belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Thread {
    Main,
    Lane(StateId, usize),
    Compensation,
}

/// A point in the control flow.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Point {
    Before(StateId),
    /// The end of the thread that contains this state.
    EndOf(StateId),
}

struct Builder<'a> {
    workflow: &'a Workflow,
    threads: BTreeMap<StateId, Thread>,
    /// For each lane of each state, the first states of the lanes that wait for it directly.
    dependents: Vec<Vec<Vec<StateId>>>,
    edges: BTreeMap<(Node, Node, EdgeKind), Edge>,
}

/// Returns whether a state has a node.
pub(super) fn is_drawn(workflow: &Workflow, id: StateId) -> bool {
    let state = workflow.state(id);
    // Recorded code never enters the states that name its signals and results, or that group its
    // concurrent calls.
    if let Some(reactions) = workflow.reactions() {
        let is_branch = |choice| workflow.state(choice).kind.successors().contains(&id);
        return !matches!(state.kind, Kind::Choice { .. } | Kind::Parallel { .. })
            && !reactions.choice.is_some_and(is_branch);
    }
    state.line != 0 || matches!(state.kind, Kind::Task { .. } | Kind::Compensate { .. })
}

impl Outline {
    pub(super) fn new(workflow: &Workflow) -> Self {
        let definition = workflow.definition();
        let mut builder = Builder {
            workflow,
            threads: threads(workflow),
            dependents: definition.states.iter().map(|it| dependents(it.kind.lanes())).collect(),
            edges: BTreeMap::new(),
        };
        let (mut nodes, mut ends) = (vec![Node::Start], BTreeSet::new());
        builder.connect(Node::Start, vec![Point::Before(definition.start)], None, false);

        let states = (0..=u16::MAX).map(StateId).zip(&definition.states);
        for (id, state) in states.filter(|(id, _)| is_drawn(workflow, *id)) {
            nodes.push(Node::State(id));
            if state.kind == (Kind::Pass { next: None }) && builder.thread(id) == Thread::Main {
                ends.insert(Node::State(id));
            } else {
                builder.connect(Node::State(id), builder.exits(id), None, false);
                builder.add_error_edges(id);
                builder.add_interrupt_edges(id);
                builder.add_undo_edge(id);
            }
        }

        let edges: Vec<Edge> = builder.edges.into_values().collect();
        if edges.iter().any(|edge| edge.to == Node::End) {
            nodes.push(Node::End);
            ends.insert(Node::End);
        }
        Self { nodes, edges, ends }
    }

    /// Returns the edges that are drawn without a run.
    pub(super) fn explicit_edges(&self) -> impl Iterator<Item = &Edge> {
        self.edges.iter().filter(|edge| !edge.is_implied)
    }
}

impl Builder<'_> {
    fn thread(&self, state: StateId) -> Thread {
        self.threads.get(&state).copied().unwrap_or(Thread::Main)
    }

    /// Returns the points that control passes to from a state, unless it fails.
    fn exits(&self, state: StateId) -> Vec<Point> {
        match &self.workflow.state(state).kind {
            Kind::Parallel { lanes, .. } if !lanes.is_empty() => {
                let first = lanes.iter().filter(|lane| lane.after.is_empty());
                first.map(|lane| Point::Before(lane.start)).collect()
            }
            Kind::Fail { .. } => vec![],
            _ => self.after(state),
        }
    }

    /// Returns the points that follow a state and its lanes.
    fn after(&self, state: StateId) -> Vec<Point> {
        let next = self.workflow.state(state).kind.successors();
        if next.is_empty() {
            vec![Point::EndOf(state)]
        } else {
            next.into_iter().map(Point::Before).collect()
        }
    }

    /// Returns the first nodes after some points, and whether a lane ends on the way to each.
    fn targets(&self, points: Vec<Point>) -> Vec<(Node, bool)> {
        let mut pending: Vec<_> = points.into_iter().map(|point| (point, false)).collect();
        let (mut seen, mut targets) = (BTreeSet::new(), vec![]);
        while let Some((point, is_join)) = pending.pop() {
            match point {
                _ if !seen.insert(point) => {}
                Point::Before(id) if is_drawn(self.workflow, id) => {
                    targets.push((Node::State(id), is_join));
                }
                Point::Before(id) => {
                    pending.extend(self.exits(id).into_iter().map(|it| (it, is_join)));
                }
                Point::EndOf(id) => match self.thread(id) {
                    Thread::Main => targets.push((Node::End, is_join)),
                    Thread::Compensation => {}
                    Thread::Lane(parallel, lane) => {
                        let waiting = &self.dependents[usize::from(parallel.0)][lane];
                        pending.extend(waiting.iter().map(|it| (Point::Before(*it), true)));
                        if waiting.is_empty() {
                            pending.extend(self.after(parallel).into_iter().map(|it| (it, true)));
                        }
                    }
                },
            }
        }

        targets
    }

    fn connect(&mut self, from: Node, to: Vec<Point>, errors: Option<&Errors>, is_implied: bool) {
        let kind = if errors.is_some() { EdgeKind::Error } else { EdgeKind::Next };
        for (to, is_join) in self.targets(to) {
            let errors = errors.map_or_default(describe);
            let new = Edge { from, to, kind, errors, is_join, is_implied };
            let merge = |old: &mut Edge| {
                if kind == EdgeKind::Error && !is_implied {
                    old.errors = format!("{} or {}", old.errors, new.errors);
                }
            };
            self.edges.entry((from, to, kind)).and_modify(merge).or_insert(new);
        }
    }

    fn add_error_edges(&mut self, id: StateId) {
        let (workflow, from) = (self.workflow, Node::State(id));
        for catcher in workflow.state(id).kind.catchers() {
            let to = vec![Point::Before(catcher.next)];
            // An optional step carries on through an added state, which would double each of its
            // arrows.
            let is_implied = !is_drawn(workflow, catcher.next)
                && self.targets(to.clone()) == self.targets(self.exits(id));
            self.connect(from, to, Some(&catcher.errors), is_implied);
        }

        let mut inner = id;
        while let Thread::Lane(parallel, _) = self.thread(inner)
            && !is_drawn(workflow, parallel)
        {
            for catcher in workflow.state(parallel).kind.catchers() {
                self.connect(from, vec![Point::Before(catcher.next)], Some(&catcher.errors), true);
            }
            inner = parallel;
        }
    }

    fn add_interrupt_edges(&mut self, id: StateId) {
        if self.workflow.callee(id).is_some_and(|task| self.workflow.is_forward(task)) {
            let handlers = handlers(self.workflow).map(Point::Before).collect();
            self.connect(Node::State(id), handlers, Some(&Errors::ALL), true);
        }
    }

    fn add_undo_edge(&mut self, id: StateId) {
        let role = self.workflow.callee(id).map(|task| &self.workflow.task(task).role);
        let Some(Role::Step { compensation: Some(first), .. }) = role else { return };
        let (from, kind) = (Node::State(id), EdgeKind::Undo);
        for (to, _) in self.targets(vec![Point::Before(*first)]) {
            let errors = String::new();
            let edge = Edge { from, to, kind, errors, is_join: false, is_implied: false };
            self.edges.insert((from, to, kind), edge);
        }
    }
}

/// Returns the states that handle the deadline and a cancellation.
fn handlers(workflow: &Workflow) -> impl Iterator<Item = StateId> {
    Interruption::ALL.into_iter().filter_map(|it| workflow.definition().interrupt(it)?.handler)
}

/// Returns the thread of every state that can be reached.
fn threads(workflow: &Workflow) -> BTreeMap<StateId, Thread> {
    let definition = workflow.definition();
    let compensations = definition.tasks.iter().filter_map(|task| match task.role {
        Role::Step { compensation, .. } => Some((compensation?, Thread::Compensation)),
        _ => None,
    });
    let main = handlers(workflow).chain([definition.start]);
    let mut pending: Vec<_> = compensations.chain(main.map(|id| (id, Thread::Main))).collect();

    let mut threads = BTreeMap::new();
    while let Some((id, thread)) = pending.pop() {
        if threads.contains_key(&id) {
            continue;
        }
        threads.insert(id, thread);
        let kind = &workflow.state(id).kind;
        let lanes = kind.lanes().iter().enumerate();
        pending.extend(lanes.map(|(index, lane)| (lane.start, Thread::Lane(id, index))));
        let next = kind.catchers().iter().map(|it| it.next).chain(kind.successors());
        pending.extend(next.map(|next| (next, thread)));
    }

    threads
}

/// Inverts the dependencies of lanes, without those that follow from others.
fn dependents(lanes: &[Lane]) -> Vec<Vec<StateId>> {
    let mut dependents = vec![vec![]; lanes.len()];
    let mut ancestors: Vec<BTreeSet<usize>> = vec![];
    for lane in lanes {
        let direct = || lane.after.iter().map(|it| usize::from(*it));
        let mut all: BTreeSet<usize> = direct().flat_map(|it| &ancestors[it]).copied().collect();
        for earlier in direct() {
            if all.insert(earlier) {
                dependents[earlier].push(lane.start);
            }
        }
        ancestors.push(all);
    }
    dependents
}

fn describe(errors: &Errors) -> String {
    match errors {
        Errors::Only(names) => names.join(" or "),
        Errors::AllExcept(names) if names.is_empty() => "any error".into(),
        Errors::AllExcept(names) => format!("any error except {}", names.join(" and ")),
    }
}
