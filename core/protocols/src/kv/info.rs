//! Metadata of the key-value store: keys, options, variants, mistakes and assumptions.

use alloc::borrow::Cow;

use super::{
    TRANSACTIONS, Wait,
    keys::NAMES,
    options::{Config, Deadlock, Mistake},
};
use crate::protocol::{
    Costs, OutcomeStatus, ProtocolFamily, ProtocolInfo, Role, ScriptInfo, StateMeaning, Status,
    Variant, WorkOutcomeInfo, states,
};

pub(super) const STATES: Cow<'static, [Cow<'static, str>]> =
    states!["RUNNING", "ACTIVE", "WAIT", "READY", "COMMIT", "COMMITTED", "ABORTED"];

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: "kv",
    name: "Transactional key-value store",
    about: "Clients run transactions on sharded keys, using strict two-phase locking for isolation and two-phase \
        commit for atomicity.",
    source: "Bernstein, Hadzilacos, Goodman, 1987, chapters 3 and 7; Rosenkrantz, Stearns, Lewis, \
             ACM TODS 3(2), 1978; Mohan, Lindsay, Obermarck, ACM TODS 11(4), 1986",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered. Safety does not depend on timing. A transaction can finish only if its client and shards are up \
        and reachable.",
    how_it_fails: "The store is always serialisable, but it can block. A shard that has voted YES holds its locks \
        until it learns the decision, which delays other transactions that need those keys. Both ways of handling \
        deadlock can abort a transaction needlessly: wait-die aborts before a deadlock exists, and a timeout cannot \
        distinguish a deadlock from a slow lock holder. \
        Aborted transactions are not retried.",
    family: ProtocolFamily::Transactions,
    independent: |_| false,
    options: Config::TABLE,
    variants: &[
        Variant { id: "kv", name: "Key-value store, wait-die", set: &[] },
        Variant {
            id: "kv-timeout",
            name: "Key-value store, timeout",
            set: &[("deadlock", Deadlock::Timeout as u8)],
        },
        Variant {
            id: "kv-no-locks",
            name: "Key-value store without locks",
            set: &[("mistake", Mistake::NoLocks.choice())],
        },
    ],
    small_search: &[],
    timers: Wait::TABLE,
    states: STATES,
    interrupts: 0,
    meaning,
    mistakes: Mistake::CATALOGUE,
    outcomes: &WorkOutcomeInfo::VOTES,
    script: Some(ScriptInfo {
        about: "r(x) reads the key x, and w(x) writes it. Separate transactions with a new line or a semicolon.",
        verbs: &["r", "w"],
        objects: NAMES,
        default: "T1: r(x) w(x) w(y); T2: r(y) w(z)",
        transactions: TRANSACTIONS as usize,
        operations: 8,
    }),
    participants: (1, 8),
    check: |_, _| Ok(()),
    describe: |_, _| {},
    costs: |_| {
        Costs::without(
            "Published formulas cover only the commit, but this run also sends messages for reads and writes.",
        )
    },
};

fn meaning(_: Role, status: &Status) -> Option<StateMeaning> {
    Some(match &*status.state {
        "WAIT" => StateMeaning::CollectingVotes,
        "READY" if status.outcome_status == OutcomeStatus::InDoubt => StateMeaning::Prepared,
        _ => return None,
    })
}

/// Returns the states that a role can have under any options.
pub const fn role_states(role: Role) -> Option<&'static [&'static str]> {
    Some(match role {
        Role::Client => &["RUNNING", "WAIT", "COMMIT", "COMMITTED", "ABORTED"],
        Role::Participant => &["ACTIVE", "READY"],
        Role::TimestampService => &[],
        _ => return None,
    })
}
