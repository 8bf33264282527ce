//! The fault matrix: safety and blocking by protocol and fault class. Each cell is searched within stated budgets and
//! compared with the published result.

mod search_bounds;

use alloc::{boxed::Box, vec::Vec};

pub use search_bounds::SearchBounds;

use super::{Budget, Exploration, Goal, Query, QueryError, QueryResult, Timing, Witness, explore};
use crate::{
    checker::{Limits, Progress},
    protocols::ProtocolId,
    scenario::Draft,
};

/// A class of faults that an adversary may inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum FaultClass {
    /// No faults occur.
    None,
    /// Processes may crash and never restart.
    CrashStop,
    /// Processes may crash and restart.
    CrashRecovery,
    /// Messages may be lost.
    Omission,
    /// The network may be partitioned, and may later heal.
    Partition,
    /// Messages may be delayed arbitrarily, and timers may fire at any time.
    Asynchrony,
    /// Timing is asynchronous, and one process may crash and restart.
    AsynchronyAndCrash,
}

impl FaultClass {
    /// Every class, in the literature's order.
    pub const ALL: [Self; 7] = [
        Self::None,
        Self::CrashStop,
        Self::CrashRecovery,
        Self::Omission,
        Self::Partition,
        Self::Asynchrony,
        Self::AsynchronyAndCrash,
    ];

    /// Returns the id, from `F0` to `F6`.
    pub const fn id(self) -> &'static str {
        match self {
            Self::None => "F0",
            Self::CrashStop => "F1",
            Self::CrashRecovery => "F2",
            Self::Omission => "F3",
            Self::Partition => "F4",
            Self::Asynchrony => "F5",
            Self::AsynchronyAndCrash => "F6",
        }
    }

    /// Returns a short name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::None => "no fault",
            Self::CrashStop => "crash-stop",
            Self::CrashRecovery => "crash-recovery",
            Self::Omission => "omission",
            Self::Partition => "partition",
            Self::Asynchrony => "asynchrony",
            Self::AsynchronyAndCrash => "asynchrony and crash-recovery",
        }
    }

    /// Describes the scope of the search in a sentence.
    pub const fn about(self) -> &'static str {
        match self {
            Self::None => {
                "Events occur in any order. A timer fires only if the expected message cannot arrive."
            }
            Self::CrashStop => "One or two crashes at any point. Crashed processes stay down.",
            Self::CrashRecovery => {
                "One crash and one recovery, or two of each. At least one process never crashes."
            }
            Self::Omission => "One or two lost messages.",
            Self::Partition => "One network partition, which is either permanent or heals later.",
            Self::Asynchrony => {
                "Messages can be delayed indefinitely, and a running timer can fire at any time."
            }
            Self::AsynchronyAndCrash => {
                "Arbitrary delays and timeouts, plus one crash and one recovery."
            }
        }
    }

    /// Returns the queries that test whether a protocol can reach `goal`, in order of increasing budget.
    /// [`Goal::Violated`] is replaced by [`Goal::Safety`], because the matrix reports blocking separately.
    ///
    /// # Panics
    /// If `row` does not describe a valid protocol variant. All built-in rows are valid.
    pub fn queries(self, row: &Row, goal: Goal, limits: Limits) -> Vec<Query> {
        let (protocol, variant) =
            ProtocolId::variant(row.variant).expect("the table names variants of the registry");
        let goal = if goal == Goal::Violated { Goal::Safety } else { goal };
        let extent = row.extent;
        let participants = extent.participants(row.participants, self, &goal);
        let options = protocol.info().options_of(variant);
        let draft = Draft { options, ..Draft::new(protocol, participants) };
        let options = extent.options().iter();
        let draft = options.fold(draft, |draft, (id, value)| draft.with_option(id, *value));
        let scenario = draft.build().expect("a variant is valid");
        let (mut budgets, timing) = self.budgets();
        let published = row.published(self);
        if goal == Goal::Blocked && !published.safe && published.blocking.is_none() {
            // Of a protocol that is unsafe nobody says more, and it is the longest of all searches.
            budgets.clear();
        }
        let budgets = extent.restrict(self, &goal, budgets);
        let query = Query { timing, goal, limits, ..Query::new(scenario) };
        budgets.into_iter().map(|budget| Query { budget, ..query.clone() }).collect()
    }

    /// Returns the budgets that are searched, and the timing.
    fn budgets(self) -> (Vec<Budget>, Timing) {
        let none = Budget::default();
        let budgets = match self {
            Self::None | Self::Asynchrony => alloc::vec![none],
            Self::CrashStop => [1, 2].map(|crashes| Budget { crashes, ..none }).into(),
            Self::CrashRecovery => {
                [1, 2].map(|count| Budget { crashes: count, recoveries: count, ..none }).into()
            }
            Self::Omission => [1, 2].map(|losses| Budget { losses, ..none }).into(),
            Self::Partition => [0, 1].map(|heals| Budget { cuts: 1, heals, ..none }).into(),
            Self::AsynchronyAndCrash => {
                alloc::vec![Budget { crashes: 1, recoveries: 1, ..none }]
            }
        };
        let asynchronous = matches!(self, Self::Asynchrony | Self::AsynchronyAndCrash);
        (budgets, if asynchronous { Timing::Asynchronous } else { Timing::Synchronous })
    }
}

/// A row of the fault matrix, which describes one protocol variant.
#[derive(Clone, Copy, Debug)]
pub struct Row {
    /// The id of the variant.
    pub variant: &'static str,
    /// The number of participants to search.
    pub participants: u8,
    /// The published result for each class, in the order of [`FaultClass::ALL`].
    pub published: [Published; 7],
    /// The restrictions on this row's searches.
    pub extent: SearchBounds,
}

impl Row {
    /// Returns the published result for a class.
    pub const fn published(&self, class: FaultClass) -> Published {
        self.published[class as usize]
    }
}

/// The published result for a protocol under a fault class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Published {
    /// Whether the protocol is safe.
    pub safe: bool,
    /// Whether the protocol can block, or `None` if that is unpublished or depends on the numbers involved.
    pub blocking: Option<bool>,
}

/// Safe, and no process is ever blocked.
const SN: Published = Published { safe: true, blocking: Some(false) };
/// Safe, and a process may be blocked.
const SB: Published = Published { safe: true, blocking: Some(true) };
/// Safe; whether a process is blocked depends on numbers.
const S: Published = Published { safe: true, blocking: None };
/// Unsafe, and no process is ever blocked.
const UN: Published = Published { safe: false, blocking: Some(false) };
/// Unsafe, and nothing is published about blocking.
const U: Published = Published { safe: false, blocking: None };

const fn row(variant: &'static str, published: [Published; 7]) -> Row {
    Row { variant, participants: 2, published, extent: SearchBounds::Whole }
}

const fn quorums(variant: &'static str, published: [Published; 7]) -> Row {
    Row { extent: SearchBounds::Quorums, ..row(variant, published) }
}

const fn ballots(variant: &'static str, published: [Published; 7]) -> Row {
    Row { participants: 1, extent: SearchBounds::Ballots, ..row(variant, published) }
}

/// The rows of the fault matrix. The published results come from the sources cited by each protocol.
pub const ROWS: &[Row] = &[
    row("2pc", [SN, SB, SB, SN, SB, SN, SB]),
    row("2pc-pa", [SN, SB, SB, SN, SB, SN, SB]),
    row("2pc-pc", [SN, SB, SB, SN, SB, SN, SB]),
    row("2pc-cooperative", [SN, SB, SB, SN, SB, SN, SB]),
    row("2pc-unilateral", [SN, U, U, U, U, U, U]),
    row("3pc", [SN, SN, SN, U, UN, U, U]),
    row("3pc-naive", [SN, UN, U, U, U, U, U]),
    row("3pc-course", [SN, SB, SB, SN, SB, SN, SB]),
    row("3pc-course-abort", [SN, SB, U, SN, SB, SN, U]),
    row("3pc-recovered-vote", [SN, SN, U, U, U, U, U]),
    row("3pc-no-view", [SN, U, U, U, U, U, U]),
    quorums("3pc-quorum", [SN, SB, SB, SN, SB, SN, SB]),
    quorums("e3pc", [SN, SB, SB, S, SB, SN, SB]),
    // As long as F + 1 acceptors and a leader are up, and together: F crashes leave them, a split may not.
    ballots("paxos-commit", [SN, SN, S, S, SB, S, S]),
    row("saga-orchestrated", [SN; 7]),
    row("saga-choreographed", [SN; 7]),
];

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
    /// The remaining queries, in reverse order.
    queries: Vec<Query>,
    current: Option<(Goal, Box<dyn Exploration>)>,
    cell: Cell,
}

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

impl CellSearch {
    /// Starts the search for a cell.
    ///
    /// # Errors
    /// If the variant has too many processes for a search.
    pub fn new(row: &Row, class: FaultClass, limits: Limits) -> Result<Self, QueryError> {
        let mut queries = class.queries(row, Goal::Safety, limits);
        let about_blocking = class.queries(row, Goal::Blocked, limits);
        let cell = Cell { asked_who_blocks: !about_blocking.is_empty(), ..Cell::default() };
        queries.extend(about_blocking);
        queries.reverse();
        let mut search = Self { queries, current: None, cell };
        search.next()?;
        Ok(search)
    }

    /// Searches at most `states` more states.
    ///
    /// # Errors
    /// If a query is invalid.
    pub fn advance(&mut self, states: u32) -> Result<Option<Progress>, QueryError> {
        let Some((goal, exploration)) = &mut self.current else {
            return Ok(None);
        };
        let progress = exploration.advance(states);
        let goal = goal.clone();
        match exploration.answer() {
            QueryResult::Unfinished => return Ok(Some(progress)),
            QueryResult::None => {}
            QueryResult::Limit(_) => self.cell.limited = true,
            QueryResult::Found(finding) => {
                // The budgets grow: the first run found is the plainest, and enough.
                self.queries.retain(|query| query.goal != goal);
                let place = match goal {
                    Goal::Blocked => &mut self.cell.blocked_run,
                    Goal::Violated
                    | Goal::Safety
                    | Goal::Undecided
                    | Goal::Decided(_)
                    | Goal::Reached(_)
                    | Goal::Expression(_) => &mut self.cell.unsafe_run,
                };
                *place = Some(*finding);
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
            Some(query) => Some((query.goal.clone(), explore(&query)?)),
            None => None,
        };
        self.cell.done = self.current.is_none();
        Ok(())
    }
}
