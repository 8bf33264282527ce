//! Finds the commit point of a template whose coordinator logs nothing, and only learns the outcome.

pub use coordinator_lab::CommitPoint;
use coordinator_protocols::protocol::{Decision, Purpose};

use crate::{event::Event, trace::Trace};

/// Returns the kind of a run's commit point and the index of its step, if the run has one. A run in
/// which a process aborts has none, since only a lost disk can undo such a commit.
pub fn of(trace: &Trace) -> Option<(CommitPoint, u32)> {
    let point = trace.scenario.program.as_ref()?.commit_point()?;
    if trace.events.iter().any(|event| event.new_decision() == Some(Decision::Abort)) {
        return None;
    }

    let mut unprepared = trace.setup.workers();
    let mut is_reached = |event: &Event| match (point, event) {
        (CommitPoint::AllPrepared, Event::Wrote { process, purpose: Purpose::Prepare, .. }) => {
            unprepared.remove(*process) && unprepared.is_empty()
        }
        (CommitPoint::FirstRecord, Event::Wrote { purpose: Purpose::Decision, .. }) => true,
        _ => false,
    };
    let step = (0..trace.len()).find(|step| trace.events_of(*step).iter().any(&mut is_reached))?;
    Some((point, step))
}
