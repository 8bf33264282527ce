//! The vocabulary that the commit protocols and the store share.

use crate::protocol::{
    FactValue, ProcessSet, Setup, Status,
    tally::{Tally, TallyKind},
};

/// The names of the facts in which a coordinator shows the votes that it has received.
pub(crate) mod votes {
    pub(crate) const YES: &str = "votes YES";
    pub(crate) const NO: &str = "votes NO";
    pub(crate) const READ: &str = "votes READ";
}

impl Tally {
    /// Returns the votes in the status of a built-in coordinator, which may outlast the voting.
    pub fn of_votes(setup: &Setup, status: &Status) -> Self {
        let no = processes_in(status, votes::NO);
        let read_only = processes_in(status, votes::READ);
        let answered = processes_in(status, votes::YES).union(no).union(read_only);
        let missing = setup.workers().without(answered);
        Self { kind: TallyKind::Votes, answered, missing, no, read_only }
    }
}

/// Returns the processes in the fact with this name, or none if the status lacks it.
fn processes_in(status: &Status, name: &str) -> ProcessSet {
    match status.facts.iter().find(|fact| fact.name == name).map(|fact| &fact.value) {
        Some(FactValue::Processes(processes)) => *processes,
        _ => ProcessSet::EMPTY,
    }
}

/// The ids of the three-phase protocols, and the message and states of their middle phase.
pub mod three_phase {
    pub const ID: &str = "3pc";
    pub const QUORUM_ID: &str = "3pc-quorum";
    pub const PRE_COMMIT: &str = "PRE-COMMIT";
    pub(crate) const COORDINATOR_PRE_COMMITTED: &str = "PRECOMMIT";
    pub(crate) const PRE_COMMITTED: &str = "PRECOMMITTED";
    pub const QUORUM_PRE_COMMITTED: &str = "PC";
    pub const QUORUM_PRE_ABORTED: &str = "PA";
}

/// A name that means the same in every protocol that uses it, including users' programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keyword {
    /// A vote that is named after its value, such as `YES`.
    Vote,
    PreCommit,
    PreAbort,
    Ack,
    /// Asks for the outcome.
    Inquiry,
    /// Asks for the receiver's state.
    Poll,
    /// An XA transaction manager asks for the prepared branches.
    Scan,
    /// Reports that the sender is in doubt.
    Uncertain,
    /// Any other answer to a poll from a process that has not decided.
    State,
    /// Asks a shard for the value of a key.
    Read,
    /// Asks a shard to change a key.
    Write,
    /// Tells a transaction to abort rather than wait for a lock.
    Die,
}

impl Keyword {
    /// Decodes the name of a message or a record.
    pub fn of(name: &str) -> Option<Self> {
        Some(match name.split_once(' ').map_or((name, false), |(word, _)| (word, true)) {
            ("YES" | "NO" | "READ", false) => Self::Vote,
            (three_phase::PRE_COMMIT | "pre-commit", _) => Self::PreCommit,
            ("PRE-ABORT" | "pre-abort", _) => Self::PreAbort,
            ("ACK", _) => Self::Ack,
            ("INQUIRY", _) => Self::Inquiry,
            ("STATE-REQ", _) => Self::Poll,
            ("RECOVER", false) => Self::Scan,
            ("UNCERTAIN", _) => Self::Uncertain,
            ("PRE-COMMITTED", _) | ("STATE", true) => Self::State,
            ("READ", true) => Self::Read,
            ("WRITE", true) => Self::Write,
            ("DIE", _) => Self::Die,
            _ => return None,
        })
    }
}
