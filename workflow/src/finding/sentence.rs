//! The messages of findings.

use alloc::{format, string::String, vec::Vec};

use super::{FindingKind, collector::Evidence};
use crate::{
    FailureKind, Interruption, Move, StateId, TaskId, TaskSet, Workflow, execution::Cause,
};

/// The number of names that a list shows in full.
const MAX_NAMES: usize = 4;

impl Workflow {
    /// Formats the names of tasks as a list, such as `A, B and C`. A long list is shortened.
    pub fn names(&self, tasks: TaskSet) -> String {
        let names: Vec<&str> = tasks.iter().map(|task| &*self.task(task).name).collect();
        match names.split_last() {
            None => "nothing".into(),
            Some((only, [])) => (*only).into(),
            Some(_) if names.len() > MAX_NAMES => {
                let shown = MAX_NAMES - 1;
                format!("{} and {} more", names[..shown].join(", "), names.len() - shown)
            }
            Some((last, rest)) => format!("{} and {last}", rest.join(", ")),
        }
    }

    /// Returns a clause such as `A and B stay applied`.
    pub fn stay_applied(&self, steps: TaskSet) -> String {
        format!("{} {} applied", self.names(steps), if steps.len() == 1 { "stays" } else { "stay" })
    }
}

pub(super) fn message(
    workflow: &Workflow,
    kind: FindingKind,
    state: Option<StateId>,
    evidence: &Evidence,
) -> String {
    let name = state.map_or("", |state| &workflow.state(state).name);
    let stay = workflow.stay_applied(evidence.applied);
    let (event, noun) = evidence.cause.map_or_default(|it| phrases(workflow, it));
    let when = if event.is_empty() { String::new() } else { format!(" when {event}") };
    let rest = if evidence.applied.is_empty() { String::new() } else { format!(", and {stay}") };
    let missing = workflow.names(evidence.missing);
    let is_code = workflow.reactions().is_some();
    let uncompensated = uncompensated(&stay, evidence.applied.len(), &when);

    match kind {
        FindingKind::IgnoredFailure if evidence.missing.is_empty() => uncompensated,
        FindingKind::IgnoredFailure if is_code || evidence.cause.is_none() => {
            format!("The saga succeeds without {missing}{when}{rest}")
        }
        FindingKind::NoCompensation if is_code => format!("{stay}: the code never undoes it{when}"),
        FindingKind::AppliedTwice => format!("A step is applied twice{when}: {stay}"),
        FindingKind::WaitsForever => format!("The saga waits forever{when}{rest}"),
        FindingKind::FailedWorkflowTask => format!(
            "The workflow never ends{rest}: it raises {name}{when}, which fails the workflow task forever"
        ),
        FindingKind::SilentOutage => format!(
            "{stay}: if {name} keeps failing, the saga ends as if it had rolled back, and nobody is alerted"
        ),
        FindingKind::MustAlert => {
            format!("Someone must be alerted if {name} keeps failing, because {stay}")
        }
        FindingKind::MustDeliverAlert => {
            format!("{name} must reach a person, or {stay} and nobody knows")
        }
        FindingKind::UncaughtError => format!("{stay}: {noun} is not caught"),
        FindingKind::SkippedCompensation
        | FindingKind::UncompensatedBranch
        | FindingKind::LostInput
        | FindingKind::Deadline
        | FindingKind::Cancellation => uncompensated,
        FindingKind::IgnoredFailure | FindingKind::NotAwaited => {
            format!("The saga succeeds without {missing}{rest}: {noun} is ignored")
        }
        FindingKind::NoCompensation => {
            format!("{stay}: it has no compensation, but needs one{when}")
        }
        FindingKind::FailedCompensation => {
            format!("{stay}: after {noun}, no retry is left and no person takes over")
        }
        FindingKind::UnknownPivot => {
            format!(
                "{stay}: the saga gives up{when}, without knowing whether the pivot {name} took effect"
            )
        }
        FindingKind::FailureAfterPivot => {
            format!("{stay}: the saga gives up after its pivot{when}")
        }
        _ => about_task(workflow, kind, state).unwrap_or_default(),
    }
}

/// Returns the message of a finding that does not depend on the steps that stay applied.
fn about_task(workflow: &Workflow, kind: FindingKind, state: Option<StateId>) -> Option<String> {
    let name = state.map_or("", |state| &workflow.state(state).name);
    Some(match kind {
        FindingKind::NoTimeout => format!("The saga can wait forever: {name} has no timeout"),
        FindingKind::EndlessLoop => "The saga can loop forever without calling a task".into(),
        FindingKind::NotIdempotent => {
            format!("{name} can take effect twice: it is retried, but is not idempotent")
        }
        _ => requirement(workflow, kind, workflow.callee(state?)?),
    })
}

fn requirement(workflow: &Workflow, kind: FindingKind, task: TaskId) -> String {
    let (name, opposites) = (&workflow.task(task).name, workflow.names(workflow.opposites(task)));
    match kind {
        FindingKind::MustBeIdempotent => format!("{name} is retried, so it must be idempotent"),
        FindingKind::MustTolerateNothingToUndo => {
            format!(
                "{name} can run although {opposites} had no effect, so it must succeed with nothing to undo"
            )
        }
        FindingKind::MustCheckOutcome => format!(
            "If the reply of {name} is lost, the caller gets its error although every step is applied, \
             so the caller must not assume that nothing happened"
        ),
        FindingKind::MustFinishRollback => format!(
            "{name} can stay applied after an alert, because the function skips {opposites}, \
             so the person must also do that or complete the saga"
        ),
        FindingKind::MustRejectLateRequest => {
            let again = if workflow.steps().contains(task) { "" } else { " has run again" };
            format!(
                "{name} can arrive after {opposites}{again}, so its service must then reject it"
            )
        }
        _ => {
            format!("{name} is retried without a limit, so it must succeed in the end")
        }
    }
}

/// Describes a cause as a clause and as a noun phrase.
fn phrases(workflow: &Workflow, cause: Cause) -> (String, String) {
    match cause {
        Cause::Failure { task, failure, .. } => {
            let task = workflow.task(task);
            let kind = task.failures[usize::from(failure)].kind;
            let noun = match kind {
                FailureKind::Refused => "the refusal",
                _ if kind.is_timeout() => "the timeout",
                _ => "an error",
            };
            (format!("{} {}", task.name, kind.phrase()), format!("{noun} of {}", task.name))
        }
        Cause::Choice { next, .. } if workflow.reactions().is_some() => {
            (workflow.label(next), "the input".into())
        }
        Cause::Choice { state, next } => {
            let (state, next) = (&workflow.state(state).name, &workflow.state(next).name);
            (format!("{state} chooses {next}"), format!("the choice of {next}"))
        }
        Cause::Interrupt(interruption) => {
            let noun = match interruption {
                Interruption::Deadline => "the deadline",
                Interruption::Cancellation => "the cancellation",
            };
            (Move::Interrupt(interruption).describe(workflow), noun.into())
        }
    }
}

fn uncompensated(stay: &str, steps: u32, when: &str) -> String {
    let them = if steps == 1 { "it" } else { "them" };
    format!("{stay}: the saga ends without compensating {them}{when}")
}
