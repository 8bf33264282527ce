//! The runs in which nothing fails, which are the only ones that can violate non-triviality.
//!
//! A duplicated message is not a failure, so these runs may have any number of duplicates. Instead
//! of counting copies, the model remembers each message that has arrived, and lets it arrive again
//! at any time. Such a copy does not keep the system from being idle. This covers every real run,
//! and a few more: a copy may arrive after an idle moment.

use alloc::vec::Vec;

use super::{
    NETWORK, REST, Row, ScheduleStep, Schedules, conditions::EnvironmentStep, successors::Found,
};
use crate::{explore::replay::Planned, fault::Fault};

impl Schedules {
    /// Calls `found` with the successors of a state in which nothing has failed. Any other state
    /// has none.
    pub(super) fn calm_steps(&mut self, state: &Row, found: Found<'_>) {
        if self.environments.monitor(state[REST]).may_give_up() {
            return;
        }

        let remember: Found<'_> = &mut |model, step, after| {
            if let ScheduleStep::Deliver(envelope) = step
                && let (from, to) = model.transitions.ends(envelope)
                && !model.setup.share_host(from, to)
            {
                model.turn(after, EnvironmentStep::Remember(envelope));
            }
            found(model, step, after);
        };
        self.steps(state, remember);
        for envelope in self.rest(state).delivered.clone() {
            if !self.networks.value(state[NETWORK]).contains(&envelope) {
                self.deliver(state, envelope, None, remember);
            }
        }
    }

    /// If a step delivers a message that is not in flight, duplicates the message before its
    /// previous delivery.
    pub(super) fn supply_copy(
        &self,
        before: &Row,
        step: ScheduleStep,
        plan: &mut Vec<Planned<u32>>,
    ) {
        if let ScheduleStep::Deliver(envelope) = step
            && !self.networks.value(before[NETWORK]).contains(&envelope)
            && let Some(place) =
                plan.iter().rposition(|it| matches!(it, Planned::Step(it) if *it == step))
        {
            plan.insert(place, Planned::Step(ScheduleStep::Fault(Fault::Duplicate(envelope))));
        }
    }
}
