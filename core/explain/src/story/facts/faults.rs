//! Finds the interventions that took effect in a run, and their direct effects.

use alloc::vec::Vec;

use coordinator_engine::{
    event::{Event, Loss},
    fault::Nature,
    scenario::{Fault, Intervention, MessageRef, Trigger},
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet},
};

use super::events::crashed;
use crate::story::words::by_machine;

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
    let all = Taken::all(trace).map(|taken| taken.intervention(trace).fault);
    all.filter(|fault| fault.nature() == Nature::Fault).count()
}

/// Returns the intervention that caused a step, unless it only chose the order of events.
pub(crate) fn fault(trace: &Trace, step: u32) -> Option<Fault> {
    let place = trace.steps[step as usize].intervention?;
    let fault = trace.scenario.interventions[usize::from(place)].fault;
    let is_visible = matches!(fault, Fault::Delay { .. } | Fault::Fire { .. });
    (is_visible || fault.nature() != Nature::Order).then_some(fault)
}

pub(crate) fn is_repair(trace: &Trace, step: u32) -> bool {
    fault(trace, step).is_some_and(|fault| fault.nature() == Nature::Repair)
}

/// Returns the steps of the faults, without the repairs. A timeout that was due is only order.
pub(crate) fn fault_steps(trace: &Trace) -> impl DoubleEndedIterator<Item = u32> {
    let steps = (0..trace.len()).filter(|step| !trace.steps[*step as usize].is_idle_timeout);
    steps.filter(|step| fault(trace, *step).is_some() && !is_repair(trace, *step))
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
    trace.messages.iter().filter(move |message| {
        let crosses = |event: &Event| {
            matches!(event, Event::Cut { from, to } if from.contains(message.from) && to.contains(message.to))
        };
        matches!(message.fate, Fate::Lost(at, Loss::Cut) if (step..end).contains(&at))
            && trace.events_of(step).iter().any(crosses)
            && is_cut_off(trace, message)
    })
}

/// Returns whether a step makes a partition that stops no message.
pub(crate) fn is_idle_cut(trace: &Trace, step: u32) -> bool {
    matches!(fault(trace, step), Some(Fault::Cut { .. })) && stopped(trace, step).next().is_none()
}

/// Returns whether a partition kept a message from a process that was running.
pub(crate) fn is_cut_off(trace: &Trace, message: &MessageView) -> bool {
    let Fate::Lost(at, Loss::Cut) = message.fate else { return false };
    let mut own =
        trace.events_until(at).iter().rev().filter(|event| event.process() == Some(message.to));
    !matches!(own.find(|event| !matches!(event, Event::Fault { .. })), Some(Event::Crashed { .. }))
}

/// Returns the repairs that a run still lacks at its end, with one restart for each machine.
pub(crate) fn open_repairs(trace: &Trace) -> Vec<Fault> {
    let down = by_machine(&trace.setup, left_down(trace));
    let mut repairs: Vec<_> = down.into_iter().map(Fault::Recover).collect();
    if !trace.snapshot(trace.len()).cuts.is_empty() {
        repairs.push(Fault::Heal);
    }
    repairs
}

/// Returns the processes that a repair unblocked, the ticks for which all of them had been blocked,
/// and the step of the repair. If that happens several times, it is the last one.
pub(crate) fn unblocked(trace: &Trace) -> Option<(ProcessSet, u32, u32)> {
    let [.., (start, who), (end, after)] = trace.blocked[..] else { return None };
    if !after.is_empty() || who.is_empty() || trace.at(end) <= trace.at(start) {
        return None;
    }

    let (start, _) = trace.blocked[last_block(trace)];
    Some((who, trace.at(end).0.saturating_sub(trace.at(start).0), end.checked_sub(1)?))
}

/// Returns whether the repair of a step frees processes from their doubt promptly: within a timeout,
/// and within a quarter of the ticks for which they were `blocked`.
pub(crate) fn ends_doubt(trace: &Trace, who: ProcessSet, repair: u32, blocked: u32) -> bool {
    let grace = (blocked / 4).min(trace.scenario.environment.timeout_ticks.into());
    let deadline = trace.at(repair + 1).0.saturating_add(grace);
    let later = trace.snapshot(bounded(trace.steps.partition_point(|step| step.at.0 <= deadline)));
    who.into_iter().map(|id| &later.processes[id.index()]).all(|it| it.up && !it.in_doubt())
}

/// Returns the index in [`Trace::blocked`] at which the wait of [`unblocked`] begins. A repair that
/// another fault follows in the same tick does not interrupt the wait.
pub(crate) fn last_block(trace: &Trace) -> usize {
    let mut index = trace.blocked.len().saturating_sub(2);
    while let Some([.., (_, earlier), (repair, _), (fault, who)]) = trace.blocked.get(..=index)
        && earlier == who
        && trace.at(*repair) == trace.at(*fault)
    {
        index -= 2;
    }
    index
}

/// Returns the step of the crash whose restart ended the wait that [`unblocked`] returns.
pub(crate) fn blocking_crash(trace: &Trace) -> Option<u32> {
    let (.., repair) = unblocked(trace)?;
    let Fault::Recover(id) = fault(trace, repair)? else { return None };
    last_crash(trace, id, repair)
}

/// Returns the last step before `end` in which a process crashed.
pub(crate) fn last_crash(trace: &Trace, id: ProcessId, end: u32) -> Option<u32> {
    (0..end).rfind(|step| crashed(trace.events_of(*step)).contains(id))
}
