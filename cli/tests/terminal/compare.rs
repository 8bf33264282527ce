//! `coordinator compare`.

use serde_json::{Value, json};

use crate::heard::{say, say_with};

/// The texts of a row, one a run.
fn texts(comparison: &Value, id: &str) -> Vec<String> {
    let measures = comparison["measures"].as_array().expect("an array");
    let row = measures.iter().find(|it| it["id"] == id).expect("it is measured");
    let values = row["values"].as_array().expect("an array").iter();
    values.map(|it| it["text"].as_str().expect("a text").to_owned()).collect()
}

#[test]
fn compare_shows_that_a_coordinator_crash_blocks_2pc_but_not_3pc_or_paxos_commit() {
    let heard = say(&["compare", "2pc-coordinator-crash", "3pc", "paxos-commit", "--json"]);
    assert_eq!((heard.status, heard.err.as_str()), (0, ""));
    let comparison = heard.json();
    let protocols: Vec<_> = comparison["runs"].as_array().expect("an array").iter().collect();
    assert_eq!(protocols.len(), 3);
    assert_eq!(texts(&comparison, "blocked"), ["p1, p2 and p3", "no process", "no process"]);
    assert_eq!(texts(&comparison, "outcome"), ["undecided", "aborted", "committed"]);
    assert_eq!(texts(&comparison, "verdict"), ["nothing"; 3]);
    let ticks = texts(&comparison, "outcome_tick");
    assert!(ticks[0] == "not reached" && ticks[1].parse::<u32>().is_ok(), "{ticks:?}");
    let differ = comparison["measures"].as_array().expect("an array").iter();
    let differ: Vec<bool> = differ.map(|it| it["differs"] == true).collect();
    assert!(differ.is_sorted_by(|one, next| one >= next), "differences come first: {differ:?}");
    // Each link opens the run that was measured.
    for (place, run) in protocols.iter().enumerate() {
        let played = say(&["run", run["link"].as_str().expect("a link"), "--json"]).json();
        let messages = texts(&comparison, "messages")[place].clone();
        assert_eq!(played["measures"]["messages"].to_string(), messages);
    }
}

#[test]
fn compare_explains_why_a_fault_does_not_apply_to_a_protocol() {
    let of = ["--faults-of", "2pc-coordinator-crash", "--json"];
    let heard = say(&[&["compare", "2pc", "saga-choreographed"], &of[..]].concat()).json();
    let fault = |run: usize| heard["runs"][run]["faults"][0].clone();
    assert!(fault(0)["step"].is_u64() && fault(0)["why"].is_null());
    let words = "just before C's 1st log write: crash C";
    let why = "Saga (choreographed) has no coordinator";
    assert_eq!(fault(1), json!({ "words": words, "step": null, "why": why }));
}

#[test]
fn compare_marks_a_run_that_lacks_the_shared_fault_as_not_comparable() {
    let runs = ["compare", "2pc-coordinator-crash", "saga-orchestrated", "saga-choreographed"];
    let why = "Saga (choreographed) has no coordinator";

    let report = say(&[&runs[..], &["--json"]].concat()).json();
    let reasons = [0, 1, 2].map(|run| report["runs"][run]["not_same_test"].as_str());
    assert_eq!(reasons, [None, None, Some(why)]);
    assert_eq!(texts(&report, "outcome")[2], "completed");

    let printed = say(&runs).out;
    let row = printed.lines().find(|line| line.contains("Outcome")).expect("it is printed");
    assert!(row.ends_with(&format!("Not the same test: {why}")) && !row.contains("completed"));
}

#[test]
fn compared_runs_keep_their_own_faults_unless_the_faults_of_flag_is_given() {
    let own = say(&["compare", "2pc-coordinator-crash", "3pc-commit", "--json"]).json();
    assert_eq!(texts(&own, "outcome"), ["undecided", "committed"]);
    let of = ["--faults-of", "2pc-coordinator-crash"];
    let same = say(&[&["compare", "2pc-commit", "3pc-commit", "--json"], &of[..]].concat()).json();
    assert_eq!(texts(&same, "outcome"), ["undecided", "aborted"]);
}

#[test]
fn compare_prints_the_differing_measures_before_the_equal_measures() {
    let heard = say(&["compare", "2pc-commit", "2pc-pc"]);
    assert_eq!(heard.status, 0);
    let (differ, same) = heard.out.split_once("The same in every run:").expect("some is the same");
    assert!(differ.contains("Messages") && !differ.contains("Outcome"), "{}", heard.out);
    assert!(same.contains("committed"), "{}", heard.out);
}

#[test]
fn compare_exits_with_1_if_a_run_violates_a_property() {
    assert_eq!(say(&["compare", "2pc-commit", "m1"]).status, 1);
}

#[test]
fn compare_refuses_invalid_arguments() {
    say(&["compare", "2pc-commit"]).is_refused("expected 2 to 4 runs to compare, found 1.");
    let five = ["compare", "2pc", "2pc", "2pc", "2pc", "2pc"];
    say(&five).is_refused("expected 2 to 4 runs to compare, found 5.");
    say(&["compare", "2pc", "2pc-comit"]).is_refused_with(&["2pc-comit", "2pc-commit"]);
    say(&["compare", "2pc", "3pc", "--faults-of", "3pc"]).is_refused_with(&["3pc"]);
}

#[test]
fn compare_marks_only_runs_whose_faults_differ_and_gives_a_valid_link_for_every_run() {
    let absent = "protocol: 2pc\nonce the 1st PRE-COMMIT from C to p3 is in flight: crash C";
    let reordered = "protocol: 2pc\nafter step 22: cut the network between p3 and C, p1, p2\n\
        after step 30: crash C";
    let prevented = r#"{"coordinator": 1, "protocol": "2pc", "votes": ["yes", "yes"], "interventions": [
        {"when": {"step": 17}, "what": {"fail": {"process": "p2", "times": 1}}},
        {"when": {"step": 25}, "what": {"crash": "C"}}]}"#;

    for (file, variant, reasons) in [
        ("protocol: saga-orchestrated\nvotes: yes, fail", "2pc", [None, Some("s2 does not fail")]),
        (absent, "3pc-naive", [Some("never"), None]),
        (reordered, "saga-orchestrated", [None, Some("another order")]),
        (prevented, "3pc", [None, None]),
    ] {
        let report = say_with(&["compare", "-", variant, "--json"], file).json();
        for (run, expected) in report["runs"].as_array().expect("an array").iter().zip(reasons) {
            match (run["not_same_test"].as_str(), expected) {
                (Some(why), Some(expected)) => assert!(why.contains(expected), "{why}"),
                (why, expected) => assert_eq!(why, expected, "{file}"),
            }
            assert_ne!(say(&["run", run["link"].as_str().expect("a link")]).status, 2, "{file}");
        }
    }
}

#[test]
fn changing_the_participant_count_adapts_the_faults_of_a_library_run_but_not_of_a_file() {
    say(&["run", "m2", "--participants", "3"]).exits(1);
    say(&["run", "m1", "--participants", "1"]).is_refused_with(&["has no process p2"]);

    let file = "protocol: 2pc\njust after C receives its 3rd vote: crash C";
    say_with(&["run", "-", "--participants", "2"], file).exits(2);
}

#[test]
fn compare_lists_acks_separately_and_says_when_a_participant_starts_the_run() {
    let usual = say(&["compare", "2pc", "paxos-commit-replicated"]).out;
    assert!(usual.contains("9 + 3 ACKs = 12") && !usual.contains("starts run"), "{usual}");
    assert!(say(&["compare", "paxos-commit", "2pc"]).out.contains("A participant starts run 2"));
}

#[test]
fn compare_marks_a_run_with_a_different_number_of_participants() {
    let printed = say(&["compare", "2pc-commit", "3pc-commit", "3pc"]).out;
    assert!(printed.contains("Run 2 has N = 2, not 3") && !printed.contains("Run 3"), "{printed}");
}

#[test]
fn compare_and_batch_print_only_the_longest_lock_and_json_keeps_the_sum() {
    let pair = ["compare", "checkout-2pc-one-request", "checkout"];
    let report = say(&[&pair[..], &["--json"]].concat()).json();
    assert_eq!(texts(&report, "longest_lock_ticks"), ["94", "94"]);
    assert_eq!(texts(&report, "lock_ticks"), ["222", "18"]);

    for printed in [say(&pair).out, say(&["batch", "2pc", "checkout", "--seeds", "0..3"]).out] {
        assert!(
            printed.contains("Longest lock") && !printed.contains("holding locks"),
            "{printed}"
        );
    }
    let stores = say(&["compare", "kv-two-transactions", "kv-coordinator-crash"]).out;
    assert!(stores.contains("Messages") && !stores.contains("Longest lock"), "{stores}");
}

#[test]
fn compare_translates_a_sentence_that_only_one_protocol_can_read() {
    for (line, outcomes) in [
        ("p2 votes no", ["aborted", "compensated"]),
        ("step 2 fails", ["aborted", "compensated"]),
        ("crash the coordinator after it receives all votes", ["undecided", "not ended"]),
    ] {
        let report = say(&["compare", "2pc", "saga-orchestrated", "--with", line, "--json"]);
        let report = report.exits(0).json();
        assert_eq!(texts(&report, "outcome"), outcomes, "{line}");
        assert!([0, 1].iter().all(|run| report["runs"][run]["not_same_test"].is_null()), "{line}");
    }
    say(&["compare", "2pc", "3pc", "--with", "p9 votes no"]).is_refused_with(&["`2pc`: ", "p9"]);
}

#[test]
fn compare_adds_a_repair_to_the_shared_faults_and_marks_a_run_that_lacks_an_added_fault() {
    let runs = ["compare", "2pc-coordinator-crash", "saga-orchestrated", "--json", "--with"];
    let report = say(&[&runs[..], &["at tick 200: recover O"]].concat()).json();
    assert_eq!(texts(&report, "outcome"), ["aborted", "completed"]);

    let crash = ["--with", "at tick 20: crash C", "--json"];
    for other in ["saga-choreographed", "saga-events-completed"] {
        let report = say(&[&["compare", "2pc-commit", other], &crash[..]].concat()).json();
        assert_eq!(report["runs"][1]["not_same_test"], "Saga (choreographed) has no coordinator");
    }
}

#[test]
fn compare_gives_every_run_the_votes_that_are_named_and_no_others() {
    for (runs, line, outcomes) in [
        (["2pc-commit", "2pc-abort"], "p3 votes yes", ["committed", "committed"]),
        (["2pc-abort", "2pc-commit"], "p3 votes no", ["aborted", "aborted"]),
        (["2pc-abort", "2pc-commit"], "p1 crashes at tick 900", ["aborted", "committed"]),
    ] {
        let report = say(&["compare", runs[0], runs[1], "--with", line, "--json"]).json();
        assert_eq!(texts(&report, "outcome"), outcomes, "{line}");
        assert!([0, 1].iter().all(|run| report["runs"][run]["not_same_test"].is_null()), "{line}");
    }
}

#[test]
fn compare_translates_the_shared_faults_to_the_settings_that_are_given() {
    let runs = ["compare", "x13-charged-twice", "saga-choreographed", "--json"];
    let report = say(&[&runs[..], &["--with", "mistake: m14"]].concat()).json();
    assert!(report["runs"][1]["not_same_test"].is_null());
    assert!(texts(&report, "verdict").iter().all(|violated| violated != "nothing"));
}

#[test]
fn compare_marks_the_time_of_a_run_that_is_blocked_at_its_last_tick_as_growing() {
    let report = say(&["compare", "2pc-xa-orphan", "2pc-pa", "--json"]).json();
    assert_eq!(texts(&report, "blocked_ticks"), ["0+", "0"]);
}

#[test]
fn compare_suggests_protocols_for_a_name_that_it_does_not_know() {
    say(&["compare", "xa", "saga"]).is_refused_with(&["`saga-orchestrated`"]);
}

#[test]
fn a_shard_can_be_named_by_its_number_although_it_is_shown_as_a_database() {
    let crashed = |name| {
        let line = format!("at tick 10: crash {name}");
        say(&["run", "checkout-2pc-one-request", "--with", &line, "--json"]).exits(0).out
    };
    assert_eq!(crashed("Shard 1"), crashed("Inventory"));
}

#[test]
fn compare_gives_a_protocol_the_nearest_size_that_it_allows() {
    let runs = ["compare", "2pc-xa-orphan", "checkout"];
    assert!(say(&runs).out.contains("Run 2 has N = 3, not 2"));

    let resized = say(&[&runs[..], &["--with", "participants: 3"]].concat());
    assert!(resized.out.contains("Outcome") && !resized.out.contains("has N ="), "{}", resized.err);
}
