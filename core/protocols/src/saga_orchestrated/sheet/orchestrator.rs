//! The orchestrator's lines in the sheet of an orchestrated saga.

use alloc::{format, string::String, vec, vec::Vec};

use super::{Clause, first_retriable, wrong};
use crate::{
    protocol::PropertyId,
    saga_orchestrated::{Config, Wait, options::Mistake},
    vocabulary::sheet::{
        Line,
        State::{
            self, Compensated, Compensating, Completed, Crashed, Executing, NoRecord, Parked, Start,
        },
        brief_retries, line, retries, under, under_any,
    },
    words::times,
};

/// The limit on the attempts of a compensation that the menu offers.
const ATTEMPTS: u8 = 3;
/// The states after a rule that requests the next undo, if there is one.
const UNDOING: &[State] = &[Compensating, Compensated];

pub(super) fn lines(config: Config) -> Vec<Line> {
    let first = format!("Log the first step{}, then request it", kept(config));
    [
        under(&[Start], "")
            .has([line(Clause::FirstStep, "An order arrives", first).to(&[Executing])]),
        under(&[Executing], " a step").has([advancing(config), retrying(config)].concat()),
        under(&[Compensating], "").has(undoing(config)),
        unlocking(config),
        ignoring(config),
        restarting(config),
    ]
    .concat()
}

fn advancing(config: Config) -> Vec<Line> {
    let kept = kept(config);
    let unlock = if config.has_lock() { ", then send Unlock to the first service" } else { "" };
    let refusable = first_retriable(config)
        .map_or_else(String::new, |step| format!(", which is possible only before step {step}"));

    vec![
        line(
            Clause::NextStep,
            "The step is done, and another is left",
            format!("Log the next step{kept}, then request it"),
        )
        .briefly("Log on disk")
        .offers_mistake(wrong(config, Mistake::LogInMemory)),
        line(
            Clause::Complete,
            "The step is done, and is the last",
            format!("Log “completed”{kept}{unlock}"),
        )
        .to(&[Completed])
        .because("had heard “done” from every service"),
        line(
            Clause::RollBack,
            format!("The step is refused{refusable}"),
            format!(
                "The earlier steps need undoing, {}. {}",
                undo_order(config),
                next_undo(config)
            ),
        )
        .to(UNDOING)
        .because("heard that a step was refused, so the order could not complete")
        .briefly("Undo the last step first")
        .offers_mistake(wrong(config, Mistake::ForwardOrder)),
    ]
}

fn retrying(config: Config) -> Vec<Line> {
    // The pivot comes no later than the first retriable step.
    let no_return = if config.pivot == 0 { config.retriable_from } else { config.pivot };
    let late = match no_return {
        0 => "The step’s “done” is overdue".into(),
        step if config.makes(Mistake::NoRetryAfterPivot) => {
            format!("The “done” of any step but step {step} is overdue")
        }
        step => format!("The “done” of a step before step {step} is overdue"),
    };
    let retry = match config.retries {
        0 => "Allow no retry".into(),
        count => format!("Request it again, at most {}", times(count)),
    };

    vec![
        line(Clause::Retry, format!("{late}, and a retry is left"), retry)
            .briefly(brief_retries(config.retries))
            .offers(retries(config.retries).map(|retries| Config { retries, ..config }))
            .waits_for(Wait::Reply),
        line(
            Clause::GiveUpStep,
            format!("{late}, and no retry is left"),
            format!(
                "That step may have happened, so it and the earlier ones need undoing, {}. Log the \
                 first such undo{}, then request it",
                undo_order(config),
                kept(config)
            ),
        )
        .to(if config.makes(Mistake::NoReplyIsNoEffect) { UNDOING } else { &[Compensating] })
        .because("had no “done” after its last try, which does not prove that the step never ran")
        .briefly("Undo the unanswered step too")
        .or_wrongly(
            wrong(config, Mistake::NoReplyIsNoEffect),
            format!("Only the earlier steps need undoing. {}", next_undo(config)),
        )
        .waits_for(Wait::Reply),
        line(
            Clause::RetryForever,
            format!("The step’s “done” is overdue, from step {no_return} on"),
            "Never give up: request it again",
        )
        .briefly("Never give up")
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
    let (late, brief) = match config.dead_letter {
        0 => ("Request it again, forever".into(), "Retry forever".into()),
        limit => (
            format!(
                "Request it again, but after trying {} in all, log “dead letter”{kept} for an \
                 operator, and leave the order",
                times(limit)
            ),
            format!("Hand it to an operator after trying {}", times(limit)),
        ),
    };
    let next: &[State] = match config.mistake {
        Some(Mistake::GivesUp) => UNDOING,
        _ if parks(config) => &[Compensating, Parked],
        _ => &[],
    };
    let mut limits = vec![0, ATTEMPTS, config.dead_letter];
    limits.sort_unstable();

    vec![
        line(
            Clause::NextUndo,
            "The undo is done, and another is left",
            format!("Log the next undo{kept}, then request it"),
        ),
        line(
            Clause::Compensated,
            "The undo is done, and is the last",
            format!("Log “compensated”{kept}"),
        )
        .to(&[Compensated])
        .because("had no undo left to request"),
        line(Clause::RetryUndo, "The undo’s “done” is overdue", late)
            .to(next)
            .deciding(Clause::GiveUpUndo, "ran out of tries without hearing that the undo was done")
            .briefly(brief)
            .offers(limits.into_iter().map(|dead_letter| Config { dead_letter, ..config }))
            .gives_up_if(
                parks(config),
                PropertyId::AllOrNone.code(),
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
    ]
}

fn unlocking(config: Config) -> Vec<Line> {
    let lines = [
        line(Clause::RetryUnlock, "Unlock’s reply is overdue", "Request it again, forever")
            .waits_for(Wait::Released),
        line(Clause::Unlocked, "Unlock is done", "Lazily log “end”"),
    ];
    under(&[Completed], "").has(lines.map(|line| line.only_if(config.has_lock()).rare()))
}

fn ignoring(config: Config) -> Vec<Line> {
    let setback = if config.has_lock() {
        "The reply is “failed” or “busy”"
    } else {
        "The reply is “failed”"
    };
    let stale = line(
        Clause::Stale,
        "A reply’s order, step or direction is not that of the awaited request",
        "Ignore it",
    );

    let open = [Executing, Compensating];
    [
        under(&open, "").has([line(Clause::AwaitTimer, setback, "Wait for the timer").rare()]),
        under_any(&[&open, &*settled(config)].concat(), "").has([stale.rare()]),
    ]
    .concat()
}

fn restarting(config: Config) -> Vec<Line> {
    let unlock = if config.has_lock() && !config.makes(Mistake::LogNotResumed) {
        "Send Unlock again if “completed” is last, and otherwise nothing"
    } else {
        "Send nothing"
    };

    under(&[Crashed], "").has([
        line(
            Clause::Restart,
            "It restarts with a step or an undo last in its log",
            "Request that again, and count tries afresh",
        )
        .to(&[Executing, Compensating])
        .because("found this request in the log, and could not tell whether it had run")
        .briefly("Request it again")
        .or_wrongly(wrong(config, Mistake::LogNotResumed), "Do nothing"),
        line(
            Clause::RestartSettled,
            "It restarts with neither a step nor an undo last in its log",
            unlock,
        )
        .to(&settled(config))
        .rare(),
    ])
}

/// Returns the states in which the orchestrator has no step or undo to request.
fn settled(config: Config) -> Vec<State> {
    let parked = parks(config).then_some(Parked);
    [Completed, Compensated].into_iter().chain(parked).chain([NoRecord]).collect()
}

fn parks(config: Config) -> bool {
    config.dead_letter != 0 && !config.makes(Mistake::GivesUp)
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
