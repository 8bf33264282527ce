//! The sizes and fault budgets of each cell of the fault matrix.

use alloc::vec::Vec;

use super::{Budget, FaultClass, Goal, Row, Timing};

/// The number of participants with which a protocol is checked wherever that is feasible.
pub(super) const REALISTIC: u8 = 3;

/// A number of participants, a fault budget and a timing assumption.
pub(super) type Case = (u8, Budget, Timing);

/// The kind of protocol in a row, which determines where its searches differ from those of the
/// other rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchBounds {
    /// A protocol that needs no special options.
    Whole,
    /// A quorum protocol, whose election numbers multiply the state space.
    Quorums,
    /// Paxos Commit, whose ballots multiply the state space.
    Ballots,
    /// Replicated groups, whose six replicas allow only one participant and one crash.
    Groups,
}

impl SearchBounds {
    /// Describes a restriction that applies to every cell of the row. See also
    /// [`FaultClass::exception`].
    pub const fn restriction(self) -> Option<&'static str> {
        match self {
            Self::Whole | Self::Quorums => None,
            Self::Ballots => {
                Some("There are three acceptors, and each of the two leaders may start one ballot.")
            }
            Self::Groups => Some(
                "Each group has three replicas and one election. After a repair or with early timeouts, the groups take turns.",
            ),
        }
    }

    /// Returns the options that differ from those of the variant, by id.
    pub(super) const fn options(self) -> &'static [(&'static str, u8)] {
        match self {
            Self::Whole | Self::Quorums => &[],
            Self::Ballots => &[("rounds", 1)],
            Self::Groups => &[("terms", 2)],
        }
    }
}

/// A cell whose searches differ from the rest of its column.
pub(super) struct Exception {
    pub(super) why: &'static str,
    /// The cases that replace the usual ones in the search for blocking.
    blocking: Option<&'static [Case]>,
    /// The expression that replaces [`Goal::Blocked`].
    blocked: Option<&'static str>,
}

const fn crashes(participants: u8, crashes: u8, recoveries: u8) -> Case {
    (participants, Budget { crashes, recoveries, ..Budget::NONE }, Timing::Synchronous)
}

const fn blocking(why: &'static str, cases: &'static [Case]) -> Exception {
    Exception { why, blocking: Some(cases), blocked: None }
}

const QUORUM_RECOVERY: Exception = blocking(
    "Blocking is checked with two permanent crashes instead of two crashes and two recoveries.",
    &[crashes(2, 1, 1), crashes(2, 2, 0)],
);
const QUORUM_ASYNCHRONY: Exception = blocking(
    "One crash leaves a quorum, so it cannot block. Blocking is checked with two permanent crashes and synchronous timing.",
    &[crashes(2, 2, 0)],
);
const MINORITY_CRASH: Exception = blocking(
    "Blocking is checked with one crash, because Paxos Commit with three acceptors tolerates only one.",
    &[crashes(2, 1, 0), crashes(REALISTIC, 1, 0)],
);
const SINGLE_LOSS: Exception = blocking(
    "Blocking is checked with one lost message instead of two, to limit the number of states.",
    &[(2, Budget { losses: 1, ..Budget::NONE }, Timing::Synchronous)],
);
const COMPETING_BALLOTS: Exception = blocking(
    "Blocking is not checked, because a restart leads to competing ballots, which produce too many states even with two participants.",
    &[],
);
const MINORITY_OF_REPLICAS: Exception = Exception {
    why: "One crash is checked instead of two, because a group of three replicas tolerates only one.",
    blocking: None,
    blocked: None,
};

const FEW_TIMEOUTS: Exception = blocking(
    "Blocking is not checked, because unlimited early timeouts produce too many states.",
    &[],
);

const UNACKNOWLEDGED: Exception = Exception {
    why: "After a disagreement, the coordinator can wait forever for an acknowledgement. It has already decided, so \
        it is not blocked: only a process that is in doubt can be.",
    blocking: None,
    blocked: Some("blocked and in_doubt"),
};

pub(super) fn exception(row: &Row, class: FaultClass) -> Option<&'static Exception> {
    use FaultClass::{Asynchrony, AsynchronyAndCrash, CrashRecovery, CrashStop, Omission};
    Some(match (row.extent, row.variant, class) {
        (SearchBounds::Quorums, _, CrashRecovery) => &QUORUM_RECOVERY,
        (SearchBounds::Quorums, _, AsynchronyAndCrash) => &QUORUM_ASYNCHRONY,
        (SearchBounds::Ballots, _, CrashStop) => &MINORITY_CRASH,
        (SearchBounds::Ballots, _, Omission) => &SINGLE_LOSS,
        (SearchBounds::Ballots, _, CrashRecovery | AsynchronyAndCrash) => &COMPETING_BALLOTS,
        (SearchBounds::Groups, _, CrashStop | CrashRecovery) => &MINORITY_OF_REPLICAS,
        (SearchBounds::Groups, _, Asynchrony | AsynchronyAndCrash) => &FEW_TIMEOUTS,
        (_, "2pc-unilateral", _) if class > CrashStop => &UNACKNOWLEDGED,
        _ => return None,
    })
}

/// Returns the goal that the searches of a cell use in place of `goal`.
pub(super) fn goal(row: &Row, class: FaultClass, goal: &Goal) -> Goal {
    match exception(row, class).and_then(|it| it.blocked) {
        Some(expression) if *goal == Goal::Blocked => Goal::Expression(expression.into()),
        _ => goal.clone(),
    }
}

/// Returns the cases of a cell, the smallest first: every budget of the class with the row's
/// participants, and then the smallest budget with [`REALISTIC`] participants.
pub(super) fn cases(row: &Row, class: FaultClass, goal: &Goal) -> Vec<Case> {
    let (is_blocking, published) = (*goal == Goal::Blocked, row.published(class));
    if is_blocking
        && let Some(cases) = exception(row, class).and_then(|exception| exception.blocking)
    {
        return cases.into();
    }

    let (budgets, timing) = class.budgets();
    if row.extent == SearchBounds::Groups {
        let budgets = of_groups(class, budgets).into_iter();
        return budgets.map(|budget| (row.participants, budget, timing)).collect();
    }

    // A search for blocking cannot stop early, and no monotonic proof applies to the other classes.
    // It is largest where a protocol is unsafe, so those cells grow only to confirm a published
    // result.
    let is_cheap =
        matches!(class, FaultClass::None | FaultClass::CrashStop | FaultClass::Asynchrony);
    let grows = !is_blocking || (is_cheap && (published.safe || published.blocking.is_some()));

    let larger = (grows && row.participants < REALISTIC).then_some((REALISTIC, budgets[0], timing));
    budgets.iter().map(|budget| (row.participants, *budget, timing)).chain(larger).collect()
}

/// Returns those of the usual budgets with which a search of replicated groups finishes.
fn of_groups(class: FaultClass, usual: Vec<Budget>) -> Vec<Budget> {
    match class {
        FaultClass::Omission | FaultClass::Partition => usual,
        FaultClass::Asynchrony => [Budget::ELECTION].into(),
        FaultClass::AsynchronyAndCrash => [Budget { timeouts: Some(1), ..usual[0] }].into(),
        _ => usual[..1].into(),
    }
}
