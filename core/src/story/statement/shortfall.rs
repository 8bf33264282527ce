//! The statement that a timeout was too short.

use alloc::{format, string::String};

use crate::{
    protocol::ProcessId,
    story::words::message,
    trace::{MessageView, Trace},
    words::counted,
};

/// A timer that fired before an awaited message arrived.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Shortfall<'a> {
    /// The step in which the timer fired.
    pub(crate) step: u32,
    pub(crate) who: ProcessId,
    pub(crate) timer: u8,
    /// The length of the timer.
    pub(crate) ticks: u32,
    pub(crate) message: &'a MessageView,
    /// The ticks from the start of the timer until the message arrived.
    pub(crate) needed: u32,
}

impl Shortfall<'_> {
    pub(crate) fn words(self, trace: &Trace) -> String {
        let name = |id| trace.setup.display_name(id);
        let receiver = if self.message.to == self.who { "it" } else { name(self.message.to) };
        format!(
            "{}'s timeout of {} was too short: {} from {} reached {receiver} only after {}",
            name(self.who),
            counted(self.ticks as usize, "tick"),
            message(trace, &self.message.name),
            name(self.message.from),
            counted(self.needed as usize, "tick")
        )
    }
}
