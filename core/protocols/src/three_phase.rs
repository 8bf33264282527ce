//! Three-phase commit: no process commits while another may still be uncertain.
//!
//! The rules cite sections of these sources:
//!
//! - **Sk81**: Skeen, "Nonblocking Commit Protocols", SIGMOD 1981, for the states and the theorem.
//! - **BHG**: Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database
//!   Systems", 1987, section 7.5, for the centralised protocol, its timeout actions and the
//!   termination rules TR1 to TR4.
//!
//! ```text
//! coordinator  INITIAL -> WAIT -> PRECOMMIT -> COMMIT -> END
//!                              -> ABORT     -> END
//! participant  INITIAL -> PREPARING -> READY -> PRECOMMITTED -> COMMITTED
//!                                   -> ABORTED (votes NO)
//! ```
//!
//! **Why it does not block.** The protocol adds the state PRECOMMITTED between READY, where an
//! abort is still possible, and COMMITTED. No process decides unilaterally in that state. After a
//! crash, the survivors can therefore use their own states to choose an outcome that no crashed
//! process has contradicted. They elect a new coordinator, which collects their states:
//!
//! - TR1: if any process has aborted or has not voted, abort.
//! - TR2: if any process has committed, commit.
//! - TR3: if all processes are in READY, abort.
//! - TR4: if any process is in PRECOMMITTED, move the others to that state, then commit.
//!
//! Each coordinator has a view number. The original coordinator, C, leads view 0, and the
//! participants take turns to lead later views. A participant that has answered one coordinator
//! ignores earlier ones (the *view rule*), and a recovered participant only asks for the decision
//! (*passive recovery*). Skeen's nonblocking theorem depends on both rules. C logs nothing until it
//! decides, so if it crashes before then, it restarts with no record of the transaction. If all
//! processes fail, none decides until all have recovered, and then their logs determine the
//! outcome.
//!
//! **Costs.** With N participants, and counting final ACKs, a commit takes 6N messages, 6 delays
//! and 3N+1 forced writes.
//!
//! **How it fails.** The protocol relies on distinguishing a crashed process from a silent one. A
//! partition, two lost messages or a slow network can produce two coordinators that decide
//! differently.

mod coordinator;
mod costs;
mod election;
mod info;
mod options;
mod participant;
mod sheet;
mod termination;

use alloc::{borrow::Cow, vec::Vec};

use coordinator::Coordinator;
pub use costs::leading_costs;
pub use info::role_states;
pub use options::{Config, unnamed_mistakes};
use participant::Participant;
pub use sheet::{Clause, wording};

use crate::{
    protocol::{
        Context, Decision, MessageInfo, Outbox, Phase, Process, ProcessId, ProcessSet, Protocol,
        ProtocolInfo, Purpose, RecordInfo, Setup, Timer, WorkOutcome, roles, timers,
    },
    vocabulary::commit::three_phase,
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
    /// The sender has recovered without a logged decision. The flag is set if its log holds a
    /// pre-commit.
    Undecided(bool),
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// A participant has prepared, and can commit or abort even after a crash.
    Prepared,
    /// All participants voted YES. The coordinator writes this record only under the simplified
    /// timeout rules.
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
        /// The coordinator waits for votes, or for the initiator's request to begin.
        Votes: "votes", 1;
        /// The coordinator waits for participants to acknowledge PRE-COMMIT or the decision.
        Acks: "acknowledgements", 1;
        /// A participant waits for the vote request.
        Request: "a request to vote", 1;
        /// A process waits for the decision. The timer is long enough for the leader to time out
        /// once first.
        Decision: "the decision", 2;
        /// The current leader waits for state reports or acknowledgements.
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
        Process::coordinator_and_participants(host, participants)
    }
}

/// Returns whether a restarted participant only asks for the decision.
pub fn recovers_passively(setup: &Setup) -> bool {
    !setup.config.get::<Config>().lets_recovered_vote()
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
            Self::PreCommit(_) => three_phase::PRE_COMMIT,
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
