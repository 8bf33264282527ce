//! Removes a fault from a run.

use coordinator_engine::scenario::Fault;

use super::{Notice, State, later_faults::LaterFaults};
use crate::run::model::{fault_label::fault_label, run::Run};

impl State {
    /// Removes an intervention, and the repair that undid it.
    pub(super) fn remove(&mut self, place: usize) {
        let old = self.run.clone();
        if place >= old.scenario().interventions.len() {
            return;
        }

        let cursor = old.step_of(place).unwrap_or_else(|| old.end());
        let repair = repair_of(&old, place);
        let (draft, mut later) = LaterFaults::split(&old, cursor, |_| true);
        for removed in [place].into_iter().chain(repair) {
            later.leave_out(removed);
        }

        match later.append_to(&draft, 0) {
            Ok(scenario) => self.edit(&scenario, &[]),
            Err(invalid) => return self.refuse(&format!("Cannot apply this change: {invalid}.")),
        }

        self.notice = repair.map(|repair| {
            let label = fault_label(&old.trace, &old.scenario().interventions[repair].fault);
            Notice::that_goes(format!("Also removed its repair, “{label}”."))
        });
        self.report_losses(&later);
    }
}

/// Returns the first repair after a fault, unless another fault needs that repair too.
fn repair_of(run: &Run, place: usize) -> Option<usize> {
    let all = &run.scenario().interventions;
    let repair = match all[place].fault {
        Fault::Crash(process) => Fault::Recover(process),
        Fault::Cut { .. } => Fault::Heal,
        _ => return None,
    };

    let step = run.step_of(place)?;
    let repairs = (0..all.len()).filter(|other| all[*other].fault == repair);
    let timed = repairs.filter_map(|other| Some((run.step_of(other)?, other)));
    let (repaired_in, first) = timed.filter(|(at, _)| *at > step).min()?;

    // One heal ends every cut.
    let is_shared = repair == Fault::Heal && run.trace.snapshot(repaired_in).cuts.len() > 1;
    if is_shared { None } else { Some(first) }
}
