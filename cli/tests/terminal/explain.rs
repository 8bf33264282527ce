//! `coordinator explain` and `crash-map`.

use crate::heard::say;

#[test]
fn explain_reports_the_phases_the_outcome_and_the_cause_of_a_run() {
    let heard = say(&["explain", "m2-commit-before-force", "--json"]);
    let json = heard.json();
    assert_eq!((heard.status, json["result"].as_str()), (1, Some("violated")));
    assert_eq!(json["outcome"], "p1 committed, but p2 aborted.");
    let crash = "C crashed before it logged “commit”.";
    assert_eq!(json["cause"][1], serde_json::json!({"sentence": crash, "step": 17}));
    assert_eq!(
        (&json["beats"][0]["first_step"], &json["beats"][0]["title"]),
        (&1.into(), &"Prepare".into())
    );
    let text = say(&["explain", "2pc-commit@5"]);
    assert!(
        text.status == 0 && text.out.starts_with("The transaction is committed.\n"),
        "{}",
        text.out
    );
}

#[test]
fn explain_says_when_the_enabled_mistake_is_not_the_cause_and_links_to_a_run_where_it_is() {
    // A partition splits 3PC, whose mistake M13 concerns only restarts.
    let split = say(&[
        "explain",
        "--links",
        "#/play/197Y9hwYAAzNwYwECAgYEEAUAAQEABwYBAQEKUFJFLUNPTU1JVAALJg6Oq-36DA",
    ]);
    let (why, harm) = split.out.split_once("A run that needs the changed rule:").expect(&split.out);
    assert!(why.contains("under the right rules too"), "{why}");
    assert!(harm.contains("#/play/m13-fresh-voter?autoplay"), "{harm}");

    assert!(!say(&["explain", "m13-fresh-voter"]).out.contains("right rules"));
}

#[test]
fn a_crash_map_gives_the_result_of_a_crash_with_or_without_a_restart_and_needs_a_known_process() {
    let result = |more: &[&str]| {
        let json =
            say(&[&["crash-map", "2pc-commit", "--process", "C", "--json"], more].concat()).json();
        assert_eq!(json["moments"][9]["step"], 10);
        json["moments"][9]["result"].clone()
    };
    assert_eq!((result(&[]), result(&["--restart"])), ("blocked".into(), "aborted".into()));
    let wrong = say(&["crash-map", "2pc-commit", "--process", "p9"]);
    assert_eq!(wrong.status, 2);
    assert!(
        wrong.err.contains("unknown process `p9`; this run has C, p1, p2 and p3"),
        "{}",
        wrong.err
    );
}

#[test]
fn a_crash_that_a_recording_does_not_cover_has_an_unknown_result() {
    let runs = std::fs::read_to_string("../tests/stored_data/fe747e2b/runs.jsonl").unwrap();
    let run = runs.lines().find(|line| line.contains("python.run.json")).unwrap();
    let run: serde_json::Value = serde_json::from_str(run).unwrap();
    let recording = run["link"].as_str().unwrap();
    let json = say(&["crash-map", recording, "--process", "p1", "--restart", "--json"]).json();
    let moments = json["moments"].as_array().unwrap();
    assert!(moments.iter().any(|it| it["result"] == "unknown"), "{json}");
    let cause = say(&["explain", recording, "--json"]).json()["cause"].clone();
    assert!(cause.as_array().unwrap().iter().any(|it| it["line"].is_u64()), "{cause}");
}

#[test]
fn check_prints_the_cause_of_a_counterexample_before_the_details_of_the_violation() {
    let check = ["check", "m2-commit-before-force", "--crashes", "1", "--recoveries", "1"];
    let (text, json) = (say(&check).out, say(&[&check[..], &["--json"]].concat()).json());
    let explained = say(&["explain", json["link"].as_str().unwrap(), "--json"]).json();
    assert_eq!(json["explanation"], explained);
    let position = |field: &serde_json::Value| text.find(field.as_str().unwrap()).unwrap();
    assert!(position(&explained["cause"][0]["sentence"]) < position(&json["why"]), "{text}");
    assert!(
        say(&["check", "2pc-commit", "--crashes", "0", "--json"]).json()["explanation"].is_null()
    );
}

#[test]
fn explain_links_a_faulty_run_to_its_fix_and_a_correct_run_to_the_mistake_it_avoids() {
    let explain = |run| say(&["explain", run, "--json", "--base-url", "http://localhost/"]).json();
    let (wrong, right) = (explain("m21-no-outbox"), explain("saga-events-outbox"));
    assert_eq!(wrong["fix"]["wrong"], "Publish without an outbox");
    assert_eq!(wrong["fix"]["link"], "http://localhost/#/play/saga-events-outbox");
    assert_eq!((&wrong["safeguards"], &right["fix"]), (&serde_json::json!([]), &().into()));
    assert_eq!(right["safeguards"][0]["mistake"], "M21");
    assert_eq!(right["safeguards"][0]["link"], "http://localhost/#/play/m21-no-outbox");
    let text = say(&["explain", "m21-no-outbox"]).out;
    let places =
        ["Why, by step:", "The fix:", "What happens, by step:"].map(|it| text.find(it).expect(it));
    assert!(places.is_sorted(), "{text}");
}

#[test]
fn the_crash_map_of_a_lab_file_uses_the_requested_number_of_participants() {
    let map = |more: &[&str]| {
        let file = "tests/terminal/sources/retried-prepare.lab";
        say(&[&["crash-map", file, "--process", "p3"], more].concat())
    };
    let (default, two) = (map(&[]), map(&["--participants", "2"]));
    assert!(default.status == 0 && default.err.contains("has 3 participants"), "{}", default.err);
    assert!(two.status == 2 && two.err.contains("p1 and p2."), "{}", two.err);
    assert!(!map(&["--participants", "3"]).err.contains("--participants"));
    assert_eq!(map(&["--participants", "0"]).status, 2);
}
