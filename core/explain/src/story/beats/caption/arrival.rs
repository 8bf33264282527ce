//! Finds the arrivals that a caption tells, because their messages are late or repeated.

use coordinator_engine::{
    event::{Event, MessageId},
    fault::FaultKind,
    trace::{MessageView, Trace},
};
use coordinator_protocols::protocol::Phase;

use super::action::{Action, past};
use crate::story::facts::mistake;

/// Returns the action of a step in which a process ignores a late or repeated message, or reacts to
/// a delayed one or a copy.
pub(super) fn unusual(trace: &Trace, step: u32) -> Option<Action<'_>> {
    let [Event::Received { message: id, .. }, effects @ ..] = trace.events_of(step) else {
        return None;
    };
    let message = &trace.messages[id.index()];
    let name = &*message.name;
    let is_delayed = is_delayed(trace, step, *id);
    if effects.iter().any(|event| matches!(event, Event::Planned { .. })) {
        return (is_delayed || message.copy > 0).then_some(Action::Receive { name, is_delayed });
    }

    // A user's program may change its variables without any event.
    let has_no_effect = trace.setup.is_built_in()
        && effects.is_empty()
        && trace.waiting(message.to, step) == trace.waiting(message.to, step + 1);
    let is_routine = message.local
        || matches!(message.phase, Phase::Recovery | Phase::Receipt | Phase::Acknowledgement);
    if !has_no_effect || (is_routine && !is_delayed && message.copy == 0) {
        return None;
    }

    let is_repeat = is_repeat(trace, step, message);
    // Paxos Commit collects votes without any event, so a delayed one may still count.
    let is_late = (is_delayed && trace.setup.acceptors().is_empty()) || is_outdated(trace, message);
    let is_ignored = (is_repeat || is_late) && !may_be_queued(trace, step, message);
    is_ignored.then_some(Action::Ignore { name, is_repeat })
}

/// Returns whether the receiver is working, and so may keep a message for later without any event.
/// A correct service does not keep a copy of the request that began its work.
fn may_be_queued(trace: &Trace, step: u32, message: &MessageView) -> bool {
    if trace.snapshot(step).processes[message.to.index()].work.is_empty() {
        return false;
    }

    let cause = past(trace, step, message.to)
        .skip_while(|event| !matches!(event, Event::WorkBegan { .. }))
        .find_map(Event::message)
        .map(|id| &trace.messages[id.index()]);
    let is_copy =
        cause.is_some_and(|cause| cause.from == message.from && cause.name == message.name);
    !is_copy
        || (trace.setup.is_built_in_saga() && mistake::enabled(&trace.scenario).next().is_some())
}

fn is_delayed(trace: &Trace, step: u32, message: MessageId) -> bool {
    // Most runs have no delay, and are spared the search of their events.
    trace.scenario.interventions.iter().any(|given| given.fault.kind() == FaultKind::Delay)
        && trace.events_until(step).contains(&Event::Delayed { message })
}

/// Returns whether the receiver has had the same message since it last started.
fn is_repeat(trace: &Trace, step: u32, message: &MessageView) -> bool {
    past(trace, step, message.to)
        .take_while(|event| !matches!(event, Event::Recovered { .. }))
        .filter_map(|event| trace.messages.get(event.message()?.index()))
        .filter(|other| other.from == message.from && other.name == message.name)
        .any(|other| other.nth == message.nth || other.again || message.again)
}

/// Returns whether a message was sent after its receiver had decided, and does not just confirm
/// that decision.
fn is_outdated(trace: &Trace, message: &MessageView) -> bool {
    past(trace, message.sent_in, message.to)
        .find_map(Event::new_decision)
        .is_some_and(|decision| !message.name.eq_ignore_ascii_case(decision.name()))
}
