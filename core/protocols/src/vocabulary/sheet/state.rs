//! The states under which a sheet groups its rules.
//!
//! They are the sheet's own words. A process's status cannot serve, because it does not determine
//! the rules: a database of three-phase commit is `READY` while it follows, leads or asks.
//!
//! A status is also part of a run's checksum, and so cannot be renamed to suit a sheet.
//!
//! Each rule stands under a heading that names its states, and says which state comes next. A process
//! that follows those next states from the start must be in one of the heading's states whenever it
//! uses the rule (`every_reaction_of_a_process_matches_its_line_in_the_rule_sheet`).

use alloc::{string::String, vec::Vec};

use super::{Line, line};
use crate::{
    protocol::Role,
    vocabulary::{commit::three_phase, paxos::leading},
    words::alternatives,
};

/// A state of a process, as a sheet and the state diagram name it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    Start,
    Expecting,
    Waiting,
    Working,
    Prepared,
    PreCommitted,
    Collecting,
    Settling,
    Asking,
    Committed,
    Aborted,
    Finished,
    NoRecord,
    Recovering,
    Crashed,
    Idle,
    Reading,
    Proposing,
    Executing,
    Compensating,
    Completed,
    Compensated,
    Parked,
    Done,
    Refused,
    Undone,
    Cancelled,
}

impl State {
    /// The states of a process that knows the outcome of a commit.
    pub(crate) const DECIDED: &[Self] = &[Self::Committed, Self::Aborted];

    /// Returns the state that a status of a built-in protocol usually stands for. A status that the
    /// sheet names alike may have none.
    pub fn of_status(role: Role, status: &str) -> Option<Self> {
        Some(match (role, status) {
            (Role::Coordinator, "INITIAL") => Self::Expecting,
            (Role::Participant, "INITIAL" | "PREPARING") => Self::Working,
            (_, "WAIT" | leading::VOTING) => Self::Waiting,
            (_, "READY" | "W") => Self::Prepared,
            (_, three_phase::PRE_COMMITTED | three_phase::QUORUM_PRE_COMMITTED) => {
                Self::PreCommitted
            }
            (_, leading::PHASE_1) => Self::Reading,
            (_, leading::PHASE_2) => Self::Proposing,
            (_, "COMMITTED") => Self::Committed,
            (Role::Orchestrator | Role::Bus, "ABORTED") => Self::Compensated,
            (_, "ABORTED") => Self::Aborted,
            (Role::Coordinator, "END") | (Role::Participant, "DONE") => Self::Finished,
            (_, "UNKNOWN") => Self::NoRecord,
            (_, "RESTARTING") => Self::Recovering,
            (_, "DEAD LETTER") => Self::Parked,
            (_, "COMPENSATED") => Self::Undone,
            (_, "TOMBSTONE") => Self::Cancelled,
            _ => return None,
        })
    }

    pub const fn name(self) -> &'static str {
        match self {
            Self::Start => "At the start",
            Self::Expecting => "Expecting",
            Self::Waiting => "Waiting",
            Self::Working => "Working",
            Self::Prepared => "Prepared",
            Self::PreCommitted => "Pre-committed",
            Self::Collecting => "Collecting",
            Self::Settling => "Settling",
            Self::Asking => "Asking",
            Self::Committed => "Committed",
            Self::Aborted => "Aborted",
            Self::Finished => "Finished",
            Self::NoRecord => "No record",
            Self::Recovering => "Recovering",
            Self::Crashed => "Crashed",
            Self::Idle => "Idle",
            Self::Reading => "Reading",
            Self::Proposing => "Proposing",
            Self::Executing => "Executing",
            Self::Compensating => "Compensating",
            Self::Completed => "Completed",
            Self::Compensated => "Compensated",
            Self::Parked => "Parked",
            Self::Done => "Done",
            Self::Refused => "Refused",
            Self::Undone => "Undone",
            Self::Cancelled => "Cancelled",
        }
    }
}

/// The states in which a line applies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    pub states: Vec<State>,
    /// The words that follow the names, with their own leading space or punctuation.
    pub note: &'static str,
    /// Whether `states` has every state of a running process, so that the heading need not list them.
    is_any: bool,
}

/// Creates the heading of some states.
pub(crate) fn under(states: &[State], note: &'static str) -> Heading {
    Heading { states: states.into(), note, is_any: false }
}

/// Creates the heading of all the states of a running process.
pub(crate) fn under_any(states: &[State], note: &'static str) -> Heading {
    Heading { is_any: true, ..under(states, note) }
}

impl Heading {
    /// Puts some lines under this heading.
    pub(crate) fn has(&self, lines: impl IntoIterator<Item = Line>) -> Vec<Line> {
        lines.into_iter().map(|line| Line { heading: Some(self.clone()), ..line }).collect()
    }

    /// Names the states, as in `Committed or aborted`.
    pub fn name(&self) -> String {
        if self.is_any {
            return "Any state".into();
        }
        let mut names: Vec<String> = self.states.iter().map(|state| state.name().into()).collect();
        names.iter_mut().skip(1).for_each(|name| name.make_ascii_lowercase());
        alternatives(&names)
    }

    /// Returns the words for a line that is quoted alone. The note of all states is their only limit.
    pub fn name_alone(&self) -> String {
        let note = self.note.split(':').next().filter(|_| self.is_any);
        self.name() + note.unwrap_or_default()
    }
}

/// Returns the lines of a commit protocol's process that restarts with nothing left to do.
pub(crate) fn quiet_restarts(decided: impl Into<u8>, empty: impl Into<u8>) -> Vec<Line> {
    under(&[State::Crashed], "").has([
        line(decided, "It restarts with a decision in its log", "Keep it, and send nothing")
            .to(State::DECIDED)
            .rare(),
        line(empty, "It restarts with an empty log", "Send nothing, and hold no lock")
            .to(&[State::NoRecord])
            .rare(),
    ])
}
