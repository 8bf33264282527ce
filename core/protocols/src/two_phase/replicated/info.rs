//! Metadata of replicated two-phase commit, and its failure-free costs.

use alloc::format;

use super::{
    Config, Wait,
    options::{Mistake, TERMS},
};
use crate::{
    protocol::{
        Case, Configuration, Convention, Costs, Formula, ProtocolFamily, ProtocolInfo, Role,
        StateMeaning, Status, Variant, WorkOutcomeInfo, states,
    },
    two_phase,
    vocabulary::replication::{CANDIDATE, ELECTED, FOLLOWER, ID},
};

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: ID,
    name: "Replicated two-phase commit",
    about: "Two-phase commit between groups of three replicas, each of which elects a new leader if its own fails.",
    source: "Corbett et al., Spanner, OSDI 2012; Lamport, Paxos Made Simple, 2001; Liskov, Cowling, \
             Viewstamped Replication Revisited, 2012; Ongaro, Consensus: Bridging Theory and Practice, 2014",
    assumptions: "Replicas crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered. Safety does not depend on timing. A decision is reached if every group has a majority that is up, and \
        these majorities can reach each other.",
    how_it_fails: "The protocol is always safe. The crash of a leader costs an election, and aborts the transaction \
        if that leader's work was not yet replicated. A group that loses two of its three replicas is like a crashed \
        process of two-phase commit: participants in doubt keep their locks until a second replica returns.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[Variant { id: ID, name: "Replicated 2PC (Spanner)", set: &[] }],
    small_search: &[(TERMS.id, 2)],
    timers: Wait::TABLE,
    states: states![
        "INITIAL",
        "PREPARING",
        "WAIT",
        "READY",
        "COMMIT",
        "ABORT",
        "COMMITTED",
        "ABORTED",
        "END",
        "UNKNOWN",
        FOLLOWER,
        CANDIDATE,
        ELECTED,
    ],
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &WorkOutcomeInfo::VOTES,
    script: None,
    // A search has room for 30 processes.
    participants: (1, 8),
    check: |_, _| Ok(()),
    describe: |_, _| {},
    costs,
};

/// Only a participant is ever `INITIAL` here, and that is the one state whose meaning depends on the
/// role.
fn meaning(_role: Role, status: &Status) -> Option<StateMeaning> {
    two_phase::info::meaning(Role::Participant, status)
}

/// Returns the states that a role can have. A first replica has the role of its group, and only it
/// does local work or collects votes.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Coordinator => {
            &["WAIT", "COMMIT", "ABORT", "END", "UNKNOWN", FOLLOWER, CANDIDATE, ELECTED]
        }
        Role::Participant => {
            &["INITIAL", "PREPARING", "READY", "COMMITTED", "ABORTED", FOLLOWER, CANDIDATE, ELECTED]
        }
        Role::Replica => &[
            "READY",
            "COMMIT",
            "ABORT",
            "COMMITTED",
            "ABORTED",
            "END",
            "UNKNOWN",
            FOLLOWER,
            CANDIDATE,
            ELECTED,
        ],
        _ => return None,
    })
}

/// Derives the costs of a commit from those of two-phase commit. Each forced record adds two STORE
/// and two STORED messages, two message delays, and two forced writes.
fn costs(case: &Case) -> Costs {
    let n = case.participants;
    if Config::of(&case.options).mistake.is_some() || case.no_votes > 0 {
        return Costs::without("There are formulas only for a commit under the correct rules.");
    }

    let forced_writes = Some(Formula::new("6N+3", format!("6·{n}+3"), 6 * n + 3));
    match case.convention {
        Convention::RStar => Costs {
            messages: Some(Formula::new("12N+4", format!("12·{n}+4"), 12 * n + 4)),
            delays: Some(Formula::new("10", "10".into(), 10)),
            forced_writes,
            ..Costs::default()
        },
        Convention::Bernstein => Costs { forced_writes, ..up_to_outcome(n) },
        // No participant initiates here, so only the way of counting is that of Gray and Lamport.
        Convention::GrayLamport => up_to_outcome(n),
    }
}

/// Returns the costs of a commit without the acknowledgements, and without the participants' records
/// of the outcome.
pub fn leading_costs(case: &Case) -> Costs {
    let whole = costs(case);
    if whole.messages.is_some() { up_to_outcome(case.participants) } else { whole }
}

fn up_to_outcome(n: u32) -> Costs {
    Costs {
        messages: Some(Formula::new("7N+4", format!("7·{n}+4"), 7 * n + 4)),
        delays: Some(Formula::constant(7)),
        forced_writes: Some(Formula::new("3N+3", format!("3·{n}+3"), 3 * n + 3)),
        ..Costs::default()
    }
}
