//! Whether everything ends once failures are repaired: AC5 of atomic commitment (BHG, section 7.3), and its
//! like for transactions and sagas.

use alloc::{format, string::String};

use super::{Bound, Ruling, Unrepaired, faults::Faults, rule::Future, subject};
use crate::{protocol::ProcessSet, trace::Trace};

/// Why everything ends, or does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Termination {
    /// Everything has ended.
    Ended,
    /// The run goes on.
    Pending(Unfinished),
    /// A failure is not repaired, which excuses what has not ended.
    WaitsForRepair {
        /// The failure.
        fault: Unrepaired,
        /// What has not ended.
        unfinished: Unfinished,
    },
    /// An option's bound, which the protocol does not have, keeps a process from going on.
    BoundReached {
        /// The bound.
        bound: Bound,
        /// What has not ended.
        unfinished: Unfinished,
    },
    /// Every failure is repaired, and nothing that can still happen ends it.
    Never(Unfinished),
    /// The run was cut off before.
    CutOff(Unfinished),
}

/// What has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unfinished {
    /// These processes, or transactions, are undecided.
    Undecided(ProcessSet),
    /// These processes hold locks.
    KeepsLocks(ProcessSet),
    /// This saga, counted from 0.
    Saga(u8),
    /// These coordinators keep a decision until it is acknowledged, and tell it again and again.
    AwaitsAcknowledgements(ProcessSet),
    /// This step, counted from 0, holds a reservation or a semantic lock.
    Reserved(u8),
}

impl Termination {
    /// Rules on an obligation; `None` means that it is fulfilled.
    pub(super) fn of(unfinished: Option<Unfinished>, faults: &Faults, future: Future) -> Self {
        let Some(unfinished) = unfinished else { return Self::Ended };
        match (future, faults.unrepaired()) {
            (Future::Open, _) => Self::Pending(unfinished),
            (_, Some(fault)) => Self::WaitsForRepair { fault, unfinished },
            (Future::Failing(failing), None) => {
                Self::WaitsForRepair { fault: Unrepaired::Failing(failing), unfinished }
            }
            (Future::Bounded(bound), None) => Self::BoundReached { bound, unfinished },
            (Future::Unknown, None) => Self::CutOff(unfinished),
            (Future::Unchanging, None) => Self::Never(unfinished),
        }
    }

    /// What follows for the property.
    pub const fn ruling(self) -> Ruling {
        match self {
            Self::Ended => Ruling::Holds,
            Self::Pending(_) | Self::BoundReached { .. } | Self::CutOff(_) => Ruling::Pending,
            Self::WaitsForRepair { .. } => Ruling::NotApplicable,
            Self::Never(_) => Ruling::Violated,
        }
    }

    /// The reason as a sentence, which the ruling stands before. `ended` says that everything has.
    pub(super) fn sentence(self, trace: &Trace, ended: &str) -> String {
        match self {
            Self::Ended => ended.into(),
            Self::Pending(it) => format!("{}.", it.clause(trace)),
            Self::WaitsForRepair { fault, unfinished } => {
                format!("{}, and {}.", fault.clause(trace), unfinished.clause(trace))
            }
            Self::BoundReached { bound, unfinished } => format!(
                "Every failure was repaired, yet {}. However, {}.",
                unfinished.clause(trace),
                bound.clause(trace)
            ),
            Self::Never(Unfinished::Saga(_)) if trace.setup.leaders().len() <= 1 => {
                "The saga never finishes, even though every failure was repaired.".into()
            }
            Self::Never(it) => {
                format!("Even though every failure was repaired, {} forever.", it.clause(trace))
            }
            Self::CutOff(it) => {
                format!("The run was cut off, and {}.", it.clause(trace))
            }
        }
    }
}

impl Unfinished {
    /// Returns `kind` for these processes, or `None` if there are none.
    pub(super) fn of(kind: fn(ProcessSet) -> Self, processes: ProcessSet) -> Option<Self> {
        (!processes.is_empty()).then(|| kind(processes))
    }

    fn clause(self, trace: &Trace) -> String {
        match self {
            Self::Undecided(set) => subject(trace, set, "is undecided", "are undecided"),
            Self::KeepsLocks(set) => subject(trace, set, "keeps locks", "keep locks"),
            Self::Saga(saga) if trace.setup.leaders().len() > 1 => {
                format!("saga {} has not ended", saga + 1)
            }
            Self::Reserved(step) => format!("step {} keeps its reservation", u16::from(step) + 1),
            Self::Saga(_) => "the saga has not ended".into(),
            Self::AwaitsAcknowledgements(set) => {
                subject(trace, set, "waits for acknowledgements", "wait for acknowledgements")
            }
        }
    }
}
