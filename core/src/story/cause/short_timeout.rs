//! Finds a timeout that fired only because it is shorter than the exchange that it waits for.

use alloc::{vec, vec::Vec};

use super::{Link, suspects::Run};
use crate::{
    event::{Event, MessageId},
    protocol::ProcessId,
    story::statement::{Statement, shortfall::Shortfall},
    trace::{Fate, MessageView, Tick, Trace},
};

/// The maximum number of timeouts to examine, since a long run repeats itself.
const MAX_TIMEOUTS: usize = 32;

/// Returns the statement about the first short timeout that changed the state of its process, or
/// else the first one. It must fall equally short in `calm`, which is the run without its faults.
pub(super) fn of<'a>(run: Run<'a>, calm: &Trace) -> Option<Link<'a>> {
    let key = |short: &Shortfall<'_>| (short.who, short.timer, short.ticks, short.needed);
    let usual: Vec<_> = shortfalls(calm).map(|short| key(&short)).collect();
    let turns = |step| run.at(step).is_some_and(|index| run.reactions[index].changes_state());

    let first = shortfalls(run.trace)
        .filter(|short| usual.contains(&key(short)))
        .min_by_key(|short| !turns(short.step))?;
    Some(Link::State(first.step, Statement::TooShort(first)))
}

fn shortfalls(trace: &Trace) -> impl Iterator<Item = Shortfall<'_>> {
    let timeouts = (0..).zip(&trace.steps).filter_map(|(step, view)| {
        let [Event::TimedOut { process, timer }, ..] = trace.events_of(step) else { return None };
        view.intervention.is_none().then_some((step, *process, timer.kind))
    });
    timeouts.take(MAX_TIMEOUTS).filter_map(|(step, who, timer)| shortfall(trace, step, who, timer))
}

/// Compares the timeout of a step with the last awaited message that nothing held up.
fn shortfall(trace: &Trace, step: u32, who: ProcessId, timer: u8) -> Option<Shortfall<'_>> {
    let waiting = trace.waiting(who, step);
    let countdown = waiting.timer.filter(|countdown| countdown.kind == timer)?;
    let is_held_up = held_up(trace, countdown.started);

    // An acceptor that has joined a new ballot no longer reports a vote to its leader.
    let is_awaited = |message: &MessageView| {
        let is_vote = message.vote.is_some() && trace.setup.acceptors().contains(message.to);
        (message.to == who && waiting.awaits.contains(message.from))
            || (is_vote && trace.setup.leaders().contains(who))
    };
    let late = (0..).map(MessageId).zip(&trace.messages).filter(|(id, message)| {
        is_awaited(message)
            && matches!(message.fate, Fate::Received(at) if at > step)
            && !is_held_up[message.sent_in as usize]
            && !trace.events.contains(&Event::Delayed { message: *id })
    });

    let (id, message) = late.max_by_key(|(id, _)| trace.due(*id))?;
    let arrival = trace.due(id).filter(|arrival| *arrival >= countdown.deadline)?;
    let since_start = |tick: Tick| tick.0.saturating_sub(countdown.started.0);
    let (ticks, needed) = (since_start(countdown.deadline), since_start(arrival));
    Some(Shortfall { step, who, timer, ticks, message, needed })
}

/// Returns, for each step, whether its causal past includes an intervention, a timeout or the
/// arrival of a delayed message that is later than `start`.
fn held_up(trace: &Trace, start: Tick) -> Vec<bool> {
    let mut all = vec![false; trace.steps.len()];
    let mut delayed = Vec::new();
    for (index, step) in (0..).zip(&trace.steps) {
        let mut is_unusual = step.intervention.is_some();
        for event in trace.events_of(index) {
            match *event {
                Event::Delayed { message } => delayed.push(message),
                Event::Received { message, .. } => is_unusual |= delayed.contains(&message),
                Event::TimedOut { .. } => is_unusual = true,
                _ => {}
            }
        }
        all[index as usize] =
            (is_unusual && step.at > start) || step.causes.iter().any(|cause| all[*cause as usize]);
    }
    all
}
