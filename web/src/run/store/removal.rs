//! Removes a fault from a run.

use coordinator_core::scenario::{Draft, Fault, Trigger};

use crate::run::model::run::Run;

/// Returns a run without the intervention at `place` and its repair. Later step triggers move up to close the gaps.
pub(super) fn without(run: &Run, place: usize) -> Draft {
    let removed: Vec<usize> = [place].into_iter().chain(repair_of(run, place)).collect();
    let gaps: Vec<u32> = removed.iter().filter_map(|place| run.step_of(*place)).collect();

    let mut draft = run.scenario().draft();
    let mut places = 0..;
    draft.interventions.retain(|_| places.next().is_some_and(|place| !removed.contains(&place)));

    for intervention in &mut draft.interventions {
        if let Trigger::Step(at) = &mut intervention.trigger {
            *at -= gaps.iter().map(|gap| u32::from(*gap < *at)).sum::<u32>();
        }
    }
    draft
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
    (!is_shared).then_some(first)
}
