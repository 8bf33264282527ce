//! Combines the statistics of searches that run one after another.

use coordinator_checker::{Progress, SearchOutcome};

use crate::program::Reached;

/// The statistics before any search has run.
pub(super) const NO_PROGRESS: Progress = Progress {
    outcome: SearchOutcome::Holds,
    states: 0,
    transitions: 0,
    depth: 0,
    complete_depth: 0,
    frontier: 0,
    bytes: 0,
};

/// Combines the statistics of finished searches with those of the next one.
pub(super) fn together(before: &Progress, after: Progress) -> Progress {
    let stopped = matches!(before.outcome, SearchOutcome::Stopped(_));
    let complete = if stopped { before } else { &after };
    Progress {
        outcome: complete.outcome,
        complete_depth: complete.complete_depth,
        states: before.states + after.states,
        transitions: before.transitions + after.transitions,
        depth: before.depth.max(after.depth),
        frontier: after.frontier,
        bytes: before.bytes.max(after.bytes),
    }
}

/// Adds the coverage of a search. Most turns reach no new code, which one pass shows.
pub(super) fn add_reached(all: &mut Reached, more: &Reached) {
    if !more.is_subset(all) {
        all.extend(more);
    }
}
