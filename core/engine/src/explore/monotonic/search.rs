//! Explores the monotonic model.

use alloc::{boxed::Box, collections::BinaryHeap, rc::Rc, vec, vec::Vec};
use core::cmp::Reverse;

use coordinator_checker::{Headroom, Limit, Progress, SearchOutcome};

use super::{
    Claim, counterexample,
    cover::Cover,
    graph::Builder,
    minimise::{Classes, minimise},
    model::{Model, State, Step},
    symmetry::Symmetry,
    way_out::WayOut,
};
use crate::{
    analysis::verdict::{BlindSpots, Conflicts, PropertySet},
    explore::{Query, QueryLimit, QueryResult, Target, progress::NO_PROGRESS, reduction::Tables},
};

/// The number of suspected violations to replay before the result is inconclusive.
const MAX_REPLAYS: u32 = 64;
/// The number of successors that can be computed in the time that the schedule model needs for one
/// state.
const SUCCESSORS_PER_STATE: u64 = 16;

/// An incremental search that starts by building its model.
pub(super) struct MonotonicSearch {
    claim: Claim,
    target: Target,
    replays: u32,
    builder: Option<Builder>,
    space: Option<Space>,
    way_out: WayOut,
    /// Whether a suspected violation could not be confirmed, so that nothing can be proved any
    /// more.
    is_doubtful: bool,
    outcome: SearchOutcome,
    headroom: Headroom,
}

/// The model, and the states that have been found in it.
pub(super) struct Space {
    pub(super) model: Model,
    pub(super) classes: Classes,
    pub(super) symmetry: Symmetry,
    pub(super) cover: Cover,
    /// The states to expand. Those that lack the fewest messages come first, because they cover the
    /// most.
    frontier: BinaryHeap<Reverse<(u32, u32)>>,
    /// The states that may violate the target. They are not expanded.
    suspects: Vec<u32>,
    covered: PropertySet,
    conflicts: Conflicts,
    /// The properties that each global monitor reports as violated.
    violated: Vec<PropertySet>,
    blind_spots: BlindSpots,
    transitions: u64,
    // Buffers, which avoid allocations for each state.
    locals: Vec<u32>,
    networks: Vec<u64>,
}

impl MonotonicSearch {
    pub(super) fn new(
        query: &Query,
        target: &Target,
        claim: Claim,
        tables: Rc<Tables>,
        confirms: bool,
    ) -> Self {
        Self {
            claim,
            target: target.clone(),
            replays: if confirms { MAX_REPLAYS } else { 0 },
            builder: Some(Builder::new(query, target, claim, tables)),
            space: None,
            way_out: WayOut::new(),
            is_doubtful: false,
            outcome: SearchOutcome::Unfinished,
            headroom: Headroom::default(),
        }
    }

    /// Works for about as long as the schedule model needs for this number of states.
    pub(super) fn advance(&mut self, states: u32) -> QueryResult {
        if let Some(builder) = self.builder.take() {
            self.space = Space::new(builder, self.claim, &self.target);
        }
        let Some(space) = &mut self.space else { return QueryResult::Limit(QueryLimit::Tables) };

        space.expand(u64::from(states) * SUCCESSORS_PER_STATE);
        for suspect in core::mem::take(&mut space.suspects) {
            if self.replays == 0 {
                return QueryResult::Limit(QueryLimit::Replay);
            }
            self.replays -= 1;
            if let Some(witness) = counterexample::witness(space, suspect, &self.target) {
                return QueryResult::Found(Box::new(witness));
            }
            self.is_doubtful = true;
        }

        let limits = space.model.builder.query.limits();
        if space.cover.len() > limits.states.min(u32::MAX / 2) as usize {
            return self.stop(Limit::States);
        }
        // Leave room for the largest vector to double its capacity.
        let bytes = space.bytes();
        if bytes > limits.bytes / 3 * 2 || !self.headroom.allows(bytes) {
            return self.stop(Limit::Memory);
        }

        if !space.frontier.is_empty() {
            return QueryResult::Unfinished;
        }

        let holds = match self.claim {
            Claim::Safety => Some(!self.is_doubtful),
            Claim::NonBlocking => self.way_out.advance(space, states),
        };
        let Some(holds) = holds else { return QueryResult::Unfinished };

        self.outcome = SearchOutcome::Holds;
        // A state with no known path to termination is also a suspected violation.
        if holds { QueryResult::None } else { QueryResult::Limit(QueryLimit::Replay) }
    }

    fn stop(&mut self, limit: Limit) -> QueryResult {
        self.outcome = SearchOutcome::Stopped(limit);
        QueryResult::Limit(limit.into())
    }

    pub(super) fn blind_spots(&self) -> BlindSpots {
        self.space.as_ref().map_or_default(|space| space.blind_spots)
    }

    pub(super) fn progress(&self) -> Progress {
        let progress = Progress { outcome: self.outcome, ..NO_PROGRESS };
        self.space.as_ref().map_or(progress, |space| Progress {
            states: space.cover.len() as u64,
            transitions: space.transitions,
            frontier: space.frontier.len() as u64,
            bytes: space.bytes(),
            ..progress
        })
    }
}

impl Space {
    /// Builds the model and stores its initial state. Returns `None` if the model is too large.
    pub(super) fn new(mut builder: Builder, claim: Claim, target: &Target) -> Option<Self> {
        let mut graph = builder.graph()?;
        let classes = minimise(&mut graph)?;
        let symmetry = Symmetry::of(&builder, &mut graph, &classes);
        let monitor = target.monitor(&builder.query.scenario, &builder.setup);
        let model = Model::new(builder, graph, claim == Claim::Safety);

        let mut space = Self {
            cover: Cover::new(&model.graph, model.words, model.builder.global.is_some())?,
            covered: if claim == Claim::Safety { target.covered(&monitor) } else { 0 },
            conflicts: Conflicts::of(&monitor),
            frontier: BinaryHeap::new(),
            suspects: vec![],
            violated: vec![],
            blind_spots: BlindSpots::default(),
            transitions: 0,
            locals: vec![],
            networks: vec![],
            model,
            classes,
            symmetry,
        };

        let initial = space.model.initial(&mut |_, _| {});
        space.store(&initial, None);
        Some(space)
    }

    /// Expands states until about this number of successors has been computed, or a violation is
    /// suspected.
    fn expand(&mut self, successors: u64) {
        let (mut state, mut next, mut steps) =
            (State::default(), State::default(), Vec::<Step>::new());
        let mut work = 0;
        while work < successors && self.suspects.is_empty() {
            let Some(Reverse((_, entry))) = self.frontier.pop() else { return };
            if self.cover.is_covered(entry) {
                continue;
            }

            self.cover.read(entry, &mut state);
            self.model.steps(&mut state, &mut steps);
            for step in &steps {
                next.locals.clone_from(&state.locals);
                next.network.clone_from(&state.network);
                next.monitor = state.monitor;
                self.model.take(&mut next, *step, &mut |_, _| {});
                self.store(&next, Some(entry));
            }

            self.transitions += steps.len() as u64;
            work += steps.len() as u64 + SUCCESSORS_PER_STATE / 2;
        }
    }

    /// Stores the state that the model has computed last, unless it is covered.
    fn store(&mut self, state: &State, parent: Option<u32>) {
        self.symmetry.canonical(state, &mut self.locals, &mut self.networks);
        let Some(entry) = self.cover.insert((&self.locals, state.monitor), &self.networks, parent)
        else {
            return;
        };

        if self.suspected(state) & self.covered == 0 {
            self.frontier.push(Reverse((self.model.missing(), entry)));
        } else {
            self.suspects.push(entry);
        }
    }

    /// Returns the properties that a state may violate.
    fn suspected(&mut self, state: &State) -> PropertySet {
        let Builder { global, monitors, setup, .. } = &self.model.builder;
        if global.is_none() {
            let summary = self.model.summary(&state.locals);
            self.blind_spots.extend(summary.blind_spots());
            return self.conflicts.suspected(summary);
        }

        let monitor = monitors.known.value(state.monitor);
        self.blind_spots.extend(monitor.blind_spots());

        let new = &monitors.known.values()[self.violated.len()..];
        self.violated.extend(new.iter().map(|it| it.violated(setup)));
        self.violated[state.monitor as usize]
    }

    fn bytes(&self) -> u64 {
        let Builder { tables, monitors, .. } = &self.model.builder;
        let frontier = self.frontier.capacity() * size_of::<(u32, u32)>();
        tables.bytes
            + tables.processes.borrow().bytes()
            + monitors.bytes()
            + self.cover.bytes()
            + frontier as u64
    }
}
