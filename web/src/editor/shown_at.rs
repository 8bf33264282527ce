//! The step at which the Lab opens or pauses a run.

use coordinator_engine::analysis::verdict::{AtomicCommitReason, Property, Reason, Verdict};

use crate::run::model::{markers::MarkerKind, run::Run};

/// Returns the cursor of the first violation, or else the end of the run.
///
/// The outcome of a commit protocol names the processes on each side of a disagreement. Their cards
/// must show it too, so the cursor then follows the last decision.
pub(crate) fn shown_at(run: &Run) -> u32 {
    let disagrees = |it: &Property| {
        matches!(it.reason, Reason::AtomicCommit(AtomicCommitReason::Diverged { .. }))
    };
    let has_sides = Verdict::at(&run.trace, run.end()).properties.iter().any(disagrees);
    let decision = run.markers.iter().rfind(|it| matches!(it.kind, MarkerKind::Decided(..)));
    match decision {
        Some(decision) if has_sides => run.conclusion().max(decision.step + 1),
        _ => run.conclusion(),
    }
}
