//! Computes the complete transition table of each process.
//!
//! Each state of a process is given every stimulus that the budget allows, and every message that
//! any transition of any process sends to it, until nothing new appears. By induction on the length
//! of a run, the tables then contain every state and message of every run. They also contain
//! combinations that no run reaches, which only makes the reductions more cautious. Tables that
//! exceed a limit are discarded whole, because nothing follows from an incomplete one.

use alloc::{boxed::Box, vec, vec::Vec};

use coordinator_checker::Headroom;
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, Setup, Work, WorkOutcome},
};

use super::{
    Future, Label, Table, Tables, Transition,
    equivalence::{Unmerged, appearance},
};
use crate::{
    analysis::verdict::Monitor,
    event::Event,
    explore::{
        Grain, Query, QueryLimit, Timing,
        schedules::{
            Activity, Beginning, Detail, Interner, MAX_RECORDS, NodeView, Recipe, SharedProcesses,
            Stimulus,
        },
    },
    fault::{Budget, FAULTS},
    program::{Reached, each_reached},
    snapshot::Rival,
};

/// The limits on the states of all tables together, on the stimuli tried, and on memory.
const MAX_STATES: u32 = 400_000;
const MAX_STIMULI: u64 = 40_000_000;
const MAX_BYTES: u64 = 320 << 20;
/// The limit on the local work in progress. A handler that starts work for every copy of a message
/// has no such limit.
const MAX_WORK: usize = 8;
/// The number of ignored messages that can be tried in the time that a search needs for one state.
const IGNORED_PER_STATE: u64 = 64;
/// The number of real transitions that can be computed in that time.
const REACTIONS_PER_STATE: u64 = 4;

/// The result of [`Tabulation::advance`].
pub(in crate::explore) enum Tabulated {
    Unfinished,
    /// A limit was reached: the query's own, or else [`QueryLimit::Tables`].
    TooLarge(QueryLimit),
    Complete(Box<Tables>),
}

/// An incremental computation of the [`Tables`].
pub(in crate::explore) struct Tabulation {
    query: Query,
    setup: Setup,
    /// The kinds of fault that may occur. Only whether a count is 0 matters.
    budget: Budget,
    processes: SharedProcesses,
    beginning: Vec<Event>,
    /// The parts of a Lab program that are already known to run.
    covered: Reached,
    labels: Interner<Label>,
    inbox_index: Vec<u32>,
    drafts: Vec<Draft>,
    /// The process and the state to visit next.
    cursor: (usize, usize),
    /// Whether the current pass over all states has tried nothing new.
    is_stable: bool,
    /// The tables that have been minimised.
    tables: Vec<Table>,
    stimuli: u64,
    transitions: u64,
    headroom: Headroom,
}

/// The table of one process while it grows.
struct Draft {
    states: Interner<u32>,
    /// For each visited state, the number of messages of `inbox` that it was given; `None` if it
    /// takes no input.
    given: Vec<Option<usize>>,
    transitions: Vec<Vec<Transition>>,
    inbox: Vec<u32>,
}

impl Tabulation {
    pub(in crate::explore) fn new(query: &Query, recipe: &Recipe, mut covered: Reached) -> Self {
        let (setup, budget) = (query.scenario.setup(), query.budget.with_counts());
        let processes = (recipe.make_processes)(&setup, &query.budget, Detail::Relevant);
        let Beginning { nodes, events, reached } = processes.borrow_mut().begin(&setup);
        covered.extend(reached);

        let draft = |node| Draft {
            states: Interner::starting_with(node),
            given: vec![],
            transitions: vec![],
            inbox: vec![],
        };
        Self {
            query: query.clone(),
            drafts: nodes.into_iter().map(draft).collect(),
            beginning: events,
            labels: Interner::starting_with(Label::default()),
            inbox_index: vec![],
            cursor: (0, 0),
            is_stable: false,
            tables: vec![],
            stimuli: 0,
            transitions: 0,
            headroom: Headroom::default(),
            setup,
            budget,
            processes,
            covered,
        }
    }

    /// Returns the tables of a query that is known to be small enough.
    #[cfg(test)]
    pub(in crate::explore) fn complete(query: &Query) -> alloc::rc::Rc<Tables> {
        let mut tabulation = Self::new(query, &Recipe::exact(&query.scenario), Reached::new());
        loop {
            match tabulation.advance(10_000) {
                Tabulated::Unfinished => {}
                Tabulated::TooLarge(_) => panic!("the tables are too large"),
                Tabulated::Complete(tables) => return (*tables).into(),
            }
        }
    }

    /// Works for about as long as a search needs for this number of states.
    pub(in crate::explore) fn advance(&mut self, states: u32) -> Tabulated {
        if self.cursor.0 == self.drafts.len() {
            return self.minimise_next();
        }

        let (until, mut visits) = (self.work() + u64::from(states), 0);
        while self.work() + visits / IGNORED_PER_STATE < until {
            visits += 1;
            let (process, state) = self.cursor;
            if state < self.drafts[process].states.len() {
                if !self.visit(ProcessId(bounded(process)), state) {
                    return Tabulated::TooLarge(QueryLimit::Tables);
                }
                self.cursor.1 += 1;
            } else if process + 1 < self.drafts.len() || self.is_stable {
                self.cursor = (process + 1, 0);
                if self.cursor.0 == self.drafts.len() {
                    break;
                }
            } else {
                (self.cursor, self.is_stable) = ((0, 0), true);
            }
        }

        let (limits, bytes) = (self.query.limits(), self.bytes());
        let states: usize = self.drafts.iter().map(|it| it.states.len()).sum();
        if states > MAX_STATES as usize || self.stimuli > MAX_STIMULI || bytes > MAX_BYTES {
            Tabulated::TooLarge(QueryLimit::Tables)
        } else if states > limits.states as usize {
            Tabulated::TooLarge(QueryLimit::States)
        } else if bytes > limits.bytes / 2 || !self.headroom.allows(bytes) {
            Tabulated::TooLarge(QueryLimit::Memory)
        } else {
            Tabulated::Unfinished
        }
    }

    /// Returns the approximate memory use in bytes.
    pub(in crate::explore) fn bytes(&self) -> u64 {
        let transitions = self.transitions * size_of::<Transition>() as u64;
        let automata = self.tables.iter().flat_map(|table| &table.automata);
        let classes: usize = automata.map(|it| size_of_val(&*it.class_of)).sum();
        self.processes.borrow().bytes() + 2 * (transitions + self.labels.bytes()) + classes as u64
    }

    const fn work(&self) -> u64 {
        self.stimuli / IGNORED_PER_STATE + self.transitions / REACTIONS_PER_STATE
    }

    /// Gives a state the stimuli that it has not had yet. Returns `false` if its log or its work
    /// seems endless.
    fn visit(&mut self, id: ProcessId, state: usize) -> bool {
        let draft = &mut self.drafts[id.index()];
        let node = *draft.states.value(bounded(state));

        // On its first visit, a state gets every stimulus that is not a message.
        if state == draft.given.len() {
            let view = self.processes.borrow().node(node);
            if view.records > MAX_RECORDS || view.work.len() > MAX_WORK {
                return false;
            }
            draft.given.push((view.activity == Activity::Idle).then_some(0));
            draft.transitions.push(Vec::new());

            for stimulus in self.spontaneous(id, &view) {
                self.add(id, state, node, stimulus);
            }
        }

        // An idle state also gets the messages that have joined the inbox since its last visit.
        loop {
            let draft = &mut self.drafts[id.index()];
            let Some(given) = &mut draft.given[state] else { return true };
            let Some(envelope) = draft.inbox.get(*given).copied() else { return true };
            *given += 1;
            self.stimuli += 1;
            if !self.processes.borrow().ignores(&self.setup, id, node, envelope) {
                self.add(id, state, node, Stimulus::Receive(envelope));
            }
        }
    }

    /// Returns the stimuli, other than messages, that a search may apply to a state.
    fn spontaneous(&self, id: ProcessId, view: &NodeView) -> Vec<Stimulus> {
        let (budget, is_worker) = (&self.budget, self.setup.workers().contains(id));
        let (is_up, is_idle) = (view.activity != Activity::Down, view.activity == Activity::Idle);
        let anywhere = self.query.grain == Grain::Effect
            || budget.fails_writes()
            || self.query.budget.unbounded;
        let stops = is_up && budget.halts() && (is_idle || anywhere);
        let waits = !self.setup.is_built_in()
            && self.query.timing == Timing::Synchronous
            && !self.query.budget.unbounded;
        let wait = if self.query.follows_timer_lengths() { Stimulus::Tick } else { Stimulus::Wait };

        let has_rival = (is_worker && budget.rivals > 0) || self.setup.last_reader() == Some(id);

        let simple = [
            (Stimulus::Advance, is_up && !is_idle),
            (Stimulus::Stop { kept: false }, stops),
            (Stimulus::Stop { kept: true }, stops && view.lazy),
            (Stimulus::Flush, view.lazy && budget.halts()),
            (Stimulus::Restart, !is_up && budget.recoveries > 0),
            (Stimulus::Rival, is_up && has_rival && view.rival == Rival::Absent),
            (wait, waits && (is_idle || !is_up) && view.work.is_empty()),
        ];
        let mut stimuli: Vec<_> = simple.iter().filter(|it| it.1).map(|it| it.0).collect();

        for info in FAULTS.iter().filter(|info| budget.count(info.kind) > 0) {
            stimuli.extend(info.at_disk(id, view.records).into_iter().map(Stimulus::Disk));
        }

        if is_idle {
            stimuli.extend(view.timers.iter().copied().map(Stimulus::Fire));
            for work in &view.work {
                let mut outcomes = match work {
                    Work::Compensate(_) => vec![WorkOutcome::Done],
                    Work::Prepare | Work::Step(_) => self.query.possible_votes(&self.setup, id),
                };
                outcomes
                    .extend((is_worker && budget.work_failures > 0).then_some(WorkOutcome::Failed));
                stimuli.extend(outcomes.into_iter().map(|it| Stimulus::Finish(*work, it)));
            }
        }

        stimuli
    }

    /// Adds the transition for a stimulus, with its target and the messages that it sends.
    fn add(&mut self, id: ProcessId, state: usize, node: u32, stimulus: Stimulus) {
        let mut processes = self.processes.borrow_mut();
        let Some(reaction) = processes.react(&self.setup, id, node, stimulus) else { return };

        // Each new message joins the inbox of its receiver, whose states must then be visited
        // again.
        while let Some((_, to)) = processes.ends(self.inbox_index.len()) {
            let inbox = &mut self.drafts[to.index()].inbox;
            let index = bounded(inbox.len());
            inbox.push(bounded(self.inbox_index.len()));
            self.inbox_index.push(index);
            self.is_stable = false;
        }

        let events = reaction.events.into_iter().filter(|it| Monitor::depends_on(&self.setup, it));
        let label = self.labels.number(Label {
            sent: reaction.sent.into(),
            events: events.map(|event| Monitor::essence(&self.setup, event)).collect(),
            reached: each_reached(reaction.reached)
                .filter(|it| !self.covered.contains(it))
                .collect(),
        });
        self.transitions += 1;

        // A message that the process ignores needs no transition.
        if reaction.node != node || label != 0 || !matches!(stimulus, Stimulus::Receive(_)) {
            let draft = &mut self.drafts[id.index()];
            let to = draft.states.number(reaction.node);
            draft.transitions[state].push(Transition { stimulus, label, to });
        }
    }

    /// Minimises the table of one more process.
    fn minimise_next(&mut self) -> Tabulated {
        let id = ProcessId(bounded(self.tables.len()));
        let Some(draft) = self.drafts.get_mut(id.index()) else {
            return Tabulated::Complete(Box::new(Tables {
                bytes: self.bytes() - self.processes.borrow().bytes(),
                processes: self.processes.clone(),
                beginning: core::mem::take(&mut self.beginning),
                covered: core::mem::take(&mut self.covered),
                labels: core::mem::replace(&mut self.labels, Interner::new()),
                inbox_index: core::mem::take(&mut self.inbox_index),
                by_process: core::mem::take(&mut self.tables),
            }));
        };

        let (mut known, mut nodes, mut appearances) = (Interner::new(), vec![], vec![]);
        for node in draft.states.values() {
            let appearance = appearance(&*self.processes.borrow(), &self.setup, id, *node);
            nodes.push((*node, appearance.0.activity));
            appearances.push(known.number(appearance));
        }

        let unmerged = Unmerged {
            nodes: &nodes,
            appearances: &appearances,
            transitions: &core::mem::take(&mut draft.transitions),
            inbox_index: &self.inbox_index,
            inbox_size: draft.inbox.len(),
        };
        let last = unmerged.merged(Future::NeverRestarts);
        let restarts = self.budget.recoveries > 0 && last.is_some();
        let first = if restarts { unmerged.merged(Future::MayRestart) } else { last.clone() };
        let (Some(first), Some(last)) = (first, last) else {
            return Tabulated::TooLarge(QueryLimit::Tables);
        };

        draft.states = Interner::new();
        self.tables.push(Table { automata: [first, last] });
        Tabulated::Unfinished
    }
}
