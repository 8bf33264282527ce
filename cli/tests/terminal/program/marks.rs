//! The report of a failed task ends with the faulty line of the learner's own code.

use coordinator_program::{Language, Task};

use super::{
    Project, edited,
    rules::{check_rules, solution},
};

/// Asserts that the rules mark this function and the line with this text.
fn assert_marks(project: &Project, task: u8, function: &str, code: &str) {
    let report = check_rules(project, task).exits(1).json();
    let broken = &report["task"]["broken_rule"];
    assert_eq!(broken["function"], function, "{}", broken["what"]);
    assert_eq!(broken["line"], project.line(code), "{}", broken["what"]);
}

#[test]
fn the_last_screen_of_a_failure_has_the_rule_the_line_and_the_reason() {
    let project = solution("last", 2, &[("force(\"prepare\")", "append(\"prepare\")")]);
    let out = project.run("check --task 2").exits(1).out;
    assert!(out.contains("\nWhy, by step:\n") && out.matches("not run").count() == 1, "{out}");

    // A terminal shortens the link, and the prompt takes the last row.
    let rows: Vec<_> = out.lines().filter(|row| !row.starts_with("Run: ")).collect();
    let screen = &rows[rows.len() - 22..];
    let line = format!("Line {}, in `on_finished`:", project.line("append(\"prepare\")"));
    for start in ["Broken rule: “When it votes YES: force `prepare`", &line, "When p"] {
        assert!(screen.iter().any(|row| row.starts_with(start)), "{start}: {out}");
    }
    assert!(screen.iter().any(|row| row.starts_with('>') && row.contains("append(")), "{out}");
}

#[test]
fn grading_the_starter_code_of_task_1_points_to_the_branch_to_fill_in() {
    let starter = Task::numbered(1).unwrap().starter(Language::Python);
    let project = Project::new("marked-starter", Language::Python, starter);
    let report = project.run("check --task 1 --json").exits(1).json();
    let broken = &report["task"]["broken_rule"];
    assert_eq!(broken["rule"], "commit-on-yes");
    assert_eq!(broken["line"], project.line("pass  # Count the vote."));
}

#[test]
fn the_grader_points_to_the_caller_if_a_correct_helper_is_called_wrongly() {
    let answer = Task::numbered(1).unwrap().answer(Language::JavaScript);
    let edit = ("if (this.missing.size === 0) this.decide('COMMIT');", "this.decide('COMMIT');");
    let project = Project::new("marked-caller", Language::JavaScript, &edited(answer, &[edit]));
    assert_marks(&project, 1, "onMessage", edit.1);
}

#[test]
fn the_grader_points_to_a_helper_function_if_the_bug_is_in_the_helper() {
    let project = solution("helper", 4, &[("if step < 0:", "if step <= 0:")]);
    assert_marks(&project, 4, "compensate", "self.state = \"COMPENSATED\"");
}

#[test]
fn a_failed_grade_shows_the_input_that_breaks_the_rule_and_the_variables_before_it() {
    let refill = ("state\n        self.missing = set(self.participants)", "state");
    let out = solution("refill", 1, &[refill]).run("check --task 1").exits(1).out;
    assert!(
        out.contains(", in `on_message`:\n")
            && out.contains("\nWhen C received `{\"type\": \"YES\"}`"),
        "{out}"
    );
    assert!(out.contains("before the reaction below:\n  missing = []\n  state = WAIT\n"), "{out}");
}

#[test]
fn the_grader_points_to_the_code_that_misuses_a_variable_not_the_code_that_sets_it() {
    let yes = ("self.missing: set[str] =", "self.yes = set(); self.missing =");
    let count = (
        "\"YES\" and self.state == \"WAIT\":",
        "\"YES\" and self.state == \"WAIT\":\n            self.yes.add(src)",
    );
    let early_end = (
        "self.missing:\n                self.state",
        "self.missing & self.yes:\n                self.state",
    );
    assert_marks(
        &solution("early-end", 1, &[yes, count, early_end]),
        1,
        "on_message",
        "self.state = \"END\"",
    );

    let swapped = ("resend(self.missing,", "resend(set(self.participants) - self.yes,");
    let report = check_rules(&solution("swapped", 2, &[yes, count, swapped]), 2).exits(1).json();
    assert_eq!(report["task"]["broken_rule"]["function"], "repeat_decision");

    let any = solution("any", 5, &[("min(holders)", "max(holders)")]);
    assert_eq!(check_rules(&any, 5).exits(1).json()["task"]["broken_rule"]["rule"], "die");
}

#[test]
fn with_two_bugs_the_quoted_rule_and_the_hint_describe_the_same_bug() {
    let edits =
        [("force(\"prepare\")", "append(\"prepare\")"), ("        self.arm(\"replies\")\n", "")];
    let out = solution("roles", 2, &edits).run("check --task 2").exits(1).out;
    assert!(out.contains("\nBroken rule: “When it votes YES"), "{out}");
    assert!(out.contains("\nHint: What was on the participant's disk"), "{out}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn an_exception_inside_a_provided_helper_is_reported_at_the_learners_call() {
    let edit = ("self.finish(\"ABORT\")  # every", "self.finish(None)  # every");
    assert_marks(&solution("error", 7, &[edit]), 7, "end_round", "self.finish(None)");
}
