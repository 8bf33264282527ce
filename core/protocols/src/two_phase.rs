//! Two-phase commit with presumed nothing, presumed abort or presumed commit.
//!
//! The rules cite sections of these sources:
//!
//! - **R\***: Mohan, Lindsay, Obermarck, "Transaction Management in the R* Distributed Database
//!   Management System", ACM TODS 11(4), 1986, for the phases and records (2.1), restart and
//!   inquiries (2.2), presumed abort (3) and presumed commit (4).
//! - **BHG**: Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database
//!   Systems", 1987, section 7.4, for the timeout actions and cooperative termination.
//! - **GL06**: Gray, Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, section 3,
//!   for commits initiated by a participant, and for the actions of the paper's TLA+ module
//!   `TwoPhase`.
//! - **XA**: X/Open, "Distributed Transaction Processing: The XA Specification", 1991, for resource
//!   managers that never ask for the decision, for the error that they return for an unknown
//!   transaction, and for the recovery scan (3.6).
//!
//! ```text
//! coordinator  WAIT -> COMMIT | ABORT -> END             (INITIAL -> WAIT if a participant initiates)
//! participant  INITIAL -> PREPARING -> READY -> COMMITTED | ABORTED
//!                                   -> ABORTED (votes NO)   -> DONE (votes READ)
//! ```
//!
//! `coordinator.rs` and `participant.rs` each begin with a `match` that has one arm per rule.
//! `scan.rs` has the rules of XA's recovery scan, `mistakes.rs` overrides rules for the known
//! mistakes, and [`replicated`] runs the rules in groups of replicas. The actions of GL06's module correspond to
//! these methods:
//!
//! | `TwoPhase` | coordinator | participant |
//! | --- | --- | --- |
//! | `RMPrepare`, `RMChooseToAbort` | | `vote_yes`; `vote_no`, `abort` |
//! | `TMRcvPrepared` | `count` | |
//! | `TMCommit`, `TMAbort` | `commit`, `abort` | |
//! | `RMRcvCommitMsg`, `RMRcvAbortMsg` | | `commit`, `abort` |
//!
//! The module itself is `tla_models::TwoPhase`.
//! `tests/protocols/conformance/refinement.rs` checks that every step, in every schedule within a
//! fault budget, is one of these actions or a stuttering step. In that test, participants in doubt
//! ask only the coordinator, because cooperative termination and the scan have rules that the module
//! lacks.
//!
//! **Costs.** With N participants and a separate coordinator, a commit takes 4N messages, including
//! final ACKs, and 2N+1 forced writes. Presumed commit reduces this to 3N messages and N+2 forced
//! writes.
//!
//! **How it fails.** A participant in READY may not decide unilaterally. If the coordinator is
//! unreachable and every reachable process is also in doubt, the participant holds its locks and
//! waits for the coordinator. Two-phase commit is safe, but it can block.

mod coordinator;
mod costs;
mod info;
mod mistakes;
mod options;
mod participant;
pub mod replicated;
mod scan;
mod sheet;

use alloc::{borrow::Cow, vec::Vec};

use coordinator::Coordinator;
pub use costs::leading_costs;
pub use info::role_states;
pub use options::Config;
use participant::Participant;
pub use sheet::{Clause, wording};

use crate::protocol::{
    Context, Decision, Initiator, MessageInfo, Names, Outbox, Phase, Process, ProcessId,
    ProcessSet, Protocol, ProtocolInfo, Purpose, RecordInfo, Setup, WorkOutcome, roles, timers,
};

/// Two-phase commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TwoPhase;

/// The messages of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// The initiator asks the coordinator to begin (presumed commit only).
    Begin,
    /// A request to prepare and vote.
    VoteRequest,
    /// A vote to commit.
    Yes,
    /// A vote to abort.
    No,
    /// The vote of a participant that has only read, and need not know the outcome.
    Read,
    /// The decision to commit.
    Commit,
    /// The decision to abort.
    Abort,
    /// Confirmation that the decision is logged.
    Ack,
    /// A request for the decision.
    Inquiry,
    /// An error: the sender does not know the transaction, like XA's `XAER_NOTA`.
    Unknown,
    /// A request for the state of a participant's branch, like XA's `xa_recover`.
    Recover,
    /// The sender's branch is prepared.
    Prepared,
    /// The sender's branch may still prepare.
    Active,
    /// The sender's branch has ended.
    Finished,
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// Coordinator: a transaction began (optional, never forced).
    Start,
    /// The coordinator is about to request votes. Written only under presumed commit.
    Collecting,
    /// A participant has prepared, and can commit or abort even after a crash.
    Prepared,
    /// The transaction committed. The coordinator's record lists the participants that must
    /// acknowledge this.
    Commit(ProcessSet),
    /// The transaction aborted. The coordinator's record lists the participants that must
    /// acknowledge this.
    Abort(ProcessSet),
    /// Coordinator: every participant has acknowledged.
    End,
}

timers! {
    /// The timers of the protocol.
    pub enum Wait {
        /// The coordinator waits for votes, or for the initiator's request to begin.
        Votes: "votes", 1;
        /// The coordinator waits for acknowledgements.
        Acks: "acknowledgements", 1;
        /// A participant waits for the vote request.
        Request: "a request to vote", 1;
        /// A participant that voted YES waits for the decision.
        Decision: "the decision", 1;
        /// A restarted participant waits for its log recovery to finish.
        Recovery: "the end of its recovery", 1;
        /// The coordinator waits until its next recovery scan is due.
        Scan: "its next scan", 2;
    }
}

roles! {
    TwoPhase {
        /// The state of the coordinator.
        Coordinator => Coordinator,
        /// The state of a participant.
        Participant => Participant,
    }
}

type Cx<'a> = Context<'a, TwoPhase>;
type Out = Outbox<TwoPhase>;

/// The coordinator is always the first process.
const COORDINATOR: ProcessId = ProcessId(0);
/// The initiator, if a participant initiates.
const INITIATOR: ProcessId = ProcessId(1);

impl Protocol for TwoPhase {
    const INFO: ProtocolInfo = info::INFO;

    fn processes(config: &Config, participants: u8) -> Vec<Process> {
        let host = if config.colocated { INITIATOR } else { COORDINATOR }.0;
        Process::coordinator_and_participants(host, participants)
    }

    /// Returns `true` unless a participant initiates or shares the coordinator's machine.
    fn interchangeable(setup: &Setup) -> bool {
        let config = setup.config.get::<Config>();
        config.initiator == Initiator::Coordinator && !config.colocated
    }

    fn rename_record(record: &mut Record, names: &Names) {
        if let Record::Commit(to) | Record::Abort(to) = record {
            *to = names.of_all(*to);
        }
    }
}

impl Message {
    /// Returns the message that announces a decision.
    const fn telling(decision: Decision) -> Self {
        match decision {
            Decision::Commit => Self::Commit,
            Decision::Abort => Self::Abort,
        }
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Begin => "BEGIN",
            Self::VoteRequest => "VOTE-REQ",
            Self::Yes => "YES",
            Self::No => "NO",
            Self::Read => "READ",
            Self::Commit => "COMMIT",
            Self::Abort => "ABORT",
            Self::Ack => "ACK",
            Self::Inquiry => "INQUIRY",
            Self::Unknown => "UNKNOWN",
            Self::Recover => "RECOVER",
            Self::Prepared => "PREPARED",
            Self::Active => "ACTIVE",
            Self::Finished => "FINISHED",
        })
    }

    fn phase(&self) -> Phase {
        match self {
            Self::Begin => Phase::Request,
            Self::VoteRequest | Self::Yes | Self::No | Self::Read => Phase::Voting,
            Self::Commit | Self::Abort => Phase::Decision,
            Self::Ack => Phase::Acknowledgement,
            Self::Inquiry
            | Self::Unknown
            | Self::Recover
            | Self::Prepared
            | Self::Active
            | Self::Finished => Phase::Recovery,
        }
    }

    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::Yes => Some(WorkOutcome::Done),
            Self::No => Some(WorkOutcome::Refused),
            Self::Read => Some(WorkOutcome::ReadOnly),
            Self::Begin
            | Self::VoteRequest
            | Self::Commit
            | Self::Abort
            | Self::Ack
            | Self::Inquiry
            | Self::Unknown
            | Self::Recover
            | Self::Prepared
            | Self::Active
            | Self::Finished => None,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Start => "start",
            Self::Collecting => "collecting",
            Self::Prepared => "prepare",
            Self::Commit(_) => "commit",
            Self::Abort(_) => "abort",
            Self::End => "end",
        })
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Start | Self::Collecting => Purpose::Begin,
            Self::Prepared => Purpose::Prepare,
            Self::Commit(_) | Self::Abort(_) => Purpose::Decision,
            Self::End => Purpose::End,
        }
    }
}
