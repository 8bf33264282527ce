//! Keeps the later faults of a run when something changes at an earlier step.

use std::convert::Infallible;

use coordinator_engine::{
    scenario::{Draft, Fault, Intervention, MessageRef, Scenario, Trigger},
    simulate::{anchored_at, continued, is_recorded, simulate},
};
use coordinator_protocols::num::bounded;

use crate::run::model::{fault_label::fault_label, labels, run::Run};

/// The interventions of a run that follow a change.
pub(super) struct LaterFaults<'a> {
    run: &'a Run,
    faults: Vec<Later>,
    /// The labels of the faults that no longer happen, and were removed.
    pub(super) removed: Vec<String>,
}

/// An intervention that follows the change.
struct Later {
    /// Its index in the old scenario.
    place: usize,
    intervention: Intervention,
    /// The step in which it happened, or `None` if it stays in the scenario whether or not it
    /// happens.
    step: Option<u32>,
}

impl<'a> LaterFaults<'a> {
    /// Divides a run at a cursor. Returns a draft with the earlier interventions, and the others.
    /// Only those that `is_own` accepts may be removed.
    pub(super) fn split(
        run: &'a Run,
        cursor: u32,
        is_own: impl Fn(&Intervention) -> bool,
    ) -> (Draft, Self) {
        let mut draft = Draft { interventions: Vec::new(), ..run.scenario().draft() };
        let mut faults = Vec::new();
        let mut reorderings = 0;

        for (place, given) in run.scenario().interventions.iter().enumerate() {
            let step = run.step_of(place);
            let is_numbered = matches!(given.trigger, Trigger::Step(_));
            let is_steering =
                matches!(given.fault, Fault::Deliver(_) | Fault::Advance(_) | Fault::Finish(_));

            let intervention = match step {
                Some(step) if step < cursor => {
                    draft.interventions.push(given.clone());
                    continue;
                }
                // The order that a search chose for the old steps means nothing for the new ones.
                _ if is_numbered && is_steering => {
                    reorderings += 1;
                    continue;
                }
                // Other faults of the same picture only move along.
                Some(step) if is_numbered && !run.only_intervenes(cursor..step) => {
                    unnumbered(run, place, step, cursor)
                }
                _ => given.clone(),
            };
            let step = if is_own(given) { step } else { None };
            faults.push(Later { place, intervention, step });
        }

        let mut removed = Vec::new();
        if reorderings > 0 {
            removed.push(labels::count(reorderings, "reordering", "reorderings"));
        }
        (draft, Self { run, faults, removed })
    }

    /// Leaves out the intervention that had this index. Later step triggers move up to close the
    /// gap.
    pub(super) fn leave_out(&mut self, place: usize) {
        self.faults.retain(|later| later.place != place);

        let Some(gap) = self.run.step_of(place) else { return };
        for later in &mut self.faults {
            if self.run.step_of(later.place) > Some(gap)
                && let Trigger::Step(step) = &mut later.intervention.trigger
            {
                *step = step.saturating_sub(1);
            }
        }
    }

    /// Appends the faults that still happen to a draft, in which `inserted` steps were added before
    /// them.
    pub(super) fn append_to(&mut self, draft: &Draft, inserted: u32) -> Result<Scenario, String> {
        for later in &mut self.faults {
            if let Trigger::Step(step) = &mut later.intervention.trigger {
                *step = step.saturating_add(inserted);
            }
        }

        // A crash or a partition does not need the event that it followed, and keeps its time
        // without it.
        let mut lapsed = self.lapsed(draft)?;
        if !lapsed.is_empty() && !self.run.is_design() {
            for (index, step) in lapsed {
                let Intervention { trigger, fault } = &mut self.faults[index].intervention;
                if matches!(
                    fault,
                    Fault::Crash(_) | Fault::Recover(_) | Fault::Cut { .. } | Fault::Heal
                ) {
                    *trigger = tick_after(self.run, step);
                }
            }
            lapsed = self.lapsed(draft)?;
        }

        for (index, _) in lapsed.into_iter().rev() {
            let fault = self.faults.remove(index).intervention.fault;
            self.removed.insert(0, fault_label(&self.run.trace, &fault));
        }
        self.scenario(draft)
    }

    /// Returns the kept interventions that may be removed later.
    pub(super) fn own(&self) -> impl Iterator<Item = &Intervention> {
        self.faults.iter().filter(|later| later.step.is_some()).map(|later| &later.intervention)
    }

    fn scenario(&self, draft: &Draft) -> Result<Scenario, String> {
        let mut draft = draft.clone();
        draft.interventions.extend(self.faults.iter().map(|later| later.intervention.clone()));
        draft.build().map_err(|invalid| invalid.to_string())
    }

    /// Returns the index and the former step of each removable fault that does not happen after
    /// `draft`.
    fn lapsed(&self, draft: &Draft) -> Result<Vec<(usize, u32)>, String> {
        let scenario = self.scenario(draft)?;
        // A run that outlasts its recording is cut off, so it does not show what happens later.
        if self.own().next().is_none() || !is_recorded(&scenario) {
            return Ok(Vec::new());
        }

        let trace = simulate(&scenario);
        let trace = continued(&trace).map_or(trace, |longer| simulate(&longer));

        let mut lapsed = Vec::new();
        for (index, later) in self.faults.iter().enumerate() {
            let Some(former_step) = later.step else { continue };
            let place: u16 = bounded(draft.interventions.len() + index);
            let happens = trace.steps.iter().any(|step| step.intervention == Some(place));
            if !happens {
                lapsed.push((index, former_step));
            }
        }
        Ok(lapsed)
    }
}

/// Replaces an intervention's step number, which a change would shift, with an event or a time from
/// `cursor` on.
fn unnumbered(run: &Run, place: usize, step: u32, cursor: u32) -> Intervention {
    let anchored = anchored_at(run.scenario(), place).interventions[place].clone();
    let is_anchored = !matches!(anchored.trigger, Trigger::Step(_));
    if is_anchored && run.trace.cursor_of(&anchored.trigger) >= Some(cursor) {
        return anchored;
    }

    let labelled = |named: &MessageRef| {
        Ok::<_, Infallible>(run.trace.message(*named).map_or(*named, |id| run.trace.labelled(id)))
    };
    let Ok(fault) = anchored.fault.try_map_message(labelled);
    // A design has no clock.
    let trigger = if run.is_design() { Trigger::Step(step) } else { tick_after(run, step) };
    Intervention { trigger, fault }
}

/// Returns the trigger that follows every event at the time of a step.
pub(super) fn tick_after(run: &Run, step: u32) -> Trigger {
    Trigger::Tick(run.trace.at(step + 1).0.saturating_add(1))
}
