//! The grader quotes only a rule that the solution breaks, and a hint describes only events of the failing run.

use serde_json::Value;

use super::rules::{check_rules, solution};

/// Returns the rule that the model answer breaks after some edits.
fn broken_rule(name: &str, task: u8, edits: &[(&str, &str)]) -> Value {
    let report = check_rules(&solution(name, task, edits), task).exits(1).json();
    report["task"]["broken_rule"].clone()
}

/// Returns the text of the hints that the model answer gets after some edits.
fn hints(name: &str, task: u8, edits: &[(&str, &str)]) -> String {
    let project = solution(name, task, edits);
    let report = project.run(&format!("check --task {task} --json")).exits(1).json();
    let checks = report["task"]["checks"].as_array().unwrap();

    checks.iter().find(|check| check["result"] == "failed").unwrap()["hints"].to_string()
}

/// Returns the edits that make a service remember an UNDO during its step, and run `afterwards`
/// once the step has ended.
fn deferring(afterwards: &str) -> [(&str, &str); 4] {
    [
        ("        if log:\n", "        self.must_undo = False\n        if log:\n"),
        (
            "            self.undo(body[\"step\"])",
            "            self.must_undo |= self.state == \"WORKING\"\n            self.undo(body[\"step\"])",
        ),
        (
            "self.save_and_reply(\"did\", \"DONE\", step)",
            "self.save_and_reply(\"did\", \"DONE\", step)\n        if self.must_undo:\n            self.must_undo = False\n            AFTERWARDS",
        ),
        ("AFTERWARDS", afterwards),
    ]
}

#[test]
fn a_service_that_defers_an_undo_until_its_step_ends_passes_without_a_warning() {
    let project = solution("deferred", 14, &deferring("self.undo(step)"));
    let report = check_rules(&project, 14).exits(0).json();

    assert_eq!(report["has_caveats"], false);
}

#[test]
fn a_service_that_defers_an_undo_and_then_handles_it_wrongly_fails() {
    for afterwards in [
        "self.send(self.orchestrator, \"UNDONE\", step=step)",
        "self.perform(\"compensate\", step)",
        "self.undo(step); self.send(self.orchestrator, \"UNDONE\", step=step)",
    ] {
        let broken = broken_rule("deferred-wrongly", 14, &deferring(afterwards));
        assert_ne!(broken["rule"], "log-step", "{afterwards}");
    }
}

#[test]
fn a_service_that_compensates_without_receiving_an_undo_fails() {
    let done = "self.save_and_reply(\"did\", \"DONE\", step)";
    let broken = broken_rule("unasked", 14, &[(done, &format!("{done}; self.undo(step)"))]);

    assert_eq!(broken["rule"], "nothing-else", "{}", broken["what"]);
}

#[test]
fn the_grader_quotes_the_broken_rule_and_not_a_related_rule_that_was_obeyed() {
    let mistakes = [
        // The decision is logged before it is sent, but nothing calls for it.
        (2, "kind == \"NO\" and self.state == \"WAIT\"", "kind == \"NO\"", "ignore-late-votes"),
        (3, "kind == \"ACK\" and", "kind in (\"ACK\", \"YES\") and", "commit-on-acks"),
        // A repeated ACK raises an error.
        (
            2,
            "self.missing.discard(src)\n            if not self.missing:\n                self.disarm",
            "self.missing.remove(src)\n            if not self.missing:\n                self.disarm",
            "end-after-acks",
        ),
        // No ACK is sent, so no record is due before one.
        (2, "elif kind in (\"COMMIT\", \"ABORT\"):", "elif kind == \"ABORT\":", "acknowledge"),
        (
            12,
            "  # the sender will retry",
            "; self.force(\"did\", step=step, event=\"DONE\")",
            "failed-work",
        ),
    ];

    for (task, old, new, rule) in mistakes {
        let broken = broken_rule("obeyed", task, &[(old, new)]);
        assert_eq!(broken["rule"], rule, "{}", broken["what"]);
    }
}

#[test]
fn a_hint_mentions_a_repeated_message_only_if_the_run_has_one() {
    let yes_as_ack = ("kind == \"ACK\" and", "kind in (\"ACK\", \"YES\") and");
    let text = hints("yes-as-ack", 2, &[yes_as_ack]);
    assert!(text.contains("had acknowledged") && !text.contains("twice"), "{text}");

    let any_vote = (
        "self.missing.discard(src)\n            if not self.missing:\n                self.decide",
        "self.missing.remove(min(self.missing))\n            if not self.missing:\n                self.decide",
    );
    let text = hints("counted-votes", 2, &[any_vote]);
    assert!(text.contains("YES arrived twice"), "{text}");
}

#[test]
fn an_exception_on_an_input_that_no_rule_covers_breaks_the_catch_all_rule() {
    let strict = (
        "kind = body[\"type\"]\n        if kind == \"YES\"",
        "kind = body[\"type\"]\n        assert (kind, self.state) != (\"ACK\", \"END\")\n        if kind == \"YES\"",
    );
    let broken = broken_rule("raises", 2, &[strict]);
    assert!(broken["sentence"].as_str().unwrap().contains("without an error."), "{broken}");
}

#[test]
fn booting_with_an_empty_log_may_stop_a_timer_but_any_other_effect_is_reported() {
    let boot = "        if not log:\n";
    let booting = |name, call: &str| {
        let edit = format!("{boot}            self.{call}\n");
        solution(name, 13, &[(boot, &edit)]).run("check --task 13 --json")
    };

    booting("boot-disarms", "disarm(\"reply\")").exits(0);
    for (call, named) in [
        ("arm(\"reply\")", "calls `arm` when it boots with an empty log"),
        ("disarm(\"reply\"); self.append(\"completed\")", "calls `append` when it boots"),
    ] {
        let report = booting("boot-acts", call).exits(1).json().to_string();
        assert!(report.contains(named), "{call}: {report}");
    }
}

#[test]
fn of_several_rule_violations_the_grader_reports_the_violation_that_caused_the_failure() {
    // Ignoring a late DO comes first in the run, but only ignoring UNDO stalls the saga.
    let busy = "        # A busy service ignores commands.";
    let deaf = format!("        if self.state == \"RELEASED\":\n            return\n{busy}");
    let project = solution("deaf-when-released", 15, &[(busy, &deaf)]);
    let report = project.run("check --task 15 --json").exits(1).json();

    let what = report["task"]["broken_rule"]["what"].as_str().unwrap();
    assert!(what.contains(r#"received `{"type": "UNDO""#), "{what}");
}
