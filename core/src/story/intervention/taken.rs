//! Lists the interventions that took effect in a run, and prepares them for a replay.

use alloc::vec::Vec;

use crate::{
    scenario::{Intervention, MessageRef, Trigger},
    trace::Trace,
};

/// An intervention that took effect.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::story) struct Taken {
    /// The index of the intervention in the scenario.
    pub(in crate::story) index: u16,
    /// The step in which the intervention took effect.
    pub(in crate::story) step: u32,
}

impl Taken {
    /// Returns the interventions that took effect, in the order of their steps.
    pub(in crate::story) fn all(trace: &Trace) -> impl Iterator<Item = Self> {
        let steps = (0..).zip(&trace.steps);
        steps.filter_map(|(step, view)| Some(Self { index: view.intervention?, step }))
    }

    /// Returns the interventions that took effect, in the order in which the scenario lists them.
    pub(in crate::story) fn in_scenario_order(trace: &Trace) -> Vec<Self> {
        let mut all: Vec<Self> = Self::all(trace).collect();
        all.sort_unstable();
        all
    }

    /// Returns the intervention as the scenario of the run states it.
    pub(in crate::story) fn intervention(self, trace: &Trace) -> &Intervention {
        &trace.scenario.interventions[usize::from(self.index)]
    }
}

/// Identifies the messages of an intervention by name. Their positions change if a replay sends
/// other messages.
pub(in crate::story) fn by_name(trace: &Trace, intervention: &Intervention) -> Intervention {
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
