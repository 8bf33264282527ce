//! The advice for the findings of recorded code.

use coordinator_workflow::{
    Event, FailureKind, Finding, FindingKind, Move, Role, TaskId, Workflow,
};

use super::{
    accepted::entry,
    account::{Attempt, usual_steps},
    findings::{declared_name, origin},
    recording::Kit,
};
use crate::Acceptance;

const HANDOVER: &str = "list that call in `handovers`";

/// The parts of the advice that depend on the kit.
pub(super) struct Words {
    /// The instruction for declaring a call without an effect.
    no_effect: &'static str,
    /// The means of retrying a compensation.
    retry: &'static str,
    /// A handler for every error.
    catch: &'static str,
    pub(super) determinism: &'static str,
}

impl Words {
    pub(super) const fn of(kit: Option<Kit>) -> Self {
        let python = Self {
            no_effect: "list it in `no_effect`",
            retry: "in a loop",
            catch: "`except Exception`",
            determinism: "pass ids and times in `args`, get them from a declared call, and sort sets",
        };
        match kit {
            Some(Kit::Python) | None => python,
            Some(Kit::JavaScript) => Self {
                no_effect: "list it in `noEffect`",
                catch: "`catch`",
                determinism: "pass ids and times in `args`, or get them from a declared call",
                ..python
            },
            Some(Kit::Temporal) => Self {
                retry: "with a `RetryPolicy`",
                catch: "`except Exception`, which includes the errors of local activities",
                determinism: "use `workflow.uuid4()`, `workflow.random()` and `workflow.now()`, and sort sets",
                ..python
            },
        }
    }

    fn of_workflow(workflow: &Workflow) -> Option<Self> {
        Some(Self::of(Kit::named(&workflow.reactions()?.kit)))
    }
}

/// Returns the sentence that offers to accept a finding on a condition, with a full stop before it.
/// It is empty if the finding cannot be accepted, or is not about code.
pub(crate) fn offer(workflow: &Workflow, condition: &str, acceptance: &Acceptance) -> String {
    let reactions = workflow.reactions().filter(|_| acceptance.is_specific());
    let entry = reactions.map(|it| entry(Kit::named(&it.kit), acceptance.kind, &acceptance.tasks));
    entry.map_or_default(|it| format!(". If {condition}, add {it} to `accepted`"))
}

/// Returns the change that removes a finding, unless the advice is the same as for a definition.
pub(crate) fn fix(workflow: &Workflow, finding: &Finding) -> Option<String> {
    let words = Words::of_workflow(workflow)?;
    let task = finding.state.and_then(|it| workflow.callee(it));
    let name = task.map_or("", |it| declared_name(workflow, it));

    if let Some(advice) = past_final_step(workflow, finding, &words) {
        return Some(advice);
    }
    if let Some(advice) = task.and_then(|task| about_alert(workflow, finding, task, &words)) {
        return Some(advice);
    }

    let is_late = task.is_some_and(|it| outlives_refusal(workflow, finding, it));
    Some(match finding.kind {
        _ if outlives_fallback(workflow, finding) => format!(
            "Call the fallback only after {} has been undone. If that fails, alert a person and report a failure",
            declared_names(workflow, finding.applied.iter())
        ),
        FindingKind::MustBeIdempotent | FindingKind::NotIdempotent => format!(
            "Send an idempotency key with {name}, and return the first result for a repeated key. Then list it in `idempotent`"
        ),
        FindingKind::MustNotCrash => {
            "Run the saga on a durable engine such as Temporal, or save its \
            progress before each call and finish the open sagas after a restart"
                .into()
        }
        FindingKind::MustCheckOutcome => format!(
            "Make the caller look up the outcome, or repeat the request with the same id. Or alert a person \
             when {name} fails, and {HANDOVER}"
        ),
        FindingKind::LostInput => format!(
            "Give {name} and its compensation an id that exists before the call. A call that fails can \
             still take effect, but returns no result. If the compensation needs that result, alert a person \
             instead of calling it, and {HANDOVER}"
        ),
        FindingKind::NoCompensation | FindingKind::SkippedCompensation if is_late => format!(
            "Undo {name} after a refusal too, because an earlier attempt may still take effect. If its \
             service refuses every copy of a refused request, list `remembers-refusal` in `intended`"
        ),
        FindingKind::NoCompensation => uncompensated(workflow, finding, name, &words),
        FindingKind::IgnoredFailure => false_success(workflow, finding),
        FindingKind::AppliedTwice => format!(
            "Repeat {name} with the same arguments and idempotency key, or undo the failed attempt before the next"
        ),
        FindingKind::MustSucceed if task.is_some_and(|it| origin(workflow, it).awaits_signal) => {
            "Give the wait a timeout, and roll back when it passes".into()
        }
        FindingKind::MustTolerateNothingToUndo
        | FindingKind::MustRejectLateRequest
        | FindingKind::MustSucceed => return None,
        FindingKind::Cancellation => "Register each compensation before its step, roll back on \
            `asyncio.CancelledError` as well as on `ActivityError`, and await the rollback with \
            `asyncio.shield` until it has ended"
            .into(),
        FindingKind::FailedWorkflowTask => "Fix the exception, or raise an `ApplicationError` \
            instead. Any other exception only fails the workflow task, which Temporal retries"
            .into(),
        FindingKind::WaitsForever => "Give the wait a timeout, and roll back when it passes".into(),
        _ => skipped(workflow, finding, task, &words),
    })
}

/// Returns the advice for a finding about a failing task of the recovery, or about the alert that
/// follows it.
fn about_alert(
    workflow: &Workflow,
    finding: &Finding,
    task: TaskId,
    Words { retry, .. }: &Words,
) -> Option<String> {
    let name = declared_name(workflow, task);
    let is_alert = workflow.task(task).role == Role::Handover;
    Some(match finding.kind {
        _ if outlives_fallback(workflow, finding) => return None,
        FindingKind::MustFinishRollback => format!(
            "Call {} on this path too, or name it in the alert",
            declared_names(workflow, workflow.opposites(task).iter())
        ),
        FindingKind::MustDeliverAlert | FindingKind::FailedCompensation if is_alert => {
            format!(
                "Send {name} through a durable channel, or monitor its failures. If compensations follow it, catch its \
                 error so that they still run"
            )
        }
        FindingKind::FailedCompensation if !is_retried(workflow, finding, task) => format!(
            "Retry {name} {retry}. If it still fails, go on with the rollback, alert a person, and {HANDOVER}"
        ),
        FindingKind::FailedCompensation | FindingKind::MustAlert | FindingKind::SilentOutage => {
            format!("When {name} has used up its attempts, alert a person, and {HANDOVER}")
        }
        _ => return None,
    })
}

/// Returns the advice for a run in which a rollback would go back past a step that cannot be
/// undone. It would refund a parcel that has shipped.
fn past_final_step(workflow: &Workflow, finding: &Finding, words: &Words) -> Option<String> {
    use FindingKind as Kind;
    let advises_undo = match finding.kind {
        _ if outlives_fallback(workflow, finding) => false,
        Kind::IgnoredFailure => {
            finding.failures > 0 && !finding.run.outcome(workflow).is_handed_over
        }
        Kind::NoCompensation
        | Kind::UncaughtError
        | Kind::SkippedCompensation
        | Kind::UncompensatedBranch
        | Kind::Cancellation => true,
        _ => false,
    };
    if !advises_undo {
        return None;
    }

    let attempts = Attempt::all(workflow, finding);
    let is_final = |attempt: &Attempt| {
        attempt.failure.is_none()
            && workflow.opposites(attempt.task).is_empty()
            && origin(workflow, attempt.task).compensation.is_none()
            && matches!(workflow.task(attempt.task).role, Role::Step { optional: false, .. })
    };
    let place = attempts.iter().rposition(is_final)?;
    let last = attempts[place].task;
    let is_earlier =
        |attempt: &Attempt| attempt.task != last && finding.applied.contains(attempt.task);
    if !attempts[..place].iter().any(is_earlier) {
        return None;
    }

    let name = declared_name(workflow, last);
    let Words { no_effect, .. } = words;
    let failed =
        attempts.iter().find(|attempt| attempt.failure.is_some()).map(|attempt| attempt.task);
    let forward = match failed.map(|task| (task, declared_name(workflow, task))) {
        Some((task, other)) if is_afterthought(workflow, finding, task) => {
            format!(
                "If the saga is complete without {other}, report success when it fails. Or alert a person"
            )
        }
        Some((task, other)) if is_retried(workflow, finding, task) => {
            format!("When {other} has used up its attempts, alert a person")
        }
        Some((_, other)) => format!("Retry {other}. If it still fails, alert a person"),
        None => "Alert a person on this path".into(),
    };
    Some(format!(
        "{name} has completed and has no compensation, so keep the steps before it. {forward}, and {HANDOVER}. \
         To roll back instead, first add a compensation for {name}. If it leaves nothing to undo, {no_effect}"
    ))
}

/// Returns whether the code calls a task again after a failure in a finding's run.
fn is_retried(workflow: &Workflow, finding: &Finding, task: TaskId) -> bool {
    Attempt::all(workflow, finding).iter().filter(|attempt| attempt.task == task).count() > 1
}

/// Returns the advice for a run that ends without compensating. `failed` is the task that it is
/// blamed on.
fn skipped(
    workflow: &Workflow,
    finding: &Finding,
    failed: Option<TaskId>,
    words: &Words,
) -> String {
    let undo = finding.applied.iter().flat_map(|it| workflow.opposites(it).iter());
    let undo = declared_names(workflow, undo);
    let mut attempts = Attempt::all(workflow, finding).into_iter();
    let last = attempts.rfind(|it| Some(it.task) == failed && it.failure.is_some());
    let Some(attempt @ Attempt { task: failed, .. }) = last else {
        return format!("Call {undo} on this path too");
    };

    let name = declared_name(workflow, failed);
    let events = finding.run.outcome(workflow).events;
    let place = |task: TaskId| events.iter().position(|it| *it == Event::Called(task));
    let has_rolled_back =
        workflow.task_ids().any(|it| !workflow.is_forward(it) && place(it).is_some());
    let is_blind = |it: TaskId| origin(workflow, it).lacks_id && place(it).is_some();

    if let Some(blind) = workflow.task_ids().find(|it| is_blind(*it)) {
        format!(
            "Pass {} the id of its step, which is missing in this run",
            declared_name(workflow, blind)
        )
    } else if !attempt.raises {
        format!("Call {undo} when the result of {name} reports a refusal")
    } else if is_afterthought(workflow, finding, failed) {
        format!(
            "If the saga is complete without {name}, catch its error and go on. Otherwise call {undo}"
        )
    } else if finding.applied.iter().eq([failed]) {
        format!(
            "Call {undo} when {name} itself fails, in {}. A failed call has no result, so identify it by an id \
             that you send with it, or find it with a query that is declared as a `lookup`. If {undo} needs \
             the result, alert a person instead, and {HANDOVER}",
            words.catch
        )
    } else if finding.applied.iter().any(|it| it != failed && overlaps(finding, it, failed)) {
        format!(
            "Wait for every concurrent call before the rollback, and register {undo} before the calls start"
        )
    } else if has_rolled_back {
        format!("Call {undo} too when {name} fails")
    } else {
        format!("Handle this failure of {name}, for example with {}, and call {undo}", words.catch)
    }
}

/// Returns whether a run alerts a person, and then succeeds with both a step and its fallback.
fn outlives_fallback(workflow: &Workflow, finding: &Finding) -> bool {
    let outcome = finding.run.outcome(workflow);
    outcome.is_handed_over
        && !finding.applied.is_empty()
        && finding.kind != FindingKind::AppliedTwice
        && outcome.half_done.is_some_and(|it| it.missing.is_empty())
}

/// Returns whether a step stays applied although its last attempt is refused.
fn outlives_refusal(workflow: &Workflow, finding: &Finding, step: TaskId) -> bool {
    let last = Attempt::all(workflow, finding).into_iter().rfind(|it| it.task == step);
    finding.applied.contains(step)
        && last.is_some_and(|it| it.failure == Some(FailureKind::Refused))
}

/// Returns the advice for a run that reports success although a step is not in effect.
fn false_success(workflow: &Workflow, finding: &Finding) -> String {
    let missing = declared_names(workflow, finding.missing.iter());
    let attempts = Attempt::all(workflow, finding);
    let is_repeated_after_undo = |step: TaskId| {
        let mut later =
            attempts.iter().skip_while(|it| !workflow.opposites(step).contains(it.task));
        later.any(|it| it.task == step && it.failure.is_none())
    };
    let is_fallback =
        |it: &&Attempt| it.failure.is_none() && workflow.fallbacks().contains(it.task);

    if finding.missing.iter().any(is_repeated_after_undo) {
        format!(
            "Use a new key when you call {missing} again after undoing it. Its service ignores a key that it has seen"
        )
    } else if finding.failures == 0 {
        format!(
            "The run compensates {missing} and still returns. Compensate only after a failure, and raise, or declare `succeeded`"
        )
    } else if finding.run.outcome(workflow).is_handed_over {
        "Report a failure after the alert. If the result already does, declare `succeeded`".into()
    } else if let Some(fallback) = attempts.iter().find(is_fallback) {
        format!(
            "If {} takes the place of {missing}, declare that in `fallbacks`. Otherwise roll back and report a failure",
            declared_name(workflow, fallback.task)
        )
    } else {
        format!(
            "Roll back and report a failure. If the function already reports it in its result, declare `succeeded`. \
             If the saga is complete without {missing}, list it in `optional`"
        )
    }
}

/// Returns the advice for a step whose declared compensation `undo` no run calls.
fn uncalled(workflow: &Workflow, finding: &Finding, name: &str, undo: &str) -> String {
    let failed = Attempt::all(workflow, finding).into_iter().rfind(|it| it.failure.is_some());
    match failed.map(|it| (it.task, declared_name(workflow, it.task))) {
        Some((_, other)) if other == name => {
            format!("Call {undo} when {name} itself fails, with an id that you send with {name}")
        }
        Some((task, other)) if is_afterthought(workflow, finding, task) => format!(
            "If the saga is complete without {other}, catch its error and go on. Otherwise call {undo}"
        ),
        Some((_, other)) => format!("Call {undo} when {other} fails"),
        None => format!("Call {undo} on this path"),
    }
}

/// Returns the advice for a step that no run compensates.
fn uncompensated(workflow: &Workflow, finding: &Finding, name: &str, words: &Words) -> String {
    let step = finding.state.and_then(|it| workflow.callee(it));
    if let Some(undo) = step.and_then(|it| origin(workflow, it).compensation) {
        return uncalled(workflow, finding, name, &undo);
    }

    let failed = Attempt::all(workflow, finding).into_iter().find(|it| it.failure.is_some());
    let advice = match failed.map(|it| (it.task, declared_name(workflow, it.task))) {
        Some((task, other)) if other == name && is_retried(workflow, finding, task) => format!(
            "When {name} has used up its attempts, undo it by an id that you send with it. Or alert a person, and {HANDOVER}"
        ),
        Some((_, other)) if other == name => format!(
            "Undo {name} when it fails, by an id that you send with it. Or retry it with the same id, \
             and alert a person if it keeps failing"
        ),
        Some((task, other)) if is_afterthought(workflow, finding, task) => format!(
            "If the saga is complete without {other}, catch its error and go on. Otherwise undo {name}"
        ),
        Some((_, other)) => format!(
            "Undo {name} when {other} fails. If it cannot be undone, make it the last step, or save the remaining \
             work together with it, as an outbox does, and retry that work until it succeeds"
        ),
        None => format!("Undo {name} on this path, or call it only after the last test"),
    };
    format!("{advice}. If {name} leaves nothing to undo, {}", words.no_effect)
}

/// Returns whether a failed call has no effect and follows every step, as a receipt does.
fn is_afterthought(workflow: &Workflow, finding: &Finding, failed: TaskId) -> bool {
    !workflow.steps().contains(failed)
        && (usual_steps(workflow) - finding.run.outcome(workflow).applied).is_empty()
}

/// Returns whether a step succeeds only after the last failure of another.
fn overlaps(finding: &Finding, step: TaskId, failed: TaskId) -> bool {
    let last = |own: TaskId| {
        finding
            .run
            .moves
            .iter()
            .rposition(|it| matches!(it, Move::Finish { task, .. } if *task == own))
    };
    last(step) > last(failed)
}

fn declared_names(workflow: &Workflow, tasks: impl Iterator<Item = TaskId>) -> String {
    let mut seen: Vec<&str> = Vec::new();
    let is_new = |task: &TaskId| {
        let name = declared_name(workflow, *task);
        let is_new = !seen.contains(&name);
        seen.push(name);
        is_new
    };
    workflow.names(tasks.filter(is_new).collect())
}
