//! Finds the timeouts that a scenario forces, and the processes that they await.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{Erased, ProcessId, ProcessSet};

use crate::{
    event::Event,
    fault::Fault,
    trace::Trace,
    world::{Action, World},
};

/// A timeout whose moment the scenario chooses.
pub struct ForcedTimeout {
    /// The step at which the timer fires.
    pub step: u32,
    /// The process that owns the timer.
    pub process: ProcessId,
    /// The other processes that the timer awaits.
    pub awaited: ProcessSet,
}

/// Returns the forced timeouts of a run, in order.
pub fn forced_timeouts(trace: &Trace) -> Vec<ForcedTimeout> {
    let mut all = Vec::new();
    let is_forced = |step: &u32| {
        trace.steps[*step as usize].intervention.is_some()
            && matches!(action(trace.events_of(*step)), Some(Action::Fire(..)))
    };
    let Some(last) = (0..trace.len()).rfind(is_forced) else { return all };

    // A trace does not record which processes a timer awaits, so the processes are replayed.
    let (setup, mut world) = (&trace.setup, World::<Erased>::new(&trace.setup));
    for step in 0..=last {
        let Some(action) = action(trace.events_of(step)) else { continue };
        if let Action::Fire(process, kind) = action
            && is_forced(&step)
            && !trace.scenario.info().is_interrupt(kind)
            && let Some(running) = &world.node(process).running
        {
            let awaited = running.awaits(setup, process, kind).without(ProcessSet::one(process));
            all.push(ForcedTimeout { step, process, awaited });
        }
        if world.apply(setup, &action, &mut ()).is_err() {
            break;
        }
    }

    all
}

/// Returns the action that causes the events of a step, unless no process can notice it.
fn action(events: &[Event]) -> Option<Action> {
    // An uncertain write reports its record before the fault.
    let fault = events.iter().find(|event| matches!(event, Event::Fault { .. }));
    fault.into_iter().chain(events).find_map(|event| {
        Some(match *event {
            Event::Began => Action::Begin,
            Event::Sent { from: process, .. }
            | Event::Wrote { process, .. }
            | Event::WorkBegan { process, .. } => Action::Advance(process),
            Event::Received { message, .. } => Action::Deliver(message),
            Event::WorkEnded { process, work, outcome } => Action::Finish(process, work, outcome),
            Event::TimedOut { process, timer } => Action::Fire(process, timer.kind),
            Event::Duplicated { message, .. } => Action::Fault(Fault::Duplicate(message)),
            Event::Crashed { process, .. } => Action::Fault(Fault::Crash(process)),
            Event::Recovered { process } => Action::Fault(Fault::Recover(process)),
            Event::Fault { fault, .. } => Action::Fault(fault),
            _ => return None,
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{scenario::LIBRARY, simulate::simulate};

    #[test]
    fn the_actions_of_a_trace_lead_to_its_final_states() {
        for entry in LIBRARY {
            let trace = simulate(&entry.scenario());
            let mut world = World::<Erased>::new(&trace.setup);
            for action in (0..trace.len()).filter_map(|step| action(trace.events_of(step))) {
                assert_eq!(
                    world.apply(&trace.setup, &action, &mut alloc::vec![]),
                    Ok(()),
                    "{}",
                    entry.id
                );
            }
            let (replayed, end) = (world.snapshot(), trace.snapshot(trace.len()));
            for id in trace.setup.ids().filter(|id| end.status(*id).is_some()) {
                assert_eq!(replayed.status(id), end.status(id), "{}", entry.id);
            }
        }
    }
}
