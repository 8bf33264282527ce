//! Metadata of three-phase commit: options, variants, mistakes and assumptions.

use super::{
    Wait,
    costs::costs,
    options::{Config, Mistake, Outdated, Recovered, Rule},
};
use crate::{
    protocol::{
        Configuration, OutcomeStatus, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status,
        Variant, WorkOutcomeInfo, states,
    },
    vocabulary::commit::three_phase,
};

/// The name of the fact by which a restarted participant shows that it takes no part.
pub(super) const ONLY_ASKS: &str = "recovered";

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: three_phase::ID,
    name: "Three-phase commit",
    about: "Before committing, the coordinator tells every participant that all votes were YES. If the coordinator then crashes, \
        the survivors can decide without it.",
    source: "Skeen, SIGMOD 1981; Bernstein, Hadzilacos, Goodman, 1987, chapter 7; Skeen, Stonebraker, \
             IEEE TSE 9(3), 1983",
    assumptions: "Processes may crash and restart from stable storage, but at least one never crashes. Messages are \
        assumed to arrive on time, so a silent process must have crashed. If a message is in fact lost or late, \
        processes may reach different \
        decisions.",
    how_it_fails: "The protocol avoids blocking by assuming that a silent process has crashed, which can be unsafe. \
        A partition, two lost messages or a slow process can leave two coordinators active at once. One may then \
        commit while the other aborts.",
    family: ProtocolFamily::AtomicCommit,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "3pc", name: "3PC, elected termination", set: &[] },
        Variant {
            id: "3pc-naive",
            name: "3PC, naive timeouts, decide alone (a mistake)",
            set: &[("rule", Rule::Naive as u8)],
        },
        Variant {
            id: "3pc-course",
            name: "3PC, simple timeouts",
            set: &[("rule", Rule::Course as u8)],
        },
        Variant {
            id: "3pc-course-abort",
            name: "3PC, simple timeouts with abort on restart (a mistake)",
            set: &[("rule", Rule::CourseAbort as u8)],
        },
        Variant {
            id: "3pc-recovered-vote",
            name: "3PC, join elections after a restart (a mistake)",
            set: &[("recovered", Recovered::TakesPart as u8)],
        },
        Variant {
            id: "3pc-no-view",
            name: "3PC, obey an old leader (a mistake)",
            set: &[("view-rule", Outdated::Accepted as u8)],
        },
    ],
    small_search: &[],
    timers: Wait::TABLE,
    states: states![
        "INITIAL",
        "PREPARING",
        "WAIT",
        "READY",
        three_phase::COORDINATOR_PRE_COMMITTED,
        three_phase::PRE_COMMITTED,
        "COMMIT",
        "ABORT",
        "COMMITTED",
        "ABORTED",
        "END",
        "UNKNOWN",
    ],
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &WorkOutcomeInfo::VOTES,
    script: None,
    participants: (1, 64),
    check: |options, _| Config::of(options).check(),
    describe: |options, described| Config::change(options, |config| config.describe(described)),
    costs,
};

fn meaning(role: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        _ if status.facts.iter().any(|fact| fact.name == ONLY_ASKS) => StateMeaning::Asking,
        "INITIAL" if role.leads() => StateMeaning::Expecting,
        "INITIAL" | "PREPARING" => StateMeaning::Working,
        "WAIT" => StateMeaning::CollectingVotes,
        "READY" if status.outcome_status == OutcomeStatus::InDoubt => StateMeaning::Prepared,
        "PRECOMMIT" | "PRECOMMITTED" => StateMeaning::PreCommitted,
        "UNKNOWN" => StateMeaning::NoRecord,
        "END" => StateMeaning::Finished,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Coordinator => &["INITIAL", "WAIT", "PRECOMMIT", "COMMIT", "ABORT", "END", "UNKNOWN"],
        Role::Participant => {
            &["INITIAL", "PREPARING", "READY", "PRECOMMITTED", "COMMITTED", "ABORTED"]
        }
        _ => return None,
    })
}
