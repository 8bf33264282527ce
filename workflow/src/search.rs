//! An exhaustive search of the failures of a workflow.
//!
//! States are visited in order of cost (Dijkstra's algorithm), so the first run to a finding has the fewest failures.
//! Nothing counts the iterations of a loop, so a loop adds finitely many states and is covered without a bound.

use alloc::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    rc::Rc,
    vec::Vec,
};

use serde::{Deserialize, Serialize};

use crate::{
    Finding, FindingKind, Interruption, Move, Run, TaskSet, Workflow,
    finding::collector::{Collector, Witness},
    system::{Log, System},
};

/// The memory that a state needs in addition to its encoding, in bytes.
const OVERHEAD: u64 = 96;

/// The failures that a search injects, and its limit. A deadline or a cancellation may happen in addition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bounds {
    /// The number of forward tasks that may fail. Each may fail on every attempt.
    pub steps: u8,
    /// The number of attempts that may fail among compensations and the other tasks of the recovery.
    pub compensations: u8,
    /// The approximate limit on memory, in bytes.
    pub bytes: u64,
}

impl Default for Bounds {
    fn default() -> Self {
        Self { steps: 1, compensations: 1, bytes: 320 << 20 }
    }
}

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchResult {
    /// The defects and then the requirements, each with the fewest failures first.
    pub findings: Vec<Finding>,
    /// Whether every state within the bounds was visited. If not, the absence of a defect proves nothing.
    pub is_complete: bool,
    /// The number of states visited.
    pub states: u32,
}

/// A system, and the failures that it has used.
#[derive(Clone, Serialize, Deserialize)]
struct State {
    system: System,
    /// The forward tasks that have failed and may be called again.
    failing: TaskSet,
    failed_steps: u8,
    failed_compensations: u8,
}

/// The cost of a run. The fields are compared in order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cost {
    pub(crate) failures: u8,
    choices: u16,
    failed_attempts: u16,
}

/// A move from a visited state.
type Edge = (u32, Move);

struct Node {
    encoding: Rc<[u8]>,
    origin: Option<Edge>,
}

impl Node {
    fn state(&self) -> State {
        postcard::from_bytes(&self.encoding).expect("the search encoded it")
    }
}

/// A resumable search.
pub struct Search {
    workflow: Workflow,
    bounds: Bounds,
    nodes: Vec<Node>,
    visited: BTreeSet<Rc<[u8]>>,
    frontier: BTreeMap<Cost, VecDeque<Edge>>,
    bytes: u64,
    collector: Collector,
}

impl Search {
    /// Starts a search.
    pub fn new(workflow: Workflow, bounds: Bounds) -> Self {
        let mut log = Log::default();
        let system = System::start(&workflow, &mut log);
        let mut search = Self {
            workflow,
            bounds,
            nodes: Vec::new(),
            visited: BTreeSet::new(),
            frontier: BTreeMap::new(),
            bytes: 0,
            collector: Collector::default(),
        };
        let state =
            State { system, failing: TaskSet::EMPTY, failed_steps: 0, failed_compensations: 0 };
        search.visit(&state, None, Cost::default(), &log);
        search
    }

    /// Follows up to `moves` more moves, and returns whether the search has ended.
    pub fn advance(&mut self, moves: u32) -> bool {
        for _ in 0..moves {
            let Some(mut cheapest) = self.frontier.first_entry() else { return true };
            if self.bytes > self.bounds.bytes {
                return true;
            }
            let cost = *cheapest.key();
            let Some(edge @ (parent, next)) = cheapest.get_mut().pop_front() else {
                cheapest.remove();
                continue;
            };
            self.bytes -= 2 * size_of::<Edge>() as u64;
            let mut state = self.nodes[parent as usize].state();
            if let Move::Finish { task, failure: Some(_) } = next {
                if self.workflow.is_forward(task) {
                    state.failed_steps += u8::from(state.failing.insert(task));
                } else {
                    state.failed_compensations += 1;
                }
            }
            let mut log = Log::default();
            state.system.apply(&self.workflow, next, &mut log);
            self.reduce(&mut state);
            self.visit(&state, Some(edge), cost, &log);
        }
        false
    }

    /// Runs the search to its end.
    pub fn finish(mut self) -> SearchResult {
        while !self.advance(u32::MAX) {}
        self.result()
    }

    /// Returns the number of states visited so far.
    pub fn states(&self) -> u32 {
        // Memory runs out long before the count does.
        u32::try_from(self.nodes.len()).unwrap_or(u32::MAX)
    }

    /// Returns the approximate memory in use, in bytes.
    pub const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Returns the findings so far.
    pub fn result(&self) -> SearchResult {
        let run = |witness: Witness| {
            let origin = |node: u32| self.nodes[node as usize].origin;
            let edges = core::iter::successors(origin(witness.node), |edge| origin(edge.0));
            let mut moves: Vec<Move> = edges.map(|edge| edge.1).collect();
            moves.reverse();
            self.completed(Run { moves, loses_late_requests: witness.loses_late_requests })
        };
        SearchResult {
            findings: self.collector.findings(&self.workflow, &run),
            is_complete: self.frontier.values().all(VecDeque::is_empty),
            states: self.states(),
        }
    }

    /// Continues a run without further failures, because a requirement is found before its run ends.
    fn completed(&self, run: Run) -> Run {
        crate::Script::default().continue_run(&self.workflow, run.clone()).unwrap_or(run)
    }

    /// Discards the parts of a state that cannot lead to a new finding. They would multiply the states of a long saga.
    fn reduce(&self, state: &mut State) {
        let workflow = &self.workflow;
        state.failing =
            state.failing & (state.system.execution.calls(workflow) | workflow.flow.repeatable());
        for task in state.system.harmless_late_requests(workflow).iter() {
            if workflow.opposites(task).is_empty()
                || self.collector.has(workflow, (FindingKind::MustRejectLateRequest, task))
            {
                state.system.forget(task);
            }
        }
    }

    fn visit(&mut self, state: &State, origin: Option<Edge>, cost: Cost, log: &Log) {
        let encoding: Rc<[u8]> = postcard::to_allocvec(state).expect("it is plain data").into();
        let is_new = self.visited.insert(encoding.clone());
        // A move can rely on a service even if it leads to a known state.
        let is_news = |it: &_| !self.collector.has(&self.workflow, *it);
        if !is_new && !log.reliances.iter().any(is_news) {
            return;
        }
        let node = self.states();
        let witness = Witness { node, cost, loses_late_requests: false };
        self.bytes += encoding.len() as u64 + OVERHEAD;
        self.nodes.push(Node { encoding, origin });
        self.record(log, witness);
        if !is_new {
            return;
        }
        for (next, cost) in self.moves(state, cost) {
            self.bytes += 2 * size_of::<Edge>() as u64;
            self.frontier.entry(cost).or_default().push_back((node, next));
        }
        if state.system.is_final(&self.workflow) {
            self.judge(&state.system, witness);
        }
    }

    fn record(&mut self, log: &Log, witness: Witness) {
        for (kind, task) in &log.reliances {
            self.collector.add_task(&self.workflow, *kind, *task, witness);
        }
    }

    /// Judges a final state both if its late requests arrive and if they are lost.
    fn judge(&mut self, system: &System, witness: Witness) {
        if !system.has_late_requests() {
            return self.collector.add_ending(&self.workflow, system, witness);
        }
        let (mut delivered, mut log) = (system.clone(), Log::default());
        delivered.deliver_late_requests(&self.workflow, &mut log);
        self.record(&log, witness);
        self.collector.add_ending(&self.workflow, &delivered, witness);
        let witness = Witness { loses_late_requests: true, ..witness };
        self.collector.add_ending(&self.workflow, system, witness);
    }

    /// Returns the possible moves, and the cost of the run after each.
    fn moves(&self, state: &State, cost: Cost) -> Vec<(Move, Cost)> {
        let (workflow, system) = (&self.workflow, &state.system);
        // A choice commutes with the moves of other lanes, so it is made first.
        if let Some((state, branches)) = system.execution.choice() {
            let cost = Cost { choices: cost.choices.saturating_add(1), ..cost };
            return branches.iter().map(|&branch| (Move::Choose { state, branch }, cost)).collect();
        }
        let one_more = Cost { failures: cost.failures.saturating_add(1), ..cost };
        let mut moves = Vec::new();
        for task in system.pending(workflow).iter() {
            moves.push((Move::Finish { task, failure: None }, cost));
            let is_allowed = if workflow.is_forward(task) {
                state.failed_steps < self.bounds.steps
            } else {
                state.failed_compensations < self.bounds.compensations
            };
            let cost = match (state.failing.contains(task), is_allowed) {
                (true, _) => cost,
                (false, true) => one_more,
                (false, false) => continue,
            };
            let cost = Cost { failed_attempts: cost.failed_attempts.saturating_add(1), ..cost };
            let failures = (0..=u8::MAX).zip(&workflow.task(task).failures);
            let possible =
                failures.filter(|(_, failure)| system.may_fail(workflow, task, failure.kind));
            moves.extend(
                possible.map(|(index, _)| (Move::Finish { task, failure: Some(index) }, cost)),
            );
        }
        let possible = |it: &Interruption| system.execution.may_interrupt(workflow, *it);
        let interruptions = Interruption::ALL.into_iter().filter(possible);
        moves.extend(interruptions.map(|it| (Move::Interrupt(it), one_more)));
        moves
    }
}
