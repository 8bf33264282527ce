//! Determines which properties hold in a run, which processes are blocked, and why.
//!
//! Each property is defined by one rule in the module for its protocol family. A [`Monitor`]
//! applies the same rules to simulated runs and to search states.

mod atomic_commit;
mod blind_spots;
mod blocking;
mod decisions;
pub mod design;
mod disturbance;
mod faults;
mod misdeclared;
mod monitor;
mod program;
mod rule;
mod run;
mod saga;
mod summary;
mod termination;
mod transactions;
mod workflow;

use alloc::{borrow::Cow, format, string::String, vec::Vec};

use coordinator_protocols::protocol::{
    Decision, OutcomeStatus, ProcessId, ProcessSet, PropertyId, ProtocolFamily,
};
use serde::Serialize;

use crate::{
    program::{RunKind, SetupExt},
    snapshot::Snapshot,
    trace::Trace,
};
pub use atomic_commit::{AtomicCommitReason, NonTriviality, no_forgetting};
pub use blind_spots::BlindSpots;
pub use blocking::{Blocking, Bound};
pub use faults::Unrepaired;
pub use monitor::Monitor;
pub(crate) use program::RUNS;
pub use program::{ProgramReason, failure};
pub use rule::PropertyKind;
pub(crate) use rule::PropertySet;
pub use saga::{HalfDone, Place, SagaReason, StepCounts};
pub(crate) use summary::{Conflicts, Summary};
pub use termination::{Termination, Unfinished};
pub use transactions::{Anomaly, Conflict, Occurrence, Promise, TransactionReason, key};

/// The ids of the properties that any store can be [asked for](Verdict::asking), although it may
/// not promise them.
pub const ON_REQUEST: [&str; 5] = {
    let [dirty, lost, read, write] = Anomaly::ALL;
    [dirty.id(), lost.id(), read.id(), write.id(), PropertyId::Serialisability.code()]
};

/// The status of every property at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    /// The family's properties, in the order of
    /// [`FamilyInfo::properties`](coordinator_protocols::protocol::FamilyInfo). A store whose level is weaker by
    /// design has the anomalies that it prevents instead of `SER`.
    pub properties: Vec<Property>,
    /// The first decision of each process, in the order of the setup, even if it was reversed.
    pub decisions: Vec<Option<Decision>>,
    /// The blocked processes. Also empty if blocking was not analysed.
    pub blocked: ProcessSet,
    /// The reason why processes are blocked, or why none is.
    pub blocking: Blocking,
    /// A sentence that explains `blocking`.
    pub blocked_why: String,
}

/// The ruling on one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Property {
    /// The property, for code that treats each one differently.
    pub key: PropertyId,
    /// Its [code](PropertyId::code), such as `AC1`.
    pub id: &'static str,
    /// A short name.
    pub name: &'static str,
    /// The ruling that `reason` implies.
    pub ruling: Ruling,
    /// The evidence for the ruling.
    pub reason: Reason,
    /// The reason as a sentence.
    pub why: String,
}

impl Property {
    /// Returns the name followed by the id, such as `Agreement (AC1)`.
    pub fn title(&self) -> String {
        format!("{} ({})", super::narrate::capitalized(self.name), self.id)
    }
}

/// The reason for a ruling.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reason {
    /// The evidence on a property of atomic commitment.
    AtomicCommit(AtomicCommitReason),
    /// The evidence on a property of concurrent transactions.
    Transactions(TransactionReason),
    /// The evidence on a property of sagas.
    Saga(SagaReason),
    /// Whether a user's program has run without an error.
    Program(ProgramReason),
    /// The first occurrence of the anomaly that the property forbids.
    Anomaly(Occurrence),
    /// A ruling whose only evidence is its sentence.
    Stated(Ruling, Cow<'static, str>),
}

impl Reason {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(&self) -> Ruling {
        match self {
            Self::AtomicCommit(reason) => reason.ruling(),
            Self::Transactions(reason) => reason.ruling(),
            Self::Saga(reason) => reason.ruling(),
            Self::Program(reason) => reason.ruling(),
            Self::Anomaly(_) => Ruling::Violated,
            Self::Stated(ruling, _) => *ruling,
        }
    }

    /// Returns the reason as a sentence. For a user's program, advice on a declaration may follow.
    pub fn sentence(&self, trace: &Trace) -> String {
        let sentence = match self {
            Self::AtomicCommit(reason) => reason.sentence(trace),
            Self::Transactions(reason) => reason.sentence(trace),
            Self::Saga(reason) => reason.sentence(trace),
            Self::Program(reason) => reason.sentence(trace),
            Self::Anomaly(occurrence) => occurrence.sentence(trace),
            Self::Stated(_, sentence) => sentence.as_ref().into(),
        };
        match misdeclared::advice(trace, self) {
            Some(advice) => format!("{sentence} {advice}"),
            None => sentence,
        }
    }

    /// Returns the conflicts that no serial order satisfies, if they are the evidence.
    pub fn cycle(&self) -> Option<Vec<Conflict>> {
        match self {
            Self::Transactions(TransactionReason::Cycle(cycle)) => Some(cycle.clone()),
            Self::Anomaly(occurrence) => occurrence.cycle().map(Vec::from),
            _ => None,
        }
    }

    /// Returns the reader, the key and the writer of a dirty read, if that is the evidence.
    pub const fn dirty_read(&self) -> Option<(ProcessId, u8, ProcessId)> {
        match *self {
            Self::Transactions(TransactionReason::DirtyRead { reader, key, writer, .. }) => {
                Some((reader, key, writer))
            }
            Self::Anomaly(read @ Occurrence { anomaly: Anomaly::DirtyRead, .. }) => {
                Some((read.reader, read.key, read.writer))
            }
            _ => None,
        }
    }

    /// Returns the termination status, if the property is about termination.
    pub const fn termination(&self) -> Option<Termination> {
        match self {
            Self::AtomicCommit(
                AtomicCommitReason::Termination(reason)
                | AtomicCommitReason::Forgetting(reason)
                | AtomicCommitReason::Release(reason),
            )
            | Self::Transactions(TransactionReason::Termination(reason))
            | Self::Saga(SagaReason::Termination(reason) | SagaReason::Release(reason)) => {
                Some(*reason)
            }
            Self::AtomicCommit(
                AtomicCommitReason::Diverged { .. }
                | AtomicCommitReason::NoneDecided
                | AtomicCommitReason::AllDecided(_)
                | AtomicCommitReason::Reversed { .. }
                | AtomicCommitReason::NoneReversed
                | AtomicCommitReason::CommittedWithoutVotes { .. }
                | AtomicCommitReason::AllVotedYes
                | AtomicCommitReason::NoneCommitted
                | AtomicCommitReason::NonTriviality(_)
                | AtomicCommitReason::WrittenInDoubt { .. }
                | AtomicCommitReason::NoneWrittenInDoubt
                | AtomicCommitReason::ForgottenInDoubt { .. }
                | AtomicCommitReason::CommittedOnFalseVotes { .. }
                | AtomicCommitReason::CommittedLostWork { .. }
                | AtomicCommitReason::FalseRead { .. },
            )
            | Self::Transactions(_)
            | Self::Saga(_)
            | Self::Program(_)
            | Self::Anomaly(_)
            | Self::Stated(..) => None,
        }
    }
}

/// The status of a property in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub enum Ruling {
    /// The property holds.
    Holds,
    /// The property is violated.
    Violated,
    /// The ruling depends on later events.
    Pending,
    /// The property holds only vacuously, like AC4 after a failure.
    #[serde(rename = "not applicable")]
    NotApplicable,
}

impl Ruling {
    /// Returns `holds`, `violated`, `pending` or `not applicable`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Holds => "holds",
            Self::Violated => "violated",
            Self::Pending => "pending",
            Self::NotApplicable => "not applicable",
        }
    }
}

/// Returns whether a process has to decide. Acceptors, services, shards and READ-ONLY voters do
/// not.
pub fn has_part(trace: &Trace, snapshot: &Snapshot, id: ProcessId) -> bool {
    match trace.scenario.info().family {
        ProtocolFamily::AtomicCommit => snapshot
            .processes
            .get(id.index())
            .is_some_and(|process| process.status.outcome_status != OutcomeStatus::NotInvolved),
        ProtocolFamily::Transactions | ProtocolFamily::Saga => trace.setup.leaders().contains(id),
        ProtocolFamily::Design => false,
    }
}

impl Verdict {
    /// Evaluates every property that the protocol promises over the first `cursor` steps of a run.
    pub fn at(trace: &Trace, cursor: u32) -> Self {
        Self::asking(trace, cursor, &[])
    }

    /// Evaluates the promised properties, followed by the others with these ids. Any store can be
    /// asked for `SER` and for each [`Anomaly`]. Other ids are ignored.
    pub fn asking(trace: &Trace, cursor: u32, ids: &[&str]) -> Self {
        let cursor = cursor.min(trace.len());
        let of_rules = match trace.setup.kind() {
            RunKind::BuiltIn
            | RunKind::Custom
            | RunKind::Lab(_)
            | RunKind::External(_)
            | RunKind::Workflow(_) => None,
            RunKind::Design(scheduled) => design::verdict(trace, &scheduled.design, cursor),
        };
        of_rules.unwrap_or_else(|| run::verdict(trace, cursor, ids))
    }

    /// Returns the first property that is violated.
    pub fn violated(&self) -> Option<&Property> {
        self.properties.iter().find(|property| property.ruling == Ruling::Violated)
    }

    /// Returns the property with this id.
    pub fn property(&self, id: impl AsRef<str>) -> Option<&Property> {
        self.properties.iter().find(|property| property.id == id.as_ref())
    }
}

/// Formats a set of processes or groups as the subject of a clause, followed by the matching verb.
fn subject(trace: &Trace, set: ProcessSet, one: &str, many: &str) -> String {
    let names = trace.of_groups().setup.display_names(set);
    format!("{names} {}", if set.len() == 1 { one } else { many })
}
