//! Several queries as one.

use alloc::{boxed::Box, vec::Vec};

use super::{Exploration, Query, QueryError, QueryResult, explore};
use crate::{
    checker::{Progress, SearchOutcome},
    protocol::Reached,
};

/// Queries that are asked one after the other until a run is found. If none is, the answer is the first limit that ended
/// a search, or nothing. Figures are those of all searches together, the bytes those of the greatest.
pub struct Queries {
    /// Those without an answer, the current one last.
    waiting: Vec<(Query, Box<dyn Exploration>)>,
    found_by: Option<Query>,
    answer: QueryResult,
    progress: Progress,
    reached: Reached,
}

impl Queries {
    /// Begins with the first query.
    ///
    /// # Errors
    /// If one of them cannot be asked.
    pub fn new(queries: &[Query]) -> Result<Self, QueryError> {
        let begin = |query: &Query| Ok((query.clone(), explore(query)?));
        let waiting = queries.iter().rev().map(begin).collect::<Result<_, _>>()?;
        let progress = NO_PROGRESS;
        let answer = QueryResult::None;
        Ok(Self { waiting, found_by: None, answer, progress, reached: Reached::new() })
    }

    /// The query that has found a run.
    pub const fn found_by(&self) -> Option<&Query> {
        self.found_by.as_ref()
    }
}

impl Exploration for Queries {
    fn advance(&mut self, states: u32) -> Progress {
        let Some((_, exploration)) = self.waiting.last_mut() else { return self.progress };
        let progress = together(&self.progress, exploration.advance(states));
        let answer = exploration.answer();
        if answer != QueryResult::Unfinished {
            self.progress = progress;
            self.reached.extend(exploration.reached());
            let query = self.waiting.pop().map(|(query, _)| query);
            if matches!(answer, QueryResult::Found(_)) {
                self.waiting.clear();
                (self.found_by, self.answer) = (query, answer);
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

/// The figures before the first of several searches.
pub(super) const NO_PROGRESS: Progress = Progress {
    outcome: SearchOutcome::Holds,
    states: 0,
    transitions: 0,
    depth: 0,
    complete_depth: 0,
    frontier: 0,
    bytes: 0,
};

/// The figures of finished searches and of the one after them.
pub(super) fn together(before: &Progress, after: Progress) -> Progress {
    let stopped = matches!(before.outcome, SearchOutcome::Stopped(_));
    let complete = if stopped { before } else { &after };
    Progress {
        outcome: complete.outcome,
        complete_depth: complete.complete_depth,
        states: before.states + after.states,
        transitions: before.transitions + after.transitions,
        depth: before.depth.max(after.depth),
        frontier: after.frontier,
        bytes: before.bytes.max(after.bytes),
    }
}
