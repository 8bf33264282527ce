//! Finds the log writes that a program needs, by removing each in turn and searching again. A write
//! can be omitted if no property depends on it, as in presumed abort, which forces no abort record
//! (Mohan, Lindsay, Obermarck, "Transaction Management in the R* Distributed Database Management
//! System", ACM TODS 11(4), 1986).

use alloc::{boxed::Box, vec::Vec};

use coordinator_lab::{Saving, Write};
use thiserror::Error;

use super::{Exploration, Goal, Queries, Query, QueryError, QueryLimit, QueryResult, Witness};
use crate::{
    analysis::verdict::{Monitor, PropertyKind},
    program::Program,
    scenario::Draft,
};

/// The result of checking whether a log write is necessary within a fault budget.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// No schedule reaches the write.
    Unreached,
    /// Removing the write violates no property.
    Unneeded,
    /// The write is needed but need not be forced: `append` is enough.
    Lazy,
    /// The write is necessary. The witness shows what goes wrong if it is removed or changed from
    /// `force` to `append`.
    Needed(Box<Witness>),
    /// The write has not been checked yet, or a search reached a limit.
    Unknown,
}

/// An error that prevents the analysis of writes.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unjudged {
    /// The scenarios do not all use one Lab program.
    #[error("log writes can be analysed only for a Lab program")]
    NoProgram,
    /// A query is invalid.
    #[error(transparent)]
    Query(#[from] QueryError),
    /// The unchanged program can violate a property.
    #[error("the protocol already violates a property; fix the violation before analysing its log writes: {}", .0.why)]
    Violated(Box<Witness>),
    /// The search of the unchanged program reached a limit.
    #[error(
        "the search is inconclusive, usually because there are too many states: use fewer participants or faults"
    )]
    Limit,
}

/// An incremental search that checks whether each log write in a Lab program is necessary.
pub struct WriteSearch {
    /// The queries to run on the original program and on each modified one.
    queries: Vec<Query>,
    writes: Vec<(Write, Need)>,
    /// The liveness properties that are still to be tried on the unchanged program.
    endings: Vec<Vec<Query>>,
    trial: Trial,
    batch: Queries,
    states: u64,
}

/// The current subject of the search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Trial {
    /// The unchanged program, for every property.
    Everything,
    /// The unchanged program, for safety.
    Safety,
    /// The unchanged program, for one liveness property.
    Ending,
    /// The program with the write at this index made cheaper.
    Cheaper(usize, Saving),
    /// Nothing is left to be tried.
    Done,
}

impl WriteSearch {
    /// Starts the analysis for scenarios of one program, which may differ in their votes. The
    /// queries' goals are ignored.
    ///
    /// # Errors
    /// If there is no program, or a query is invalid.
    pub fn new(queries: &[Query]) -> Result<Self, Unjudged> {
        let queries = with_goal(queries, &Goal::Violated);
        let program = queries.first().and_then(|query| query.scenario.program.as_ref());
        let writes = program.and_then(Program::lab).ok_or(Unjudged::NoProgram)?.writes();
        Ok(Self {
            batch: Queries::new(&queries)?,
            queries,
            writes: writes.into_iter().map(|write| (write, Need::Unreached)).collect(),
            endings: Vec::new(),
            trial: Trial::Everything,
            states: 0,
        })
    }

    /// Searches at most `states` more states, and returns whether every write has been checked.
    ///
    /// # Errors
    /// If the unchanged program violates a property, or its search is inconclusive.
    pub fn advance(&mut self, states: u32) -> Result<bool, Unjudged> {
        let progress = self.batch.advance(states);
        let answer = self.batch.answer();
        if self.trial == Trial::Done || answer == QueryResult::Unfinished {
            return Ok(self.trial == Trial::Done);
        }

        self.states += progress.states;
        match (self.trial, answer) {
            (Trial::Everything, QueryResult::None) => {
                self.mark_reached();
                self.try_next(0)?;
            }
            (
                Trial::Everything | Trial::Safety,
                QueryResult::Limit(QueryLimit::States | QueryLimit::Memory),
            )
            | (Trial::Safety, QueryResult::Limit(_)) => return Err(Unjudged::Limit),
            // A program that is safe but may not finish is judged by the properties that it does
            // have.
            (Trial::Everything, _) => {
                self.queries = with_goal(&self.queries, &Goal::Safety);
                (self.trial, self.batch) = (Trial::Safety, Queries::new(&self.queries)?);
            }
            (Trial::Safety, QueryResult::Found(run)) => return Err(Unjudged::Violated(run)),
            (Trial::Safety, _) => {
                self.mark_reached();
                self.endings = endings(&self.queries);
                self.try_ending()?;
            }
            (Trial::Ending, answer) => {
                let ending = self.endings.pop();
                if answer == QueryResult::None
                    && let Some(held) = ending
                {
                    self.queries.extend(held);
                }
                self.try_ending()?;
            }
            (Trial::Cheaper(place, Saving::Omitted), QueryResult::Found(_))
                if self.writes[place].0.forced =>
            {
                self.attempt(place, Saving::Lazy)?;
            }
            (Trial::Cheaper(place, saving), answer) => {
                self.writes[place].1 = match (answer, saving) {
                    (QueryResult::Found(run), _) => Need::Needed(run),
                    (QueryResult::None, Saving::Omitted) => Need::Unneeded,
                    (QueryResult::None, Saving::Lazy) => Need::Lazy,
                    (QueryResult::Limit(_) | QueryResult::Unfinished, _) => Need::Unknown,
                };
                self.try_next(place + 1)?;
            }
            (Trial::Done, _) => {}
        }

        Ok(self.trial == Trial::Done)
    }

    /// Returns every write in source order, with its result so far.
    pub fn writes(&self) -> &[(Write, Need)] {
        &self.writes
    }

    /// Returns the total number of states searched.
    pub const fn states(&self) -> u64 {
        self.states
    }

    /// Returns the number of writes that have been judged.
    pub const fn judged(&self) -> usize {
        match self.trial {
            Trial::Everything | Trial::Safety | Trial::Ending => 0,
            Trial::Cheaper(place, _) => place,
            Trial::Done => self.writes.len(),
        }
    }

    fn mark_reached(&mut self) {
        for (write, need) in &mut self.writes {
            if self.batch.reached().contains(&write.span.at) {
                *need = Need::Unknown;
            }
        }
    }

    fn try_ending(&mut self) -> Result<(), QueryError> {
        let Some(queries) = self.endings.last() else { return self.try_next(0) };
        (self.trial, self.batch) = (Trial::Ending, Queries::new(queries)?);
        Ok(())
    }

    /// Tries removing the next reachable write, starting at index `from`.
    fn try_next(&mut self, from: usize) -> Result<(), QueryError> {
        let next = (from..self.writes.len()).find(|place| self.writes[*place].1 == Need::Unknown);
        if let Some(place) = next {
            return self.attempt(place, Saving::Omitted);
        }
        self.trial = Trial::Done;
        Ok(())
    }

    fn attempt(&mut self, place: usize, saving: Saving) -> Result<(), QueryError> {
        let cheaper = |query: &Query| {
            let program =
                query.scenario.program.as_ref()?.lab()?.with_saving(place, saving).ok()?;
            let draft = Draft { program: Some(Program::of_lab(program)), ..query.scenario.draft() };
            Some(Query { scenario: draft.build().ok()?, ..query.clone() })
        };
        match self.queries.iter().map(cheaper).collect::<Option<Vec<Query>>>() {
            Some(queries) => {
                self.trial = Trial::Cheaper(place, saving);
                self.batch = Queries::new(&queries)?;
                Ok(())
            }
            // The modified source would be too long, so this write is left undetermined.
            None => self.try_next(place + 1),
        }
    }
}

/// Returns the queries for each liveness property by itself, last first.
fn endings(queries: &[Query]) -> Vec<Vec<Query>> {
    let Some(Query { scenario, .. }) = queries.first() else { return Vec::new() };
    let properties = Monitor::new(scenario.info(), &scenario.setup()).properties();
    let liveness = properties.iter().rev().filter(|(_, kind)| *kind != PropertyKind::Safety);
    liveness.map(|(it, _)| with_goal(queries, &Goal::of_property(it.id.code()))).collect()
}

fn with_goal(queries: &[Query], goal: &Goal) -> Vec<Query> {
    queries.iter().map(|query| query.clone().with_goal(goal.clone())).collect()
}
