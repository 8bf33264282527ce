//! The rows that state the assumptions of a check.

use alloc::{format, string::String};

use serde::{Deserialize, Serialize};

/// An assumption on which the results of a check depend.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct BoundReport {
    /// The subject, such as `Size`, `Votes`, `Faults` or `Timing`.
    pub name: String,
    /// The assumption, in words.
    pub value: String,
}

/// An assumption, before it is reported.
pub(super) type Bound = (BoundKind, String);

/// The subject of an assumption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BoundKind {
    Protocol,
    Mistake,
    Isolation,
    Transactions,
    Size,
    Votes,
    Refusals,
    Faults,
    Logs,
    Trusted,
    Services,
    TaskErrors,
    Timing,
    Symmetry,
    Proof,
    Retries,
    Fairness,
    NeverRan,
    GivenRun,
    Sample,
    Assumed,
    /// One search of the full check, counted from 1.
    Search(u32),
}

impl BoundKind {
    /// Returns whether the row describes the protocol, rather than a search.
    pub(super) const fn is_about_protocol(self) -> bool {
        matches!(
            self,
            Self::Protocol
                | Self::Mistake
                | Self::Isolation
                | Self::Transactions
                | Self::Size
                | Self::Services
                | Self::TaskErrors
        )
    }

    fn name(self) -> String {
        String::from(match self {
            Self::Protocol => "Protocol",
            Self::Mistake => "Mistake",
            Self::Isolation => "Isolation",
            Self::Transactions => "Transactions",
            Self::Size => "Size",
            Self::Votes => "Votes",
            Self::Refusals => "Refusals",
            Self::Faults => "Faults",
            Self::Logs => "Logs",
            Self::Trusted => "Trusted",
            Self::Services => "Services",
            Self::TaskErrors => "Task errors",
            Self::Timing => "Timing",
            Self::Symmetry => "Symmetry",
            Self::Proof => "Proof",
            Self::Retries => "Retries",
            Self::Fairness => "Fairness",
            Self::NeverRan => "Never ran",
            Self::GivenRun => "Given run",
            Self::Sample => "Sample",
            Self::Assumed => "Assumed",
            Self::Search(number) => return format!("Search {number}"),
        })
    }
}

impl BoundReport {
    pub(super) fn new((kind, value): Bound) -> Self {
        Self { name: kind.name(), value }
    }
}
