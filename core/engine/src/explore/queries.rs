//! Combines several queries into one search.

use alloc::{boxed::Box, vec::Vec};

use coordinator_checker::Progress;

use super::{
    Exploration, Query, QueryError, QueryResult, explore,
    progress::{NO_PROGRESS, together},
};
use crate::program::Reached;

/// A search that tries several queries in order and stops at the first witness. If there is no
/// witness, it reports the first limit reached, if any. Statistics are summed over the queries,
/// except that memory use is the peak.
pub struct Queries {
    /// The unfinished queries, with the current one last.
    waiting: Vec<Box<dyn Exploration>>,
    answer: QueryResult,
    progress: Progress,
    reached: Reached,
}

impl Queries {
    /// Starts searching the first query.
    ///
    /// # Errors
    /// If any query is invalid.
    pub fn new(queries: &[Query]) -> Result<Self, QueryError> {
        let waiting = queries.iter().rev().map(explore).collect::<Result<_, _>>()?;
        let progress = NO_PROGRESS;
        let answer = QueryResult::None;
        Ok(Self { waiting, answer, progress, reached: Reached::new() })
    }
}

impl Exploration for Queries {
    fn advance(&mut self, states: u32) -> Progress {
        let Some(exploration) = self.waiting.last_mut() else { return self.progress };
        let progress = together(&self.progress, exploration.advance(states));
        let answer = exploration.answer();

        if answer != QueryResult::Unfinished {
            self.progress = progress;
            self.reached.extend(exploration.reached());
            self.waiting.pop();
            if matches!(answer, QueryResult::Found(_)) {
                self.waiting.clear();
                self.answer = answer;
            } else if self.answer == QueryResult::None {
                self.answer = answer;
            }
        }

        progress
    }

    fn answer(&mut self) -> QueryResult {
        if self.waiting.is_empty() { self.answer.clone() } else { QueryResult::Unfinished }
    }

    fn reached(&self) -> &Reached {
        &self.reached
    }
}
