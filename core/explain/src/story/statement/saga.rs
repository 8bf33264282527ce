//! The statements about the built-in sagas, and their wording.

pub(crate) mod stock;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::trace::Trace;
use coordinator_protocols::{
    protocol::{Decision, ProcessId, ProcessSet},
    vocabulary::saga::{Call, SagaMessage},
};

use crate::story::{
    facts::saga::{Deed, Job, call, done, is_choreographed},
    words::{MAX_STEPS, agree, list, message, number, subject},
};
use stock::Stock;

const RETRIABLE: &str = ". The step is retriable, so a refusal counts as a temporary failure";

#[derive(Clone, PartialEq, Eq)]
pub(crate) enum Fact<'a> {
    /// Work took effect at these services.
    Effects(Vec<(ProcessId, Job)>),
    /// Work was refused or failed. In a choreography, an event may have announced that.
    Unsuccessful {
        who: ProcessId,
        saga: u8,
        deed: Deed,
        times: usize,
        event: Option<&'a str>,
        /// Whether a step was refused although it must be retried until it succeeds.
        is_retriable: bool,
    },
    Retried {
        who: ProcessId,
        name: &'a str,
        had_reply: bool,
        times: usize,
    },
    GaveUp {
        who: ProcessId,
        name: &'a str,
        had_reply: bool,
        next: Next<'a>,
        /// The step that may be in effect, but whose compensation is never sent from here on.
        abandoned: Option<u8>,
    },
    /// A service did not repeat the work for a message that it had handled before, or whose work
    /// `is_running`.
    Recognised {
        who: ProcessId,
        name: &'a str,
        is_running: bool,
    },
    NothingToUndo {
        who: ProcessId,
        step: u8,
        guard: Guard,
    },
    /// A tombstone stopped a late message.
    TurnedAway {
        who: ProcessId,
        name: &'a str,
    },
    Late(ProcessId, Job),
    Repeated(ProcessId, Job),
    FalseReplies(ProcessSet),
    /// A process restarted with nothing to send. `retry` is the first repeated message that it then
    /// received.
    Restarted {
        who: ProcessId,
        retry: Option<&'a str>,
    },
    /// A process restarted and sent this message.
    Resumed {
        who: ProcessId,
        name: &'a str,
    },
    /// A service restarted without publishing this event.
    Forgot {
        who: ProcessId,
        name: &'a str,
        is_retry: bool,
    },
    /// A service never did its work, because this message never came.
    NeverAsked {
        who: ProcessId,
        name: &'a str,
        job: Job,
        /// Whether a copy of the message was lost because the service was down.
        was_down: bool,
    },
    StaysDown {
        who: ProcessId,
        missed: Option<Missed<'a>>,
    },
    Stock(ProcessId, u8, Stock),
    Ended {
        decision: Decision,
        event: Option<&'a str>,
    },
}

/// A message that was lost on its way to a process that stays down.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Missed<'a> {
    /// No copy of it ever arrived.
    Message(&'a str),
    /// An earlier copy had arrived.
    Retry(&'a str),
}

/// The action of a process after a timeout.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Next<'a> {
    /// It asked to undo the very step that it had waited for.
    Undo(&'a str),
    Send(&'a str, ProcessId),
    Park,
    End,
}

/// The guard against a step that arrives after its compensation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Guard {
    Tombstone,
    Nothing,
    /// No guard is possible, because the step is already running.
    TooLate,
}

impl Fact<'_> {
    pub(crate) fn words(&self, trace: &Trace) -> String {
        let (setup, has_events) = (&trace.setup, is_choreographed(trace));
        let actor = |id| setup.display_name(id);
        let label = |name| message(trace, name);
        match *self {
            Self::Effects(ref all) => effects(trace, all),
            Self::Unsuccessful { who, saga, deed, times, event, is_retriable } => {
                let event = event
                    .map_or_else(String::new, |event| format!(", and published {}", label(event)));
                let (deed, saga, times) = (deed.words(trace), of(trace, saga), attempts(times));
                let rule = if is_retriable { RETRIABLE } else { "" };
                format!("{} {deed}{saga}{times}{event}{rule}", actor(who))
            }
            Self::Retried { who, name, had_reply, times } => {
                retried(trace, who, name, had_reply, times)
            }
            Self::GaveUp { who, name, had_reply, next, abandoned } => {
                let omission = abandoned.map(|step| unsent_undo(trace, name, step));
                gave_up(trace, who, name, had_reply, next) + &omission.unwrap_or_default()
            }
            Self::Recognised { who, name, is_running } => {
                let response = match (is_running, has_events) {
                    (true, _) => " while it was still working on it, and ignored the copy",
                    (_, true) => ", found its record of the first, and did not repeat the work",
                    _ => ", found the request's key, and did not repeat the work",
                };
                format!("{} received {} again{response}", actor(who), label(name))
            }
            Self::NothingToUndo { who, step, guard } => nothing_to_undo(trace, who, step, guard),
            Self::TurnedAway { who, name } => {
                format!(
                    "When {} arrived late, {} found the tombstone and did not run the step",
                    label(name),
                    actor(who)
                )
            }
            Self::Late(who, job) => format!(
                "{} then {}, although the step had been cancelled",
                actor(who),
                job.done(trace)
            ),
            Self::Repeated(who, job) => {
                let proof = missing_proof(has_events);
                format!("{} found {proof}, and {} again", actor(who), job.done(trace))
            }
            Self::FalseReplies(who) => format!(
                "{} found the key of {} step, took the compensation for a retry of it, and replied “done” without undoing anything",
                subject(setup, who),
                agree(who, "its", "their"),
            ),
            Self::Stock(who, saga, stock) => format!("{} {}", actor(who), stock.words(trace, saga)),
            Self::Ended { decision, event } => ended(trace, decision, event),
            Self::Restarted { .. }
            | Self::Resumed { .. }
            | Self::Forgot { .. }
            | Self::NeverAsked { .. }
            | Self::StaysDown { .. } => self.after_crash(trace),
        }
    }

    /// Returns the words for a fact about what followed a crash.
    fn after_crash(&self, trace: &Trace) -> String {
        let (setup, has_events) = (&trace.setup, is_choreographed(trace));
        let actor = |id| setup.display_name(id);
        let label = |name| message(trace, name);
        match *self {
            Self::Restarted { who, retry: None } => format!("{} restarted", actor(who)),
            Self::Restarted { who, retry: Some(name) } => {
                format!("{} restarted, and the next {} reached it", actor(who), label(name))
            }
            Self::Resumed { who, name } if has_events => {
                format!(
                    "{} restarted, found {} in its outbox, and published it",
                    actor(who),
                    label(name)
                )
            }
            Self::Resumed { who, name } => format!(
                "{} restarted, read in its log that {} was due, and sent it",
                actor(who),
                label(name)
            ),
            Self::Forgot { who, name, is_retry } => format!(
                "{} restarted, but nothing in its log told it to publish {}{}",
                actor(who),
                label(name),
                if is_retry { " again" } else { "" }
            ),
            Self::NeverAsked { who, name, job, was_down: true } if !has_events => format!(
                "{} was down when {} arrived, so it never {}",
                actor(who),
                label(name),
                job.done(trace)
            ),
            Self::NeverAsked { who, name, job, .. } => {
                let lacks = if has_events { "acts only on" } else { "never got" };
                format!("{} {lacks} {}, so it never {}", actor(who), label(name), job.done(trace))
            }
            Self::StaysDown { who, missed: Some(Missed::Retry(name)) } => {
                format!("{} stayed down, so the last retry of {} was lost", actor(who), label(name))
            }
            Self::StaysDown { who, missed: Some(Missed::Message(name)) } => {
                format!("{} stayed down, so it never acted on {}", actor(who), label(name))
            }
            Self::StaysDown { who, missed: None } => {
                format!("{} stayed down, and nobody took over its part of the saga", actor(who))
            }
            _ => self.words(trace),
        }
    }
}

impl Job {
    fn done(self, trace: &Trace) -> String {
        done(trace, self.step, self.undoes) + &of(trace, self.saga)
    }
}

pub(crate) fn owner(trace: &Trace, saga: u8) -> String {
    format!("{} {}", if trace.setup.is_shop() { "customer" } else { "saga" }, u16::from(saga) + 1)
}

/// Returns a phrase that names a saga, if the run has several.
fn of(trace: &Trace, saga: u8) -> String {
    if trace.setup.leaders().len() > 1 {
        format!(" for {}", owner(trace, saga))
    } else {
        String::new()
    }
}

fn attempts(times: usize) -> String {
    if times > 1 { format!(" in {times} attempts") } else { String::new() }
}

fn effects(trace: &Trace, all: &[(ProcessId, Job)]) -> String {
    let (setup, Some((_, first))) = (&trace.setup, all.first()) else { return String::new() };
    let words = if all.len() > MAX_STEPS {
        let who = subject(setup, all.iter().map(|(id, _)| *id).collect());
        format!(
            "{who} {} {} steps",
            if first.undoes { "compensated" } else { "executed" },
            all.len()
        )
    } else {
        let part = |&(id, job): &(ProcessId, Job)| {
            format!("{} {}", setup.display_name(id), done(trace, job.step, job.undoes))
        };
        list(&all.iter().map(part).collect::<Vec<_>>())
    };
    words + &of(trace, first.saga)
}

fn retried(trace: &Trace, who: ProcessId, name: &str, had_reply: bool, times: usize) -> String {
    let (who, name) = (trace.setup.display_name(who), message(trace, name));
    let again = if times > 1 { format!("{} more times", number(times)) } else { "again".into() };
    match (is_choreographed(trace), had_reply) {
        (true, _) => {
            format!("{who} got no confirmation that {name} had arrived, and published it {again}")
        }
        (false, true) => format!("{who} waited, and sent {name} {again}"),
        (false, false) => format!("{who} got no reply, and sent {name} {again}"),
    }
}

fn gave_up(trace: &Trace, who: ProcessId, name: &str, had_reply: bool, next: Next<'_>) -> String {
    let (who, name) = (trace.setup.display_name(who), message(trace, name));
    let start = match (is_choreographed(trace), had_reply) {
        (true, _) => format!("{who} got no confirmation that {name} had arrived"),
        (false, true) => format!("{who} gave up on {name}"),
        (false, false) => format!("{who} got no reply to {name} in time"),
    };

    match next {
        Next::Undo(undo) if !had_reply => {
            format!("{start}. The step might have run, so it sent {}", message(trace, undo))
        }
        Next::Undo(undo) => format!("{start}, and sent {}", message(trace, undo)),
        Next::Send(event, _) if is_choreographed(trace) => {
            format!("{start}, and published {}", message(trace, event))
        }
        Next::Send(command, to) => {
            let to = trace.setup.display_name(to);
            format!("{start}, and sent {} to {to}", message(trace, command))
        }
        Next::Park => format!("{start}, and handed the saga to an operator"),
        Next::End => format!("{start}, and ended the saga"),
    }
}

/// Returns the clause about the compensation of a step that does not follow the timeout of `name`.
fn unsent_undo(trace: &Trace, name: &str, step: u8) -> String {
    let is_undo =
        trace.setup.saga_message(name) == Some(SagaMessage::Command(Call::Compensation(step)));
    if is_undo {
        return format!(", but did not send {} again", message(trace, name));
    }
    format!(", but did not send {}", call(trace, step, true))
}

fn nothing_to_undo(trace: &Trace, who: ProcessId, step: u8, guard: Guard) -> String {
    let (who, undo, step) =
        (trace.setup.display_name(who), call(trace, step, true), call(trace, step, false));
    if guard == Guard::TooLate {
        return format!("{who} was still running {step} when {undo} arrived, but replied “done”");
    }

    let start = format!("{who} had no record of {step}, so it had nothing to undo");
    let logged = if guard == Guard::Tombstone { "logged" } else { "did not log" };
    format!("{start}. It {logged} a tombstone, a record that forbids the step")
}

fn ended(trace: &Trace, decision: Decision, event: Option<&str>) -> String {
    match (decision, event.map(|event| message(trace, event))) {
        (Decision::Commit, None) => {
            "Every step had taken effect exactly once, so the saga was complete".into()
        }
        (Decision::Abort, None) => "Nothing was left to undo, so the saga ended".into(),
        (Decision::Commit, Some(event)) => {
            format!("Each event triggered the next step, and {event} completed the saga")
        }
        (Decision::Abort, Some(event)) => {
            format!("Events drove the rollback, and {event} ended the saga")
        }
    }
}

/// Names what would have told a service that it had already done its work.
const fn missing_proof(has_events: bool) -> &'static str {
    if has_events { "no record of the event" } else { "no key for the repeated request" }
}
