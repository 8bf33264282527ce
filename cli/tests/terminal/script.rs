//! `--script`, which gives the transactions that a built-in key-value store runs.

use serde_json::{Value, json};

use crate::heard::{Heard, say};

const DEPOSITS: &str = "savings = $100\r\nT1: r(savings) w(savings = savings + 10)\r\n\
    T2: r(savings) w(savings = savings + 20)";

#[test]
fn run_explain_and_check_accept_a_transaction_script_with_values() {
    let run = say(&["run", "kv", "--participants", "1", "--script", DEPOSITS]).exits(0).out;
    assert!(run.contains("READ savings"), "{run}");
    let explained = say(&["explain", "kv-no-locks", "--script", DEPOSITS]).out;
    assert!(explained.contains("savings"), "{explained}");
    say(&["check", "kv-no-locks", "--script", DEPOSITS, "--crashes", "0", "--json"]).finds("SER");
    say(&["check", "kv-no-locks", "--script", "r(one); w(other = 5)", "--participants", "1"])
        .exits(0);
}

#[test]
fn an_invalid_script_is_refused() {
    say(&["run", "kv", "--script", "w(m = n + 1)"]).is_refused_with(&["--script: T1", "`r(n)`"]);
    say(&["check", "2pc", "--script", DEPOSITS]).is_refused_with(&["does not take a script"]);
}

const ORPHAN: &str = "parent = 1; child = 0; T1: r(parent) r(child) w(child = 1 if parent = 1); \
    T2: w(parent = 0) r(child) w(child = 0 if child = 1)";
const LOCKED_PARENT: &str = "parent = 0; n = 0; T1: r(parent for update) r(n) w(n = n + 1); \
    T2: r(parent for update) r(n) w(n = n + 1)";
const SER: &str = "violated(SER)";
const LOST_UPDATE: &str = "violated(LOST-UPDATE)";

/// Checks a script on one shard, unless `more` lists the votes of several.
fn check(level: &str, script: &str, goal: &str, more: &[&str]) -> Heard {
    let votes: &[&str] = if more.contains(&"--votes") { &[] } else { &["--votes", "yes"] };
    say(&[&["check", level, "--script", script, "--goal", goal], votes, more].concat())
}

fn kinds(report: &Value) -> Vec<&str> {
    let warnings = report["warnings"].as_array().into_iter().flatten();
    warnings.filter_map(|warning| warning["kind"].as_str()).collect()
}

fn text(value: &Value) -> &str {
    value.as_str().expect("it is a string")
}

#[test]
fn a_script_that_passes_only_because_a_write_with_a_false_condition_locks_fails() {
    let report = check("kv-snapshot", ORPHAN, SER, &["--json"]).exits(1).json();
    let finding =
        "The serialisable (SER) property can be violated if T2's write of child matches no row.";
    assert_eq!((text(&report["result"]), text(&report["sentence"])), ("none", finding));
    assert_eq!(report["caveats"].as_array().map(Vec::len), Some(1));
    assert_eq!(report["caveats"][0]["sentence"], finding);

    let run = say(&["explain", text(&report["caveats"][0]["link"]), "--json"]).json();
    assert_eq!(run["anomaly"], "Write skew");
    assert!(kinds(&run).is_empty(), "{run}");
    let full = say(&["check", "kv-snapshot", "--participants", "1", "--script", ORPHAN]).exits(1);
    assert!(full.out.starts_with(&format!("Fail. {finding}")), "{}", full.out);
}

#[test]
fn the_property_that_a_skipped_write_violates_is_not_listed_as_holding() {
    let report = check("kv-snapshot", ORPHAN, SER, &["--json"]).exits(1).json();
    let properties = report["properties"].as_array().expect("it is a list");
    let row = properties.iter().find(|it| it["id"] == "SER").expect("it is listed");
    assert_eq!(row["result"], "violated");
    assert_eq!(row["link"], report["caveats"][0]["link"]);

    let shown = check("kv-snapshot", ORPHAN, SER, &["--links=always"]).exits(1).out;
    assert_eq!(shown.matches(text(&row["link"])).count(), 1, "{shown}");

    let all = check("kv-snapshot", ORPHAN, "violated", &["--json"]).exits(1).json();
    let rows = all["properties"].as_array().expect("it is a list");
    assert!(rows.iter().all(|row| row["result"] != "holds"), "{all}");
}

#[test]
fn a_skipped_conditional_write_contradicts_expect() {
    let ordered = format!("{ORPHAN}; order: T1 T1 T1 T1 T2 T2 T2 T2");
    check("kv-snapshot", &ordered, SER, &["--expect", "none"]).exits(1);
    check("kv-snapshot", &ordered, SER, &["--expect", "found"]).exits(1);
}

#[test]
fn a_script_must_be_serialisable_but_a_bare_protocol_only_keeps_the_promise_of_its_level() {
    let file = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../tests/protocols/full_check/trusted/lost-update.txt"
    );
    for flags in [&[][..], &["--crashes", "1"], &["--goal", "safety"]] {
        let out = say(&[&["check", file], flags].concat()).exits(1).out;
        assert!(out.starts_with("Fail. ") && out.contains("Lost update: Both commit"), "{out}");
    }

    let level = ["check", "kv-read-committed", "--participants", "1"];
    let bare = say(&[&level[..], &["--crashes", "0"]].concat()).exits(0).out;
    assert!(bare.contains("that read committed promises"), "{bare}");
    let locked = "n = 0; T1: r(n for update) w(n); T2: r(n for update) w(n)";
    let out = say(&[&level[..], &["--script", locked]].concat()).exits(0).out;
    assert!(out.contains("only for these transactions: read committed allows"), "{out}");
}

#[test]
fn a_write_whose_condition_is_always_true_causes_no_caveat() {
    let script = ORPHAN.replace("if child = 1", "if child >= 0");
    let report = check("kv-snapshot", &script, SER, &["--json", "--strict"]).exits(0).json();
    assert_eq!(report["caveats"], json!([]));
    assert!(kinds(&report).is_empty(), "{report}");
}

#[test]
fn conditional_transfers_pass_only_if_the_balance_covers_both() {
    let transfer = |sum| format!("w(a = a - {sum} if a >= {sum}) w(b = b + {sum})");
    for (balance, first, second, status) in
        [(100, 10, 20, 0), (100, 20, 10, 0), (30, 10, 20, 0), (29, 10, 20, 3)]
    {
        let script =
            format!("a = {balance}; b = 100; T1: {}; T2: {}", transfer(first), transfer(second));
        check("kv-read-committed", &script, SER, &[]).exits(status);
    }
}

#[test]
fn a_conditional_write_caveat_does_not_depend_on_how_the_transactions_are_numbered() {
    let order = "w(quota = quota - 1 if quota > 0) r(n) w(n = n + 1)";
    for place in 0..3 {
        let mut transactions = [order; 3];
        transactions[place] = "w(quota = 0)";
        let [first, second, third] = transactions;
        let script = format!("quota = 1; n = 0; T1: {first}; T2: {second}; T3: {third}");
        let out = check("kv-read-committed", &script, LOST_UPDATE, &[]).exits(1).out;
        assert!(out.contains("(LOST-UPDATE) can occur if"), "{out}");
    }
}

#[test]
fn a_write_whose_condition_is_false_only_at_a_boundary_value_still_causes_a_caveat() {
    for condition in ["0 < child", "1 - child <= 0", "child != 0", "child >= 1", "child > 0"] {
        let script = ORPHAN.replace("if child = 1", &format!("if {condition}"));
        check("kv-snapshot", &script, SER, &[]).exits(1);
    }
}

#[test]
fn a_script_passes_if_it_locks_before_reading_its_condition_and_fails_if_it_locks_after() {
    let script = |reads: &str| {
        format!(
            "lock = 0; a = 0; b = 0; T1: {reads} w(a = 1 if a + b = 0); T2: {reads} w(b = 1 if a + b = 0)"
        )
    };
    let late = script("r(a) r(b) r(lock for update)");
    check("kv-read-committed", &late, SER, &[]).exits(1);

    let early = script("r(lock for update) r(a) r(b)");
    let report = check("kv-read-committed", &early, SER, &["--json", "--strict"]).exits(0).json();
    assert_eq!(report["caveats"], json!([]));
    assert!(kinds(&report).is_empty(), "{report}");
}

#[test]
fn an_insert_that_races_with_the_deletion_of_its_parent_is_a_violation_without_warnings() {
    let script = "rule = 1; on = 0; T1: r(rule) r(on) w(on = 1 if rule = 1); T2: w(rule = 0) r(on)";
    let report = check("kv-snapshot", script, SER, &["--json"]).exits(1).json();
    assert!(kinds(&report).is_empty(), "{report}");
}

#[test]
fn an_anomaly_that_involves_a_write_with_a_false_condition_has_a_warning() {
    let script = "n = 0; T1: r(n) w(n = 5); T2: r(n) w(n = n - 1 if n > 0)";
    let report = check("kv-read-committed", script, LOST_UPDATE, &["--json"]).exits(1).json();
    assert_eq!(kinds(&report), ["false-condition"]);
    for command in ["run", "explain"] {
        let out = say(&[command, text(&report["link"])]).out;
        assert!(out.contains("Warning: T2's write of n has a false condition"), "{out}");
    }
}

#[test]
fn a_missing_transaction_label_or_a_misspelt_key_is_a_warning_in_a_run_and_an_error_in_a_check() {
    let cases = [
        (
            "n = 0; T1: r(n for update) w(n); T2: r(n); w(n)",
            "before w(n) starts another transaction, T3",
        ),
        ("T1: r(x); w(x)", "before w(x) starts another transaction, T2"),
        ("seats = 1; T1: r(seats) w(seats); T2: r(seat) w(seat)", "Did you mean “seats”?"),
    ];
    for (script, words) in cases {
        let run = ["run", "kv", "--participants", "1", "--script", script, "--json"];
        let run = say(&run).exits(0).json();
        for command in ["run", "explain"] {
            let out = say(&[command, text(&run["link"])]).exits(0).out;
            assert_eq!(out.matches(words).count(), 1, "{out}");
        }
        say(&["check", text(&run["link"])]).is_refused_with(&[words]);
        check("kv", script, LOST_UPDATE, &[]).is_refused_with(&[words]);
    }
    for script in ["r(x); w(x)", "r(n); T2: w(n)", "T1: r(seats); T2: r(seat)"] {
        assert_eq!(kinds(&say(&["run", "kv", "--script", script, "--json"]).json()), [""; 0]);
    }
}

#[test]
fn an_anomaly_that_needs_several_shards_says_so() {
    let two = ["--votes", "yes,yes", "--json"];
    let report = check("kv-read-committed", LOCKED_PARENT, LOST_UPDATE, &two).exits(1).json();
    assert!(text(&report["sentence"]).ends_with("but it needs several shards."), "{report}");
    assert_eq!(report["notes"][0]["kind"], "one-shard");
    say(&["check", text(&report["notes"][0]["link"]), "--goal", LOST_UPDATE]).exits(0);

    let out = say(&["explain", text(&report["link"])]).out;
    assert!(out.starts_with("Lost update across shards: "), "{out}");
    let replay = say(&["explain", text(&report["explanation"]["one_shard"]["link"]), "--json"]);
    assert_eq!(replay.json()["anomaly"], Value::Null);

    let replayed = say(&["check", text(&report["link"]), "--json"]).exits(1).json();
    let sentence = text(&replayed["sentence"]);
    assert!(
        sentence.starts_with("The given run") && sentence.ends_with("several shards."),
        "{sentence}"
    );

    let unlocked = LOCKED_PARENT.replace(" for update", "");
    let report = check("kv-read-committed", &unlocked, LOST_UPDATE, &two).exits(1).json();
    assert!(!report["sentence"].to_string().contains("shards"), "{report}");
    assert_eq!(report["explanation"]["one_shard"], Value::Null);
}

#[test]
fn a_caveat_is_undecided_if_the_search_that_skips_a_conditional_write_reaches_a_limit() {
    // The script as written has just fewer states than this.
    let more = ["--states", "1130", "--json"];
    let report = check("kv-snapshot", ORPHAN, SER, &more).exits(3).json();
    assert_eq!(
        (&report["result"], &report["caveats"][0]["undecided"]),
        (&json!("none"), &json!(true))
    );
}

#[test]
fn a_conditional_write_caveat_names_every_write_whose_condition_is_false() {
    let script = "a = 1; b = 0; c = 0; T1: r(a) r(b) r(c) w(b = 1) w(c = 1 if c = 9); \
        T2: r(b) w(a = 0) w(b = 0 if b = 1)";
    let out = check("kv-snapshot", script, SER, &[]).exits(1).out;
    assert!(out.contains("if T1's write of c and T2's write of b match no row."), "{out}");
}

#[test]
fn a_script_fails_if_it_has_an_anomaly_only_when_two_conditional_writes_are_both_skipped() {
    let script =
        "a = 0; b = 0; T1: w(a = 0 if a > 0) w(b = b + 1); T2: w(b = 0 if b > 0) w(a = a + 1)";
    let out = check("kv-snapshot", script, SER, &[]).exits(1).out;
    assert!(out.contains("if T1's write of a and T2's write of b match no row."), "{out}");
}

#[test]
fn too_many_conditional_writes_make_a_check_inconclusive() {
    let script = format!("T1: r(n){}", " w(n = 1 if n = 1)".repeat(5));
    let report = check("kv-snapshot", &script, SER, &["--json"]).exits(3).json();
    assert!(text(&report["sentence"]).contains("Keep at most 4 "), "{report}");
}

#[test]
fn a_check_finds_a_lost_update_behind_a_conditional_write_that_matches_no_row() {
    let script = "n = 0; T1: w(n = 5 if n > 9) r(n) w(n = n + 1); T2: w(n = n + 1)";
    check("kv-read-committed", script, LOST_UPDATE, &[]).exits(1);
}

#[test]
fn a_check_is_inconclusive_if_the_script_with_a_skipped_write_is_too_long() {
    let reads = " r(n)".repeat(6);
    let script = format!("n = 0; T1: w(n = 5 if n > 9) w(n = n + 1){reads}; T2: w(n = n + 1)");
    let out = check("kv-read-committed", &script, SER, &[]).exits(3).out;
    assert!(out.contains("too many operations"), "{out}");
}

#[test]
fn undecided_write_conditions_share_one_caveat_whose_remedy_settles_them() {
    let order = "w(n = n - 1 if n > 0) w(sold = sold + 1)";
    let script = format!("n = 1; sold = 0; T1: {order}; T2: {order}");
    let report = check("kv-read-committed", &script, SER, &["--json"]).exits(3).json();
    assert_eq!(report["caveats"].as_array().map(Vec::len), Some(1));
    assert!(text(&report["sentence"]).contains("Read the key “for update”"), "{report}");
    let rows = report["properties"].as_array().expect("it is a list");
    assert!(rows.iter().all(|row| row["result"] != "holds"), "{report}");

    let locked = script.replace("w(n =", "r(n for update) w(n =");
    check("kv-read-committed", &locked, SER, &[]).exits(0);
}

const OPPOSITE: &str = "a = 10; b = 10; T1: r(a for update) r(b for update) w(a = a - 1); \
    T2: r(b for update) r(a for update) w(a = a - 1)";
const VERSION_CHECK: &str =
    "ver = 0; T1: r(ver) w(ver = 1 if ver = 0); T2: r(ver) w(ver = 1 if ver = 0)";

fn note(report: &Heard, kind: &str) -> Option<Value> {
    let report: Value = serde_json::from_str(&report.out).expect("it is JSON");
    report["notes"].as_array()?.iter().find(|note| note["kind"] == kind).cloned()
}

#[test]
fn a_possible_deadlock_is_a_note_and_does_not_fail_a_strict_check() {
    let out = check("kv-read-committed", OPPOSITE, "safety", &["--strict"]).exits(0).out;
    let lines: Vec<_> = out.lines().collect();
    assert!(lines[0].starts_with("Pass. "), "{out}");
    assert!(lines[1].starts_with("Note: These transactions can deadlock without a fault"), "{out}");
    assert!(lines[1].contains("use one lock order in every transaction: a, then b."), "{out}");
    assert_eq!(lines[2], "  T1 waits for T2's lock on b, and T2 waits for T1's lock on a.");

    let link = out.split_once("The deadlock:\n  Run: ").and_then(|(_, rest)| rest.lines().next());
    let story = say(&["explain", link.expect("it has a link")]).out;
    assert!(story.contains("T2 waits for T1's lock on a: a deadlock."), "{story}");

    let fixed =
        OPPOSITE.replace("r(b for update) r(a for update)", "r(a for update) r(b for update)");
    let out = check("kv-read-committed", &fixed, "safety", &[]).exits(0).out;
    assert!(!out.contains("deadlock"), "{out}");
}

#[test]
fn a_possible_deadlock_is_also_noted_when_the_check_fails_or_is_inconclusive() {
    let script = "T1: r(x) w(y) w(x); T2: r(x) w(x) w(y)";
    let failed = check("kv-read-committed", script, LOST_UPDATE, &["--json"]).exits(1);
    let limited = check("kv-read-committed", script, "safety", &["--json", "--states", "10"]);
    for report in [failed, limited.exits(3)] {
        assert!(note(&report, "deadlock").is_some(), "{}", report.out);
    }
}

#[test]
fn a_deadlock_note_lists_the_waiting_transactions_and_suggests_locking_changes() {
    for (script, advice, why) in [
        (
            "n = 0; T1: r(n) w(n); T2: r(n) w(n)",
            "To prevent that, change r(n) to r(n for update) in T1 and T2.",
            "T1 waits for T2's lock on n, and T2 waits for T1's lock on n.",
        ),
        (
            "T1: r(a) w(a) w(b); T2: w(b) w(a)",
            "change r(a) to r(a for update) in T1, and use one lock order in every transaction: a, then b.",
            "T1 waits for T2's lock on b, and T2 waits for T1's lock on a.",
        ),
        (
            "a = 1; b = 1; T1: r(a) w(b = a); T2: r(b) w(a = b)",
            "a, then b. If a statement cannot move, take its lock earlier, as with r(a for update).",
            "T1 waits for T2's lock on b, and T2 waits for T1's lock on a.",
        ),
        (
            "T1: r(a) w(b); T2: w(b) r(a); T3: w(a)",
            "To prevent that, use one lock order in every transaction: a, then b.",
            "T1 waits for T2's lock on b, T2 waits behind T3 for the lock on a, and T3 waits for T1's lock on a.",
        ),
    ] {
        let report = check("kv-timeout", script, "safety", &["--json", "--states", "10"]);
        let note = note(&report, "deadlock").expect(script);
        assert!(text(&note["sentence"]).contains(advice), "{note}");
        assert_eq!(note["why"], why);
    }
}

#[test]
fn a_deadlock_note_says_when_it_involves_a_write_with_a_false_condition() {
    let script = "a = 0; b = 0; T1: w(a = 1 if a > 0) w(b); T2: w(b) w(a)";
    let report = check("kv-read-committed", script, "safety", &["--json"]);
    let note = note(&report, "deadlock").expect("the write locks its row");
    assert!(text(&note["why"]).contains("T1's write of a has a false condition"), "{note}");
}

#[test]
fn an_anomaly_in_a_script_with_a_version_check_suggests_the_optimistic_locking_design() {
    for (level, goal, status) in [
        ("kv-read-committed", LOST_UPDATE, 1),
        ("kv-read-committed", "violated", 1),
        ("kv-no-locks", "violated", 1),
    ] {
        let out = check(level, VERSION_CHECK, goal, &[]).exits(status).out;
        assert!(out.contains("“if” sees the client's copy of ver, unlike SQL's WHERE"), "{out}");

        let id =
            out.split_once("`coordinator design new ").and_then(|(_, it)| it.split('`').next());
        let design = say(&["design", "new", id.expect("it names a pattern")]).exits(0).out;
        assert!(design.starts_with("design 1 \"Optimistic locking\""), "{design}");
    }
}

#[test]
fn a_version_check_is_not_offered_as_the_cure_of_write_skew() {
    let script = "a = 1; b = 1; T1: r(a) r(b) w(a = 0 if b > 0); T2: r(a) r(b) w(b = 0 if a > 0)";
    let out = check("kv-snapshot", script, "violated(WRITE-SKEW)", &[]).exits(1).out;
    assert!(out.contains("prevents write skew only if both transactions update"), "{out}");
}

#[test]
fn the_note_on_conditions_using_client_side_values_needs_a_stale_read_and_an_anomaly() {
    let locked = "ver = 0; T1: r(ver for update) w(ver = 1 if ver = 0); T2: r(ver) w(ver = 2)";
    let atomic = "ver = 0; T1: w(ver = 1 if ver = 0); T2: r(ver) w(ver = 2)";
    for (level, script, goal, status) in [
        ("kv-read-committed", locked, LOST_UPDATE, 1),
        ("kv-read-committed", atomic, LOST_UPDATE, 1),
        ("kv-read-committed", VERSION_CHECK, "commit", 0),
        ("kv-snapshot", VERSION_CHECK, LOST_UPDATE, 0),
    ] {
        let report = check(level, script, goal, &["--json"]).exits(status);
        assert_eq!(note(&report, "client-copy"), None, "{level}: {script}");
    }
}

#[test]
fn a_script_report_prints_the_cause_before_its_notes_and_leaves_the_schedule_to_json() {
    for (level, goal) in [("kv-read-committed", LOST_UPDATE), ("kv-no-locks", "violated")] {
        let out = check(level, VERSION_CHECK, goal, &[]).exits(1).out;
        assert!(out.find("\nWhy, by step:").unwrap() < out.find("client's copy").unwrap(), "{out}");
        assert!(!out.lines().any(|line| line.ends_with(" next")), "{out}");
    }

    // The second transaction reads `x` in time only if its messages overtake those of the first.
    let late = "T1: r(x) w(x); T2: r(y) w(y) r(z) w(z) r(x) w(x)";
    let out = check("kv-read-committed", late, LOST_UPDATE, &[]).exits(1).out;
    assert!(!out.lines().any(|line| line.ends_with(" next")), "{out}");
    let report = check("kv-read-committed", late, LOST_UPDATE, &["--json"]).json();
    assert!(report["ordering"][0].is_string(), "{report}");
}

#[test]
fn an_unknown_isolation_level_is_refused_with_the_list_of_levels() {
    let levels =
        ["`kv-no-locks`", "`kv-read-committed`", "`kv-shard-snapshot`", "`kv-snapshot`", "`kv`"];
    for name in ["kv-read-uncommitted", "kv-serializable", "KV-Repeatable-Read"] {
        say(&["check", name]).is_refused_with(&levels);
    }
    say(&["run", "kv-lost-updat"]).is_refused_with(&["`kv-lost-update`"]);
}
