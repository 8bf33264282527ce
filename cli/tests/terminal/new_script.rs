//! The defaults of a new script: its number of shards, and the replay of its own order.

use coordinator_engine::scenario::Link;

use crate::heard::say;

/// Locking the parent row prevents write skew, but only on one database.
const LOCKED_ROOM: &str = "room = 0; a = 0; b = 0; T1: r(room for update) r(a) r(b) w(a = 1); \
    T2: r(room for update) r(a) r(b) w(b = 1)";
const FOUR: &str = "x = 0; y = 0; T1: r(x) r(y) w(x = x + 1); T2: r(x) r(y) w(y = x + 1); \
    T3: r(x) r(y) w(x = x + 1); T4: r(x) r(y) w(y = x + 1)";

fn shards(arguments: &[&str]) -> usize {
    let flags = ["--script", "T1: r(x) w(y)", "--json"];
    let report = say(&[&["run"], arguments, &flags].concat()).exits(0).json();
    let link = report["link"].as_str().expect("the report has a link");
    Link::parse(link).expect(link).scenario.votes.len()
}

#[test]
fn a_new_script_gets_one_shard_unless_its_level_or_its_user_needs_more() {
    for level in ["kv", "builtin:kv", "kv-no-locks", "kv-read-committed", "kv-snapshot"] {
        assert_eq!(shards(&[level]), 1, "{level}");
    }
    assert_eq!(shards(&["kv-shard-snapshot"]), 3);
    assert_eq!(shards(&["kv", "--participants", "3"]), 3);
    assert_eq!(shards(&["kv", "--votes", "yes,yes"]), 2);
}

#[test]
fn a_run_keeps_its_shards_under_another_script() {
    assert_eq!(shards(&["kv-write-skew-across-shards"]), 2);

    let without_number = say(&["run", "kv", "--json"]).json();
    assert_eq!(shards(&[without_number["link"].as_str().unwrap()]), 3);
}

#[test]
fn a_script_that_is_safe_on_one_database_passes_and_says_so() {
    let check = ["check", "kv-read-committed", "--script", LOCKED_ROOM];
    let out = say(&check).exits(0).out;
    assert!(out.contains("1 shard"), "{out}");
    say(&[&check[..], &["--participants", "3"]].concat()).exits(1);
}

#[test]
fn read_skew_across_shards_fails_at_a_snapshot_per_shard() {
    let script = "T1: r(x) r(y); T2: w(x) w(y)";
    let out = say(&["check", "kv-shard-snapshot", "--script", script]).exits(1).out;
    assert!(out.contains("3 shards"), "{out}");
}

#[test]
fn a_script_fails_without_a_search_if_its_own_order_has_an_anomaly() {
    let check = ["check", "kv-snapshot", "--script", FOUR, "--states", "1000"];
    let out = say(&check).exits(1).out;
    assert!(out.contains("Write skew") && out.contains("1 shard"), "{out}");

    let report = say(&[&check[..], &["--json"]].concat()).json();
    assert_eq!(report["states"], 0);
    assert_eq!(
        say(&["explain", report["link"].as_str().unwrap(), "--json"]).json()["anomaly"],
        "Write skew"
    );
}
