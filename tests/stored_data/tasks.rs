//! Opens the stored task files, and looks for the stored ids of rules.

use std::path::Path;

use coordinator_program::Task;
use serde_json::{Value, json};

use crate::{
    releases::{Release, releases, releases_with},
    subset::missing,
};

/// Returns the path and the text of every task file, either of the course or of a teacher.
fn task_files(is_of_course: bool) -> Vec<(String, String)> {
    let mut found = Vec::new();
    for release in releases() {
        for file in release.files() {
            let is_task = Path::new(&file).extension().is_some_and(|it| it == "toml");
            if is_task && file.starts_with("tasks/") == is_of_course {
                found.push((format!("{}/{file}", release.commit), release.text(&file)));
            }
        }
    }
    assert!(!found.is_empty(), "no release has such a task file");
    found
}

#[test]
fn an_unedited_file_of_the_course_is_graded_as_the_current_task() {
    for (path, text) in task_files(true) {
        let number = Path::new(&path).file_stem().unwrap().to_str().unwrap().parse().unwrap();
        let from_windows = format!("\u{feff}{}", text.trim_end().replace('\n', "\r\n"));

        for text in [text, from_windows] {
            let task = Task::parse(&text).expect(&path);
            assert!(&task == Task::numbered(number).unwrap(), "{path}");
            assert!(task.checklist().is_some() && task.thorough().is_ok(), "{path}");
        }
    }
}

#[test]
fn a_file_of_a_teacher_is_graded_by_its_own_checks_and_keeps_every_field() {
    for (path, text) in task_files(false) {
        let task = Task::parse(&text).expect(&path);
        let written: Value = toml::from_str(&text).unwrap();

        assert_eq!(missing(&written, &json!(task)), None, "{path}");
        assert_eq!(task.checks.len(), written["checks"].as_array().unwrap().len(), "{path}");
    }
}

#[test]
fn an_edited_copy_keeps_its_specification() {
    let text = Release::of("61d0cad4").text("tasks/01.toml").replace("**Goal:**", "**Homework:**");
    let task = Task::parse(&text).unwrap();

    assert!(task.specification.starts_with("**Homework:**"));
    assert!(task.checklist().is_none() && task.thorough().is_err());
}

#[test]
fn a_file_without_a_specification_takes_that_of_its_rules() {
    let task = Task::parse(&Release::of("ce964bb0").text("homework.toml")).unwrap();

    assert_eq!((task.number, task.checks.len(), task.hints.len()), (21, 2, 1));
    assert_eq!(task.specification, Task::numbered(1).unwrap().specification);
    assert!(task.checklist().is_some());
}

#[test]
fn every_stored_rule_id_still_exists() {
    let checklists: Vec<_> = Task::all().iter().map(|task| task.checklist().unwrap()).collect();
    for release in releases_with("rules.txt") {
        for rule in release.text("rules.txt").lines() {
            let exists = checklists.iter().any(|checklist| checklist.line_of(rule).is_some());
            assert!(exists, "{}: no task has the rule `{rule}`", release.commit);
        }
    }
}
