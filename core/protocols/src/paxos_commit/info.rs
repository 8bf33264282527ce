//! The description, variants and assumptions of Paxos Commit.

use super::{
    Wait,
    costs::costs,
    options::{Config, Learners, Machines, Mistake},
};
use crate::{
    protocol::{
        Configuration, Initiator, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status,
        Variant, WorkOutcomeInfo, states,
    },
    vocabulary::paxos::leading,
};

const FASTER: (&str, u8) = ("learners", Learners::Participants as u8);
const LEADER_STARTS: (&str, u8) = ("initiator", Initiator::Coordinator as u8);
const REPLICATED: (&str, u8) = ("machines", Machines::Replicated as u8);

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: "paxos-commit",
    name: "Paxos Commit",
    about: "A group of 2F+1 acceptors reaches consensus on each participant's vote, so the \
            outcome does not depend on any single process staying up.",
    source: "Gray, Lamport, \"Consensus on Transaction Commit\", ACM TODS 31(1), 2006",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, \
                  repeated, delayed and reordered. Safety does not depend on timing. A decision needs F+1 of the 2F+1 acceptors to be up and connected to a leader.",
    how_it_fails: "Paxos Commit is always safe, but it stalls while no leader can reach F+1 \
                   acceptors. A participant that is cut off from every leader waits for the \
                   network to heal. Without timing assumptions, two leaders can also preempt each other's ballots forever.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "paxos-commit", name: "Paxos Commit", set: &[] },
        Variant { id: "faster-paxos-commit", name: "Faster Paxos Commit", set: &[FASTER] },
        // These follow the same rules on other machines, so they have the same names.
        Variant {
            id: "paxos-commit-replicated",
            name: "Paxos Commit",
            set: &[LEADER_STARTS, REPLICATED],
        },
        Variant {
            id: "faster-paxos-commit-replicated",
            name: "Faster Paxos Commit",
            set: &[FASTER, LEADER_STARTS, REPLICATED],
        },
    ],
    small_search: &[("rounds", 1)],
    timers: Wait::TABLE,
    states: states![
        leading::INITIAL,
        "WORKING",
        "PREPARING",
        "PREPARED",
        leading::VOTING,
        "ACCEPTING",
        "STANDBY",
        leading::PHASE_1,
        leading::PHASE_2,
        leading::SUPERSEDED,
        "COMMIT",
        "ABORT",
        "COMMITTED",
        "ABORTED",
    ],
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &WorkOutcomeInfo::VOTES,
    script: None,
    participants: (1, 64),
    check: |options, participants| Config::of(options).check(participants),
    describe: |options, described| Config::change(options, |config| config.describe(described)),
    costs,
};

fn meaning(_: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "INITIAL" => StateMeaning::Expecting,
        "PREPARING" => StateMeaning::Working,
        "PREPARED" => StateMeaning::Prepared,
        "VOTING" => StateMeaning::CollectingVotes,
        "STANDBY" | "SUPERSEDED" => StateMeaning::Idle,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Coordinator => {
            &["STANDBY", "INITIAL", "VOTING", "PHASE 1", "PHASE 2", "SUPERSEDED", "COMMIT", "ABORT"]
        }
        Role::Participant => &["WORKING", "PREPARING", "PREPARED", "COMMITTED", "ABORTED"],
        Role::Acceptor => &["ACCEPTING"],
        _ => return None,
    })
}
