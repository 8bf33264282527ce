//! One search of the full check, which can run on any thread.

use alloc::boxed::Box;

use coordinator_checker::Progress;

use super::plan::Row;
use crate::{
    analysis::verdict::BlindSpots,
    explore::{
        Exploration, Query, QueryLimit, QueryResult,
        progress::NO_PROGRESS,
        strategy::{Strategy, TURN},
    },
    program::Reached,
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

/// A search that has begun.
pub(super) struct RunningSearch {
    planned: PlannedSearch,
    /// `None` if the case has too many processes or votes for these faults.
    strategy: Option<Box<Strategy>>,
    pub(super) progress: Progress,
}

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

    pub(super) fn start(&self) -> RunningSearch {
        let strategy = self.query.target().and_then(|target| Strategy::new(&self.query, target));
        let strategy = strategy.ok().map(Box::new);
        RunningSearch { planned: self.clone(), strategy, progress: NO_PROGRESS }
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
}

impl RunningSearch {
    /// Searches about `states` more states, and returns the result once there is one.
    pub(super) fn advance(&mut self, states: u32) -> Option<FinishedSearch> {
        const TOO_LARGE: QueryResult = QueryResult::Limit(QueryLimit::States);
        let Some(strategy) = &mut self.strategy else { return Some(self.finished(TOO_LARGE)) };

        // The budget is tested after every turn, so the caller's slices cannot change the result.
        for _ in 0..states.div_ceil(TURN) {
            self.progress = strategy.advance(TURN);
            match strategy.answer() {
                QueryResult::Unfinished if strategy.work() < self.planned.budget.into() => {}
                QueryResult::Unfinished => return Some(self.finished(TOO_LARGE)),
                result => return Some(self.finished(result)),
            }
        }
        None
    }

    fn finished(&self, result: QueryResult) -> FinishedSearch {
        let strategy = self.strategy.as_deref();
        FinishedSearch {
            planned: self.planned.clone(),
            result,
            progress: self.progress,
            blind_spots: strategy.map_or_default(|it| it.blind_spots),
            reached: strategy.map_or_default(|it| it.reached().clone()),
        }
    }
}
