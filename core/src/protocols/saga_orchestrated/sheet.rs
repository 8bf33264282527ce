//! The rules of an orchestrated saga in plain words.

use alloc::{format, string::String, vec, vec::Vec};

use super::{Business, Config, Wait, options::Mistake};
use crate::{
    protocol::clauses,
    vocabulary::{
        saga::ASSUMPTION,
        sheet::{Line, Wording, Wrong, line, retries},
    },
    words::times,
};

clauses! {
    /// The orchestrator requests the first or next step.
    NextStep,
    /// The last step is done.
    Complete,
    /// A refusal starts the rollback.
    RollBack,
    /// A step times out, and has a retry left.
    Retry,
    /// The pivot or a retriable step times out.
    RetryForever,
    /// A step times out for the last time.
    GiveUpStep,
    /// A compensation is done, and another is due.
    NextUndo,
    /// The last compensation is done.
    Compensated,
    /// A compensation times out, and is requested again.
    RetryUndo,
    /// A compensation times out for the last time.
    GiveUpUndo,
    /// The orchestrator restarts.
    Restart,
    /// A service reports a temporary failure.
    AwaitTimer,
    /// A reply belongs to an earlier request.
    Stale,
    /// The release of the semantic lock times out.
    RetryUnlock,
    /// The semantic lock is released.
    Unlocked,

    /// A service executes its step.
    Step,
    /// A service refuses its step for good.
    Refuse,
    /// A service gets a command that it has already answered.
    Repeat,
    /// A service compensates its step.
    Undo,
    /// A compensation arrives before its step (an empty rollback).
    UndoBeforeStep,
    /// A step arrives after its compensation.
    StepAfterUndo,
    /// A step meets another saga's semantic lock.
    Busy,
    /// A compensation arrives while its step runs.
    UndoDuringStep,
    /// A compensation arrives for a step that can no longer run.
    NothingToUndo,
    /// A local transaction fails, and may be retried.
    Fail,
    /// A command arrives during a local transaction.
    Queue,
    /// A service releases the semantic lock.
    Unlock,
    /// A service restarts.
    Recover,
}

/// The limit on the attempts of a compensation that the menu offers.
const ATTEMPTS: u8 = 3;

pub(crate) fn wording(config: Config) -> Wording {
    let orchestrator = if config.sagas == 1 { "Checkout" } else { "Each checkout" };
    Wording::assuming(ASSUMPTION)
        .role(
            format!("{orchestrator}, the orchestrator"),
            [advancing(config), retrying(config), undoing(config), rarely_leading(config)].concat(),
        )
        .role("Each service", [serving(config), guarding(config), rarely_serving(config)].concat())
}

fn advancing(config: Config) -> Vec<Line> {
    let kept = kept(config);
    let unlock = if config.has_lock() { ", then send Unlock to the first service" } else { "" };

    vec![
        line(
            Clause::NextStep,
            "An order arrives, or the current step is done and another is left",
            format!("Log the next step{kept}, then request it"),
        )
        .offers_mistake(wrong(config, Mistake::LogInMemory)),
        line(
            Clause::Complete,
            "The current step is done, and is the last",
            format!("Log “completed”{kept}{unlock}"),
        )
        .because("had heard “done” from every service"),
        line(
            Clause::RollBack,
            format!("The current step is refused{}", refusable(config)),
            format!(
                "The earlier steps need undoing, {}. {}",
                undo_order(config),
                next_undo(config)
            ),
        )
        .because("heard that a step was refused, so the order could not complete")
        .offers_mistake(wrong(config, Mistake::ForwardOrder)),
    ]
}

fn retrying(config: Config) -> Vec<Line> {
    // The pivot comes no later than the first retriable step.
    let no_return = if config.pivot == 0 { config.retriable_from } else { config.pivot };
    let limited = match no_return {
        0 => String::new(),
        step if config.makes(Mistake::NoRetryAfterPivot) => format!(", except for step {step}"),
        step => format!(", before step {step}"),
    };

    vec![
        line(Clause::Retry, format!("A step’s “done” is overdue{limited}"), retry(config.retries))
            .offers(retries(config.retries).map(|retries| Config { retries, ..config }))
            .waits_for(Wait::Reply),
        line(
            Clause::GiveUpStep,
            "It gives up on a step",
            format!(
                "That step may have happened, so it and the earlier ones need undoing, {}. Log the \
                 next undo{}, then request it",
                undo_order(config),
                kept(config)
            ),
        )
        .because("had no “done” after its last try, which does not prove that the step never ran")
        .or_wrongly(
            wrong(config, Mistake::NoReplyIsNoEffect),
            format!("Only the earlier steps need undoing. {}", next_undo(config)),
        ),
        line(
            Clause::RetryForever,
            format!("A step’s “done” is overdue, from step {no_return} on"),
            "Never give up: request it again",
        )
        .or_wrongly(
            wrong(config, Mistake::NoRetryAfterPivot),
            format!("Never give up on step {no_return}, but treat later steps like any other"),
        )
        .waits_for(Wait::Reply)
        .only_if(no_return != 0),
    ]
}

fn undoing(config: Config) -> Vec<Line> {
    let kept = kept(config);
    let late = match config.dead_letter {
        0 => "Request it again, forever".into(),
        limit => format!(
            "Request it again, but after trying {} in all, log “dead letter”{kept} for an \
             operator, and leave the order",
            times(limit)
        ),
    };
    let parks = config.dead_letter != 0 && !config.makes(Mistake::GivesUp);
    let mut limits = vec![0, ATTEMPTS, config.dead_letter];
    limits.sort_unstable();
    let unlock =
        if config.has_lock() { ". If it is “completed”, send Unlock again" } else { "" };

    vec![
        line(Clause::NextUndo, "The current undo is done", next_undo(config))
            .deciding(Clause::Compensated, "had no undo left to request"),
        line(Clause::RetryUndo, "An undo’s “done” is overdue", late)
            .deciding(Clause::GiveUpUndo, "ran out of tries without hearing that the undo was done")
            .offers(limits.into_iter().map(|dead_letter| Config { dead_letter, ..config }))
            .gives_up_if(
                parks,
                "S1",
                "The order can stay half done, with anything that it holds, until an operator \
                 requests the remaining undos.",
            )
            .or_wrongly(
                wrong(config, Mistake::GivesUp),
                format!(
                    "After trying {}, skip it silently. {}",
                    times(config.retries + 1),
                    next_undo(config)
                ),
            )
            .waits_for(Wait::Undone),
        line(
            Clause::Restart,
            "It restarts",
            format!(
                "If its last record is a step or an undo, request that again, and count tries \
                 afresh{unlock}"
            ),
        )
        .because("found this request in the log, and could not tell whether it had run")
        .or_wrongly(wrong(config, Mistake::LogNotResumed), "Do nothing"),
    ]
}

fn rarely_leading(config: Config) -> Vec<Line> {
    let setback = if config.has_lock() {
        "The reply is “failed” or “busy”"
    } else {
        "The reply is “failed”"
    };

    let lines = [
        line(Clause::AwaitTimer, setback, "Wait for the timer"),
        line(
            Clause::Stale,
            "A reply to any request but the one that it awaits (each reply names its order, step \
             and direction)",
            "Ignore it",
        ),
        line(Clause::RetryUnlock, "Unlock’s reply is overdue", "Request it again, forever")
            .waits_for(Wait::Released)
            .only_if(config.has_lock()),
        line(Clause::Unlocked, "Unlock is done", "Lazily log “end”").only_if(config.has_lock()),
    ];
    lines.map(Line::rare).into()
}

fn serving(config: Config) -> Vec<Line> {
    let (step_key, undo_key) = match config.mistake {
        Some(Mistake::NoKeys) => (" and log that without a key", " and log that without a key"),
        Some(Mistake::KeyAfterEffect) => (
            " and log that, then log its key separately",
            " and log that, then log the undo’s key separately",
        ),
        _ => (" and log its key in one transaction", " and log the undo’s key in one transaction"),
    };
    let free = if config.has_lock() { " and no other order holding the item" } else { "" };
    let repeat = if config.makes(Mistake::NoKeys) {
        "A repeat, unrecognised"
    } else if config.makes(Mistake::NoDirectionInKey) {
        "A repeat (its key of order and step is in the log)"
    } else {
        "A repeat (its key of order, step and direction is in the log), unless it is a step that \
         was since undone"
    };

    vec![
        line(
            Clause::Step,
            format!("A step that it can do, with nothing logged for that order{free}"),
            format!("Do it{step_key}, then reply “done”"),
        )
        .offers_mistake(wrong(config, Mistake::KeyAfterEffect)),
        line(Clause::Refuse, "Such a step, but it must refuse", refusal(config)),
        line(Clause::Repeat, repeat, "Change nothing, and repeat the reply")
            .borrowing_work()
            .or_wrongly(wrong(config, Mistake::NoKeys), "Do it again"),
        line(
            Clause::Undo,
            "An undo of a step that is done, and not yet undone",
            format!("Undo the step{undo_key}, then reply “done”"),
        )
        .or_wrongly(
            wrong(config, Mistake::NoDirectionInKey),
            "Take it for a repeat of the step, and reply “done”",
        ),
    ]
}

fn guarding(config: Config) -> Vec<Line> {
    let late_step =
        if config.makes(Mistake::NoKeys) { "Do it anyway" } else { "Reply “refused”" };

    vec![
        line(
            Clause::UndoBeforeStep,
            "An undo before its step, with nothing logged for that order",
            "Log a tombstone to block that step, then reply “done”",
        )
        .or_wrongly(wrong(config, Mistake::NoTombstone), "Reply “done”, and log nothing"),
        line(Clause::StepAfterUndo, "A step after its undo or tombstone", late_step)
            .borrowing_work()
            .or_wrongly(wrong(config, Mistake::UndoneSaysDone), "Reply “done”"),
        line(
            Clause::Busy,
            "Another order holds the item (its step 1 is in the log, without an undo or Unlock), \
             and a new step 1 arrives",
            "Log nothing, and reply “busy”",
        )
        .or_wrongly(wrong(config, Mistake::NoSemanticLock), "Go ahead anyway")
        .only_if(config.business == Business::Checkout),
    ]
}

fn rarely_serving(config: Config) -> Vec<Line> {
    let queue = if config.makes(Mistake::NoKeys) {
        "Queue the request until the work ends, unless a copy is queued already"
    } else {
        "Queue the request until the work ends, unless a copy is running or queued already"
    };
    let key =
        if config.makes(Mistake::KeyAfterEffect) { ", then log its key separately" } else { "" };
    let failure = match first_retriable(config) {
        Some(step) => format!(
            "The work fails for now, or it would refuse an undo, or would refuse step {step} or \
             later"
        ),
        None => "The work fails for now, or it would refuse an undo".into(),
    };

    let lines = [
        line(Clause::UndoDuringStep, "An undo during its step", "Queue it until the step ends")
            .or_wrongly(
                wrong(config, Mistake::UndoOvertakesWork),
                "Treat it as an undo before its step",
            ),
        line(
            Clause::Recover,
            "It restarts",
            "Keep what it has logged, drop unfinished work, and wait for requests",
        ),
        line(Clause::Queue, "Another request while it works", queue),
        line(Clause::NothingToUndo, "An undo after a refusal or tombstone", "Reply “done”"),
        line(Clause::Fail, failure, "Change nothing, and reply “failed”"),
        line(
            Clause::Unlock,
            "Unlock",
            format!(
                "If that order holds the item, free it and log that in one transaction{key}. Then \
                 reply “done” in any case"
            ),
        )
        .only_if(config.has_lock()),
    ];
    lines.map(Line::rare).into()
}

/// Returns the words that follow each record of the orchestrator.
fn kept(config: Config) -> &'static str {
    if config.makes(Mistake::LogInMemory) { " only in memory" } else { "" }
}

fn undo_order(config: Config) -> String {
    match config.mistake {
        Some(Mistake::ForwardOrder) => "starting with the first".into(),
        // No other rollback can reach the pivot.
        Some(Mistake::NoRetryAfterPivot) => format!("last first, skipping step {}", config.pivot),
        _ => "last first".into(),
    }
}

fn next_undo(config: Config) -> String {
    let kept = kept(config);
    format!("Log the next undo{kept}, then request it. If none is left, log “compensated”{kept}")
}

/// Returns the number of the first step that a service may not refuse, if there is one.
fn first_retriable(config: Config) -> Option<u8> {
    let step = config.retriable_from.checked_sub(1)?;
    config.is_retriable(step).then_some(config.retriable_from)
}

/// Returns the words that limit a rule to the steps that can be refused.
fn refusable(config: Config) -> String {
    first_retriable(config)
        .map_or_else(String::new, |step| format!(", which is possible only before step {step}"))
}

fn refusal(config: Config) -> String {
    match first_retriable(config) {
        None => "Log the refusal, then reply “refused”".into(),
        Some(step) => format!(
            "Before step {step}, log the refusal, then reply “refused”. From that step on, only \
             reply “failed”, so that it is retried"
        ),
    }
}

fn retry(count: u8) -> String {
    match count {
        0 => "Give up at once".into(),
        count => format!("Request it again, at most {}, then give up", times(count)),
    }
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    let wrong = Config { mistake: Some(mistake), ..config };
    let plain = Wrong::new(config.makes(mistake), &wrong, mistake.example());
    if mistake == Mistake::NoSemanticLock {
        return plain.needing(&Config { sagas: 2, ..wrong }, "Adds a second order");
    }
    plain
}
