//! Determines where other processes may interleave with a handler.
//!
//! Processes cannot detect such interleaving, but it can affect a property or a goal. For example,
//! the orchestrator may complete a saga between a service's `send DONE` and its `force did`. A
//! handler therefore pauses after a visible event if the timing of a remaining effect matters.

use coordinator_protocols::protocol::{Effect, Hooks, MessageInfo, Note, OutcomeStatus, Status};

use crate::{event::Event, world::Node};

/// Returns whether others may act before the next effect of a process that has just caused these
/// events.
pub(in crate::explore) fn pauses<P: Hooks>(events: &[Event], process: &Node<P>) -> bool {
    let Some(running) = &process.running else { return false };

    let sent = events.iter().find_map(|event| match event {
        Event::Sent { vote, .. } => Some(*vote),
        _ => None,
    });
    let is_ordered = sent.is_some() || events.iter().any(fixes_order);
    let has_changed = events.iter().any(|event| matches!(event, Event::Changed { .. }));
    // A restart has shown a state of its own, and the last write reveals the next one.
    let is_recovering = process.status.state == Status::RECOVERING;

    let is_judged = |effect: &Effect<P::Message, P::Record>| match effect {
        Effect::Force(_) | Effect::Append(_) => is_ordered || is_recovering,
        Effect::Note(note) => is_shared(*note) && (is_ordered || has_changed),
        Effect::Send { message, .. } => {
            is_ordered && message.vote().is_some() && sent != Some(message.vote())
        }
        Effect::Perform(_) | Effect::Arm(_) | Effect::Disarm(_) => false,
    };
    let Some(judged) = running.queue.iter().position(is_judged) else { return false };

    // Sending earlier hides nothing, so one pause after the last message of a broadcast is enough.
    // A note takes effect together with the effect before it.
    let sends = running.queue.iter().take(judged).filter(|it| matches!(it, Effect::Send { .. }));
    sends.count() <= usize::from(matches!(running.queue[judged], Effect::Note(_)))
}

/// Returns whether a paused handler may be partway through a broadcast, before a note or a vote
/// whose timing can violate a property. Only the earlier receivers can react before that effect, so
/// they are not interchangeable with the others.
pub(super) fn splits_broadcast<P: Hooks>(events: &[Event], process: &Node<P>) -> bool {
    let Some(running) = &process.running else { return false };
    let Some(Effect::Send { message: next, .. }) = process.next_effect() else { return false };

    let is_judged = |effect: &Effect<P::Message, P::Record>| match effect {
        // A process may presume its own decision at any time.
        Effect::Note(Note::Forgot { presumption }) => {
            process.status.outcome_status != OutcomeStatus::Decided(*presumption)
        }
        Effect::Note(note) => is_shared(*note),
        // A loop can alternate between a vote and another message.
        Effect::Send { message, .. } => next.vote().is_some() && message.vote() != next.vote(),
        _ => false,
    };
    let has_sent = events.iter().any(|event| matches!(event, Event::Sent { .. }));
    has_sent && running.queue.iter().any(is_judged)
}

/// Returns whether an event cannot be postponed until the rest of its handler runs. Every process
/// starts at once, so the start is such an event.
fn fixes_order(event: &Event) -> bool {
    match event {
        Event::Began => true,
        Event::Noted { note, .. } => is_shared(*note),
        _ => false,
    }
}

/// Returns whether a note concerns more than its own process.
fn is_shared(note: Note) -> bool {
    note != Note::Keeps
}
