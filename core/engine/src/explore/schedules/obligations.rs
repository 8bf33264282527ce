//! Computes the obligations of a state: the things that must still happen. They are the input of
//! the liveness check.

use coordinator_protocols::{
    num::bounded,
    protocol::{FactValue, ProcessId, ProcessSet},
};

use super::{Move, NETWORK, REST, Row, ScheduleStep, Schedules, processes::Activity};
use crate::{
    analysis::{
        shortage::Shortage,
        verdict::{Monitor, PropertySet},
    },
    explore::Target,
};

/// Things that have to happen eventually, as bits. In a search for blocked processes the low 32
/// bits are the processes in doubt. In a search for violations they are two [`PropertySet`]s:
/// [`Self::unproved`] and [`Self::violated`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::explore) struct Obligations(u64);

/// Something other than a process in doubt has yet to end.
const UNFINISHED: u64 = 1 << 32;
/// An armed timer is not allowed to fire yet, and no time can pass.
const TIMER: u64 = 1 << 33;

impl Obligations {
    pub(in crate::explore) const NONE: Self = Self(0);

    fn of_properties(unproved: PropertySet, violated: PropertySet) -> Self {
        Self(u64::from(violated) << 16 | u64::from(unproved))
    }

    pub(in crate::explore) const fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(in crate::explore) const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(in crate::explore) const fn intersection(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }

    /// Returns the properties that are not fulfilled, possibly only because of a bound on retries.
    pub(in crate::explore) fn unproved(self) -> PropertySet {
        bounded(self.0 & 0xffff)
    }

    /// Returns the properties that are not fulfilled although no bound is reached.
    fn violated(self) -> PropertySet {
        bounded(self.0 >> 16 & 0xffff)
    }

    pub(in crate::explore) const fn starves_timer(self) -> bool {
        self.0 & TIMER != 0
    }
}

impl Schedules {
    /// Returns whether the result depends on a backward pass.
    pub(in crate::explore) fn has_obligations(&self) -> bool {
        self.target.is_about_liveness()
            || self.target.is_about_blocking()
            || self.tracks_overdue_timers()
    }

    pub(super) fn obligations(&self, state: &Row) -> Obligations {
        let facts = self.environments.facts(state[REST]);
        let any = |is_so: &dyn Fn(ProcessId) -> bool| self.setup.ids().any(is_so);
        let mut open = Obligations::NONE;

        if self.target.is_about_liveness() {
            let unfulfilled = facts.unfulfilled & self.covered;
            if unfulfilled != 0 && !any(&|id| self.keeps_failing(state, id)) {
                let is_bounded = any(&|id| self.is_at_bound(state, id)) && !self.is_tied(state);
                open = Obligations::of_properties(
                    unfulfilled,
                    if is_bounded { 0 } else { unfulfilled },
                );
            }
        } else if self.target.is_about_blocking() {
            open.0 |= bounded::<u64>(self.in_doubt(state).bits());
            open.0 |= if facts.waits { UNFINISHED } else { 0 };
        }

        let flights = self.networks.value(state[NETWORK]);
        let waits = |id| {
            self.node(state, id).timers.iter().any(|it| !self.may_fire(state, id, *it, flights))
        };
        if self.tracks_overdue_timers() && any(&waits) && !self.is_idle(state) {
            open.0 |= TIMER;
        }

        open
    }

    /// Returns the running processes, or groups, that are in doubt.
    fn in_doubt(&self, state: &Row) -> ProcessSet {
        let monitor = self.environments.monitor(state[REST]);
        if let Some(leadership) = monitor.leadership(&self.setup) {
            return leadership.in_doubt(&self.setup, |id| self.is_up(state, id));
        }

        let promised =
            if self.setup.is_built_in() { ProcessSet::EMPTY } else { monitor.promised() };
        let running = self.setup.ids().filter(|id| self.is_up(state, *id));
        running.filter(|id| self.node(state, *id).in_doubt || promised.contains(*id)).collect()
    }

    /// Returns whether a process is doing work that the scenario's votes let fail every time.
    fn keeps_failing(&self, state: &Row, id: ProcessId) -> bool {
        let mut outcomes = self.node(state, id).work.iter().map(|it| self.outcomes.of(id, *it));
        outcomes.any(|outcome| Monitor::is_lasting_failure(&self.setup, id, outcome))
    }

    /// Returns whether a process has used up a bounded option, such as its ballots, or has a timer
    /// that the budget no longer lets fire.
    fn is_at_bound(&self, state: &Row, id: ProcessId) -> bool {
        let node = self.node(state, id);
        let is_spent = node.status.facts.iter().any(|it| matches!(it.value, FactValue::Spent(_)));
        (is_spent && node.activity != Activity::Down)
            || (self.rest(state).left.timeouts == Some(0) && !node.timers.is_empty())
    }

    /// Returns whether no further election could give either outcome a quorum.
    fn is_tied(&self, state: &Row) -> bool {
        let status = |id| &self.node(state, id).status;
        let everyone = self.setup.ids().collect();
        Shortage::conflict(&self.query.scenario, &self.setup, everyone, status).is_some()
    }

    /// Returns the obligations that a protocol cannot rely on this step to fulfil.
    pub(super) fn unhelped_by(
        &self,
        Move { step, is_exact, .. }: Move,
        before: &Row,
        after: &Row,
    ) -> Obligations {
        // With unlimited copies, an inexact move assumes a number of copies that a real run may not
        // have.
        if step.fault().is_some() || (self.copies.is_unlimited && !is_exact) {
            return Obligations(u64::MAX);
        }

        match step {
            ScheduleStep::Fire(id, kind) if self.may_be_starved(before, id, kind) => {
                Obligations(u64::MAX)
            }
            // An early timeout excuses non-triviality, but a protocol cannot rely on one.
            ScheduleStep::Fire(..) if self.target.is_about_liveness() => {
                let excused = self.environments.facts(after[REST]).excused;
                Obligations::of_properties(excused, excused).union(Obligations(TIMER))
            }
            ScheduleStep::Fire(..) => Obligations(TIMER),
            _ => Obligations::NONE,
        }
    }

    /// Returns whether a state shows the goal, given the obligations that can never be fulfilled
    /// from it.
    pub(super) fn is_stuck_at_goal(&self, state: &Row, stuck: Obligations) -> bool {
        match &self.target {
            target if target.is_about_liveness() => stuck.violated() != 0,
            Target::Blocked => stuck.0 & !TIMER != 0,
            target => {
                let blocked = ProcessSet::from_bits(u128::from(stuck.0 & (UNFINISHED - 1)));
                target.is_about_blocking() && self.reaches_goal_with(state, blocked)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use crc::{CRC_32_ISO_HDLC, Crc};

    use super::*;
    use crate::{
        explore::{
            Query, Timing,
            schedules::{FIRST, Recipe},
        },
        scenario::Scenario,
    };

    const CRC: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);

    /// Returns a state in which each process has the named state, and p2 has no election left. A
    /// search for such a state is too large for a test, so its parts come from different random runs.
    fn assembled(model: &mut Schedules, names: [&str; 4]) -> Row {
        let (mut state, mut wanted) = (model.initial, model.initial);
        let mut missing: Vec<_> = model.setup.ids().collect();

        for turn in 0..100_000_u32 {
            missing.retain(|id| {
                let fits = model.node(&state, *id).status.state == names[id.index()]
                    && (id.0 != 2 || model.is_at_bound(&state, *id));
                if fits {
                    wanted[FIRST + id.index()] = state[FIRST + id.index()];
                }
                !fits
            });
            if missing.is_empty() {
                return wanted;
            }

            // Timeouts are rare, or every run would abort before the votes.
            let random = CRC.checksum(&turn.to_le_bytes()) as usize;
            let mut next = Vec::new();
            model.every_successor(&state, &mut |_, step, after| {
                let weight = if matches!(step, ScheduleStep::Fire(..)) { 1 } else { 8 };
                next.extend([*after].repeat(weight));
            });
            let is_over = next.is_empty() || turn.is_multiple_of(100);
            state = if is_over { model.initial } else { next[random % next.len()] };
        }
        panic!("{missing:?} never reach their states");
    }

    #[test]
    fn a_tie_violates_termination_even_at_the_limit_on_elections() {
        for (protocol, last, is_violated) in
            [("3pc-quorum", "PC", true), ("3pc-quorum", "PA", false), ("e3pc", "PC", false)]
        {
            let scenario = Scenario::from_text(&alloc::format!("protocol: {protocol}")).unwrap();
            let query = Query::new(scenario).with_timing(Timing::Asynchronous);
            let mut model =
                Schedules::new(&query, Target::Undecided, &Recipe::exact(&query.scenario));

            let state = assembled(&mut model, ["PC", "PA", "PA", last]);
            let open = model.obligations(&state);
            assert_ne!(open.unproved(), 0);
            assert_eq!(model.is_stuck_at_goal(&state, open), is_violated, "{protocol}, {last}");
        }
    }
}
