//! The rules of the tasks: each catches its wrong answer, and solutions in other styles pass.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
};

use coordinator_program::{Language, Task};
use serde_json::Value;

use super::{Project, edited};
use crate::heard::Heard;

/// Returns the entries that a file has for a task. Its tables are named after lists of tasks.
fn entries(file: &str, task: u8) -> BTreeMap<String, Value> {
    let tables: BTreeMap<String, BTreeMap<String, Value>> = toml::from_str(file).unwrap();
    let own = tables
        .into_iter()
        .filter(|(tasks, _)| tasks.split(' ').any(|number| number.parse() == Ok(task)));
    own.flat_map(|(_, entries)| entries).collect()
}

fn wrong_answers(task: u8) -> BTreeMap<String, Value> {
    entries(include_str!("rules.toml"), task)
}

pub(super) fn solution(name: &str, task: u8, edits: &[(&str, &str)]) -> Project {
    let answer = Task::numbered(task).unwrap().answer(Language::Python);
    Project::new(&format!("rules-{task}-{name}"), Language::Python, &edited(answer, edits))
}

/// Runs only the rules of a task.
pub(super) fn check_rules(project: &Project, task: u8) -> Heard {
    let checks = &Task::numbered(task).unwrap().checks;
    let sizes = &checks.iter().find(|it| it.name == "rules").unwrap().participants;
    let file = project.main.with_file_name("task.toml");
    let text = format!(
        "number = 1\npage = ''\ntitle = ''\nstarter = ''\nanswer = ''\nspecification = ''\n\
         checks = [{{ name = 'rules', say = '', query = 'rules={task}', participants = {sizes:?} }}]"
    );
    fs::write(&file, text).unwrap();
    project.run_with(&["check", "--json", "--task", file.to_str().unwrap()])
}

/// Checks the wrong answer of every `step`th rule of a task. `test` makes the names of the folders unique.
pub(super) fn assert_wrong_answers_are_caught(test: &str, task: u8, step: usize) {
    for (rule, edit) in wrong_answers(task).into_iter().step_by(step) {
        let edit = (edit[0].as_str().unwrap(), edit[1].as_str().unwrap());
        let project = solution(&format!("{test}-{rule}"), task, &[edit]);
        let report = check_rules(&project, task).json();
        let broken = &report["task"]["broken_rule"];
        assert_eq!(report["task"]["passed"], false, "{rule}");
        assert_eq!(broken["rule"], rule, "{}", broken["what"]);
        assert!(broken["function"].is_string(), "{rule}");
    }
}

#[test]
fn every_task_rule_has_an_example_solution_that_breaks_it() {
    // Tasks with different roles use some of the same ids.
    let mut covered = BTreeSet::new();
    for task in Task::all() {
        let checklist = task.checklist().unwrap();
        for rule in wrong_answers(task.number).into_keys() {
            assert!(checklist.line_of(&rule).is_some(), "task {}: {rule}", task.number);
            covered.insert((task.number, rule));
        }

        // A line that rewords an inherited one needs no second wrong answer.
        let earlier = checklist.lines.iter().map(|line| line.task);
        let tasks: BTreeSet<_> = earlier.chain([task.number]).collect();
        let rules = checklist.lines.iter().flat_map(|line| &line.rules);
        for rule in rules.chain([&checklist.closing.id]) {
            let is_covered = tasks.iter().any(|it| covered.contains(&(*it, rule.clone())));
            assert!(is_covered, "task {}: {rule}", task.number);
        }
    }
}

#[test]
fn a_broken_rule_about_restarts_is_reported_with_a_link_to_a_run() {
    let edit = ("\"READY\"\n            self.ask()", "\"READY\"; self.arm(\"silence\")");
    let report = check_rules(&solution("restart", 2, &[edit]), 2).exits(1).json();
    let broken = &report["task"]["broken_rule"];
    assert!(broken["function"] == "on_boot" && broken["link"].is_string(), "{broken}");
}

#[test]
fn a_service_that_never_stops_sending_fails() {
    let edit = ("self.outbox and src == self.subscriber(self.outbox)", "False");
    let out = solution("endless", 12, &[edit]).run("check --task 12").exits(1).out;
    assert!(out.contains("Without any fault, s1 keeps sending DONE to s2."), "{out}");
}

#[test]
fn an_unnecessary_forced_write_is_a_warning_that_fails_only_strict_grading() {
    let project = solution("warning", 2, &[("append(\"end\")", "force(\"end\")")]);
    let report = check_rules(&project, 2).exits(0).json();
    assert_eq!(report["task"]["warning"]["line"], project.line("force(\"end\")"));
    assert_eq!(report["has_caveats"], true);

    let task = project.main.with_file_name("task.toml");
    let out =
        project.run_with(&["check", "--strict", "--task", task.to_str().unwrap()]).exits(1).out;
    assert!(out.starts_with("Fail. With --strict, a warning"), "{out}");
}

#[test]
fn task_rules_are_still_checked_for_a_message_with_extra_fields() {
    let fields =
        ("\"RECEIPT\")\n        self.state", "\"RECEIPT\", first=True)\n        self.state");
    let report = check_rules(&solution("fields", 12, &[fields]), 12).exits(0).json();
    assert!(report["task"]["bounds"].as_str().unwrap().contains("except that RECEIPT"));
    let deaf = ("if self.outbox and src", "if self.outbox == \"DONE\" and src");
    check_rules(&solution("fields", 12, &[fields, deaf]), 12).exits(1);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_solution_with_an_unbounded_variable_passes_the_rules_with_narrower_stated_bounds() {
    let edits = [
        ("self.step = 0", "self.replies = []; self.step = 0"),
        (
            "if body[\"step\"] != self.step:",
            "self.replies.append(src)\n        if body[\"step\"] != self.step:",
        ),
    ];
    let report = check_rules(&solution("growing", 11, &edits), 11).exits(0).json();
    assert!(report["task"]["bounds"].as_str().unwrap().contains("the shortest sequences"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn solutions_that_follow_other_valid_readings_of_the_specification_pass() {
    let readings = [
        (
            2,
            "\"VOTE-REQ\" and self.state == \"INITIAL\"",
            "\"VOTE-REQ\" and self.state in (\"INITIAL\", \"UNKNOWN\")",
        ),
        (2, "self.perform(", "self.disarm(\"silence\"); self.perform("),
        (6, "= set(self.peers())", "= set(self.peers()) - self.missing"),
        (14, "elif self.state == \"IDLE\":", "elif self.state in (\"IDLE\", \"UNDONE\"):"),
        (15, "self.state == \"EXECUTING\" and again", "False"),
    ];
    for (task, old, new) in readings {
        check_rules(&solution("reading", task, &[(old, new)]), task).exits(0);
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_solution_with_an_effect_that_the_specification_forbids_fails() {
    let mistakes = [
        (
            2,
            "elif kind == \"INQUIRY\" and",
            "elif kind == \"INQUIRY\" and self.state == \"WAIT\": self.send(src, \"VOTE-REQ\")\n        elif kind == \"INQUIRY\" and",
        ),
        (5, "self.finish(src, kind)", "if src in self.open: self.finish(src, kind)"),
        (10, "self.send(leader,", "self.send({leader, src},"),
        (
            11,
            "return  # a late",
            "return self.arm(\"reply\") if self.state == \"EXECUTING\" else None  #",
        ),
    ];
    for (task, old, new) in mistakes {
        check_rules(&solution("excluded", task, &[(old, new)]), task).exits(1);
    }
}

#[test]
fn the_rule_check_refuses_a_program_that_declares_another_protocol_family() {
    check_rules(&solution("judge", 14, &[]), 5).is_refused_with(&["declares `judge` as `store`"]);
}

#[test]
fn the_2pc_example_of_the_python_kit_passes_the_rules_of_tasks_1_and_2() {
    for task in [1, 2] {
        check_rules(&Project::example("rules-example", &[]), task).exits(0);
    }
}
