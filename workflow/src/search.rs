//! An exhaustive search of the failures of a workflow.
//!
//! States are visited in order of cost (Dijkstra's algorithm), so the first run to a finding has
//! the fewest failures. Nothing counts the iterations of a loop, so a loop adds finitely many
//! states and is covered without a bound.

mod lanes;
mod moves;
mod outage;
mod retries;
mod symmetry;
#[cfg(test)]
mod tests;

use alloc::{
    collections::{BTreeMap, VecDeque},
    rc::Rc,
    vec::Vec,
};

use coordinator_checker::Headroom;
use serde::{Deserialize, Serialize};

use crate::{
    Ending, Event, Finding, FindingKind, Kind, Move, Run, StateId, TaskId, TaskSet, Workflow,
    execution::Stop,
    finding::{
        collector::{Collector, Witness},
        crash,
    },
    permutation::Permutation,
    system::{Log, System},
};

/// The memory that a state needs in addition to its encoding, in bytes.
const OVERHEAD: u64 = 96;
/// The number of states after which the reductions are worth their analysis.
const REDUCE_AFTER: u32 = 2_000;

/// The failures that a search injects, and its limit. A deadline or a cancellation may happen in
/// addition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bounds {
    /// The number of forward tasks that may fail. Each may fail on every attempt. Unless this is 0,
    /// fallbacks allow [further failures](crate::Execution::further_failures).
    pub steps: u8,
    /// The number of attempts that may fail among compensations and the other tasks of the
    /// recovery. One of them may be the start of an [outage](Search::without_outage).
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
    /// Whether every state within the bounds was visited. If not, the absence of a defect proves
    /// nothing.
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
    /// The compensation that has failed on every attempt, and may do so again.
    outage: Option<TaskId>,
    /// The state that raised the error with which the execution failed.
    exit: Option<StateId>,
}

impl State {
    fn encode(&self) -> Rc<[u8]> {
        let mut bytes = Vec::with_capacity(256);
        postcard::to_extend(self, &mut bytes).expect("it is plain data");
        bytes.into()
    }
}

/// The cost of a run. The fields are compared in order.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cost {
    pub(crate) failures: u8,
    choices: u16,
    failed_attempts: u16,
}

impl Cost {
    /// Returns the cost after further failed attempts.
    const fn after(self, attempts: u16) -> Self {
        Self { failed_attempts: self.failed_attempts.saturating_add(attempts), ..self }
    }
}

/// A move from a visited state.
#[derive(Clone, Copy)]
struct Edge {
    parent: u32,
    next: Move,
    attempts: Attempts,
}

/// The number of times that an edge makes its move.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Attempts {
    One,
    /// A forward task fails until its retrier gives up.
    Remaining,
    /// A task of the recovery fails until the orchestrator stops calling it.
    Outage,
}

struct Node {
    encoding: Rc<[u8]>,
    /// The move that led here, and the number of times that it was made.
    origin: Option<(Edge, u16)>,
}

impl Node {
    fn state(&self) -> State {
        postcard::from_bytes(&self.encoding).expect("the search encoded it")
    }
}

/// Returns the state whose error has just ended the execution, unless that was a task's error or an
/// interruption.
fn exit(workflow: &Workflow, system: &System, log: &Log) -> Option<StateId> {
    system.execution.ending().filter(|it| *it == Ending::Failed)?;
    let entered = |event: &Event| if let Event::Entered(it) = event { Some(*it) } else { None };
    let last = log.events.iter().rev().find_map(entered);
    last.filter(|it| matches!(workflow.state(*it).kind, Kind::Fail { .. }))
}

/// A resumable search.
pub struct Search {
    workflow: Workflow,
    bounds: Bounds,
    nodes: Vec<Node>,
    /// The least cost of each state, by its [key](Self::key).
    visited: BTreeMap<Rc<[u8]>, Cost>,
    /// The number of states after which to try the reductions, unless they have been tried.
    reduce_after: Option<u32>,
    /// The cost from which the reductions apply.
    reduced_from: Option<Cost>,
    symmetries: Vec<Permutation>,
    frontier: BTreeMap<Cost, VecDeque<Edge>>,
    bytes: u64,
    headroom: Headroom,
    is_out_of_memory: bool,
    collector: Collector,
    has_outage: bool,
    /// Whether a run was left out because it was too long, or because a recording lacks it.
    is_truncated: bool,
}

impl Search {
    /// Starts a search.
    pub fn new(workflow: Workflow, bounds: Bounds) -> Self {
        let mut log = Log::default();
        let system = System::start(&workflow, &mut log);
        let mut search = Self {
            is_truncated: workflow.control().properties().is_partial,
            workflow,
            bounds,
            nodes: Vec::new(),
            visited: BTreeMap::new(),
            reduce_after: Some(REDUCE_AFTER),
            reduced_from: None,
            symmetries: Vec::new(),
            frontier: BTreeMap::new(),
            bytes: 0,
            headroom: Headroom::default(),
            is_out_of_memory: false,
            collector: Collector::default(),
            has_outage: true,
        };

        let state = State {
            exit: exit(&search.workflow, &system, &log),
            system,
            failing: TaskSet::EMPTY,
            failed_steps: 0,
            failed_compensations: 0,
            outage: None,
        };
        search.visit(&state, None, Cost::default(), &log);
        search
    }

    /// Leaves out the runs in which a compensation fails on every attempt. Call this before the
    /// search advances.
    ///
    /// By default such an outage counts as one of the failed attempts that
    /// [`Bounds::compensations`] allows.
    #[must_use]
    pub const fn without_outage(mut self) -> Self {
        self.has_outage = false;
        self
    }

    /// Follows up to `moves` more moves, and returns whether the search has ended.
    pub fn advance(&mut self, moves: u32) -> bool {
        for _ in 0..moves {
            let Some(mut cheapest) = self.frontier.first_entry() else { return true };
            if self.bytes > self.bounds.bytes || !self.headroom.allows(self.bytes) {
                self.is_out_of_memory = true;
                return true;
            }

            let cost = *cheapest.key();
            let Some(edge) = cheapest.get_mut().pop_front() else {
                cheapest.remove();
                self.start_reductions();
                continue;
            };
            self.bytes -= 2 * size_of::<Edge>() as u64;
            self.follow(edge, cost);
        }
        false
    }

    /// Starts the reductions if the search has become large. Call this only between two costs, when
    /// the images of all visited states have been visited too.
    fn start_reductions(&mut self) {
        let states = self.states();
        if self.reduce_after.take_if(|it| states >= *it).is_some()
            && lanes::are_independent(&self.workflow)
        {
            self.reduced_from = self.frontier.keys().next().copied();
            self.symmetries = symmetry::group(&self.workflow);
        }
    }

    fn follow(&mut self, edge: Edge, cost: Cost) {
        let mut state = self.nodes[edge.parent as usize].state();
        let (mut log, mut times) = (Log::default(), 1);
        let mut counter = self.counter(&state, edge.next);
        if let Some(counter) = counter.take_if(|_| edge.attempts == Attempts::Remaining) {
            counter.use_up(&mut state);
            times += counter.remaining();
        }

        match edge.next {
            Move::Finish { task, .. } if edge.attempts == Attempts::Outage => {
                let Some(attempts) = self.exhaust(&mut state, task, edge.next, &mut log) else {
                    return;
                };
                times = attempts;
            }
            next => {
                if let Move::Finish { task, failure: Some(_) } = next {
                    self.count_failure(&mut state, task);
                }
                state.system.apply(&self.workflow, next, &mut log);
            }
        }

        state.exit = exit(&self.workflow, &state.system, &log);
        self.reduce(&mut state);
        if !self.has_new_reliance(&log)
            && counter.is_some_and(|it| self.is_dominated(&mut state, it, cost))
        {
            return;
        }
        self.visit(&state, Some((edge, times)), cost, &log);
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

    /// Returns whether the search has stopped at its limit on memory, or at the system's.
    pub const fn is_out_of_memory(&self) -> bool {
        self.is_out_of_memory
    }

    /// Returns the findings so far.
    pub fn result(&self) -> SearchResult {
        let mut findings = self.collector.findings(&self.workflow, &|it| self.run(it), false);
        findings.extend(crash::finding(&self.workflow));
        SearchResult {
            findings,
            is_complete: !self.is_truncated && self.frontier.values().all(VecDeque::is_empty),
            states: self.states(),
        }
    }

    /// Returns the variants of the findings in the result: one for each cause and step, including
    /// repetitions.
    pub fn variants(&self) -> Vec<Finding> {
        self.collector.findings(&self.workflow, &|it| self.run(it), true)
    }

    /// Returns the defects that recorded code would have if lost replies and failed alerts counted
    /// as defects, or their [variants](Self::variants) if `are_variants` is set. Stored
    /// assumptions files may accept them.
    pub fn unexcused(&self, are_variants: bool) -> Vec<Finding> {
        let run = |witness| self.run(witness);
        let collector = self.collector.unexcused.as_ref();
        collector.map_or_default(|all| all.findings(&self.workflow, &run, are_variants))
    }

    fn run(&self, witness: Witness) -> Run {
        let origin = |node: u32| self.nodes[node as usize].origin;
        let edges = core::iter::successors(origin(witness.node), |(edge, _)| origin(edge.parent));
        let moves = edges.flat_map(|(edge, times)| core::iter::repeat_n(edge.next, times.into()));
        let image = |next| witness.symmetry.map_or(next, |it| self.symmetries[it].apply(next));
        let mut moves: Vec<Move> = moves.map(image).collect();
        moves.reverse();
        self.completed(Run { moves, loses_late_requests: witness.loses_late_requests })
    }

    /// Continues a run without further failures, because a requirement is found before its run
    /// ends.
    fn completed(&self, run: Run) -> Run {
        crate::Script::default().continue_run(&self.workflow, run.clone()).unwrap_or(run)
    }

    /// Discards the parts of a state that cannot lead to a new finding. They would multiply the
    /// states of a long saga.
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

    fn visit(&mut self, state: &State, origin: Option<(Edge, u16)>, cost: Cost, log: &Log) {
        let execution = &state.system.execution;
        if execution.has_left_recording() {
            self.is_truncated |= execution.history.stop == Some(Stop::Unrecorded);
            return;
        }

        let key = self.key(state);
        let known = self.visited.len();
        self.visited.entry(key.clone()).or_insert(cost);
        let is_new = self.visited.len() > known;
        // A move can add a requirement on a service even if it leads to a known state.
        if !is_new && !self.has_new_reliance(log) {
            return;
        }

        let node = self.states();
        let witness = Witness { node, symmetry: None, cost, loses_late_requests: false };
        self.bytes += key.len() as u64 + OVERHEAD;
        let mut encoding = key;
        if !self.symmetries.is_empty() {
            encoding = state.encode();
            self.bytes += encoding.len() as u64;
        }
        self.nodes.push(Node { encoding, origin });

        self.record(log, witness);
        if is_new {
            self.expand(node, state, cost);
        }
        let is_new_ending = is_new && state.system.is_final(&self.workflow);
        if is_new_ending {
            self.judge(state, witness);
        }

        // Only one state of each orbit is expanded, so the findings of its images are recorded
        // here.
        for index in 0..self.symmetries.len() {
            let by = &self.symmetries[index];
            let witness = Witness { symmetry: Some(index), ..witness };
            for (kind, task) in &log.reliances {
                self.collector.add_task(&self.workflow, *kind, by.task(*task), witness);
            }
            if is_new_ending {
                self.judge(&state.permuted(by), witness);
            }
        }
    }

    fn has_new_reliance(&self, log: &Log) -> bool {
        log.reliances.iter().any(|it| !self.collector.has(&self.workflow, *it))
    }

    fn record(&mut self, log: &Log, witness: Witness) {
        for (kind, task) in &log.reliances {
            self.collector.add_task(&self.workflow, *kind, *task, witness);
        }
    }

    /// Judges a final state both if its late requests arrive and if they are lost.
    fn judge(&mut self, state: &State, mut witness: Witness) {
        let (system, finish) = (&state.system, (state.outage, state.exit));
        if system.has_late_requests() {
            let (mut delivered, mut log) = (system.clone(), Log::default());
            delivered.deliver_late_requests(&self.workflow, &mut log);
            self.record(&log, witness);
            self.collector.add_final(&self.workflow, &delivered, finish, witness);
            witness.loses_late_requests = true;
        }
        self.collector.add_final(&self.workflow, system, finish, witness);
    }
}
