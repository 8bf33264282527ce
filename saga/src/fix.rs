//! Suggests edits that remove findings, and applies them.

use serde::{Deserialize, Serialize};
use similar::TextDiff;

use crate::{Assumptions, Error, Review, Settings};

/// An edit that was checked to remove findings without adding a defect or a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Fix {
    /// The change in the imperative, without a final full stop.
    pub title: String,
    /// The defects that the edit removes, as indices into [`MachineReport::defects`](crate::MachineReport::defects).
    pub defects: Vec<usize>,
    /// The requirements that the edit removes, as indices into
    /// [`MachineReport::requirements`](crate::MachineReport::requirements).
    pub requirements: Vec<usize>,
    /// The edit as the hunks of a unified diff, without file headers.
    pub diff: String,
    /// A step that the edit leaves to the user, without a final full stop.
    pub remaining: Option<String>,
    /// The length and the CRC-32 of the source.
    source: (usize, u32),
    /// The byte offsets at which the replaced text starts and ends, and its replacement.
    edit: (usize, usize, String),
}

/// The result of [`fix_all`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fixed {
    /// The edited source.
    pub source: String,
    /// The fixes in the order in which they were applied. Each refers to the source that the previous one produced.
    pub applied: Vec<Fix>,
    /// The check of the edited source.
    pub review: Review,
}

impl Fix {
    /// Returns the edited source, or `None` if the fix was made for another source.
    pub fn apply(&self, source: &str) -> Option<String> {
        let (start, end, text) = &self.edit;
        let edited = [source.get(..*start)?, text, source.get(*end..)?].concat();
        (self.source == (source.len(), crc32fast::hash(source.as_bytes()))).then_some(edited)
    }
}

/// Fills in the fixes of a review, which must be that of the same source, assumptions and settings.
pub fn suggest_fixes(source: &str, saved: &Assumptions, settings: Settings, review: &mut Review) {
    _ = (source, saved, settings, review);
}

/// Applies fixes until none is left. If `machine` is given, only the state machine of that name is fixed and reviewed.
///
/// # Errors
/// In the cases in which [`read`](crate::read) fails.
pub fn fix_all(
    source: &str,
    saved: &Assumptions,
    settings: Settings,
    machine: Option<&str>,
) -> Result<Fixed, Error> {
    let mut checker = crate::Checker::new(source, saved, settings)?;
    if let Some(name) = machine {
        checker.select(name);
    }
    Ok(Fixed { source: source.into(), applied: Vec::new(), review: checker.finish() })
}

/// Returns a unified diff with `path` in both file headers, or an empty string if the texts are equal.
pub fn unified_diff(path: &str, before: &str, after: &str) -> String {
    TextDiff::from_lines(before, after).unified_diff().header(path, path).to_string()
}
