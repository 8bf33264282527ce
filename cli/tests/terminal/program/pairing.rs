//! A failed grade pairs the broken rule with a run in which the solution breaks that rule.

use std::fs;

use coordinator_engine::scenario::Link;
use coordinator_program::{Language, Task};
use serde_json::Value;

use super::Project;

fn starter(name: &str) -> Project {
    Project::new(name, Language::Python, Task::numbered(2).unwrap().starter(Language::Python))
}

/// Returns the runs of the broken rule and of the failed check.
fn runs(task: &Value) -> [Link; 2] {
    let checks = task["checks"].as_array().unwrap();
    let failed = checks.iter().find(|check| check["result"] == "failed").unwrap();
    [&task["broken_rule"], failed].map(|part| Link::parse(part["link"].as_str().unwrap()).unwrap())
}

#[test]
fn the_quoted_rule_and_the_hint_of_a_failed_check_link_to_the_same_run() {
    let report = starter("pairing-hinted").run("check --task 2 --json").exits(1).json();
    let [of_rule, of_check] = runs(&report["task"]);

    assert_eq!(report["task"]["broken_rule"]["rule"], "log-vote");
    assert_eq!(of_rule.scenario.interventions, of_check.scenario.interventions);
}

#[test]
fn without_a_hint_the_quoted_rule_links_to_a_different_run_than_the_failed_check() {
    let project = starter("pairing-unhinted");
    let file = project.main.with_file_name("task.toml");
    let task = "number = 1\npage = ''\ntitle = ''\nstarter = ''\nanswer = ''\nspecification = ''\n\
        checks = [{ name = 'crash', say = '', query = 'crashes=1&recoveries=1', participants = [2] },\n\
        { name = 'rules', say = '', query = 'rules=2', participants = [2] }]";
    fs::write(&file, task).unwrap();
    let report =
        project.run_with(&["check", "--json", "--task", file.to_str().unwrap()]).exits(1).json();
    let [of_rule, of_check] = runs(&report["task"]);

    assert_eq!(report["task"]["broken_rule"]["rule"], "abort-on-timeout");
    assert_ne!(of_rule.scenario.interventions, of_check.scenario.interventions);
}
