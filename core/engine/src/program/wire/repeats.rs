//! Tracks the log records that a program repeats, so that a result can state which logs it covers.

use alloc::{format, string::String};
use core::sync::atomic::{AtomicU8, AtomicU32, Ordering::Relaxed};

use super::{External, LogMode};

/// The number of copies of a record that a search keeps in a full log. A log with this many stands
/// for those with more.
pub(crate) const MAX_RECORD_COPIES: usize = 5;
/// The numbers of copies with which a restart is compared when the log has [`MAX_RECORD_COPIES`].
pub(crate) const PROBED_COPIES: [usize; 4] = [6, 7, 8, 256];

/// The fix for a program whose full logs cannot be covered.
const DECLARE: &str = "declare that the program ignores repeats (`ignores_repeats=True` in the Python kit's `serve`, \
    `IGNORES_REPEATS` or `serve_ignoring_repeats` in the Rust kit, or `\"log\":\"ignores-repeats\"` in the greeting)";

/// An observation about a repeated record.
#[derive(Clone, Copy)]
pub(crate) enum Repeat {
    /// A copy was omitted from a log that a restart could read.
    Omitted,
    /// A log reached [`MAX_RECORD_COPIES`], possibly only in a transition table.
    Capped,
    /// A search restarted a process from such a log, and more copies did not change the reply.
    Probed,
    /// A search restarted a process from such a log, and more copies changed the reply.
    Counted,
}

/// The observations about a program since it was started.
#[derive(Default)]
pub(crate) struct Repeats {
    /// For each kind of [`Repeat`], the index of the latest record type plus one, or 0 if there is
    /// none.
    records: [AtomicU8; 4],
    /// The number of [`Repeat::Counted`] observations. It wraps around.
    counted: AtomicU32,
}

impl External {
    /// Returns the index of the type of a record with this name, such as `did(1)`.
    pub(crate) fn record_type(&self, name: &str) -> Option<u8> {
        let name = name.split('(').next()?;
        (0..).zip(&self.declarations.records).find(|(_, it)| it.0 == name).map(|(index, _)| index)
    }

    /// Stores an observation about a [record type](Self::record_type).
    pub(crate) fn observe(&self, repeat: Repeat, record: u8) {
        self.repeats.records[repeat as usize].store(record + 1, Relaxed);
        self.repeats.counted.fetch_add(matches!(repeat, Repeat::Counted).into(), Relaxed);
    }

    /// Stores that a copy of the record with this name was omitted.
    pub(crate) fn observe_omitted(&self, name: &str) {
        self.record_type(name).into_iter().for_each(|it| self.observe(Repeat::Omitted, it));
    }

    /// Returns a number that changes with each [`Repeat::Counted`] observation. A search proves
    /// nothing if it changes.
    pub(crate) fn counted_restarts(&self) -> u32 {
        self.repeats.counted.load(Relaxed)
    }

    fn observed(&self, repeat: Repeat) -> Option<&str> {
        let index = self.repeats.records[repeat as usize].load(Relaxed).checked_sub(1)?;
        self.declarations.records.get(usize::from(index)).map(|(name, _)| name.as_str())
    }

    /// See [`Program::log_bound`](crate::program::Program::log_bound).
    pub(crate) fn log_bound(&self) -> Option<String> {
        Some(match self.declarations.log {
            LogMode::Compacted => format!(
                "a restart does not receive repeats of the record `{}`, because the recording omits them",
                self.observed(Repeat::Omitted)?
            ),
            LogMode::IgnoresRepeats => format!(
                "a restart does not receive repeats of the record `{}`, because the program declares that it ignores \
                 them; the declaration was tested, but not proved",
                self.observed(Repeat::Omitted)?
            ),
            LogMode::Full => format!(
                "at most {MAX_RECORD_COPIES} copies of the record `{}` were searched; restarts behaved the same in \
                 tests with up to {} copies",
                self.observed(Repeat::Probed)?,
                PROBED_COPIES[PROBED_COPIES.len() - 1]
            ),
        })
    }

    /// Returns the reason why a search within a fault budget is inconclusive, if a restart counts
    /// records.
    pub(crate) fn why_counted(&self) -> Option<String> {
        Some(format!(
            "the search keeps at most {MAX_RECORD_COPIES} copies of the record `{}` in a log, but the process restarts \
             differently with more. Limit how often the record is written, or do not count its copies at boot",
            self.observed(Repeat::Counted)?
        ))
    }

    /// Returns the reason why there is no proof without a fault budget, if a record keeps
    /// repeating.
    pub(crate) fn why_unproved(&self) -> Option<String> {
        Some(format!(
            "the record `{}` can be written {MAX_RECORD_COPIES} or more times, and a proof cannot cover logs of every \
             length. If the copies do not affect a restart, {DECLARE}. Otherwise, set a fault budget",
            self.observed(Repeat::Capped)?
        ))
    }
}
