//! Three-phase commit with quorums: Skeen's Q3PC, and Keidar and Dolev's E3PC.
//!
//! - **Sk82**: Skeen, "A Quorum-Based Commit Protocol", 6th Berkeley Workshop, 1982.
//! - **KD98**: Keidar, Dolev, "Increasing the Resilience of Distributed and Replicated Database
//!   Systems", JCSS 57(3), 1998.
//!
//! ```text
//! coordinator                     WAIT -> PC -> COMMITTED
//! participant  INITIAL -> PREPARING -> W -> PC -> COMMITTED
//!                                   -> W -> PA -> ABORTED
//!                                   -> ABORTED (votes NO)
//! ```
//!
//! Every site, including the coordinator, has one vote, and a majority is a quorum. A commit
//! requires a quorum in PC (pre-committed), and an abort after the voting requires a quorum in PA
//! (pre-aborted). Any two quorums intersect, so only one outcome is possible.
//!
//! When a site times out, it moves to the next election. Elections are numbered, and the sites take
//! turns to lead them. Once a site has replied in an election, it ignores messages from earlier
//! ones. A silent site is not assumed to have crashed; it is simply not counted.
//!
//! The protocols differ in how an elected coordinator acts on the reported states:
//!
//! - **Q3PC** (Sk82): a site never switches between PC and PA. If some site is in PC and a quorum
//!   is in PC or W, the coordinator sends PRE-COMMIT to those in W. Otherwise, if a quorum is in PA
//!   or W, it sends PRE-ABORT. Otherwise it waits.
//! - **E3PC** (KD98): every PRE-COMMIT and PRE-ABORT carries its election number, the *attempt*. If
//!   all sites that know of the latest attempt are in PC, the coordinator sends PRE-COMMIT to all,
//!   and otherwise PRE-ABORT. A site may switch between PC and PA.
//!
//! E3PC adds the following variables to each site's log and to the leader's poll of the sites:
//!
//! | Name in KD98 | Implementation |
//! | --- | --- |
//! | `Last_Elected` | [`Record::Elected`], `Site::last_elected` |
//! | `Last_Attempt` | the election in [`Record::Leaning`], `Stand::attempt` |
//! | `Max_Elected` | the site's current election number; a new election gets a higher number than any the site has seen |
//! | `Max_Attempt` | `Poll::attempt` |
//! | `Is_Max_Attempt_Committable` | `Poll::keidar_dolev` |
//!
//! **Costs.** Like three-phase commit, both take 6N messages and 6 delays for N participants,
//! including final ACKs.
//!
//! **How it fails.** Both protocols are always safe, and block any site that is not connected to a
//! quorum. Q3PC can also block a connected quorum, such as one site in PC and one in PA. E3PC never
//! blocks a connected quorum unless it runs out of elections, which this implementation limits with
//! an option.

mod costs;
mod info;
mod leader;
mod options;
mod poll;
mod sheet;
mod site;

use alloc::{borrow::Cow, vec::Vec};

pub use costs::leading_costs;
pub use info::role_states;
pub use options::Config;
use sheet::Clause;
pub use sheet::wording;
pub use site::Site;

use crate::{
    protocol::{
        Context, Decision, MessageInfo, Outbox, Phase, Process, ProcessId, ProcessSet, Protocol,
        ProtocolInfo, Purpose, RecordInfo, WorkOutcome, roles, timers,
    },
    vocabulary::commit::three_phase,
};

/// Three-phase commit with quorums.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct QuorumCommit;

/// An election number. Election 1 belongs to the original coordinator, which is not elected.
pub type Election = u8;

/// A tentative outcome that a site adopts before the decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Lean {
    /// Pre-committed (PC). The site can now abort only if a quorum of sites is pre-aborted.
    Commit,
    /// Pre-aborted (PA). The site can now commit only if a quorum of sites is pre-committed.
    Abort,
}

/// The state of a site that has voted YES and not decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Stand {
    /// The tentative outcome, or `None` in state W.
    lean: Option<Lean>,
    /// E3PC: the election in which `lean` was adopted (`Last_Attempt`), or 0.
    attempt: Election,
}

/// The messages of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// A request to prepare and vote.
    VoteRequest,
    /// A vote to commit.
    Yes,
    /// A vote to abort.
    No,
    /// A PRE-COMMIT or PRE-ABORT request, with its election number.
    Prepare(Lean, Election),
    /// An acknowledgement of PRE-COMMIT or PRE-ABORT. It specifies which, because a Q3PC leader
    /// does not log elections and may reuse an election number for the opposite outcome after a
    /// crash.
    Ack(Lean, Election),
    /// The decision to commit.
    Commit,
    /// The decision to abort.
    Abort,
    /// Confirmation that the decision is logged.
    Done,
    /// An elected coordinator's request for a site's state.
    StateRequest(Election),
    /// The sender's state and current election number.
    State(Stand, Election),
    /// A request for the decision.
    Inquiry,
}

/// The log records of the protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Record {
    /// A participant has prepared, and can commit or abort even after a crash.
    Prepared,
    /// The site pre-committed or pre-aborted in this election.
    Leaning(Lean, Election),
    /// The site joined this election and ignores earlier ones (`Last_Elected`). Used only by E3PC.
    Elected(Election),
    /// The transaction committed.
    Commit,
    /// The transaction aborted.
    Abort,
}

timers! {
    /// The timers of the protocol.
    pub enum Wait {
        /// The coordinator waits for votes.
        Votes: "votes", 1;
        /// A participant waits for the vote request.
        Request: "a request to vote", 1;
        /// The current leader waits for state reports or acknowledgements.
        Answers: "the others' answers", 1;
        /// A process waits for the decision. The timer is long enough for the leader to time out
        /// once first.
        Decision: "the decision", 2;
    }
}

roles! {
    QuorumCommit {
        /// The state of the coordinator or a participant, either of which may lead.
        Coordinator | Participant => Site,
    }
}

type Cx<'a> = Context<'a, QuorumCommit>;
type Out = Outbox<QuorumCommit>;

/// The coordinator is always the first site.
const COORDINATOR: ProcessId = ProcessId(0);

impl Protocol for QuorumCommit {
    const INFO: ProtocolInfo = info::INFO;

    fn processes(_config: &Config, participants: u8) -> Vec<Process> {
        Process::coordinator_and_participants(0, participants)
    }
}

fn sites(cx: Cx<'_>) -> u8 {
    cx.setup.participants + 1
}

/// Returns whether `count` sites are a majority, the quorum both to commit (Sk82's VC) and to abort
/// (VA).
fn is_quorum(cx: Cx<'_>, count: u32) -> bool {
    2 * count > u32::from(sites(cx))
}

fn others(cx: Cx<'_>) -> ProcessSet {
    cx.setup.ids().collect::<ProcessSet>().without(ProcessSet::one(cx.me))
}

/// Returns the site that is elected in this election.
fn owner(cx: Cx<'_>, election: Election) -> ProcessId {
    ProcessId((election - 1) % sites(cx))
}

/// Returns the election after this one.
fn next_election(cx: Cx<'_>, election: Election) -> Option<Election> {
    (election < last_election(cx)).then_some(election + 1)
}

/// Returns the last allowed election. The limit keeps the state space finite.
fn last_election(cx: Cx<'_>) -> Election {
    sites(cx) + cx.config.elections - 1
}

impl Lean {
    const fn decision(self) -> Decision {
        match self {
            Self::Commit => Decision::Commit,
            Self::Abort => Decision::Abort,
        }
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
            Self::Prepare(Lean::Commit, _) => three_phase::PRE_COMMIT,
            Self::Prepare(Lean::Abort, _) => "PRE-ABORT",
            Self::Ack(..) => "ACK",
            Self::Commit => "COMMIT",
            Self::Abort => "ABORT",
            Self::Done => "DONE",
            Self::StateRequest(_) => "STATE-REQ",
            Self::State(Stand { lean: None, .. }, _) => "STATE W",
            Self::State(Stand { lean: Some(Lean::Commit), .. }, _) => "STATE PC",
            Self::State(Stand { lean: Some(Lean::Abort), .. }, _) => "STATE PA",
            Self::Inquiry => "INQUIRY",
        })
    }

    fn phase(&self) -> Phase {
        match self {
            Self::VoteRequest | Self::Yes | Self::No => Phase::Voting,
            Self::Prepare(..) | Self::Ack(..) => Phase::PreCommit,
            Self::Commit | Self::Abort => Phase::Decision,
            Self::Done => Phase::Acknowledgement,
            Self::StateRequest(_) | Self::State(..) | Self::Inquiry => Phase::Recovery,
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
            Self::Leaning(Lean::Commit, _) => "pre-commit",
            Self::Leaning(Lean::Abort, _) => "pre-abort",
            Self::Elected(_) => "last-elected",
            Self::Commit => "commit",
            Self::Abort => "abort",
        })
    }

    fn purpose(&self) -> Purpose {
        match self {
            Self::Prepared => Purpose::Prepare,
            Self::Leaning(..) => Purpose::PreCommit,
            Self::Elected(_) => Purpose::Promise,
            Self::Commit | Self::Abort => Purpose::Decision,
        }
    }

    fn supersedes(&self, earlier: &Self) -> bool {
        match (self, earlier) {
            (Self::Commit | Self::Abort, _) | (Self::Leaning(..), Self::Prepared) => true,
            (Self::Leaning(_, now), Self::Leaning(_, before) | Self::Elected(before))
            | (Self::Elected(now), Self::Elected(before)) => now >= before,
            _ => false,
        }
    }
}
