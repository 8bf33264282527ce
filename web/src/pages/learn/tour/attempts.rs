//! A student's attempts at custom tasks, which are not part of the course's progress.
//!
//! Each is a line with the task's key, a space and the link code of the run. A written answer
//! follows after another space, as a JSON string. All tabs share the attempts, and each also
//! remembers its own, to recognise them in its address.

use std::cell::{Cell, RefCell};

use coordinator_learn::{hand_in::Answer, tour::TASK_VERSION};

use super::Opened;
use crate::platform::{
    keys::{MAX_ATTEMPTS, OTHER_TASK_ATTEMPTS, TASK_ATTEMPTS},
    set_aside, storage,
};

thread_local! {
    /// The lines of this tab, which must reach the hand-in even if the browser stores nothing.
    static IN_TAB: RefCell<String> =
        RefCell::new(storage::read_in_tab(TASK_ATTEMPTS.name()).unwrap_or_default());
    /// Whether the browser has refused a save, so that this tab's lines are the newer ones.
    static IS_AHEAD: Cell<bool> = const { Cell::new(false) };
}

/// Returns the key of the task in a scene. It stays the same if the lecturer corrects a text, or
/// adds a scene without a goal. The attempts at a task link are stored under its code.
///
/// Two assignments may differ only in a question, so that has a checksum of its own after a `?`.
pub(super) fn key(opened: &Opened, scene: usize) -> String {
    if opened.code.starts_with(TASK_VERSION) {
        return format!("#{}", opened.code);
    }
    let earlier = opened.tour.tasks().filter(|(index, _)| *index < scene).count();
    let key = format!("#tour/{:08x}/{}", opened.tour.checksum(), earlier + 1);
    let own = opened.tour.tasks().nth(earlier).filter(|(_, task)| !task.question.is_empty());
    match own {
        Some((_, task)) => format!("{key}?{:08x}", task.question_checksum()),
        None => key,
    }
}

/// Returns the attempt at each task of a tour.
pub(super) fn all(opened: &Opened) -> Vec<Answer> {
    opened.tour.tasks().map(|(scene, _)| saved(&key(opened, scene))).collect()
}

/// Returns this tab's attempt at a task.
pub(super) fn in_tab(task: &str) -> Option<Answer> {
    IN_TAB.with_borrow(|lines| find(lines, task)).map(|value| parse(&value))
}

/// Returns the attempt with which a task opens, which may be empty.
pub(super) fn saved(task: &str) -> Answer {
    let (own, stored) = (IN_TAB.with_borrow(String::clone), storage::read(TASK_ATTEMPTS));
    let stored = stored.unwrap_or_default();
    let lines = if IS_AHEAD.get() { [own, stored] } else { [stored, own] }.join("\n");
    find(&lines, task).or_else(|| find_similar(&lines, task)).map_or_default(|value| parse(&value))
}

/// Saves an attempt, and returns whether it will outlive this tab.
pub(super) fn save(task: &str, answer: &Answer) -> bool {
    let value = text(answer);
    IN_TAB.with_borrow_mut(|lines| {
        *lines = with(lines, task, &value);
        storage::keep_in_tab(TASK_ATTEMPTS.name(), lines);
    });
    let stored = storage::read(TASK_ATTEMPTS).unwrap_or_default();
    let is_kept = storage::keep_work(TASK_ATTEMPTS, &with(&stored, task, &value));
    IS_AHEAD.set(IS_AHEAD.get() || !is_kept);
    is_kept
}

/// Returns whether an import has set aside another attempt at a task.
pub(super) fn has_other(task: &str) -> bool {
    set_aside::has_any(OTHER_TASK_ATTEMPTS, &format!("{task} "))
}

/// Replaces the attempt at a task with the one that has waited longest, and sets `kept` aside.
/// Returns whether it succeeded.
pub(super) fn open_next(task: &str, kept: Option<&Answer>) -> bool {
    let kept = kept.filter(|answer| **answer != Answer::default()).map(text);
    let next = set_aside::exchange(OTHER_TASK_ATTEMPTS, &format!("{task} "), kept.as_deref());
    next.inspect(|value| _ = save(task, &parse(value))).is_some()
}

fn text(Answer { run, written }: &Answer) -> String {
    if written.is_empty() {
        return run.clone();
    }
    format!("{run} {}", serde_json::Value::from(written.as_str()))
}

fn parse(value: &str) -> Answer {
    let (run, written) = value.split_once(' ').unwrap_or((value, ""));
    Answer { run: run.into(), written: serde_json::from_str(written).unwrap_or_default() }
}

fn find(lines: &str, task: &str) -> Option<String> {
    lines.lines().find_map(|line| Some(line.strip_prefix(task)?.strip_prefix(' ')?.to_owned()))
}

/// Returns the latest attempt at a task with another question, which may be this one before a
/// correction.
fn find_similar(lines: &str, task: &str) -> Option<String> {
    let mut attempts = lines.lines().filter_map(|line| line.split_once(' '));
    let similar = attempts.find(|(key, _)| key.split('?').next() == task.split('?').next());
    similar.map(|(_, value)| value.to_owned())
}

/// Returns the lines with a new attempt at the top.
fn with(lines: &str, task: &str, code: &str) -> String {
    let new = format!("{task} {code}");
    let others = lines.lines().filter(|line| find(line, task).is_none());
    [new.as_str()].into_iter().chain(others).take(MAX_ATTEMPTS).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_fits_on_a_line() {
        for (run, written) in [("1a", ""), ("", "Two\n“lines” "), ("1a", "\"x\"")] {
            let answer = Answer { run: run.into(), written: written.into() };
            let lines = with("", "#1", &text(&answer));
            assert_eq!(parse(&find(&lines, "#1").unwrap()), answer);
        }
    }

    #[test]
    fn another_question_starts_from_an_attempt_and_does_not_replace_it() {
        let lines = with("", "#tour/a/1?q", "first");
        assert_eq!(find_similar(&lines, "#tour/a/1?r").as_deref(), Some("first"));
        assert_eq!(find_similar(&lines, "#tour/a/2?q"), None);

        let lines = with(&lines, "#tour/a/1?r", "second");
        assert_eq!(find(&lines, "#tour/a/1?q").as_deref(), Some("first"));
    }

    #[test]
    fn an_attempt_replaces_only_the_one_at_its_task() {
        let lines = with(&with("#1a first", "#1ab", "other"), "#1a", "second");
        assert_eq!(lines, "#1a second\n#1ab other");
        assert_eq!(find(&lines, "#1ab").as_deref(), Some("other"));
        assert_eq!(find(&lines, "#1"), None);

        let full = (0..MAX_ATTEMPTS - 1).fold(lines, |all, n| with(&all, &format!("#2{n}"), "x"));
        assert_eq!((find(&full, "#1a").is_some(), find(&full, "#1ab")), (true, None));
    }
}
