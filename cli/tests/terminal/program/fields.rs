//! The rules are also checked on messages to which a solution adds fields.

use serde_json::Value;

use super::rules::solution;

const WITH_STATE: (&str, &str) =
    ("self.send(src, \"ACK\")", "self.send(src, \"ACK\", state=self.state)");
const COMMITS_IN_END: (&str, &str) =
    ("if self.state == \"COMMIT\" else", "if self.state in (\"COMMIT\", \"END\") else");
const ACK: &str = "kind == \"ACK\" and self.state in (\"COMMIT\", \"ABORT\"):";
const ASSERTION: &str =
    "\n            assert (body[\"state\"] == \"COMMITTED\") == (self.state == \"COMMIT\")";

fn grade(name: &str, edits: &[(&str, &str)], status: i32) -> Value {
    solution(name, 2, edits).run("check --task 2 --json").exits(status).json()["task"].take()
}

fn unticked(report: &Value) -> Vec<&Value> {
    let lines = report["lines"].as_array().unwrap().iter();
    lines.filter(|line| line["status"] != "holds").map(|line| &line["id"]).collect()
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_added_field_neither_leaves_a_rule_unchecked_nor_hides_a_mistake() {
    let right = grade("field-right", &[WITH_STATE], 0);
    assert!(unticked(&right).is_empty() && right["caveats"].is_null(), "{right}");

    let wrong = grade("field-wrong", &[WITH_STATE, COMMITS_IN_END], 1);
    assert_eq!(wrong["broken_rule"]["rule"], "answer-inquiry");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_rule_violation_that_needs_a_message_that_no_run_sends_is_inconclusive() {
    let asserts = (ACK, &*[ACK, ASSERTION].concat());
    let report = grade("field-asserts", &[WITH_STATE, asserts], 3);
    assert_eq!(unticked(&report), ["end-after-acks"]);
    let caveat = report["caveats"][0].as_str().unwrap();
    assert!(
        caveat.contains("“The last ACK arrives”") && caveat.contains("ACK with `state`"),
        "{caveat}"
    );

    let wrong = grade("field-asserts-wrong", &[WITH_STATE, asserts, COMMITS_IN_END], 1);
    assert_eq!(wrong["broken_rule"]["rule"], "answer-inquiry");
}

#[test]
fn a_rule_violation_that_depends_on_a_real_message_field_fails_with_a_linked_run() {
    let forced = "self.missing.discard(src)\n            if not self.missing:\n                self.state = \"END\"";
    let hasty = "self.missing.discard(src)\n            if not self.missing or body[\"state\"] == \"ABORTED\":\n                self.state = \"END\"";
    let project = solution("field-possible", 1, &[WITH_STATE, (forced, hasty)]);
    let report = project.run("check --task 1 --json").exits(1).json();
    let broken = &report["task"]["broken_rule"];
    assert!(broken["rule"] == "enter-end" && broken["link"].is_string(), "{broken}");
}
