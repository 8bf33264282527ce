//! Metadata of the multiversion store. It shares its scripts, timers and states with the locking
//! store.

use super::{
    super::info,
    options::{Config, Isolation, Mistake},
};
use crate::protocol::{Configuration, Level, ProtocolInfo, Variant};

const LOCKING: &ProtocolInfo = &info::INFO;

pub(super) const INFO: ProtocolInfo = ProtocolInfo {
    id: Level::ReadCommitted.variant(),
    name: "Multiversion key-value store",
    about: "Clients run transactions on sharded keys at read committed or snapshot isolation, and use two-phase \
        commit for atomicity.",
    source: "Berenson et al., SIGMOD 1995; Peng, Dabek, OSDI 2010; the PostgreSQL manual, Transaction Isolation",
    assumptions: "Processes crash and restart from stable storage; messages may be lost, repeated, delayed and \
        reordered. Safety does not depend on timing. A transaction can finish only if its client, its shards and \
        any timestamp service are up and reachable.",
    how_it_fails: "Read committed allows lost updates, read skew and write skew. \
        A snapshot for each shard prevents lost updates, but allows read skew across shards. One snapshot for \
        all shards still allows write skew. A shard that has voted YES holds its write locks until it learns the \
        decision, and a timeout cannot distinguish a deadlock from a slow lock holder. Aborted transactions are not \
        retried.",
    options: Config::TABLE,
    variants: &[
        Variant {
            id: Level::ReadCommitted.variant(),
            name: "Key-value store, read committed",
            set: &[],
        },
        Variant {
            id: Level::ShardSnapshot.variant(),
            name: "Key-value store, snapshot per shard",
            set: &[("isolation", Isolation::ShardSnapshot as u8)],
        },
        Variant {
            id: Level::Snapshot.variant(),
            name: "Key-value store, snapshot",
            set: &[("isolation", Isolation::Snapshot as u8)],
        },
    ],
    interrupts: LOCKING.interrupts,
    meaning: LOCKING.meaning,
    mistakes: Mistake::CATALOGUE,
    check: |options, _| Config::of(options).check(),
    timers: super::Wait::TABLE,
    states: info::STATES,
    family: LOCKING.family,
    independent: LOCKING.independent,
    small_search: &[],
    outcomes: LOCKING.outcomes,
    script: LOCKING.script,
    participants: LOCKING.participants,
    describe: LOCKING.describe,
    costs: LOCKING.costs,
};
