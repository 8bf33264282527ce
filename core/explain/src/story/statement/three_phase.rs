//! The statements about three-phase commit, and their wording.

use alloc::{format, string::String};

use coordinator_engine::trace::Trace;
use coordinator_protocols::protocol::{Decision, ProcessId, ProcessSet};

use crate::story::words::{agree, group, other_group, subject};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fact {
    /// The participants that had received PRE-COMMIT.
    Informed(ProcessSet),
    /// The acknowledgements just mentioned and this coordinator form a majority.
    Quorum(ProcessSet),
    /// The coordinator committed without the acknowledgements of these participants.
    Suspected { who: ProcessId, silent: ProcessSet },
    /// A process took over, and decided from its own state and those of the processes that
    /// answered.
    Terminated { who: ProcessId, heard: ProcessSet, knew: ProcessSet, decision: Decision },
}

impl Fact {
    pub(crate) fn words(self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Informed(who) if who.is_empty() => {
                "PRE-COMMIT, which says that every vote was YES, had reached no participant".into()
            }
            Self::Informed(who) if who == setup.workers() => {
                format!(
                    "{} received PRE-COMMIT, so {} knew that every vote was YES",
                    subject(setup, who),
                    agree(who, "it", "they")
                )
            }
            Self::Informed(who) => {
                let others = other_group(setup, setup.workers().without(who), who);
                let who = group(setup, who);
                format!(
                    "PRE-COMMIT, which says that every vote was YES, reached {who} in time, but not {others}"
                )
            }
            Self::Quorum(who) => {
                format!("With {} itself, a majority had pre-committed", group(setup, who))
            }
            Self::Suspected { who, silent } => format!(
                "{} timed out waiting for {}, took the silence for a crash, and decided to commit",
                setup.display_name(who),
                group(setup, silent)
            ),
            Self::Terminated { who, heard, knew, decision } => {
                let name = setup.display_name(who);
                let verb = decision.name();
                let asked = if heard.is_empty() {
                    "nobody answered it".into()
                } else {
                    format!("heard from {}", group(setup, heard))
                };
                let state = match (heard.len(), knew.is_empty()) {
                    (0, true) => "It did not know of PRE-COMMIT".into(),
                    (0, false) => "It knew of PRE-COMMIT".into(),
                    (1, true) => "Neither of them knew of PRE-COMMIT".into(),
                    (_, true) => "None of them knew of PRE-COMMIT".into(),
                    _ if knew.contains(who) => {
                        format!("{} knew of PRE-COMMIT", subject(setup, knew))
                    }
                    _ => format!("{} reported the pre-commit state", subject(setup, knew)),
                };
                let decider = if heard.is_empty() { "it" } else { name };
                format!("{name} took over, and {asked}. {state}, so {decider} decided to {verb}")
            }
        }
    }
}
