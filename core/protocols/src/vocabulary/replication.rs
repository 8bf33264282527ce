//! The vocabulary of replicated two-phase commit.

use alloc::{format, string::String};

use crate::protocol::{FactValue, Setup, Status};

pub const ID: &str = "2pc-replicated";

/// The states of a replica that has no part in the transaction. An elected leader has one once a
/// majority has stored its log.
pub const FOLLOWER: &str = "FOLLOWER";
pub const CANDIDATE: &str = "CANDIDATE";
pub const ELECTED: &str = "ELECTED";

/// The name of the fact that holds a replica's term.
pub(crate) const TERM: &str = "term";

/// The name that stands for the last record of a log without any.
pub const EMPTY_LOG: &str = "empty";

/// The part that a running replica believes it has in its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Office {
    Follower,
    Candidate,
    /// It has won an election, and has yet to store its log at a majority.
    Elected,
    Leader,
}

impl Office {
    /// Reads the status of a replica. Before its first state is observed, it has no office.
    pub fn of(status: &Status) -> Option<Self> {
        term(status)?;
        Some(match &*status.state {
            FOLLOWER => Self::Follower,
            CANDIDATE => Self::Candidate,
            ELECTED => Self::Elected,
            _ => Self::Leader,
        })
    }
}

/// Returns the term in the status of a replica.
pub fn term(status: &Status) -> Option<u32> {
    match status.facts.iter().find(|fact| fact.name == TERM)?.value {
        FactValue::Number(term) => Some(term),
        _ => None,
    }
}

/// The kind of a message within a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ReplicaMessage {
    Store,
    Stored,
    Settled,
    Probe,
    Alive,
    PreVote,
    PreVoteOk,
    Elect,
    Promise,
    Newer,
}

impl ReplicaMessage {
    const ALL: [Self; 10] = [
        Self::Store,
        Self::Stored,
        Self::Settled,
        Self::Probe,
        Self::Alive,
        Self::PreVote,
        Self::PreVoteOk,
        Self::Elect,
        Self::Promise,
        Self::Newer,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Store => "STORE",
            Self::Stored => "STORED",
            Self::Settled => "SETTLED",
            Self::Probe => "PROBE",
            Self::Alive => "ALIVE",
            Self::PreVote => "PRE-VOTE",
            Self::PreVoteOk => "PRE-VOTE-OK",
            Self::Elect => "ELECT",
            Self::Promise => "PROMISE",
            Self::Newer => "NEWER",
        }
    }
}

/// A message within a group, as its name describes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Within<'a> {
    pub kind: ReplicaMessage,
    /// The sender's term.
    pub term: u8,
    /// The last record of the log that the message carries, or [`EMPTY_LOG`].
    pub record: Option<&'a str>,
}

impl Setup {
    /// Decodes the name of a message within a group, such as `STORE(2, commit)`.
    pub fn replica_message<'a>(&self, name: &'a str) -> Option<Within<'a>> {
        let (kind, arguments) =
            name.strip_suffix(')').filter(|_| self.is_replicated())?.split_once('(')?;
        let kind = ReplicaMessage::ALL.into_iter().find(|known| known.name() == kind)?;
        let mut arguments = arguments.split(", ");
        Some(Within { kind, term: arguments.next()?.parse().ok()?, record: arguments.next() })
    }
}

impl Within<'_> {
    pub(super) fn label(self) -> String {
        match (self.kind, self.record) {
            (ReplicaMessage::Store, Some(record)) => format!("STORE {record}"),
            (kind, _) => kind.name().into(),
        }
    }
}
