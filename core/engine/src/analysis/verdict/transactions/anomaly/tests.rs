//! The definitions, on histories in textbook notation.

use coordinator_protocols::protocol::{Decision, Note};

use super::*;
use crate::{event::Event, scenario::entry};

/// Returns the anomalies of a history, each as `ID reader writer keys @step`.
///
/// `w1x` is a write of x by T1, `r2x1` a read by T2 of the value from T1, and `r2x0` a read of the
/// initial value. `c1` commits T1, `a1` aborts it, and `u1` undoes its operations, as a crash does.
fn anomalies(history: &str) -> Vec<String> {
    let draft = entry("kv-no-locks").expect("it is in the library").scenario().draft();
    let run = draft
        .with_script("r(x); r(x); r(x)")
        .expect("it is a script")
        .build()
        .expect("it is valid");
    let setup = run.setup();
    let mut monitor = Monitor::new(run.info(), &setup).asking(&Anomaly::ALL.map(Anomaly::id));
    for (step, word) in (0..).zip(history.split(' ').map(str::as_bytes)) {
        let (transaction, key) = (word[1] - b'1', || word[2] - b'x');
        let note = match word[0] {
            b'r' => Note::Read { transaction, key: key(), of: word[3].checked_sub(b'1') },
            b'w' => Note::Wrote { transaction, key: key() },
            b'c' => Note::Ended { transaction, decision: Decision::Commit },
            b'a' => Note::Ended { transaction, decision: Decision::Abort },
            _ => Note::Undid { transaction },
        };
        monitor.observe(&setup, &Event::Noted { process: ProcessId(3), note }, step);
    }
    let described = monitor.occurrences().iter().map(|it| {
        let keys: String =
            [it.key].into_iter().chain(it.other_key).map(|key| char::from(b'x' + key)).collect();
        format!("{} T{} T{} {keys} @{}", it.anomaly.id(), it.reader.0 + 1, it.writer.0 + 1, it.step)
    });
    described.collect()
}

#[track_caller]
fn assert_none(histories: &[&str]) {
    for history in histories {
        assert_eq!(anomalies(history), [""; 0], "{history}");
    }
}

#[test]
fn a_read_is_dirty_until_its_writer_commits() {
    for rest in ["", " c1 c2", " a1 c2", " a2 c1", " w1x c1 c2", " u2"] {
        assert_eq!(anomalies(&format!("w1x r2x1{rest}")), ["DIRTY-READ T2 T1 x @1"], "{rest}");
    }
    assert_eq!(anomalies("w1x a1 r2x1"), ["DIRTY-READ T2 T1 x @2"]);
    assert_none(&["w1x c1 r2x1 c2", "w1x r1x1 c1", "w1x r2x0 c1 c2"]);
}

#[test]
fn an_update_is_lost_once_both_writers_have_committed() {
    assert_eq!(anomalies("r1x0 r2x0 w1x c1 w2x c2"), ["LOST-UPDATE T2 T1 x @5"]);
    // The version order is that of the writes, and the lost write may be blind.
    assert_eq!(anomalies("r1x0 w2x w1x c1 c2"), ["LOST-UPDATE T1 T2 x @4"]);
    assert_eq!(anomalies("w3x c3 r1x3 w2x c2 w1x r1x1 w1x c1"), ["LOST-UPDATE T1 T2 x @8"]);
    assert_none(&[
        "r1x0 r2x0 w1x c1 w2x",
        "r1x0 r2x0 w1x c1 w2x a2",
        "r1x0 r2x0 w1x a1 w2x c2",
        "r1x0 w1x c1 r2x1 w2x c2",
        "r1x0 w1x w2x c1 c2",
        "w1x w2x c2 c1",
        "r1x0 w2x c2 w1y c1",
    ]);
}

#[test]
fn a_second_read_saves_the_update_but_is_read_skew() {
    assert_eq!(anomalies("r1x0 w2x c2 r1x2 w1x c1"), ["READ-SKEW T1 T2 xx @5"]);
}

#[test]
fn read_skew_is_seeing_some_writes_of_a_transaction() {
    assert_eq!(anomalies("r2x0 w1x w1y c1 r2y1 c2"), ["READ-SKEW T2 T1 xy @5"]);
    // A snapshot of one shard can be older than that of a shard that was read before.
    assert_eq!(anomalies("w1x w1y c1 r2x1 r2y0 c2"), ["READ-SKEW T2 T1 yx @5"]);
    assert_none(&[
        "r2x0 w1x w1y c1 r2y1 a2",
        "r2x0 w1x w1y c1 r2y0 c2",
        "w1x w1y c1 r2x1 r2y1 c2",
        "r2x0 w1x c1 w3y c3 r2y3 c2",
        "w1x w1y c1 w3x c3 r2x3 r2y1 c2",
    ]);
}

#[test]
fn write_skew_is_missing_each_others_writes_to_different_keys() {
    assert_eq!(anomalies("r1x0 r1y0 r2x0 r2y0 w1x w2y c2 c1"), ["WRITE-SKEW T1 T2 yx @7"]);
    assert_none(&[
        "r1y0 r2x0 w1x w2y c1 a2",
        "r1y0 w1x c1 r2x1 w2y c2",
        "r1y0 r2z0 w1x w2y c1 c2",
        // This cycle of three violates only SER.
        "r1x0 r2y0 r3z0 w1y w2z w3x c1 c2 c3",
    ]);
}

#[test]
fn an_operation_that_a_crash_has_undone_does_not_count() {
    assert_none(&["r2x0 u2 r1x0 w1x c1 r2x1 w2x c2"]);
}

#[test]
fn an_anomaly_stays_when_a_shard_forgets_or_repeats_a_committed_write() {
    for rest in ["u1", "u2", "w1x"] {
        let found = anomalies(&format!("r2x0 w1x c1 w2x c2 {rest}"));
        assert_eq!(found, ["LOST-UPDATE T2 T1 x @4"], "{rest}");
    }
    assert_eq!(anomalies("r2x0 w1x c1 c2 w2x"), ["LOST-UPDATE T2 T1 x @4"]);
}
