use std::collections::BTreeSet;

use super::*;
use crate::Task;

/// The content of `sentences.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sentences {
    checked: BTreeMap<String, BTreeMap<String, Vec<String>>>,
    unchecked: Vec<Unchecked>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Unchecked {
    reason: String,
    sentences: Vec<String>,
}

impl Sentences {
    fn read() -> Self {
        toml::from_str(include_str!("sentences.toml")).unwrap()
    }

    /// Returns the start of each sentence of a task that has checks, with their names.
    fn checked(&self, task: u8) -> impl Iterator<Item = (&String, &Vec<String>)> {
        let tables = self.checked.iter();
        let own =
            tables.filter(move |(tasks, _)| tasks.split(' ').any(|it| it.parse() == Ok(task)));
        own.flat_map(|(_, table)| table)
    }

    /// Returns the start of each sentence that has a reason instead of a check.
    fn excused(&self) -> impl Iterator<Item = &String> {
        self.unchecked.iter().filter(|it| !it.reason.is_empty()).flat_map(|it| &it.sentences)
    }
}

/// Returns the sentences of a specification that are outside its lines.
fn prose(task: u8) -> Vec<String> {
    let Specification { checklist, api } = &SPECIFICATIONS[&task];
    let texts = [&checklist.goal, &checklist.context, api];
    let blocks = texts.iter().flat_map(|it| it.split("\n\n")).flat_map(|it| it.split("\n- "));

    let mut sentences = Vec::new();
    for block in blocks {
        let words: Vec<_> = block.trim_start_matches("- ").split_whitespace().collect();
        sentences.extend(words.join(" ").split_inclusive(". ").map(String::from));
    }
    sentences
}

#[test]
fn every_sentence_outside_the_lines_has_a_check_or_a_reason() {
    let file = Sentences::read();
    for task in Task::all() {
        let starts: Vec<_> =
            file.checked(task.number).map(|it| it.0).chain(file.excused()).collect();
        let mut missing = prose(task.number);
        missing.retain(|sentence| !starts.iter().any(|it| sentence.starts_with(*it)));
        assert!(missing.is_empty(), "list these in sentences.toml: {missing:#?}");
    }
}

#[test]
fn every_entry_names_one_sentence_and_checks_that_run() {
    let file = Sentences::read();
    for task in Task::all() {
        let (number, all) = (task.number, prose(task.number));
        assert!(task.checks.iter().any(|it| it.query == Some(format!("rules={number}"))));
        for (start, checks) in file.checked(number) {
            let place = format!("task {number}: {start}");
            let runs = |name: &String| task.checks.iter().any(|it| it.name == *name);
            assert_eq!(all.iter().filter(|it| it.starts_with(start)).count(), 1, "{place}");
            assert!(!checks.is_empty() && checks.iter().all(runs), "{place}");
        }
    }
}

#[test]
fn every_reason_has_its_sentence() {
    let all: Vec<_> = Task::all().iter().flat_map(|it| prose(it.number)).collect();
    for start in Sentences::read().excused() {
        assert!(all.iter().any(|it| it.starts_with(start)), "{start}");
    }
}

#[test]
fn every_rule_is_in_one_line() {
    for task in Task::all() {
        let Checklist { lines, closing, .. } = task.checklist().unwrap();
        let mut seen = BTreeSet::new();
        for rule in lines.iter().chain([&closing]).flat_map(|it| &it.rules) {
            assert!(seen.insert(rule), "task {}: {rule}", task.number);
        }
    }
}

#[test]
fn a_task_inherits_replaces_drops_and_repeats_lines() {
    let origin = |task, rule| checklist_of(task).unwrap().line_of(rule).map(|it| it.task);
    assert_eq!(origin(3, "request-votes"), Some(1));
    assert_eq!(origin(3, "acknowledge"), Some(3));
    assert_eq!(origin(3, "commit-on-yes"), None);
    assert_eq!(origin(7, "settle"), Some(7));
    assert_eq!([origin(15, "resume"), origin(15, "tombstone")], [Some(13), Some(14)]);
}

#[test]
fn the_lines_under_a_heading_are_together() {
    for task in Task::all() {
        let lines = task.checklist().unwrap().lines;
        let mut groups: Vec<_> = lines.iter().map(|it| (it.task, &it.heading)).collect();
        groups.dedup();
        assert_eq!(groups.len(), BTreeSet::from_iter(&groups).len(), "{groups:?}");
    }
}

#[test]
fn only_a_specification_of_the_course_has_a_checklist() {
    let task = Task::numbered(2).unwrap();
    assert!(task.thorough().unwrap().checklist().is_some());
    assert_eq!(Task { specification: "Commit.".into(), ..task.clone() }.checklist(), None);
}

#[test]
fn a_folded_reaction_hides_no_name() {
    let words = |text: &str| -> BTreeSet<String> {
        text.split(|c: char| !c.is_alphanumeric() && c != '-').map(String::from).collect()
    };

    for task in Task::all() {
        let Specification { checklist, api } = &SPECIFICATIONS[&task.number];
        assert_eq!(checklist.folded.is_empty(), [1, 5, 10, 15].contains(&task.number));
        let events: Vec<_> = checklist.lines.iter().map(|line| &*line.when).collect();
        let shown = words(&format!("{} {api} {}", checklist.context, events.join(" ")));

        for id in &checklist.folded {
            let line = checklist.lines.iter().find(|line| line.id == *id).expect("it is a line");
            assert_eq!(line.task, task.number, "{id}");

            let code: Vec<_> = line.then.split('`').skip(1).step_by(2).collect();
            let is_capital = |word: &String| word.len() > 1 && *word == word.to_uppercase();
            let mut names = words(&line.then).into_iter().filter(is_capital).collect::<Vec<_>>();
            names.extend(words(&code.join(" ")));
            names.retain(|name| !name.is_empty() && !shown.contains(name));
            assert!(names.is_empty(), "task {} must list {names:?} for `{id}`", task.number);
        }
    }
}
