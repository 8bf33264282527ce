//! A service's lines in the sheet of an orchestrated saga.
//!
//! The state is the service's record of one order. Running work is no state, because steps and
//! undos of all orders share it.

use alloc::{format, string::String, vec::Vec};

use super::{Clause, first_retriable, wrong};
use crate::{
    saga_orchestrated::{Business, Config, options::Mistake},
    vocabulary::sheet::{
        Line,
        State::{self, Cancelled, Crashed, Done, Idle, Refused, Undone},
        line, under, under_any,
    },
};

const ALL: &[State] = &[Idle, Done, Refused, Undone, Cancelled];

pub(super) fn lines(config: Config) -> Vec<Line> {
    let restart = line(
        Clause::Recover,
        "It restarts",
        "Return to its logged state, and drop unfinished work",
    );
    [
        stepping(config),
        undoing(config),
        repeating(config),
        unlocking(config),
        working(config),
        under(&[Crashed], "").has([restart.to(ALL).rare()]),
    ]
    .concat()
}

/// Returns the words for the record of a local transaction, given the name of its key.
fn logged(config: Config, key: &str) -> String {
    match config.mistake {
        Some(Mistake::NoKeys) => "log that without a key".into(),
        Some(Mistake::KeyAfterEffect) => format!("log that, then log {key} separately"),
        _ => format!("log {key} in one transaction"),
    }
}

fn stepping(config: Config) -> Vec<Line> {
    let free = if config.has_lock() { ", with no other order holding the item" } else { "" };
    let refusable =
        first_retriable(config).map_or_else(String::new, |step| format!(" before step {step}"));
    let idle = under(&[Idle], ", with nothing logged");
    let admitting = if config.makes(Mistake::NoKeys) { under_any(ALL, "") } else { idle.clone() };

    let steps = admitting.has([
        line(
            Clause::Step,
            format!("A step that it can do{free}"),
            format!("Do it and {}, then reply “done”", logged(config, "its key")),
        )
        .to(&[Done])
        .briefly("Log the step and its key together")
        .offers_mistake(wrong(config, Mistake::KeyAfterEffect)),
        line(
            Clause::Refuse,
            format!("A step{refusable} that it must refuse{free}"),
            "Log the refusal with the step’s key, then reply “refused”",
        )
        .to(&[Refused]),
        line(
            Clause::Busy,
            "Step 1, while another order holds the item (its step 1 is in the log, without an \
             undo or Unlock)",
            "Log nothing, and reply “busy”",
        )
        .briefly("Reply “busy”")
        .or_wrongly(wrong(config, Mistake::NoSemanticLock), "Go ahead anyway")
        .only_if(config.business == Business::Checkout),
    ]);

    let early_undo = line(
        Clause::UndoBeforeStep,
        "An undo",
        "Log a tombstone to block that step, then reply “done”",
    )
    .to(if config.makes(Mistake::NoTombstone) { &[] } else { &[Cancelled] })
    .briefly("Log a tombstone")
    .or_wrongly(wrong(config, Mistake::NoTombstone), "Reply “done”, and log nothing");
    [steps, idle.has([early_undo])].concat()
}

fn undoing(config: Config) -> Vec<Line> {
    let states: &[State] = if config.makes(Mistake::NoKeys) { &[Done, Undone] } else { &[Done] };
    under(states, "").has([line(
        Clause::Undo,
        "An undo",
        format!("Undo the step and {}, then reply “done”", logged(config, "the undo’s key")),
    )
    .to(if config.makes(Mistake::NoDirectionInKey) { &[] } else { &[Undone] })
    .briefly("Undo the step")
    .or_wrongly(
        wrong(config, Mistake::NoDirectionInKey),
        "Take it for a repeat of the step, and reply “done”",
    )])
}

fn repeating(config: Config) -> Vec<Line> {
    let repeat = match config.mistake {
        Some(Mistake::NoKeys) => "A repeat, unrecognised",
        Some(Mistake::NoDirectionInKey) => {
            "The request that it logged last arrives again. Its key names the \
             order and the step"
        }
        _ => {
            "The request that it logged last arrives again. Its key names the \
             order, the step and the direction"
        }
    };
    let late_step =
        if config.makes(Mistake::NoKeys) { "Do it anyway" } else { "Reply “refused”" };

    [
        under(&[Done, Refused, Undone], "").has([line(
            Clause::Repeat,
            repeat,
            "Change nothing, and repeat the “done” or “refused” of that request",
        )
        .borrowing_work()
        .briefly("Only repeat the reply")
        .or_wrongly(wrong(config, Mistake::NoKeys), "Do it again")]),
        under(&[Undone, Cancelled], "").has([line(Clause::StepAfterUndo, "The step", late_step)
            .borrowing_work()
            .or_wrongly(wrong(config, Mistake::UndoneSaysDone), "Reply “done”")]),
        under(&[Refused, Cancelled], "").has([line(
            Clause::NothingToUndo,
            "An undo",
            "Reply “done”",
        )
        .rare()]),
    ]
    .concat()
}

fn unlocking(config: Config) -> Vec<Line> {
    let key =
        if config.makes(Mistake::KeyAfterEffect) { ", then log its key separately" } else { "" };
    let then = format!(
        "If that order holds the item, free it and log that in one transaction{key}. Then reply \
         “done” in any case"
    );
    under_any(ALL, "").has([line(Clause::Unlock, "Unlock", then).only_if(config.has_lock()).rare()])
}

fn working(config: Config) -> Vec<Line> {
    let queue = if config.makes(Mistake::NoKeys) {
        "Queue the request until the work ends, unless a copy is queued already"
    } else {
        "Queue the request until the work ends, unless a copy is running or queued already"
    };
    let failure = match first_retriable(config) {
        Some(step) => format!(
            "The work hits a temporary error. Or the service would refuse what it must not: an undo, or step \
             {step} or later"
        ),
        None => "The work hits a temporary error, or the service would refuse an undo".into(),
    };

    let lines = [
        line(Clause::UndoDuringStep, "An undo of the running step", "Queue it until the step ends")
            .to(if config.makes(Mistake::UndoOvertakesWork) { &[Cancelled] } else { &[] })
            .or_wrongly(
                wrong(config, Mistake::UndoOvertakesWork),
                "Log a tombstone, then reply “done”, but let the step run on",
            ),
        line(Clause::Queue, "Any request but an undo of the running step", queue),
        line(Clause::Fail, failure, "Change nothing, and reply “failed”"),
    ];
    under_any(ALL, ", while it is working on any order: only these rules handle a request")
        .has(lines.map(Line::rare))
}
