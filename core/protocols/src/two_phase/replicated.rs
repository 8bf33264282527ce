//! Two-phase commit over replicated groups, as in Spanner.
//!
//! The coordinator and each participant is a *group* of three replicas. The leader of a group runs
//! the rules of [two-phase commit](super) with presumed nothing, and this module adds only the
//! replication of its log and the election of its successors. The rules cite these sources:
//!
//! - **Spanner**: Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, for
//!   groups and their leaders (2.1), and for the records of a commit, which are written through
//!   Paxos (4.2.1).
//! - **Paxos**: Lamport, "Paxos Made Simple", 2001, for a value that a majority has chosen (2.2),
//!   and for a leader that runs phase 1 once for its whole log (3).
//! - **VR**: Liskov, Cowling, "Viewstamped Replication Revisited", 2012, for the choice of the
//!   newest log (4.2).
//! - **Raft**: Ongaro, "Consensus: Bridging Theory and Practice", 2014, for terms (3.3), one vote in
//!   each term (3.4), and the pre-vote (9.6).
//!
//! ```text
//! FOLLOWER -> CANDIDATE -> ELECTED -> the states of two-phase commit
//!    ^------------+-----------+-------------+   on hearing of a newer term
//! ```
//!
//! `leader.rs` runs the rules of two-phase commit and replicates their records. `replica.rs` has the
//! rules of followers and candidates. A log has at most two records, so messages carry it whole.
//!
//! A group's process in two-phase commit has the id of its first replica, which leads term 1. There
//! are no heartbeats, because a run must end: a follower checks on its leader only if there is a
//! reason to. The model has no leases, reads, clocks or changes of membership.
//!
//! **Costs.** Each of the 2N+1 forced records of a commit takes four more messages, two more message
//! delays, and three forced writes instead of one.
//!
//! **How it fails.** A group that lacks a connected majority is like a crashed process of two-phase
//! commit, and can block the others.

mod info;
mod leader;
mod message;
mod options;
mod replica;
mod sheet;

use alloc::{format, string::String, vec::Vec};

pub use info::{leading_costs, role_states};
pub use message::{Log, Message, Record, Replication};
pub use options::Config;
pub use replica::Replica;
pub use sheet::{Clause, wording};

use crate::protocol::{
    Context, Group, Hooks, Input, Machine, Outbox, Process, ProcessId, ProcessSet, Protocol,
    ProtocolInfo, Role, Status, tally::Tally, timers,
};

/// Two-phase commit over replicated groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Replicated;

timers! {
    /// The timers of the protocol. The first four are those of two-phase commit, in the same order.
    /// A wait that includes a round of replication is twice as long as there.
    pub enum Wait {
        /// The coordinator waits for votes.
        Votes: "votes", 2;
        /// The coordinator waits for acknowledgements.
        Acks: "acknowledgements", 2;
        /// A participant waits for the vote request.
        Request: "a request to vote", 1;
        /// A participant that voted YES waits for the decision.
        Decision: "the decision", 2;
        /// A leader waits for a follower to store its log.
        Copy: "a follower", 1;
        /// A follower with an unfinished log waits for news from its leader.
        News: "news from its leader", 8;
        /// A follower waits for the answer to its probe.
        Probe: "its leader", 1;
        /// A candidate waits for a pre-vote or a promise.
        Election: "an election", 1;
    }
}

type Cx<'a> = Context<'a, Replicated>;
type Out = Outbox<Replicated>;

/// The letters that tell the replicas of a group apart. Any two replicas are a majority, so one
/// answer completes a leader's or a candidate's round.
const LETTERS: [char; 3] = ['a', 'b', 'c'];

/// Returns the other replicas of the running process's group.
fn peers(cx: Cx<'_>) -> ProcessSet {
    cx.setup.replicas_of(cx.me).without(ProcessSet::one(cx.me))
}

/// Returns the processes of two-phase commit, one for each group.
fn members(participants: u8) -> Vec<Process> {
    Process::coordinator_and_participants(0, participants)
}

impl Machine for Replicated {
    type Config = Config;
    type Node = Replica;
    type Message = Message;
    type Record = Record;
    type Timer = Wait;

    fn boot(cx: Cx<'_>, log: &[Record], out: &mut Out) -> Replica {
        let mut replica = Replica::from_disk(cx, log);
        if !log.is_empty() {
            replica.restart(cx, out);
        }
        replica
    }

    fn step(cx: Cx<'_>, replica: &mut Replica, input: Input<Message, Wait>, out: &mut Out) {
        replica.rule(cx, input, out);
    }

    fn status(cx: Cx<'_>, replica: &Replica) -> Status {
        replica.status(cx)
    }

    fn awaits(cx: Cx<'_>, replica: &Replica, timer: Wait) -> ProcessSet {
        match timer {
            Wait::Copy | Wait::Election => peers(cx),
            Wait::News | Wait::Probe => ProcessSet::one(replica.leader),
            Wait::Votes | Wait::Acks | Wait::Request | Wait::Decision => {
                replica.leading().map_or(ProcessSet::EMPTY, |leader| leader.awaits(cx, timer))
            }
        }
    }

    fn forget_display(replica: &mut Replica) {
        replica.forget_display();
    }
}

impl Hooks for Replicated {
    /// Group g has the replicas g, N+1+2g and N+2+2g.
    fn groups(participants: u8) -> Vec<Group> {
        let group = |(first, member): (u8, Process)| {
            let second = participants + 1 + 2 * first;
            let replicas = [first, second, second + 1].map(ProcessId).into_iter().collect();
            Group { name: member.name, replicas }
        };
        (0..).zip(members(participants)).map(group).collect()
    }

    fn restart_empty(cx: Cx<'_>, replica: &mut Replica, out: &mut Out) {
        replica.restart(cx, out);
    }

    fn tally(cx: Cx<'_>, replica: &Replica, awaited: ProcessSet) -> Option<Tally> {
        replica.leading()?.tally(cx, awaited)
    }

    fn is_obsolete(replica: &Replica, message: &Message) -> bool {
        replica.is_obsolete(message)
    }
}

impl Protocol for Replicated {
    const INFO: ProtocolInfo = info::INFO;

    /// The first replicas come first, with the ids and the roles that their groups have in two-phase
    /// commit.
    fn processes(_config: &Config, participants: u8) -> Vec<Process> {
        let members = members(participants);
        let name =
            |member: &Process, letter: char| -> String { format!("{}{letter}", member.name) };

        let first = members.iter().map(|member| (name(member, LETTERS[0]), member.role));
        let others = members.iter().flat_map(|member| {
            LETTERS[1..].iter().map(move |letter| (name(member, *letter), Role::Replica))
        });
        let process =
            |(host, (name, role)): (u8, (String, Role))| Process { name: name.into(), role, host };
        (0..).zip(first.chain(others)).map(process).collect()
    }
}
