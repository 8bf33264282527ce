//! The messages and the records of replicated two-phase commit.

use alloc::{borrow::Cow, format, vec::Vec};

use crate::{
    protocol::{MessageInfo, Phase, ProcessId, Purpose, RecordInfo, WorkOutcome},
    two_phase,
    vocabulary::replication::{EMPTY_LOG, ReplicaMessage},
};

/// The records of a group's process in two-phase commit, as one replica has them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Log {
    /// The term of the leader that had this log stored.
    pub term: u8,
    /// The records, oldest first.
    pub records: Vec<two_phase::Record>,
}

impl Log {
    /// VR 4.2: the log of a later term is newer, and within a term the longer one is.
    pub(super) fn is_newer_than(&self, other: &Self) -> bool {
        (self.term, self.records.len()) > (other.term, other.records.len())
    }

    fn last_name(&self) -> Cow<'static, str> {
        self.records.last().map_or(Cow::Borrowed(EMPTY_LOG), RecordInfo::name)
    }

    /// Returns the phase of a round that stores this log. A participant stores an outcome that it
    /// was told only to be able to acknowledge it.
    fn phase(&self) -> Phase {
        match self.records[..] {
            [two_phase::Record::Prepared, _] => Phase::Acknowledgement,
            _ => Phase::Replication,
        }
    }
}

/// The messages of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A message of two-phase commit, from one group to another.
    Between(two_phase::Message),
    /// A message within a group.
    Within {
        /// The sender's term.
        term: u8,
        /// The content.
        message: Replication,
    },
}

/// The messages within a group.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Replication {
    /// The leader asks for its log to be stored (phase 2a of Paxos).
    Store(Log),
    /// A follower has stored this log (phase 2b).
    Stored(Log),
    /// The leader's log is chosen, and leaves nothing to do.
    Settled(Log),
    /// A follower asks whether its leader still leads.
    Probe,
    /// The leader still leads, and the transaction is unfinished.
    Alive,
    /// A replica that has lost its leader asks whether it should stand.
    PreVote,
    /// The sender has lost its leader too.
    PreVoteOk,
    /// A candidate asks to lead its term (phase 1a).
    Elect,
    /// The sender refuses all earlier terms from now on, and has this log (phase 1b).
    Promise(Log),
    /// The receiver's term is over.
    Newer {
        /// The replica that the sender follows.
        leader: ProcessId,
    },
}

impl Replication {
    pub(super) const fn in_term(self, term: u8) -> Message {
        Message::Within { term, message: self }
    }

    /// Returns whether the sender waits for an answer.
    pub(super) const fn is_request(&self) -> bool {
        matches!(self, Self::Store(_) | Self::Probe | Self::PreVote | Self::Elect)
    }

    fn kind(&self) -> (ReplicaMessage, Option<&Log>) {
        match self {
            Self::Store(log) => (ReplicaMessage::Store, Some(log)),
            Self::Stored(log) => (ReplicaMessage::Stored, Some(log)),
            Self::Settled(log) => (ReplicaMessage::Settled, Some(log)),
            Self::Probe => (ReplicaMessage::Probe, None),
            Self::Alive => (ReplicaMessage::Alive, None),
            Self::PreVote => (ReplicaMessage::PreVote, None),
            Self::PreVoteOk => (ReplicaMessage::PreVoteOk, None),
            Self::Elect => (ReplicaMessage::Elect, None),
            Self::Promise(log) => (ReplicaMessage::Promise, Some(log)),
            Self::Newer { .. } => (ReplicaMessage::Newer, None),
        }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Between(message) => message.name(),
            Self::Within { term, message } => Cow::Owned(match message.kind() {
                (kind, Some(log)) => format!("{}({term}, {})", kind.name(), log.last_name()),
                (kind, None) => format!("{}({term})", kind.name()),
            }),
        }
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Between(message) => message.phase(),
            Self::Within {
                message: Replication::Store(log) | Replication::Stored(log), ..
            } => log.phase(),
            // A real leader adds this news to its next heartbeat, so no convention counts it.
            Self::Within { message: Replication::Settled(_), .. } => Phase::Receipt,
            Self::Within { .. } => Phase::Recovery,
        }
    }

    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::Between(message) => message.vote(),
            Self::Within { .. } => None,
        }
    }
}

/// The records on a replica's own disk. Each names the replica that it follows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// The replica has this log.
    Log {
        /// The log, which replaces any earlier one.
        log: Log,
        /// The leader of the log's term.
        leader: ProcessId,
    },
    /// The replica has voted in an election.
    Vote {
        /// The term.
        term: u8,
        /// The candidate.
        leader: ProcessId,
    },
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        match self {
            Self::Log { log, .. } => log.last_name(),
            Self::Vote { term, .. } => format!("term {term}").into(),
        }
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Log { log, .. } => log.records.last().map_or(Purpose::Begin, RecordInfo::purpose),
            Self::Vote { .. } => Purpose::Promise,
        }
    }

    /// A replica writes a log only in its current term, so that also makes its votes obsolete.
    fn supersedes(&self, earlier: &Self) -> bool {
        matches!((self, earlier), (Self::Log { .. }, _) | (_, Self::Vote { .. }))
    }
}
