//! An atomic update is one statement that counts as a read `FOR UPDATE` and a write.

use coordinator_engine::analysis::history::History;
use coordinator_explain::story::Explanation;

use super::*;

const INCREMENTS: &str = "n = 0; T1: w(n = n + 1); T2: w(n = n + 10)";

/// Returns whether the search finds an anomaly in a script.
fn can_have(variant: &str, shards: u8, script: &str, anomaly: Anomaly) -> bool {
    let query = SearchSettings::of_anomaly(anomaly).of(store(variant, shards, script));
    let report = JobBuilder::from(query).goal_only().start().expect("it can be searched").finish();
    match report.check.search.result {
        SearchResult::Found => true,
        SearchResult::None => false,
        other => panic!("{variant}: {script}: {other:?}"),
    }
}

#[test]
fn no_isolation_level_loses_an_atomic_update() {
    for variant in Level::ALL.map(Level::variant).into_iter().chain(["kv-timeout"]) {
        assert!(!can_have(variant, 1, INCREMENTS, Anomaly::LostUpdate), "{variant}");
    }
}

#[test]
fn an_atomic_update_takes_part_in_anomalies_as_a_read_and_as_a_write() {
    let overwritten = "n = 0; T1: w(n = n + 1); T2: r(n) w(n = n + 10)";
    let skewed = "T1: w(x = 1) w(y = 1); T2: r(x) w(y = y + 1)";
    assert!(can_have("kv-no-locks", 1, INCREMENTS, Anomaly::DirtyRead));
    assert!(can_have("kv-read-committed", 1, overwritten, Anomaly::LostUpdate));
    assert!(can_have("kv-read-committed", 2, skewed, Anomaly::ReadSkew));
    assert!(!can_have("kv-shard-snapshot", 1, skewed, Anomaly::ReadSkew));
}

#[test]
fn an_atomic_update_is_one_statement_and_one_request_at_every_isolation_level() {
    let script = format!("{INCREMENTS}; order: T1 T2 T1 T2");
    for (variant, expected) in [
        ("kv-no-locks", 11),
        ("kv-read-committed", 11),
        ("kv-timeout", 11),
        ("kv", 1),
        ("kv-shard-snapshot", 1),
        ("kv-snapshot", 1),
    ] {
        let run = store(variant, 1, &script);
        let trace = simulate(&run);
        let history = History::at(&trace, trace.len()).expect("it is a store");
        assert_eq!(history.final_value(0), Some(expected), "{variant}");
        assert_eq!(history.transactions[1].statements[0].number, Some(2), "{variant}");

        let requests = trace.messages.iter().filter(|message| message.name.ends_with(" n"));
        let names: Vec<&str> = requests.map(|message| &*message.name).collect();
        assert_eq!(names, ["UPDATE n"; 2], "{variant}");

        let link = Link::parse(&Link::new(run.clone()).to_string()).expect("it is a link");
        assert_eq!(link.scenario, run);
        assert_eq!(Scenario::from_text(&run.to_text()).expect("it is a scenario"), run);
    }
}

#[test]
fn a_story_distinguishes_the_value_that_an_update_read_from_the_value_that_it_wrote() {
    let script =
        "x = 0; y = 0; T1: w(x = 1) w(y = 1); T2: r(x) w(y = y + 10); order: T2 T1 T1 T1 T2";
    let story = Explanation::of(&simulate(&store("kv-read-committed", 1, script))).to_string();
    assert!(story.contains("updates y from 1 to 11"), "{story}");
    assert!(story.contains("but y = 1 from after it"), "{story}");
}
