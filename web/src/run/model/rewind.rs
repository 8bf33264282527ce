//! Finds a moment at which a fault matters, for a run that has already ended.

use coordinator_core::{
    protocol::ProtocolFamily,
    scenario::Fault,
    trace::{End, Fate, MessageView},
};

use super::{markers::MarkerKind, run::Run};

/// Returns whether a fault at `cursor` would change nothing, because the run has ended and nobody
/// waits for a repair.
pub(crate) fn is_settled(run: &Run, cursor: u32) -> bool {
    cursor == run.end()
        && run.trace.end == End::Quiet
        && run.trace.blocked_at(cursor).is_empty()
        && (run.is_design() || first_decision(run).is_some())
}

/// Returns the cursor to go back to for a fault of a process or of the network, or `None` for any
/// other fault.
///
/// That is the run's turning point, unless the last message that the fault could stop is earlier.
pub(crate) fn moment_for(run: &Run, fault: &Fault) -> Option<u32> {
    let is_delivered = |message: &&MessageView| matches!(message.fate, Fate::Received(_));
    let delivered = run.trace.messages.iter().filter(is_delivered);
    let stop = |message| run.timeline.stop_in_flight(message);

    let stops: Vec<u32> = match *fault {
        Fault::Crash(id) => {
            let machine = run.trace.setup.on_host_of(id);
            delivered.filter(|message| machine.contains(message.to)).map(stop).collect()
        }
        Fault::Cut { from, to, both_ways } => {
            let is_cut = |sender, receiver| from.contains(sender) && to.contains(receiver);
            let crosses = |message: &&MessageView| {
                !message.local
                    && (is_cut(message.from, message.to)
                        || (both_ways && is_cut(message.to, message.from)))
            };
            delivered.filter(crosses).map(stop).collect()
        }
        Fault::Fail { process, .. } | Fault::Rival(process) => {
            return delivered.filter(|message| message.to == process).map(stop).next();
        }
        _ => return None,
    };

    let last = stops.into_iter().max();
    let cursor = turning_point(run).min(last.unwrap_or(u32::MAX));
    let is_down =
        fault.process().is_some_and(|id| !run.trace.snapshot(cursor).processes[id.index()].up);
    if is_down { last } else { Some(cursor) }
}

/// Returns the cursor before the first decision. A saga decides last, when nothing can be left half
/// done.
fn turning_point(run: &Run) -> u32 {
    let is_saga = run.scenario().info().family == ProtocolFamily::Saga;
    first_decision(run).filter(|_| !is_saga).unwrap_or_else(|| run.end() / 2)
}

fn first_decision(run: &Run) -> Option<u32> {
    let marker =
        run.markers.iter().find(|marker| matches!(marker.kind, MarkerKind::Decided(..)))?;
    Some(marker.step)
}
