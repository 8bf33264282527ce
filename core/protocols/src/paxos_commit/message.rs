//! The messages and log records of Paxos Commit.

use alloc::{borrow::Cow, format};

use super::{Accepted, Values};
use crate::protocol::{Decision, MessageInfo, Names, Phase, Purpose, RecordInfo, WorkOutcome};

/// The messages of the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// The initiator has prepared, and asks the leader to request the other votes.
    BeginCommit,
    /// `BeginCommit`, combined with the initiator's 2a to the acceptor on the leader's machine.
    BeginCommitAnd2a,
    /// A request to prepare and vote.
    Prepare,
    /// A participant has aborted unilaterally (the abort shortcut).
    Aborted,
    /// A leader starts a new ballot in every instance.
    Phase1a {
        /// The ballot, above 0.
        ballot: u8,
    },
    /// An acceptor promises to take part in no lower ballot.
    Phase1b {
        /// The ballot.
        ballot: u8,
        /// The last accepted ballot and values.
        accepted: Accepted,
    },
    /// The leader of a ballot proposes values. In ballot 0, an RM proposes its own vote.
    Phase2a(Accepted),
    /// An acceptor has accepted.
    Phase2b(Accepted),
    /// An acceptor rejects a request because it has seen a higher ballot.
    Rejected {
        /// The highest ballot that the acceptor has seen.
        mbal: u8,
    },
    /// Every instance has chosen `prepared`.
    Commit,
    /// Some instance has chosen `aborted`, or can choose nothing else.
    Abort,
    /// A request for the outcome.
    Inquiry,
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// A participant has prepared, and can commit or abort even after a crash.
    Prepared,
    /// A participant has learned the outcome.
    Outcome(Decision),
    /// An acceptor has accepted these values, which also rules out any lower ballot.
    Accepted(Accepted),
    /// An acceptor has promised to reject ballots below this one (`mbal`).
    Promised(u8),
    /// A leader has used this ballot number, and must not reuse it.
    Ballot(u8),
}

impl Message {
    pub(super) const fn announcing(decision: Decision) -> Self {
        match decision {
            Decision::Commit => Self::Commit,
            Decision::Abort => Self::Abort,
        }
    }

    /// Renames the participants whose votes the message carries.
    pub(super) fn rename(&mut self, names: &Names) {
        if let Self::Phase1b { accepted, .. } | Self::Phase2a(accepted) | Self::Phase2b(accepted) =
            self
        {
            let Values { prepared, aborted } = &mut accepted.values;
            *prepared = names.of_all(*prepared);
            *aborted = names.of_all(*aborted);
        }
    }

    pub(super) const fn vote_2a(values: Values) -> Self {
        Self::Phase2a(Accepted { ballot: 0, values })
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::BeginCommit => "BEGIN-COMMIT",
            Self::BeginCommitAnd2a => "BEGIN-COMMIT with 2a(0, prepared)",
            Self::Prepare => "PREPARE",
            Self::Aborted => "ABORTED",
            Self::Phase1a { ballot } => return format!("1a({ballot})").into(),
            Self::Phase1b { ballot, .. } => return format!("1b({ballot})").into(),
            Self::Phase2a(it) => return format!("2a({}, {})", it.ballot, it.values.word()).into(),
            Self::Phase2b(it) => return format!("2b({}, {})", it.ballot, it.values.word()).into(),
            Self::Rejected { mbal } => return format!("REJECTED({mbal})").into(),
            Self::Commit => "COMMIT",
            Self::Abort => "ABORT",
            Self::Inquiry => "INQUIRY",
        })
    }

    fn phase(&self) -> Phase {
        match self {
            Self::BeginCommit | Self::BeginCommitAnd2a => Phase::Request,
            Self::Prepare | Self::Aborted => Phase::Voting,
            Self::Phase2a(accepted) | Self::Phase2b(accepted) if accepted.ballot == 0 => {
                Phase::Voting
            }
            Self::Commit | Self::Abort => Phase::Decision,
            Self::Phase1a { .. }
            | Self::Phase1b { .. }
            | Self::Phase2a(_)
            | Self::Phase2b(_)
            | Self::Rejected { .. }
            | Self::Inquiry => Phase::Recovery,
        }
    }

    /// Returns the vote, if any. Only an RM votes, in ballot 0.
    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::BeginCommitAnd2a => Some(WorkOutcome::Done),
            Self::Aborted => Some(WorkOutcome::Refused),
            Self::Phase2a(proposed)
                if proposed.ballot == 0 && proposed.values.aborted.is_empty() =>
            {
                Some(WorkOutcome::Done)
            }
            Self::Phase2a(proposed) if proposed.ballot == 0 => Some(WorkOutcome::Refused),
            _ => None,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Prepared => "prepared",
            Self::Outcome(decision) => decision.name(),
            Self::Accepted(accepted) => {
                return format!("accepted({}, {})", accepted.ballot, accepted.values.word()).into();
            }
            Self::Promised(ballot) => return format!("promised({ballot})").into(),
            Self::Ballot(ballot) => return format!("ballot({ballot})").into(),
        })
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Prepared => Purpose::Prepare,
            Self::Outcome(_) => Purpose::Decision,
            Self::Accepted(_) => Purpose::Accept,
            Self::Promised(_) | Self::Ballot(_) => Purpose::Promise,
        }
    }

    fn supersedes(&self, earlier: &Self) -> bool {
        matches!(
            (self, earlier),
            (Self::Accepted(_), Self::Accepted(_) | Self::Promised(_))
                | (Self::Promised(_), Self::Promised(_))
                | (Self::Ballot(_), Self::Ballot(_))
                | (Self::Outcome(_), Self::Prepared | Self::Outcome(_))
        )
    }
}
