//! One search of the full check, which can run on any thread.

use alloc::boxed::Box;

use coordinator_checker::{Progress, SearchOutcome};
use serde::{Deserialize, Serialize};

use coordinator_protocols::protocol::Positions;

use super::plan::{Effort, Row};
use crate::{
    analysis::verdict::BlindSpots,
    explore::{
        Exploration, Query, QueryLimit, QueryResult, RandomRuns,
        progress::NO_PROGRESS,
        strategy::{Strategy, TURN, sample, speculate},
    },
    program::{self, Reached},
};

/// A search that the full check needs. Its result depends on no other search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlannedSearch {
    pub(super) row: Row,
    /// The scenario, the faults and the goal to search.
    pub query: Query,
    /// The limit on all the work of the search, in states.
    pub(super) budget: u32,
    /// Whether the check is inconclusive unless this search finishes.
    pub(crate) is_required: bool,
}

/// A [`PlannedSearch`] with its result.
#[derive(Clone, Debug)]
pub struct FinishedSearch {
    /// The search as it was planned.
    pub planned: PlannedSearch,
    /// The result with which it ended.
    pub result: QueryResult,
    pub(crate) progress: Progress,
    pub(super) blind_spots: BlindSpots,
    pub(super) reached: Reached,
}

/// The result of a search that has found nothing, in a form that can be sent to another process.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SearchSummary {
    limit: Option<QueryLimit>,
    /// The final statistics.
    pub progress: Progress,
    blind_spots: BlindSpots,
    reached: Positions,
}

/// A search that has begun.
pub struct RunningSearch {
    planned: PlannedSearch,
    /// `None` until the first turn.
    engine: Option<Engine>,
    /// The statistics so far.
    pub progress: Progress,
}

enum Engine {
    Exhaustive(Box<Strategy>),
    Random(Box<RandomRuns>),
}

const TOO_LARGE: QueryResult = QueryResult::Limit(QueryLimit::States);

impl PlannedSearch {
    /// Searches to the end. Returns `None` as soon as `is_wanted`, which is called often, returns
    /// `false`.
    pub fn run(&self, mut is_wanted: impl FnMut(Progress) -> bool) -> Option<FinishedSearch> {
        let mut search = self.start();
        while is_wanted(search.progress) {
            if let Some(finished) = search.advance(TURN) {
                return Some(finished);
            }
        }
        None
    }

    /// Returns this search with the result that another process has found for it.
    pub fn finished_as(self, summary: SearchSummary) -> FinishedSearch {
        let SearchSummary { limit, progress, blind_spots, reached } = summary;
        let result = limit.map_or(QueryResult::None, QueryResult::Limit);
        let reached = program::reached(reached);
        FinishedSearch { planned: self, result, progress, blind_spots, reached }
    }

    /// Starts the search, for a caller that runs it in slices.
    pub fn start(&self) -> RunningSearch {
        RunningSearch { planned: self.clone(), engine: None, progress: NO_PROGRESS }
    }

    /// Returns the number of random runs, or `None` if the search is exhaustive.
    pub const fn random_runs(&self) -> Option<u32> {
        if let Effort::Random(runs) = self.row.effort { Some(runs) } else { None }
    }

    /// Returns whether this is a short search that can only find a violation.
    pub const fn is_probe(&self) -> bool {
        matches!(self.row.effort, Effort::Probe(_) | Effort::EachCrash)
    }

    /// Returns whether the search follows single runs, rather than all schedules.
    pub(super) const fn walks(&self) -> bool {
        matches!(self.row.effort, Effort::Random(_) | Effort::EachCrash)
    }

    /// Returns `None` if the case has too many processes or votes for these faults.
    fn engine(&self) -> Option<Engine> {
        let query = &self.query;
        Some(match self.row.effort {
            Effort::Random(runs) => Engine::Random(RandomRuns::sample(query, runs).ok()?.into()),
            Effort::EachCrash => Engine::Random(RandomRuns::each_crash(query).ok()?.into()),
            _ => Engine::Exhaustive(Strategy::new(query, query.target().ok()?).ok()?.into()),
        })
    }

    /// Returns this search with at most this many states, as one that a pass does not need.
    pub(super) fn shortened(mut self, states: u32) -> Self {
        self.query.settings.states = Some(self.query.limits().states.min(states));
        Self { budget: self.budget.min(states), is_required: false, ..self }
    }
}

impl FinishedSearch {
    /// Returns whether the search has found a violation.
    pub const fn has_failed(&self) -> bool {
        matches!(self.result, QueryResult::Found(_))
    }

    /// Returns the summary, unless the result makes most of the later searches unnecessary.
    pub fn summary(&self) -> Option<SearchSummary> {
        let PlannedSearch { row, is_required, .. } = self.planned;
        let limit = match self.result {
            _ if matches!(self.progress.outcome, SearchOutcome::Violated(_)) => return None,
            QueryResult::None => None,
            QueryResult::Limit(limit) if !is_required || row.is_proof() => Some(limit),
            QueryResult::Limit(_) | QueryResult::Found(_) | QueryResult::Unfinished => return None,
        };

        let reached = self.reached.iter().map(|at| (at.line, at.column)).collect();
        Some(SearchSummary {
            limit,
            progress: self.progress,
            blind_spots: self.blind_spots,
            reached,
        })
    }
}

impl RunningSearch {
    /// Searches about `states` more states, and returns the result once there is one.
    pub fn advance(&mut self, states: u32) -> Option<FinishedSearch> {
        let (row, query) = (self.planned.row, self.planned.query.clone());
        for _ in 0..states.div_ceil(TURN) {
            // The last searches must not make the check inconclusive by using up a program's replies.
            let result = match row.effort {
                Effort::Random(_) | Effort::EachCrash => sample(&query, || self.turn()),
                _ if row.is_speculative() => speculate(&query, || self.turn()),
                _ => Some(self.turn()),
            };
            let result = result.unwrap_or(TOO_LARGE);
            if result != QueryResult::Unfinished {
                return Some(self.finished(result));
            }
        }
        None
    }

    /// Takes one turn. The budget is tested after each, so the caller's slices cannot change the
    /// result.
    fn turn(&mut self) -> QueryResult {
        if self.engine.is_none() {
            self.engine = self.planned.engine();
        }

        let (result, work) = match &mut self.engine {
            None => return TOO_LARGE,
            Some(Engine::Exhaustive(strategy)) => {
                self.progress = strategy.advance(TURN);
                (strategy.answer(), strategy.work())
            }
            Some(Engine::Random(runs)) => {
                let result = runs.advance(TURN);
                let (steps, bytes) = (runs.steps, runs.bytes().max(self.progress.bytes));
                self.progress =
                    Progress { states: steps, transitions: steps, bytes, ..NO_PROGRESS };
                (result, steps)
            }
        };
        let is_spent = result == QueryResult::Unfinished && work >= self.planned.budget.into();
        if is_spent { TOO_LARGE } else { result }
    }

    fn finished(&self, result: QueryResult) -> FinishedSearch {
        let (blind_spots, reached) = match &self.engine {
            Some(Engine::Exhaustive(it)) => (it.blind_spots, it.reached().clone()),
            Some(Engine::Random(it)) => (BlindSpots::default(), it.reached.clone()),
            None => Default::default(),
        };
        FinishedSearch {
            planned: self.planned.clone(),
            result,
            progress: self.progress,
            blind_spots,
            reached,
        }
    }
}
