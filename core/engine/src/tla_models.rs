//! Models of the specifications in Gray and Lamport, "Consensus on Transaction Commit" (ACM TODS
//! 31(1), 2006): transaction commit itself, two-phase commit and Paxos Commit.
//!
//! | Model | Description |
//! | --- | --- |
//! | [`TCommit`] | The allowed transitions of each resource manager, given the global state |
//! | [`TwoPhase`] | A transaction manager collects `Prepared` messages and announces the decision |
//! | [`PaxosCommit`] | A separate Paxos instance decides each resource manager's vote |
//!
//! The models are transcriptions of the TLA⁺ modules and keep their action names. They are
//! independent of this crate's protocols: sent messages stay in a set, no process crashes, and a
//! message that is never received models a loss. The checker is validated by comparing its state
//! counts with those from TLC. The modules' own configurations check only types, whereas these
//! models check `TCConsistent`.

mod packed;
mod paxos_commit;
mod t_commit;
mod two_phase;

use alloc::boxed::Box;

use coordinator_checker::{DynSearch, Limits, Search};

pub use packed::RmState;
pub use paxos_commit::{OfInstance, PaxosCommit, Sent, Value};
pub use t_commit::TCommit;
pub use two_phase::{Seen, TmState, TwoPhase};

/// One of Gray and Lamport's TLA+ specifications.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Specification {
    /// See [`TCommit`].
    TCommit,
    /// See [`TwoPhase`].
    TwoPhase,
    /// See [`PaxosCommit`].
    PaxosCommit,
}

impl Specification {
    /// All specifications, with the abstract one first.
    pub const ALL: [Self; 3] = [Self::TCommit, Self::TwoPhase, Self::PaxosCommit];

    /// Returns the name of the module.
    pub const fn name(self) -> &'static str {
        match self {
            Self::TCommit => "TCommit",
            Self::TwoPhase => "TwoPhase",
            Self::PaxosCommit => "PaxosCommit",
        }
    }

    /// Returns the specification of this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|it| it.name().eq_ignore_ascii_case(name))
    }
}

/// A specification with its constants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Instance {
    /// The specification to instantiate.
    pub specification: Specification,
    /// The number of resource managers, which is the size of `RM`.
    pub resource_managers: u32,
    /// For Paxos Commit, the size of `Acceptor`. Any set of more than half of the acceptors is a
    /// majority.
    pub acceptors: u32,
    /// For Paxos Commit, the highest ballot: the set `Ballot` goes from 0 to it.
    pub max_ballot: u32,
    /// Whether states that differ only in the names of resource managers, or of acceptors, count as
    /// one.
    pub symmetry: bool,
}

impl Instance {
    /// Creates an instance with the constants of the published configuration.
    pub const fn of(specification: Specification) -> Self {
        let resource_managers = match specification {
            Specification::TCommit | Specification::TwoPhase => 3,
            Specification::PaxosCommit => 2,
        };
        Self { specification, resource_managers, acceptors: 3, max_ballot: 1, symmetry: false }
    }
}

/// The reason why an [`Instance`] cannot be checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Invalid {
    /// Too few resource managers, or too many.
    #[error("{specification} supports 1 to {greatest} resource managers, not {found}")]
    ResourceManagers {
        /// The module's name.
        specification: &'static str,
        /// The maximum that fits in a state.
        greatest: u32,
        /// The given number.
        found: u32,
    },
    /// Too few acceptors, or too many.
    #[error("PaxosCommit supports 1 to {greatest} acceptors, not {found}")]
    Acceptors {
        /// The maximum.
        greatest: u32,
        /// The given number.
        found: u32,
    },
    /// Too many ballots.
    #[error("the highest ballot of PaxosCommit must be 0 to {greatest}, not {found}")]
    MaxBallot {
        /// The maximum.
        greatest: u32,
        /// The given ballot.
        found: u32,
    },
    /// Each constant is in range, but together they make a state too large.
    #[error(
        "PaxosCommit with {resource_managers} resource managers, {acceptors} acceptors and ballots up to \
            {max_ballot} needs {bits} bits per state, but the limit is 64: use a smaller model"
    )]
    TooWide {
        /// The number of resource managers.
        resource_managers: u32,
        /// The number of acceptors.
        acceptors: u32,
        /// The highest ballot.
        max_ballot: u32,
        /// The number of bits that a state would need.
        bits: u32,
    },
}

/// Begins to check that `TCConsistent` holds in every reachable state.
pub fn check(instance: &Instance, limits: Limits) -> Result<Box<dyn DynSearch>, Invalid> {
    Ok(match instance.specification {
        Specification::TCommit => Box::new(Search::new(TCommit::new(instance)?, limits)),
        Specification::TwoPhase => Box::new(Search::new(TwoPhase::new(instance)?, limits)),
        Specification::PaxosCommit => Box::new(Search::new(PaxosCommit::new(instance)?, limits)),
    })
}
