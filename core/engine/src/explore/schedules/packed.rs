//! Packs search states into rows that are no wider than the run needs.

use alloc::{format, string::String, vec::Vec};
use core::{fmt, hash::BuildHasher};

use coordinator_checker::{Invariant, Model, Path};
use coordinator_protocols::protocol::ProcessSet;
use rustc_hash::FxBuildHasher;

use super::{
    EnvironmentStep, FIRST, INEXACT, Obligations, Reduction, Row, SERVED, ScheduleStep, Schedules,
    Stimulus, node,
};
use crate::{
    explore::replay::{Plan, Planned},
    fault::Fault,
};

/// A transition between two states.
#[derive(Clone, Copy, Debug)]
pub(in crate::explore) struct Move {
    pub(in crate::explore) step: ScheduleStep,
    /// Whether the step counts the copies of every message exactly.
    pub(super) is_exact: bool,
    /// See [`SERVED`].
    served: u32,
}

impl Move {
    /// Returns whether the step is a crash during a broadcast in another order.
    pub(in crate::explore) const fn reorders_broadcast(&self) -> bool {
        self.served != 0
    }
}

impl fmt::Display for Move {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.step.fmt(f)
    }
}

/// The model for at most [`PROCESSES`](Self::PROCESSES) processes. Only the handling of rows is
/// compiled for each width, not the transition rules.
pub(in crate::explore) struct Packed<const W: usize>(pub(in crate::explore) Schedules);

impl<const W: usize> Packed<W> {
    /// The maximum number of processes.
    pub(in crate::explore) const PROCESSES: usize = W - FIRST;

    /// Excludes a fault wherever its process has the same state and log as here.
    pub(in crate::explore) fn leave_out(&mut self, fault: ScheduleStep, state: &[u32; W]) {
        let place = self.0.place(&fault, &unpacked(state));
        self.0.left_out.push((without_flush(fault), place));
    }

    /// Returns the plan that replays a path in the simulator.
    pub(in crate::explore) fn plan(&self, path: &Path<[u32; W], Move>) -> Plan {
        let (mut steps, mut before) = (Vec::new(), &path.initial);
        for (Move { step, served, .. }, after) in &path.steps {
            // A message that is still in flight would make the timeout premature.
            if matches!(step, ScheduleStep::Fire(..)) {
                steps.extend(self.0.discarded(&unpacked(before)).into_iter().map(Planned::Discard));
            }
            self.0.supply_copy(&unpacked(before), *step, &mut steps);
            if let ScheduleStep::Fault(Fault::Crash(id)) = without_flush(*step)
                && let Some(last) = served.checked_ilog2()
            {
                for place in 0..=last {
                    steps.push(Planned::Step(ScheduleStep::Advance(id)));
                    steps.extend((served >> place & 1 == 0).then_some(Planned::DropNewest));
                }
            }
            steps.push(Planned::Step(*step));
            before = after;
        }

        Plan { steps, is_exact: true }
    }

    /// Calls `found` with hashes of parts of a state: each process with the remaining faults, and
    /// its status with the names of all states. A state in the middle of a handler has none.
    pub(in crate::explore) fn features(&self, state: &[u32; W], mut found: impl FnMut(u64)) {
        let (model, row) = (&self.0, unpacked(state));
        if model.busy(&row).is_some() {
            return;
        }

        let names = model.setup.ids().fold(0, |others, id| {
            FxBuildHasher.hash_one((
                others,
                &model.node(&row, id).status.state,
                model.is_up(&row, id),
            ))
        });

        for id in model.setup.ids() {
            found(FxBuildHasher.hash_one((id, node(&row, id), model.rest(&row).left)));
            found(FxBuildHasher.hash_one((id, &model.node(&row, id).status, names)));
        }
    }

    /// Returns whether two steps are the same, or lose messages on the same link.
    pub(in crate::explore) fn is_alike(&self, one: ScheduleStep, other: ScheduleStep) -> bool {
        let ends = |envelope| self.0.transitions.ends(envelope);
        match (one, other) {
            (ScheduleStep::Fault(Fault::Drop(one)), ScheduleStep::Fault(Fault::Drop(other))) => {
                ends(one) == ends(other)
            }
            _ => without_flush(one) == without_flush(other),
        }
    }

    /// Returns whether a state shows the goal by itself, without a backward pass.
    pub(in crate::explore) fn is_at_goal(&self, state: &[u32; W]) -> bool {
        !self.0.target.is_about_blocking()
            && self.0.reaches_goal_with(&unpacked(state), ProcessSet::EMPTY)
    }

    /// See [`Schedules::obligations`].
    pub(in crate::explore) fn obligations(&self, state: &[u32; W]) -> Obligations {
        self.0.obligations(&unpacked(state))
    }

    /// See [`Schedules::unhelped_by`].
    pub(in crate::explore) fn unhelped_by(
        &self,
        step: Move,
        before: &[u32; W],
        after: &[u32; W],
    ) -> Obligations {
        self.0.unhelped_by(step, &unpacked(before), &unpacked(after))
    }

    /// See [`Schedules::is_stuck_at_goal`].
    pub(in crate::explore) fn is_stuck_at_goal(
        &self,
        state: &[u32; W],
        stuck: Obligations,
    ) -> bool {
        self.0.is_stuck_at_goal(&unpacked(state), stuck)
    }
}

fn packed<const W: usize>(row: &Row) -> [u32; W] {
    *row.first_chunk().expect("no row is narrower than a packed one")
}

fn unpacked<const W: usize>(state: &[u32; W]) -> Row {
    let mut row: Row = [0; _];
    row[..W].copy_from_slice(state);
    row
}

impl Schedules {
    /// Returns the state of the process that a fault affects, whether its timers are overdue or
    /// not.
    fn place(&mut self, fault: &ScheduleStep, row: &Row) -> u32 {
        let process = match fault {
            ScheduleStep::Fault(fault) => fault.process().copied(),
            ScheduleStep::FlushAndCrash(id) => Some(*id),
            _ => None,
        };
        process.map_or(0, |id| {
            let mut row = *row;
            (0..2).for_each(|_| self.react(&mut row, id, Stimulus::Wait, EnvironmentStep::None));
            node(&row, id)
        })
    }
}

/// Normalises a crash by ignoring whether lazy records reached the disk.
fn without_flush(step: ScheduleStep) -> ScheduleStep {
    match step {
        ScheduleStep::FlushAndCrash(id) => ScheduleStep::Fault(Fault::Crash(id)),
        step => step,
    }
}

impl<const W: usize> Model for Packed<W> {
    type State = [u32; W];
    type Action = Move;

    fn initial(&mut self, mut found: impl FnMut(Self::State)) {
        found(packed(&self.0.initial));
    }

    fn successors(&mut self, state: Self::State, mut found: impl FnMut(Self::Action, Self::State)) {
        let row = unpacked(&state);
        let left_out = self
            .0
            .left_out
            .clone()
            .into_iter()
            .filter(|(fault, at)| self.0.place(fault, &row) == *at);
        let left_out: Vec<ScheduleStep> = left_out.map(|(fault, _)| fault).collect();

        self.0.every_successor(&row, &mut |_, step, after| {
            if left_out.is_empty() || !left_out.contains(&without_flush(step)) {
                let (is_exact, served) = (after[INEXACT] == 0, after[SERVED]);
                found(Move { step, is_exact, served }, packed(after));
            }
        });
    }

    fn canonical(&mut self, state: Self::State) -> Self::State {
        if self.0.symmetry.is_none() { state } else { packed(&self.0.least(unpacked(&state))) }
    }

    fn invariants(&self) -> Vec<Invariant<Self>> {
        // Blocking can be determined only after every state has been explored.
        if self.0.target.is_about_blocking() {
            return Vec::new();
        }
        alloc::vec![Invariant { name: "goal", holds: |model, state| !model.is_at_goal(&state) }]
    }

    fn describe(&self, state: Self::State) -> String {
        format!("{state:?}")
    }

    fn bytes(&self) -> u64 {
        let Schedules { networks, transitions, deliveries, environments, symmetry, .. } = &self.0;
        let tables = match &self.0.recipe.reduction {
            Reduction::Tables(tables) => tables.bytes,
            Reduction::None | Reduction::Undeliverable => 0,
        };
        tables
            + networks.bytes()
            + transitions.bytes()
            + deliveries.bytes()
            + environments.bytes()
            + symmetry.bytes()
    }
}
