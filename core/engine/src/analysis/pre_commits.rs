//! Recognises the protocols that have a PRE-COMMIT phase.

use coordinator_protocols::vocabulary::commit::three_phase;

use crate::trace::Trace;

/// Returns whether a run is of a built-in three-phase commit.
pub fn applies(trace: &Trace) -> bool {
    trace.setup.is_built_in()
        && matches!(trace.scenario.info().id, three_phase::ID | three_phase::QUORUM_ID)
}
