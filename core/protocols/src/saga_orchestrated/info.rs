//! The description, variants and assumptions of orchestrated sagas.

use super::{
    Wait,
    costs::costs,
    options::{Business, Config, Mistake},
};
use crate::protocol::{
    Configuration, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status, Variant, WorkOutcome,
    WorkOutcomeInfo, states,
};

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: "saga-orchestrated",
    name: "Saga, orchestrated",
    about: "An orchestrator asks each service in turn to run a local transaction. If a step \
            fails, the orchestrator compensates the completed steps in reverse order.",
    source: "Garcia-Molina, Salem, SIGMOD 1987; Richardson, Microservices Patterns, 2018, chapter 4",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, \
                  repeated, delayed and reordered. There are no timing assumptions. Each \
                  compensation eventually succeeds or is escalated to an operator.",
    how_it_fails: "There is no isolation: each step is visible immediately, so others can \
                   read data that is later undone. Locks are held only during a local transaction, so processes never block, but the saga stays half done while the \
                   orchestrator or a service is down.",
    family: ProtocolFamily::Saga,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "saga-orchestrated", name: "Saga, orchestrated", set: &[] },
        Variant {
            id: "checkout",
            name: "Checkout as a saga",
            set: &[("business", Business::Checkout as u8)],
        },
        Variant {
            id: "checkout-no-lock",
            name: "Checkout with two customers, take no semantic lock (a mistake)",
            set: &[
                ("business", Business::Checkout as u8),
                ("sagas", 2),
                ("mistake", Mistake::NoSemanticLock.choice()),
            ],
        },
    ],
    small_search: &[("retries", 1)],
    timers: Wait::TABLE,
    states: states![
        "PENDING",
        "WORKING",
        "EXECUTING",
        "DONE",
        "REFUSED",
        "COMPENSATING",
        "COMPENSATED",
        "TOMBSTONE",
        "DEAD LETTER",
        "COMPLETED",
        "ABORTED",
    ],
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &[
        WorkOutcomeInfo { outcome: WorkOutcome::Done, name: "succeeds" },
        WorkOutcomeInfo { outcome: WorkOutcome::Refused, name: "refuses" },
        WorkOutcomeInfo { outcome: WorkOutcome::Failed, name: "always fails" },
    ],
    script: None,
    participants: (1, 64),
    check: |options, participants| Config::of(options).check(participants),
    describe: |_, _| {},
    costs,
};

fn meaning(_: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "TOMBSTONE" => StateMeaning::Cancelled,
        "DEAD LETTER" => StateMeaning::Parked,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Orchestrator => {
            &["PENDING", "EXECUTING", "COMPENSATING", "DEAD LETTER", "COMPLETED", "ABORTED"]
        }
        Role::Service => &["WORKING", "DONE", "REFUSED", "COMPENSATED", "TOMBSTONE"],
        _ => return None,
    })
}
