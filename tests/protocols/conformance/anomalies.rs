//! Which anomalies each isolation level allows, and how verdicts and reports present an allowed anomaly.

mod hermitage;
mod updates;

use coordinator_engine::{
    analysis::verdict::{Anomaly, Occurrence, Verdict},
    explore::{Goal, LevelCell, Method, QueryResult, SearchSettings, Symptom, shrink},
    goal::{Expression, TraceCursor},
    scenario::{Link, Scenario},
    simulate::{in_order, simulate},
};
use coordinator_explain::{
    compare::measures,
    job::{Job, JobBuilder, JobReport},
    report::{PropertyResult, SearchResult},
};
use coordinator_protocols::protocol::{Convention, Level};
use coordinator_tests::{disagreements, draft, explore_with, library};

fn has(run: &Scenario, anomaly: Anomaly) -> bool {
    let trace = simulate(run);
    Occurrence::all(&trace, trace.len()).iter().any(|it| it.anomaly == anomaly)
}

fn search(cell: LevelCell) -> Job {
    let query = SearchSettings::of_anomaly(cell.anomaly).of(cell.example());
    let mut job = JobBuilder::from(query).goal_only().start().expect("it can be searched");
    job.finish();
    job
}

fn check(run: Scenario, goal: &str) -> JobReport {
    Job::check(run)
        .set("goal", goal)
        .expect("it is a setting")
        .start()
        .expect("it is a goal")
        .finish()
}

fn store(variant: &str, shards: u8, script: &str) -> Scenario {
    draft(variant, shards)
        .with_script(script)
        .expect("it is a script")
        .build()
        .expect("it is valid")
}

#[test]
#[cfg_attr(playground, ignore)]
fn the_checker_finds_exactly_the_anomalies_that_an_isolation_level_allows() {
    let mut table = String::new();
    for cell in LevelCell::all() {
        let (job, LevelCell { level, anomaly, shards }) = (search(cell), cell);
        let report = job.report().check.search;
        println!(
            "{shards} {:18} {:12} {:?}, {} states",
            level.variant(),
            anomaly.id(),
            report.result,
            report.states
        );
        assert_eq!(
            report.result == SearchResult::None,
            anomaly.is_prevented_by(level, shards),
            "{cell:?}"
        );
        let run =
            job.witness().map_or_else(|| cell.example(), |it| cell.shown(it.scenario.clone()));
        let trace = simulate(&run);
        assert_eq!((Level::of(&trace.setup), trace.setup.participants), (Some(level), shards));
        assert_eq!(has(&run, anomaly), report.result == SearchResult::Found, "{cell:?}");
        assert!(trace.refused.is_empty(), "{cell:?}");
        if let Some(witness) = job.witness() {
            let ordered = in_order(&simulate(&witness.scenario)).expect("it is a built-in store");
            assert!(has(&ordered, anomaly) && ordered.interventions.is_empty(), "{cell:?}");
        }
        table.push(if job.witness().is_some() { 'x' } else { '.' });
        table.extend((anomaly == Anomaly::WriteSkew).then_some(' '));
    }
    // Berenson et al. (1995), table 4, for one shard. Separate snapshots of two shards add read skew.
    assert_eq!(table, "xxxx .xxx ...x ...x .... xxxx .xxx ..xx ...x .... ");
}

#[test]
#[cfg_attr(playground, ignore)]
fn every_search_method_agrees_on_an_optional_isolation_property_that_the_goal_names() {
    for (variant, goal, is_found) in [
        ("kv-read-committed", "LOST-UPDATE", true),
        ("kv-read-committed", "SER", true),
        ("kv-shard-snapshot", "SER", false),
        ("kv-no-locks", "DIRTY-READ", true),
        ("kv", "LOST-UPDATE", false),
    ] {
        let settings = SearchSettings {
            goal: Goal::of_property(goal),
            ..SearchSettings::of_anomaly(Anomaly::DirtyRead)
        };
        let query = settings.of(store(variant, 1, "r(x) w(x); r(x) w(x)"));
        let property = match explore_with(&query, Method::Exact).expect("it is valid").finish().0 {
            QueryResult::Found(run) => run.property,
            QueryResult::None => None,
            other => panic!("{variant} {goal}: {other:?}"),
        };
        assert_eq!(property, is_found.then_some(goal), "{variant}");
        assert_eq!(disagreements(&query, is_found), [""; 0], "{variant} {goal}");
    }
}

#[test]
fn the_verdict_on_a_store_lists_the_properties_that_its_isolation_level_guarantees() {
    for (variant, shards, expected) in [
        ("kv", 1, "AC1 SER DIRTY RYW AC5"),
        ("kv-no-locks", 1, "AC1 SER DIRTY RYW AC5"),
        ("kv-read-committed", 1, "AC1 DIRTY RYW AC5 DIRTY-READ"),
        ("kv-shard-snapshot", 1, "AC1 DIRTY RYW AC5 DIRTY-READ LOST-UPDATE READ-SKEW"),
        ("kv-shard-snapshot", 2, "AC1 DIRTY RYW AC5 DIRTY-READ LOST-UPDATE"),
        ("kv-snapshot", 2, "AC1 DIRTY RYW AC5 DIRTY-READ LOST-UPDATE READ-SKEW"),
    ] {
        let verdict = Verdict::at(&simulate(&store(variant, shards, "r(x)")), 0);
        let ids: Vec<_> = verdict.properties.iter().map(|it| it.id).collect();
        assert_eq!(ids.join(" "), expected, "{variant}");
    }
}

#[test]
fn an_expression_can_name_the_isolation_properties_of_a_store_in_upper_or_lower_case() {
    for (run, claim) in [
        (
            "kv-lost-update",
            "not violated and violated(lost-update) and violated(Ser) and holds(WRITE-SKEW)",
        ),
        ("kv-for-update", "holds(LOST-UPDATE) and holds(SER)"),
        ("kv-no-locks", "violated and violated(LOST-UPDATE) and holds(DIRTY-READ)"),
        ("kv-uncommitted-read", "violated(DIRTY-READ) and violated(DIRTY)"),
    ] {
        let run = library(run);
        let expression = Expression::parse(claim, &run).expect("it is valid");
        assert!(expression.holds(&TraceCursor::at_end(&simulate(&run))), "{claim}");
    }
    let error =
        |claim, run| Expression::parse(claim, &library(run)).expect_err("it is invalid").what;
    assert!(error("violated(LOST-UPDATE)", "2pc-commit").contains("is not one of AC1"));
    assert!(error("violated(LOST_UPDATE)", "kv-lost-update").contains("LOST-UPDATE"));
}

#[test]
#[cfg_attr(playground, ignore)]
fn a_weak_isolation_level_keeps_its_promise_but_a_script_at_that_level_must_be_serialisable() {
    let serial = "r(x) w(x); r(x) w(x); order: T1 T1 T1 T2 T2 T2";
    for run in [library("kv-lost-update"), store("kv-read-committed", 1, serial)] {
        let search = check(run, "violated").check.search;
        let link = Link::parse(search.link.as_ref().expect("it has a run")).expect("it is a link");
        assert!(search.is_violation() && has(&link.scenario, Anomaly::LostUpdate));
    }

    let level = draft("kv-read-committed", 1).build().unwrap();
    let JobReport { check: report, .. } = check(level, "violated");
    assert_eq!(report.search.result, SearchResult::None);
    let sentence = report.search.sentence;
    assert!(
        sentence.ends_with("but the level allows lost updates, read skew and write skew."),
        "{sentence}"
    );
    assert!(
        report.bounds.iter().any(|it| it.value.starts_with("Read committed is not serialisable"))
    );
    assert_eq!(check(library("kv-for-update"), "violated").notes, []);
}

#[test]
fn a_goal_adds_its_property_to_the_verdict_table() {
    let report = check(library("kv-lost-update"), "VIOLATED( lost-update )").check;
    assert_eq!(report.search.sentence, "A lost update (LOST-UPDATE) can occur without faults.");
    assert!(report.search.is_violation());
    assert!(report.search.why.as_ref().is_some_and(|why| why.contains(" read balance without ")));
    let last = report.properties.last().expect("there are rows");
    assert_eq!((last.id.as_str(), last.result), ("LOST-UPDATE", PropertyResult::Violated));
}

#[test]
fn shrinking_and_comparing_runs_keep_an_anomaly_that_the_isolation_level_allows() {
    let mut job = Job::check(store("kv-read-committed", 1, "r(x) r(x); r(y) w(x)"))
        .set("goal", "violated(READ-SKEW)")
        .expect("it is a setting")
        .start()
        .expect("it is a goal");
    job.finish();
    let least = simulate(&shrink(&job.witness().expect("there is read skew").scenario));
    assert_eq!(Symptom::of(&least), Symptom::Violated("READ-SKEW"));
    let rows = measures(&[&least], Convention::RStar);
    let text = |id| rows.iter().find(|it| it.id == id).expect("it is a row").values[0].text();
    assert_eq!(
        text("promise"),
        "all or nothing, but allows lost updates, read skew and write skew"
    );
    assert_eq!(text("verdict"), "nothing that it promises, but it has read skew");
}
