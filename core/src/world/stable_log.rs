//! The log of a process, and its behaviour in a crash.

use crate::protocol::{RecordInfo, compacted};

/// Records in the order in which they were written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StableLog<R> {
    records: alloc::vec::Vec<R>,
    stable: usize,
}

impl<R> Default for StableLog<R> {
    fn default() -> Self {
        Self { records: alloc::vec::Vec::new(), stable: 0 }
    }
}

impl<R> StableLog<R> {
    /// Writes a record and makes it, and every record before it, stable.
    pub fn force(&mut self, record: R) {
        self.records.push(record);
        self.stable = self.records.len();
    }

    /// Writes a record lazily. A crash loses it unless the log is forced or flushed first.
    pub fn append(&mut self, record: R) {
        self.records.push(record);
    }

    /// Discards the records that are not stable, and returns their number.
    pub fn crash(&mut self) -> usize {
        self.set_back(self.stable)
    }

    /// Truncates the log to its first `kept` records, which are stable, and returns the number lost.
    pub fn set_back(&mut self, kept: usize) -> usize {
        let before = self.records.len();
        self.records.truncate(kept);
        self.stable = self.records.len();
        before - self.stable
    }

    /// Makes every record stable, and returns whether any was not already.
    pub fn flush(&mut self) -> bool {
        let flushed = self.stable < self.records.len();
        self.stable = self.records.len();
        flushed
    }

    /// Returns the number of records that would survive a crash.
    pub fn stable(&self) -> usize {
        self.stable
    }

    /// Removes duplicate records. Looking up the latest record of a kind gives the same result as before, even after a
    /// crash.
    pub(crate) fn remove_repeats(&mut self)
    where
        R: PartialEq,
    {
        let mut lazy = self.records.split_off(self.stable);
        lazy.dedup();
        for place in (0..self.stable).rev() {
            if self.records[place + 1..].contains(&self.records[place]) {
                self.records.remove(place);
            }
        }
        self.stable = self.records.len();
        self.records.append(&mut lazy);
    }

    /// Removes the stable records that later stable records supersede.
    pub(crate) fn compact(&mut self)
    where
        R: RecordInfo + Clone,
    {
        let mut records = compacted(&self.records[..self.stable]);
        let stable = core::mem::replace(&mut self.stable, records.len());
        records.extend(self.records.drain(stable..));
        self.records = records;
    }

    /// Changes every record.
    pub(crate) fn for_each(&mut self, change: impl FnMut(&mut R)) {
        self.records.iter_mut().for_each(change);
    }

    /// Returns every record, oldest first.
    pub fn records(&self) -> &[R] {
        &self.records
    }
}
