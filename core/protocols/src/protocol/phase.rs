//! The phases of messages and the purposes of log records, by which costs are counted.

/// The protocol phase that a message belongs to. Costs are reported per phase.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Phase {
    /// Asks that a transaction be committed.
    Request,
    /// Requests and casts votes.
    Voting,
    /// Announces the decision.
    Decision,
    /// Confirms that a decision was logged. Some conventions do not count this phase.
    Acknowledgement,
    /// Requests or reaches a decision after a failure.
    Recovery,
    /// Announces that all votes were YES, before any process commits (three-phase commit).
    PreCommit,
    /// Executes a saga step or a transaction's operation. Covers commands, replies and events.
    Forward,
    /// Undoes steps of a saga.
    Compensation,
    /// Confirms that an event need not be resent. Receipts belong to the transport, so no
    /// convention counts them.
    Receipt,
    /// Copies a record to the other replicas of a group.
    Replication,
}

impl Phase {
    /// Every phase, in the order of a run.
    pub const ALL: [Self; 10] = [
        Self::Request,
        Self::Voting,
        Self::Replication,
        Self::PreCommit,
        Self::Forward,
        Self::Compensation,
        Self::Decision,
        Self::Acknowledgement,
        Self::Recovery,
        Self::Receipt,
    ];

    /// Returns the display name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Request => "request",
            Self::Voting => "voting",
            Self::Decision => "decision",
            Self::Acknowledgement => "acknowledgement",
            Self::Recovery => "recovery",
            Self::PreCommit => "pre-commit",
            Self::Forward => "steps",
            Self::Compensation => "compensation",
            Self::Receipt => "receipts",
            Self::Replication => "replication",
        }
    }
}

/// The purpose of a log record, which determines whether a convention counts it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Purpose {
    /// Records the start of a transaction and its participants.
    Begin,
    /// Records that a participant is prepared to commit.
    Prepare,
    /// Records the outcome.
    Decision,
    /// Records that no process will ask for the outcome again.
    End,
    /// Records that every participant voted YES (three-phase commit).
    PreCommit,
    /// An acceptor's vote in an instance of consensus (Paxos).
    Accept,
    /// A promise to take no part in older rounds (Paxos ballots, elections).
    Promise,
    /// Records a local transaction in a saga or store, making its data visible to others.
    Effect,
    /// Records the progress of a saga, or events that have yet to be published.
    Progress,
    /// Records that an event was acknowledged. This is part of message delivery rather than of the
    /// protocol.
    Receipt,
}

impl Purpose {
    /// Returns the phase with which a write of this purpose is counted.
    pub const fn phase(self) -> Phase {
        match self {
            Self::Begin | Self::Prepare | Self::Accept => Phase::Voting,
            Self::Decision => Phase::Decision,
            Self::End => Phase::Acknowledgement,
            Self::PreCommit => Phase::PreCommit,
            Self::Promise => Phase::Recovery,
            Self::Effect | Self::Progress => Phase::Forward,
            Self::Receipt => Phase::Receipt,
        }
    }
}
