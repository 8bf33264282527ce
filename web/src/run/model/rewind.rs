//! Finds a moment at which a fault matters in a run that has already ended, and describes it.

use coordinator_engine::{
    event::MessageId,
    scenario::Fault,
    trace::{End, Fate, MessageView},
};
use coordinator_protocols::protocol::{ProcessId, ProtocolFamily};

use super::{markers::MarkerKind, run::Run};

/// An earlier moment of a run, to which a change goes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Moment {
    /// The process is about to make the run's first decision.
    BeforeDecision(ProcessId),
    /// The process is about to vote, or to answer a command.
    BeforeAnswer(ProcessId),
    /// The message is in flight.
    InFlight(MessageId),
    /// A rule that the user has changed is about to make a difference.
    BeforeNewRule,
    /// Nothing marks the moment.
    Earlier,
}

impl Moment {
    /// Identifies the moment at which a fault is inserted in a run.
    pub(crate) fn of(run: &Run, cursor: u32, fault: &Fault) -> Self {
        let decider = run.markers.iter().find_map(|marker| match marker.kind {
            MarkerKind::Decided(process, _) => Some((marker.step, process)),
            _ => None,
        });
        if let (Some((step, process)), None) = (decider, fault.message())
            && step == cursor
        {
            return Self::BeforeDecision(process);
        }

        let is_in_flight = |message: &MessageView| {
            let has_ended = message.fate.step().is_some_and(|step| step < cursor);
            message.sent_in < cursor && !has_ended && !message.local
        };
        let is_affected = |message: &MessageView| match (fault.message(), fault.process()) {
            (Some(named), _) => {
                (named.from, named.to, named.nth) == (message.from, message.to, message.nth)
            }
            (None, process) => process.is_none_or(|process| message.to == *process),
        };

        let all = (0..).map(MessageId).zip(&run.trace.messages);
        let flying = all.filter(|(_, message)| is_in_flight(message));
        let chosen = flying.min_by_key(|(_, message)| !is_affected(message));
        chosen.map_or(Self::Earlier, |(id, _)| Self::InFlight(id))
    }

    /// Returns the caption of the moment.
    pub(crate) fn caption(self, run: &Run) -> String {
        let setup = &run.trace.setup;
        let before =
            |process, verb| format!("Back to before {} {verb}.", setup.display_name(process));
        let in_flight = |message: &MessageView| {
            let (label, to) = (setup.message_label(&message.name), setup.display_name(message.to));
            format!("Back to when “{label}” was on its way to {to}.")
        };

        let caption = match self {
            Self::BeforeDecision(process) => Some(before(process, "decided")),
            Self::BeforeAnswer(process) => Some(before(process, "answered")),
            Self::InFlight(id) => run.trace.messages.get(id.index()).map(in_flight),
            Self::BeforeNewRule => Some("Back to just before the new rule matters.".into()),
            Self::Earlier => None,
        };
        caption.unwrap_or_else(|| "Back to an earlier moment.".into())
    }
}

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
    let delivered =
        run.trace.messages.iter().filter(|message| matches!(message.fate, Fate::Received(_)));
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
    match first_decision(run) {
        Some(step) if !is_saga => step,
        _ => run.end() / 2,
    }
}

fn first_decision(run: &Run) -> Option<u32> {
    let marker =
        run.markers.iter().find(|marker| matches!(marker.kind, MarkerKind::Decided(..)))?;
    Some(marker.step)
}
