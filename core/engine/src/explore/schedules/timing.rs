//! Decides when a timer may fire.
//!
//! Synchronous timing assumes that a timeout is longer than any chain of messages and local work.
//! Each protocol declares which processes a timer waits for (`awaits`). The search trusts this for
//! built-in protocols. A program or a custom protocol may get it wrong, so it is searched again
//! with `awaits` ignored. An incorrect declaration can therefore add schedules, but cannot hide
//! any.
//!
//! Where the query [follows timer lengths](Query::follows_timer_lengths), a program is searched only
//! once, in discrete time. Whole timeouts pass while the system is idle, and the timers that are due
//! fire in any order, at any moment before the next timeout passes. Real time adds no orders,
//! even if a restart falls between two timeouts, because no deadline is strict (Henzinger, Manna,
//! Pnueli, 1992).
//!
//! Where the query [separates timeouts](Query::separates_timeouts), a timer fires only while no message
//! is in flight. Replicas have so many timers that overlapping retries leave no search that finishes.
//!
//! Where the query [orders timeouts](Query::orders_timeouts), a timer that no fault
//! justifies also waits while a process that it awaits has a timer, unless every timer would wait.
//! This rule reads only the budget and each process's state name, timers and awaited processes,
//! all of which the reductions preserve. Monotonic proofs hold under any timing, and do not use it.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{ProcessId, ProcessSet};
use coordinator_workflow::Interruption;

use super::{
    FIRST, MAX_COPIES, NETWORK, Row, Schedules,
    conditions::EnvironmentStep,
    environment::EnvironmentTable,
    interner::ListInterner,
    node,
    processes::{Activity, Stimulus},
};
use crate::{
    explore::{Query, Timing},
    program::{Program, SetupExt},
};

/// The condition under which an armed timer may fire.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TimerRule {
    Always,
    /// Every process that it awaits is down, cut off or has lost a message; or nothing else can
    /// happen.
    Awaited,
    /// The whole system is idle.
    Idle,
    /// The whole system has been idle at some point since it was armed.
    Overdue,
    /// Its declared length has passed since it was armed.
    Due,
}

impl TimerRule {
    pub(super) fn of(query: &Query) -> Self {
        match query.timing {
            Timing::Synchronous if query.follows_timer_lengths() => Self::Due,
            Timing::Synchronous if query.separates_timeouts() => Self::Idle,
            Timing::Synchronous => Self::Awaited,
            Timing::Asynchronous => Self::Always,
        }
    }
}

impl Schedules {
    pub(super) fn may_fire(&self, state: &Row, id: ProcessId, kind: u8, flights: &[u32]) -> bool {
        match self.timer_rule {
            _ if self.is_reading_back(state) => return self.is_quiet(state, flights),
            TimerRule::Always => return true,
            _ if self.query.scenario.info().is_interrupt(kind) => return true,
            TimerRule::Overdue | TimerRule::Due => {
                return self.node(state, id).overdue.contains(&kind);
            }
            TimerRule::Idle => return self.is_idle(state),
            TimerRule::Awaited => {}
        }

        (self.is_justified(state, id, kind, flights) || self.is_quiet(state, flights))
            && !self.may_outlast_a_crash(state, flights)
    }

    /// Returns whether a program's message could still be in flight when its crashed receiver restarts.
    /// No delay spans a whole timeout. The second pass covers a timer that was about to fire anyway.
    fn may_outlast_a_crash(&self, state: &Row, flights: &[u32]) -> bool {
        self.trusts_awaits()
            && self.rest(state).left.recoveries > 0
            && flights.iter().any(|it| !self.is_up(state, self.transitions.ends(*it).1))
    }

    /// Returns the state one timeout later, if time can pass and that brings a timer closer. A timer
    /// that is due stops the clock, unless it is backing off, and so may take longer than declared.
    pub(super) fn one_timeout_later(&mut self, state: &Row) -> Option<Row> {
        let is_due = |id| {
            let node = self.node(state, id);
            node.steady.iter().any(|kind| {
                node.overdue.contains(kind) && !self.query.scenario.info().is_interrupt(*kind)
            })
        };
        if self.timer_rule != TimerRule::Due || !self.is_idle(state) || self.setup.ids().any(is_due)
        {
            return None;
        }

        let mut later = *state;
        for id in self.setup.ids() {
            self.react(&mut later, id, Stimulus::Tick, EnvironmentStep::None);
        }
        (later != *state).then_some(later)
    }

    /// Returns whether a fault explains the silence of every process that a timer awaits.
    fn is_justified(&self, state: &Row, id: ProcessId, kind: u8, flights: &[u32]) -> bool {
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

        let awaited = self.awaited(state, id, kind);
        !awaited.is_empty() && awaited.into_iter().all(missing)
    }

    fn awaited(&self, state: &Row, id: ProcessId, kind: u8) -> ProcessSet {
        self.transitions.awaits(&self.setup, id, node(state, id), kind)
    }

    /// Returns whether a timer that [may fire](Self::may_fire) must let a process that it awaits
    /// time out first. Retries are ignored, because they could defer it forever.
    pub(super) fn is_deferred(
        &mut self,
        state: &Row,
        id: ProcessId,
        kind: u8,
        flights: &[u32],
    ) -> bool {
        if self.timer_rule != TimerRule::Awaited
            || !self.budget_facts(state).orders_timeouts
            || self.is_justified(state, id, kind, flights)
        {
            return false;
        }

        let armed = |id| self.node(state, id).timers.iter().map(move |kind| (id, *kind));
        let mut timers: Vec<_> = self.setup.ids().flat_map(armed).collect();
        timers.retain(|(id, kind)| !self.is_retry(state, *id, *kind));

        let pending: ProcessSet = timers.iter().map(|(id, _)| *id).collect();
        let waits = |&(id, kind): &(ProcessId, u8)| {
            self.awaited(state, id, kind).into_iter().any(|it| it != id && pending.contains(it))
        };
        timers.contains(&(id, kind)) && waits(&(id, kind)) && !timers.iter().all(waits)
    }

    /// Returns whether a timeout leaves an idle process in the same state, with the same timer
    /// awaiting the same processes.
    fn is_retry(&mut self, state: &Row, id: ProcessId, kind: u8) -> bool {
        let mut place = self.reaction(state, id, Stimulus::Fire(kind));
        let mut after = *state;
        loop {
            after[FIRST + id.index()] = self.transitions.change(place).node;
            self.forget_repeats(&mut after, ProcessSet::one(id));
            if self.activity(&after, id) == Activity::Idle {
                break;
            }
            place = self.reaction(&after, id, Stimulus::Advance);
        }

        let (old, new) = (self.node(state, id), self.node(&after, id));
        old.status.state == new.status.state
            && new.timers.contains(&kind)
            && self.awaited(state, id, kind) == self.awaited(&after, id, kind)
    }

    /// Returns whether nothing but timers, faults and repairs can happen.
    fn is_quiet(&self, state: &Row, flights: &[u32]) -> bool {
        let rest = self.rest(state);
        let arrives = |envelope: &u32| {
            let (from, to) = self.transitions.ends(*envelope);
            rest.connects(from, to) && self.is_up(state, to)
        };
        let acts = |id: ProcessId| {
            let node = self.node(state, id);
            node.work.len() > node.uncounted_work
                || matches!(node.activity, Activity::Busy | Activity::Paused)
        };
        !flights.iter().any(arrives) && !self.setup.ids().any(acts)
    }

    /// Returns whether no message is in flight and no process has work or effects pending.
    pub(super) fn is_idle(&self, state: &Row) -> bool {
        state[NETWORK] == ListInterner::EMPTY && self.is_quiet(state, &[])
    }

    /// Returns whether this pass relies on the `awaits` of a user's protocol, and so proves
    /// nothing.
    pub(in crate::explore) fn trusts_awaits(&self) -> bool {
        !self.setup.is_built_in() && self.timer_rule == TimerRule::Awaited
    }

    /// Switches to [`TimerRule::Overdue`]. Retries cannot pile up under it, so copies are counted
    /// as far as possible.
    pub(in crate::explore) fn ignore_awaits(&mut self) {
        self.timer_rule = TimerRule::Overdue;
        self.environments = EnvironmentTable::new(&self.setup, &self.query, self.timer_rule);
        self.symmetry.forget_environments();
        self.set_cap(MAX_COPIES);
    }

    /// Returns whether a shorter timer might restart this one forever, as a heartbeat does. The
    /// timer may still fire, but termination cannot rely on it until it has outlived a shorter one.
    /// Nor can it rely on a user who may cancel.
    pub(super) fn may_be_starved(&self, state: &Row, id: ProcessId, kind: u8) -> bool {
        let plan = self.setup.program().and_then(Program::plan);
        if plan.is_some_and(|it| it.timer_of(Interruption::Cancellation) == kind) {
            return true;
        }

        let length = |kind: u8| self.query.scenario.info().timers[usize::from(kind)].timeouts;
        let mut steady = self.setup.ids().flat_map(|other| &self.node(state, other).steady);
        self.timer_rule == TimerRule::Overdue
            && !self.node(state, id).survivors.contains(&kind)
            && steady.any(|other| length(*other) < length(kind))
    }

    pub(super) fn tracks_overdue_timers(&self) -> bool {
        matches!(self.timer_rule, TimerRule::Overdue | TimerRule::Due)
    }

    /// Marks every armed timer as overdue if the system is idle.
    pub(super) fn mark_overdue_timers(&mut self, state: &mut Row) {
        if self.timer_rule == TimerRule::Overdue && self.is_idle(state) {
            for id in self.setup.ids() {
                self.react(state, id, Stimulus::Wait, EnvironmentStep::None);
            }
        }
    }
}
