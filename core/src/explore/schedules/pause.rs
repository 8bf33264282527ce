//! Determines where other processes may interleave with a handler.
//!
//! Processes cannot detect such interleaving, but it can affect a property. For example, the
//! orchestrator may complete a saga between a service's `send DONE` and its `force did`. A handler
//! therefore pauses after a visible effect if the timing of a remaining effect matters to a
//! property.

use crate::{
    event::Event,
    protocol::{Effect, Machine, MessageInfo, Note, Phase, Purpose, RecordInfo, Setup},
    world::Node,
};

/// Returns whether the search of every schedule [pauses] a handler here. A built-in process pauses
/// only if it has acknowledged a decision that it has yet to log, because the coordinator may then
/// forget that decision too early.
pub(in crate::explore) fn pauses_in_schedule<P: Machine>(
    setup: &Setup,
    events: &[Event],
    process: &Node<P>,
) -> bool {
    if !setup.is_built_in() {
        return pauses(events, process);
    }

    let Some(Effect::Force(record)) = process.next_effect() else { return false };
    let is_ack = |event: &Event| matches!(event, Event::Sent { phase: Phase::Acknowledgement, .. });
    record.purpose() == Purpose::Decision && events.iter().any(is_ack)
}

/// Returns whether others may act before the next effect of a process that has just caused these
/// events.
pub(in crate::explore) fn pauses<P: Machine>(events: &[Event], process: &Node<P>) -> bool {
    let Some(running) = &process.running else { return false };

    // `Keeps` concerns only the process itself.
    let is_noted =
        events.iter().any(|it| matches!(it, Event::Noted { note, .. } if *note != Note::Keeps));
    let sent = events.iter().find_map(|event| match event {
        Event::Sent { vote, .. } => Some(*vote),
        _ => None,
    });

    let is_judged = |effect: &Effect<P::Message, P::Record>| match effect {
        Effect::Force(_) | Effect::Append(_) => true,
        Effect::Note(note) => *note != Note::Keeps,
        Effect::Send { message, .. } => message.vote().is_some() && sent != Some(message.vote()),
        Effect::Perform(_) | Effect::Arm(_) | Effect::Disarm(_) => false,
    };
    let Some(judged) = running.queue.iter().position(is_judged) else { return false };

    // Sending earlier hides nothing, so one pause after the last message of a broadcast is enough.
    // A note takes effect together with the effect before it.
    let sends = running.queue.iter().take(judged).filter(|it| matches!(it, Effect::Send { .. }));
    let pauses_later =
        sends.count() > usize::from(matches!(running.queue[judged], Effect::Note(_)));
    (is_noted || sent.is_some()) && !pauses_later
}
