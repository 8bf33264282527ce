//! The data that describes a workflow. Links store it as JSON, so fields and variants may only be
//! added.

use alloc::{string::String, vec::Vec};

use serde::{Deserialize, Serialize};

/// An index into [`Definition::tasks`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct TaskId(pub u8);

/// An index into [`Definition::states`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct StateId(pub u16);

/// An unvalidated workflow. It contains names and control flow, but no addresses, expressions or
/// payloads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Definition {
    /// The display name.
    pub name: String,
    /// The calls to services. [`Kind::Compensate`] undoes later tasks first, so steps are listed in
    /// execution order.
    pub tasks: Vec<Task>,
    /// The states. Exactly one of them calls each task.
    pub states: Vec<State>,
    /// The first state.
    pub start: StateId,
    /// The time limit of the whole execution, if there is one.
    pub deadline: Option<Interrupt>,
    /// Cancellation by the user, if it is possible.
    pub cancellation: Option<Interrupt>,
}

/// A call to a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// The display name.
    pub name: String,
    /// The name of the service. A step and its compensations run in one service, even if they name
    /// different ones.
    pub service: String,
    /// The task's part in the saga.
    pub role: Role,
    /// Whether a repeated request has no further effect. If this is unknown, a repeat is reported
    /// as a requirement.
    pub idempotent: Option<bool>,
    /// The ways in which one attempt can fail.
    pub failures: Vec<Failure>,
    /// Whether the deadline can pass, or the user can cancel, while this task is in progress.
    pub interruptible: bool,
    /// Whether this task, which has no effect, must succeed before the saga counts as completed.
    /// That holds for a fraud check, but not for a notification.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_check: bool,
}

/// The part that a task plays in a saga.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub enum Role {
    /// Has an effect that must be undone unless the saga completes. A step that only runs after
    /// another has failed is a fallback, and replaces that step.
    Step {
        /// Whether this is the point of no return: once it has taken effect, the saga must
        /// complete.
        pivot: bool,
        /// Whether the saga is complete without it.
        optional: bool,
        /// The state that [`Kind::Compensate`] runs for this step.
        compensation: Option<StateId>,
    },
    /// Undoes these steps.
    Compensation(Vec<TaskId>),
    /// Has no effect that needs undoing, like a query or a notification.
    NoEffect,
    /// Hands the saga over to a person.
    Handover,
}

/// One way in which an attempt can fail.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Failure {
    /// The outcome at the service.
    pub kind: FailureKind,
    /// The name of the error that the orchestrator raises. Without one, a reply is an ordinary
    /// result that only a [`Guard`] can detect, and a missing reply is awaited forever.
    pub error: Option<String>,
    /// Whether the orchestrator concludes that the task had no effect.
    pub clears: bool,
}

impl Failure {
    /// Returns whether the orchestrator waits forever.
    pub const fn hangs(&self) -> bool {
        self.kind.is_timeout() && self.error.is_none()
    }
}

/// The outcome of a failed attempt at the service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FailureKind {
    /// The service declines the request. It does so only if no earlier attempt has taken effect.
    Refused,
    /// The service replies with an error before the effect.
    Failed,
    /// The service replies with an error after the effect.
    FailedAfterEffect,
    /// The request is lost.
    TimedOut,
    /// The request takes effect, but the reply is lost.
    TimedOutAfterEffect,
    /// The request arrives after the execution has ended.
    Late,
}

impl FailureKind {
    /// Every kind.
    pub const ALL: [Self; 6] = [
        Self::Refused,
        Self::Failed,
        Self::FailedAfterEffect,
        Self::TimedOut,
        Self::TimedOutAfterEffect,
        Self::Late,
    ];

    /// Returns whether the orchestrator gets no reply.
    pub const fn is_timeout(self) -> bool {
        matches!(self, Self::TimedOut | Self::TimedOutAfterEffect | Self::Late)
    }

    /// Returns whether the task takes effect before the orchestrator learns of the failure.
    pub const fn takes_effect(self) -> bool {
        matches!(self, Self::FailedAfterEffect | Self::TimedOutAfterEffect)
    }

    /// Returns the phrase that follows a task's name, such as `times out after its effect`.
    pub const fn phrase(self) -> &'static str {
        match self {
            Self::Refused => "is refused",
            Self::Failed => "fails before its effect",
            Self::FailedAfterEffect => "fails after its effect",
            Self::TimedOut => "times out before its effect",
            Self::TimedOutAfterEffect => "times out after its effect",
            Self::Late => "times out and takes effect late",
        }
    }
}

/// A node of the control flow.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct State {
    /// The display name.
    pub name: String,
    /// The line in the source file, counted from 1, or 0 for a state that the importer has added.
    pub line: u32,
    /// The behaviour.
    pub kind: Kind,
}

/// The behaviour of a state. A `next` of `None` ends the enclosing lane, compensation or execution
/// successfully.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the variants and the types explain the fields")]
pub enum Kind {
    /// Calls a service.
    Task { task: TaskId, retry: Vec<Retrier>, catch: Vec<Catcher>, next: Option<StateId> },
    /// Does nothing.
    Pass { next: Option<StateId> },
    /// Takes any branch whose guard holds.
    Choice { branches: Vec<Branch> },
    /// Runs lanes concurrently. An error in one abandons the others, whose requests may still take
    /// effect.
    Parallel { lanes: Vec<Lane>, retry: Vec<Retrier>, catch: Vec<Catcher>, next: Option<StateId> },
    /// Runs the compensations of the steps so far, last first, and stops at the first error.
    Compensate { scope: Scope, catch: Vec<Catcher>, next: Option<StateId> },
    /// Raises an error.
    Fail { error: String },
}

impl Kind {
    /// Returns the states that can follow without an error.
    pub fn successors(&self) -> Vec<StateId> {
        match self {
            Self::Task { next, .. }
            | Self::Pass { next }
            | Self::Parallel { next, .. }
            | Self::Compensate { next, .. } => Vec::from_iter(*next),
            Self::Choice { branches } => branches.iter().map(|branch| branch.next).collect(),
            Self::Fail { .. } => Vec::new(),
        }
    }

    /// Returns the retriers. Only the first one that matches an error applies.
    pub fn retriers(&self) -> &[Retrier] {
        match self {
            Self::Task { retry, .. } | Self::Parallel { retry, .. } => retry,
            _ => &[],
        }
    }

    /// Returns the catchers. The first one that matches applies to an error that is not retried.
    pub fn catchers(&self) -> &[Catcher] {
        match self {
            Self::Task { catch, .. }
            | Self::Parallel { catch, .. }
            | Self::Compensate { catch, .. } => catch,
            _ => &[],
        }
    }

    /// Returns the lanes of a parallel state, and none for any other.
    pub fn lanes(&self) -> &[Lane] {
        if let Self::Parallel { lanes, .. } = self { lanes } else { &[] }
    }
}

/// A set of error names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Errors {
    /// These errors.
    Only(Vec<String>),
    /// Every error but these.
    AllExcept(Vec<String>),
}

impl Errors {
    /// Every error.
    pub const ALL: Self = Self::AllExcept(Vec::new());

    /// Returns whether the set contains an error. Names are case-sensitive.
    pub fn contains(&self, error: &str) -> bool {
        match self {
            Self::Only(names) => names.iter().any(|name| name == error),
            Self::AllExcept(names) => names.iter().all(|name| name != error),
        }
    }
}

/// A rule that repeats a state after an error. Its count starts again each time the state is
/// entered.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Retrier {
    /// The errors that it applies to.
    pub errors: Errors,
    /// The number of retries after the first attempt, or `None` for no limit.
    pub retries: Option<u8>,
}

/// A rule that continues at another state after an error.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Catcher {
    /// The errors that it applies to.
    pub errors: Errors,
    /// The state that handles them.
    pub next: StateId,
}

/// A branch of a choice.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Branch {
    /// The first state of the branch.
    pub next: StateId,
    /// The condition, if it is known. If no guard of a choice holds, every branch is possible.
    pub guard: Option<Guard>,
}

/// A condition on the orchestrator's knowledge of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Guard {
    /// The step.
    pub task: TaskId,
    /// If true, the step must have been called and neither [cleared](Failure::clears) nor
    /// compensated since. If false, the opposite.
    pub started: bool,
}

/// One of the concurrent flows of a parallel state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lane {
    /// The first state.
    pub start: StateId,
    /// The indices of the earlier lanes that must end before this one starts.
    pub after: Vec<u8>,
}

/// The steps that [`Kind::Compensate`] undoes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Scope {
    /// Every step that was called and not [cleared](Failure::clears).
    Started,
    /// Only the steps that reported success.
    Completed,
}

/// The response to a deadline or a cancellation, which abandons the tasks in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Interrupt {
    /// The line in the source file.
    pub line: u32,
    /// The state to continue at. Without one, the execution fails at once. With one, the interrupt
    /// is ignored once the pivot has been called.
    pub handler: Option<StateId>,
}

/// An event that interrupts an execution from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Interruption {
    /// The deadline passes.
    Deadline,
    /// The user cancels.
    Cancellation,
}

impl Interruption {
    /// Both interruptions.
    pub const ALL: [Self; 2] = [Self::Deadline, Self::Cancellation];
}

impl Definition {
    /// Returns the response to an interruption, or `None` if it cannot happen.
    pub const fn interrupt(&self, interruption: Interruption) -> Option<Interrupt> {
        match interruption {
            Interruption::Deadline => self.deadline,
            Interruption::Cancellation => self.cancellation,
        }
    }
}
