//! An edit of a definition, and the finding for which an importer is asked to make one.

use std::collections::BTreeSet;

use coordinator_input::unix_line_ends;
use coordinator_workflow::{Finding, Workflow};
use crc::{CRC_32_ISO_HDLC, Crc, NoTable};
use serde::{Deserialize, Serialize};
use similar::TextDiff;

use crate::{AssumptionRow, error::printable};

/// The checksum of a source, and of a finding in SARIF.
pub(crate) const CRC: Crc<u32, NoTable> = Crc::<u32, NoTable>::new(&CRC_32_ISO_HDLC);

/// An edit that was checked to remove findings without adding a defect, a question or a doubt
/// about the data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fix {
    /// The change in the imperative, without a final full stop.
    pub title: String,
    /// The defects that the edit removes, as indices into
    /// [`MachineReview::defects`](crate::MachineReview::defects).
    pub defects: Vec<usize>,
    /// The requirements that the edit removes, as indices into
    /// [`MachineReview::requirements`](crate::MachineReview::requirements).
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

/// A finding for which a format is asked to change a definition.
pub(crate) struct Case<'a> {
    pub(crate) workflow: &'a Workflow,
    pub(crate) rows: &'a [AssumptionRow],
    /// The claims of the doubts that have no answer, including those that are not shown as
    /// questions.
    pub(crate) doubts: &'a BTreeSet<String>,
    pub(crate) finding: &'a Finding,
    /// The number of earlier attempts. A format that knows several changes takes them in turn.
    pub(crate) attempt: usize,
    /// Whether the same edit treats so many findings alike that its description names none.
    pub(crate) is_one_of_many: bool,
}

/// The description of a change to a definition.
pub(crate) struct Change {
    title: String,
    remaining: Vec<String>,
}

impl Change {
    pub(crate) fn new(title: impl Into<String>) -> Self {
        Self { title: title.into(), remaining: Vec::new() }
    }

    /// Describes a handover after the failure of a task of the recovery.
    pub(crate) fn handover(case: &Case<'_>, task: &str) -> Self {
        let task = if case.is_one_of_many { "a compensation" } else { task };
        Self::new(format!("Alert an operator if {task} keeps failing"))
    }

    /// Adds a step that the user must take.
    pub(crate) fn leaving(mut self, step: impl Into<String>) -> Self {
        self.remaining.push(step.into());
        self
    }
}

impl Fix {
    /// Describes the edit from `before` to `after`, which consists of some changes.
    pub(crate) fn new(before: &str, after: &str, changes: &[Change]) -> Self {
        let length = |(one, other): (char, char)| (one == other).then(|| one.len_utf8());
        let start: usize = before.chars().zip(after.chars()).map_while(length).sum();
        let ends = before[start..].chars().rev().zip(after[start..].chars().rev());
        let kept: usize = ends.map_while(length).sum();

        let titles = distinct(changes.iter().map(|it| &*it.title));
        let title = match titles[..] {
            [first, second] => {
                let mut letters = second.chars();
                let initial = letters.next().unwrap_or_default().to_ascii_lowercase();
                format!("{first}, and {initial}{}", letters.as_str())
            }
            [first, _, _, ..] => format!("{first}, with {} related changes", titles.len() - 1),
            _ => titles.concat(),
        };

        let remaining = distinct(changes.iter().flat_map(|it| &it.remaining).map(String::as_str));
        Self {
            title: printable(&title),
            defects: Vec::new(),
            requirements: Vec::new(),
            diff: diff(before, after),
            remaining: (!remaining.is_empty()).then(|| printable(&remaining.join(". "))),
            source: fingerprint(before),
            edit: (start, before.len() - kept, after[start..after.len() - kept].into()),
        }
    }

    /// Returns the edited source, or `None` if the fix was made for another source.
    pub fn apply(&self, source: &str) -> Option<String> {
        let (start, end, text) = &self.edit;
        let edited = [source.get(..*start)?, text, source.get(*end..)?].concat();
        (self.source == fingerprint(source)).then_some(edited)
    }
}

fn fingerprint(source: &str) -> (usize, u32) {
    (source.len(), CRC.checksum(source.as_bytes()))
}

fn distinct<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    texts.filter(|it| seen.insert(*it)).collect()
}

/// A way to corrupt data, which an edit must not add.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Hazard {
    /// A task is retried after some errors.
    Retried { task: String, errors: Vec<String> },
    /// One run can undo a step twice.
    UndoneTwice { step: String },
    /// A catcher leads to the compensation of a step that may have had no effect.
    Misdirected { state: String, errors: Vec<String>, replaces_input: bool, step: String },
    /// A Choice leads to the compensation of a step that has not run.
    Premature { choice: String, step: String },
}

/// Returns a diff with the line ends of its file, unless those are lone carriage returns, which no
/// reader of diffs takes for line ends.
fn diff(before: &str, after: &str) -> String {
    let diff = TextDiff::from_lines(before, after).unified_diff().to_string();
    if before.contains('\n') { diff } else { unix_line_ends(&diff).into_owned() }
}
