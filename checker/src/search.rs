//! Incremental breadth-first search.

use alloc::{string::ToString, vec::Vec};

use crate::{
    DescribedPath, Headroom, Invariant, Limit, Limits, Model, Path, State, state_store::StateStore,
};

/// The number of states that are expanded together. The memory that their successors need is
/// requested in one pass, so that cache misses overlap.
const BATCH: u32 = 32;
/// The number of states that can be rehashed in the time that it takes to expand one.
const PLACED: u32 = 16;

/// The state of a search: unfinished, or its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub enum SearchOutcome {
    /// The frontier is not empty. Call [`Search::advance`] to continue.
    Unfinished,
    /// Every reachable state was visited, and every invariant holds in each.
    Holds,
    /// The search reached a limit. States deeper than [`Progress::complete_depth`] may not have
    /// been checked.
    Stopped(Limit),
    /// The named invariant is violated in the last state found, number [`Search::found`]` - 1`. No
    /// state at a smaller depth violates an invariant.
    // A skipped variant must be the last, or compact formats would number the others wrongly.
    #[cfg_attr(feature = "serde", serde(skip))]
    Violated(#[cfg_attr(feature = "serde", serde(skip))] &'static str),
}

/// Search statistics. Depth is measured in states, so an initial state has depth 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Progress {
    /// The current outcome of the search.
    pub outcome: SearchOutcome,
    /// The number of distinct states found. With symmetry reduction, equivalent states count once.
    pub states: u64,
    /// The number of transitions taken, including self-loops.
    pub transitions: u64,
    /// The maximum depth of any state found, measured as the number of states on a shortest path to
    /// it.
    pub depth: u32,
    /// The depth up to which every reachable state has been checked. This is 0 until all initial
    /// states are checked.
    pub complete_depth: u32,
    /// The number of states found and not expanded yet.
    pub frontier: u64,
    /// The number of bytes allocated, [`Model::bytes`] included.
    pub bytes: u64,
}

/// A breadth-first search of all reachable states of a model.
///
/// # The state graph
///
/// States are numbered from 0 in discovery order, which is by depth. Callers can therefore analyse
/// the visited graph with plain arrays, even before the search ends: [`found`](Self::found) returns
/// the number of nodes, [`state`](Self::state) and [`model`](Self::model) describe a node,
/// [`follow`](Self::follow) lists its edges, and [`path_to`](Self::path_to) returns a shortest path
/// to it. Use this for properties that are not invariants. To check that a decision is reachable
/// from every state, for example, mark the nodes with a decision, then repeatedly mark their
/// predecessors (see `tests/state_graph.rs`).
pub struct Search<M: Model> {
    model: M,
    invariants: Vec<Invariant<M>>,
    limits: Limits,
    headroom: Headroom,
    store: StateStore<M::State>,
    /// The number of the first unexpanded state, where the frontier starts.
    next: u32,
    /// The depth of state `next` minus one, and the number of the first state in the next level.
    level: u32,
    level_end: u32,
    transitions: u64,
    outcome: SearchOutcome,
    /// The successors of one batch; empty between batches.
    candidates: Vec<Candidate<M::State>>,
}

/// A state that may be new.
struct Candidate<S> {
    state: S,
    /// The number of the predecessor, or `None` for an initial state.
    parent: Option<u32>,
    hash: u64,
    home: u64,
}

impl<S> Candidate<S> {
    const fn new(state: S, parent: Option<u32>) -> Self {
        Self { state, parent, hash: 0, home: 0 }
    }
}

impl<M: Model> Search<M> {
    /// Creates a search and checks the initial states. This alone may finish the search; see
    /// [`Search::progress`].
    pub fn new(model: M, limits: Limits) -> Self {
        let mut search = Self {
            invariants: model.invariants(),
            model,
            limits,
            headroom: Headroom::default(),
            store: StateStore::new(limits),
            next: 0,
            level: 0,
            level_end: 0,
            transitions: 0,
            outcome: SearchOutcome::Unfinished,
            candidates: Vec::new(),
        };
        search.begin();
        search
    }

    /// Applies `change` to the model and restarts the search, preserving the model's caches.
    pub fn restart(&mut self, change: impl FnOnce(&mut M)) {
        change(&mut self.model);

        self.store = StateStore::new(self.limits);
        self.next = 0;
        self.level = 0;
        self.level_end = 0;
        self.transitions = 0;
        self.outcome = SearchOutcome::Unfinished;

        self.begin();
    }

    fn begin(&mut self) {
        let candidates = &mut self.candidates;
        self.model.initial(|state| candidates.push(Candidate::new(state, None)));
        self.store_candidates();
        self.descend();
    }

    /// Expands up to `states` states and returns the progress. Fewer are expanded if the search
    /// ends or has to rehash. Does nothing once the search has a result.
    pub fn advance(&mut self, states: u32) -> Progress {
        let mut left = states;
        while left > 0 && self.outcome == SearchOutcome::Unfinished {
            match self.store.make_room(left.saturating_mul(PLACED)) {
                Ok(true) => {}
                Ok(false) => break,
                Err(limit) => {
                    self.outcome = SearchOutcome::Stopped(limit);
                    break;
                }
            }

            // A batch stays within one level, so that `descend` sees where each level ends.
            let batch = left.min(BATCH).min(self.level_end - self.next);
            for _ in 0..batch {
                self.expand();
            }
            self.store_candidates();
            self.descend();
            left -= batch;
        }

        self.progress()
    }

    /// Returns the current statistics.
    pub fn progress(&self) -> Progress {
        let found = self.store.len();
        Progress {
            outcome: self.outcome,
            states: u64::from(found),
            transitions: self.transitions,
            depth: self.level + u32::from(found > self.level_end),
            complete_depth: self.level,
            frontier: u64::from(found - self.next),
            bytes: self.store.bytes() + self.other_bytes(),
        }
    }

    /// Returns a shortest path to the violation, or `None` unless the outcome is
    /// [`SearchOutcome::Violated`]. Even with symmetry reduction, the path consists of actual model
    /// states rather than representatives.
    pub fn counterexample(&mut self) -> Option<Path<M::State, M::Action>> {
        let SearchOutcome::Violated(_) = self.outcome else {
            return None;
        };
        self.path_to(self.store.len() - 1)
    }

    /// Returns a shortest path to state `number` or, with symmetry reduction, to a state that it
    /// represents.
    ///
    /// Returns `None` if the model breaks its contract: its transitions have changed since the
    /// search saw them, or [`Model::canonical`] is not a symmetry.
    ///
    /// # Panics
    ///
    /// If `number` is not less than [`Search::found`].
    pub fn path_to(&mut self, number: u32) -> Option<Path<M::State, M::Action>> {
        let stored = self.parents_of(number);
        let (first, later) = stored.split_first()?;

        // The store has only representatives and no actions, so the path is replayed in the model.
        let mut initial = Vec::new();
        self.model.initial(|state| initial.push(state));
        let model = &mut self.model;
        let initial = initial.into_iter().find(|state| model.canonical(*state) == *first)?;

        let mut steps: Vec<(M::Action, M::State)> = Vec::new();
        for stored in later {
            let before = steps.last().map_or(initial, |(_, state)| *state);
            let mut after = Vec::new();
            self.model.successors(before, |action, state| after.push((action, state)));

            let mut after = after.into_iter();
            let model = &mut self.model;
            steps.push(after.find(|(_, state)| model.canonical(*state) == *stored)?);
        }

        Some(Path { initial, steps })
    }

    /// Returns the number of states found. States are numbered from 0 in discovery order.
    pub const fn found(&self) -> u32 {
        self.store.len()
    }

    /// Returns state `number`. With symmetry reduction, this is a representative.
    ///
    /// # Panics
    ///
    /// If `number` is not less than [`Search::found`].
    pub fn state(&self, number: u32) -> M::State {
        self.store.state(number)
    }

    /// Calls `found` with the action and target state number of each transition from state
    /// `number`. The target is `None` if the search has not reached it, which never happens once
    /// the outcome is [`Holds`](SearchOutcome::Holds).
    ///
    /// # Panics
    ///
    /// If `number` is not less than [`Search::found`].
    pub fn follow(&mut self, number: u32, mut found: impl FnMut(M::Action, Option<u32>)) {
        let state = self.store.state(number);
        let mut after = Vec::new();
        self.model.successors(state, |action, state| after.push((action, state)));

        for (action, state) in after {
            let state = self.model.canonical(state);
            found(action, self.store.number(state));
        }
    }

    /// Returns the model, including the caches filled by the search.
    pub const fn model(&self) -> &M {
        &self.model
    }

    /// Returns the model for a change that hides some transitions from [`Search::follow`]. The
    /// change must be undone before any other method is called.
    pub const fn model_mut(&mut self) -> &mut M {
        &mut self.model
    }

    /// Adds the successors of the next state to the candidates.
    fn expand(&mut self) {
        let number = self.next;
        let state = self.store.state(number);
        self.next += 1;

        let candidates = &mut self.candidates;
        let mut transitions = 0;
        self.model.successors(state, |_, successor| {
            transitions += 1;
            if successor != state {
                candidates.push(Candidate::new(successor, Some(number)));
            }
        });
        self.transitions += transitions;
    }

    /// Stores the new candidates and checks their invariants.
    ///
    /// Memory latency dominates a search, so this makes three passes: the first loads every
    /// candidate's slot, the second loads the states in those slots, and the third looks up the
    /// remaining candidates individually.
    fn store_candidates(&mut self) {
        let others = self.other_bytes();
        let bytes = self.store.bytes() + others;
        if bytes > self.limits.bytes || !self.headroom.allows(bytes) {
            self.candidates.clear();
            self.outcome = SearchOutcome::Stopped(Limit::Memory);
            return;
        }
        self.store.allow(self.limits.bytes - others);

        let Self { model, store, candidates, .. } = self;
        for candidate in &mut *candidates {
            candidate.state = model.canonical(candidate.state);
            candidate.hash = candidate.state.hash64();
            candidate.home = store.home(candidate.hash);
        }

        candidates.retain(|candidate| {
            !store.is_known_at_home(candidate.home, candidate.state, candidate.hash)
        });

        for Candidate { state, parent, hash, .. } in candidates.drain(..) {
            match store.insert(state, hash, parent) {
                Ok(false) => {}
                Ok(true) => {
                    let broken =
                        self.invariants.iter().find(|invariant| !(invariant.holds)(model, state));
                    if let Some(invariant) = broken {
                        self.outcome = SearchOutcome::Violated(invariant.name);
                        return;
                    }
                }
                Err(limit) => {
                    self.outcome = SearchOutcome::Stopped(limit);
                    return;
                }
            }
        }
    }

    /// Moves to the next level once the current one is expanded, or ends the search if none
    /// remains.
    fn descend(&mut self) {
        if self.outcome != SearchOutcome::Unfinished || self.next < self.level_end {
            return;
        }

        if self.store.len() == self.level_end {
            self.outcome = SearchOutcome::Holds;
        } else {
            self.level += 1;
            self.level_end = self.store.len();
        }
    }

    /// Returns the number of bytes allocated outside the store.
    fn other_bytes(&self) -> u64 {
        let candidates = self.candidates.capacity() * size_of::<Candidate<M::State>>();
        candidates as u64 + self.model.bytes()
    }

    /// Returns the stored states on the path from an initial state to state `number`.
    fn parents_of(&self, number: u32) -> Vec<M::State> {
        let numbers = core::iter::successors(Some(number), |number| self.store.parent(*number));
        let mut states: Vec<M::State> = numbers.map(|number| self.store.state(number)).collect();
        states.reverse();
        states
    }
}

/// A type-erased [`Search`], for models that are chosen at run time. States and actions are
/// returned as strings.
pub trait DynSearch {
    /// See [`Search::advance`].
    fn advance(&mut self, states: u32) -> Progress;
    /// See [`Search::progress`].
    fn progress(&self) -> Progress;
    /// See [`Search::counterexample`].
    fn counterexample(&mut self) -> Option<DescribedPath>;
}

impl<M: Model> DynSearch for Search<M> {
    fn advance(&mut self, states: u32) -> Progress {
        Self::advance(self, states)
    }

    fn progress(&self) -> Progress {
        Self::progress(self)
    }

    fn counterexample(&mut self) -> Option<DescribedPath> {
        let path = Self::counterexample(self)?;
        let describe = |(action, state): (M::Action, M::State)| {
            (action.to_string(), self.model().describe(state))
        };
        Some(Path {
            initial: self.model().describe(path.initial),
            steps: path.steps.into_iter().map(describe).collect(),
        })
    }
}

#[cfg(test)]
mod tests;
