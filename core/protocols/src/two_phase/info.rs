//! Metadata of two-phase commit: options, variants, mistakes and assumptions.

use super::{
    Wait,
    costs::costs,
    mistakes::Mistake,
    options::{Config, Presumption, Termination},
};
use crate::protocol::{
    Configuration, OutcomeStatus, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status,
    Variant, WorkOutcome, WorkOutcomeInfo, states,
};

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: "2pc",
    name: "Two-phase commit",
    about: "A coordinator asks every participant for a vote, and commits if all of them vote YES.",
    source: "Mohan, Lindsay, Obermarck, ACM TODS 11(4), 1986; Bernstein, Hadzilacos, Goodman, \
             1987, chapter 7; Gray, Lamport, ACM TODS 31(1), 2006",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered. Safety does not depend on timing. A decision is reached only if the coordinator is eventually up and reachable.",
    how_it_fails: "The protocol is always safe, but it can block, because a participant that has voted YES cannot \
        decide alone. If the coordinator is down and every reachable participant is also in doubt, the participant must hold its locks until the coordinator recovers.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "2pc", name: "2PC", set: &[] },
        Variant {
            id: "2pc-pa",
            name: "2PC, presumed abort",
            set: &[("presumption", Presumption::Abort as u8)],
        },
        Variant {
            id: "2pc-pc",
            name: "2PC, presumed commit",
            set: &[("presumption", Presumption::Commit as u8)],
        },
        Variant {
            id: "2pc-cooperative",
            name: "2PC, cooperative termination",
            set: &[("termination", Termination::Cooperative as u8)],
        },
        Variant {
            id: "2pc-unilateral",
            name: "2PC, abort alone (a mistake)",
            set: &[("mistake", Mistake::AbortsInDoubt.choice())],
        },
        Variant {
            id: "xa",
            name: "XA without a recovery scan",
            set: &[
                ("presumption", Presumption::Abort as u8),
                ("termination", Termination::Nobody as u8),
            ],
        },
        Variant {
            id: "xa-scan",
            name: "XA with a recovery scan",
            set: &[
                ("presumption", Presumption::Abort as u8),
                ("termination", Termination::Scan as u8),
            ],
        },
    ],
    small_search: &[],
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
        "DONE",
        "END",
        "UNKNOWN",
        "RESTARTING",
    ],
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &[
        WorkOutcomeInfo::VOTES[0],
        WorkOutcomeInfo::VOTES[1],
        WorkOutcomeInfo { outcome: WorkOutcome::ReadOnly, name: "READ" },
    ],
    script: None,
    participants: (1, 64),
    check: |options, _| Config::of(options).check(),
    describe: |options, described| Config::change(options, |config| config.describe(described)),
    costs,
};

pub(super) fn meaning(role: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "INITIAL" if role.leads() => StateMeaning::Expecting,
        "INITIAL" | "PREPARING" => StateMeaning::Working,
        "WAIT" => StateMeaning::CollectingVotes,
        "READY" if status.outcome_status == OutcomeStatus::InDoubt => StateMeaning::Prepared,
        // A database that has voted READ keeps no record, and decides nothing.
        "ABORTED" if status.outcome_status == OutcomeStatus::NotInvolved => StateMeaning::NoRecord,
        "UNKNOWN" => StateMeaning::NoRecord,
        "RESTARTING" => StateMeaning::Recovering,
        "DONE" | "END" => StateMeaning::Finished,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Coordinator => &["INITIAL", "WAIT", "COMMIT", "ABORT", "END", "UNKNOWN"],
        Role::Participant => {
            &["INITIAL", "PREPARING", "READY", "COMMITTED", "ABORTED", "DONE", "RESTARTING"]
        }
        _ => return None,
    })
}
