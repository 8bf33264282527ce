//! Keeps the runs that a finding stands for, but which have another cause or affect other steps.

use alloc::collections::{BTreeMap, BTreeSet};

use super::{Evidence, Key, Witness};
use crate::{HalfDone, TaskId, TaskSet, Workflow, execution::Cause};

/// Returns the missing steps of an ending, or else those that stay applied.
pub(super) fn wrong(HalfDone { applied, missing }: HalfDone) -> TaskSet {
    if missing.is_empty() { applied } else { missing }
}

#[derive(Default)]
pub(super) struct Variants {
    /// For each finding and cause, the first run in which each step is [`wrong`]. An importer may
    /// refine a kind by the cause.
    runs: BTreeMap<(Key, Option<Cause>, TaskId), Evidence>,
    /// The steps that each cause alone leaves applied (`true`) or missing (`false`).
    effects: BTreeMap<(Cause, bool), TaskSet>,
}

impl Variants {
    pub(super) fn add(
        &mut self,
        key: Key,
        witness: Witness,
        cause: Option<Cause>,
        ending: HalfDone,
    ) {
        for step in wrong(ending).iter() {
            self.runs.entry((key, cause, step)).or_insert_with(|| Evidence {
                witness,
                cause,
                applied: ending.applied,
                missing: ending.missing,
                errors: BTreeSet::new(),
            });
        }
    }

    /// Records an ending that has only one cause.
    pub(super) fn add_effect(&mut self, cause: Cause, ending: HalfDone) {
        let known = self.effects.entry((cause, ending.missing.is_empty())).or_default();
        *known = *known | wrong(ending);
    }

    /// Returns the steps that a cause is to blame for even if the defects of the earlier causes are
    /// kept. These are the steps that the earlier causes do not affect in the same way, and those
    /// that the failed task should have undone.
    pub(super) fn blamed(
        &self,
        workflow: &Workflow,
        (cause, earlier): (Option<Cause>, &[Cause]),
        ending: HalfDone,
    ) -> TaskSet {
        let is_applied = ending.missing.is_empty();
        let own = match cause {
            Some(Cause::Failure { task, .. }) if is_applied => workflow.opposites(task),
            _ => TaskSet::EMPTY,
        };
        let effects = earlier.iter().filter_map(|it| self.effects.get(&(*it, is_applied)));
        effects.fold(wrong(ending), |rest, steps| rest - (*steps - own))
    }

    /// Returns the runs. One that affects several steps may occur once for each.
    pub(super) fn iter(&self) -> impl Iterator<Item = (Key, &Evidence)> {
        self.runs.iter().map(|((key, ..), evidence)| (*key, evidence))
    }
}
