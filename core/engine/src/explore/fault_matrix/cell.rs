//! Searches one cell of the fault matrix.

use alloc::{boxed::Box, vec::Vec};

use coordinator_checker::{Limits, Progress};

use super::{FaultClass, Row};
use crate::explore::{Exploration, Goal, Query, QueryError, QueryResult, Witness, explore};

/// The results found so far for one cell of the fault matrix.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    /// Whether every query was answered.
    pub done: bool,
    /// A run that violates a safety property.
    pub unsafe_run: Option<Witness>,
    /// A run in which a process is blocked.
    pub blocked_run: Option<Witness>,
    /// Whether any query looked for blocking.
    pub asked_who_blocks: bool,
    /// Whether a search reached a limit, in which case the absence of a witness proves nothing.
    pub limited: bool,
    /// The total number of states searched.
    pub states: u64,
}

impl Cell {
    /// Returns whether the protocol is safe, or `None` if the search was inconclusive.
    pub const fn safe(&self) -> Option<bool> {
        match self {
            Self { unsafe_run: Some(_), .. } => Some(false),
            Self { limited: true, .. } => None,
            Self { .. } => Some(true),
        }
    }

    /// Returns whether a process can block, or `None` if the search was skipped or inconclusive.
    pub const fn blocking(&self) -> Option<bool> {
        match self {
            Self { blocked_run: Some(_), .. } => Some(true),
            Self { limited: true, .. } | Self { asked_who_blocks: false, .. } => None,
            Self { .. } => Some(false),
        }
    }
}

/// An incremental search that computes one cell of the fault matrix.
pub struct CellSearch {
    row: Row,
    limits: Limits,
    /// The remaining queries, in reverse order.
    queries: Vec<Query>,
    current: Option<(Query, Box<dyn Exploration>)>,
    /// The number of states of the row's [proof](Row::proof), once it has succeeded.
    proof: Option<u64>,
    cell: Cell,
}

impl CellSearch {
    /// Starts the search for a cell.
    ///
    /// # Errors
    /// If the variant has too many processes for a search.
    pub fn new(row: &Row, class: FaultClass, limits: Limits) -> Result<Self, QueryError> {
        Self::with_proof(row, class, limits, None)
    }

    /// Starts the search for another cell of the same row. The result is the same as with
    /// [`Self::new`], but a proof that covers the whole row is not repeated.
    ///
    /// # Errors
    /// If the variant has too many processes for a search.
    pub fn in_same_row(&self, class: FaultClass) -> Result<Self, QueryError> {
        Self::with_proof(&self.row, class, self.limits, self.proof)
    }

    fn with_proof(
        row: &Row,
        class: FaultClass,
        limits: Limits,
        proof: Option<u64>,
    ) -> Result<Self, QueryError> {
        let mut queries = Vec::new();
        if proof.is_none() {
            queries.extend(row.proof(limits));
            queries.extend(class.queries(row, Goal::Safety, limits));
        }

        let about_blocking = class.queries(row, Goal::Blocked, limits);
        let asked_who_blocks = !about_blocking.is_empty();
        let cell = Cell { asked_who_blocks, states: proof.unwrap_or(0), ..Cell::default() };
        queries.extend(about_blocking);
        queries.reverse();

        let mut search = Self { row: *row, limits, queries, current: None, proof, cell };
        search.next()?;
        Ok(search)
    }

    /// Searches about `states` more states.
    ///
    /// # Errors
    /// If a query is invalid.
    pub fn advance(&mut self, states: u32) -> Result<Option<Progress>, QueryError> {
        let Some((query, exploration)) = &mut self.current else {
            return Ok(None);
        };

        let progress = exploration.advance(states);
        let mut skip_same_goal = || self.queries.retain(|it| it.goal != query.goal);
        match exploration.answer() {
            QueryResult::Unfinished => return Ok(Some(progress)),
            QueryResult::None if query.budget.unbounded => {
                skip_same_goal();
                self.proof = Some(progress.states);
            }
            QueryResult::None => {}
            // A failed proof's counterexample may need faults of another class, so the remaining
            // queries must find the run.
            QueryResult::Found(_) if query.budget.unbounded => self.cell.limited = true,
            QueryResult::Limit(_) => self.cell.limited = true,
            QueryResult::Found(run) => {
                // The first run found has the smallest budget.
                skip_same_goal();
                let Cell { blocked_run, unsafe_run, .. } = &mut self.cell;
                *(if query.goal == Goal::Safety { unsafe_run } else { blocked_run }) = Some(*run);
            }
        }

        self.cell.states += progress.states;
        self.next()?;
        Ok(Some(progress))
    }

    /// Returns the results so far.
    pub const fn cell(&self) -> &Cell {
        &self.cell
    }

    fn next(&mut self) -> Result<(), QueryError> {
        self.current = match self.queries.pop() {
            Some(query) => Some(explore(&query).map(|search| (query, search))?),
            None => None,
        };
        self.cell.done = self.current.is_none();
        Ok(())
    }
}
