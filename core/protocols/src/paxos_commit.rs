//! Paxos Commit and Faster Paxos Commit.
//!
//! **GL06**: Gray, Lamport, "Consensus on Transaction Commit", ACM TODS 31(1), 2006, sections 4 and
//! 5, and its TLA+ module `PaxosCommit`. The phases are named 1a, 1b, 2a and 2b, as in the paper.
//! The paper's resource managers (RMs) are called participants here. Rules are named after the
//! module's actions:
//!
//! | TLA+ action | Implemented in |
//! | --- | --- |
//! | `RMPrepare`, `RMChooseToAbort`, `RMRcvCommitMsg`, `RMRcvAbortMsg` | `participant.rs` |
//! | `Phase1a`, `Phase2a`, `Decide` | `leader.rs` |
//! | `Phase1b`, `Phase2b` | `acceptor.rs` |
//!
//! The module itself is `tla_models::PaxosCommit`, and
//! `tests/protocols/conformance/refinement.rs` tests every step of this protocol against it.
//!
//! Each RM's vote, `prepared` or `aborted`, is chosen by a separate consensus instance. The
//! transaction commits if and only if every instance chooses `prepared`. All instances share the
//! 2F+1 acceptors and the leaders. Ballot 0 of an instance belongs to its RM, which skips phase 1
//! and sends its vote directly to the acceptors in a phase 2a message. The leaders take turns to
//! own the higher ballots.
//!
//! ```text
//! participant  WORKING -> PREPARING -> PREPARED -> COMMITTED | ABORTED
//!                                   -> ABORTED (by itself)
//! acceptor     ACCEPTING, with mbal, bal and val of every instance
//! leader       INITIAL -> VOTING (ballot 0) ----------------------> COMMIT | ABORT
//!              STANDBY | SUPERSEDED -> PHASE 1 (ballot b) -> PHASE 2 -> COMMIT | ABORT
//! ```
//!
//! **Batching.** Once an acceptor has received every RM's vote, it answers for all instances with
//! one write and one message. A leader starts a ballot in all instances at once. If an instance has
//! already chosen a value, the leader proposes that value again. An acceptor therefore stores only
//! two ballot numbers for all instances: the highest seen (`mbal`) and the last accepted (`bal`).
//! It also stores each instance's accepted value, if any.
//!
//! **The normal case** uses F+1 acceptors. If a reply is missing or a participant asks for the
//! outcome, the leader starts a new ballot with all acceptors. It proposes `aborted` for any RM
//! whose vote reached no acceptor, so an unresponsive RM cannot block the others.
//!
//! **Leaders.** The paper can elect any acceptor's machine as the leader. The placement `replicated`
//! puts a leader on F+1 of them, which is the fewest that leaves one in every majority. The other
//! placements have two leaders for every F.
//!
//! **Costs.** Paxos Commit takes (N+1)(F+3)−4 messages, five delays and N+F+1 stable writes; Faster
//! Paxos Commit takes 2NF+3N−1 messages and four delays. With F = 0 these are the costs of
//! two-phase commit, with the single acceptor as the coordinator's log.
//!
//! **How it fails.** The protocol is always safe, but waits while no leader can reach F+1
//! acceptors. Competing leaders could interrupt each other forever, so a leader that sees a higher
//! ballot stops until it receives another inquiry.

mod acceptor;
mod costs;
mod info;
mod leader;
mod message;
mod options;
mod participant;
mod sheet;
mod values;

use alloc::{format, vec::Vec};

pub use acceptor::Acceptor;
pub use info::role_states;
pub use leader::{Leader, Leading};
pub use message::{Message, Record};
pub use options::Config;
pub use participant::{Participant, RmState};
use sheet::Clause;
pub use sheet::wording;
pub use values::{Accepted, Answers, Values};

use options::{Aborting, Machines};

use crate::protocol::{
    Context, Names, Outbox, Process, ProcessId, ProcessSet, Protocol, ProtocolInfo, Role, Setup,
    roles, timers,
};

/// Paxos Commit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PaxosCommit;

timers! {
    /// The timers of Paxos Commit.
    pub enum Wait {
        /// A leader waits for the initiator, or for the acceptors' replies in ballot 0.
        Votes: "the votes", 1;
        /// A leader waits for a majority of the acceptors to reply in its ballot.
        Majority: "a majority of the acceptors", 1;
        /// A participant waits for the request to prepare. This allows for a leader's timeout and
        /// two message rounds.
        Request: "a request to prepare", 3;
        /// A prepared participant waits for the outcome.
        Outcome: "the outcome", 3;
    }
}

roles! {
    PaxosCommit {
        /// The state of a leader.
        Coordinator => Leader,
        /// The state of a participant.
        Participant => Participant,
        /// The state of an acceptor.
        Acceptor => Acceptor,
    }
}

/// The initial leader, which is always the first process.
const LEADER: ProcessId = ProcessId(0);
/// The initiator, if a participant initiates.
const INITIATOR: ProcessId = ProcessId(1);

type Cx<'a> = Context<'a, PaxosCommit>;
type Out = Outbox<PaxosCommit>;

impl Protocol for PaxosCommit {
    const INFO: ProtocolInfo = info::INFO;

    /// Returns the leader, the participants, the acceptors and the standby leaders.
    fn processes(config: &Config, participants: u8) -> Vec<Process> {
        use Machines::{Colocated, Replicated, Separate, Shared};

        let Config { faults, machines, .. } = *config;
        let acceptors = 2 * faults + 1;
        let leaders = config.leaders();

        // A machine is identified by the id of its first process.
        let acceptor_host = |place: u8| match machines {
            Shared | Replicated if place == 1 => LEADER.0,
            Colocated if place <= faults + 1 => place,
            Shared | Colocated | Separate | Replicated => participants + place,
        };
        let leader_host = match machines {
            Colocated => INITIATOR.0,
            Shared | Separate | Replicated => LEADER.0,
        };
        let standby_host = |place: u8| match machines {
            Replicated => acceptor_host(place),
            Shared | Colocated | Separate => participants + acceptors + 1,
        };

        let participant = |place| (format!("p{place}"), Role::Participant, place);
        let acceptor = |place| (format!("a{place}"), Role::Acceptor, acceptor_host(place));
        let standby = |place| (format!("L{place}"), Role::Coordinator, standby_host(place));
        core::iter::once(("L".into(), Role::Coordinator, leader_host))
            .chain((1..=participants).map(participant))
            .chain((1..=acceptors).map(acceptor))
            .chain((2..=leaders).map(standby))
            .map(|(name, role, host)| Process { name: name.into(), role, host })
            .collect()
    }

    fn rename_message(message: &mut Message, names: &Names) {
        message.rename(names);
    }
}

/// Looks up the processes of a run by role.
impl Context<'_, PaxosCommit> {
    fn participants(self) -> ProcessSet {
        self.setup.with_role(Role::Participant)
    }

    fn acceptors(self) -> ProcessSet {
        self.setup.acceptors()
    }

    /// Returns the F+1 acceptors used in the normal case.
    fn used_acceptors(self) -> ProcessSet {
        self.acceptors().into_iter().take(self.majority()).collect()
    }

    /// Returns the acceptor that the leader may share a machine with.
    fn first_acceptor(self) -> ProcessId {
        ProcessId(self.setup.participants + 1)
    }

    /// Returns the size of a majority: F+1 of 2F+1.
    fn majority(self) -> usize {
        usize::from(self.config.faults) + 1
    }
}

/// Returns the leader of a ballot above 0: the leaders take turns. Ballot 0 of an instance is its
/// RM's.
fn owner(setup: &Setup, ballot: u8) -> ProcessId {
    let mut turns = core::iter::repeat(setup.with_role(Role::Coordinator)).flatten();
    turns.nth(ballot.saturating_sub(1).into()).expect("the turns never end")
}
