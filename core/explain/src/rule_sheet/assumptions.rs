//! Names the assumptions of a sheet that a run breaks.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    event::{Event, Loss},
    scenario::Fault,
    trace::{Fate, Trace},
};
use coordinator_protocols::words::list;

use super::wording_of;
use crate::story::is_cut_off;

/// Returns a sentence about the assumptions that a run's own faults break, if there are any.
pub(super) fn broken(trace: &Trace) -> Option<String> {
    let wording = wording_of(&trace.scenario, &trace.scenario.options)?;
    let is_dropped = |fate: &Fate| matches!(fate, Fate::Lost(_, Loss::Dropped));
    let damages_log = |event: &Event| {
        matches!(event, Event::Fault { fault: Fault::LoseLog(_) | Fault::SetBackLog { .. }, .. })
    };

    let mut broken = Vec::new();
    if trace.events.iter().any(damages_log) {
        broken.push("logs survive crashes");
    }
    if wording.needs_timely_network {
        if trace.messages.iter().any(|message| is_cut_off(trace, message)) {
            broken.push("the network never partitions");
        }
        if trace.messages.iter().any(|message| is_dropped(&message.fate)) {
            broken.push("no message is lost");
        }
        if (0..trace.len()).any(|step| is_early_timeout(trace, step)) {
            broken.push("no timer fires early");
        }
    }
    (!broken.is_empty())
        .then(|| format!("The rules assume that {}, which is false in this run.", list(&broken)))
}

/// Returns whether a timer fires in a step, although a message that it waits for is still coming.
fn is_early_timeout(trace: &Trace, step: u32) -> bool {
    let Some(process) = trace.events_of(step).iter().find_map(|event| match event {
        Event::TimedOut { process, .. } => Some(*process),
        _ => None,
    }) else {
        return false;
    };

    let awaited = trace.waiting(process, step).awaits;
    let snapshot = trace.snapshot(step);
    snapshot.flights.iter().any(|flight| {
        flight.to == process
            && awaited.contains(flight.from)
            && snapshot.connected(flight.from, process)
    })
}
