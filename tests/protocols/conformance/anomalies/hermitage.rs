//! The results for PostgreSQL that Martin Kleppmann's Hermitage publishes (<https://github.com/ept/hermitage>,
//! `postgres.md`), for every test that needs no predicate.
//!
//! Each test is restated as a script on one shard, in the same order of statements. A query of the whole table is one
//! read of each row. PostgreSQL's REPEATABLE READ corresponds to both snapshot levels.

use coordinator_engine::{
    analysis::verdict::{Anomaly, Occurrence, Verdict},
    event::Event,
    scenario::Scenario,
    simulate::simulate,
};
use coordinator_protocols::protocol::{Decision, Level, Note, WorkOutcome};
use coordinator_tests::draft;

const READ_COMMITTED: &[Level] = &[Level::ReadCommitted];
const REPEATABLE_READ: &[Level] = &[Level::ShardSnapshot, Level::Snapshot];

/// Describes what a run's clients see: each read with its writer, each wait, each failure, and then the anomalies.
fn observed(run: &Scenario) -> String {
    let trace = simulate(run);
    let name = |number: u8| format!("T{}", number + 1);
    let mut words = Vec::new();
    for event in &trace.events {
        match *event {
            Event::Noted { note: Note::Read { transaction, key, of }, .. } => {
                let writer = of.map_or_else(|| "initial".into(), name);
                words.push(format!("{} {}={writer}", name(transaction), trace.setup.key_name(key)));
            }
            Event::Noted { note: Note::Waits { transaction, .. }, .. } => {
                words.push(format!("{} blocks", name(transaction)));
            }
            _ => {}
        }
    }
    let decisions = Verdict::at(&trace, trace.len()).decisions;
    let failed = trace
        .setup
        .leaders()
        .into_iter()
        .filter(|id| decisions[id.index()] != Some(Decision::Commit));
    words.extend(failed.map(|id| format!("{} fails", name(id.0))));
    let mut anomalies: Vec<Anomaly> =
        Occurrence::all(&trace, trace.len()).iter().map(|it| it.anomaly).collect();
    anomalies.dedup();
    words.extend(anomalies.iter().map(|it| it.id().into()));
    words.join(", ")
}

#[track_caller]
fn assert_observed(levels: &[Level], script: &str, expected: &str) {
    for level in levels {
        let run = draft(level.variant(), 1).with_script(script).expect("it is a script");
        assert_eq!(observed(&run.build().expect("it is valid")), expected, "{level:?}");
    }
}

#[test]
fn g0_the_second_writer_blocks_and_both_rows_end_with_its_values() {
    // T3 and T4 are the queries after each commit.
    let script =
        "w(x) w(y); w(x) w(y); r(x) r(y); r(x) r(y); order: T1 T2 T1 T1 T3 T3 T3 T2 T2 T4 T4 T4";
    assert_observed(READ_COMMITTED, script, "T2 blocks, T3 x=T1, T3 y=T1, T4 x=T2, T4 y=T2");
}

#[test]
fn g1a_an_aborted_write_is_never_read() {
    // A script has no ROLLBACK, so T1 also writes to a second shard, which votes NO.
    let script = "w(x) w(y); r(x) r(x); order: T1 T1 T2 T1 T2 T2";
    let mut run =
        draft(Level::ReadCommitted.variant(), 2).with_script(script).expect("it is a script");
    run.votes[1] = WorkOutcome::Refused;
    assert_eq!(
        observed(&run.build().expect("it is valid")),
        "T2 x=initial, T2 x=initial, T1 fails"
    );
}

#[test]
fn g1b_an_intermediate_write_is_never_read() {
    let script = "w(x) w(x); r(x) r(x); order: T1 T2 T1 T1 T2 T2";
    assert_observed(READ_COMMITTED, script, "T2 x=initial, T2 x=T1, READ-SKEW");
}

#[test]
fn g1c_concurrent_transactions_do_not_read_each_others_uncommitted_writes() {
    let script = "w(x) r(y); w(y) r(x); order: T1 T2 T1 T2 T1 T2";
    assert_observed(READ_COMMITTED, script, "T1 y=initial, T2 x=initial, WRITE-SKEW");
}

#[test]
fn otv_an_observed_transaction_does_not_vanish() {
    let script =
        "w(x) w(y); w(x) w(y); r(x) r(y) r(y) r(x); order: T1 T1 T2 T1 T3 T2 T3 T2 T3 T3 T3";
    assert_observed(
        READ_COMMITTED,
        script,
        "T2 blocks, T3 x=T1, T3 y=T1, T3 y=T2, T3 x=T2, READ-SKEW",
    );
}

#[test]
fn p4_the_second_writer_blocks_and_then_overwrites_or_fails() {
    let script = "r(x) w(x); r(x) w(x); order: T1 T2 T1 T2 T1 T2";
    assert_observed(READ_COMMITTED, script, "T1 x=initial, T2 x=initial, T2 blocks, LOST-UPDATE");
    assert_observed(REPEATABLE_READ, script, "T1 x=initial, T2 x=initial, T2 blocks, T2 fails");
}

#[test]
fn g_single_read_skew_occurs_under_read_committed_but_not_under_snapshot_isolation() {
    let script = "r(x) r(y); r(x) r(y) w(x) w(y); order: T1 T2 T2 T2 T2 T2 T1 T1";
    let first = "T1 x=initial, T2 x=initial, T2 y=initial";
    assert_observed(READ_COMMITTED, script, &format!("{first}, T1 y=T2, READ-SKEW"));
    assert_observed(REPEATABLE_READ, script, &format!("{first}, T1 y=initial"));
}

#[test]
fn g2_item_write_skew_occurs_under_snapshot_isolation_but_not_under_serialisability() {
    let script = "r(x) r(y) w(x); r(x) r(y) w(y); order: T1 T1 T2 T2 T1 T2 T1 T2";
    let reads = "T1 x=initial, T1 y=initial, T2 x=initial, T2 y=initial";
    assert_observed(REPEATABLE_READ, script, &format!("{reads}, WRITE-SKEW"));
    // PostgreSQL also fails T2, but only at its commit. It takes no read locks, so T1 does not block there.
    assert_observed(&[Level::Serialisable], script, &format!("{reads}, T1 blocks, T2 fails"));
}
