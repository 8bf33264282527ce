//! Finds a timeout that fired only because it is shorter than the exchange that it waits for.

use alloc::vec::Vec;

use super::{Link, suspects::Run};
use crate::{
    event::Event,
    protocol::Level,
    story::{
        facts::{events::message_at, reaction::Reaction},
        statement::Statement,
    },
    trace::{Fate, MessageView, Trace},
};

/// The maximum number of timeouts to examine, since a long run repeats itself.
const MAX_TIMEOUTS: usize = 64;

/// Returns the statement about the first short timeout that changed the course of its process, or
/// else the first one. `calm` is the run without its faults, or the run itself if it has none.
///
/// A store is left out, because its clients also wait for locks.
pub(super) fn of<'a>(Run { trace, reactions, .. }: Run<'a>, calm: &Trace) -> Option<Link<'a>> {
    if Level::of(&trace.setup).is_some() {
        return None;
    }

    let is_held_up = held_up(trace);
    let timeouts = reactions.iter().filter(|reaction| reaction.is_timeout()).take(MAX_TIMEOUTS);
    let short = timeouts
        .filter(|timeout| also_fires_in(calm, trace, timeout))
        .filter_map(|timeout| Some((timeout, statement(trace, timeout, &is_held_up)?)));

    let (timeout, statement) = short.min_by_key(|(timeout, _)| !timeout.changes_state())?;
    Some(Link::State(timeout.step, statement))
}

/// Returns whether the same timer fires by itself, and at the same time, in the run without faults.
fn also_fires_in(calm: &Trace, trace: &Trace, timeout: &Reaction<'_>) -> bool {
    let tick = trace.at(timeout.step + 1);
    (0..).zip(&calm.steps).any(|(index, step)| {
        step.at == tick
            && step.intervention.is_none()
            && calm.events_of(index).contains(timeout.input)
    })
}

/// Returns, for each step, whether its causal past includes a timeout or an intervention.
fn held_up(trace: &Trace) -> Vec<bool> {
    let mut all = Vec::new();
    let mut delayed = Vec::new();
    for (index, step) in (0..).zip(&trace.steps) {
        let is_unusual = |event: &Event| match *event {
            Event::TimedOut { .. } => true,
            Event::Delayed { message } => {
                delayed.push(message);
                true
            }
            Event::Received { message, .. } => delayed.contains(&message),
            _ => false,
        };
        all.push(
            trace.events_of(index).iter().any(is_unusual)
                || step.intervention.is_some()
                || step.causes.iter().any(|cause| all[*cause as usize]),
        );
    }
    all
}

/// Compares a timeout with the arrival of the last awaited message that nothing held up.
fn statement<'a>(
    trace: &'a Trace,
    timeout: &Reaction<'_>,
    is_held_up: &[bool],
) -> Option<Statement<'a>> {
    let (setup, who) = (&trace.setup, timeout.process);
    let waiting = trace.waiting(who, timeout.step);
    let timer = waiting.timer.filter(|timer| {
        matches!(timeout.input, Event::TimedOut { timer: fired, .. } if fired.kind == timer.kind)
    })?;

    // An acceptor that has joined a new ballot no longer reports a vote to its leader.
    let is_awaited = |message: &MessageView| {
        let is_vote = message.vote.is_some() && setup.acceptors().contains(message.to);
        (message.to == who && waiting.awaits.contains(message.from))
            || (is_vote && setup.leaders().contains(who))
    };
    let is_delayed = |message: &MessageView, arrival: u32| {
        let delays = (message.sent_in + 1..arrival)
            .filter(|step| matches!(trace.events_of(*step), [Event::Delayed { .. }, ..]));
        delays.filter_map(|step| message_at(trace, step)).any(|held| held == message)
    };

    let late = trace.messages.iter().filter_map(|message| {
        let Fate::Received(arrival) = message.fate else { return None };
        let is_late = arrival > timeout.step
            && is_awaited(message)
            && !is_held_up[message.sent_in as usize]
            && !is_delayed(message, arrival);
        is_late.then_some((arrival, message))
    });
    let (arrival, message) = late.max_by_key(|(arrival, _)| *arrival)?;

    Some(Statement::TooShort {
        who,
        ticks: timer.deadline.0.saturating_sub(timer.started.0),
        message,
        needed: trace.at(arrival + 1).0.saturating_sub(timer.started.0),
    })
}
