use coordinator_engine::{
    analysis::script_warning::ScriptWarningKind,
    program::Workload,
    scenario::{Fault, LIBRARY, Scenario, entry},
    simulate::at_level,
};
use coordinator_explain::story::{Alternatives, Beat};
use coordinator_protocols::protocol::WorkOutcome;

use super::*;
use crate::{
    routes,
    run::model::system::{Change, changed},
};

fn library(id: &str) -> Run {
    Run::of(&entry(id).expect("it is in the library").scenario())
}

/// Runs a script on one database at snapshot. `lines` may continue with other lines of a text
/// scenario.
fn snapshot(lines: &str) -> Run {
    let text = format!("protocol: kv-snapshot\nparticipants: 1\nscript: {lines}");
    Run::of(&Scenario::from_text(&text).expect("it is valid"))
}

/// Returns the run that a shared link to the retry opens.
fn retried(run: &Run) -> Option<Run> {
    let address = Link::new(Retry::of(&run.trace)?.scenario().clone()).address();
    Some(Run::of(&routes::link::parse(&address).expect("it is a link").scenario))
}

fn ending(run: &Run) -> &str {
    run.beats.last().and_then(Beat::consequence).expect("the run has steps")
}

#[test]
fn a_refused_deposit_arrives_with_its_retry() {
    let refused = library("kv-first-updater-wins");
    assert_eq!(ending(&refused), "Client 2 was refused. Without a retry, balance = $110.");
    assert!(!completes(&refused));

    let run = retried(&refused).expect("it has a retry");
    assert_eq!(ending(&run), "After the retry, the store ends with balance = $120.");
    assert_eq!(run.title(), "Two deposits from one snapshot, with a retry");
    assert!(completes(&run) && retried(&run).is_none());
}

#[test]
fn every_conflict_in_the_library_is_retried_at_every_level() {
    let stores = LIBRARY.iter().filter(|entry| entry.id.starts_with("kv-"));
    let mut missing = Vec::new();
    for entry in stores {
        let origin = library(entry.id);
        let rows = Alternatives::of(&origin.trace).map_or_default(|all| all.rows);
        for run in rows.iter().map(|row| Run::of(row.scenario())).chain([origin]) {
            let explanation = run.explanation();
            let has_conflict = explanation.result == Ending::Mixed
                && explanation.anomaly.is_none()
                && run.scenario().votes.iter().all(|vote| *vote == WorkOutcome::Done);
            // A delayed COMMIT keeps its locks, so wait-die refuses the retry too.
            let is_delayed = run
                .scenario()
                .interventions
                .iter()
                .any(|own| matches!(own.fault, Fault::Delay { .. }));
            if has_conflict && !is_delayed && !retried(&run).is_some_and(|retry| completes(&retry))
            {
                missing.push(run.scenario().to_text());
            }
        }
    }
    assert!(missing.is_empty(), "{}", missing.join("\n"));
}

#[test]
fn a_retry_repeats_the_default_value_of_a_blind_write() {
    let run = retried(&snapshot("T1: w(x); T2: w(x); order: T1 T2")).expect("it has a retry");
    assert!(ending(&run).ends_with("x = $300."), "{}", ending(&run));
}

#[test]
fn only_the_retries_that_fit_are_offered() {
    let three = snapshot("w(x); w(x); w(x); order: T1 T2 T3");
    let retry = Retry::of(&three.trace).expect("one fits");
    assert_eq!(button(&three, &retry, true).0, "Play Client 2’s retry");

    let full = Run::of(retry.scenario());
    assert!(ending(&full).starts_with("Client 3 was refused."), "{}", ending(&full));
    assert!(!completes(&full) && retried(&full).is_none());
}

#[test]
fn a_retry_that_would_abort_or_follow_an_anomaly_is_not_offered() {
    assert!(retried(&snapshot("w(x)\nat tick 1: crash s1")).is_none());
    assert!(retried(&library("kv-uncommitted-read")).is_none());
    assert!(retried(&library("2pc-abort")).is_none());
}

#[test]
fn another_level_drops_the_retry_or_warns_of_it() {
    let run = retried(&library("kv-first-updater-wins")).expect("it has a retry");
    let lost = library("kv-lost-update");
    let switched = changed(&run, Change::Level(Level::ReadCommitted)).expect("it is a store");
    assert_eq!(switched.draft.script_text(), lost.scenario().script_text());

    let kept = at_level(&run.trace, Level::ReadCommitted).expect("it is a store");
    let kept = Run::of(&kept.draft.build().expect("it is valid"));
    assert_eq!(kept.explanation().warnings[0].kind, ScriptWarningKind::NeedlessRetry);
}

#[test]
fn a_retry_must_name_one_earlier_first_attempt() {
    for (rest, problem) in [
        ("retry", "expected a transaction"),
        ("retry T0", "expected a transaction"),
        ("retry T1 r(x)", "after the retry"),
        ("retry T2", "T2 cannot be retried"),
        ("retry T999", "T999 cannot be retried"),
        ("retry T1; retry T1", "T1 cannot be retried"),
        ("retry T1; retry T2", "T2 cannot be retried"),
        ("r(x); r(x); r(x); retry T1", "exceeds the limit"),
    ] {
        let error = Workload::parse(&format!("w(x); {rest}")).expect_err(rest).to_string();
        assert!(error.contains(problem), "{rest}: {error}");
    }
}
