//! The fault matrix: safety and blocking by protocol and fault class. Each cell is searched within
//! stated budgets and compared with the published result.

mod cell;
mod search_bounds;

use alloc::vec::Vec;

use coordinator_checker::Limits;

use super::{Budget, Goal, Query, Timing};
use crate::{
    registry::ProtocolId,
    scenario::{Draft, Scenario},
};
pub use cell::{Cell, CellSearch};
pub use search_bounds::SearchBounds;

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

    /// Returns the queries that test whether a protocol can reach `goal`, the smallest first.
    /// [`Goal::Violated`] is replaced by [`Goal::Safety`], because the matrix reports blocking
    /// separately.
    ///
    /// # Panics
    /// If `row` does not describe a valid protocol variant. All built-in rows are valid.
    pub fn queries(self, row: &Row, goal: Goal, limits: Limits) -> Vec<Query> {
        let goal = if goal == Goal::Violated { Goal::Safety } else { goal };
        let query = |(participants, budget, timing): search_bounds::Case| {
            let query = Query::new(row.scenario(participants));
            Query { elects_early: budget == Budget::ELECTION, ..query }
                .with_goal(search_bounds::goal(row, self, &goal))
                .with_budget(budget)
                .with_timing(timing)
                .with_limits(limits)
        };
        search_bounds::cases(row, self, &goal).into_iter().map(query).collect()
    }

    /// Explains how the searches of a cell differ from the rest of its column, if they do.
    pub fn exception(self, row: &Row) -> Option<&'static str> {
        search_bounds::exception(row, self).map(|it| it.why)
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
    /// The number of participants with which every budget is searched.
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

    /// Returns the unbounded query that proves the safety of every cell at once, if the protocol is
    /// known to be safe under every class. Replicated groups have too many states for a proof.
    ///
    /// # Panics
    /// If the row does not describe a valid protocol variant.
    pub fn proof(&self, limits: Limits) -> Option<Query> {
        let is_safe = self.published.iter().all(|it| it.safe);
        (is_safe && self.extent != SearchBounds::Groups).then(|| {
            Query::new(self.scenario(self.participants.max(search_bounds::REALISTIC)))
                .with_budget(Budget { unbounded: true, all_votes: true, ..Budget::NONE })
                .with_goal(Goal::Safety)
                .with_limits(limits)
        })
    }

    fn scenario(&self, participants: u8) -> Scenario {
        let (protocol, variant) =
            ProtocolId::variant(self.variant).expect("the table names variants of the registry");
        let options = protocol.info().options_of(variant);
        let draft = Draft { options, ..Draft::new(protocol, participants) };
        let options = self.extent.options().iter();
        let draft = options.fold(draft, |draft, (id, value)| draft.with_option(id, *value));
        draft.build().expect("a variant is valid")
    }
}

/// The published result for a protocol under a fault class.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Published {
    /// Whether the protocol is safe.
    pub safe: bool,
    /// Whether the protocol can block, or `None` if that is unpublished or depends on the numbers
    /// involved.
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
    Row { extent: SearchBounds::Ballots, ..row(variant, published) }
}

/// The rows of the fault matrix. The published results come from the sources cited by each
/// protocol.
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
    // Progress needs a leader connected to F + 1 running acceptors. F crashes allow that; a
    // partition may not.
    ballots("paxos-commit", [SN, SN, S, SN, SB, S, S]),
    row("saga-orchestrated", [SN; 7]),
    row("saga-choreographed", [SN; 7]),
    ballots("paxos-commit-replicated", [SN, SN, S, SN, SB, S, S]),
    // A participant never asks, so one lost ABORT blocks it.
    row("xa", [SN, SB, SB, SB, SB, S, SB]),
    row("xa-scan", [SN, SB, SB, SN, SB, SN, SB]),
    // Progress needs a connected majority in every group. One crash allows that; a partition may not.
    Row {
        participants: 1,
        extent: SearchBounds::Groups,
        ..row("2pc-replicated", [SN, SN, SN, SN, SB, S, S])
    },
];
