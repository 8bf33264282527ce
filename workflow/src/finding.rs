//! The defects and requirements that a search reports.

pub(crate) mod collector;
pub(crate) mod crash;
mod sentence;

use alloc::{string::String, vec::Vec};

use serde::{Deserialize, Serialize};

use crate::{Run, StateId, TaskSet};

/// A defect in a workflow, or a requirement on its services. All runs with the same cause share one
/// finding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The kind of cause.
    pub kind: FindingKind,
    /// The state to change, or `None` for a deadline, a cancellation or an endless loop.
    pub state: Option<StateId>,
    /// The source line of the cause, or 0 if it has none.
    pub line: u32,
    /// The consequence and its cause, as a sentence without a full stop.
    pub message: String,
    /// Every error of the state that leads to this finding.
    pub errors: Vec<String>,
    /// The state that catches the error in `run`, if any.
    pub handler: Option<StateId>,
    /// The steps that stay applied in `run` because of this cause.
    pub applied: TaskSet,
    /// The steps that `run` completes without.
    pub missing: TaskSet,
    /// The number of failing steps, failed compensations and interruptions in `run`.
    pub failures: u8,
    /// A run with the fewest failures. If it has [choices](Run::choices), the finding depends on
    /// them.
    pub run: Run,
}

/// The cause of a finding. The kinds that start with `Must` are requirements, and the others are
/// defects.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FindingKind {
    /// An error of a forward task is not caught.
    UncaughtError,
    /// A failure is handled, but the handler does not compensate every step.
    SkippedCompensation,
    /// The saga completes although a step has failed.
    IgnoredFailure,
    /// A step has no compensation, but the saga can fail after its effect.
    NoCompensation,
    /// A task of the recovery fails, and nothing retries it or hands over.
    FailedCompensation,
    /// The saga gives up without knowing whether the pivot took effect.
    UnknownPivot,
    /// The saga gives up after the pivot.
    FailureAfterPivot,
    /// A branch of a choice ends the saga without compensating every step.
    UncompensatedBranch,
    /// The deadline ends the saga without compensating every step.
    Deadline,
    /// A cancellation ends the saga without compensating every step.
    Cancellation,
    /// A task has no timeout, so the saga can wait forever.
    NoTimeout,
    /// The execution loops forever without calling a task.
    EndlessLoop,
    /// A task that is declared not to be idempotent can take effect twice.
    NotIdempotent,
    /// A task can be repeated after its effect.
    MustBeIdempotent,
    /// A compensation can run although its step has had no effect.
    MustTolerateNothingToUndo,
    /// A step can arrive after its compensation, or a compensation after its step has run again.
    MustRejectLateRequest,
    /// A task is retried without a limit.
    MustSucceed,
    /// A compensation uses up its retries, and the saga then ends as if it had rolled back.
    SilentOutage,
    /// A compensation uses up its retries. The saga then fails in a way that no rollback does, but
    /// alerts nobody.
    MustAlert,
    /// A task of the recovery cannot run, because the data that it reads has been discarded. A
    /// search reports the consequence, and the report of an importer gives it this kind.
    LostInput,
    /// A task starts work whose failure the saga never learns of. The report of an importer gives a
    /// finding this kind.
    NotAwaited,
    /// A Temporal workflow raises an exception that fails its workflow task, which is retried
    /// forever.
    FailedWorkflowTask,
    /// Recorded code waits for something that cannot happen.
    WaitsForever,
    /// A plain function keeps no record of its progress, so a crash of its process leaves the saga
    /// half done.
    MustNotCrash,
    /// Recorded code replaces a request with a new one, as in a retry with a new key, and both stay
    /// in effect.
    AppliedTwice,
    /// Recorded code passes on the error of its last step although every step is applied, and has
    /// undone none.
    MustCheckOutcome,
    /// Recorded code leaves steps applied, and the call that alerts a person fails.
    MustDeliverAlert,
    /// Recorded code alerts a person, and skips the compensation of a step that the alert is not
    /// about.
    MustFinishRollback,
}

impl FindingKind {
    /// Returns whether this is a defect in the definition, rather than a requirement on a service.
    pub const fn is_defect(self) -> bool {
        !matches!(
            self,
            Self::MustBeIdempotent
                | Self::MustTolerateNothingToUndo
                | Self::MustRejectLateRequest
                | Self::MustSucceed
                | Self::MustAlert
                | Self::MustNotCrash
                | Self::MustCheckOutcome
                | Self::MustDeliverAlert
                | Self::MustFinishRollback
        )
    }
}
