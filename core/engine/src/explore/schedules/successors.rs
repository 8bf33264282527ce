//! Enumerates the successors of a state.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{ProcessId, ProcessSet, Work, WorkOutcome};

use super::{
    INEXACT, MAX_RECORDS, NETWORK, REST, Reduction, Row, ScheduleStep, Schedules,
    cuts::Cut,
    environment::EnvironmentStep,
    node,
    processes::{Activity, Stimulus},
};
use crate::{
    event::Loss,
    explore::Grain,
    fault::{FAULTS, Fault, FaultKind},
    snapshot::Rival,
};

/// A callback for a step and its resulting state. Dynamic dispatch avoids compiling the transition
/// rules for each of the three row widths.
pub(super) type Found<'a> = &'a mut dyn FnMut(ScheduleStep, Row);

/// The faults among the successors of a state. A walk saves time by leaving out those that it will
/// not take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::explore) enum Offer {
    All,
    /// No fault or repair of the network.
    None,
    /// No crash, rival or network fault of another kind, and only the cut that the number selects.
    Only(FaultKind, u32),
}

impl Offer {
    pub(in crate::explore) const REPAIRS: Self = Self::Only(FaultKind::Heal, 0);

    fn omits(self, kind: FaultKind) -> bool {
        matches!(self, Self::Only(only, _) if only != kind)
    }
}

impl Schedules {
    /// Calls `found` with every enabled step and its resulting state.
    pub(super) fn every_successor(&mut self, state: Row, found: Found<'_>) {
        if !self.setup.is_built_in()
            && self.setup.ids().any(|id| self.node(&state, id).records > MAX_RECORDS)
        {
            self.is_truncated = true;
            return;
        }

        let is_plain = matches!(self.recipe.reduction, Reduction::None) && !self.recipe.is_calm;
        if is_plain && !self.tracks_overdue_timers() {
            return self.steps(state, found);
        }

        let mut steps = core::mem::take(&mut self.successors);
        let rules = if self.recipe.is_calm { Self::calm_steps } else { Self::steps };
        rules(self, state, &mut |step, after| steps.push((step, after)));
        for (step, after) in &steps {
            let marked = self.with_overdue_timers(*after);
            found(*step, self.reduced(marked));
        }

        steps.clear();
        self.successors = steps;
    }

    pub(super) fn steps(&mut self, state: Row, found: Found<'_>) {
        // Such a process finishes its effects, or crashes, before any other acts. On a shared
        // machine, a neighbour may instead answer half of a broadcast before both crash.
        if let Some(id) = self.busy_alone(&state) {
            self.advance(state, id, found);
            self.crash(&state, id, found);
            self.flush(&state, id, found);
            return self.disk(&state, id, true, found);
        }

        let flights: Vec<u32> = self.networks.value(state[NETWORK]).to_vec();
        let in_turn = self.group_in_turn(&state, &flights);
        for (place, envelope) in flights.iter().enumerate() {
            let waits = in_turn.is_some() && self.group_around(*envelope) != in_turn;
            // Copies of a message are adjacent, and have the same successors.
            if !waits && (place == 0 || flights[place - 1] != *envelope) {
                self.removals(&state, &flights, *envelope, |schedules, state, taken| {
                    schedules.deliver(state, *envelope, taken, found);
                });
            }
        }

        for id in self.setup.ids() {
            if matches!(self.node(&state, id).activity, Activity::Busy | Activity::Paused) {
                self.advance(state, id, found);
            }
            self.work(&state, id, found);
            self.fire(&state, id, &flights, found);
        }

        if self.rest(&state).left.rivals > 0 && !self.offer.omits(FaultKind::Rival) {
            self.compete(state, found);
        }
        self.start_read_back(state, found);

        let reader = self.last_reader;
        for id in self.setup.ids().filter(|id| Some(*id) != reader) {
            if self.leads(id) {
                self.crash(&state, id, found);
                self.recover(&state, id, found);
            }
            self.flush(&state, id, found);
            self.disk(&state, id, false, found);
        }

        if self.offer != Offer::None {
            self.network_faults(state, &flights, found);
        }

        // Only timeouts and restarts depend on how long the system has been idle.
        let mut now = state;
        while let Some(later) = self.one_timeout_later(&now) {
            now = later;
            for id in self.setup.ids() {
                self.fire(&now, id, &flights, found);
                if self.leads(id) {
                    self.recover(&now, id, found);
                }
            }
        }
    }

    fn advance(&mut self, state: Row, id: ProcessId, found: Found<'_>) {
        let after = self.reacted(state, id, Stimulus::Advance, None, EnvironmentStep::None);
        found(ScheduleStep::Advance(id), self.settled(after));
        self.crash_out_of_order(&state, id, found);
    }

    /// Calls `remove` with each way to take a copy of a message out of the network: a counted one,
    /// and perhaps one beyond the cap.
    fn removals(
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
        let activity = self.node(state, to).activity;
        let rest = self.rest(state);
        let arrives = rest.connects(from, to);

        let after = if !arrives || activity == Activity::Down {
            let why = if arrives { Loss::ReceiverDown } else { Loss::Cut };
            let network = self.without(state, taken);
            self.turned(*state, EnvironmentStep::Lose(from, to, why), Some(network))
        } else if activity != Activity::Idle {
            return;
        } else {
            let missed = rest.lost.contains(&(from, to));
            let turn =
                if missed { EnvironmentStep::Arrive(from, to) } else { EnvironmentStep::None };
            let after = self.reacted(*state, to, Stimulus::Receive(envelope), taken, turn);
            self.settled(after)
        };
        found(ScheduleStep::Deliver(envelope), after);
    }

    fn work(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        let node = self.node(state, id);
        if node.activity != Activity::Idle {
            return;
        }

        let works: Vec<Work> = node.work.clone();
        for (place, work) in works.iter().enumerate() {
            if works[..place].contains(work) {
                continue;
            }
            let outcome = self.outcomes.of(id, *work);
            let after = self.reacted(
                *state,
                id,
                Stimulus::Finish(*work, outcome),
                None,
                EnvironmentStep::None,
            );
            found(ScheduleStep::Finish(id, *work), self.settled(after));
        }

        if let Some(oldest) = works.first()
            && self.rest(state).left.work_failures > 0
            && self.setup.workers().contains(id)
        {
            let failure = Stimulus::Finish(*oldest, WorkOutcome::Failed);
            let after =
                self.reacted(*state, id, failure, None, EnvironmentStep::Fault(FaultKind::Fail));
            found(ScheduleStep::Fault(Fault::Fail { process: id, times: 1 }), self.settled(after));
        }
    }

    fn fire(&mut self, state: &Row, id: ProcessId, flights: &[u32], found: Found<'_>) {
        let left = self.rest(state).left.timeouts;
        let node = self.node(state, id);
        if node.activity != Activity::Idle || left == Some(0) {
            return;
        }

        for kind in node.timers.clone() {
            if self.may_fire(state, id, kind, flights)
                && !self.is_deferred(state, id, kind, flights)
                && !self.is_beside_election(state, kind)
            {
                let turn = EnvironmentStep::Timeout { is_idle: self.is_idle(state) };
                let after = self.reacted(*state, id, Stimulus::Fire(kind), None, turn);
                found(ScheduleStep::Fire(id, kind), self.settled(after));
            }
        }
    }

    /// Lets the lazy records of a process reach the disk before it writes more, or before those of
    /// a neighbour do. A crash keeps all lazy records of a machine or none, so together with this
    /// step it keeps any prefix of each log. No property depends on when a record arrived.
    fn flush(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        let node = self.node(state, id);
        let left = &self.rest(state).left;
        let matters = || match node.next_write_is_forced {
            Some(true) => left.failed_writes > 0,
            Some(false) => left.halts(),
            None => self.query.grain == Grain::Step && !self.setup.is_built_in() && left.halts(),
        };

        // A neighbour's failed write stops the machine, and keeps no lazy record.
        let differs = |other: ProcessId| {
            let other = self.node(state, other);
            (other.lazy && left.halts())
                || (other.next_write_is_forced == Some(true) && left.fails_writes())
        };
        let neighbours = self.machine(id).without(ProcessSet::one(id));

        if node.lazy && (matters() || neighbours.into_iter().any(differs)) {
            let after = self.reacted(*state, id, Stimulus::Flush, None, EnvironmentStep::None);
            found(ScheduleStep::Fault(Fault::Flush(id)), after);
        }
    }

    pub(super) fn crash(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        let machine = self.machine(id);
        if self.rest(state).left.crashes == 0
            || self.last_reader == Some(id)
            || self.offer.omits(FaultKind::Crash)
        {
            return;
        }

        let up: Vec<ProcessId> = machine.into_iter().filter(|id| self.is_up(state, *id)).collect();
        if up.is_empty()
            || (self.query.grain == Grain::Step
                && up.iter().any(|id| self.node(state, *id).activity != Activity::Idle))
            || !self.is_survived(state, machine)
        {
            return;
        }

        let lazy = up.iter().any(|id| self.node(state, *id).lazy);
        for kept in [false, true].into_iter().take(1 + usize::from(lazy)) {
            // The environment takes its step only once, with the first process of the machine.
            let mut after = *state;
            let mut turn = EnvironmentStep::Halt(FaultKind::Crash, machine);
            for id in &up {
                after = self.reacted(after, *id, Stimulus::Stop { kept }, None, turn);
                turn = EnvironmentStep::None;
            }

            let crash = ScheduleStep::Fault(Fault::Crash(id));
            found(if kept { ScheduleStep::FlushAndCrash(id) } else { crash }, self.settled(after));
        }
    }

    /// Enumerates the disk faults of a process. While it is `busy`, only faults that stop it
    /// matter.
    fn disk(&mut self, state: &Row, id: ProcessId, busy: bool, found: Found<'_>) {
        if !self.environments.facts(state[REST]).harms_disks {
            return;
        }

        let left = self.rest(state).left;
        for info in FAULTS.iter().filter(|info| left.count(info.kind) > 0) {
            if (busy && !info.halts) || (info.halts && !self.is_survived(state, self.machine(id))) {
                continue;
            }

            let records = self.node(state, id).records;
            for fault in info.at_disk(id, records) {
                let stimulus = Stimulus::Disk(fault);
                let Some(place) =
                    self.transitions.react(&self.setup, id, node(state, id), stimulus)
                else {
                    continue;
                };

                let machine = self.machine(id);
                let turn = EnvironmentStep::of_a_process(info.kind, machine);
                let mut after = self.changed(*state, id, place, None, turn);
                for other in machine.without(ProcessSet::one(id)) {
                    if info.halts && self.is_up(state, other) {
                        let stop = Stimulus::Stop { kept: false };
                        after = self.reacted(after, other, stop, None, EnvironmentStep::None);
                    }
                }

                found(ScheduleStep::Fault(fault.widened()), self.settled(after));
            }
        }
    }

    /// Lets another transaction ask for rows.
    fn compete(&mut self, state: Row, found: Found<'_>) {
        for id in self.setup.with_replicas(self.setup.workers()) {
            let node = self.node(&state, id);
            if node.activity != Activity::Down && node.rival == Rival::Absent {
                let turn = EnvironmentStep::Fault(FaultKind::Rival);
                let after = self.reacted(state, id, Stimulus::Rival, None, turn);
                found(ScheduleStep::Fault(Fault::Rival(id)), self.settled(after));
            }
        }
    }

    /// Returns whether `machine` may crash. Unless the budget allows total failure, one process
    /// must never crash.
    fn is_survived(&self, state: &Row, machine: ProcessSet) -> bool {
        let crashed = self.rest(state).crashed.union(machine);
        let everybody: ProcessSet =
            self.setup.ids().filter(|id| Some(*id) != self.last_reader).collect();
        self.query.budget.total_failure || !everybody.without(crashed).is_empty()
    }

    fn recover(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        if self.rest(state).left.recoveries == 0 || !self.may_repair(state) {
            return;
        }
        let down: Vec<ProcessId> =
            self.machine(id).into_iter().filter(|id| !self.is_up(state, *id)).collect();
        if down.is_empty() {
            return;
        }

        // The environment takes its step only once, with the first process of the machine.
        let mut after = *state;
        let mut turn = EnvironmentStep::Fault(FaultKind::Recover);
        for id in down {
            if let Some(log) = self.node(state, id).capped_log {
                log.observe_restart(&self.setup);
            }
            after = self.reacted(after, id, Stimulus::Restart, None, turn);
            turn = EnvironmentStep::None;
        }

        self.forget_repeats(&mut after, self.setup.ids().collect());
        found(ScheduleStep::Fault(Fault::Recover(id)), self.settled(after));
    }

    /// Enumerates network faults.
    fn network_faults(&mut self, state: Row, flights: &[u32], found: Found<'_>) {
        let left = self.rest(&state).left;
        for (place, envelope) in flights.iter().enumerate() {
            let (from, to) = self.transitions.ends(*envelope);
            let is_copy = place > 0 && flights[place - 1] == *envelope;
            if is_copy || self.setup.share_host(from, to) {
                continue;
            }

            if left.losses > 0 && !self.offer.omits(FaultKind::Drop) {
                self.removals(&state, flights, *envelope, |schedules, state, taken| {
                    let network = schedules.without(state, taken);
                    let turn = EnvironmentStep::Lose(from, to, Loss::Dropped);
                    let after = schedules.turned(*state, turn, Some(network));
                    found(ScheduleStep::Fault(Fault::Drop(*envelope)), after);
                });
            }

            if left.duplicates > 0 && !self.offer.omits(FaultKind::Duplicate) {
                let mut network = flights.to_vec();
                network.insert(place, *envelope);
                let turn = EnvironmentStep::Fault(FaultKind::Duplicate);
                let after = self.turned(state, turn, Some(network.into()));
                found(ScheduleStep::Fault(Fault::Duplicate(*envelope)), after);
            }
        }

        let is_cut = !self.rest(&state).cuts.is_empty();
        if left.cuts > 0 && (!is_cut || left.partial_cuts) && !self.offer.omits(FaultKind::Cut) {
            let count = self.cuts.len();
            for place in 0..count {
                if matches!(self.offer, Offer::Only(_, number) if number as usize % count != place)
                {
                    continue;
                }
                let cut @ Cut { from, to, both_ways } = self.cuts[place];
                let after = self.turned(state, EnvironmentStep::Cut(cut), None);
                found(ScheduleStep::Fault(Fault::Cut { from, to, both_ways }), after);
            }
        }

        if left.heals > 0 && is_cut && self.may_repair(&state) {
            let after = self.turned(state, EnvironmentStep::Heal, None);
            found(ScheduleStep::Fault(Fault::Heal), after);
        }
    }
}
