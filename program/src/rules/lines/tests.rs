//! The marks of model answers, starters and partial solutions. These tests need Python.

mod bugs;
mod jobs;

use std::{
    collections::{BTreeMap, BTreeSet},
    env,
    fmt::Write,
    fs,
};

use super::*;
use crate::{
    Language, Source, Task,
    rules::{self, python::Python},
};

/// The rule that only permits something, so that a solution need never reach it.
const PERMISSION: &str = "retry-once";

fn task(number: u8) -> &'static Task {
    Task::numbered(number).unwrap()
}

fn answer(number: u8) -> &'static str {
    task(number).answer(Language::Python)
}

/// Replaces every occurrence of some texts.
fn edited(source: &str, edits: &[(impl AsRef<str>, impl AsRef<str>)]) -> String {
    edits.iter().fold(source.into(), |source, (old, new)| {
        assert!(source.contains(old.as_ref()), "`{}` must occur", old.as_ref());
        source.replace(old.as_ref(), new.as_ref())
    })
}

fn scenarios(session: &Session, number: u8) -> Vec<Scenario> {
    let check = task(number).checks.iter().find(|check| check.name == "rules").unwrap();
    rules::cases(session, &check.participants).unwrap()
}

/// Marks a program by a sweep alone, without the broken rule that grading would add.
fn marks(number: u8, source: &str) -> Vec<MarkedLine> {
    let session = Python::start(source).session(Source::Omitted);
    let checklist = task(number).checklist().unwrap();
    let mut marking = Marking::new(number, checklist, Coverage::new(), None);
    marking.start_sweep(&session, &scenarios(&session, number));
    while !marking.advance(&session) {}
    marking.lines()
}

fn ids(lines: &[MarkedLine], status: LineStatus) -> BTreeSet<String> {
    let chosen = lines.iter().filter(|marked| marked.status == status);
    chosen.map(|marked| marked.line.id.clone()).collect()
}

fn line_of<'a>(lines: &'a [MarkedLine], rule: &str) -> Option<&'a MarkedLine> {
    lines.iter().find(|marked| marked.line.rules.iter().any(|id| id == rule))
}

fn status(lines: &[MarkedLine], rule: &str) -> Option<LineStatus> {
    line_of(lines, rule).map(|marked| marked.status)
}

/// Returns each rule of a task with the cases in which the shortest sweep applies it to the answer.
fn rows_of_cases(number: u8) -> Vec<String> {
    let session = Python::start(answer(number)).session(Source::Omitted);
    let mut sweep = Sweep::new(&session, number, &scenarios(&session, number), Coverage::new());
    while !sweep.advance(&session, |_, _| true) {}
    let (coverage, witnesses) = sweep.finish();
    assert!(witnesses.is_empty(), "task {number}");

    let mut rows = Vec::new();
    for line in task(number).checklist().unwrap().lines {
        for rule in line.rules.iter().filter(|rule| *rule != PERMISSION) {
            let role = &coverage[&line.role];
            let cases = role.applied.keys().filter(|case| role.has_applied(rule, case));
            let cases: Vec<_> = cases.map(String::as_str).collect();
            if !cases.is_empty() {
                rows.push(format!("{rule} {}", cases.join(" ")));
            }
        }
    }
    rows
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_required_cases_are_those_of_the_model_answers() {
    let mut tasks_by_row: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for task in Task::all() {
        for row in rows_of_cases(task.number) {
            tasks_by_row.entry(row).or_default().push(task.number.to_string());
        }
    }
    let mut expected = String::new();
    for (row, tasks) in tasks_by_row {
        writeln!(expected, "{} {row}", tasks.join(",")).unwrap();
    }

    let path = "tasks/rules/cases.txt";
    if ["COORDINATOR_UPDATE", "UPDATE_CASES"].iter().any(|name| env::var_os(name).is_some()) {
        fs::write(path, &expected).unwrap();
    }
    assert!(
        fs::read_to_string(path).unwrap() == expected,
        "if this is intended, set COORDINATOR_UPDATE=1"
    );
}

#[test]
fn every_line_has_required_cases_unless_its_message_is_optional() {
    let mut without = Vec::new();
    for task in Task::all() {
        let lines = task.checklist().unwrap().lines.into_iter();
        let lines = lines.filter(|line| required::cases(task.number, line).is_empty());
        without.extend(lines.map(|line| format!("{} {}", task.number, line.id)));
    }
    assert_eq!(without, ["15 ignore-failure"]);
}

/// Returns the ids of the unreached lines for which a task's starter has code.
const fn partly_supplied(number: u8) -> &'static [&'static str] {
    match number {
        3 => &[
            "commit-on-timeout",
            "end-after-acks",
            "log-outcome",
            "inquire",
            "log-decision",
            "resend-decision",
            "answer-inquiry",
            "restore-coordinator",
        ],
        6 => &[
            "adopt",
            "report-state",
            "end-after-acks",
            "pre-commit",
            "log-outcome",
            "log-decision",
            "resend-decision",
        ],
        7..=9 => &["announce", "next-leader", "whole-round", "pre-commit"],
        11 => &["undo-in-order"],
        12 => &["receipt-after-record", "failed-work"],
        15 => &["repeat-as-inventory", "log-ending", "resume", "reply-timer"],
        _ => &[],
    }
}

fn assert_starter_has_work_left(number: u8) {
    let lines = marks(number, task(number).starter(Language::Python));
    let broken = ids(&lines, LineStatus::Broken);
    assert!(!broken.is_empty(), "task {number}");
    for marked in lines.iter().filter(|marked| marked.status == LineStatus::NotReached) {
        let is_explained = marked.waits_for.as_ref().is_some_and(|id| broken.contains(id));
        assert!(is_explained, "task {number}: {}", marked.line.id);
    }

    let begun = lines.iter().filter(|marked| marked.is_right_so_far);
    let begun: Vec<_> = begun.map(|marked| &*marked.line.id).collect();
    assert_eq!(begun, partly_supplied(number), "task {number}");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn every_starter_breaks_a_line_for_which_the_unreached_ones_wait() {
    for task in Task::all() {
        assert_starter_has_work_left(task.number);
    }
}

#[test]
fn an_empty_restart_handler_is_not_right_so_far() {
    assert_starter_has_work_left(2);
}

#[test]
fn an_empty_handler_earns_no_tick() {
    for (number, supplied) in [(1, "request-votes"), (4, "first-step")] {
        let lines = marks(number, task(number).starter(Language::Python));
        assert_eq!(ids(&lines, LineStatus::Holds), [supplied.into()].into());
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn a_shard_without_locks_ticks_neither_waiting_nor_dying() {
    let lines = marks(5, task(5).starter(Language::Python));
    assert_eq!(ids(&lines, LineStatus::Holds), ["grant".into()].into());
    assert_eq!(line_of(&lines, "die").unwrap().waits_for.as_deref(), Some("lock"));
}

#[test]
fn a_line_about_a_record_waits_for_the_line_that_writes_it() {
    let lines = marks(14, task(14).starter(Language::Python));
    assert_eq!(
        line_of(&lines, "nothing-to-undo").unwrap().waits_for.as_deref(),
        Some("log-refusal")
    );
}

#[test]
fn a_line_about_a_timeout_waits_for_the_timer() {
    let lines = marks(11, task(11).starter(Language::Python));
    assert_eq!(line_of(&lines, "resend-undo").unwrap().waits_for.as_deref(), Some("reply-timer"));
    assert_eq!(status(&lines, "next-step"), Some(LineStatus::Holds));
    assert!(!line_of(&lines, "resend-undo").unwrap().is_right_so_far);
}

#[test]
fn a_line_whose_other_cases_need_another_line_is_right_so_far() {
    let unwritten = ("again: bool) -> None:\n", "again: bool) -> None:\n        return\n");
    let lines = marks(11, &edited(answer(11), &[unwritten]));
    let timer = line_of(&lines, "reply-timer").unwrap();
    assert!(timer.is_right_so_far && timer.waits_for.is_some(), "{timer:?}");
}

#[test]
fn a_breach_that_needs_a_restart_breaks_only_the_restoring_line() {
    let lines = marks(14, &edited(answer(14), &[("        if log:\n", "        if False:\n")]));
    assert_eq!(ids(&lines, LineStatus::Broken), ["restore-service".into()].into());
    let repeat = line_of(&lines, "repeat-reply").unwrap();
    assert_eq!(repeat.waits_for.as_deref(), Some("restore-service"));
}

#[test]
fn an_error_breaks_only_the_line_that_was_being_handled() {
    let edit = ("outcome == \"failed\"", "outcome == \"failed\" and 1 / 0");
    let lines = marks(14, &edited(answer(14), &[edit]));
    assert_eq!(ids(&lines, LineStatus::Broken), ["failed-work".into()].into());
}

#[test]
fn a_process_that_cannot_boot_earns_no_tick() {
    let lines = marks(14, &edited(answer(14), &[("        if log:\n", "        if log[0]:\n")]));
    assert_eq!(ids(&lines, LineStatus::Holds), BTreeSet::new());
}

#[test]
fn a_message_without_its_added_field_breaks_no_line() {
    let edits = [
        ("self.coordinator, \"INQUIRY\"", "self.coordinator, \"INQUIRY\", asker=self.me"),
        ("kind == \"INQUIRY\" and", "kind == \"INQUIRY\" and body[\"asker\"] and"),
    ];
    let lines = marks(2, &edited(answer(2), &edits));
    assert_eq!(ids(&lines, LineStatus::Broken), BTreeSet::new());
    assert_eq!(status(&lines, "answer-inquiry"), Some(LineStatus::NotReached));
}

/// A part of a model answer.
#[derive(Deserialize)]
struct Feature {
    /// The rules that are not implemented without it.
    rules: Vec<String>,
    removal: Vec<(String, String)>,
}

fn assert_ticks_only_grow(number: u8) {
    let all: BTreeMap<String, Vec<Feature>> =
        toml::from_str(include_str!("tests/features.toml")).unwrap();
    let features = &all[&number.to_string()];

    let mut earlier = BTreeSet::new();
    for written in 0..=features.len() {
        let missing = &features[written..];
        let edits: Vec<_> = missing.iter().flat_map(|feature| feature.removal.clone()).collect();
        let lines = marks(number, &edited(answer(number), &edits));
        for rule in missing.iter().flat_map(|feature| &feature.rules) {
            assert_ne!(status(&lines, rule).unwrap(), LineStatus::Holds, "{rule}, step {written}");
        }

        let ticks = ids(&lines, LineStatus::Holds);
        assert!(ticks.len() >= earlier.len(), "task {number}: {earlier:?}, then {ticks:?}");
        assert!(
            earlier.is_disjoint(&ids(&lines, LineStatus::Broken)),
            "task {number}, step {written}"
        );
        earlier = ticks;
    }
    assert_eq!(earlier.len(), task(number).checklist().unwrap().lines.len());
}

#[test]
fn ticks_only_grow_as_a_service_is_written() {
    assert_ticks_only_grow(14);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn ticks_only_grow_as_recovery_and_a_choreography_are_written() {
    assert_ticks_only_grow(2);
    assert_ticks_only_grow(12);
}
