//! Lets a crash interrupt a broadcast that serves its receivers in another order.
//!
//! The network may reorder a complete broadcast anyway, so the order matters only through the
//! receivers that a crash leaves out. A process always sends in the same order. Another order is
//! therefore replayed by sending up to the last informed receiver, and dropping the other messages.
//! Such a run looks as if it had more faults, so a search first tries without these crashes.

use coordinator_protocols::protocol::ProcessId;

use super::{
    NETWORK, Row, SERVED, Schedules, Stimulus, conditions::EnvironmentStep, node,
    successors::Found, symmetry::is_interchangeable,
};
use crate::explore::{Grain, Query, SearchSettings};

/// The most receivers whose subsets are enumerated.
const MAX_RECEIVERS: usize = 16;

impl Schedules {
    /// Enumerates the crashes of a process that skips its next receiver, and serves some later ones.
    /// Those that serve the next receiver follow from the state after that message.
    pub(super) fn crash_out_of_order(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        if !(self.target.is_condition() || self.query.tries_every_order)
            || self.query.grain == Grain::Step
            || self.rest(state).left.crashes == 0
        {
            return;
        }

        let receivers = self.transitions.processes.borrow().broadcast(node(state, id));
        if !self.recipe.has_every_order {
            self.has_omitted_orders |= receivers.len() > 1 && !self.is_symmetric(&receivers);
            return;
        }
        if receivers.len() > MAX_RECEIVERS {
            self.is_truncated = true;
            return;
        }

        // A message to the sender's own machine cannot be dropped.
        let is_local = |(_, to): &(u32, &ProcessId)| self.setup.share_host(id, **to);
        let local: u32 = (0..).zip(&receivers).filter(is_local).map(|(place, _)| 1 << place).sum();

        for served in (2..1_u32 << receivers.len()).step_by(2) {
            let sent = (2 << served.ilog2()) - 1;
            if sent & !served & local == 0 {
                let after = self.after_serving(*state, id, served);
                self.crash(&after, id, found);
            }
        }
    }

    /// Returns whether another order of these receivers provably breaks no further guarantee.
    ///
    /// One crash interrupts at most one broadcast. If its receivers are interchangeable, renaming
    /// them makes those that it served the first ones. The search covers the renamed run, unless
    /// that has other votes, and a guarantee names no process. Two crashes may need two renamings.
    fn is_symmetric(&self, receivers: &[ProcessId]) -> bool {
        let Query { scenario, settings: SearchSettings { budget, .. }, .. } = &self.query;
        let is_alike = |id: &ProcessId| {
            self.setup.workers().contains(*id)
                && (budget.all_votes || self.outcomes.are_alike(*id, receivers[0]))
        };
        !self.target.is_condition()
            && budget.crashes == 1
            && receivers.iter().all(is_alike)
            && is_interchangeable(scenario, &self.setup)
    }

    /// Returns the state after a broadcast has reached the receivers whose bits are set.
    fn after_serving(&mut self, mut state: Row, id: ProcessId, served: u32) -> Row {
        for place in 0..=served.ilog2() {
            let network = state[NETWORK];
            self.react(&mut state, id, Stimulus::Advance, EnvironmentStep::None);
            if served >> place & 1 == 0 {
                state[NETWORK] = network;
            }
        }
        state[SERVED] = served;
        state
    }
}
