//! A coding error, such as a typo, is reported once, at its own line, under the rule whose input was being
//! handled.

use coordinator_program::{Language, Task};
use serde_json::Value;

use super::{Project, edited};

/// A task, a text of its answer, its replacement, the rule to blame, and a part of the message. The
/// last line of the replacement has the slip.
type Slip = (u8, &'static str, &'static str, &'static str, &'static str);

const PYTHON: [Slip; 7] = [
    (
        1,
        "self.decide(\"COMMIT\")",
        "self.state = \"COMMITTED\"",
        "commit-on-yes",
        "`COMMITTED` is not",
    ),
    (1, "self.decide(\"COMMIT\")", "self.decide(\"COMIT\")", "commit-on-yes", "`COMIT` is not"),
    (1, "self.state = \"END\"", "self.state = kind + \"ED\"", "enter-end", "`ACKED` is not"),
    (1, "self.decide(\"ABORT\")", "self.send(participants, \"ABORT\")", "abort-on-no", "NameError"),
    (
        1,
        "self.decide(\"ABORT\")",
        "self.send(src, {\"type\": \"ABORT\"})",
        "abort-on-no",
        "must be a string",
    ),
    // Both decisions call this helper.
    (
        1,
        "self.send(self.participants, message)",
        "self.send(self.participants, message); assert state == 'WAIT'",
        "commit-on-yes",
        "AssertionError",
    ),
    (4, "self.execute(0)", "self.send(\"s9\", \"DO\", step=0)", "first-step", "no process `s9`"),
];
const JAVASCRIPT: [Slip; 2] = [
    (1, "this.state = 'END'", "this.state = `${type}ED`", "enter-end", "`ACKED` is not"),
    (
        11,
        "this.finish('COMPLETED');",
        "this.finish('COMPLETED');\nthis.disarm();",
        "next-step",
        "first argument",
    ),
];

fn project(name: &str, language: Language, (task, old, new, ..): Slip) -> Project {
    let answer = Task::numbered(task).unwrap().answer(language);
    Project::new(&format!("slip-{name}"), language, &edited(answer, &[(old, new)]))
}

fn assert_is_reported(project: &Project, (task, _, new, rule, message): Slip) {
    let report = project.run(&format!("check --task {task} --json")).exits(1).json();
    let lines = report["task"]["lines"].as_array().unwrap().iter();
    let broken: Vec<&Value> = lines.filter_map(|line| line.get("broken_rule")).collect();
    let [only] = broken[..] else { panic!("{new}: {broken:#?}") };

    let line = project.line(new.lines().last().unwrap());
    assert_eq!((&only["rule"], &only["line"]), (&rule.into(), &line.into()), "{new}");
    assert!(only["what"].as_str().unwrap().contains(message), "{only}");
    assert_eq!(only["is_error"], true, "{new}");
}

#[test]
fn a_coding_error_is_reported_at_its_line_and_breaks_only_one_rule() {
    for slip in PYTHON {
        assert_is_reported(&project("python", Language::Python, slip), slip);
    }
    for slip in JAVASCRIPT {
        assert_is_reported(&project("javascript", Language::JavaScript, slip), slip);
    }
}

#[test]
fn the_text_report_prints_a_coding_error_once() {
    let out = project("once", Language::Python, PYTHON[0]).run("check --task 1").exits(1).out;
    assert_eq!(out.matches("declared:").count(), 1, "{out}");
}

#[test]
fn a_run_fails_at_the_line_that_enters_an_undeclared_state() {
    for (language, slip) in [(Language::Python, PYTHON[2]), (Language::JavaScript, JAVASCRIPT[0])] {
        let project = project("run", language, slip);
        let out = project.run("run").exits(1).out;
        assert!(out.contains(&format!("C fails at line {}.", project.line(slip.2))), "{out}");
    }
}

/// Returns the broken rule of a task's answer after one edit, and the number of the edited line.
fn broken_rule(language: Language, task: u8, (old, new): (&str, &str)) -> (Value, usize) {
    let answer = Task::numbered(task).unwrap().answer(language);
    let name = format!("slip-{task}-{}", new.replace(|it: char| !it.is_alphanumeric(), ""));
    let project = Project::new(&name, language, &edited(answer, &[(old, new)]));
    let mut report = project.run(&format!("check --task {task} --json")).exits(1).json();
    (report["task"]["broken_rule"].take(), project.line(new.lines().last().unwrap()))
}

#[test]
fn a_misspelt_name_in_a_comparison_is_marked_and_gets_a_suggestion() {
    for (language, edit, name) in [
        (Language::Python, ("kind == \"INQUIRY\"", "kind == \"ENQUIRY\""), "INQUIRY"),
        (Language::Python, ("last == \"prepare\"", "last == \"prepared\""), "prepare"),
        (Language::JavaScript, ("'READY') this.ask()", "'REDY') this.ask()"), "READY"),
    ] {
        let (rule, line) = broken_rule(language, 2, edit);
        assert_eq!(rule["line"], line, "{rule}");
        assert!(rule["what"].as_str().unwrap().contains(&format!("mean `{name}`?")), "{rule}");
    }
}

#[test]
fn a_state_in_place_of_a_message_or_the_reverse_gets_a_suggestion() {
    let (python, javascript) = (Language::Python, Language::JavaScript);
    for (language, old, wrong, right) in [
        (python, "kind == \"PRE-COMMIT\" and self.state", "PRECOMMIT", "PRE-COMMIT"),
        (python, "\"ACK\" and self.state == \"PRECOMMIT\"", "PRE-COMMIT", "PRECOMMIT"),
        (python, "in (\"INITIAL\", \"READY\", \"PRECOMMITTED\")", "PRECOMMIT", "PRECOMMITTED"),
        (javascript, "=== 'PRE-COMMIT' && this.state", "PRECOMMIT", "PRE-COMMIT"),
    ] {
        let (rule, line) = broken_rule(language, 3, (old, &old.replace(right, wrong)));
        let what = rule["what"].as_str().unwrap();
        assert!(what.contains(&format!("Line {line} tests for `{wrong}`")), "{what}");
        assert!(what.contains(&format!("mean `{right}`?")), "{what}");
    }
}

#[test]
fn a_commit_after_the_first_acknowledgement_names_those_that_are_missing() {
    let condition = "\"ACK\" and self.state == \"PRECOMMIT\":";
    let early = format!("{condition}\n            self.decide(\"COMMIT\")\n        elif False:");
    let (rule, _) = broken_rule(Language::Python, 3, (condition, &early));
    let what = rule["what"].as_str().unwrap();
    assert!(what.contains("COMMIT, because p2") && what.contains("not acknowledged yet"), "{what}");
}

#[test]
fn a_harmless_string_that_resembles_a_typo_neither_fails_a_solution_nor_gets_a_suggestion() {
    let answer = Task::numbered(1).unwrap().answer(Language::Python);
    let unused = ("elif kind == \"NO\" and", "elif kind not in (\"ACKS\",) and kind == \"NO\" and");
    let project = Project::new("near-miss", Language::Python, &edited(answer, &[unused]));
    project.run("check --task 1").exits(0);

    let wrong = ("self.decide(\"COMMIT\")", "self.decide(\"ABORT\")  # Wrong");
    let project = Project::new("near-miss", Language::Python, &edited(answer, &[unused, wrong]));
    assert!(!project.run("check --task 1").exits(1).out.contains("Did you mean"));
}

#[test]
fn a_string_that_the_program_itself_assigns_is_not_reported_as_a_typo() {
    let own_word = "verdict = \"prepared\" if outcome == \"yes\" else \"refused\"\n            \
        assert verdict == \"prepared\"\n            self.append(\"prepare\")";
    let (rule, _) = broken_rule(Language::Python, 2, ("self.force(\"prepare\")", own_word));
    assert!(!rule["what"].as_str().unwrap().contains("Did you mean"), "{rule}");
}

#[test]
fn an_error_at_the_first_start_says_that_the_log_was_empty() {
    let boot = "def on_boot(self, log: list[Body]) -> None:\n        self.step = 0";
    let (rule, line) = broken_rule(Language::Python, 13, (boot, &format!("{boot}; log[-1]")));
    assert_eq!((&rule["rule"], &rule["line"]), (&"resume".into(), &line.into()), "{rule}");
    assert!(
        rule["what"].as_str().unwrap().starts_with("When O started with an empty log"),
        "{rule}"
    );
}

#[test]
fn a_missing_message_field_is_reported_at_the_line_that_sends_the_message() {
    let edit = ("\"CONFIRMED\", step=step)", "\"CONFIRMED\")  # Forgotten");
    let (rule, line) = broken_rule(Language::Python, 15, edit);
    assert_eq!(rule["line"], line, "{rule}");
}
