//! The searches of a user's store, and their scripts.

use alloc::vec::Vec;

use super::{Budget, CRASH, NONE, REPEATS, Row, Size, TWO_CRASHES, VOTES, costly, row};

/// The default script never has two writers of one key.
const SAME_KEYS: &str = "T1: w(x) w(y); T2: w(y) w(x)";
/// Nor does it write two keys of one shard.
const ALL_KEYS: &str = "T1: w(x) w(y) w(z); T2: r(x) r(y) r(z)";
/// Nor does it read a key that it then writes, or read its own write.
const READ_MODIFY_WRITE: &str = "T1: r(x) w(x) r(x); T2: r(x) w(x); T3: r(x)";

/// The scripts that both the full check and the grading of a task give to a shard. They cover a
/// waiter between two readers, several waiters, two prepared writers, each pair of accesses to one
/// key by one transaction or by two, and every key in one record.
pub const SHARD_SCRIPTS: [&str; 8] = [
    "T1: r(x); T2: w(y) w(x); T3: r(x) w(y)",
    "T1: w(x); T2: r(x); T3: w(x) r(x)",
    "T1: r(x); T2: r(x) w(x); T3: r(x) w(x)",
    "T1: r(y) r(x); T2: w(x) w(y)",
    "T1: w(x) w(x) r(x) w(x); T2: r(x) r(x)",
    "T1: r(x) r(x) w(x) r(x); T2: r(x) w(x) w(x)",
    "T1: r(z) r(x); T2: r(x) w(x) w(y) w(z)",
    "T1: w(x); T2: w(y); T3: w(x) w(y)",
];

const WITHOUT_FAULTS: [Row; 4] = [
    VOTES,
    row(Size::Small, NONE).with_script(SAME_KEYS),
    row(Size::Small, NONE).with_script(ALL_KEYS),
    row(Size::One, NONE).with_script(READ_MODIFY_WRITE),
];

/// A store has no proof, and every state costs a program a reply, so a required row has one fault.
const WITH_FAULTS: [Row; 12] = [
    row(Size::Small, Budget { work_failures: 3, ..NONE }),
    row(Size::Small, Budget { work_failures: 1, ..CRASH }).with_refusal(),
    costly(CRASH).with_script(SAME_KEYS),
    costly(CRASH).with_script(ALL_KEYS),
    row(Size::Small, Budget { total_failure: true, ..TWO_CRASHES }).best_effort(60_000),
    costly(Budget { losses: 1, ..NONE }),
    costly(Budget { duplicates: 1, ..NONE }),
    costly(NONE).with_early_timeouts(),
    row(Size::Small, Budget { cuts: 1, heals: 1, ..NONE }).best_effort(100_000),
    REPEATS.best_effort(60_000),
    row(Size::Small, Budget { losses: 1, ..CRASH }).best_effort(60_000),
    row(Size::Given, Budget { work_failures: 1, ..CRASH }).with_refusal().best_effort(100_000),
];

/// Returns the rows, in order.
pub(super) fn rows() -> Vec<Row> {
    let on_one_shard = SHARD_SCRIPTS.map(|script| row(Size::One, NONE).with_script(script));
    [&WITHOUT_FAULTS[..], &on_one_shard, &WITH_FAULTS].concat()
}
