//! Recognises the protocols that have a PRE-COMMIT phase.

use crate::{trace::Trace, vocabulary::commit::three_phase};

/// Returns whether a run is of a built-in three-phase commit.
pub fn applies(trace: &Trace) -> bool {
    trace.setup.is_built_in()
        && matches!(trace.scenario.info().id, three_phase::ID | three_phase::QUORUM_ID)
}
