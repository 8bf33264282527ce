//! Starts the read-back of a user's store, once everything else has ended.
//!
//! No fault follows, and no timer fires early, so the read-back has no excuse for an abort.

use super::{
    REST, Row, ScheduleStep, Schedules, conditions::EnvironmentStep, processes::Stimulus,
    successors::Found,
};
use crate::{fault::Fault, snapshot::Rival};

impl Schedules {
    pub(super) fn is_reading_back(&self, state: &Row) -> bool {
        self.last_reader.is_some_and(|id| self.node(state, id).rival != Rival::Absent)
    }

    pub(super) fn start_read_back(&mut self, state: &Row, found: Found<'_>) {
        let Some(id) = self.last_reader else { return };
        let is_due = !self.is_reading_back(state)
            && !self.environments.facts(state[REST]).waits
            && self.rest(state).cuts.is_empty()
            && self.setup.ids().all(|id| self.is_up(state, id))
            && self.is_idle(state);
        if is_due {
            let step = ScheduleStep::Fault(Fault::Rival(id));
            self.stimulate(state, step, (id, Stimulus::Rival), EnvironmentStep::EndFaults, found);
        }
    }
}
