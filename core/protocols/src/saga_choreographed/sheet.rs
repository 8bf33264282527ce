//! The rules of a choreographed saga in plain words.

use alloc::{format, string::String, vec, vec::Vec};

use super::{
    Config, Wait,
    options::{Delivery, Failure, Mistake},
};
use crate::{
    protocol::{PropertyId, clauses},
    vocabulary::{
        saga::ASSUMPTION,
        sheet::{Line, Wording, Wrong, brief_retries, line, retries},
    },
    words::times,
};

clauses! {
    /// A service executes its step.
    Step,
    /// A service refuses its step, or runs out of retries.
    Refuse,
    /// A service compensates its step.
    Undo,
    /// A local transaction fails, or is tried again.
    Retry,
    /// The event in the outbox has all its receipts.
    Delivered,
    /// A receipt times out, and the event is published again.
    Resend,
    /// A service gives up on the next one, and cancels that step.
    Cancel,
    /// A cancellation arrives before its step.
    Tombstone,
    /// An event asks for nothing that is still to do.
    Repeat,
    /// A service restarts.
    Restart,
    /// An event arrives during a local transaction.
    Busy,

    /// The bus learns that the last step is done.
    Completed,
    /// The bus learns that the rollback is complete.
    Compensated,
    /// The bus hears a part of a fanned-out rollback.
    Gather,
    /// The bus forwards an event or a receipt.
    PassOn,
    /// The bus gets an event after it has logged the outcome.
    AfterEnd,
}

/// The limit on the attempts to reach the next service that the menu offers.
const ATTEMPTS: u8 = 3;

/// Returns the rule sheet under these options.
pub fn wording(config: Config) -> Wording {
    let bus = match config.delivery {
        Delivery::PointToPoint => "The order log",
        Delivery::Bus => "The event bus",
    };
    Wording::assuming(ASSUMPTION)
        .role(
            "Each service, for one order (it is idle unless it works or waits to retry)",
            [working(config), publishing(config)].concat(),
        )
        .role(bus, ending(config))
}

fn working(config: Config) -> Vec<Line> {
    let event = with_event(config);
    let (route, end) = match config.delivery {
        Delivery::PointToPoint => ("", "the order log"),
        Delivery::Bus => (". All events and receipts go through the bus", "the bus"),
    };
    let (failure, hears_failed, hears_undone) = rollback(config, end);

    vec![
        line(
            Clause::Step,
            "The service is idle with an empty log, and the previous service’s “done” arrives. For the first \
             service, the order arrives instead",
            format!(
                "Do its step and log it{event} in one transaction, then send a receipt and publish \
                 “done” to the next service, or to {end} if there is none{route}"
            ),
        )
        .briefly(if route.is_empty() {
            "Send events directly"
        } else {
            "Send events through a bus"
        })
        .offers(
            [Delivery::PointToPoint, Delivery::Bus].map(|delivery| Config { delivery, ..config }),
        ),
        line(
            Clause::Refuse,
            "The service must refuse its step, or the step’s last retry has failed",
            format!(
                "Log the refusal{event}, then send a receipt and publish “failed” to \
                 {hears_failed}"
            ),
        )
        .because("could not do the step, so the order could not complete")
        .briefly(match config.failure {
            Failure::Chained => "Tell the previous service",
            Failure::FannedOut => "Tell all earlier services at once",
        })
        .offers([Failure::Chained, Failure::FannedOut].map(|failure| Config { failure, ..config }))
        .gives_up_if(
            config.failure == Failure::FannedOut,
            PropertyId::ReverseOrder.code(),
            "The undos can run in any order, so none may depend on another.",
        ),
        line(
            Clause::Undo,
            format!("{failure} arrives. The service is idle, and its own step is done but not yet undone"),
            format!(
                "Undo its step and log that{event} in one transaction, then send a receipt and \
                 publish “undone” to {hears_undone}"
            ),
        ),
        retrying(config),
    ]
}

/// Returns the event that starts an undo, and the receivers of “failed” and of “undone”.
fn rollback(config: Config, end: &str) -> (&'static str, String, String) {
    let previous = format!("the previous service, or to {end} if there is none");
    match config.failure {
        Failure::Chained => {
            ("“Failed” or “undone” from the next service", previous.clone(), previous)
        }
        Failure::FannedOut => {
            ("“Failed” from a later service", format!("all earlier services and {end}"), end.into())
        }
    }
}

fn retrying(config: Config) -> Line {
    line(
        Clause::Retry,
        "The work hits a temporary error and has no effect, or the service would refuse an undo",
        retry(config.retries),
    )
    .briefly(brief_retries(config.retries))
    .offers(retries(config.retries).map(|retries| Config { retries, ..config }))
}

fn publishing(config: Config) -> Vec<Line> {
    let event = with_event(config);

    vec![
        line(
            Clause::Delivered,
            "Its latest event has a receipt from every recipient. A receipt names its sender, and \
             the event’s step and kind",
            "Lazily log that this event was delivered",
        ),
        resending(config),
        line(
            Clause::Tombstone,
            "“Cancelled”, while it is idle and its log is empty",
            format!(
                "Log a tombstone{event}, which blocks its step, then send a receipt and publish \
                 “failed” as for a refusal"
            ),
        )
        .only_if(config.stuck != 0),
        repeating(config),
        line(
            Clause::Restart,
            "It restarts",
            "Drop unfinished work. Publish the last logged event, unless that one is logged as \
             delivered",
        )
        .briefly("Publish the last logged event again")
        .or_wrongly(wrong(config, Mistake::NoOutbox), "Publish nothing: the event was not logged"),
        line(
            Clause::Busy,
            "Any event while it works or waits to retry",
            "Ignore it and send no receipt, so that it will be resent",
        )
        .rare(),
    ]
}

fn repeating(config: Config) -> Line {
    let (too_late, otherwise) = match config.stuck {
        0 => ("", ""),
        _ => (
            ", or “cancelled” after its step",
            ". For “cancelled”, or after a tombstone, send only a receipt",
        ),
    };

    line(
        Clause::Repeat,
        format!(
            "The service is idle, and an event needs no work, for example because it is a repeat{too_late}"
        ),
        "Send only a receipt",
    )
    .borrowing_work()
    .briefly("Send only a receipt")
    .or_wrongly(wrong(config, Mistake::NoInbox), format!("Do the step or the undo again{otherwise}"))
}

fn resending(config: Config) -> Line {
    let resend = match config.stuck {
        0 => "Publish the event again, forever".into(),
        limit => format!(
            "Publish the event again, forever. But if it is “done”, and has been sent to the next \
             service {}, publish “cancelled” to that service instead. “Cancelled” becomes the latest event, \
             but is not logged. Undo nothing unless a failure comes back",
            times(limit)
        ),
    };
    let mut limits = vec![0, ATTEMPTS, config.stuck];
    limits.sort_unstable();

    line(Clause::Resend, "A receipt for its latest event is overdue", resend)
        .deciding(Clause::Cancel, "ran out of tries without a receipt from the next service")
        .briefly(match config.stuck {
            0 => "Publish it again, forever".into(),
            limit => format!("Cancel the next step after trying {}", times(limit)),
        })
        .offers(limits.into_iter().map(|stuck| Config { stuck, ..config }))
        .waits_for(Wait::Receipt)
}

fn ending(config: Config) -> Vec<Line> {
    let (undone, receipts, knowledge) = match config.failure {
        Failure::Chained => (
            "“Failed” or “undone” from the first service, and its log is empty",
            "a receipt",
            "heard that the rollback had reached the first step",
        ),
        Failure::FannedOut => (
            "It has one service’s “failed” and every earlier service’s “undone”, and its log is \
             empty",
            "a receipt for each of those events",
            "heard of a failure, and of the undo of every earlier step",
        ),
    };

    vec![
        line(
            Clause::Completed,
            "“Done” from the last service, and its log is empty",
            "Log “completed”, then send a receipt",
        )
        .because("heard that the last step was done"),
        line(Clause::Compensated, undone, format!("Log “compensated”, then send {receipts}"))
            .because(knowledge),
        line(
            Clause::Gather,
            "It has only some of a rollback’s “failed” and “undone” events, and its log is empty",
            "Keep them in memory, and send no receipt yet, so that they are resent after a crash",
        )
        .only_if(config.failure == Failure::FannedOut),
        line(
            Clause::PassOn,
            "An event or receipt for a service",
            "Pass it on at once, even after the end. If the event is also for the bus, apply its \
             other rules too",
        )
        .only_if(config.delivery == Delivery::Bus),
        line(
            Clause::AfterEnd,
            "An event addressed to it arrives after it has logged the end",
            "Log nothing, and send a receipt",
        )
        .rare(),
    ]
}

fn wrong(config: Config, mistake: Mistake) -> Wrong {
    Wrong::new(
        config.makes(mistake),
        &Config { mistake: Some(mistake), ..config },
        mistake.example(),
    )
}

/// Returns the words that follow each record of a service.
fn with_event(config: Config) -> &'static str {
    if config.makes(Mistake::NoOutbox) { "" } else { " with its outgoing event" }
}

fn retry(count: u8) -> String {
    match count {
        0 => "Retry only an undo, forever".into(),
        count => format!("Retry a step at most {}, and an undo forever", times(count)),
    }
}
