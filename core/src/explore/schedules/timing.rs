//! Decides when a timer may fire.
//!
//! Synchronous timing assumes that a timeout is longer than any chain of messages and local work. A built-in protocol states
//! whom each timer awaits, and is trusted. A Lab source may state it wrongly, so its timers also become *overdue* whenever
//! the whole system is idle, and may fire at any time from then on. A wrong `awaits` can add schedules, but hides none.

use super::{
    NETWORK, Row, Schedules,
    environment::EnvironmentStep,
    node,
    processes::{Activity, Stimulus},
};
use crate::{explore::Timing, protocol::ProcessId};

impl Schedules {
    pub(super) fn may_fire(&self, state: &Row, id: ProcessId, kind: u8, flights: &[u32]) -> bool {
        if self.query.timing == Timing::Asynchronous || self.node(state, id).overdue.contains(&kind)
        {
            return true;
        }
        let rest = self.rest(state);
        let on_its_way = |from: ProcessId| {
            flights.iter().any(|envelope| {
                self.transitions.ends(*envelope) == (from, id) && rest.connects(from, id)
            })
        };
        let missing = |other: ProcessId| {
            let lost = rest.lost.contains(&(other, id)) || rest.lost.contains(&(id, other));
            let down = !self.is_up(state, other);
            (down || lost || !rest.connects(other, id)) && !on_its_way(other)
        };
        let awaited = self.transitions.awaits(&self.setup, id, node(state, id), kind);
        (!awaited.is_empty() && awaited.into_iter().all(missing)) || self.is_quiet(state, flights)
    }

    /// Whether nothing but timers, faults and repairs can happen.
    pub(super) fn is_quiet(&self, state: &Row, flights: &[u32]) -> bool {
        let rest = self.rest(state);
        let arrives = |envelope: &u32| {
            let (from, to) = self.transitions.ends(*envelope);
            rest.connects(from, to) && self.is_up(state, to)
        };
        let acts = |id: ProcessId| {
            let node = self.node(state, id);
            !node.work.is_empty() || matches!(node.activity, Activity::Busy | Activity::Paused)
        };
        !flights.iter().any(arrives) && !self.setup.ids().any(acts)
    }

    pub(super) fn tracks_overdue_timers(&self) -> bool {
        self.setup.program.is_some() && self.query.timing == Timing::Synchronous
    }

    /// Marks every armed timer as overdue if the system is idle.
    pub(super) fn with_overdue_timers(&mut self, mut state: Row) -> Row {
        if self.tracks_overdue_timers()
            && self.is_quiet(&state, self.networks.value(state[NETWORK]))
        {
            for id in self.setup.ids() {
                state = self.reacted(state, id, Stimulus::Wait, None, EnvironmentStep::None);
            }
        }
        state
    }
}
