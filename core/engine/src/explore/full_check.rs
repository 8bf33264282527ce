//! The full check, which runs the searches of a plan until one finds a violation.
//!
//! The results are taken in the order of the plan, and every budget is counted in states. The
//! verdict therefore depends neither on the machine nor on the threads that run the searches.

mod cases;
mod failure;
mod plan;
mod search;

use alloc::{
    collections::{BTreeSet, VecDeque},
    vec::Vec,
};

use coordinator_checker::{Limits, Progress};
use coordinator_protocols::protocol::{Assumption, ProtocolFamily};

use super::{
    Budget, Check, Grain, Method, Query, QueryError, QueryLimit, QueryResult, Target,
    progress::{NO_PROGRESS, together},
    search_settings::with_refusals,
    smaller_case::FEWEST,
    strategy::Strategy,
};
use crate::{
    analysis::verdict::{BlindSpots, RUNS},
    program::Reached,
    scenario::{DEFAULT_PARTICIPANTS, Scenario},
};
pub use failure::{Failure, Source, is_run, judged_mistakes};
pub use plan::SHARD_SCRIPTS;
use plan::{BRIEF, Effort, Row, Size};
pub use search::{FinishedSearch, PlannedSearch, RunningSearch, SearchSummary};

/// A full check in progress.
pub struct FullCheck {
    /// The given scenario, without faults.
    pub query: Query,
    /// The assumptions that exclude some of the searches.
    pub assumptions: Vec<Assumption>,
    /// Whether the protocol can be checked with fewer participants than were given.
    has_small_case: bool,
    /// Whether a program may also be checked with more participants, because nobody chose its size.
    has_larger_cases: bool,
    /// Whether the larger cases were left out, because the program is written for the given size.
    pub has_fixed_size: bool,
    /// The searches that have no result yet.
    waiting: VecDeque<PlannedSearch>,
    /// The first of them, once it has begun.
    running: Option<RunningSearch>,
    /// The searches that found no violation, before any did.
    pub finished: Vec<FinishedSearch>,
    /// The random runs that found no violation.
    pub samples: Vec<PlannedSearch>,
    /// The first violation, once there is one.
    pub failure: Option<Failure>,
    /// The assumption under which the failure would not occur, until another violation shows that
    /// it is not enough.
    suggestion: Option<Assumption>,
    /// The size that a failing program probably needs.
    pub larger_case: Option<Scenario>,
    /// The steps for which `retriable` would exclude the failure.
    pub endlessly_refused: BTreeSet<u8>,
    blind_spots: BlindSpots,
    reached: Reached,
    /// The statistics of the searches that have a result.
    progress: Progress,
}

impl FullCheck {
    /// Starts the check of a query that allows no faults. Unless it `keeps_size`, a program of the
    /// default size is also checked with more participants.
    pub fn new(
        query: &Query,
        assumptions: Vec<Assumption>,
        keeps_size: bool,
    ) -> Result<Self, QueryError> {
        if query.skip > 0 {
            return Err(QueryError::SkipInFullCheck);
        }

        let mut query = query.clone();
        let has_larger_cases = !keeps_size
            && query.budget.all_votes
            && query.scenario.votes.len() == usize::from(DEFAULT_PARTICIPANTS)
            && query.scenario.program.as_ref().is_some_and(|it| it.is_lab() || it.is_external());
        if has_larger_cases && !is_run(&query.scenario) {
            query.scenario = cases::with_named_steps(&query.scenario);
        }
        let query = &query;

        // Creating the search validates the query.
        Strategy::new(query, Target::Violated)?;

        let size = |size| cases::of_size(query, size)[0].votes.len();
        let mut check = Self {
            query: query.clone(),
            assumptions,
            has_small_case: size(Size::Small) < size(Size::Given),
            has_larger_cases,
            has_fixed_size: false,
            waiting: VecDeque::new(),
            running: None,
            finished: Vec::new(),
            samples: Vec::new(),
            failure: Failure::of_replay(query).filter(|_| !query.has_missing_reply()),
            suggestion: None,
            larger_case: None,
            endlessly_refused: BTreeSet::new(),
            blind_spots: BlindSpots::default(),
            reached: Reached::new(),
            progress: NO_PROGRESS,
        };

        if check.failure.is_none() {
            let mut rows = check.rows();
            if check.has_small_case && !query.scenario.is_built_in() {
                rows.insert(1, plan::SMALL_CASE);
            }
            check.waiting = check.searches(rows);
        }
        Ok(check)
    }

    /// Returns whether no search is left to run.
    pub fn is_finished(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the searches that will be needed unless one finds a violation, in order.
    pub fn waiting(&self) -> impl Iterator<Item = &PlannedSearch> {
        self.waiting.iter()
    }

    /// Returns the statistics of all searches together.
    pub fn progress(&self) -> Progress {
        self.running.as_ref().map_or(self.progress, |it| together(&self.progress, it.progress))
    }

    /// Returns the first search whose limit makes the check inconclusive.
    pub fn unfinished(&self) -> Option<&FinishedSearch> {
        self.finished.iter().find(|search| match search.result {
            QueryResult::Limit(limit) => search.planned.is_required || limit == QueryLimit::NoReply,
            QueryResult::None | QueryResult::Found(_) | QueryResult::Unfinished => false,
        })
    }

    /// Returns whether the program has shown that it needs all the participants that were given.
    pub fn needs_given_size(&self) -> bool {
        !self.has_small_case && self.query.scenario.votes.len() > FEWEST
    }

    /// Returns the case in which each script of a store was first searched.
    pub fn scripted_cases(&self) -> Vec<&Scenario> {
        let mut cases = Vec::<&Scenario>::new();
        for case in self.finished.iter().map(|search| &search.planned.query.scenario) {
            if cases.iter().all(|known| known.script != case.script) {
                cases.push(case);
            }
        }
        cases
    }

    /// Returns the assumption that would exclude the failure, once nothing has refuted it.
    pub fn suggestion(&self) -> Option<Assumption> {
        let is_plausible =
            |it: &Assumption| *it != Assumption::ReliableNetwork || self.may_trust_network();
        self.suggestion.filter(|it| self.is_finished() && is_plausible(it))
    }

    /// Returns whether the protocol might be designed for a reliable network. A saga exists because
    /// calls fail, and a protocol that has survived some faults of the network is meant to survive
    /// all, so their failures are bugs.
    fn may_trust_network(&self) -> bool {
        let survived = |it: &FinishedSearch| {
            it.result == QueryResult::None && it.planned.row.disturbs_network()
        };
        self.query.scenario.info().family != ProtocolFamily::Saga
            && !self.finished.iter().any(survived)
    }

    /// Returns the result so far as a check of the failing search, or else of `passed`.
    #[expect(clippy::missing_panics_doc, reason = "the check has validated its queries")]
    pub fn as_check(&self, passed: &Query) -> Check {
        let (query, result) = match (&self.failure, self.unfinished()) {
            (Some(failure), _) => (&failure.query, QueryResult::Found(failure.run.clone())),
            (None, _) if !self.is_finished() => (passed, QueryResult::Unfinished),
            (None, Some(search)) => (passed, search.result.clone()),
            (None, None) => (passed, QueryResult::None),
        };

        let mut check =
            Check::searched(query, result, self.progress()).expect("the query was searched");
        check.is_replayed |= self.failure.as_ref().is_some_and(|it| it.source != Source::Search);
        (check.blind_spots, check.reached) = (self.blind_spots, self.reached.clone());
        check
    }

    /// Searches about `states` more states.
    pub fn advance(&mut self, states: u32) {
        let Some(next) = self.waiting.front() else { return };
        if let Some(finished) = self.running.get_or_insert_with(|| next.start()).advance(states) {
            self.adopt(finished);
        }
    }

    /// Takes the result of a search. Returns `false`, and does nothing, unless it is the next one.
    pub fn adopt(&mut self, search: FinishedSearch) -> bool {
        if self.waiting.pop_front_if(|next| *next == search.planned).is_none() {
            return false;
        }
        self.running = None;
        self.progress = together(&self.progress, search.progress);

        let PlannedSearch { row, ref query, is_required, .. } = search.planned;
        let is_random = search.planned.random_runs().is_some();
        // A proof may count a handler that no run reaches.
        if !row.is_proof() {
            self.reached.extend(&search.reached);
        }
        match search.result {
            QueryResult::Found(run) => {
                // A search that tests a suggestion has its timing, but the run needs no assumption.
                let mut query = query.clone();
                query.trusts_timer_lengths &=
                    self.assumptions.contains(&Assumption::ReliableNetwork);
                let mut failure = Failure { query, run, source: Source::Search };
                let given = self.query.scenario.votes.len();
                if row.is_trial() && failure.exceeds_fixed_size(given) {
                    self.has_fixed_size = true;
                    self.waiting.retain(|it| it.query.scenario.votes.len() <= given);
                    return true;
                }
                if is_random {
                    failure.shrink();
                }
                self.found(row, failure);
            }
            // Without the result of a trial, a later violation might only show a fixed size.
            QueryResult::Limit(_) if row.is_trial() => {
                let size = query.scenario.votes.len();
                self.waiting.retain(|it| it.query.scenario.votes.len() < size);
            }
            _ if self.failure.is_some() || row == plan::SMALL_CASE || row.is_trial() => {}
            QueryResult::None if is_random => self.samples.push(search.planned),
            _ if is_random || search.planned.is_probe() => {}
            QueryResult::Limit(_) if is_required && row.is_proof() => {
                let bounded = self.searches([row.without_proof()]).into_iter();
                let same_case = bounded.filter(|it| it.query.scenario == query.scenario);
                same_case.for_each(|it| self.waiting.push_front(it));
            }
            _ => {
                if is_required && search.result != QueryResult::None {
                    self.waiting = self.waiting.drain(..).map(|it| it.shortened(BRIEF)).collect();
                }
                self.blind_spots.extend(search.blind_spots);
                self.finished.push(search);
            }
        }
        true
    }

    /// Decides what a violation means, and which searches are still needed.
    fn found(&mut self, row: Row, failure: Failure) {
        if row == plan::LONE_CASE {
            return self.waiting.retain(|it| it.row.size != Size::One);
        }

        let is_smaller = failure.query.scenario.votes.len() < self.query.scenario.votes.len();
        let may_lack_a_process =
            row == plan::SMALL_CASE || failure.run.property == Some(RUNS.id.code());
        if is_smaller && may_lack_a_process && row.size == Size::One {
            // A store may name its second shard.
            let given = self.searches([Row { size: Size::Given, ..row }]);
            return given.into_iter().for_each(|search| self.waiting.push_front(search));
        }
        if is_smaller && may_lack_a_process {
            return self.give_up_small_case(row);
        }

        if self.failure.is_none() {
            self.suggestion = failure.assumption().filter(|it| !self.assumptions.contains(it));
            self.larger_case = failure.larger_case();
            self.endlessly_refused = failure.endlessly_refused_steps();
            self.waiting = self.after_failure(row);
            self.failure = Some(failure);
            return;
        }

        // A partition is a simpler cause, but does not refute a reliable network.
        if row.faults.cuts == 0 {
            self.suggestion = failure.assumption().filter(|it| *it == Assumption::NoCrashes);
            self.waiting.clear();
        }
        // The run of a proof may mix many faults, so the run of a bounded search replaces it.
        if self.failure.as_ref().is_some_and(|first| first.query.budget.unbounded) {
            self.failure = Some(failure);
        }
    }

    /// Returns the searches that follow the first violation. They look for a simpler cause than a
    /// proof's, and for a violation that a reliable network would not prevent.
    fn after_failure(&self, failed: Row) -> VecDeque<PlannedSearch> {
        let tests_suggestion = self.suggestion == Some(Assumption::ReliableNetwork);
        let mut rows = Vec::new();
        for row in self.waiting_rows().into_iter().filter(|row| !row.is_speculative()) {
            let is_simple =
                row.size != Size::Given && (!row.disturbs_network() || row.faults.cuts > 0);
            if failed.is_proof() && is_simple {
                rows.push(row);
            } else if tests_suggestion {
                rows.extend(row.assuming(Assumption::ReliableNetwork));
            }
        }
        if tests_suggestion
            && self.assumptions.is_empty()
            && plan::rows(&self.query.scenario).contains(&plan::GIVEN_ELECTIONS)
        {
            rows.push(plan::GIVEN_ELECTIONS);
        }
        if tests_suggestion && !self.query.scenario.is_built_in() {
            rows.extend(plan::DUPLICATES);
        }

        let states = if tests_suggestion { plan::BEFORE_SUGGESTING } else { BRIEF };
        let searches = self.searches(rows).into_iter();
        searches.map(|it| if it.is_required { it.shortened(states) } else { it }).collect()
    }

    /// Continues at the given size, because the program may need more participants than a small
    /// case has. The row that failed is searched again, and must finish.
    fn give_up_small_case(&mut self, failed: Row) {
        self.has_small_case = false;
        let mut rows = self.waiting_rows();
        rows.retain(|row| *row != failed);
        if failed != plan::SMALL_CASE {
            rows.insert(0, Row { effort: Effort::Required, ..failed });
        }

        self.waiting = self.searches(rows);
        if self.failure.is_some() || self.unfinished().is_some() {
            self.waiting = self.waiting.drain(..).map(|it| it.shortened(BRIEF)).collect();
        }
    }

    fn waiting_rows(&self) -> Vec<Row> {
        let mut rows: Vec<Row> = self.waiting.iter().map(|search| search.row).collect();
        rows.dedup();
        rows
    }

    /// Returns the rows of the plan, without the faults that are ruled out.
    fn rows(&self) -> Vec<Row> {
        // A proof needs reductions, and crashes a process between any two effects.
        let can_prove = self.query.method == Method::Automatic && self.query.grain == Grain::Effect;
        let scenario = &self.query.scenario;
        let is_users_saga =
            scenario.capabilities().has_source() && scenario.info().family == ProtocolFamily::Saga;

        let is_reliable = self.assumptions.contains(&Assumption::ReliableNetwork);
        let assuming =
            |row| self.assumptions.iter().try_fold(row, |row: Row, it| row.assuming(*it));

        let rows = plan::rows(scenario).into_iter();
        let rows = rows.filter(|row| row.script.is_none() || !scenario.has_own_script());
        let rows = rows.filter(|row| is_reliable || *row != plan::GIVEN_ELECTIONS);
        let rows = rows.filter_map(|row| {
            let row = assuming(row)?;
            let row = if row.is_proof() && !can_prove { row.without_proof() } else { row };
            Some(if is_users_saga { row.with_work_failure() } else { row })
        });

        let mut rows: Vec<Row> = rows.collect();
        if self.assumptions == [Assumption::ReliableNetwork] && !scenario.is_built_in() {
            rows.extend(plan::ON_RELIABLE_NETWORK);
        }
        let probes = plan::probes(scenario, self.has_larger_cases);
        let largest = cases::largest_size(scenario);
        let (samples, crashes) =
            (plan::samples(scenario, largest), plan::crashes(scenario, largest));
        rows.extend([probes, samples, crashes].into_iter().flatten().filter_map(assuming));
        self.with_trials(rows)
    }

    /// Precedes the first row of each larger case with its trial, or removes those rows if the size
    /// was chosen.
    fn with_trials(&self, rows: Vec<Row>) -> Vec<Row> {
        let mut kept = Vec::new();
        for row in rows {
            if let Size::AtLeast(size) = row.size
                && size > self.query.scenario.votes.len()
            {
                if !self.has_larger_cases {
                    continue;
                }
                if !kept.contains(&plan::trial(size)) {
                    kept.push(plan::trial(size));
                }
            }
            kept.push(row);
        }
        kept
    }

    /// Returns the searches of these rows, in order.
    fn searches(&self, rows: impl IntoIterator<Item = Row>) -> VecDeque<PlannedSearch> {
        let mut searches = VecDeque::<PlannedSearch>::new();
        for row in rows {
            let is_own = (row.size == Size::Small && !self.has_small_case)
                || (row.size == Size::One && self.needs_given_size());
            for case in cases::of_size(&self.query, if is_own { Size::Given } else { row.size }) {
                let search = self.search(row, case);
                // Without a small case, two rows can be the same search.
                let is_same = |known: &PlannedSearch| {
                    known.walks() == search.walks()
                        && known.query.clone().with_limits(search.query.limits()) == search.query
                };
                if !searches.iter().any(is_same) {
                    searches.push_back(search);
                }
            }
        }
        searches
    }

    fn search(&self, row: Row, case: Scenario) -> PlannedSearch {
        let (budget, limits) = (self.query.budget, self.query.limits());
        let is_large = row.size == Size::Small && case.votes.len() > FEWEST;
        let best_effort = match row.effort {
            Effort::Best(states) | Effort::Probe(states) => Some(states),
            Effort::Random(_) | Effort::EachCrash => Some(u32::MAX),
            Effort::RequiredIfSmall if is_large => Some(plan::WITHOUT_SMALL_CASE),
            Effort::Required | Effort::RequiredIfSmall => None,
        };
        let is_limit_given = limits.states != Limits::default().states;
        let (required, stored) = if is_limit_given {
            (limits.states, limits.states)
        } else {
            (plan::REQUIRED, plan::STORED)
        };
        let work = required.min(best_effort.unwrap_or(u32::MAX));

        let case = cases::with_script(case, row.script).with_read_back();
        let case = cases::with_broadcast_shift(case, row);
        let all_votes = budget.all_votes && (row == plan::VOTES || !cases::ignores_votes(&case));
        let refused = (row.refusals > 0).then(|| with_refusals(&case, row.refusals)).flatten();
        let is_reliable = self
            .assumptions
            .iter()
            .chain(&self.suggestion)
            .any(|it| *it == Assumption::ReliableNetwork);
        let query = Query {
            scenario: refused.unwrap_or(case),
            trusts_timer_lengths: is_reliable && !row.disturbs_network(),
            tries_every_order: row.tries_every_order,
            elects_early: row == plan::EARLY_ELECTION,
            ..self.query.clone()
        }
        .with_budget(Budget { all_votes, ..row.faults })
        .with_timing(row.timing)
        .with_goal(row.goal())
        // Crashes and proofs rule symmetry out, and it would replace better reductions.
        .with_symmetry(false)
        .with_limits(Limits { states: stored.min(work), ..limits });
        PlannedSearch { row, query, budget: work, is_required: best_effort.is_none() }
    }
}
