//! A student's attempts at custom tasks, which are not part of the course's progress.
//!
//! Each is a line with the task's fragment, a space and the link code of the run. A tab keeps its
//! own latest attempt, and a new tab starts with the one that was saved last for its task.

use crate::platform::{
    keys::{MAX_ATTEMPTS, OTHER_TASK_ATTEMPTS, TASK_ATTEMPTS},
    set_aside, storage,
};

/// Returns the link code of this tab's attempt at a task.
pub(super) fn in_tab(task: &str) -> Option<String> {
    find(&storage::read_in_tab(TASK_ATTEMPTS.name())?, task)
}

/// Returns the link code of the attempt with which a task opens.
pub(super) fn saved(task: &str) -> Option<String> {
    in_tab(task).or_else(|| find(&storage::read(TASK_ATTEMPTS)?, task))
}

/// Saves an attempt, and returns whether it will outlive this tab.
pub(super) fn save(task: &str, code: &str) -> bool {
    storage::keep_in_tab(TASK_ATTEMPTS.name(), &with("", task, code));
    storage::keep_work(
        TASK_ATTEMPTS,
        &with(&storage::read(TASK_ATTEMPTS).unwrap_or_default(), task, code),
    )
}

/// Returns whether an import has set aside another attempt at a task.
pub(super) fn has_other(task: &str) -> bool {
    set_aside::has_any(OTHER_TASK_ATTEMPTS, &format!("{task} "))
}

/// Replaces the attempt at a task with the one that has waited longest, and sets `kept` aside.
/// Returns whether it succeeded.
pub(super) fn open_next(task: &str, kept: Option<&str>) -> bool {
    let next = set_aside::exchange(OTHER_TASK_ATTEMPTS, &format!("{task} "), kept);
    next.inspect(|code| _ = save(task, code)).is_some()
}

fn find(lines: &str, task: &str) -> Option<String> {
    lines.lines().find_map(|line| Some(line.strip_prefix(task)?.strip_prefix(' ')?.to_owned()))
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
    fn an_attempt_replaces_only_the_one_at_its_task() {
        let lines = with(&with("#1a first", "#1ab", "other"), "#1a", "second");
        assert_eq!(lines, "#1a second\n#1ab other");
        assert_eq!(find(&lines, "#1ab").as_deref(), Some("other"));
        assert_eq!(find(&lines, "#1"), None);

        let full = (0..MAX_ATTEMPTS - 1).fold(lines, |all, n| with(&all, &format!("#2{n}"), "x"));
        assert_eq!((find(&full, "#1a").is_some(), find(&full, "#1ab")), (true, None));
    }
}
