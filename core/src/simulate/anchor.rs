//! Replaces step-number triggers with event triggers ("anchoring"), so that interventions keep
//! their meaning when the participants, votes, timing or protocol change.

use alloc::{vec, vec::Vec};
use core::mem::{Discriminant, discriminant};

use super::{
    Simulation,
    other_family::leaders_fault,
    other_rules::{after_vote_elsewhere, trigger_instead},
};
use crate::{
    event::Event,
    num::bounded,
    protocol::ProcessId,
    scenario::{
        Draft, Fault, Intervention, LeftOut, MessageRef, Named, NoPlace, Scenario, Trigger,
    },
    trace::{Fate, MessageView, Step, Trace, after, counts},
};

/// The maximum number of steps replayed to find anchors, which takes a second or two in a browser.
/// Any remaining interventions keep their step triggers.
const MAX_REPLAYED_STEPS: u64 = 2_000_000;

/// An edited scenario, and the interventions that no longer apply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edited {
    /// The edited draft.
    pub draft: Draft,
    /// The interventions that were left out.
    pub left_out: Vec<LeftOut>,
}

/// Returns the scenario with each step trigger anchored to the preceding event, and messages
/// identified by label. A step trigger is kept if no event is equivalent. Anchoring preserves the
/// effect and time of each fault and the end of the run; only the order within a tick may change.
pub fn anchored(scenario: &Scenario) -> Scenario {
    let places: Vec<usize> = (0..scenario.interventions.len()).collect();
    Anchoring::new(scenario).anchor(&places)
}

/// Like [`anchored`], but converts only the intervention at index `place`.
pub fn anchored_at(scenario: &Scenario, place: usize) -> Scenario {
    Anchoring::new(scenario).anchor(&[place])
}

/// Edits a scenario while preserving the meaning of its interventions. They are anchored to events,
/// processes are matched by name or role, and renamed messages are matched by phase. `change`
/// should edit the settings, but not the interventions.
///
/// Between a commit protocol and an orchestrated saga, the crash, restart or isolation of the
/// coordinator becomes that of the orchestrator, and the reverse.
#[must_use]
pub fn edited(scenario: &Scenario, change: impl FnOnce(&mut Draft)) -> Edited {
    edited_with(scenario, Matching::AcrossFamilies, change)
}

/// The way in which the processes of two scenarios are matched.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Matching {
    /// By name or role. The runs of a comparison's link depend on this.
    Exact,
    /// A coordinator also matches an orchestrator.
    AcrossFamilies,
}

/// Like [`edited`], with a choice of how processes are matched.
pub(crate) fn edited_with(
    scenario: &Scenario,
    matching: Matching,
    change: impl FnOnce(&mut Draft),
) -> Edited {
    let anchored = anchored(scenario);
    let mut draft = anchored.draft();
    change(&mut draft);

    let same = Draft { interventions: scenario.interventions.clone(), ..draft.clone() };
    if same == **scenario {
        return Edited { draft: anchored.draft(), left_out: vec![] };
    }
    carried(&anchored, draft, matching)
}

/// Copies the applicable interventions to `draft`. This is separate from the generic [`edited`], so
/// that it is compiled once instead of once per caller.
fn carried(scenario: &Scenario, mut draft: Draft, matching: Matching) -> Edited {
    let participants = draft.votes.len();
    let slow = &mut draft.environment.slow;
    *slow = slow.filter(|slow| usize::from(slow.participant) <= participants);

    // Notes that the edit itself supplied already refer to the new scenario, so only unchanged
    // notes are converted.
    let notes = (draft.notes == scenario.notes).then(|| core::mem::take(&mut draft.notes));
    let Ok(calm) = (Draft { interventions: vec![], ..draft.clone() }).build() else {
        // The draft is invalid. The caller gets the error when it builds the draft.
        let interventions = scenario.interventions.clone();
        let notes = notes.unwrap_or(draft.notes);
        return Edited { draft: Draft { interventions, notes, ..draft }, left_out: vec![] };
    };

    let before = played(scenario);
    let mut after = played(&calm);
    let mut places: Vec<usize> = (0..scenario.interventions.len()).collect();
    places.sort_by_key(|place| step_of(&before, *place).unwrap_or(u32::MAX));

    let mut carried = vec![None; places.len()];
    let mut left_out = Vec::new();
    let mut left = MAX_REPLAYED_STEPS;
    for place in places {
        let of_leader = match matching {
            Matching::Exact => None,
            Matching::AcrossFamilies => leaders_fault(&before, &after, place),
        };
        match of_leader.map_or_else(|| moved(&before, &after, place, &calm, &mut left), Ok) {
            Ok(there) => carried[place] = Some(there),
            Err(why) => {
                let intervention = scenario.interventions[place].clone();
                left_out.push((place, LeftOut { intervention, why }));
            }
        }

        // Simulate again, because this fault changes later messages: a lost vote turns the decision
        // into ABORT.
        let interventions = carried.iter().flatten().cloned().collect();
        let so_far = Draft { interventions, ..calm.draft() }.build();
        if let (Ok(so_far), Some(fewer)) = (so_far, left.checked_sub(cost(&after))) {
            after = played(&so_far);
            left = fewer;
        }
    }

    left_out.sort_by_key(|(place, _)| *place);
    let interventions = carried.into_iter().flatten().collect();
    let left_out = left_out.into_iter().map(|(_, omitted)| omitted).collect();

    if let Some(mut notes) = notes {
        for note in &mut notes.list {
            note.trigger = carried_trigger(&note.trigger, &calm, (&before, &after));
        }
        draft.notes = notes;
    }

    Edited { draft: Draft { interventions, ..draft }, left_out }
}

/// Converts an intervention to an edited scenario, or explains why it does not apply.
fn moved(
    before: &Trace,
    after: &Trace,
    place: usize,
    calm: &Draft,
    left: &mut u64,
) -> Result<Intervention, NoPlace> {
    let scenario = &before.scenario;
    let intervention = &scenario.interventions[place];
    let name = |original: &_, carried, named| {
        counterpart(before, after, *original, carried, named).unwrap_or(carried)
    };

    let there = scenario.carry(intervention, calm, &name).or_else(|why| {
        // The fault may still apply if only the process named by its trigger is missing.
        let alone = Intervention { trigger: Trigger::Step(0), fault: intervention.fault };
        let there = scenario.carry(&alone, calm, &name).map_err(|_| why.clone())?;
        let process = there.fault.process().copied();
        let trigger = after_vote_elsewhere((before, after), place, process).ok_or(why)?;
        Ok(Intervention { trigger, ..there })
    })?;

    let trigger = trigger_instead(before, after, place, &there, left);
    Ok(Intervention { trigger: trigger.unwrap_or(there.trigger), fault: there.fault })
}

/// Converts a note's trigger to an edited scenario: the same event, or the same step if the event's
/// process no longer exists.
fn carried_trigger(trigger: &Trigger, calm: &Draft, (before, after): (&Trace, &Trace)) -> Trigger {
    let name = |original: &_, carried, named| {
        counterpart(before, after, *original, carried, named).unwrap_or(carried)
    };

    // `Heal` is a placeholder: it names no process or message, so it always converts.
    let alone = Intervention { trigger: trigger.clone(), fault: Fault::Heal };
    match before.scenario.carry(&alone, calm, &name) {
        Ok(carried) => carried.trigger,
        Err(_) => Trigger::Step(before.cursor_of(trigger).unwrap_or(0)),
    }
}

/// Returns the cost of replaying a run, in steps of a built-in protocol.
pub(super) fn cost(trace: &Trace) -> u64 {
    u64::from(trace.len()) + trace.design_work() / 4
}

/// Simulates a run without analysing blocking.
pub(super) fn played(scenario: &Scenario) -> Trace {
    let mut simulation = Simulation::new(scenario);
    simulation.trace.end = simulation.play();
    simulation.interventions.unmet().for_each(|refused| simulation.trace.refuse(refused));
    simulation.trace
}

/// A run whose interventions are anchored one by one.
struct Anchoring {
    trace: Trace,
    /// The remaining replay budget, in steps.
    left: u64,
}

impl Anchoring {
    fn new(scenario: &Scenario) -> Self {
        Self { trace: played(scenario), left: MAX_REPLAYED_STEPS }
    }

    fn anchor(mut self, places: &[usize]) -> Scenario {
        for place in places {
            let intervention = self.trace.scenario.interventions.get(*place);
            if let Some(Intervention { trigger: Trigger::Step(_), .. }) = intervention
                && let Some(better) = self.anchored_at(*place)
            {
                self.trace = better;
            }
        }
        self.trace.scenario
    }

    /// Returns the run with an intervention anchored to an equivalent event, if there is one.
    fn anchored_at(&mut self, place: usize) -> Option<Trace> {
        let step = step_of(&self.trace, place)?;
        let fault = labelled(&self.trace, &self.trace.scenario.interventions[place].fault);
        let candidates: Vec<Trigger> = candidates(&self.trace, step, &fault).collect();

        candidates.into_iter().find_map(|trigger| {
            self.left = self.left.checked_sub(cost(&self.trace))?;
            let mut draft = self.trace.scenario.draft();
            draft.interventions[place] = Intervention { trigger, fault };
            let again = played(&draft.build().ok()?);

            let at = |trace: &Trace, step: u32| trace.steps[step as usize].at;
            let is_same_tick = at(&again, step_of(&again, place)?) == at(&self.trace, step);
            (is_same_tick && is_equivalent(&self.trace, &again, step + 1)).then_some(again)
        })
    }
}

/// Returns the step in which an intervention took effect.
pub(super) fn step_of(trace: &Trace, place: usize) -> Option<u32> {
    let is_at = |step: &Step| step.intervention.map(usize::from) == Some(place);
    trace.steps.iter().position(is_at).map(bounded)
}

/// Returns whether two runs end alike, give each message the same fate, and agree at `cursor`.
fn is_equivalent(one: &Trace, other: &Trace, cursor: u32) -> bool {
    (one.len(), &one.refused, one.end) == (other.len(), &other.refused, other.end)
        && fates(one).eq(fates(other))
        && one.snapshot(cursor) == other.snapshot(cursor)
        && one.snapshot(u32::MAX) == other.snapshot(u32::MAX)
}

/// Returns the fate of each message, ignoring timing.
fn fates(trace: &Trace) -> impl Iterator<Item = (ProcessId, ProcessId, Discriminant<Fate>)> {
    trace.messages.iter().map(|message| (message.from, message.to, discriminant(&message.fate)))
}

/// Returns the fault with its message identified by label.
fn labelled(trace: &Trace, fault: &Fault) -> Fault {
    let named = |message: &MessageRef| match trace.message(*message) {
        Some(id) => Ok::<_, core::convert::Infallible>(trace.labelled(id)),
        None => Ok(*message),
    };
    let Ok(fault) = fault.try_map_message(named);
    fault
}

/// Returns the event that a fault is about: the sending of the message that is dropped, the write
/// that fails.
pub(super) fn own_event(trace: &Trace, step: u32, fault: &Fault) -> Option<Trigger> {
    match fault {
        // A trigger cannot refer to a duplicate of a message.
        Fault::Drop(message) | Fault::Duplicate(message) | Fault::Delay { message, .. } => {
            (message.copy == 0).then_some(Trigger::Sent(*message))
        }
        Fault::FailWrite(process) | Fault::UncertainWrite(process) => {
            let trigger = |nth| Trigger::BeforeWrite { process: *process, nth };
            let written = trace.events_until(step).iter();
            let written = written.filter(|event| counts(&trigger(1), trace, event)).count();
            Some(trigger(u16::try_from(written).ok()?.checked_add(1)?))
        }
        Fault::Deliver(_)
        | Fault::Crash(_)
        | Fault::Recover(_)
        | Fault::Fire { .. }
        | Fault::Cut { .. }
        | Fault::Heal
        | Fault::Rival(_)
        | Fault::Flush(_)
        | Fault::Fail { .. }
        | Fault::Advance(_)
        | Fault::Finish(_)
        | Fault::LoseLog(_)
        | Fault::SetBackLog { .. } => None,
    }
}

/// Returns candidate triggers at the tick of a step, simplest first: the fault's own event, the
/// latest event at or message to its process, and the latest event overall.
fn candidates(trace: &Trace, step: u32, fault: &Fault) -> impl Iterator<Item = Trigger> {
    let at = trace.at(step + 1);
    let earlier = trace.steps[..step as usize].iter().rev().take_while(|other| other.at == at);
    let at_this_tick: u32 = bounded(earlier.clone().count());

    // A fault whose event precedes other interventions at the same tick is applied after them, so
    // the latest event may be in the step before those interventions.
    let injected = earlier.take_while(|other| other.intervention.is_some()).count();
    let latest = at_this_tick.min(bounded::<u32>(injected).saturating_add(1));

    let first_of = |steps: u32| trace.events_until(step - steps).len();
    let tick_start = first_of(at_this_tick);
    let latest_start = first_of(latest);
    let end = first_of(0);

    let process = fault.process().copied();
    let is_concerned =
        |place: &usize| process.is_some_and(|id| concerns(&trace.events[*place], id));
    let at_process =
        (tick_start..end).rev().filter(is_concerned).find_map(|place| after(trace, place));
    let overall = (latest_start..end).rev().find_map(|place| after(trace, place));
    [own_event(trace, step, fault), at_process, overall].into_iter().flatten()
}

/// Returns whether an event occurs at a process or sends a message to it.
fn concerns(event: &Event, process: ProcessId) -> bool {
    let is_sent_there = matches!(event, Event::Sent { to, .. } if *to == process);
    event.process() == Some(process) || is_sent_there
}

/// Finds the message with the same phase, number, sender and receiver in another run. A trigger
/// only marks a time, so it may fall back on the sender's first receiver in that phase. Returns
/// `None` if there is no match, or if the message exists under its original name.
fn counterpart(
    before: &Trace,
    after: &Trace,
    original: MessageRef,
    carried: MessageRef,
    named: Named,
) -> Option<MessageRef> {
    original.label?;
    if after.message(MessageRef { copy: 0, ..carried }).is_some() {
        return None;
    }

    let id = before.message(MessageRef { copy: 0, ..original })?;
    let message = &before.messages[id.index()];
    let alike = |other: &&MessageView, from, to| {
        (other.from, other.to, other.copy, other.phase) == (from, to, 0, message.phase)
    };
    let number = before.messages[..id.index()]
        .iter()
        .filter(|other| alike(other, message.from, message.to))
        .count();

    let there =
        |to| after.messages.iter().filter(move |other| alike(other, carried.from, to)).nth(number);
    let found = there(carried.to).or_else(|| {
        let mut sent = after.messages.iter();
        let first =
            sent.find(|other| named == Named::ByTrigger && alike(other, carried.from, other.to));
        first.and_then(|first| there(first.to))
    });

    let found = after.message(found?.named())?;
    Some(MessageRef { copy: original.copy, ..after.labelled(found) })
}

#[cfg(test)]
mod tests;
