//! Follows the read-back of a user's store, which must commit and see the last committed writes.

use coordinator_protocols::protocol::{ProcessId, Setup};

use crate::{event::Event, fault::Fault};

/// The progress of the read-back, with its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum ReadBack {
    Waiting(ProcessId),
    /// It began after everything else had ended, and no failure has disturbed it.
    Begun(ProcessId),
    /// The run has no read-back, or it counts as an ordinary transaction.
    NotJudged,
}

impl ReadBack {
    pub(super) fn new(setup: &Setup) -> Self {
        setup.last_reader().map_or(Self::NotJudged, Self::Waiting)
    }

    /// Returns the progress after an event. `is_over` tells whether every transaction that has begun
    /// has ended, and every failure is repaired.
    pub(super) fn after(self, event: &Event, is_over: impl Fn() -> bool) -> Self {
        match (self, event) {
            (Self::Waiting(reader), Event::Fault { process, fault: Fault::Rival(_) })
                if *process == reader =>
            {
                if is_over() {
                    Self::Begun(reader)
                } else {
                    Self::NotJudged
                }
            }
            (Self::Begun(_), Event::Crashed { .. } | Event::Cut { .. } | Event::Lost { .. })
                if !is_over() =>
            {
                Self::NotJudged
            }
            _ => self,
        }
    }
}
