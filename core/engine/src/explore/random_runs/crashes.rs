//! Walks that each interrupt one action of a run without faults.
//!
//! With many participants, neither a search nor a random walk reaches the gap between two
//! particular writes. The actions of one run are few enough to try them all.

use alloc::vec::Vec;

use super::walker::{Ending, Walker};
use crate::{explore::schedules::ScheduleStep, fault::Fault};

/// Plays the walk with this index, and returns its ending and its steps before [`Walker::finish`].
/// Returns `None` if there are no more walks.
///
/// Each crash has two walks. The process restarts at once in the first, and in the second only
/// after the others have done what they can without it.
pub(super) fn play(walker: &mut Walker<'_>, index: usize) -> Option<(Ending, Vec<ScheduleStep>)> {
    walker.finish();
    let healthy = walker.steps();
    let mut crashes: Vec<_> = (0..)
        .zip(&healthy)
        .filter_map(|(point, step)| match step {
            ScheduleStep::Advance(process) => Some([(point, *process), (point + 1, *process)]),
            _ => None,
        })
        .flatten()
        .collect();
    crashes.dedup();
    let &(point, process) = crashes.get(index / 2)?;

    walker.walk.steps.truncate(point);
    walker.try_step(ScheduleStep::Fault(Fault::Crash(process)));
    if index % 2 == 1 {
        walker.finish();
    }
    walker.try_step(ScheduleStep::Fault(Fault::Recover(process)));
    let steps = walker.steps();
    Some((walker.finish(), steps))
}
