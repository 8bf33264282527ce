//! Checks that a run terminates once all failures are repaired. This is AC5 in atomic commitment
//! (BHG, section 7.3); transactions and sagas have equivalent properties.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{ProcessSet, WorkOutcome};

use super::{Bound, Ruling, Unrepaired, faults::Faults, rule::Future, subject};
use crate::{event::Event, program::SetupExt, trace::Trace};

/// The reason for a ruling on termination.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Termination {
    /// All work has finished.
    Ended,
    /// Work is unfinished, but the run is still in progress.
    Pending(Unfinished),
    /// The work is not required to finish until a failure is repaired.
    WaitsForRepair {
        /// The failure that has not been repaired.
        fault: Unrepaired,
        /// The unfinished work.
        unfinished: Unfinished,
    },
    /// A process has reached a configured limit, although the protocol itself would let it
    /// continue.
    BoundReached {
        /// The limit that was reached.
        bound: Bound,
        /// The unfinished work.
        unfinished: Unfinished,
    },
    /// Every failure is repaired, but the work can never finish.
    Never(Unfinished),
    /// The run was cut off before the work finished.
    CutOff(Unfinished),
}

/// Work that has not finished.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unfinished {
    /// These processes, or transactions, are undecided.
    Undecided(ProcessSet),
    /// These processes hold locks.
    KeepsLocks(ProcessSet),
    /// The saga with this zero-based index has not ended.
    Saga(u8),
    /// These coordinators keep resending a decision until it is acknowledged.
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

    /// Returns the ruling that this reason implies.
    pub const fn ruling(self) -> Ruling {
        match self {
            Self::Ended => Ruling::Holds,
            Self::Pending(_) | Self::BoundReached { .. } | Self::CutOff(_) => Ruling::Pending,
            Self::WaitsForRepair { .. } => Ruling::NotApplicable,
            Self::Never(_) => Ruling::Violated,
        }
    }

    /// Returns the sentence that follows the ruling. `ended` is the text to use if everything has
    /// ended.
    pub(super) fn sentence(self, trace: &Trace, ended: &str) -> String {
        let (although, opening) = failure_clauses(trace);
        match self {
            Self::Ended => ended.into(),
            Self::Pending(unfinished) => format!("{}.", unfinished.clause(trace)),
            Self::WaitsForRepair { fault, unfinished } => {
                format!("{}, and {}.", fault.clause(trace), unfinished.clause(trace))
            }
            Self::BoundReached { bound, unfinished } => {
                format!("{opening}, but {}. {}.", unfinished.clause(trace), bound.clause(trace))
            }
            Self::Never(Unfinished::Saga(_)) if trace.setup.leaders().len() <= 1 => {
                format!("The saga never finishes, even though {although}.")
            }
            Self::Never(Unfinished::Saga(saga)) => {
                format!("Saga {} never finishes, even though {although}.", saga + 1)
            }
            Self::Never(unfinished) => {
                format!("{opening}, but {} forever.", unfinished.clause(trace))
            }
            Self::CutOff(unfinished) => {
                format!("The simulation stopped early, and {}.", unfinished.clause(trace))
            }
        }
    }
}

/// Returns the clause that says why failures do not excuse a run that never finishes: for the
/// middle of a sentence, and for its start.
fn failure_clauses(trace: &Trace) -> (&'static str, &'static str) {
    let is_failure = |event: &Event| {
        matches!(
            event,
            Event::Crashed { .. }
                | Event::Cut { .. }
                | Event::Lost { .. }
                | Event::Duplicated { .. }
                | Event::WorkEnded { outcome: WorkOutcome::Failed, .. }
        )
    };
    if trace.events.iter().any(is_failure) {
        ("every failure was repaired", "Every failure was repaired")
    } else {
        ("no failure occurred", "No failure occurred")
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
            Self::Reserved(step) => {
                format!("{} keeps its reservation", trace.setup.step_phrase("step", step))
            }
            Self::Saga(_) => "the saga has not ended".into(),
            Self::AwaitsAcknowledgements(set) => {
                subject(trace, set, "waits for acknowledgements", "wait for acknowledgements")
            }
        }
    }
}
