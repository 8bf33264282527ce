//! Explains why each property of concurrent transactions holds or is violated.

use alloc::{format, string::String, vec::Vec};

use coordinator_protocols::protocol::{Decision, ProcessId};

use super::{conflicts::Conflict, key, versions};
use crate::{
    analysis::verdict::{Ruling, Termination},
    trace::Trace,
};

const ONLY_READ: &str =
    "only read, after the other transactions had ended and with no failure left, but it aborted.";

/// The reason for a ruling on concurrent transactions. A transaction is identified by its client,
/// and steps are counted from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the fields are what the variant is about")]
pub enum TransactionReason {
    /// AC1 is violated: one process committed a transaction and another aborted it, in the given
    /// steps.
    Diverged { transaction: ProcessId, commit: (ProcessId, u32), abort: (ProcessId, u32) },
    /// AC1: every transaction has one outcome.
    Agreed,
    /// SER is violated. Contains a shortest cycle in the conflict graph.
    Cycle(Vec<Conflict>),
    /// SER holds. Contains an equivalent serial order of the committed transactions.
    SerialOrder(Vec<ProcessId>),
    /// DIRTY is violated: `reader` committed after reading a value of `key` from the undecided
    /// `writer`. `end` is the writer's outcome so far.
    DirtyRead { reader: ProcessId, key: u8, writer: ProcessId, end: Option<Decision>, step: u32 },
    /// DIRTY: committed transactions read only committed data.
    NoDirtyRead,
    /// RYW is violated: `reader` did not see its own write to `key`.
    OwnWriteUnseen { reader: ProcessId, key: u8 },
    /// RYW: every committed transaction read its own writes.
    OwnWritesSeen,
    /// DURABLE is violated: the read-back got the value of `key` that `found` wrote, although `last`
    /// committed that key last. `None` stands for the initial value.
    StaleReadBack { reader: ProcessId, key: u8, found: Option<ProcessId>, last: Option<ProcessId> },
    /// DURABLE is violated: the read-back aborted.
    ReadBackAborted { reader: ProcessId },
    /// DURABLE: no read-back has missed a committed write.
    NoWriteLost,
    /// The status of termination (AC5).
    Termination(Termination),
}

impl TransactionReason {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(&self) -> Ruling {
        match self {
            Self::Agreed
            | Self::SerialOrder(_)
            | Self::NoDirtyRead
            | Self::OwnWritesSeen
            | Self::NoWriteLost => Ruling::Holds,
            Self::Diverged { .. }
            | Self::Cycle(_)
            | Self::DirtyRead { .. }
            | Self::StaleReadBack { .. }
            | Self::ReadBackAborted { .. }
            | Self::OwnWriteUnseen { .. } => Ruling::Violated,
            Self::Termination(reason) => reason.ruling(),
        }
    }

    /// Returns the reason as a sentence.
    pub fn sentence(&self, trace: &Trace) -> String {
        let name = |id: ProcessId| trace.setup.display_name(id);
        match self {
            Self::Diverged { transaction, commit: (one, commit), abort: (other, abort) } => {
                format!(
                    "{} was committed by {} in step {} and aborted by {} in step {}.",
                    name(*transaction),
                    name(*one),
                    commit + 1,
                    name(*other),
                    abort + 1,
                )
            }
            Self::Agreed => "All processes agree on the outcome of each transaction.".into(),
            Self::Cycle(cycle) => {
                let conflicts: Vec<String> = cycle.iter().map(|it| clause(trace, *it)).collect();
                format!("Not serialisable: {}.", conflicts.join(", and "))
            }
            Self::SerialOrder(order) => match order[..] {
                [] => "No transaction has committed yet.".into(),
                [one] => format!("Only {} has committed.", name(one)),
                _ => {
                    let names: Vec<&str> = order.iter().map(|id| name(*id)).collect();
                    format!("The run is equivalent to the serial order {}.", names.join(", "))
                }
            },
            Self::DirtyRead { reader, key: at, writer, end, step } => {
                let end = match end {
                    Some(Decision::Abort) => "aborted",
                    Some(Decision::Commit) => "committed only later",
                    None => "is undecided",
                };
                format!(
                    "{} read the value of {} written by {writer}, then committed in step {}, \
                     before {writer} had committed: {writer} {end}.",
                    name(*reader),
                    key(trace, *at),
                    step + 1,
                    writer = name(*writer),
                )
            }
            Self::NoDirtyRead => "Committed transactions read only committed values.".into(),
            Self::OwnWriteUnseen { reader, key: at } => {
                format!(
                    "{} wrote {} and then read back a different value.",
                    name(*reader),
                    key(trace, *at)
                )
            }
            Self::OwnWritesSeen => "Every committed transaction read its own writes.".into(),
            Self::StaleReadBack { reader, key: at, found, last } => {
                stale_read_back(trace, *reader, *at, (*found, *last))
            }
            Self::ReadBackAborted { reader } => format!("{} {ONLY_READ}", name(*reader)),
            Self::NoWriteLost => "The read-back has missed no committed write.".into(),
            Self::Termination(reason) => {
                reason.sentence(trace, "Every transaction has ended, and no lock is held.")
            }
        }
    }
}

fn stale_read_back(
    trace: &Trace,
    reader: ProcessId,
    at: u8,
    (found, last): (Option<ProcessId>, Option<ProcessId>),
) -> String {
    let value = |writer: Option<ProcessId>| {
        writer.map_or_else(
            || "the initial value".into(),
            |it| format!("the value of {}", trace.setup.display_name(it)),
        )
    };
    format!(
        "{} read {} after the other transactions had ended, and got {} instead of {}.",
        trace.setup.display_name(reader),
        key(trace, at),
        value(found),
        value(last)
    )
}

/// Explains why one transaction precedes another.
fn clause(trace: &Trace, conflict: Conflict) -> String {
    // The read may have returned an old version after the newer one was written.
    if versions::apply_to(&trace.setup) && !conflict.wrote_before {
        let reader = trace.setup.display_name(conflict.before);
        let writer = trace.setup.display_name(conflict.after);
        return format!(
            "{reader} read {} without seeing the write of {writer}",
            key(trace, conflict.key)
        );
    }

    let verb = |writes: bool| if writes { "wrote" } else { "read" };
    format!(
        "{} {} {} before {} {} it",
        trace.setup.display_name(conflict.before),
        verb(conflict.wrote_before),
        key(trace, conflict.key),
        trace.setup.display_name(conflict.after),
        verb(conflict.wrote_after),
    )
}
