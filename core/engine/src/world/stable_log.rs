//! The log of a process, and its behaviour in a crash.

use coordinator_protocols::protocol::{RecordInfo, compacted};

/// The number of the oldest copies of a record that [`StableLog::cap_repeats`] keeps.
pub(crate) const OLDEST_COPIES: usize = 2;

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

    /// Truncates the log to its first `kept` records, which are stable, and returns the number
    /// lost.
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

    /// Removes duplicate records, and returns one of them. Looking up the latest record of a kind
    /// gives the same result as before, even after a crash.
    pub(crate) fn remove_repeats(&mut self) -> Option<R>
    where
        R: PartialEq,
    {
        // A crash may keep any prefix of the lazy records, so only adjacent copies among them are
        // merged.
        let mut lazy = self.records.split_off(self.stable);
        let repeat = lazy.windows(2).position(|pair| pair[0] == pair[1]);
        let mut removed = repeat.map(|place| lazy.remove(place));
        lazy.dedup();

        for place in (0..self.stable).rev() {
            if self.records[place + 1..].contains(&self.records[place]) {
                removed = Some(self.records.remove(place));
            }
        }

        self.stable = self.records.len();
        self.records.append(&mut lazy);
        removed
    }

    /// Limits the copies of each record to `most`, separately among the stable records and the
    /// others. The oldest [`OLDEST_COPIES`] and the newest copies are kept.
    pub(crate) fn cap_repeats(&mut self, most: usize)
    where
        R: PartialEq,
    {
        for place in (0..self.records.len()).rev() {
            let is_stable = place < self.stable;
            let (start, end) =
                if is_stable { (0, self.stable) } else { (self.stable, self.records.len()) };
            let record = &self.records[place];
            let copies = |part: &[R]| part.iter().filter(|other| *other == record).count();
            let older = copies(&self.records[start..place]);
            let newer = copies(&self.records[place + 1..end]);

            if older >= OLDEST_COPIES && OLDEST_COPIES + newer >= most {
                self.records.remove(place);
                self.stable -= usize::from(is_stable);
            }
        }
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

#[cfg(test)]
mod tests {
    use alloc::string::String;

    use super::*;

    /// Returns the log after forcing and appending records, with at most five copies of each.
    fn capped(forced: &str, appended: &str) -> (String, usize) {
        let mut log = StableLog::default();
        forced.chars().for_each(|it| log.force(it));
        appended.chars().for_each(|it| log.append(it));
        log.cap_repeats(5);
        (log.records().iter().collect(), log.stable())
    }

    #[test]
    fn the_cap_keeps_the_oldest_and_the_newest_copies() {
        assert_eq!(capped("a1a2a3a4a", ""), ("a1a2a3a4a".into(), 9));
        assert_eq!(capped("a1a2a3a4a5a6a", ""), ("a1a234a5a6a".into(), 11));
    }

    #[test]
    fn lazy_copies_do_not_replace_those_that_survive_a_crash() {
        assert_eq!(capped("aaaaaab", "aaaaaaa"), ("aaaaabaaaaa".into(), 6));
    }
}
