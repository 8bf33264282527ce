//! Changes the settings of a scenario, and translates its interventions and notes.

use alloc::{vec, vec::Vec};

use super::{Translation, anchored, canonical, in_order_of_time, played, simulate_to_end};
use crate::{
    scenario::{Draft, LeftOut, Scenario},
    trace::Trace,
};

/// An edited scenario, and the interventions that no longer apply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edited {
    /// The edited draft.
    pub draft: Draft,
    /// The interventions that were left out.
    pub left_out: Vec<LeftOut>,
}

/// Edits a scenario while preserving the meaning of its interventions. They are anchored to events,
/// processes are matched by name or role, and renamed messages are matched by phase. `change`
/// should edit the settings, but not the interventions.
///
/// A partition of all processes stays complete. For crashes, partitions and their repairs, the
/// coordinator is a saga's orchestrator, and the nth participant is its nth service.
#[must_use]
pub fn edited(scenario: &Scenario, change: impl FnOnce(&mut Draft)) -> Edited {
    let anchored = anchored(scenario);
    let mut draft = anchored.draft();
    change(&mut draft);

    let same = Draft { interventions: scenario.interventions.clone(), ..draft.clone() };
    if same == **scenario {
        return Edited { draft: anchored.draft(), left_out: vec![] };
    }
    carried(scenario, &anchored, draft)
}

/// Copies the applicable interventions to `draft`. This is separate from the generic [`edited`], so
/// that it is compiled once instead of once per caller.
fn carried(scenario: &Scenario, anchored: &Scenario, mut draft: Draft) -> Edited {
    let participants = draft.votes.len();
    let slow = &mut draft.environment.slow;
    *slow = slow.filter(|slow| usize::from(slow.participant) <= participants);

    // Notes that the edit itself supplied already refer to the new scenario, so only unchanged
    // notes are converted.
    let notes = (draft.notes == scenario.notes).then(|| core::mem::take(&mut draft.notes));
    let Ok(calm) = (Draft { interventions: vec![], ..draft.clone() }).build() else {
        // The draft is invalid. The caller gets the error when it builds the draft.
        let interventions = anchored.interventions.clone();
        let notes = notes.unwrap_or(draft.notes);
        return Edited { draft: Draft { interventions, notes, ..draft }, left_out: vec![] };
    };

    let origin = canonical(&played(scenario));
    let mut translation = Translation::new(&calm, scenario.interventions.len());
    let mut left_out = vec![None; scenario.interventions.len()];
    for place in in_order_of_time(&origin) {
        if let Err(why) = translation.add(place, &origin, place) {
            let intervention = anchored.interventions[place].clone();
            left_out[place] = Some(LeftOut { intervention, why });
        }
    }

    if let Some(mut notes) = notes {
        for note in &mut notes.list {
            note.trigger = translation.trigger_of_note(&origin, &note.trigger);
        }
        draft.notes = notes;
    }

    draft.interventions = translation.draft().interventions;
    let left_out: Vec<_> = left_out.into_iter().flatten().collect();

    // Exercises and the library recognise their faults by spelling, so keep it where it still fits.
    let is_alike = calm.protocol == scenario.protocol && calm.votes.len() == scenario.votes.len();
    if is_alike && left_out.is_empty() && translation.is_spelt_by(&anchored.interventions) {
        draft.interventions.clone_from(&anchored.interventions);
    }
    Edited { draft, left_out }
}

/// Removes the interventions that have no effect, because the command line rejects a link that has
/// one.
pub fn without_idle_interventions(replay: Trace) -> Option<Trace> {
    if replay.refused.is_empty() {
        return Some(replay);
    }

    // Removing from the end keeps the other indices valid.
    let mut draft = replay.scenario.draft();
    for refused in replay.refused.iter().rev() {
        draft.interventions.remove(usize::from(refused.intervention));
    }
    Some(simulate_to_end(&draft.build().ok()?).0)
}
