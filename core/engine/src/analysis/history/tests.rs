use alloc::vec::Vec;

use super::*;
use crate::{
    scenario::{Scenario, entry},
    simulate::simulate,
};

const T1: ProcessId = ProcessId(0);
const T2: ProcessId = ProcessId(1);

fn library(id: &str) -> Trace {
    simulate(&entry(id).expect("it is in the library").scenario())
}

fn at_end(trace: &Trace) -> History {
    History::at(trace, trace.len()).expect("it is a store")
}

fn at_each_cursor(trace: &Trace) -> impl Iterator<Item = History> {
    (0..=trace.len()).filter_map(|cursor| History::at(trace, cursor))
}

#[test]
fn a_lost_update_leaves_less_than_any_serial_order() {
    let history = at_end(&library("kv-lost-update"));
    let shown = |it: &Statement| (it.number, it.value);
    let second: Vec<_> = history.transactions[1].statements.iter().map(shown).collect();
    assert_eq!(second, [(Some(2), Some(100)), (Some(5), Some(110)), (Some(6), None)]);
    assert_eq!(history.rows[0].current().value, Some(110));
    assert_eq!(history.serial_values(0), [120]);
    assert_eq!(history.equivalent_serial_run(), None);
}

#[test]
fn a_locking_read_waits_and_then_sees_the_new_value() {
    let trace = library("kv-for-update");
    let mut states: Vec<_> =
        at_each_cursor(&trace).map(|it| it.transactions[1].statements[0].state).collect();
    states.dedup();
    let waiting = State::Waiting(ProcessSet::one(T1));
    assert_eq!(states.first_chunk(), Some(&[State::NotStarted, State::Sent, waiting]));
    assert_eq!(states.last_chunk(), Some(&[State::Executed, State::Done]));
    let read = &at_end(&trace).transactions[1].statements[0];
    assert_eq!((read.value, read.read_from), (Some(110), Some(T1)));
}

#[test]
fn an_abort_has_its_reason() {
    for (id, client, reason) in [
        ("kv-first-updater-wins", T2, Failure::ConcurrentUpdate),
        ("kv-deadlock-wait-die", T2, Failure::WaitDie),
        ("kv-deadlock-timeout", T1, Failure::Deadlock),
        ("kv-read-committed-deadlock", T1, Failure::Deadlock),
        ("kv-uncommitted-read", T1, Failure::Refused(ProcessId(2))),
    ] {
        let history = at_end(&library(id));
        assert_eq!(
            history.transactions[client.index()].failure().map(|it| it.1),
            Some(reason),
            "{id}"
        );
    }
}

#[test]
fn only_a_cycle_is_a_deadlock() {
    let longest = |id| at_each_cursor(&library(id)).map(|it| it.deadlock().len()).max();
    assert_eq!(longest("kv-read-committed-deadlock"), Some(2));
    assert_eq!(longest("kv-deadlock-wait-die"), Some(0));
}

#[test]
fn a_dirty_read_gets_the_value_that_was_there_at_the_time() {
    let text = "protocol: kv-no-locks\nscript: x = 0; T1: w(x = 1) w(x = 2); T2: r(x); order: T1 T2 T1 T1 T2";
    let history = at_end(&simulate(&Scenario::from_text(text).expect("it is a scenario")));
    assert_eq!(history.transactions[1].statements[0].value, Some(1));
    assert_eq!(history.final_value(0), Some(2));
}

#[test]
fn later_statements_see_the_value_that_an_update_wrote() {
    let text = "protocol: kv\nscript: n = 5; T1: w(n = n + 1) w(m = n) r(n) w(n = n + n)";
    let history = at_end(&simulate(&Scenario::from_text(text).expect("it is a scenario")));
    let statements = &history.transactions[0].statements;
    let values: Vec<_> = statements.iter().filter_map(|statement| statement.value).collect();
    assert_eq!(values, [6, 6, 6, 12]);
    assert_eq!(statements[0].value_read(), Some(5));
}

#[test]
fn a_prepared_version_survives_a_crash() {
    let trace = library("kv-crash-in-ready");
    let state = |history: History| history.row(0)?.version(Some(T2)).map(|version| version.state);
    let mut states: Vec<_> = at_each_cursor(&trace).filter_map(state).collect();
    states.dedup();
    assert_eq!(
        states,
        [VersionState::Uncommitted, VersionState::Prepared, VersionState::Committed]
    );
}

#[test]
fn each_shard_takes_its_own_snapshot() {
    let history = at_end(&library("kv-read-skew-across-shards"));
    let includes: Vec<_> = history.transactions[1].snapshots.iter().map(|it| it.includes).collect();
    assert_eq!(includes, [ProcessSet::EMPTY, ProcessSet::one(T1)]);
}

#[test]
fn other_protocols_have_no_history() {
    assert_eq!(History::at(&library("2pc-commit"), 0), None);
}
