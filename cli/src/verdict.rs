//! The verdict that every check starts with, as the first words of its text and as `check_status` in its JSON.

use serde::Serialize;

use crate::answer::{self, Status};

/// The line below the verdict of a pass that `--strict` rejects.
pub(crate) const STRICT: &str = "With --strict, a check passes only if it has no caveat.";

/// A report, preceded by the exit status that applies without `--expect`.
#[derive(Serialize)]
struct Checked<T> {
    /// The status, or `None` if the search has only answered whether a goal is reachable.
    check_status: Option<Status>,
    #[serde(flatten)]
    report: T,
}

/// Formats the report of a check as JSON.
pub(crate) fn json(status: impl Into<Option<Status>>, report: impl Serialize) -> String {
    answer::json(&Checked { check_status: status.into(), report })
}

/// Puts the verdict before a text. `has_caveats` qualifies only a pass.
pub(crate) fn headline(status: Status, has_caveats: bool, text: &str) -> String {
    let verdict = match status {
        Status::Fine if has_caveats => "Pass, with caveats.",
        Status::Fine => "Pass.",
        Status::Failed => "Fail.",
        Status::BadInput => "Error.",
        Status::Inconclusive => "Inconclusive.",
    };

    // The sentence of a search that reached a limit already has the word.
    let mut rest = text.strip_prefix("Inconclusive: ").unwrap_or_default().chars();
    match rest.next() {
        Some(initial) => format!("{verdict} {}{}", initial.to_uppercase(), rest.as_str()),
        None => format!("{verdict} {text}"),
    }
}
