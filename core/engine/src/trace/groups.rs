//! The view of a replicated run in which each group is one process.

use alloc::boxed::Box;

use coordinator_protocols::protocol::{OutcomeStatus, Role};

use super::{MessageView, Trace};
use crate::leadership::Leadership;

impl Trace {
    /// Returns the run as one of its groups, each with the status of its latest established leader.
    /// It has the same steps and message ids, but its scenario replays as this run. A run without
    /// groups is returned unchanged.
    pub fn of_groups(&self) -> &Self {
        self.groups.as_deref().unwrap_or(self)
    }

    /// Returns the leaders of the groups after `cursor` steps.
    pub fn leadership(&self, cursor: u32) -> Leadership {
        let mut leadership = Leadership::new(&self.setup);
        self.events_until(cursor).iter().for_each(|event| leadership.follow(&self.setup, event));
        leadership
    }

    /// Computes [`Self::of_groups`] for a finished run.
    pub(crate) fn add_groups(&mut self) {
        if !self.setup.is_replicated() {
            return;
        }

        let setup = &self.setup;
        let mut initial = self.initial.clone();
        for id in setup.with_role(Role::Replica) {
            initial.processes[id.index()].status.outcome_status = OutcomeStatus::NotInvolved;
        }
        let mut groups = Self::new(self.scenario.clone(), setup.of_groups(), initial);

        let mut leadership = Leadership::new(setup);
        for (number, step) in (0..).zip(&self.steps) {
            groups.open_step(step.at, step.intervention);
            for event in self.events_of(number) {
                leadership.observe(setup, event, &mut |event| groups.events.push(event));
            }
            groups.store_keyframe_if_due();
        }

        let between_groups = |message: &MessageView| MessageView {
            from: setup.group_of(message.from),
            to: setup.group_of(message.to),
            local: setup.are_peers(message.from, message.to),
            ..message.clone()
        };
        groups.messages = self.messages.iter().map(between_groups).collect();
        groups.blocked.clone_from(&self.blocked);
        (groups.blocked_until, groups.end) = (self.blocked_until, self.end);
        self.groups = Some(Box::new(groups));
    }
}
