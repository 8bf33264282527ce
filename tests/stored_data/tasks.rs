//! Loads the recorded task files, and looks for the recorded ids of rules.

use std::fs;

use coordinator_program::Task;

use crate::fixtures::{V0_1_10, V0_1_12, releases_with};

#[test]
fn released_task_files_load_as_the_tasks_of_the_course() {
    for release in releases_with("tasks") {
        for entry in fs::read_dir(release.path("tasks")).unwrap() {
            let path = entry.unwrap().path();
            let number = path.file_stem().unwrap().to_str().unwrap().parse().unwrap();
            let text = fs::read_to_string(&path).unwrap();
            let from_windows = format!("\u{feff}{}", text.trim_end().replace('\n', "\r\n"));

            for text in [text, from_windows] {
                let task = Task::parse(&text).unwrap();
                assert!(&task == Task::numbered(number).unwrap(), "{}", path.display());
                assert!(task.checklist().is_some() && task.thorough().is_ok());
            }
        }
    }
}

#[test]
fn an_edited_copy_keeps_its_specification() {
    let text = V0_1_10.text("tasks/01.toml").replace("**Goal:**", "**Homework:**");
    let task = Task::parse(&text).unwrap();

    assert!(task.specification.starts_with("**Homework:**"));
    assert!(task.checklist().is_none() && task.thorough().is_err());
}

#[test]
fn a_file_without_a_specification_takes_that_of_its_rules() {
    let task = Task::parse(&V0_1_12.text("homework.toml")).unwrap();

    assert_eq!((task.number, task.checks.len(), task.hints.len()), (21, 2, 1));
    assert_eq!(task.specification, Task::numbered(1).unwrap().specification);
    assert!(task.checklist().is_some());
}

#[test]
fn every_released_rule_id_still_exists() {
    let checklists: Vec<_> = Task::all().iter().map(|task| task.checklist().unwrap()).collect();
    for release in releases_with("rules.txt") {
        for rule in release.text("rules.txt").lines() {
            let exists = checklists.iter().any(|checklist| checklist.line_of(rule).is_some());
            assert!(exists, "{}: no task has the rule `{rule}`", release.0);
        }
    }
}
