//! Finds the key events of a run.

use coordinator_engine::{analysis::verdict::Verdict, event::Event, trace::Trace};
use coordinator_protocols::protocol::{Decision, OutcomeStatus, ProcessId, ProcessSet};

/// A step with a key event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Marker {
    /// The step; the cursor just after it shows what it did.
    pub(crate) step: u32,
    /// The key event.
    pub(crate) kind: MarkerKind,
}

/// A kind of key event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MarkerKind {
    /// A process knows the outcome.
    Decided(ProcessId, Decision),
    /// A process crashed.
    Crashed(ProcessId),
    /// A process recovered.
    Recovered(ProcessId),
    /// A timer fired.
    TimedOut(ProcessId),
    /// Links were cut.
    Cut,
    /// The network was healed.
    Healed,
    /// A message was lost.
    Lost,
    /// A property was violated, for the first time.
    Violated,
    /// The step has an author's note.
    Noted,
}

/// Returns the key events in order. A note before the first step needs no marker.
pub(crate) fn markers(trace: &Trace) -> Vec<Marker> {
    with_violation(trace, first_violation(trace))
}

/// Returns the key events of a run whose first violation, if any, is in the given step.
pub(super) fn with_violation(trace: &Trace, violation: Option<u32>) -> Vec<Marker> {
    let mut decided = ProcessSet::EMPTY;
    let mut found: Vec<Marker> = Vec::new();
    for step in 0..trace.len() {
        for event in trace.events_of(step) {
            if let Some(kind) = kind(event, &mut decided) {
                let marker = Marker { step, kind };
                if found.last() != Some(&marker) {
                    found.push(marker);
                }
            }
        }
    }

    let noted = trace.notes().into_iter().filter_map(|(cursor, _)| cursor.checked_sub(1));
    let noted = noted.map(|step| Marker { step, kind: MarkerKind::Noted });
    let violated = violation.map(|step| Marker { step, kind: MarkerKind::Violated });

    // Inserting in order keeps a sorting algorithm out of the first load.
    for marker in violated.into_iter().chain(noted) {
        found.insert(found.partition_point(|other| other.step <= marker.step), marker);
    }
    found
}

/// Returns the first step that violates a property. Violations are permanent.
fn first_violation(trace: &Trace) -> Option<u32> {
    let broken = |cursor: u32| Verdict::at(trace, cursor).violated().is_some();
    if !broken(trace.len()) {
        return None;
    }
    let (mut whole, mut broke) = (0, trace.len());
    while broke - whole > 1 {
        let middle = whole + (broke - whole) / 2;
        if broken(middle) {
            broke = middle;
        } else {
            whole = middle;
        }
    }
    broke.checked_sub(1)
}

/// Classifies an event. A decision counts only once between restarts of a process.
fn kind(event: &Event, decided: &mut ProcessSet) -> Option<MarkerKind> {
    Some(match event {
        Event::Changed { process, status, .. } => match status.outcome_status {
            OutcomeStatus::Decided(decision) if decided.insert(*process) => {
                MarkerKind::Decided(*process, decision)
            }
            _ => return None,
        },
        Event::Crashed { process, .. } => {
            decided.remove(*process);
            MarkerKind::Crashed(*process)
        }
        Event::Recovered { process } => MarkerKind::Recovered(*process),
        Event::TimedOut { process, .. } => MarkerKind::TimedOut(*process),
        Event::Cut { .. } => MarkerKind::Cut,
        Event::Healed => MarkerKind::Healed,
        Event::Lost { .. } => MarkerKind::Lost,
        _ => return None,
    })
}
