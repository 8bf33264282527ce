//! Chooses how to search, so that users only have to ask a question.
//!
//! A small query is searched exactly, which needs no preparation and gives a shortest run. A larger
//! one is searched again without undeliverable messages, while the transition tables are computed.
//! Once they are complete, it is searched with every reduction, and a monotonic proof is attempted
//! if one could answer it. No method is best for every query, so two always take turns, and the
//! first conclusive result ends both. The turns are counted in states, which makes the result
//! independent of the machine and of the caller's slices.
//!
//! A process of a custom protocol is stopped where a search cannot follow it, which hides the rest
//! of its runs. If the goal does not include `RUNS`, finding nothing is therefore conclusive only
//! after a second search has shown that `RUNS` holds.

use alloc::{boxed::Box, rc::Rc};

use coordinator_checker::Progress;
use coordinator_workflow::Workflow;

use super::{
    Exploration, Goal, Query, QueryError, QueryLimit, QueryResult, Target,
    monotonic::{Claim, Proof},
    progress::{NO_PROGRESS, add_reached},
    reduction::{Tables, Tabulated, Tabulation},
    schedules::{Recipe, Reduction},
    votes::EveryVote,
};
use crate::{
    analysis::verdict::{BlindSpots, PropertySet, RUNS},
    program::{Program, Reached, wire::Replies},
};

/// The number of states after which the exact search gives way to a reduced one.
const EXACT_STATES: u64 = 5_000;
/// The same threshold for a program in another language. Its tables need thousands of replies,
/// which take about as long as this many states, so a smaller search cannot gain from them.
const EXTERNAL_EXACT_STATES: u64 = 150_000;
/// The length of a turn, in states.
pub(super) const TURN: u32 = 256;
/// The length of a tabulation's turn beside the search of a program in another language. Each of
/// its transitions needs a reply from the program, whereas the search reuses a few replies for many
/// states.
const EXTERNAL_TURN: u32 = TURN / 32;

/// A way to search. Whenever two methods are conclusive, they agree on whether the goal can be
/// reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Method {
    /// Combines the other methods. A query that asks for symmetry reduction or skips witnesses is
    /// searched exactly.
    #[default]
    Automatic,
    /// Searches every state within the fault budget.
    Exact,
    /// Searches the fault budget after discarding useless messages and merging equivalent states.
    Reduced,
    /// Attempts a proof over a monotonic network, which covers more runs than the fault budget
    /// allows. A witness may therefore exceed the budget. An [unbounded](super::Budget::unbounded)
    /// query always uses this method.
    Monotonic,
}

/// The work that takes turns with the search of the fault budget.
enum Helper {
    /// The exact search has not reached [`EXACT_STATES`].
    Waiting,
    Tabulating(Box<Tabulation>),
    Proving(Box<Proof>),
    Done,
}

/// The search of a whole query by one [`Method`].
pub(super) struct Strategy {
    query: Query,
    target: Target,
    method: Method,
    /// Whether the tables may cost more than they save, so that they start late and get short turns.
    defers_tables: bool,
    claim: Option<Claim>,
    /// The search of the fault budget, while it runs.
    search: Option<EveryVote>,
    helper: Helper,
    /// The search for a violation of `RUNS` that must confirm a result of [`QueryResult::None`],
    /// until it has finished.
    runs: Option<Box<Self>>,
    /// The reason why the latest search was inconclusive.
    limit: Option<QueryLimit>,
    answer: QueryResult,
    /// The properties that an inconclusive search could not prove.
    pub(super) unproved: PropertySet,
    /// The claim that the monotonic search has proved, if that is how the query was answered.
    pub(super) proved: Option<Claim>,
    /// The role of a process whose decision no state has declared, in any run so far.
    pub(super) blind_spots: BlindSpots,
    /// The number of turns so far.
    turns: u64,
    /// The memory in use after the latest turn.
    pub(super) bytes: u64,
    /// The most memory in use after any turn, which is what the progress reports.
    peak: u64,
    progress: Progress,
    reached: Reached,
}

impl Strategy {
    pub(super) fn new(query: &Query, target: Target) -> Result<Self, QueryError> {
        let query = query.clone();
        let method = match query.method {
            Method::Exact | Method::Reduced if query.budget.unbounded => {
                return Err(QueryError::Conflict(
                    "an unbounded search needs reductions to be enabled",
                ));
            }
            _ if query.budget.unbounded => Method::Monotonic,
            // A skipped fault is identified by the exact state of its process.
            Method::Automatic | Method::Reduced if query.symmetry || query.skip > 0 => {
                Method::Exact
            }
            method => method,
        };

        // `Reduced` computes the tables too, after which any claim would start a proof.
        let claim = if method == Method::Reduced { None } else { Claim::of(&query, &target) };
        if method == Method::Monotonic && claim.is_none() {
            return Err(QueryError::Conflict(
                "this goal cannot be checked for any number of faults: set a fault budget, or choose another goal",
            ));
        }

        // Creating the search validates the query.
        let search = EveryVote::new(&query, target.clone(), Recipe::exact(&query.scenario))?;

        let includes_runs = target.is_about_properties() && target.covers(RUNS.id);
        let runs = if query.scenario.protocol.is_custom() && !includes_runs {
            let query = query.clone().with_goal(Goal::Safety).with_skip(0);
            Some(Box::new(Self::new(&query, Target::Properties([RUNS.id.code()].into()))?))
        } else {
            None
        };

        let mut strategy = Self {
            defers_tables: is_external(&query) && !query.is_large,
            query,
            search: matches!(method, Method::Automatic | Method::Exact).then_some(search),
            helper: if method == Method::Exact { Helper::Done } else { Helper::Waiting },
            runs,
            limit: None,
            answer: QueryResult::Unfinished,
            unproved: PropertySet::MAX,
            proved: None,
            blind_spots: BlindSpots::default(),
            turns: 0,
            bytes: 0,
            peak: 0,
            progress: NO_PROGRESS,
            reached: Reached::new(),
            target,
            method,
            claim,
        };

        if strategy.search.is_none() {
            strategy.tabulate();
        }
        Ok(strategy)
    }

    /// Returns the work done so far, in states. Unlike the progress, it includes the searches that
    /// were abandoned.
    pub(super) const fn work(&self) -> u64 {
        self.turns * TURN as u64
    }

    /// Returns whether all the work so far is within the query's limit on states.
    pub(super) fn is_within_states(&self) -> bool {
        self.work() < u64::from(self.query.limits().states)
    }

    /// Returns whether symmetry reduction was requested, and has not been given up.
    pub(super) const fn uses_symmetry(&self) -> bool {
        self.query.settings.symmetry
    }

    /// Starts again as if symmetry reduction had not been requested, which allows the other
    /// reductions.
    fn give_up_symmetry(&mut self) {
        let query = self.query.clone().with_symmetry(false);
        let plain = Self::new(&query, self.target.clone());
        *self = Self {
            turns: self.turns,
            peak: self.peak,
            ..plain.expect("no query needs symmetry to be valid")
        };
    }

    /// Returns whether a smaller model might still answer the query.
    fn needs_smaller_model(&self) -> bool {
        let searches_budget = self.method != Method::Monotonic;
        let is_size_limit = |limit| matches!(limit, QueryLimit::States | QueryLimit::Memory);
        searches_budget && self.limit.is_none_or(is_size_limit)
    }

    fn restart(&mut self, reduction: Reduction) {
        if self.needs_smaller_model() {
            let recipe = Recipe { reduction, ..Recipe::exact(&self.query.scenario) };
            // A program's exact search has run for long, so the votes that it has finished are not
            // searched again.
            if is_external(&self.query)
                && let Some(search) = &mut self.search
            {
                return search.continue_with(recipe);
            }
            self.search = EveryVote::new(&self.query, self.target.clone(), recipe).ok();
        }
    }

    fn tabulate(&mut self) {
        // The tables pair every state with every message, and replicas have too many of both.
        if self.query.scenario.has_replicas() {
            return self.use_tables(Err(QueryLimit::Tables));
        }
        let recipe = Recipe::exact(&self.query.scenario);
        let tabulation = Tabulation::new(&self.query, &recipe, self.reached.clone());
        self.helper = Helper::Tabulating(Box::new(tabulation));
    }

    /// Continues with the tables, or without them if they are too large.
    fn use_tables(&mut self, tables: Result<Tables, QueryLimit>) {
        let (tables, confirms) = (tables.map(Rc::new), self.method == Method::Monotonic);
        match &tables {
            Ok(tables) => self.restart(Reduction::Tables(tables.clone())),
            // `Reduced` has no search yet, whereas `Automatic` restarted when the tables began.
            Err(_) if self.method == Method::Reduced => self.restart(Reduction::Undeliverable),
            Err(_) => {}
        }

        let proof = |claim| Proof::new(&self.query, &self.target, claim, tables.clone(), confirms);
        self.helper = self.claim.map_or(Helper::Done, |it| Helper::Proving(Box::new(proof(it))));
    }

    /// Gives the search of the fault budget its turn.
    fn search(&mut self) {
        let Some(search) = &mut self.search else { return };
        self.progress = search.advance(TURN);
        if self.query.symmetry && search.doubts_symmetry {
            return self.give_up_symmetry();
        }

        add_reached(&mut self.reached, search.reached());
        self.blind_spots.extend(search.blind_spots);
        match search.answer() {
            QueryResult::Unfinished => return,
            QueryResult::Limit(limit) => {
                (self.limit, self.unproved) = (Some(limit), search.unproved);
            }
            answer => (self.answer, self.unproved) = (answer, search.unproved),
        }
        self.search = None;
    }

    /// Gives the helper its turn, and returns the memory that it uses in addition to the search.
    fn help(&mut self) -> u64 {
        let has_use_for_tables = self.needs_smaller_model() || self.claim.is_some();
        if !has_use_for_tables {
            self.helper = Helper::Done;
        }

        let threshold = if self.defers_tables { EXTERNAL_EXACT_STATES } else { EXACT_STATES };
        let is_large = self.progress.states > threshold;
        let table_turn =
            if self.defers_tables && self.search.is_some() { EXTERNAL_TURN } else { TURN };

        match &mut self.helper {
            // The exact search may have hit a limit before it reached the threshold.
            Helper::Waiting if self.search.is_none() || is_large => {
                self.restart(Reduction::Undeliverable);
                self.tabulate();
            }
            Helper::Waiting | Helper::Done => {}
            Helper::Tabulating(tabulation) => {
                match speculate(&self.query, || tabulation.advance(table_turn))
                    .unwrap_or(Tabulated::TooLarge(QueryLimit::Tables))
                {
                    Tabulated::Unfinished => return tabulation.bytes(),
                    Tabulated::Complete(tables) => self.use_tables(Ok(*tables)),
                    Tabulated::TooLarge(limit) => self.use_tables(Err(limit)),
                }
            }
            Helper::Proving(proof) => {
                let is_alone = self.method == Method::Monotonic;
                let mut prove = || (proof.advance(TURN), proof.answer());
                let turn = if is_alone { Some(prove()) } else { speculate(&self.query, prove) };
                let (progress, answer) =
                    turn.unwrap_or((self.progress, QueryResult::Limit(QueryLimit::Tables)));

                // The statistics must describe the method that answers the query.
                if is_alone || answer == QueryResult::None {
                    self.progress = progress;
                    self.reached.extend(proof.reached());
                    self.blind_spots = proof.blind_spots();
                }

                match answer {
                    // The memory of a proof that runs alone is in `self.progress` already.
                    QueryResult::Unfinished => return if is_alone { 0 } else { progress.bytes },
                    QueryResult::None => (self.answer, self.proved) = (answer, self.claim),
                    answer if is_alone => self.answer = answer,
                    // The run that a proof finds may exceed the fault budget.
                    QueryResult::Found(_) | QueryResult::Limit(_) => {}
                }
                self.helper = Helper::Done;
            }
        }

        0
    }

    /// Gives the search for a violation of `RUNS` its turn, and returns the memory in use.
    fn confirm(&mut self, mut runs: Box<Self>) -> u64 {
        self.turns += 1;
        let bytes = runs.advance(TURN).bytes;
        match runs.answer() {
            QueryResult::Unfinished => {
                self.runs = Some(runs);
                return bytes;
            }
            QueryResult::None => {}
            QueryResult::Found(_) => self.give_up(QueryLimit::FailedProcess),
            QueryResult::Limit(limit) => self.give_up(limit),
        }

        // A proof for any number of faults needs `RUNS` to hold for any number too.
        self.proved = runs.proved.and(self.proved);
        bytes
    }

    /// Makes the result inconclusive for every property.
    fn give_up(&mut self, limit: QueryLimit) {
        self.answer = QueryResult::Limit(limit);
        (self.unproved, self.proved) = (PropertySet::MAX, None);
    }

    /// Takes one turn, and returns the memory in use.
    fn turn(&mut self) -> u64 {
        self.turns += 1;
        self.search();
        if self.answer != QueryResult::Unfinished {
            return self.progress.bytes;
        }

        let helper_bytes = self.help();
        let bytes = helper_bytes + if self.search.is_some() { self.progress.bytes } else { 0 };
        // The search and the helper each limit only their own memory, not the sum. The margin is
        // for a table that doubles in the next turn.
        if helper_bytes > 0 && bytes > self.query.limits().bytes / 8 * 7 {
            self.helper = Helper::Done;
        }

        let is_over = self.search.is_none() && matches!(self.helper, Helper::Done);
        if is_over && self.answer == QueryResult::Unfinished {
            self.answer = QueryResult::Limit(self.limit.unwrap_or(QueryLimit::States));
        }
        bytes.max(self.progress.bytes)
    }
}

fn is_external(query: &Query) -> bool {
    query.scenario.program.as_ref().is_some_and(Program::is_external)
}

/// Runs work that gives a program inputs that no run delivers. Returns `None` if the program
/// withheld a reply.
pub(super) fn speculate<T>(query: &Query, work: impl FnMut() -> T) -> Option<T> {
    within_limit(query, |replies, work| replies.speculate(work), work)
}

/// Like [`speculate`], within the limit on the replies to random runs.
pub(super) fn sample<T>(query: &Query, work: impl FnMut() -> T) -> Option<T> {
    within_limit(query, |replies, work| replies.sample(work), work)
}

fn within_limit<T>(
    query: &Query,
    limited: fn(&dyn Replies, &mut dyn FnMut()) -> bool,
    mut work: impl FnMut() -> T,
) -> Option<T> {
    let Some(external) = query.scenario.program.as_ref().and_then(Program::external) else {
        return Some(work());
    };
    let mut result = None;
    let is_valid = limited(&*external.replies, &mut || result = Some(work()));
    if is_valid { result } else { None }
}

impl Exploration for Strategy {
    fn advance(&mut self, states: u32) -> Progress {
        for _ in 0..states.div_ceil(TURN) {
            if self.answer == QueryResult::Unfinished {
                self.bytes = self.turn();
            } else if let Some(runs) = self.runs.take_if(|_| self.answer == QueryResult::None) {
                self.bytes = self.confirm(runs);
            }
            self.peak = self.peak.max(self.bytes);
        }

        // An inconclusive search may prove some properties, but none counts until `RUNS` holds.
        if let (QueryResult::Limit(limit), Some(_)) = (&self.answer, &self.runs) {
            self.give_up(*limit);
        }
        if self.query.has_missing_reply() {
            // A process that got no reply has halted, so nothing that was found applies to the
            // program.
            self.give_up(QueryLimit::NoReply);
        }

        let workflow = self.query.scenario.program.as_ref().and_then(Program::workflow);
        // The search follows only one branch of each choice, so it may have missed a run.
        if self.answer == QueryResult::None && workflow.is_some_and(Workflow::has_choices) {
            self.give_up(QueryLimit::Choices);
        }

        if self.answer != QueryResult::Unfinished {
            (self.search, self.helper) = (None, Helper::Done);
        }
        Progress { bytes: self.peak, ..self.progress }
    }

    fn answer(&mut self) -> QueryResult {
        let is_unconfirmed = self.answer == QueryResult::None && self.runs.is_some();
        if is_unconfirmed { QueryResult::Unfinished } else { self.answer.clone() }
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }
}
