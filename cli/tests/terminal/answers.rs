//! The output that all checks share: the verdict, `check_status`, the links and the escaping.

use std::{fs, path::Path};

use coordinator_design::pattern_source;
use serde_json::Value;

use crate::heard::{Heard, command, say, say_with};

const BROKEN: &str = "check 2pc-unilateral --participants 2 --crashes 1";

fn with_input(line: &str, input: &str) -> Heard {
    say_with(&line.split_whitespace().collect::<Vec<_>>(), input)
}

fn design(id: &str) -> &'static str {
    pattern_source(id).expect("it is a pattern")
}

/// Asserts the exit status, and that the text and the JSON state the same verdict.
#[track_caller]
fn assert_verdict(line: &str, input: &str, status: i32, verdict: Option<&str>) {
    let text = with_input(line, input).exits(status).out;
    let first = text.split(['.', ',']).next().unwrap_or_default().to_lowercase();
    let stated = ["pass", "fail", "inconclusive"].into_iter().find(|word| *word == first);
    assert_eq!(stated, verdict, "{text}");

    let report = with_input(&format!("{line} --json"), input).exits(status).json();
    assert_eq!(report.get("check_status"), Some(&Value::from(verdict)), "{line}");
}

#[test]
fn protocol_lab_design_and_saga_checks_give_the_same_verdict_in_text_json_and_exit_status() {
    let program = command("lab new 2pc").out;
    assert_verdict("check 2pc --participants 1", "", 0, Some("pass"));
    assert_verdict(BROKEN, "", 1, Some("fail"));
    assert_verdict("check 2pc --crashes 1 --states 10", "", 3, Some("inconclusive"));
    assert_verdict("lab check - --participants 1", &program, 0, Some("pass"));
    assert_verdict("design check -", design("outbox"), 0, Some("pass"));
    assert_verdict("design check -", design("outbox-dual-write"), 1, Some("fail"));
    assert_verdict("design check - --states 5", design("outbox"), 3, Some("inconclusive"));
    assert_verdict("saga check -", &command("saga new order").out, 0, Some("pass"));
    assert_verdict("saga check -", &command("saga new parallel").out, 1, Some("fail"));
}

#[test]
fn a_check_that_finds_a_violation_reports_no_pass_even_with_expect_skip_or_a_custom_goal() {
    assert_verdict(&format!("{BROKEN} --expect found"), "", 0, Some("fail"));
    assert_verdict(&format!("{BROKEN} --skip 50"), "", 0, None);
    assert_verdict(&format!("{BROKEN} --goal (violated)and(down(C))"), "", 0, None);
    assert_verdict("check kv-lost-update --goal violated(LOST-UPDATE)", "", 1, Some("fail"));
}

#[test]
fn a_finished_search_for_a_reachability_goal_reports_neither_pass_nor_fail() {
    assert_verdict("check 2pc --participants 2 --crashes 1 --goal blocked", "", 0, None);
    assert_verdict("check 2pc --participants 1 --goal blocked --expect found", "", 1, None);
    assert_verdict("check 2pc --crashes 1 --goal blocked --states 5", "", 3, Some("inconclusive"));
}

#[test]
fn invalid_input_is_an_error_in_the_json_of_a_check() {
    for check in ["check", "lab check", "saga check", "design check", "check --crashes x"] {
        let heard = command(&format!("{check} missing.txt --json")).exits(2);
        let report = heard.json();
        assert_eq!(report["check_status"], "error");
        assert!(heard.err.contains(report["error"].as_str().unwrap()), "{}", heard.err);
        assert_eq!(command(&format!("{check} missing.txt")).exits(2).out, "");
    }
    assert_eq!(command("run missing.txt --json").exits(2).out, "");
}

#[test]
fn a_failed_check_prints_the_cause_and_the_fix_before_the_bounds_and_the_links() {
    let out = command(BROKEN).out;
    let parts =
        ["Fail. ", "\nWhy, by step:", "\nThe fix:", "\nBounds:", "\nRun: #/", "\nTo open a link"];
    let places = parts.map(|part| out.find(part).expect(part));
    assert!(places.is_sorted(), "{out}");
}

#[test]
fn the_cause_of_a_blocked_run_is_told_once_and_in_order() {
    let out = command("check 2pc --participants 2 --crashes 1 --goal blocked").out;
    assert_eq!(out.matches("p2 knows the outcome").count(), 1, "{out}");
    assert!(out.lines().any(|line| line.trim_start().starts_with("Without the crash")), "{out}");
}

#[test]
fn advice_on_opening_links_is_printed_only_for_links_without_a_base_url() {
    let advice = |flags: &str| command(&format!("{BROKEN} {flags}")).out.matches("To open").count();
    assert_eq!(["", "--links", "--links=always"].map(advice), [1; 3]);
    assert_eq!(["--json", "--base-url http://localhost/", "--links=never"].map(advice), [0; 3]);
    with_input("design check --links -", design("outbox")).exits(0);
}

#[test]
fn run_explain_and_shrink_print_no_advice_on_opening_links() {
    let out = command("run 2pc-commit").out;
    assert!(out.ends_with("Link: #/play/2pc-commit@39\n"), "{out}");
    for line in ["explain 2pc-commit", "shrink m1-yes-before-force"] {
        assert!(!command(line).out.contains("To open"), "{line}");
    }
}

#[test]
fn design_check_reports_every_file_even_if_one_is_invalid() {
    let file = |name: &str, source: &str| {
        let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("several-{name}.design"));
        fs::write(&path, source).unwrap();
        path.display().to_string()
    };
    let good = file("good", design("outbox"));
    let broken = file("broken", design("outbox-dual-write"));
    let invalid = file("invalid", "design 1");

    let heard = say(&["design", "check", &good, &invalid, &broken, "--json"]).exits(2);
    let report = heard.json();
    let statuses = [0, 1, 2].map(|index| report["files"][index]["check_status"].clone());
    assert_eq!(statuses, ["pass", "error", "fail"]);
    assert_eq!(report["check_status"], "error");
    assert_eq!(report["files"][2]["result"], "broken");
    assert!(heard.err.contains(&invalid), "{}", heard.err);

    let out = say(&["design", "check", &good, &broken]).exits(1).out;
    assert!(out.starts_with("Fail. Checked 2 files: 1 failed, 1 passed.\n"), "{out}");
}

#[test]
fn compare_exits_with_1_only_if_a_run_violates_a_property() {
    command("compare kv-lost-update kv-for-update").exits(0);
    command("compare m1-yes-before-force 2pc-commit").exits(1);
}

#[test]
fn unicode_direction_overrides_are_escaped_in_reports_but_not_in_formatted_source() {
    let source = design("outbox").replace("Every order", "Every\u{202e} order");
    assert!(with_input("design check -", &source).out.contains(r"Every\u202e order"));

    let heard = with_input("design check - --json", &source);
    assert!(!heard.out.contains('\u{202e}'));
    assert_eq!(heard.json()["rules"][1]["name"], "Every\u{202e} order ships");
    say(&["run", "a\u{2066}.txt"]).is_refused_with(&[r"a\u2066.txt"]);

    let program = format!("// \u{202e}\n{}", command("lab new 2pc").out);
    assert!(with_input("lab fmt -", &program).exits(0).out.contains('\u{202e}'));
}

#[test]
fn the_count_of_transitions_has_thousands_separators() {
    let out =
        say(&["check", "2pc", "--participants", "2", "--crashes", "1", "--recoveries", "1"]).out;
    let (count, _) = out.lines().find_map(|line| line.split_once(" transitions")).expect(&out);
    assert!(count.contains(','), "{out}");
}
