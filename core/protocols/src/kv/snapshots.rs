//! The snapshots at a shard, and the commit times that determine which versions they contain.

use alloc::{vec, vec::Vec};

use super::Timestamp;
use crate::{protocol::ProcessId, vocabulary::store::StoreFact};

/// The time of each transaction at a shard, indexed by client. Only the levels with snapshots
/// record any.
///
/// Times come from the timestamp service. Without one, the shard's clock counts the writers that it
/// has committed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Snapshots(Vec<Time>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Time {
    None,
    /// Is running, and reads the versions that were committed at or before this time.
    Started(Timestamp),
    /// Committed its writes at this time.
    Committed(Timestamp),
}

impl Snapshots {
    pub(super) fn new(transactions: usize) -> Self {
        Self(vec![Time::None; transactions])
    }

    fn now(&self) -> Timestamp {
        self.0.iter().map(|time| u8::from(matches!(time, Time::Committed(_)))).sum()
    }

    /// Takes a transaction's snapshot, at its start timestamp or else now.
    pub(super) fn start(&mut self, client: ProcessId, time: Option<Timestamp>) {
        self.0[client.index()] = Time::Started(time.unwrap_or_else(|| self.now()));
    }

    /// Dates a transaction's versions, with its commit timestamp or else after every existing
    /// snapshot.
    pub(super) fn commit(&mut self, client: ProcessId, time: Option<Timestamp>) {
        self.0[client.index()] = Time::Committed(time.unwrap_or_else(|| self.now() + 1));
    }

    /// Discards the snapshot of a transaction that has ended.
    pub(super) fn release(&mut self, client: ProcessId) {
        if self.started(client).is_some() {
            self.0[client.index()] = Time::None;
        }
    }

    /// Returns the time of a running transaction's snapshot.
    pub(super) fn started(&self, client: ProcessId) -> Option<Timestamp> {
        match self.0[client.index()] {
            Time::Started(time) => Some(time),
            Time::None | Time::Committed(_) => None,
        }
    }

    /// Returns whether `writer` committed after the snapshot of `reader`.
    pub(super) fn is_later(&self, writer: ProcessId, reader: ProcessId) -> bool {
        matches!(
            (self.0[writer.index()], self.0[reader.index()]),
            (Time::Committed(commit), Time::Started(snapshot)) if commit > snapshot
        )
    }

    pub(super) fn facts(&self) -> impl Iterator<Item = StoreFact> {
        (0..).map(ProcessId).zip(&self.0).filter_map(|(client, time)| match *time {
            Time::None => None,
            Time::Started(time) => Some(StoreFact::Snapshot(client, time)),
            Time::Committed(time) => Some(StoreFact::CommittedAt(client, time)),
        })
    }
}
