//! Enumerates the successors of a state that inject a fault or a repair.

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{
    Row, ScheduleStep, Schedules,
    conditions::EnvironmentStep,
    cuts::Cut,
    interner::ListInterner,
    node,
    processes::{Activity, Stimulus},
    successors::{Found, Offer},
};
use crate::{
    event::Loss,
    explore::Grain,
    fault::{FAULTS, Fault, FaultKind},
    snapshot::Rival,
};

impl Schedules {
    /// Enumerates the faults and repairs of a state in which no process is busy alone.
    pub(super) fn faults(&mut self, state: &Row, flights: &[u32], found: Found<'_>) {
        if self.rest(state).left.rivals > 0 && !self.offer.omits(FaultKind::Rival) {
            self.compete(state, found);
        }
        self.start_read_back(state, found);

        let reader = self.last_reader;
        for id in self.setup.ids().filter(|id| Some(*id) != reader) {
            if self.leads(id) {
                self.crash(state, id, found);
                self.recover(state, id, found);
            }
            self.flush(state, id, found);
            self.disk(state, id, false, found);
        }

        if self.offer != Offer::None {
            self.network_faults(state, flights, found);
        }
    }

    /// Lets the lazy records of a process reach the disk before it writes more, or before those of
    /// a neighbour do. A crash keeps all lazy records of a machine or none, so together with this
    /// step it keeps any prefix of each log. No property depends on when a record arrived.
    pub(super) fn flush(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        let node = self.node(state, id);
        if !node.lazy {
            return;
        }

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

        if matters() || neighbours.into_iter().any(differs) {
            let mut after = *state;
            self.react(&mut after, id, Stimulus::Flush, EnvironmentStep::None);
            found(self, ScheduleStep::Fault(Fault::Flush(id)), &mut after);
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

        let up: ProcessSet = machine.into_iter().filter(|id| self.is_up(state, *id)).collect();
        if up.is_empty()
            || (self.query.grain == Grain::Step
                && up.into_iter().any(|id| self.node(state, id).activity != Activity::Idle))
            || !self.is_survived(state, machine)
        {
            return;
        }

        let lazy = up.into_iter().any(|id| self.node(state, id).lazy);
        for kept in [false, true].into_iter().take(1 + usize::from(lazy)) {
            // The environment takes its step only once, with the first process of the machine.
            let mut after = *state;
            let mut turn = EnvironmentStep::Halt(FaultKind::Crash, machine);
            for id in up {
                self.react(&mut after, id, Stimulus::Stop { kept }, turn);
                turn = EnvironmentStep::None;
            }

            let crash = ScheduleStep::Fault(Fault::Crash(id));
            self.settle(&mut after);
            found(self, if kept { ScheduleStep::FlushAndCrash(id) } else { crash }, &mut after);
        }
    }

    /// Enumerates the disk faults of a process. While it is `busy`, only faults that stop it
    /// matter.
    pub(super) fn disk(&mut self, state: &Row, id: ProcessId, busy: bool, found: Found<'_>) {
        if !self.budget_facts(state).harms_disks {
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
                let mut after = *state;
                self.change(&mut after, id, place, None, turn);
                for other in machine.without(ProcessSet::one(id)) {
                    if info.halts && self.is_up(state, other) {
                        let stop = Stimulus::Stop { kept: false };
                        self.react(&mut after, other, stop, EnvironmentStep::None);
                    }
                }

                self.settle(&mut after);
                found(self, ScheduleStep::Fault(fault.widened()), &mut after);
            }
        }
    }

    /// Lets another transaction ask for rows.
    fn compete(&mut self, state: &Row, found: Found<'_>) {
        for id in self.setup.with_replicas(self.setup.workers()) {
            let node = self.node(state, id);
            if node.activity != Activity::Down && node.rival == Rival::Absent {
                let turn = EnvironmentStep::Fault(FaultKind::Rival);
                let step = ScheduleStep::Fault(Fault::Rival(id));
                self.stimulate(state, step, (id, Stimulus::Rival), turn, found);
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

    pub(super) fn recover(&mut self, state: &Row, id: ProcessId, found: Found<'_>) {
        if self.rest(state).left.recoveries == 0 || !self.may_repair(state) {
            return;
        }
        let down: ProcessSet =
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
            self.react(&mut after, id, Stimulus::Restart, turn);
            turn = EnvironmentStep::None;
        }

        self.forget_repeats(&mut after, self.setup.ids().collect());
        self.settle(&mut after);
        found(self, ScheduleStep::Fault(Fault::Recover(id)), &mut after);
    }

    /// Enumerates network faults.
    fn network_faults(&mut self, state: &Row, flights: &[u32], found: Found<'_>) {
        let left = self.rest(state).left;
        let exposed = if left.losses > 0 || left.duplicates > 0 { flights } else { &[] };
        for (place, envelope) in exposed.iter().enumerate() {
            let (from, to) = self.transitions.ends(*envelope);
            let is_copy = place > 0 && flights[place - 1] == *envelope;
            if is_copy || self.setup.share_host(from, to) {
                continue;
            }

            if left.losses > 0 && !self.offer.omits(FaultKind::Drop) {
                self.removals(state, flights, *envelope, |schedules, state, taken| {
                    let mut after = *state;
                    schedules.exchange(&mut after, taken, ListInterner::EMPTY);
                    schedules.turn(&mut after, EnvironmentStep::Lose(from, to, Loss::Dropped));
                    found(schedules, ScheduleStep::Fault(Fault::Drop(*envelope)), &mut after);
                });
            }

            if left.duplicates > 0 && !self.offer.omits(FaultKind::Duplicate) {
                let mut after = *state;
                self.edit_network(&mut after, |_, flights| flights.insert(place, *envelope));
                self.turn(&mut after, EnvironmentStep::Fault(FaultKind::Duplicate));
                found(self, ScheduleStep::Fault(Fault::Duplicate(*envelope)), &mut after);
            }
        }

        let is_cut = !self.rest(state).cuts.is_empty();
        if left.cuts > 0 && (!is_cut || left.partial_cuts) && !self.offer.omits(FaultKind::Cut) {
            let count = self.cuts.len();
            for place in 0..count {
                if matches!(self.offer, Offer::Only(_, number) if number as usize % count != place)
                {
                    continue;
                }
                let cut @ Cut { from, to, both_ways } = self.cuts[place];
                let mut after = *state;
                self.turn(&mut after, EnvironmentStep::Cut(cut));
                found(self, ScheduleStep::Fault(Fault::Cut { from, to, both_ways }), &mut after);
            }
        }

        if left.heals > 0 && is_cut && self.may_repair(state) {
            let mut after = *state;
            self.turn(&mut after, EnvironmentStep::Heal);
            found(self, ScheduleStep::Fault(Fault::Heal), &mut after);
        }
    }
}
