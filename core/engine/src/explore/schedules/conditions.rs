//! The part of a search state that faults change: the remaining budget, the cuts and the losses.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{Names, ProcessId, ProcessSet};

use super::cuts::Cut;
use crate::{
    event::Loss,
    fault::{Budget, FaultKind},
    heap,
};

/// The faults that have occurred, and those that still may.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Conditions {
    /// The remaining fault budget.
    pub(super) left: Budget,
    /// The cuts that have not healed.
    pub(super) cuts: Vec<Cut>,
    /// The (sender, receiver) pairs whose last message was lost, sorted.
    pub(super) lost: Vec<(ProcessId, ProcessId)>,
    /// The processes that have ever crashed.
    pub(super) crashed: ProcessSet,
    /// The messages that have arrived, sorted. Only the [calm](super::calm) model records them.
    pub(super) delivered: Vec<u32>,
}

/// A change to the environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum EnvironmentStep {
    /// No change.
    None,
    /// A fault or repair that affects processes, or has no more specific variant.
    Fault(FaultKind),
    /// A machine stops, by a fault of this kind.
    Halt(FaultKind, ProcessSet),
    /// A message is lost: by a fault, or because its receiver was down.
    Lose(ProcessId, ProcessId, Loss),
    /// A message arrives.
    Arrive(ProcessId, ProcessId),
    /// The network splits.
    Cut(Cut),
    /// The network heals.
    Heal,
    /// The rest of the budget is given up.
    EndFaults,
    /// A timer fires; `is_idle` if nothing else could happen.
    Timeout { is_idle: bool },
    /// The facts that can no longer affect a run are discarded. Holds the processes that are down
    /// forever.
    Forget(ProcessSet),
    /// The message with this id has arrived, and may arrive again.
    Remember(u32),
}

impl EnvironmentStep {
    /// Returns the environment step for a fault or repair at a machine.
    pub(super) fn of_a_process(kind: FaultKind, machine: ProcessSet) -> Self {
        if kind.info().halts { Self::Halt(kind, machine) } else { Self::Fault(kind) }
    }
}

impl Conditions {
    pub(super) const fn new(left: Budget) -> Self {
        Self { left, cuts: vec![], lost: vec![], crashed: ProcessSet::EMPTY, delivered: vec![] }
    }

    pub(super) fn heap_bytes(&self) -> usize {
        heap::of(&self.cuts) + heap::of(&self.lost) + heap::of(&self.delivered)
    }

    pub(super) fn rename(&mut self, names: &Names) {
        for cut in &mut self.cuts {
            (cut.from, cut.to) = (names.of_all(cut.from), names.of_all(cut.to));
        }
        for (from, to) in &mut self.lost {
            (*from, *to) = (names.of(*from), names.of(*to));
        }
        self.lost.sort_unstable();
        self.crashed = names.of_all(self.crashed);
    }

    /// Returns whether a message would get through.
    pub(super) fn connects(&self, from: ProcessId, to: ProcessId) -> bool {
        !self.cuts.iter().any(|cut| cut.separates(from, to))
    }

    pub(super) fn take(&mut self, turn: EnvironmentStep) {
        match turn {
            EnvironmentStep::None => {}
            EnvironmentStep::Fault(kind) => self.left.spend(kind),
            EnvironmentStep::Halt(kind, machine) => {
                self.left.spend(kind);
                self.crashed = self.crashed.union(machine);
            }
            EnvironmentStep::Lose(from, to, why) => {
                if why == Loss::Dropped {
                    self.left.spend(FaultKind::Drop);
                }
                if let Err(place) = self.lost.binary_search(&(from, to)) {
                    self.lost.insert(place, (from, to));
                }
            }
            EnvironmentStep::Arrive(from, to) => self.lost.retain(|pair| *pair != (from, to)),
            EnvironmentStep::Cut(cut) => {
                self.left.spend(FaultKind::Cut);
                self.cuts.push(cut);
            }
            EnvironmentStep::Heal => {
                self.left.spend(FaultKind::Heal);
                self.cuts.clear();
            }
            EnvironmentStep::EndFaults => {
                (self.left, self.crashed) = (Budget::NONE, ProcessSet::EMPTY);
                self.lost.clear();
            }
            EnvironmentStep::Remember(envelope) => {
                if let Err(place) = self.delivered.binary_search(&envelope) {
                    self.delivered.insert(place, envelope);
                }
            }
            EnvironmentStep::Forget(gone) => {
                let mut lost = core::mem::take(&mut self.lost);
                lost.retain(|(from, to)| !self.is_severed(gone, *from, *to));
                self.lost = lost;
                if !self.left.halts() {
                    self.crashed = ProcessSet::EMPTY;
                }
            }
            EnvironmentStep::Timeout { .. } => {
                self.left.timeouts = self.left.timeouts.map(|left| left.saturating_sub(1));
            }
        }
    }
}
