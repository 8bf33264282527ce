//! Gives each run exactly one ending.

use coordinator_engine::analysis::verdict::{Reason, SagaReason, Termination};
use coordinator_protocols::protocol::{Decision, Ended, ProcessSet, ProtocolFamily};
use serde::{Deserialize, Serialize};

use super::Waits;
use crate::compare::Run;

/// How a run ended: it went wrong, or else it left a process waiting, or else it has the outcome of
/// the processes that are still running. The order is that of display, with the worst last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Fate {
    /// The running processes committed.
    Committed,
    /// The running processes aborted.
    Aborted,
    /// Some of several transactions committed, and the others aborted.
    Mixed,
    /// No process decided, and either none that has to decide is running, or no saga began.
    Undecided,
    /// A process waits only because of a [`ModelLimit`](crate::compare::ModelLimit), or the run made
    /// progress after using up its interventions, or it stopped early and cannot be continued.
    Limited,
    /// A running process is blocked or has yet to decide, or a saga has not ended.
    Waiting,
    /// A property is violated.
    Wrong,
}

impl Fate {
    /// The fates that a report lists even if no run has them.
    pub const USUAL: &[Self] = &[Self::Committed, Self::Aborted, Self::Waiting, Self::Wrong];

    /// Returns the machine-readable id.
    pub const fn id(self) -> &'static str {
        match self {
            Self::Committed => "commit",
            Self::Aborted => "abort",
            Self::Mixed => "mixed",
            Self::Undecided => "open",
            Self::Limited => "limited",
            Self::Waiting => "waiting",
            Self::Wrong => "wrong",
        }
    }

    /// Returns the display name, given the protocol's terms for its outcomes.
    pub const fn name(self, ended: Ended) -> &'static str {
        match self {
            Self::Committed => ended.commit,
            Self::Aborted => ended.abort,
            Self::Mixed => "some transactions succeeded",
            Self::Undecided => ended.idle,
            Self::Limited => "at a model limit",
            Self::Waiting => "left waiting",
            Self::Wrong => "went wrong",
        }
    }

    /// Returns whether the run reached a correct outcome.
    pub(super) const fn is_finished(self) -> bool {
        matches!(self, Self::Committed | Self::Aborted | Self::Mixed)
    }

    /// Classifies a run. `waits` must have counted that run alone.
    pub(super) fn of(run: &Run<'_>, waits: Waits) -> Self {
        if run.verdict.violated().is_some() {
            return Self::Wrong;
        }
        if waits.limited.is_some() {
            return Self::Limited;
        }

        let end = run.trace.snapshot(run.trace.len());
        let is_running = |set: ProcessSet| set.into_iter().any(|id| end.processes[id.index()].up);
        let groups @ [.., open] = run.decided();
        let [committed, aborted, undecided] = groups.map(is_running);
        // The services of a saga decide nothing, but its order stays open while its leader is down.
        let is_open = if run.trace.scenario.info().family == ProtocolFamily::Saga {
            !open.is_empty() && !have_begun_sagas_ended(run)
        } else {
            undecided
        };
        if waits.blocked.is_some() || is_open {
            return Self::Waiting;
        }

        // If every database is down or only read, the decision of any process is the outcome.
        let was_made = |decision| run.verdict.decisions.contains(&Some(decision));
        let outcomes = if committed || aborted {
            [committed, aborted]
        } else {
            [Decision::Commit, Decision::Abort].map(was_made)
        };
        match outcomes {
            [true, false] => Self::Committed,
            [false, true] => Self::Aborted,
            [true, true] => Self::Mixed,
            [false, false] => Self::Undecided,
        }
    }
}

/// Returns whether every saga has either ended or never begun.
fn have_begun_sagas_ended(run: &Run<'_>) -> bool {
    run.verdict.properties.iter().any(|property| {
        matches!(
            property.reason,
            Reason::Saga(SagaReason::NoneBegun | SagaReason::Termination(Termination::Ended))
        )
    })
}
