//! The values of a shard's keys. Each value records only the transaction that wrote it, which is
//! enough to determine which transaction read from which.

use alloc::{vec, vec::Vec};

use super::keys::NAMES;
use crate::protocol::{FactValue, ProcessId, ProcessSet};

/// A stack of writers for each key, newest last: the committed writers that a read may still need,
/// followed by those that may be undone.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Store(Vec<Vec<ProcessId>>);

impl Store {
    pub(super) fn new() -> Self {
        Self(vec![vec![]; NAMES.len()])
    }

    /// Returns the last writer of a key that satisfies a condition. `None` stands for the initial
    /// value.
    pub(super) fn latest(
        &self,
        key: u8,
        condition: impl Fn(ProcessId) -> bool,
    ) -> Option<ProcessId> {
        self.0[usize::from(key)].iter().rev().copied().find(|writer| condition(*writer))
    }

    pub(super) fn write(&mut self, key: u8, writer: ProcessId) {
        let values = &mut self.0[usize::from(key)];
        values.retain(|other| *other != writer);
        values.push(writer);
    }

    /// Returns the keys that a transaction has written here.
    pub(super) fn written(&self, writer: ProcessId) -> Vec<u8> {
        let keys = (0..).zip(&self.0).filter(|(_, values)| values.contains(&writer));
        keys.map(|(key, _)| key).collect()
    }

    /// Undoes the writes of a transaction.
    pub(super) fn undo(&mut self, writer: ProcessId) {
        self.0.iter_mut().for_each(|values| values.retain(|other| *other != writer));
    }

    /// Discards the older committed values of the keys that a newly committed transaction wrote.
    pub(super) fn settle(&mut self, writer: ProcessId, committed: ProcessSet) {
        for values in &mut self.0 {
            if let Some(place) = values.iter().position(|other| *other == writer) {
                let older = values.drain(..place).filter(|other| !committed.contains(*other));
                let older: Vec<ProcessId> = older.collect();
                values.splice(..0, older);
            }
        }
    }
}

/// Formats a value for display.
pub(super) fn written_by(writer: Option<ProcessId>) -> FactValue {
    writer.map_or_else(
        || FactValue::Word("the initial value".into()),
        |writer| FactValue::Processes(ProcessSet::one(writer)),
    )
}
