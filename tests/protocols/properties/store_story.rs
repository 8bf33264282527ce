//! The story of a store's run is true for generated scripts, orders, levels and faults.

mod order_and_blame;

use coordinator_engine::{
    analysis::{
        history::{Failure, History},
        verdict::{ON_REQUEST, Occurrence, Verdict},
    },
    scenario::{Draft, Fault, Link, Scenario, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_explain::story::{
    Alternative, Alternatives, BeatKind, CrashMap, Ending, Explanation,
};
use coordinator_protocols::protocol::{Decision, Level};
use proptest::{collection::vec, prelude::*, sample::select, test_runner::RngSeed};

use crate::strategies::{FaultClass, faulted};

const KEYS: [&str; 3] = ["checking", "savings", "count"];
const FINE: [Ending; 3] = [Ending::Committed, Ending::Aborted, Ending::Mixed];

/// Writes the statements of a transaction. A formula uses only its own key and those that earlier statements have touched.
fn transaction(choices: &[(u8, usize)]) -> String {
    let statement = |(place, (kind, key)): (usize, &(u8, usize))| {
        let (name, earlier) = (KEYS[*key], &choices[..place]);
        let other = earlier.iter().find(|it| it.1 != *key).map(|it| KEYS[it.1]);
        match (kind, earlier.iter().any(|it| it.1 == *key), other) {
            (0, ..) => format!("r({name} for update)"),
            (1..=3, ..) | (4, false, _) => format!("r({name})"),
            (4..=5, true, Some(other)) => {
                format!("w({name} = {name} - 150 if {name} + {other} >= 150)")
            }
            (_, true, _) => {
                format!("w({name} = {name} + {})", i32::from(*kind) * 10 - 50).replace("+ -", "- ")
            }
            (5, ..) => format!("w({name} = {name} - 60 if {name} >= 60)"),
            (6, ..) => format!("w({name} = {name} + 7)"),
            _ => format!("w({name} = {kind})"),
        }
    };
    choices.iter().enumerate().map(statement).collect::<Vec<_>>().join(" ")
}

fn drafts() -> impl Strategy<Value = Draft> {
    let key = prop_oneof![6 => 0..2usize, 1 => Just(2)];
    let transactions = vec(vec((0..8u8, key), 1..=4), 2..=3).prop_flat_map(|all| {
        let turns = (1..).zip(&all).flat_map(|(n, it)| vec![format!("T{n}"); it.len() + 1]);
        (Just(turns.collect::<Vec<_>>()).prop_shuffle(), Just(all))
    });
    (transactions, select(&Level::ALL[..]), 1..=2, 0..5).prop_map(
        |((order, all), level, shards, dice)| {
            let all: Vec<_> =
                (1..).zip(&all).map(|(n, it)| format!("T{n}: {}", transaction(it))).collect();
            let order =
                if dice > 0 { format!("; order: {}", order.join(" ")) } else { String::new() };
            let script =
                format!("checking = $100; savings = $100; count = 0; {}{order}", all.join("; "));
            let text =
                format!("protocol: {}\nparticipants: {shards}\nscript: {script}", level.variant());
            Scenario::from_text(&text).unwrap_or_else(|why| panic!("{text}: {why}")).draft()
        },
    )
}

fn runs() -> impl Strategy<Value = Scenario> {
    prop_oneof![2 => faulted(drafts(), FaultClass::None), 1 => faulted(drafts(), FaultClass::Anything)]
}

/// Returns whether a run has an anomaly, is not serialisable, or violates a property.
fn is_wrong(trace: &Trace) -> bool {
    Verdict::asking(trace, trace.len(), &ON_REQUEST).violated().is_some()
}

fn assert_well_told(trace: &Trace) {
    let explanation = Explanation::of(trace);
    let Explanation { result, anomaly, allowed, cause, beats, .. } = &explanation;
    let context = format!("{}\n{explanation}", trace.scenario.to_text());
    let covered: Vec<u32> = beats.iter().flat_map(|it| it.first_step..=it.last_step).collect();
    assert_eq!(covered, (1..=trace.len()).collect::<Vec<_>>(), "{context}");
    for beat in beats {
        assert!(beat.caption.ends_with('.') && !beat.caption.contains('?'), "{context}");
    }
    assert!((1..=6).contains(&cause.len()), "{context}");
    // The store without locks has results of its own, and a blocked run is about its blocking.
    let is_told = is_wrong(trace) && *result != Ending::Blocked;
    if Level::of(&trace.setup) != Some(Level::NoIsolation) {
        assert_eq!(is_told, matches!(result, Ending::Violated | Ending::Anomaly), "{context}");
    }
    // Correct commits violate nothing else, so whatever is wrong is a failure of isolation.
    assert_eq!(anomaly.is_some(), is_told, "{context}");
    assert_eq!(allowed.is_some(), anomaly.is_some(), "{context}");
    assert_eq!(
        cause.iter().filter(|it| it.is_harmful()).count(),
        usize::from(anomaly.is_some()),
        "{context}"
    );
    let marked = beats.iter().filter(|it| it.kind() == BeatKind::Violation).count();
    assert_eq!(marked, usize::from(anomaly.is_some()), "{context}");
    if let Some(name) = anomaly.as_ref().map(|it| it.to_lowercase()) {
        let occurs = Occurrence::all(trace, trace.len()).iter().any(|it| it.anomaly.name() == name);
        assert!(occurs || name == "not serialisable", "{context}");
    }
    let history = History::at(trace, trace.len()).expect("it is a store");
    let claims = ["instead of", "is missing", "half a transfer", "cannot give"];
    if claims.iter().any(|it| explanation.to_string().contains(it)) && anomaly.is_some() {
        assert!(history.equivalent_serial_run().is_none(), "{context}");
    }
}

fn assert_agrees_with_its_link(row: &Alternative, original: &Trace) {
    let replay = simulate(&Link::parse(&row.link).expect("it is a link").scenario);
    let context = format!("{}: {}\n{}", row.name, row.summary, original.scenario.to_text());
    let is_unlocked = row.level() == Some(Level::NoIsolation) && row.result == Ending::Anomaly;
    assert!(Ending::of_run(&replay) == row.result || is_unlocked && is_wrong(&replay), "{context}");
    assert!(replay.refused.is_empty() && !(row.is_fix && is_wrong(&replay)), "{context}");
    assert_eq!(
        Level::of(&replay.setup),
        row.level().or_else(|| Level::of(&original.setup)),
        "{context}"
    );
    assert!(!(FINE.contains(&row.result) && is_wrong(&replay)), "{context}");
    let summary = row.summary.to_lowercase();
    if let Some(anomaly) = Explanation::of(&replay).anomaly {
        assert!(summary.contains(&anomaly.to_lowercase()), "{context}");
    }
    let history = History::at(&replay, replay.len()).expect("it is a store");
    if row.is_fix {
        let mut failures = history.transactions.iter().filter_map(|own| own.failure());
        let deadlocks = failures.any(|(_, why)| why == Failure::Deadlock);
        assert_eq!(summary.contains("deadlock"), deadlocks, "{context}");
    }
    for it in &history.transactions {
        let is_named =
            row.summary.contains(replay.setup.name(it.client)) || summary.starts_with("both");
        if is_named && summary.contains("must retry") {
            assert_eq!(it.outcome, Some(Decision::Abort), "{context}");
        } else if is_named && summary.contains(" wait") {
            assert!(
                it.statements.iter().any(|statement| !statement.waited_for.is_empty()),
                "{context}"
            );
        } else if is_named && summary.contains(" commit") {
            assert_eq!(it.outcome, Some(Decision::Commit), "{context}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: crate::cases() / 4, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default()
    })]

    #[test]
    #[cfg_attr(playground, ignore)]
    fn no_anomaly_is_described_as_a_success_and_each_isolation_table_row_matches_its_replay(
        scenario in runs(),
    ) {
        let trace = simulate(&scenario);
        assert_well_told(&trace.clone().with_shop_names());
        let Some(Alternatives { rows, .. }) = Alternatives::of(&trace) else {
            let Explanation { result, anomaly, .. } = Explanation::of(&trace);
            prop_assert!(anomaly.is_none() && !FINE.contains(&result));
            return Ok(());
        };
        let levels = rows.iter().filter_map(Alternative::level).count();
        prop_assert_eq!(levels, Level::ALL.len() - 1 - usize::from(scenario.votes.len() == 1));
        for row in &rows {
            assert_agrees_with_its_link(row, &trace);
        }
    }
}

#[test]
fn a_crash_map_marks_every_run_with_an_anomaly_unless_the_run_is_blocked() {
    let trace = simulate(&coordinator_tests::library("kv-lost-update"));
    let map = CrashMap::of(&trace, "T1", true).expect("it is a process");
    for moment in &map.moments {
        let replay = simulate(&map.scenario(&trace, moment.step).expect("it has the crash"));
        let is_told = is_wrong(&replay) && moment.result != Ending::Blocked;
        assert_eq!(moment.result == Ending::Anomaly, is_told, "{moment:?}");
    }
    assert_eq!(map.moments.last().map(|it| it.result), Some(Ending::Anomaly));
}

fn scripted(protocol: &str, shards: u8, script: &str) -> Trace {
    let text = format!("protocol: {protocol}\nparticipants: {shards}\nscript: {script}");
    simulate(&Scenario::from_text(&text).expect("it is a valid script"))
}

#[test]
fn the_explanation_of_an_anomaly_describes_the_reads_and_writes_that_the_script_performed() {
    let deposit = "r(n) w(n = n + 10)";
    let cases = [
        (
            "kv-no-locks",
            "T1: w(n = 7); T2: r(n) r(n); order: T2 T1 T2 T1 T2".to_owned(),
            "T2 has read n twice, and got two values",
            "T1's commit",
        ),
        (
            "kv-read-committed",
            format!("T1: {deposit}; T2: r(n) w(n = n - 80 if n >= 200); order: T1 T2 T1 T1 T2 T2"),
            "writes back",
            "leaves n",
        ),
        (
            "kv-read-committed",
            "T1: r(b) w(a = b + 1) w(n = 1); T2: r(a) w(b = a + 1) w(n = 2); order: T1 T2 T1 T1 T1 T2 T2 T2".into(),
            "Neither saw the other's write",
            "different rows",
        ),
        (
            "kv-read-committed",
            format!("T1: {deposit}; T2: {deposit} r(n) w(n = n + 5); order: T1 T2 T1 T1 T2"),
            "overwrote that with $110, computed from its old $100",
            "without reading it",
        ),
        (
            "kv-read-committed",
            format!("T1: {deposit}; T2: {deposit}; T3: r(n) w(n = n - 30); order: T1 T2 T3 T1 T1 T2 T2 T3"),
            "T3 overwrote that with $70",
            "T2 overwrote",
        ),
    ];
    let is_untrue = |(protocol, script, right, wrong): &&(&str, String, &str, &str)| {
        let text =
            Explanation::of(&scripted(protocol, 1, &format!("n = $100; {script}"))).to_string();
        !text.contains(right) || text.contains(wrong)
    };
    assert_eq!(cases.iter().filter(is_untrue).collect::<Vec<_>>(), Vec::<&(_, _, _, _)>::new());
}

#[test]
fn a_stale_read_is_listed_before_the_commit_that_it_missed() {
    let script = "n = $100; T1: w(n = 35); T2: r(n) w(n = n + 10); order: T1 T2 T1 T2 T2";
    let cause = Explanation::of(&scripted("kv-read-committed", 1, script)).cause;
    assert!(cause[0].sentence.starts_with("T2 read"), "{cause:?}");
}

#[test]
fn an_isolation_level_that_allows_the_anomaly_is_not_offered_as_its_fix() {
    let script = "a = $100; b = $100; T1: r(a) w(a = a - 50) r(b) w(b = b + 50); T2: r(a) r(b); \
        order: T1 T1 T2 T2 T1 T1 T1 T2";
    let text = Alternatives::of(&scripted("kv-no-locks", 2, script)).expect("a store").to_string();
    let (fixes, others) = text.split_once("Not a fix").expect("some rows are not fixes");
    assert!(fixes.contains("Global snapshot") && fixes.contains("Serialisable"), "{text}");
    assert!(others.contains("Read committed") && others.contains("Snapshot per shard"), "{text}");
}

#[test]
fn a_dirty_read_without_locks_still_ends_as_committed_and_an_anomaly_does_not_hide_blocking() {
    let trace = scripted("kv-no-locks", 1, "T1: w(x); T2: r(x)");
    let Explanation { result, anomaly, .. } = Explanation::of(&trace);
    assert_eq!((result, anomaly.as_deref()), (Ending::Committed, Some("Dirty read")));

    let script = "T1: r(x) w(x); T2: r(x) w(x); T3: w(y); order: T1 T2 T1 T1 T2 T2 T3 T3";
    let map =
        CrashMap::of(&scripted("kv-read-committed", 1, script), "T3", false).expect("a process");
    assert!(map.moments.iter().any(|it| it.result == Ending::Blocked));
}

#[test]
fn every_replay_in_the_isolation_table_keeps_the_restart_at_the_end_of_a_run() {
    let calm = simulate(&coordinator_tests::library("kv-lost-update"));
    let with = |trace: &Trace, step, fault| {
        simulate(
            &trace.scenario.draft().with(Trigger::Step(step), fault).build().expect("it is valid"),
        )
    };
    for (id, step) in calm.setup.ids().flat_map(|id| (1..calm.len()).map(move |step| (id, step))) {
        let crashed = with(&calm, step, Fault::Crash(id));
        let run = with(&crashed, crashed.len(), Fault::Recover(id));
        for row in Alternatives::of(&run).into_iter().flat_map(|table| table.rows) {
            let last = simulate(row.scenario()).snapshot(u32::MAX);
            assert!(
                last.processes.iter().all(|process| process.up),
                "{id:?}, {step}: {}",
                row.name
            );
        }
    }
}

#[test]
fn a_run_in_which_a_crash_aborts_both_clients_has_no_isolation_table() {
    let calm = coordinator_tests::library("kv-lost-update").to_text();
    let text = format!("{calm}\nafter step 13: crash s1\nat tick 1000: recover s1");
    let run = simulate(&Scenario::from_text(&text).expect("it is valid"));
    assert_eq!(Ending::of_run(&run), Ending::Aborted);
    assert_eq!(Alternatives::of(&run), None);
}
