//! Translates faults to a run of another size, variant or family. Edits and comparisons both use
//! this translation, which starts from one [`spelling`] of the run.
//!
//! [`processes`] says whom a fault affects there. Its moment is the same event ([`triggers`]). A
//! crash, a partition or a repair needs no particular event, so between commit protocols and sagas
//! it falls back on the same [`progress`] of its process, and then on the same delay. A replay
//! confirms each choice.
//!
//! A restart or a heal is timed so that the outage lasts equally long, and it does not overtake a
//! fault. However, any trigger that names a tick keeps that tick between two commit protocols, and
//! between two sagas. If an earlier fault prevents the matching moment, a fault keeps its tick, or
//! its delay after the previous fault.

mod processes;
mod progress;
mod spelling;
mod triggers;

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::ProtocolFamily;

use super::anchor::{MAX_REPLAYED_STEPS, cost, played, step_of};
use crate::{
    fault::{ActionError, Nature},
    scenario::{Draft, Fault, Intervention, MAX_TICK, MessageRef, NoPlace, Scenario, Trigger},
    trace::Trace,
};
pub use processes::coordinator;
pub use spelling::canonical;

/// A run to which faults are added in the order in which they happen.
pub struct Translation {
    /// The translated interventions, in the order of the new scenario.
    slots: Vec<Option<Intervention>>,
    /// The latest replay. A fault changes later messages: a lost vote turns the decision into
    /// ABORT.
    trace: Trace,
    /// The number of steps up to the last fault that was made in this very run.
    settled: u32,
    /// The interventions that followed that fault when it was made. They must not precede it now.
    postponed: Vec<Intervention>,
    /// The remaining replay budget, in steps.
    left: u64,
}

impl Translation {
    /// Starts from a scenario without interventions, with room for `count` of them.
    pub fn new(calm: &Scenario, count: usize) -> Self {
        Self {
            slots: vec![None; count],
            trace: played(calm),
            settled: 0,
            postponed: vec![],
            left: MAX_REPLAYED_STEPS,
        }
    }

    /// Returns the scenario with the interventions so far.
    pub fn draft(&self) -> Draft {
        let interventions = self.slots.iter().flatten().cloned().collect();
        Draft { interventions, ..self.trace.scenario.draft() }
    }

    /// Returns whether other interventions all happen, and give the same run as those so far.
    pub(super) fn is_spelt_by(&self, interventions: &[Intervention]) -> bool {
        let draft = Draft { interventions: interventions.to_vec(), ..self.trace.scenario.draft() };
        spelling::same_run(&self.trace, draft).is_some_and(|run| run.refused.is_empty())
    }

    /// Returns the index that a slot's intervention has in the scenario.
    pub fn place_of(&self, slot: usize) -> usize {
        self.slots[..slot].iter().flatten().count()
    }

    /// Fills a slot with the intervention at index `place` of a [`canonical`] run. If no candidate
    /// trigger works, the slot keeps the last one tried.
    pub fn add(&mut self, slot: usize, origin: &Trace, place: usize) -> Result<(), NoPlace> {
        let fault = processes::translated(origin, place, &self.trace)?;
        let mut moments = self.moments(origin, place, fault)?;

        let mut earliest = 0;
        if let Some(index) = self.postponed.iter().position(|postponed| postponed.fault == fault) {
            moments.insert(0, self.postponed.remove(index).trigger);
            earliest = self.settled;
        }

        let mut replay = None;
        for trigger in moments {
            self.slots[slot] = Some(Intervention { trigger, fault });
            replay = self.replay(self.draft(), slot);
            if replay.as_ref().is_none_or(|replay| self.keeps_order(replay, slot, fault, earliest))
            {
                break;
            }
        }

        if let Some(replay) = replay {
            self.adopt(replay);
        }
        Ok(())
    }

    /// Fills a slot with an unchanged intervention, if the run is the same as `origin` up to and
    /// including it. Returns whether it is.
    pub fn add_unchanged(&mut self, slot: usize, origin: &Trace, place: usize) -> bool {
        let Some(step) = step_of(origin, place) else { return false };
        self.slots[slot] = Some(origin.scenario.interventions[place].clone());

        // The fault may have been made after its run was continued.
        let mut draft = self.draft();
        let patience = &mut draft.environment.patience_ticks;
        *patience = origin.scenario.environment.patience_ticks.max(*patience);

        match self.replay(draft, slot) {
            Some(replay) if replay.events.starts_with(origin.events_until(step + 1)) => {
                self.adopt(replay);
                self.settled = step + 1;
                let later = origin.steps[self.settled as usize..]
                    .iter()
                    .filter_map(|step| step.intervention);
                let own = &origin.scenario.interventions;
                self.postponed = later.map(|place| own[usize::from(place)].clone()).collect();
            }
            _ => self.slots[slot] = None,
        }
        self.slots[slot].is_some()
    }

    /// Empties a slot whose intervention does not happen, and returns the reason. Such an
    /// intervention could still prolong the run.
    #[expect(clippy::missing_panics_doc, reason = "fewer faults are still valid")]
    pub fn remove_if_refused(&mut self, slot: usize) -> Option<ActionError> {
        let place = self.place_of(slot);
        let why = refusal(&self.trace, place)?;

        self.slots[slot] = None;
        self.trace = played(&self.draft().build().expect("fewer faults are still valid"));
        Some(why)
    }

    /// Translates a note's trigger: the same event, or the same step if the event's process no
    /// longer exists.
    pub(super) fn trigger_of_note(&self, origin: &Trace, trigger: &Trigger) -> Trigger {
        let is_resized = origin.setup.participants != self.trace.setup.participants;
        // With more or fewer participants, the nth message of a process may be another one.
        let labelled = if is_resized && matches!(trigger, Trigger::AfterSend { .. }) {
            origin.cursor_of(trigger).map(|cursor| origin.trigger_at(cursor))
        } else {
            None
        };

        triggers::renamed_trigger(origin, &self.trace, labelled.as_ref().unwrap_or(trigger))
            .unwrap_or_else(|_| Trigger::Step(origin.cursor_of(trigger).unwrap_or(0)))
    }

    /// Simulates a draft in which a slot was just filled, unless the budget is spent. An outage
    /// whose event the new fault prevents keeps its time instead.
    fn replay(&mut self, mut draft: Draft, slot: usize) -> Option<Trace> {
        self.left = self.left.checked_sub(cost(&self.trace))?;
        let replay = played(&draft.clone().build().ok()?);

        if !is_commit_or_saga(&replay) {
            return Some(replay);
        }

        let new = self.place_of(slot);
        for (step, place, _) in outages(&self.trace) {
            let place = place + usize::from(place >= new);
            if refusal(&replay, place) == Some(ActionError::Untriggered) {
                let next_tick = self.trace.at(step + 1).0.saturating_add(1);
                draft.interventions[place].trigger = Trigger::Tick(next_tick.min(MAX_TICK));
            }
        }

        Some(if draft == *replay.scenario { replay } else { played(&draft.build().ok()?) })
    }

    fn adopt(&mut self, replay: Trace) {
        for (slot, replayed) in self.slots.iter_mut().flatten().zip(&replay.scenario.interventions)
        {
            slot.clone_from(replayed);
        }
        self.trace = replay;
    }

    /// Returns the triggers to try for a translated fault, best first.
    fn moments(
        &mut self,
        origin: &Trace,
        place: usize,
        fault: Fault,
    ) -> Result<Vec<Trigger>, NoPlace> {
        let target = &self.trace;
        if let Some(message) = fault.message()
            && (is_other_family(origin, target) || processes::matches_requests(origin, target))
        {
            return Ok(vec![Trigger::Sent(MessageRef { copy: 0, ..*message })]);
        }

        let event = triggers::same_event((origin, target), place, fault, &mut self.left);
        let can_move = is_outage(fault) && is_commit_or_saga(origin) && is_commit_or_saga(target);
        let step = match step_of(origin, place) {
            Some(step) if can_move => step,
            _ => return Ok(vec![event?]),
        };

        let mut moments = Vec::new();
        if !is_other_family(origin, target) {
            moments.extend(triggers::end_of_round(origin, target, place));
            moments.extend(triggers::end_of_vote((origin, target), place, &mut self.left));
            if let Ok(trigger) = event
                && is_same_moment(origin, step, target, &trigger)
            {
                moments.push(trigger);
            }
        }

        let is_other_protocol = origin.scenario.protocol != target.scenario.protocol;
        if is_other_protocol && fault.nature() != Nature::Repair {
            let own = origin.scenario.interventions[place].fault;
            if let Some(cursor) = progress::same_cursor(origin, step, own, target) {
                let cursor = progress::after_interventions(target, cursor, fault);
                moments.push(target.trigger_at(cursor));
            }
        }

        moments.push(same_delay(origin, step, fault, target));

        if let Some(side) = progress::side_of_decision(origin, place, fault, target) {
            for moment in &mut moments {
                if let Some(cursor) = target.cursor_of(moment)
                    && !side.contains(&cursor)
                {
                    *moment = target.trigger_at(cursor.max(*side.start()).min(*side.end()));
                }
            }
        }
        Ok(moments)
    }

    /// Returns whether a slot's fault happens in a replay, from the step `earliest` on, without
    /// preventing an earlier outage or changing places with a repair.
    fn keeps_order(&self, replay: &Trace, slot: usize, fault: Fault, earliest: u32) -> bool {
        let Some(step) = step_of(replay, self.place_of(slot)) else { return false };
        let mut overtaken = outages(replay).filter(|(other, ..)| *other > step);
        let is_repair = |fault: Fault| fault.nature() == Nature::Repair;

        step >= earliest
            && outages(replay).count()
                >= outages(&self.trace).count() + usize::from(is_outage(fault))
            && !overtaken.any(|(.., other)| is_repair(fault) || is_repair(other))
    }
}

/// Returns the indexes of a run's interventions in the order in which they happen, followed by
/// those that do not.
pub fn in_order_of_time(trace: &Trace) -> Vec<usize> {
    let mut places: Vec<usize> = (0..trace.scenario.interventions.len()).collect();
    places.sort_by_key(|place| step_of(trace, *place).unwrap_or(u32::MAX));
    places
}

/// Returns why the intervention at index `place` did not happen, or `None` if it did.
fn refusal(trace: &Trace, place: usize) -> Option<ActionError> {
    let refused =
        trace.refused.iter().find(|refused| usize::from(refused.intervention) == place)?;
    Some(refused.why)
}

/// Returns whether a fault starts or ends an outage of a machine or of the network.
const fn is_outage(fault: Fault) -> bool {
    matches!(fault, Fault::Crash(_) | Fault::Recover(_) | Fault::Cut { .. } | Fault::Heal)
}

/// Returns the step, the index and the fault of each start and end of an outage.
fn outages(trace: &Trace) -> impl DoubleEndedIterator<Item = (u32, usize, Fault)> {
    (0..trace.len()).zip(&trace.steps).filter_map(|(number, step)| {
        let place = usize::from(step.intervention?);
        let fault = trace.scenario.interventions[place].fault;
        is_outage(fault).then_some((number, place, fault))
    })
}

/// Returns whether a run is one of a built-in commit protocol or saga.
fn is_commit_or_saga(trace: &Trace) -> bool {
    trace.setup.is_built_in() && trace.scenario.info().family != ProtocolFamily::Transactions
}

/// Returns whether one run is of a built-in commit protocol, and the other of a built-in saga.
fn is_other_family(origin: &Trace, target: &Trace) -> bool {
    let families = [origin, target].map(|trace| trace.scenario.info().family);
    is_commit_or_saga(origin) && is_commit_or_saga(target) && families[0] != families[1]
}

/// Returns whether a translated trigger still names the moment of the intervention in `step`.
fn is_same_moment(origin: &Trace, step: u32, target: &Trace, trigger: &Trigger) -> bool {
    let (from, to) = (&origin.scenario, &target.scenario);
    let Some(place) = origin.steps[step as usize].intervention else { return false };
    let own = &from.interventions[usize::from(place)];
    let is_same_protocol = from.protocol == to.protocol;

    match trigger {
        Trigger::Step(0 | 1) | Trigger::AfterCrash { .. } => true,
        Trigger::Step(cursor) => {
            let is_retimed = from.environment != to.environment || from.seed != to.seed;
            let is_on_time = *cursor > target.len() || target.at(*cursor) == origin.at(step);
            is_same_protocol && from.votes == to.votes && (is_retimed || is_on_time)
        }
        Trigger::Tick(_) => is_same_protocol || own.trigger == *trigger,
        // Protocols retry at different times, and an outage must be equally long in each.
        _ => is_same_protocol || own.fault.nature() != Nature::Repair,
    }
}

/// Returns the time for the intervention in `step`: as long after the last outage that both runs
/// have, or after the one that it repairs, as in `origin`.
fn same_delay(origin: &Trace, step: u32, fault: Fault, target: &Trace) -> Trigger {
    let is_reference = |earlier: &Fault| match (fault, *earlier) {
        (Fault::Recover(id), Fault::Crash(other)) => target.setup.share_host(id, other),
        (Fault::Heal, Fault::Cut { .. }) => true,
        _ => fault.nature() != Nature::Repair,
    };
    let there: Vec<_> = outages(target).collect();
    let mut earlier = outages(origin).rev().filter(|(here, ..)| *here < step);
    let shared = earlier.find_map(|(here, place, _)| {
        let earlier = processes::translated(origin, place, target).ok().filter(is_reference)?;
        let (there, ..) = there.iter().rfind(|(.., other)| *other == earlier)?;
        Some((origin.at(here + 1).0, target.at(there + 1).0))
    });
    let (here, there) = shared.unwrap_or_default();

    // A timed intervention precedes the events of its tick, so one that followed them all needs the
    // next tick.
    let now = origin.at(step + 1);
    let mut rest = origin.steps[step as usize..].iter().take_while(|other| other.at == now);
    let is_last = origin.at(step) == now && rest.all(|other| other.intervention.is_some());
    let tick = there.saturating_add(now.0 - here + u32::from(is_last));

    let last = target.steps.iter().rfind(|step| step.intervention.is_some());
    let earliest = last.map_or(0, |step| step.at.0.saturating_add(1));
    Trigger::Tick(tick.max(earliest).min(MAX_TICK))
}
