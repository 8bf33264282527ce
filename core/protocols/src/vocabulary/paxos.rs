//! The vocabulary of Paxos Commit.

use alloc::{format, string::String};

use crate::protocol::Setup;

/// The names of the facts that acceptors and leaders report.
pub mod facts {
    pub const PROMISED: &str = "mbal";
    pub const ACCEPTED_BALLOT: &str = "bal";
    pub const ACCEPTED_YES: &str = "accepted prepared";
    pub const ACCEPTED_NO: &str = "accepted aborted";
    pub const RECEIVED: &str = "2a received";
    pub const BALLOT: &str = "ballot";
    pub const PROPOSES_YES: &str = "proposes prepared";
    pub const PROPOSES_NO: &str = "proposes aborted";
}

/// The states of a leader that has not decided.
pub mod leading {
    pub const INITIAL: &str = "INITIAL";
    pub const VOTING: &str = "VOTING";
    pub const PHASE_1: &str = "PHASE 1";
    pub const PHASE_2: &str = "PHASE 2";
    pub const SUPERSEDED: &str = "SUPERSEDED";
}

/// The values of one ballot, for one participant or for several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Votes {
    /// The ballot. In ballot 0, participants propose their own votes.
    pub ballot: u8,
    /// Whether every value is `prepared`.
    pub are_yes: bool,
}

/// A message to or from an acceptor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaxosMessage {
    /// Phase 1a: asks for a promise for this ballot, and for the stored votes.
    Query(u8),
    /// Phase 1b: gives that promise, and reports the stored votes.
    Promise(u8),
    /// Phase 2a: asks an acceptor to store votes.
    Store(Votes),
    /// `BEGIN-COMMIT` together with the sender's YES.
    BeginAndStore,
    /// Phase 2b: confirms that votes are stored.
    Stored(Votes),
    /// Refuses a request, because the acceptor has promised this newer ballot.
    Rejected(u8),
}

impl Setup {
    /// Decodes a message of the built-in Paxos Commit that belongs to its consensus.
    pub fn paxos_message(&self, name: &str) -> Option<PaxosMessage> {
        let (kind, arguments) = split(self, name)?;
        Some(match kind {
            "1a" => PaxosMessage::Query(arguments.parse().ok()?),
            "1b" => PaxosMessage::Promise(arguments.parse().ok()?),
            "2a" => PaxosMessage::Store(Votes::parse(arguments)?),
            "BEGIN-COMMIT with 2a" => PaxosMessage::BeginAndStore,
            "2b" => PaxosMessage::Stored(Votes::parse(arguments)?),
            "REJECTED" => PaxosMessage::Rejected(arguments.parse().ok()?),
            _ => return None,
        })
    }
}

/// Splits a name such as `1a(2)` into its kind and its arguments.
fn split<'a>(setup: &Setup, name: &'a str) -> Option<(&'a str, &'a str)> {
    let parts = name.strip_suffix(')')?.split_once('(')?;
    is_paxos_commit(setup).then_some(parts)
}

fn is_paxos_commit(setup: &Setup) -> bool {
    setup.is_built_in() && !setup.acceptors().is_empty()
}

impl Votes {
    fn parse(arguments: &str) -> Option<Self> {
        let (ballot, values) = arguments.split_once(',')?;
        Some(Self { ballot: ballot.parse().ok()?, are_yes: values == " prepared" })
    }

    /// Returns the word for the values. A later leader proposes Abort in place of a vote that it
    /// cannot find.
    const fn word(self) -> &'static str {
        match (self.are_yes, self.ballot) {
            (true, _) => "YES",
            (false, 0) => "NO",
            (false, _) => "Abort",
        }
    }

    fn with_ballot(self, words: &str) -> String {
        match self.ballot {
            0 => words.into(),
            ballot => format!("{words}, ballot {ballot}"),
        }
    }
}

impl PaxosMessage {
    pub(super) fn label(self) -> String {
        match self {
            Self::Query(ballot) => format!("promise ballot {ballot}?"),
            Self::Promise(ballot) => format!("promised ballot {ballot}"),
            Self::Store(votes) => votes.with_ballot(&format!("store {}", votes.word())),
            Self::BeginAndStore => "BEGIN-COMMIT + store YES".into(),
            Self::Stored(votes) => votes.with_ballot("stored"),
            Self::Rejected(ballot) => format!("rejected: promised ballot {ballot}"),
        }
    }
}

/// Translates the name of a record.
pub(super) fn record_name(setup: &Setup, name: &str) -> Option<String> {
    // Every other protocol calls this record `prepare`.
    if name == "prepared" && is_paxos_commit(setup) {
        return Some("prepare".into());
    }

    Some(match split(setup, name)? {
        ("accepted", arguments) => {
            let votes = Votes::parse(arguments)?;
            votes.with_ballot(&format!("stored {}", votes.word()))
        }
        ("promised", ballot) => format!("promised ballot {ballot}"),
        ("ballot", ballot) => format!("ballot {ballot}"),
        _ => return None,
    })
}
