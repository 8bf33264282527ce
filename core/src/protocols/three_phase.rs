//! Three-phase commit: no process commits while another may still be uncertain.
//!
//! The rules cite sections of these sources:
//!
//! - **Sk81**: Skeen, "Nonblocking Commit Protocols", SIGMOD 1981, for the states and the theorem.
//! - **BHG**: Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database Systems", 1987, section
//!   7.5, for the centralised protocol, its timeout actions and the termination rules TR1 to TR4.
//!
//! ```text
//! coordinator  INITIAL -> WAIT -> PRECOMMIT -> COMMIT -> END
//!                              -> ABORT     -> END
//! participant  INITIAL -> PREPARING -> READY -> PRECOMMITTED -> COMMITTED
//!                                   -> ABORTED (votes NO)
//! ```
//!
//! **Why it does not block.** Between READY, from which a process may still abort, and COMMITTED lies a state from
//! which no process aborts or commits unilaterally. The survivors of a crash can therefore infer from their own states
//! which decision the crashed processes cannot have made. They elect a new coordinator, which collects their states:
//!
//! - TR1: a process aborted, or never voted: abort.
//! - TR2: a process committed: commit.
//! - TR3: all are in READY: abort.
//! - TR4: a process is in PRECOMMITTED: bring the others there, then commit.
//!
//! Coordinators are numbered: 0 is C, followed by the participants in rotation. A participant that has answered one
//! coordinator ignores earlier ones (the *view rule*), and a recovered participant only asks for the decision (*passive
//! recovery*). The theorem needs both rules. C logs nothing before its decision, so after an earlier crash it answers
//! inquiries without knowledge of the transaction. If all processes fail, none decides until all have recovered, and
//! then their logs determine the outcome.
//!
//! **Costs.** With N participants and final ACKs: 6N messages, 6 delays and 3N+1 forced writes.
//!
//! **How it fails.** The protocol relies on distinguishing a crashed process from a silent one. A partition, two lost
//! messages or a slow network can produce two coordinators that decide differently.

mod coordinator;
mod costs;
mod election;
mod info;
mod options;
mod participant;
mod termination;

use alloc::{borrow::Cow, format, vec::Vec};

use coordinator::Coordinator;
pub use options::Config;
use participant::Participant;

use crate::protocol::{
    Context, Decision, MessageInfo, Outbox, Phase, Process, ProcessId, ProcessSet, Protocol,
    ProtocolInfo, Purpose, RecordInfo, Role, Timer, WorkOutcome, roles, timers,
};

/// Three-phase commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct ThreePhase;

/// The number of a coordinator: 0 is C, and each later one took over from an earlier one.
type View = u8;

/// The messages of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A request to prepare and vote.
    VoteRequest,
    /// A vote to commit.
    Yes,
    /// A vote to abort.
    No,
    /// Notice that every vote is YES, with the sender's view.
    PreCommit(View),
    /// An acknowledgement of the PRE-COMMIT in this view.
    Ack(View),
    /// The decision to commit.
    Commit,
    /// The decision to abort.
    Abort,
    /// Confirmation that the decision is logged.
    Done,
    /// An elected coordinator asks for a state.
    StateRequest(View),
    /// The sender is in READY.
    Uncertain(View),
    /// The sender is in PRECOMMITTED.
    PreCommitted(View),
    /// A request for the decision.
    Inquiry,
    /// The sender has recovered without a logged decision. The flag is set if its log holds a pre-commit.
    Undecided(bool),
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// Participant: is able to commit or abort, even after a crash.
    Prepared,
    /// Every vote is YES. The coordinator writes it only under simple timeouts.
    PreCommitted,
    /// The transaction committed.
    Commit,
    /// The transaction aborted.
    Abort,
    /// Coordinator: every participant has acknowledged.
    End,
}

timers! {
    /// The timers of the protocol.
    pub enum Wait {
        /// The coordinator: votes, or a request to begin.
        Votes: "votes", 1;
        /// The coordinator: acknowledgements, of PRE-COMMIT or of the decision.
        Acks: "acknowledgements", 1;
        /// A participant: the vote request.
        Request: "a request to vote", 1;
        /// A process in doubt: the decision. The leader may itself time out once before announcing it.
        Decision: "the decision", 2;
        /// An elected coordinator: states, or acknowledgements.
        Answers: "the others' answers", 1;
    }
}

roles! {
    ThreePhase {
        /// The state of the coordinator.
        Coordinator => Coordinator,
        /// The state of a participant.
        Participant => Participant,
    }
}

type Cx<'a> = Context<'a, ThreePhase>;
type Out = Outbox<ThreePhase>;

/// The coordinator is always the first process.
const COORDINATOR: ProcessId = ProcessId(0);
/// The initiator, if a participant initiates.
const INITIATOR: ProcessId = ProcessId(1);

impl Protocol for ThreePhase {
    const INFO: ProtocolInfo = info::INFO;

    fn processes(config: &Config, participants: u8) -> Vec<Process> {
        let host = if config.colocated { INITIATOR } else { COORDINATOR }.0;
        let coordinator = Process { name: "C".into(), role: Role::Coordinator, host };
        let participant = |place: u8| Process {
            name: format!("p{place}").into(),
            role: Role::Participant,
            host: place,
        };
        core::iter::once(coordinator).chain((1..=participants).map(participant)).collect()
    }
}

/// Returns every process but this one.
fn others(cx: Cx<'_>) -> ProcessSet {
    cx.setup.ids().collect::<ProcessSet>().without(ProcessSet::one(cx.me))
}

/// BHG 7.5: repeatedly asks every other process for the decision.
fn inquire(cx: Cx<'_>, timer: Timer<Wait>, out: &mut Out) {
    if timer.attempt == 0 {
        out.broadcast(others(cx), &Message::Inquiry);
    } else {
        out.repeat(others(cx), &Message::Inquiry);
    }
    out.arm(timer.again());
}

/// Returns the decision that a message carries, if any.
fn decision_of(message: &Message) -> Option<Decision> {
    match message {
        Message::Commit => Some(Decision::Commit),
        Message::Abort => Some(Decision::Abort),
        _ => None,
    }
}

fn telling(decision: Decision) -> Message {
    match decision {
        Decision::Commit => Message::Commit,
        Decision::Abort => Message::Abort,
    }
}

fn recording(decision: Decision) -> Record {
    match decision {
        Decision::Commit => Record::Commit,
        Decision::Abort => Record::Abort,
    }
}

impl MessageInfo for Message {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::VoteRequest => "VOTE-REQ",
            Self::Yes => "YES",
            Self::No => "NO",
            Self::PreCommit(_) => "PRE-COMMIT",
            Self::Ack(_) => "ACK",
            Self::Commit => "COMMIT",
            Self::Abort => "ABORT",
            Self::Done => "DONE",
            Self::StateRequest(_) => "STATE-REQ",
            Self::Uncertain(_) => "UNCERTAIN",
            Self::PreCommitted(_) => "PRE-COMMITTED",
            Self::Inquiry => "INQUIRY",
            Self::Undecided(_) => "UNDECIDED",
        })
    }

    fn phase(&self) -> Phase {
        match self {
            Self::VoteRequest | Self::Yes | Self::No => Phase::Voting,
            Self::PreCommit(_) | Self::Ack(_) => Phase::PreCommit,
            Self::Commit | Self::Abort => Phase::Decision,
            Self::Done => Phase::Acknowledgement,
            Self::StateRequest(_)
            | Self::Uncertain(_)
            | Self::PreCommitted(_)
            | Self::Inquiry
            | Self::Undecided(_) => Phase::Recovery,
        }
    }

    fn vote(&self) -> Option<WorkOutcome> {
        match self {
            Self::Yes => Some(WorkOutcome::Done),
            Self::No => Some(WorkOutcome::Refused),
            _ => None,
        }
    }
}

impl RecordInfo for Record {
    fn name(&self) -> Cow<'static, str> {
        Cow::Borrowed(match self {
            Self::Prepared => "prepare",
            Self::PreCommitted => "pre-commit",
            Self::Commit => "commit",
            Self::Abort => "abort",
            Self::End => "end",
        })
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Prepared => Purpose::Prepare,
            Self::PreCommitted => Purpose::PreCommit,
            Self::Commit | Self::Abort => Purpose::Decision,
            Self::End => Purpose::End,
        }
    }
}
