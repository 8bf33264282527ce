//! The observable names and purposes of messages and records.

use alloc::borrow::Cow;

use super::{Phase, Purpose, Setup, WorkOutcome};

/// A message as an observer sees it.
pub trait MessageInfo {
    /// Returns the label for diagrams, as used in the literature.
    fn name(&self) -> Cow<'static, str>;
    /// Returns the label in one run, whose script may name its own keys. Traces use this label.
    fn name_in(&self, _setup: &Setup) -> Cow<'static, str> {
        self.name()
    }
    /// Returns the protocol phase of the message.
    fn phase(&self) -> Phase;
    /// Returns the vote that the message casts, if any.
    fn vote(&self) -> Option<WorkOutcome> {
        None
    }
    /// Returns the source line, if a Lab program sent the message.
    fn line(&self) -> Option<u32> {
        None
    }
}

/// A log record as an observer sees it.
pub trait RecordInfo {
    /// Returns the label for diagrams.
    fn name(&self) -> Cow<'static, str>;
    /// Returns the purpose of the record.
    fn purpose(&self) -> Purpose;
    /// Returns the source line, if a Lab program wrote the record.
    fn line(&self) -> Option<u32> {
        None
    }
    /// Returns whether this record makes an `earlier` one obsolete. A restarting process is not
    /// given obsolete records, so a search can treat logs that differ only in them as equal.
    fn supersedes(&self, _earlier: &Self) -> bool
    where
        Self: Sized,
    {
        false
    }
}
