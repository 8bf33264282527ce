//! Finds the interventions that took effect in a run, and their direct effects.

use alloc::vec::Vec;

use crate::{
    event::{Event, Loss},
    fault::Nature,
    protocol::ProcessSet,
    scenario::{Fault, Intervention, MessageRef, Trigger},
    trace::{Fate, MessageView, Trace},
};

/// An intervention that took effect.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Taken {
    /// The index of the intervention in the scenario.
    pub(crate) index: u16,
    /// The step in which the intervention took effect.
    pub(crate) step: u32,
}

impl Taken {
    /// Returns the interventions that took effect, in the order of their steps.
    pub(crate) fn all(trace: &Trace) -> impl Iterator<Item = Self> {
        let steps = (0..).zip(&trace.steps);
        steps.filter_map(|(step, view)| Some(Self { index: view.intervention?, step }))
    }

    /// Returns the interventions that took effect, in the order in which the scenario lists them.
    pub(crate) fn in_scenario_order(trace: &Trace) -> Vec<Self> {
        let mut all: Vec<Self> = Self::all(trace).collect();
        all.sort_unstable();
        all
    }

    /// Returns the intervention as the scenario of the run states it.
    pub(crate) fn intervention(self, trace: &Trace) -> &Intervention {
        &trace.scenario.interventions[usize::from(self.index)]
    }
}

/// Identifies the messages of an intervention by name. Their positions change if a replay sends
/// other messages.
pub(crate) fn by_name(trace: &Trace, intervention: &Intervention) -> Intervention {
    let named =
        |message: MessageRef| trace.message(message).map_or(message, |id| trace.labelled(id));

    let Intervention { mut trigger, mut fault } = intervention.clone();
    if let Trigger::Sent(message) | Trigger::Received(message) = &mut trigger {
        *message = named(*message);
    }
    if let Some(message) = fault.message_mut() {
        *message = named(*message);
    }
    Intervention { trigger, fault }
}

/// Counts the faults that happen in a run.
pub(crate) fn faults(trace: &Trace) -> usize {
    (0..trace.len())
        .filter_map(|step| fault(trace, step))
        .filter(|fault| fault.nature() == Nature::Fault)
        .count()
}

/// Returns the intervention that caused a step, unless it only chose the order of events.
pub(crate) fn fault(trace: &Trace, step: u32) -> Option<Fault> {
    let place = trace.steps[step as usize].intervention?;
    let fault = trace.scenario.interventions[usize::from(place)].fault;
    let is_visible = matches!(fault, Fault::Delay { .. } | Fault::Fire { .. });
    (is_visible || fault.kind().info().nature != Nature::Order).then_some(fault)
}

pub(crate) fn is_repair(trace: &Trace, step: u32) -> bool {
    fault(trace, step).is_some_and(|fault| fault.kind().info().nature == Nature::Repair)
}

/// Returns the steps of the faults, without the repairs.
pub(crate) fn fault_steps(trace: &Trace) -> impl DoubleEndedIterator<Item = u32> {
    (0..trace.len()).filter(|step| fault(trace, *step).is_some() && !is_repair(trace, *step))
}

/// Returns the processes that are down at the end of a run.
pub(crate) fn left_down(trace: &Trace) -> ProcessSet {
    let last = trace.snapshot(trace.len());
    trace.setup.ids().filter(|id| !last.processes[id.index()].up).collect()
}

/// Returns the messages that the partition of a step kept from a running process.
pub(crate) fn stopped(trace: &Trace, step: u32) -> impl Iterator<Item = &MessageView> {
    let is_heal = |at: &u32| trace.events_of(*at).contains(&Event::Healed);
    let end = (step..trace.len()).find(is_heal).unwrap_or(u32::MAX);
    trace.messages.iter().filter(move |it| {
        let crosses = |event: &Event| {
            matches!(event, Event::Cut { from, to } if from.contains(it.from) && to.contains(it.to))
        };
        matches!(it.fate, Fate::Lost(at, Loss::Cut) if (step..end).contains(&at))
            && trace.events_of(step).iter().any(crosses)
            && is_cut_off(trace, it)
    })
}

/// Returns whether a step makes a partition that stops no message.
pub(crate) fn is_idle_cut(trace: &Trace, step: u32) -> bool {
    matches!(fault(trace, step), Some(Fault::Cut { .. })) && stopped(trace, step).next().is_none()
}

/// Returns whether a partition kept a message from a process that was running.
pub(crate) fn is_cut_off(trace: &Trace, message: &MessageView) -> bool {
    let Fate::Lost(at, Loss::Cut) = message.fate else { return false };
    let mut own = trace.events_until(at).iter().rev().filter(|it| it.process() == Some(message.to));
    !matches!(own.find(|it| !matches!(it, Event::Fault { .. })), Some(Event::Crashed { .. }))
}
