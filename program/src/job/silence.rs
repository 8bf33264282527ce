//! Detects a run whose messages never stop, although its faults have been repaired.

use coordinator_engine::{
    event::Event,
    trace::{End, Trace},
};

/// The number of copies of a message from which a run that never ends is blamed on it.
const COPIES: usize = 3;

/// Describes a message that is still being repeated when the simulator gives up.
pub(super) fn endless(trace: &Trace) -> Option<String> {
    if trace.end == End::Quiet {
        return None;
    }

    let repaired = (0..trace.len()).rfind(|it| trace.steps[*it as usize].intervention.is_some());
    let events = &trace.events[trace.events_until(repaired.unwrap_or(0)).len()..];
    // In a run that was cut off, the first half may have copies of a message that has since
    // stopped.
    let events = if trace.end == End::StepLimit { &events[events.len() / 2..] } else { events };

    let sent = |event: &Event| match event {
        Event::Sent { from, to, name, .. } => Some((*from, *to, name.clone())),
        _ => None,
    };

    // Returns a repeated message, and whether its sender only replies.
    let repeated = |at: usize| {
        let message = sent(&events[at])?;
        let fired = |event: &Event| match event {
            Event::TimedOut { process, timer } if *process == message.0 => Some(timer.kind),
            _ => None,
        };
        let timer = events[..at].iter().rev().find_map(fired);
        // A timer whose last timeout sent nothing has fallen silent, even if it keeps running.
        let has_stopped = timer.is_some() && events[at..].iter().any(|it| fired(it) == timer);
        let copies = events[..=at].iter().filter_map(sent).filter(|it| *it == message).count();
        (!has_stopped && copies >= COPIES).then_some((message, timer.is_none()))
    };

    // The last copies include the replies, so the earliest that follows a timeout is the one that
    // causes the others.
    let ((from, to, name), _) = (0..events.len()).filter_map(repeated).min_by_key(|it| it.1)?;

    let when = if repaired.is_some() { "After the last fault" } else { "Without any fault" };
    Some(format!(
        "{when}, {} keeps sending {name} to {}.",
        trace.setup.display_name(from),
        trace.setup.display_name(to)
    ))
}
