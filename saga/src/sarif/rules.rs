//! The descriptions of the kinds of result.

use coordinator_workflow::FindingKind;
use serde_json::{Value, json};

/// The title, the full description and the help of a rule.
type Texts = [&'static str; 3];

/// A kind of result.
#[derive(Clone, Debug)]
pub(super) struct Rule {
    pub(super) id: String,
    /// The default level.
    pub(super) level: &'static str,
    texts: Texts,
}

impl Rule {
    pub(super) fn to_json(&self) -> Value {
        let [title, description, help] = self.texts.map(super::double_braces);
        json!({
            "id": self.id,
            "shortDescription": { "text": title },
            "fullDescription": { "text": description },
            "help": { "text": help },
            "defaultConfiguration": { "level": self.level },
        })
    }
}

pub(super) fn invalid() -> Rule {
    let texts = [
        "The definition cannot be checked",
        "The file cannot be read, or the definition or its assumptions have an error.",
        "Correct the error in the message, and check the file again.",
    ];
    Rule { id: "invalid".into(), level: "warning", texts }
}

pub(super) fn inconclusive() -> Rule {
    let texts = [
        "The check is inconclusive",
        "No defect is certain, but the check has not ruled one out.",
        "If the search stopped early, raise `--memory` or allow fewer failures. Otherwise settle the open \
         caveats and cautions, or state the uncertain roles in the assumptions file.",
    ];
    Rule { id: "inconclusive".into(), level: "warning", texts }
}

pub(super) fn unchecked_code() -> Rule {
    let texts = [
        "Some runs of the code were not checked",
        "The function does something that the check cannot follow, or does not meet a condition for a pass.",
        "Follow the advice in the message, and check the function again.",
    ];
    Rule { id: "unchecked-code".into(), level: "warning", texts }
}

pub(super) fn skipped_file() -> Rule {
    let texts = [
        "A file that may be an input was not checked",
        "The search of a folder has skipped the file, so the result does not cover it.",
        "Name the file in the command to check it, or leave it out with `--exclude`.",
    ];
    Rule { id: "skipped-file".into(), level: "warning", texts }
}

pub(super) fn unchecked_data() -> Rule {
    let texts = [
        "A pass depends on something that the definition does not establish",
        "A state reads a value that may be missing or wrong, or the definition is not ready to deploy.",
        "Follow the advice in the message, or accept the caveat in the assumptions file.",
    ];
    Rule { id: "unchecked-data".into(), level: "warning", texts }
}

pub(super) fn not_a_saga() -> Rule {
    let texts = [
        "The workflow does not look like a saga",
        "The workflow seems to have nothing to roll back, so its failures were not searched.",
        "If it is a saga, run `coordinator saga check --save-assumptions`, and correct the roles in the new file.",
    ];
    Rule { id: "not-a-saga".into(), level: "note", texts }
}

pub(super) fn open_question() -> Rule {
    let texts = [
        "The result depends on a question",
        "The definition does not say what a task does, and the possible answers lead to different defects.",
        "Answer under `answers` in the assumptions file, and commit it. `coordinator saga check --save-assumptions` \
         creates that file with the open questions as comments.",
    ];
    Rule { id: "open-question".into(), level: "warning", texts }
}

pub(super) fn of_finding(kind: FindingKind) -> Rule {
    let texts = error_handling(kind).or_else(|| recovery(kind)).or_else(|| ending(kind));
    let texts = texts.or_else(|| requirement(kind)).or_else(|| code(kind)).unwrap_or([
        "The saga can end half done",
        "A run leaves some steps applied without completing the saga.",
        "Follow the advice in the message.",
    ]);
    let id = json!(kind).as_str().unwrap_or_default().into();
    Rule { id, level: if kind.is_defect() { "error" } else { "note" }, texts }
}

const fn error_handling(kind: FindingKind) -> Option<Texts> {
    Some(match kind {
        FindingKind::UncaughtError => [
            "An error is not caught",
            "An error of a step ends the saga without reaching a handler, so earlier steps stay applied.",
            "Catch every error of the step, including its timeout, and start the rollback.",
        ],
        FindingKind::IgnoredFailure => [
            "The saga succeeds although a step has failed",
            "A step fails or is refused, but the saga continues and reports success.",
            "Start the rollback when the step fails, or declare that the saga is complete without it.",
        ],
        FindingKind::NotAwaited => [
            "The saga does not wait for work that it starts",
            "A task returns as soon as its work has started, so the saga never learns that the work has failed.",
            "Wait for the result of the work, and handle its failure.",
        ],
        FindingKind::UnknownPivot => [
            "The saga gives up while the result of its pivot is unknown",
            "The step that cannot be undone may have taken effect, but the saga does not complete.",
            "Retry the pivot until it succeeds or is refused, or hand the saga over to a person.",
        ],
        FindingKind::FailureAfterPivot => [
            "The saga gives up after its pivot",
            "A step fails after the step that cannot be undone, so the saga neither completes nor rolls back.",
            "Retry the step until it succeeds, move it before the pivot, or hand the saga over to a person.",
        ],
        FindingKind::NotIdempotent => [
            "A task that is not idempotent is repeated",
            "A task is declared not to be idempotent, but can be called again after it has taken effect.",
            "Send an idempotency key with the task, or do not retry it when its result is unknown.",
        ],
        _ => return None,
    })
}

const fn recovery(kind: FindingKind) -> Option<Texts> {
    Some(match kind {
        FindingKind::SkippedCompensation => [
            "A handler does not compensate every step",
            "A failure is handled, but a step that may have taken effect is not undone.",
            "Compensate every earlier step, and also the failed step unless it was refused.",
        ],
        FindingKind::NoCompensation => [
            "A step has no compensation",
            "The saga can fail after a step that nothing undoes.",
            "Add a compensation, or declare that the step is the pivot or has no effect.",
        ],
        FindingKind::FailedCompensation => [
            "A failed compensation is not retried or handed over",
            "A task of the rollback fails, and the saga ends with a step still applied.",
            "Retry the task, and hand the saga over to a person if it keeps failing.",
        ],
        FindingKind::SilentOutage => [
            "A compensation that keeps failing goes unnoticed",
            "A compensation uses up its retries, and the saga then ends as if it had rolled back.",
            "Catch the last failure of the compensation, and hand the saga over to a person.",
        ],
        FindingKind::MustAlert => [
            "Someone must be alerted if a compensation keeps failing",
            "A compensation uses up its retries. The saga then fails in a distinguishable way, but alerts no one.",
            "Hand the saga over to a person, or raise an alarm on such failures outside the definition.",
        ],
        FindingKind::LostInput => [
            "A task has lost its input",
            "A step or a compensation cannot run, because the data that it reads has been discarded.",
            "Keep the input, and store each result or caught error beside it.",
        ],
        _ => return None,
    })
}

const fn ending(kind: FindingKind) -> Option<Texts> {
    Some(match kind {
        FindingKind::UncompensatedBranch => [
            "A branch ends the saga without compensating",
            "A branch of a choice ends the saga while earlier steps are still applied.",
            "Lead the branch to the rollback.",
        ],
        FindingKind::Deadline => [
            "The deadline ends the saga without compensating",
            "The time limit of the whole saga can pass between its steps, and no rollback follows.",
            "Roll back when the deadline passes, or limit the time of each task instead.",
        ],
        FindingKind::Cancellation => [
            "A cancellation ends the saga without compensating",
            "The user can cancel the saga between its steps, and not every step is undone.",
            "Compensate every step that has started when the saga is cancelled.",
        ],
        FindingKind::NoTimeout => [
            "A task has no timeout",
            "If a request or its reply is lost, the saga waits without a limit and never rolls back.",
            "Give the task a timeout, and handle it as a failure that may have taken effect.",
        ],
        FindingKind::EndlessLoop => [
            "The saga can loop forever",
            "A loop or a poll has no limit, so the saga may neither complete nor roll back.",
            "Count the iterations or limit their time, and start the rollback at the limit.",
        ],
        _ => return None,
    })
}

const fn code(kind: FindingKind) -> Option<Texts> {
    Some(match kind {
        FindingKind::FailedWorkflowTask => [
            "An exception fails the workflow task forever",
            "Temporal retries a workflow task that raises an ordinary exception, so the workflow never ends.",
            "Fix the exception, or raise an `ApplicationError` instead.",
        ],
        FindingKind::AppliedTwice => [
            "A step is applied twice",
            "The function replaces a request with a new one, although the first may have taken effect.",
            "Repeat the request with the same idempotency key, or undo it before making another.",
        ],
        FindingKind::WaitsForever => [
            "The saga waits forever",
            "The function waits for something that can no longer happen.",
            "Give the wait a timeout, and roll back when it passes.",
        ],
        FindingKind::MustCheckOutcome => [
            "The caller must allow for a lost reply",
            "The last step can take effect and then fail, so the caller gets an error although the saga is complete.",
            "Make the caller look up the outcome, or repeat the request with the same id.",
        ],
        FindingKind::MustDeliverAlert => [
            "An alert must reach a person",
            "The call that alerts a person can fail, and steps then stay applied without anybody knowing.",
            "Send the alert through a durable channel, or monitor its failures.",
        ],
        FindingKind::MustFinishRollback => [
            "A person must finish the rollback",
            "The function alerts a person, and skips the compensations of other steps.",
            "Go on with the rollback after the alert, or name the skipped compensations in it.",
        ],
        FindingKind::MustNotCrash => [
            "A plain function does not survive a crash",
            "The function saves no progress, so nothing completes or undoes its steps after a crash of its process.",
            "Run the saga on a durable engine, or save its progress and finish the open sagas after a restart.",
        ],
        _ => return None,
    })
}

const fn requirement(kind: FindingKind) -> Option<Texts> {
    Some(match kind {
        FindingKind::MustBeIdempotent => [
            "A task must be idempotent",
            "The task can be called again after it has taken effect.",
            "Send an idempotency key, and make the service return the first result for a repeated key.",
        ],
        FindingKind::MustTolerateNothingToUndo => [
            "A compensation must accept nothing to undo",
            "The compensation can run although its step has had no effect.",
            "Make the service report success if it finds no record of the step.",
        ],
        FindingKind::MustRejectLateRequest => [
            "A service must reject a late request",
            "A step can arrive after its compensation, or a compensation after its step has run again.",
            "Make the service record each compensation, and reject the requests that it has overtaken.",
        ],
        FindingKind::MustSucceed => [
            "A task must succeed in the end",
            "The task is retried without a limit, so the saga ends only if it succeeds.",
            "Make sure that the service cannot refuse the task for good, and alert on long retries.",
        ],
        _ => return None,
    })
}

pub(super) fn unused_assumption() -> Rule {
    let texts = [
        "An answer or an acceptance is not used",
        "It matches no question or defect, or contradicts the role of a task.",
        "Correct it or remove it.",
    ];
    Rule { id: "unused-assumption".into(), level: "warning", texts }
}

pub(super) fn repeated_comment() -> Rule {
    let texts = [
        "A comment is given twice",
        "The check ignores comments, but other tools may reject a repeated key.",
        "Remove one of the two.",
    ];
    Rule { id: "repeated-comment".into(), level: "warning", texts }
}
