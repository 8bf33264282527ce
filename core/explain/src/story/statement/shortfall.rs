//! The statement that a timeout was too short.

use alloc::{format, string::String};

use coordinator_engine::trace::{MessageView, Trace};
use coordinator_protocols::{protocol::ProcessId, words::counted};

use crate::story::words::message;

/// A timer that fired before the exchange that it waited for could end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Shortfall<'a> {
    /// The step in which the timer fired.
    pub(crate) step: u32,
    pub(crate) who: ProcessId,
    pub(crate) timer: u8,
    /// The length of the timer.
    pub(crate) ticks: u32,
    pub(crate) slow: Slow<'a>,
    /// The ticks from the start of the timer until the message arrived or the work ended.
    pub(crate) needed: u32,
}

/// The part of an exchange that had not ended when the timer fired.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Slow<'a> {
    Message(&'a MessageView),
    /// The local work of this process.
    Work(ProcessId),
}

impl Shortfall<'_> {
    pub(crate) fn words(self, trace: &Trace) -> String {
        let name = |id| trace.setup.display_name(id);
        let other = |id| if id == self.who { "it" } else { name(id) };
        let late = match self.slow {
            Slow::Message(MessageView { name: kind, from, to, .. }) => {
                format!("{} from {} reached {}", message(trace, kind), name(*from), other(*to))
            }
            Slow::Work(id) => format!("{} was still working, and finished", other(id)),
        };
        format!(
            "{}'s timeout of {} was too short: {late} only after {}",
            name(self.who),
            counted(self.ticks as usize, "tick"),
            counted(self.needed as usize, "tick")
        )
    }
}
