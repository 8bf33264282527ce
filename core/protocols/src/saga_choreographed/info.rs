//! Metadata of choreographed sagas: options, variants, mistakes and assumptions.

use super::{
    Wait,
    costs::costs,
    options::{Config, Delivery, Failure, Mistake},
};
use crate::protocol::{
    Configuration, ProtocolFamily, ProtocolInfo, Role, StateMeaning, Status, Variant, WorkOutcome,
    WorkOutcomeInfo, states,
};

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: "saga-choreographed",
    name: "Saga, choreographed",
    about: "There is no central coordinator. Each service runs its step in response to the previous service's \
        event, and undoes that step if the next service fails.",
    source: "Garcia-Molina, Salem, SIGMOD 1987; Richardson, Microservices Patterns, 2018, chapters \
             3 and 4",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered. There are no timing assumptions. Compensations eventually succeed.",
    how_it_fails: "A choreographed saga has no isolation and stays half finished while a service is down. No process \
        tracks overall progress. If a service crashes, the previous service can time out and cancel the crashed \
        service's step, but the cancellation is not confirmed until the crashed service recovers.",
    family: ProtocolFamily::Saga,
    independent: |options| Config::of(options).failure == Failure::FannedOut,
    options: Config::TABLE,
    variants: &[
        Variant { id: "saga-choreographed", name: "Saga, choreographed", set: &[] },
        Variant {
            id: "saga-choreographed-bus",
            name: "Saga, choreographed, through a bus",
            set: &[("delivery", Delivery::Bus as u8)],
        },
        Variant {
            id: "saga-choreographed-fan-out",
            name: "Saga, choreographed, parallel compensation",
            set: &[("failure", Failure::FannedOut as u8)],
        },
    ],
    small_search: &[("retries", 1)],
    timers: Wait::TABLE,
    states: states![
        "OPEN",
        "WORKING",
        "DONE",
        "FAILED",
        "COMPENSATED",
        "TOMBSTONE",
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
    check: |_, _| Ok(()),
    describe: |_, _| {},
    costs,
};

fn meaning(_: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "TOMBSTONE" => StateMeaning::Cancelled,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Bus => &["OPEN", "COMPLETED", "ABORTED"],
        Role::Service => &["WORKING", "DONE", "FAILED", "COMPENSATED", "TOMBSTONE"],
        _ => return None,
    })
}
