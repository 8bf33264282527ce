//! The schedules that an exhaustive search of replicated groups leaves out.
//!
//! An election between three live replicas has about ten messages in flight, and their orders
//! multiply with those of the other group. No search of all of them finishes. Random runs have none
//! of these restrictions, and the bounds of a result state them:
//!
//! - Under synchronous timing, a restart or a heal occurs only while no message is in flight, as a
//!   [timeout](super::timing) does.
//! - After a repair, under asynchronous timing, and with several participants, the groups take turns.
//!   The messages within a group arrive before any other message, in every order.
//! - A search for [one early election](crate::explore::Query::elects_early) lets only the timers of
//!   probes follow the first timeout.

use coordinator_protocols::{
    protocol::{ProcessId, TimerKind},
    two_phase::replicated::Wait,
};

use super::{Row, Schedules, timing::TimerRule};

impl Schedules {
    /// Returns whether a restart or a heal may occur now.
    pub(super) fn may_repair(&self, state: &Row) -> bool {
        !self.takes_turns || self.timer_rule != TimerRule::Idle || self.is_idle(state)
    }

    /// Returns the group whose own messages must arrive before all others, if any.
    pub(super) fn group_in_turn(&self, state: &Row, flights: &[u32]) -> Option<ProcessId> {
        if !self.takes_turns {
            return None;
        }

        let (left, budget) = (&self.rest(state).left, &self.query.budget);
        let is_repaired = left.recoveries < budget.recoveries || left.heals < budget.heals;
        let groups = flights.iter().filter_map(|envelope| self.group_around(*envelope));
        (is_repaired || self.query.always_takes_turns()).then(|| groups.min()).flatten()
    }

    /// Returns the group that has both the sender and the receiver of a message.
    pub(super) fn group_around(&self, envelope: u32) -> Option<ProcessId> {
        let (from, to) = self.transitions.ends(envelope);
        self.setup.are_peers(from, to).then(|| self.setup.group_of(to))
    }

    /// Returns whether a timeout would be no part of the one early election that the query asks for.
    pub(super) fn is_beside_election(&self, state: &Row, kind: u8) -> bool {
        self.query.elects_early
            && self.rest(state).left.timeouts < self.query.budget.timeouts
            && kind != Wait::Probe.place()
    }
}
