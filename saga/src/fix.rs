//! Suggests edits that remove findings, and applies them.
//!
//! The module `fix` of each format changes a definition's tree, `yaml` carries the change over to
//! the text, and `trial` checks the result.

mod loops;
mod trial;

use std::collections::BTreeSet;

use similar::TextDiff;
use trial::{Budget, Trials, Version, explain};

use crate::{Assumptions, Checker, Error, Fix, Review, Settings, review::blame};

/// The limits of [`suggest_fixes`], which are low because it accompanies every check.
const SUGGESTING: Budget = Budget { checks: 40, states: 50_000, bytes: 4 << 20 };
/// The limits of [`fix_all`].
const FIXING: Budget = Budget { checks: 500, states: 20_000_000, bytes: 64 << 20 };

/// The result of [`fix_all`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fixed {
    /// The edited source.
    pub source: String,
    /// The fixes in the order in which they were applied. Each refers to the source that the
    /// previous one produced.
    pub applied: Vec<Fix>,
    /// The check of the edited source.
    pub review: Review,
    /// The number of edited files that were checked.
    pub checks: u32,
}

/// Fills in the fixes of a review, which must come from checking the same source, assumptions and
/// settings.
///
/// Each fix applies to the source as it is, so check the file again after applying one. The work is
/// limited to 40 checks of edited files, 50,000 states and 4 MiB of text, so a large saga may get
/// no fix here that [`fix_all`] finds.
pub fn suggest_fixes(source: &str, saved: &Assumptions, settings: Settings, review: &mut Review) {
    if review.code.is_some() {
        return;
    }

    let mut trials = Trials::new(saved, settings, SUGGESTING);
    let mut document = None;
    for own in &mut review.machines {
        own.fixes.clear();
        if blame::groups(own).is_empty() || !trials.budget.allows(source, own) {
            continue;
        }
        let Ok(document) = document.get_or_insert_with(|| crate::read(source, saved)) else {
            return;
        };
        let Some(machine) = document.machines.iter().find(|it| it.name == own.name) else {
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
        explain(own, &std::mem::take(&mut trials.obstacles));
    }
}

/// Applies fixes until none is left. `checker` must be a check of the same source, assumptions and
/// settings, and may have ended. Only its state machines are fixed.
///
/// The work is limited to 500 checks of edited files, 20 million states and 64 MiB of text.
///
/// # Errors
/// In the cases in which [`read`](crate::read) fails.
pub fn fix_all(
    source: &str,
    saved: &Assumptions,
    settings: Settings,
    checker: Checker,
) -> Result<Fixed, Error> {
    let document = checker.document().clone();
    let review = checker.finish();
    let mut fixed = Fixed { source: source.into(), applied: Vec::new(), review, checks: 0 };

    let mut trials = Trials::new(saved, settings, FIXING);
    let mut obstacles = Vec::new();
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
        obstacles.push(std::mem::take(&mut trials.obstacles));
    }

    fixed.checks = FIXING.checks - trials.budget.checks;

    // An edit moves the lines of the other state machines.
    if document.machines.len() > 1 && !fixed.applied.is_empty() {
        fixed.review = crate::review(&fixed.source, saved, settings)?;
    }
    fixed.review.machines.iter_mut().zip(&obstacles).for_each(|(own, met)| explain(own, met));
    Ok(fixed)
}

/// Returns a unified diff with `path` in both file headers, or an empty string if the texts are
/// equal.
pub fn unified_diff(path: &str, before: &str, after: &str) -> String {
    TextDiff::from_lines(before, after).unified_diff().header(path, path).to_string()
}
