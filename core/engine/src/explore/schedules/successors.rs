//! Enumerates the successors of a state.

use coordinator_protocols::protocol::{ProcessId, WorkOutcome};

use super::{
    INEXACT, MAX_RECORDS, NETWORK, Row, ScheduleStep, Schedules,
    conditions::EnvironmentStep,
    interner::ListInterner,
    processes::{Activity, Stimulus},
};
use crate::{
    event::Loss,
    fault::{Fault, FaultKind},
};

/// A callback for a step and its resulting state. Dynamic dispatch avoids compiling the transition
/// rules for each of the three row widths.
pub(super) type Found<'a> = &'a mut dyn FnMut(&mut Schedules, ScheduleStep, &mut Row);

/// The successors of a state that are computed. A walk and a backward pass save time by leaving out
/// those that they will not use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::explore) enum Offer {
    All,
    /// No fault or repair of the network.
    None,
    /// No crash, rival or network fault of another kind, and only the cut that the number selects.
    Only(FaultKind, u32),
    /// No fault or repair at all.
    Ordinary,
    /// The first few of the ordinary steps.
    First,
}

impl Offer {
    pub(in crate::explore) const REPAIRS: Self = Self::Only(FaultKind::Heal, 0);

    const fn has_faults(self) -> bool {
        !matches!(self, Self::Ordinary | Self::First)
    }

    pub(super) fn omits(self, kind: FaultKind) -> bool {
        matches!(self, Self::Only(only, _) if only != kind)
    }
}

impl Schedules {
    /// Calls `found` with every enabled step and its resulting state.
    pub(super) fn every_successor(&mut self, state: &Row, found: Found<'_>) {
        if !self.setup.is_built_in()
            && self.setup.ids().any(|id| self.node(state, id).records > MAX_RECORDS)
        {
            self.is_truncated = true;
            return;
        }

        self.has_first = false;
        let rules = if self.recipe.is_calm { Self::calm_steps } else { Self::steps };
        rules(self, state, &mut |model, step, after| {
            model.has_first = model.offer == Offer::First;
            model.mark_overdue_timers(after);
            model.reduce(after);
            found(model, step, after);
        });
    }

    pub(super) fn steps(&mut self, state: &Row, found: Found<'_>) {
        // Such a process finishes its effects, or crashes, before any other acts. On a shared
        // machine, a neighbour may instead answer half of a broadcast before both crash.
        if let Some(id) = self.busy_alone(state) {
            self.advance(state, id, found);
            if self.offer.has_faults() {
                self.crash(state, id, found);
                self.flush(state, id, found);
                self.disk(state, id, true, found);
            }
            return;
        }

        let mut flights = core::mem::take(&mut self.flights);
        flights.clear();
        flights.extend_from_slice(self.networks.value(state[NETWORK]));

        self.ordinary_steps(state, &flights, found);
        if self.offer.has_faults() {
            self.faults(state, &flights, found);
        }
        if !self.has_first {
            self.later_steps(state, &flights, found);
        }
        self.flights = flights;
    }

    fn ordinary_steps(&mut self, state: &Row, flights: &[u32], found: Found<'_>) {
        let in_turn = self.group_in_turn(state, flights);
        for (place, envelope) in flights.iter().enumerate() {
            let waits = in_turn.is_some() && self.group_around(*envelope) != in_turn;
            // Copies of a message are adjacent, and have the same successors.
            if !waits && (place == 0 || flights[place - 1] != *envelope) {
                self.removals(state, flights, *envelope, |schedules, state, taken| {
                    schedules.deliver(state, *envelope, taken, found);
                });
            }
            if self.has_first {
                return;
            }
        }

        for id in self.setup.ids() {
            match self.activity(state, id) {
                _ if self.has_first => return,
                Activity::Busy | Activity::Paused => self.advance(state, id, found),
                Activity::Idle => {
                    self.work(state, id, found);
                    self.fire(state, id, flights, found);
                }
                Activity::Down => {}
            }
        }
    }

    /// Enumerates the steps after the system has been idle. Only timeouts and restarts depend on how
    /// long.
    fn later_steps(&mut self, state: &Row, flights: &[u32], found: Found<'_>) {
        let mut later = self.one_timeout_later(state);
        while let Some(now) = &later {
            for id in self.setup.ids() {
                self.fire(now, id, flights, found);
                if self.leads(id) && self.offer.has_faults() {
                    self.recover(now, id, found);
                }
            }
            later = self.one_timeout_later(now);
        }
    }

    /// Finds the step in which one process handles a stimulus.
    pub(super) fn stimulate(
        &mut self,
        state: &Row,
        step: ScheduleStep,
        (id, stimulus): (ProcessId, Stimulus),
        turn: EnvironmentStep,
        found: Found<'_>,
    ) {
        let mut after = *state;
        self.handle(&mut after, id, stimulus, None, turn);
        self.settle(&mut after);
        found(self, step, &mut after);
    }

    fn advance(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        let step = ScheduleStep::Advance(id);
        self.stimulate(state, step, (id, Stimulus::Advance), EnvironmentStep::None, found);
        if self.offer.has_faults() {
            self.crash_out_of_order(state, id, found);
        }
    }

    /// Calls `remove` with each way to take a copy of a message out of the network: a counted one,
    /// and perhaps one beyond the cap.
    pub(super) fn removals(
        &mut self,
        state: &Row,
        flights: &[u32],
        envelope: u32,
        mut remove: impl FnMut(&mut Self, &Row, Option<u32>),
    ) {
        let may_hide_more = self.copies.may_hide_more(flights, envelope);
        remove(self, state, Some(envelope));

        if may_hide_more {
            let mut guessed = *state;
            guessed[INEXACT] = 1;
            remove(self, &guessed, None);
        }
    }

    pub(super) fn deliver(
        &mut self,
        state: &Row,
        envelope: u32,
        taken: Option<u32>,
        found: Found<'_>,
    ) {
        let (from, to) = self.transitions.ends(envelope);
        let (activity, rest) = (self.activity(state, to), self.rest(state));
        let arrives = rest.connects(from, to);
        if arrives && matches!(activity, Activity::Busy | Activity::Paused) {
            return;
        }

        let mut after = *state;
        if arrives && activity == Activity::Idle {
            let missed = rest.lost.contains(&(from, to));
            let turn =
                if missed { EnvironmentStep::Arrive(from, to) } else { EnvironmentStep::None };
            self.handle(&mut after, to, Stimulus::Receive(envelope), taken, turn);
            self.settle(&mut after);
        } else {
            let why = if arrives { Loss::ReceiverDown } else { Loss::Cut };
            self.exchange(&mut after, taken, ListInterner::EMPTY);
            self.turn(&mut after, EnvironmentStep::Lose(from, to, why));
        }
        found(self, ScheduleStep::Deliver(envelope), &mut after);
    }

    /// Enumerates the ends of the work of an idle process.
    fn work(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        for place in 0..self.node(state, id).work.len() {
            let works = &self.node(state, id).work;
            let work = works[place];
            if !works[..place].contains(&work) {
                let end = Stimulus::Finish(work, self.outcomes.of(id, work));
                let step = ScheduleStep::Finish(id, work);
                self.stimulate(state, step, (id, end), EnvironmentStep::None, found);
            }
        }

        if let Some(oldest) = self.node(state, id).work.first()
            && self.offer.has_faults()
            && self.rest(state).left.work_failures > 0
            && self.setup.workers().contains(id)
        {
            let failure = Stimulus::Finish(*oldest, WorkOutcome::Failed);
            let step = ScheduleStep::Fault(Fault::Fail { process: id, times: 1 });
            self.stimulate(
                state,
                step,
                (id, failure),
                EnvironmentStep::Fault(FaultKind::Fail),
                found,
            );
        }
    }

    fn fire(&mut self, state: &Row, id: ProcessId, flights: &[u32], found: Found<'_>) {
        if self.activity(state, id) != Activity::Idle || self.rest(state).left.timeouts == Some(0) {
            return;
        }

        for place in 0..self.node(state, id).timers.len() {
            let kind = self.node(state, id).timers[place];
            if self.may_fire(state, id, kind, flights)
                && !self.is_deferred(state, id, kind, flights)
                && !self.is_beside_election(state, kind)
            {
                let turn = EnvironmentStep::Timeout { is_idle: self.is_idle(state) };
                let step = ScheduleStep::Fire(id, kind);
                self.stimulate(state, step, (id, Stimulus::Fire(kind)), turn, found);
            }
        }
    }
}
