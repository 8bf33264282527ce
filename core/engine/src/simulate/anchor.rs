//! Replaces step-number triggers with event triggers ("anchoring"), so that interventions keep
//! their meaning when the participants, votes, timing or protocol change.

use alloc::vec::Vec;
use core::mem::{Discriminant, discriminant};

use coordinator_protocols::{num::bounded, protocol::ProcessId};

use super::Simulation;
use crate::{
    event::Event,
    scenario::{Fault, Intervention, MessageRef, Scenario, Trigger},
    trace::{Fate, Trace, after, counts},
};

/// The maximum number of steps replayed to find anchors, which takes a second or two in a browser.
/// Any remaining interventions keep their step triggers.
pub(super) const MAX_REPLAYED_STEPS: u64 = 2_000_000;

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

/// Returns the cost of replaying a run, in steps of a built-in protocol.
pub(super) fn cost(trace: &Trace) -> u64 {
    u64::from(trace.len()) + trace.design_work() / 4
}

/// Simulates a run without analysing blocking.
pub fn played(scenario: &Scenario) -> Trace {
    let mut simulation = Simulation::new(scenario);
    simulation.trace.end = simulation.play();
    for refused in simulation.interventions.unmet() {
        simulation.trace.refuse(refused);
    }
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

        for trigger in candidates(&self.trace, step, &fault) {
            self.left = self.left.checked_sub(cost(&self.trace))?;
            let mut draft = self.trace.scenario.draft();
            draft.interventions[place] = Intervention { trigger, fault };
            let Ok(scenario) = draft.build() else { continue };

            let again = played(&scenario);
            let Some(new_step) = step_of(&again, place) else { continue };
            let is_same_tick =
                again.steps[new_step as usize].at == self.trace.steps[step as usize].at;
            if is_same_tick && is_equivalent(&self.trace, &again, step + 1) {
                return Some(again);
            }
        }
        None
    }
}

/// Returns the step in which an intervention took effect.
pub fn step_of(trace: &Trace, place: usize) -> Option<u32> {
    let step =
        trace.steps.iter().position(|step| step.intervention.map(usize::from) == Some(place))?;
    Some(bounded(step))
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
pub(super) fn labelled(trace: &Trace, fault: &Fault) -> Fault {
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
        Fault::Drop(message) | Fault::Duplicate(message) | Fault::Delay { message, .. } => {
            // A trigger cannot refer to a duplicate of a message.
            if message.copy == 0 { Some(Trigger::Sent(*message)) } else { None }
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

#[cfg(test)]
mod tests;
