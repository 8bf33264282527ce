//! The last row of a task's checklist.

use super::{CheckOutcome, CheckResult};

/// The result of the checks of whole runs. It ignores the rules about single reactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WholeRuns {
    /// Every such check has finished and passed.
    Passed,
    /// One has failed.
    Failed,
    /// None has failed, but one has reached a limit.
    Inconclusive,
    /// A broken rule has ended the grading before all of them had finished.
    NotChecked,
}

impl WholeRuns {
    /// Judges the [checks](super::TaskOutcome::checks) of a report.
    pub fn of(checks: &[CheckOutcome]) -> Self {
        let has = |result| checks.iter().any(|it| it.result == result && !it.breaks_only_a_rule());
        if has(CheckResult::Failed) {
            Self::Failed
        } else if has(CheckResult::Inconclusive) {
            Self::Inconclusive
        } else if has(CheckResult::Skipped) {
            Self::NotChecked
        } else {
            Self::Passed
        }
    }
}
