//! The statements, values, versions and locks of a store's run.
//!
//! A store reports only who wrote the version that a transaction read. This module computes the
//! values from those reports and the script's formulas, so that they are never part of the state
//! that the checker searches.

mod clients;
mod replay;
mod serial;
mod shards;
#[cfg(test)]
mod tests;
mod waits;

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet};

use crate::{program::Workload, trace::Trace};
pub use replay::Replay;
pub use serial::SerialRun;

/// The state of a store's transactions and rows at one cursor. A transaction is identified by its
/// client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History {
    /// The script, with its formulas and initial values.
    pub workload: Workload,
    /// The transactions, starting with T1.
    pub transactions: Vec<Transaction>,
    /// The rows of the keys that the script uses, in the order of the keys.
    pub rows: Vec<Row>,
}

/// One transaction, as its client sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    /// The client that runs it.
    pub client: ProcessId,
    /// The statements of the script, followed by the commit.
    pub statements: Vec<Statement>,
    /// The client's decision.
    pub outcome: Option<Decision>,
    /// The snapshots taken so far: none, one for all shards, or one for each shard that it has
    /// used.
    pub snapshots: Vec<Snapshot>,
}

/// A read, a write or a commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement {
    /// The kind of statement.
    pub verb: Verb,
    /// Whether it is an atomic update: a write that reads its key `FOR UPDATE` in the same step.
    pub is_update: bool,
    /// The key that it reads or writes; `None` for a commit.
    pub key: Option<u8>,
    /// The position among the statements of all clients, in the order in which they were sent,
    /// counted from 1.
    pub number: Option<u8>,
    /// The progress so far.
    pub state: State,
    /// The step in which the client first sent it.
    pub sent_in: Option<u32>,
    /// The step in which it began to wait, if it did.
    pub waited_in: Option<u32>,
    /// The step in which a shard executed it. For a commit, the step of the decision.
    pub executed_in: Option<u32>,
    /// The step in which it became [`State::Done`] or [`State::Failed`].
    pub ended_in: Option<u32>,
    /// Every transaction that it has waited for, even if the wait is over.
    pub waited_for: ProcessSet,
    /// The value read or written, from [`State::Executed`] on. It stays `None` for a commit, and if
    /// a user's store has not reported a read on which the value depends.
    pub value: Option<i64>,
    /// For a read or an update, the writer of the version that it read; `None` for the initial
    /// value.
    pub read_from: Option<ProcessId>,
    /// For a write, the keys in its formula and condition, each with the value that this
    /// transaction had for it. For its own key, an update has the value that it read.
    pub inputs: Vec<(u8, i64)>,
    /// For a write with a condition, whether the condition held.
    pub condition_held: Option<bool>,
}

/// The kind of a [`Statement`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// Reads a key.
    Read,
    /// Reads a key and takes its write lock.
    ReadForUpdate,
    /// Writes a key.
    Write,
    /// Commits the transaction.
    Commit,
}

/// The progress of a [`Statement`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// The client has not sent it yet.
    NotStarted,
    /// The client has sent it, and no shard has executed it. A commit stays in this state until the
    /// decision.
    Sent,
    /// It waits at the shard for these transactions. The set is empty if a user's store does not
    /// reveal them.
    Waiting(ProcessSet),
    /// The shard has executed it, but the client has not heard. The value of a read can still
    /// change if the reply is lost.
    Executed,
    /// The client has the result.
    Done,
    /// The transaction aborted at this statement.
    Failed(Failure),
    /// The transaction aborted at an earlier statement.
    Skipped,
}

/// The reason why a transaction aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Failure {
    /// Under wait-die, it requested a lock that an older transaction held or awaited.
    WaitDie,
    /// Another transaction committed a write of the key after this one's snapshot.
    ConcurrentUpdate,
    /// The client timed out while it was part of a cycle of waits, and was the first in that cycle
    /// to do so.
    Deadlock,
    /// The client timed out for any other reason.
    Timeout,
    /// This shard voted NO, or had already given up the transaction's work.
    Refused(ProcessId),
    /// This process crashed and lost the transaction's work: the client itself, or a shard.
    Crash(ProcessId),
    /// A user's store aborted it.
    Unknown,
}

/// The committed state that a transaction reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Snapshot {
    /// The shard that took it, or `None` if it covers all shards.
    pub shard: Option<ProcessId>,
    /// The step in which it was taken.
    pub taken_in: u32,
    /// The transactions whose writes it includes.
    pub includes: ProcessSet,
}

/// A key at its shard.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The key.
    pub key: u8,
    /// The shard that stores it.
    pub shard: ProcessId,
    /// The initial version, followed by the last write of each writer, oldest first.
    pub versions: Vec<Version>,
    /// The transactions that hold its lock. Users' stores do not report locks.
    pub holders: ProcessSet,
    /// Whether the lock is a write lock rather than a shared one.
    pub is_exclusive: bool,
    /// The transactions that wait for it, in order of arrival.
    pub waiters: Vec<ProcessId>,
}

/// One value of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Version {
    /// The transaction that wrote it; `None` for the initial value.
    pub writer: Option<ProcessId>,
    /// The value; see [`Statement::value`] for when it is unknown.
    pub value: Option<i64>,
    /// The state of the write at this shard, which may not know the client's decision yet.
    pub state: VersionState,
}

/// The state of a [`Version`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionState {
    /// Written, and lost if the shard crashes.
    Uncommitted,
    /// Logged; the shard is in doubt.
    Prepared,
    /// Committed at this shard.
    Committed,
    /// Rolled back, or lost in a crash.
    Undone,
}

/// An edge of the waits-for graph.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The transaction that waits.
    pub waiter: ProcessId,
    /// The transaction that holds the lock, or is ahead in its queue.
    pub blocker: ProcessId,
    /// The key of the lock.
    pub key: u8,
}

impl History {
    /// Returns the history after `cursor` steps, or `None` if the run is not a store's.
    pub fn at(trace: &Trace, cursor: u32) -> Option<Self> {
        let mut replay = Replay::new(trace)?;
        (0..cursor.min(trace.len())).for_each(|step| replay.apply(step));
        Some(replay.history)
    }

    /// Returns the transaction of a client.
    pub fn transaction(&self, client: ProcessId) -> Option<&Transaction> {
        self.transactions.get(client.index())
    }

    /// Returns the row of a key, if the script uses it.
    pub fn row(&self, key: u8) -> Option<&Row> {
        self.rows.iter().find(|row| row.key == key)
    }

    /// Returns the transactions that have committed.
    pub fn committed(&self) -> ProcessSet {
        let committed = self.transactions.iter().filter(|it| it.outcome == Some(Decision::Commit));
        committed.map(|it| it.client).collect()
    }

    /// Returns the transactions that have aborted, and whose retries have committed.
    pub fn retried(&self) -> ProcessSet {
        let commits = self.committed().into_iter();
        let originals = commits.filter_map(|client| self.original_of(client));
        let aborted = originals.filter(|original| original.outcome == Some(Decision::Abort));
        aborted.map(|original| original.client).collect()
    }

    /// Returns the transaction that a client retries, if any.
    pub fn original_of(&self, client: ProcessId) -> Option<&Transaction> {
        self.transactions.get(self.workload.original_of(client.index())?)
    }
}

impl Transaction {
    /// Returns the statement at which the transaction aborted, and the reason.
    pub fn failure(&self) -> Option<(&Statement, Failure)> {
        self.statements.iter().find_map(|it| match it.state {
            State::Failed(failure) => Some((it, failure)),
            _ => None,
        })
    }
}

impl Statement {
    /// Returns whether the statement is a read or an atomic update.
    pub const fn reads(&self) -> bool {
        self.is_update || matches!(self.verb, Verb::Read | Verb::ReadForUpdate)
    }

    /// Returns the value that a read returned, or that an atomic update replaced.
    pub fn value_read(&self) -> Option<i64> {
        if self.is_update {
            return self.inputs.iter().find(|input| Some(input.0) == self.key).map(|input| input.1);
        }
        if self.reads() { self.value } else { None }
    }
}

impl Row {
    /// Returns the newest version that is committed at the shard.
    pub fn current(&self) -> &Version {
        let committed = self.versions.iter().rfind(|it| it.state == VersionState::Committed);
        committed.unwrap_or(&self.versions[0])
    }

    /// Returns the version of a writer, or the initial version for `None`.
    pub fn version(&self, writer: Option<ProcessId>) -> Option<&Version> {
        self.versions.iter().find(|it| it.writer == writer)
    }
}
