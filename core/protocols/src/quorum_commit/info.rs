//! Metadata of three-phase commit with quorums: options, variants and assumptions.

use super::{
    Wait,
    costs::costs,
    options::{Config, Rules},
};
use crate::{
    protocol::{
        OutcomeStatus, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status, Variant,
        WorkOutcomeInfo, states,
    },
    vocabulary::commit::three_phase,
};

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: three_phase::QUORUM_ID,
    name: "Quorum-based three-phase commit",
    about: "A variant of three-phase commit in which a decision needs a majority of all processes, including those that appear to be down.",
    source: "Skeen, 6th Berkeley Workshop, 1982; Keidar, Dolev, JCSS 57(3), 1998",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered, and the network may split. Safety does not depend on timing. A decision needs a majority of the processes to be up and connected.",
    how_it_fails: "The protocol is always safe, but a process that cannot reach a majority is blocked. After several \
        failures, Q3PC can block even a connected majority if one process is pre-committed and another is \
        pre-aborted. \
        E3PC does not block a connected majority unless the limit on elections is reached.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "3pc-quorum", name: "Q3PC, majorities", set: &[] },
        Variant { id: "e3pc", name: "E3PC, majorities", set: &[("rules", Rules::E3pc as u8)] },
    ],
    small_search: &[("elections", 1)],
    timers: Wait::TABLE,
    states: states![
        "INITIAL",
        "PREPARING",
        "WAIT",
        "W",
        three_phase::QUORUM_PRE_COMMITTED,
        three_phase::QUORUM_PRE_ABORTED,
        "COMMITTED",
        "ABORTED"
    ],
    interrupts: 0,
    meaning,
    mistakes: &[],
    outcomes: &WorkOutcomeInfo::VOTES,
    script: None,
    participants: (1, 64),
    check: |_, _| Ok(()),
    // Every cost convention that covers this protocol assumes a separate coordinator, so no option
    // needs to change.
    describe: |_, _| {},
    costs,
};

fn meaning(_: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "INITIAL" | "PREPARING" => StateMeaning::Working,
        "WAIT" => StateMeaning::CollectingVotes,
        "W" if status.outcome_status == OutcomeStatus::InDoubt => StateMeaning::Prepared,
        "PC" => StateMeaning::PreCommitted,
        "PA" => StateMeaning::PreAborted,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Coordinator => &["WAIT", "PC", "PA", "COMMITTED", "ABORTED"],
        Role::Participant => &["INITIAL", "PREPARING", "W", "PC", "PA", "COMMITTED", "ABORTED"],
        _ => return None,
    })
}
