//! Separates the user's own changes from those that came with an example, a link or a search.

use coordinator_engine::{
    fault::Nature,
    scenario::{Intervention, Scenario},
};
use coordinator_protocols::protocol::WorkOutcome;

/// Returns `run` without the changes to its faults, votes and order that the user has made since
/// `start`. Returns `None` if that is not a valid scenario.
pub(super) fn baseline(start: &Scenario, run: &Scenario) -> Option<Scenario> {
    if (start.protocol, &start.options, start.votes.len())
        == (run.protocol, &run.options, run.votes.len())
    {
        return Some(start.clone());
    }

    // Carrying a fault to another system can change its trigger and its target, and can add
    // deliveries. Whatever may have come from `start` is therefore kept.
    let is_inherited = |new: &Intervention| {
        let is_order = new.fault.nature() == Nature::Order;
        start.interventions.iter().any(|old| is_order || old.fault.kind() == new.fault.kind())
    };
    let mut draft = run.draft();
    draft.interventions.retain(is_inherited);

    if start.votes.iter().all(|vote| *vote == WorkOutcome::Done) {
        draft.votes.fill(WorkOutcome::Done);
    }
    // A workload holds the order of its statements.
    if start.script == run.script {
        draft.workload.clone_from(&start.workload);
    }
    draft.build().ok()
}
