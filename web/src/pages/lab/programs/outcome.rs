//! The runner's replies. A program shares its sandbox with the code that writes them, so they are never rendered as HTML.

use coordinator_core::report::CheckReport;
use coordinator_learn::blocks::Hint;
use serde::Deserialize;

/// The reply to a request for one run.
#[derive(Deserialize)]
pub(super) struct RunReply {
    pub(super) run: RunLink,
}

#[derive(Deserialize)]
pub(super) struct RunLink {
    pub(super) link: String,
}

/// The reply to a model check.
#[derive(Deserialize)]
pub(super) struct CheckReply {
    pub(super) check: CheckReport,
}

/// The reply to the checks of a task.
#[derive(Deserialize)]
pub(super) struct TaskReply {
    pub(super) task: TaskChecks,
}

#[derive(Deserialize)]
pub(super) struct TaskChecks {
    pub(super) checks: Vec<CheckOutcome>,
}

/// The outcome of one of a task's checks.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub(super) struct CheckOutcome {
    pub(super) name: String,
    /// The requirement.
    pub(super) say: String,
    pub(super) baseline: bool,
    pub(super) result: Ruling,
    /// The violated property or missed goal.
    pub(super) because: Option<String>,
    /// A sentence that explains the result.
    pub(super) why: Option<String>,
    /// The run that was found.
    pub(super) link: Option<String>,
    #[serde(default)]
    pub(super) hints: Vec<Hint>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Ruling {
    Passed,
    Failed,
    Inconclusive,
    Skipped,
}

/// The result of checking a solution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct TaskReport {
    pub(super) checks: Vec<CheckOutcome>,
    /// A sentence that names the program on which the baseline checks ran.
    pub(super) baseline: Option<String>,
    /// The URL that compares that program with the solution.
    pub(super) comparison: Option<String>,
}

impl TaskReport {
    pub(super) fn passed(&self) -> bool {
        !self.checks.is_empty() && self.checks.iter().all(|check| check.result == Ruling::Passed)
    }

    /// Returns the first check that failed or was inconclusive.
    pub(super) fn failure(&self) -> Option<&CheckOutcome> {
        let is_failure =
            |check: &&CheckOutcome| matches!(check.result, Ruling::Failed | Ruling::Inconclusive);
        self.checks.iter().find(is_failure)
    }

    /// Returns the solution's failing run or, if it has passed, the last run that a check found.
    pub(super) fn run(&self) -> Option<&String> {
        match self.failure() {
            Some(failure) => failure.link.as_ref().filter(|_| !failure.baseline),
            None => {
                self.checks.iter().rev().filter(|it| !it.baseline).find_map(|it| it.link.as_ref())
            }
        }
    }
}
