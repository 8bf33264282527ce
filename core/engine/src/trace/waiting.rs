//! The timers and the missing replies of each process over time.
//!
//! They are kept beside the events, because a new event or fact would change the digests in links.

use coordinator_protocols::protocol::{ProcessId, ProcessSet, tally::Tally};

use super::{Tick, Trace};
use crate::event::MessageId;

/// The things that a process waits for at one cursor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Waiting {
    /// The armed timer that is due first.
    pub timer: Option<Countdown>,
    /// The processes that any armed timer waits for.
    pub awaits: ProcessSet,
    /// The replies that the process is collecting as a leader.
    pub tally: Option<Tally>,
}

/// An armed timer in simulated time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Countdown {
    /// The index among the protocol's timers.
    pub kind: u8,
    /// The time at which the timer was last started.
    pub started: Tick,
    /// The time at which the timer is due. It fires later if its process is busy then.
    pub deadline: Tick,
}

impl Trace {
    /// Returns what a process waits for after `cursor` steps. The result is empty if the process is
    /// down, or if the protocol is not built in.
    pub fn waiting(&self, process: ProcessId, cursor: u32) -> Waiting {
        let Some(changes) = self.waits.get(process.index()) else { return Waiting::default() };
        let next = changes.partition_point(|(since, _)| *since <= cursor);
        changes[..next].last().map_or_default(|(_, waiting)| *waiting)
    }

    /// Returns when a message of a built-in protocol arrives, unless a fault interferes. A busy
    /// process receives it later.
    pub fn due(&self, message: MessageId) -> Option<Tick> {
        self.dues.get(message.index()).copied()
    }

    /// Records what a process waits for after the last step.
    pub(crate) fn set_waiting(&mut self, process: ProcessId, waiting: Waiting) {
        let cursor = self.len();
        self.waits[process.index()].push((cursor, waiting));
    }
}
