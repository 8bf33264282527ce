//! Solutions that differ from a model answer only on a rare input get the right verdict.

use serde_json::Value;

use super::rules::{check_rules, solution};

/// Checks each solution in `inputs.toml` whose task is chosen.
fn assert_verdicts(is_chosen: impl Fn(u8) -> bool) {
    let cases: Value = toml::from_str(include_str!("inputs.toml")).unwrap();
    let mut wrong = Vec::new();
    for (name, case) in cases.as_object().unwrap() {
        let task = u8::try_from(case["task"].as_u64().unwrap()).unwrap();
        if !is_chosen(task) {
            continue;
        }

        let edits = case["edits"].as_array().unwrap().iter();
        let edits: Vec<_> =
            edits.map(|edit| (edit[0].as_str().unwrap(), edit[1].as_str().unwrap())).collect();
        let report = check_rules(&solution(name, task, &edits), task).json();
        let broken = &report["task"]["broken_rule"];
        let warning = &report["task"]["warning"];
        if broken["rule"] != case["breaks"] || report["task"]["passed"] != broken.is_null() {
            wrong.push(format!("{name}: {} {}", broken["rule"], broken["what"]));
        } else if broken.is_null() && warning["rule"] != case["warns"] {
            wrong.push(format!("{name} warns: {} {}", warning["rule"], warning["what"]));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn solutions_of_the_2pc_tasks_that_differ_only_on_rare_inputs_get_the_expected_grade() {
    assert_verdicts(|task| task <= 2);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn solutions_of_later_tasks_that_differ_only_on_rare_inputs_get_the_expected_grade() {
    assert_verdicts(|task| task > 2);
}

#[test]
fn the_rule_check_of_a_task_file_states_that_log_records_are_repeated_up_to_five_times() {
    let report = check_rules(&solution("every-log", 14, &[]), 14).exits(0).json();
    assert!(report["task"]["bounds"].as_str().unwrap().contains("is repeated up to 5 times"));
}

#[test]
fn a_passing_grade_states_the_participant_counts_at_which_the_rules_were_checked() {
    let report = check_rules(&solution("sizes", 1, &[]), 1).exits(0).json();
    let bounds = report["task"]["bounds"].as_str().unwrap();
    assert!(bounds.ends_with("may get with 2 or 3 participants."), "{bounds}");
}

#[test]
fn a_service_that_stops_resending_an_event_known_to_have_arrived_gets_only_a_warning() {
    let edit = ("  # the sender will retry", "; self.outbox = None; self.disarm('relay')");
    let report = check_rules(&solution("dropped", 12, &[edit]), 12).exits(0).json();
    assert_eq!(report["task"]["warning"]["rule"], "resend-until-receipt");
}
