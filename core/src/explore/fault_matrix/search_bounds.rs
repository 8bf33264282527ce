//! Reduced fault budgets for protocols whose state space is too large to search in full.

use alloc::{vec, vec::Vec};

use super::{Budget, FaultClass, Goal};

/// The restrictions on a row's searches. They only exclude runs, so any witness remains valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchBounds {
    /// No restrictions.
    Whole,
    /// Restrictions for quorum protocols, whose election numbers multiply the state space.
    Quorums,
    /// Restrictions for Paxos Commit. Even two leaders with one ballot each and three acceptors produce too many
    /// interleavings to search.
    Ballots,
}

impl SearchBounds {
    /// Describes how the search differs from [`FaultClass::about`].
    pub const fn restriction(self) -> Option<&'static str> {
        match self {
            Self::Whole => None,
            Self::Quorums => Some(
                "The full search has too many states, so smaller bounds apply. Safety is checked with one crash and \
                    recovery in F2, one permanent partition in F4, and two timeouts in F5 and F6. Blocking is \
                    checked in F2 with one crash and recovery and with two permanent crashes, and in F5 and F6 with \
                    one participant.",
            ),
            Self::Ballots => Some(
                "The full search has too many states, so smaller bounds apply: one participant, F = 1, a separate \
                    machine per process, and one ballot for each of the two leaders. The leader starts the \
                    transaction, and at most one process recovers. Safety is checked with unlimited timeouts in F0 \
                    and for a single crash in F1, with no timeouts when a process recovers, and with one timeout \
                    otherwise. Blocking is checked with one crash in F1 and one permanent partition in F4. It is \
                    not checked in F2, F3, F5 or F6.",
            ),
        }
    }

    /// Returns the options that differ from those of the variant, by id.
    pub(super) const fn options(self) -> &'static [(&'static str, u8)] {
        match self {
            Self::Whole | Self::Quorums => &[],
            Self::Ballots => &[("faults", 1), ("initiator", 0), ("machines", 2), ("rounds", 1)],
        }
    }

    /// Returns the number of participants to search, for a row with `of` participants.
    pub(super) const fn participants(self, of: u8, class: FaultClass, goal: &Goal) -> u8 {
        match (self, class, goal) {
            (
                Self::Quorums,
                FaultClass::Asynchrony | FaultClass::AsynchronyAndCrash,
                Goal::Blocked,
            ) => 1,
            _ => of,
        }
    }

    /// Returns the reduced budgets of a class.
    pub(super) fn restrict(
        self,
        class: FaultClass,
        goal: &Goal,
        budgets: Vec<Budget>,
    ) -> Vec<Budget> {
        match (self, goal) {
            (Self::Whole, _) => budgets,
            (Self::Quorums, Goal::Blocked) => blocked_quorums(class, budgets),
            (Self::Quorums, _) => safe_quorums(class, budgets),
            (Self::Ballots, Goal::Blocked) => blocked_ballots(class, budgets),
            (Self::Ballots, _) => safe_ballots(class, budgets),
        }
    }
}

fn blocked_quorums(class: FaultClass, mut budgets: Vec<Budget>) -> Vec<Budget> {
    if class == FaultClass::CrashRecovery {
        for budget in budgets.iter_mut().skip(1) {
            budget.recoveries = 0;
        }
    }
    budgets
}

fn safe_quorums(class: FaultClass, mut budgets: Vec<Budget>) -> Vec<Budget> {
    match class {
        FaultClass::Asynchrony | FaultClass::AsynchronyAndCrash => {
            for budget in &mut budgets {
                budget.timeouts = Some(2);
            }
        }
        FaultClass::CrashRecovery | FaultClass::Partition => budgets.truncate(1),
        FaultClass::None | FaultClass::CrashStop | FaultClass::Omission => {}
    }
    budgets
}

/// Restricts the budgets for blocking, which needs unlimited timeouts. Skips cases in which both leaders then start
/// ballots in every order, or in which the ballot limit would cause the blocking.
fn blocked_ballots(class: FaultClass, mut budgets: Vec<Budget>) -> Vec<Budget> {
    match class {
        FaultClass::None => {}
        FaultClass::CrashStop | FaultClass::Partition => budgets.truncate(1),
        _ => budgets.clear(),
    }
    budgets
}

/// Restricts the budgets for safety. A timeout, or a request from a recovered participant, lets a leader start a ballot
/// that competes with ballot 0.
fn safe_ballots(class: FaultClass, budgets: Vec<Budget>) -> Vec<Budget> {
    let whole = |budget: Budget| vec![budget];
    let stays = |budget: Budget| vec![Budget { recoveries: 0, timeouts: Some(1), ..budget }];
    let returns = |budget: Budget| vec![Budget { recoveries: 1, timeouts: Some(0), ..budget }];
    let left = |budget: Budget| match class {
        FaultClass::None => whole(budget),
        FaultClass::CrashStop if budget.crashes == 1 => whole(budget),
        FaultClass::CrashStop
        | FaultClass::Omission
        | FaultClass::Partition
        | FaultClass::Asynchrony => stays(budget),
        FaultClass::CrashRecovery => returns(budget),
        FaultClass::AsynchronyAndCrash => [stays(budget), returns(budget)].concat(),
    };
    budgets.into_iter().flat_map(left).collect()
}
