//! The statement that a process learned a decision that it had missed.

use alloc::{format, string::String};

use coordinator_engine::trace::Trace;
use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet};

use crate::story::words::{agree, group, subject};

/// The way in which processes that had missed the decision learned it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Recovery<'a> {
    pub(crate) who: ProcessSet,
    pub(crate) from: ProcessId,
    pub(crate) decision: Decision,
    /// The input to mention first, with the index of its reaction.
    pub(crate) start: Option<(usize, Start)>,
    /// The message that was sent again. Without one, the process asked.
    pub(crate) resent: Option<&'a str>,
}

/// The input with which a recovery begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Start {
    Restart,
    Timeout,
}

impl Recovery<'_> {
    pub(crate) fn words(self, trace: &Trace) -> String {
        let (who, from) = (subject(&trace.setup, self.who), trace.setup.display_name(self.from));
        let (log, them) = (agree(self.who, "its log", "their logs"), group(&trace.setup, self.who));
        let ended = trace.scenario.info().past_tense(self.decision);
        match (self.start, self.resent) {
            (Some((_, Start::Restart)), None) => {
                format!("{who} restarted from {log}, asked {from} for the outcome, and {ended}")
            }
            (Some((_, Start::Timeout)), None) => {
                format!("{who} timed out, asked {from} for the outcome, and {ended}")
            }
            (None, None) => format!("{who} learned the outcome from {from}, and {ended}"),
            (Some(_), Some(name)) => {
                format!("{who} restarted, and {ended} when {from} sent {name} again")
            }
            (None, Some(name)) => format!("{from} sent {name} again, and {them} then {ended}"),
        }
    }
}
