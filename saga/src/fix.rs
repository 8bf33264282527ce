//! Suggests edits that remove findings, and applies them.
//!
//! The module `fix` of each format changes a definition's tree, `yaml` carries the change over to the text, and `trial`
//! checks the result.

pub(crate) mod blame;
mod trial;

use std::collections::BTreeSet;

use coordinator_workflow::{Finding, Workflow};
use serde::{Deserialize, Serialize};
use similar::TextDiff;
use trial::{Budget, Trials, Version};

use crate::{AssumptionRow, Assumptions, Checker, Error, Review, Settings, error::printable};

/// The limits of [`suggest_fixes`], which are low because it accompanies every check.
const SUGGESTING: Budget = Budget { checks: 40, states: 50_000, bytes: 4 << 20 };
/// The limits of [`fix_all`].
const FIXING: Budget = Budget { checks: 500, states: 20_000_000, bytes: 64 << 20 };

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

/// A finding for which a format is asked to change a definition.
pub(crate) struct Case<'a> {
    pub(crate) workflow: &'a Workflow,
    pub(crate) rows: &'a [AssumptionRow],
    /// The claims of the doubts that have no answer, including those that are not shown as questions.
    pub(crate) doubts: &'a BTreeSet<String>,
    pub(crate) finding: &'a Finding,
    /// The number of earlier attempts, below [`trial::ATTEMPTS`]. A format that knows several changes takes them in turn.
    pub(crate) attempt: usize,
    /// Whether the same edit also hands other compensations over.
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
    fn new(before: &str, after: &str, changes: &[Change]) -> Self {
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
            diff: TextDiff::from_lines(before, after).unified_diff().to_string(),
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
    (source.len(), crc32fast::hash(source.as_bytes()))
}

fn distinct<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = BTreeSet::new();
    texts.filter(|it| seen.insert(*it)).collect()
}

/// Fills in the fixes of a review, which must come from checking the same source, assumptions and settings.
///
/// Each fix applies to the source as it is, so check the file again after applying one. The work is limited to 40
/// checks of edited files, 50,000 states and 4 MiB of text, so a large saga may get no fix here that [`fix_all`] finds.
pub fn suggest_fixes(source: &str, saved: &Assumptions, settings: Settings, review: &mut Review) {
    if review.code.is_some() {
        return;
    }
    let mut trials = Trials { saved, settings, budget: SUGGESTING };
    let mut document = None;
    for own in &mut review.machines {
        own.fixes.clear();
        if blame::groups(own).is_empty() || !trials.budget.allows(source, own) {
            continue;
        }
        let Ok(document) = document.get_or_insert_with(|| crate::read(source, saved)) else {
            return;
        };
        let Some(machine) = document.machines.iter().find(|it| it.name == own.report.name) else {
            continue;
        };
        let version = Version::new(source, document.format, machine, own);
        let mut removed = BTreeSet::new();
        for group in blame::groups(own) {
            if group.is_disjoint(&removed)
                && let Some((fix, _)) = trials.fix(&version, &group, &mut removed)
            {
                own.fixes.push(fix);
            }
        }
    }
}

/// Applies fixes until none is left. If `machine` is given, only the state machine of that name is fixed and reviewed.
///
/// The work is limited to 500 checks of edited files, 20 million states and 64 MiB of text.
///
/// # Errors
/// In the cases in which [`read`](crate::read) fails.
pub fn fix_all(
    source: &str,
    saved: &Assumptions,
    settings: Settings,
    machine: Option<&str>,
) -> Result<Fixed, Error> {
    let open = |source: &str| {
        let mut checker = Checker::new(source, saved, settings)?;
        if let Some(name) = machine {
            checker.select(name);
        }
        Ok::<_, Error>(checker)
    };
    let checker = open(source)?;
    let document = checker.document().clone();
    let mut fixed = Fixed { source: source.into(), applied: Vec::new(), review: checker.finish() };
    let mut trials = Trials { saved, settings, budget: FIXING };
    for (machine, own) in document.machines.iter().zip(&mut fixed.review.machines) {
        let first = if fixed.applied.is_empty() {
            Some(Version::new(source, document.format, machine, own))
        } else if blame::groups(own).is_empty() {
            None
        } else {
            trials.check(&fixed.source, &machine.name)
        };
        if let Some(first) = first {
            let last = trials.fix_repeatedly(first, &mut fixed.applied);
            (fixed.source, *own) = (last.source, last.review);
        }
    }
    // An edit moves the lines of the other state machines.
    if document.machines.len() > 1 && !fixed.applied.is_empty() {
        fixed.review = open(&fixed.source)?.finish();
    }
    Ok(fixed)
}

/// Returns a unified diff with `path` in both file headers, or an empty string if the texts are equal.
pub fn unified_diff(path: &str, before: &str, after: &str) -> String {
    TextDiff::from_lines(before, after).unified_diff().header(path, path).to_string()
}
