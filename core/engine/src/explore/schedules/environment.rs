//! The search state outside processes and messages: the monitor, the remaining fault budget and the
//! cuts.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{Decision, Names, ProcessId, ProcessSet, Setup};

use super::{
    cuts::Cut,
    interner::{Interner, Memo},
    timing::TimerRule,
};
use crate::{
    analysis::verdict::{BlindSpots, Monitor, PropertySet},
    event::{Event, Loss, MessageId},
    fault::{Budget, FAULTS, FaultKind},
    heap,
};

/// The state that processes cannot observe.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct EnvironmentState {
    pub(super) monitor: Monitor,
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

impl EnvironmentState {
    fn heap_bytes(&self) -> usize {
        let Self { monitor, cuts, lost, delivered, .. } = self;
        monitor.heap_bytes() + heap::of(cuts) + heap::of(lost) + heap::of(delivered)
    }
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

/// Cached facts about an environment.
#[derive(Clone, Copy)]
pub(super) struct Facts {
    /// See [`Monitor::violated`].
    pub(super) violated: PropertySet,
    /// See [`Monitor::unfulfilled`].
    pub(super) unfulfilled: PropertySet,
    /// See [`Monitor::excused`].
    pub(super) excused: PropertySet,
    /// Whether something is unfinished although every failure is repaired.
    pub(super) waits: bool,
    /// Whether the remaining budget allows a fault at a disk.
    pub(super) harms_disks: bool,
    /// The processes that have ever decided to commit, and likewise to abort.
    commit: ProcessSet,
    abort: ProcessSet,
}

impl Facts {
    pub(super) const fn deciders(self, decision: Decision) -> ProcessSet {
        match decision {
            Decision::Commit => self.commit,
            Decision::Abort => self.abort,
        }
    }
}

/// The interned environments and their memoised transitions.
pub(super) struct EnvironmentTable {
    known: Interner<EnvironmentState>,
    facts: Vec<Facts>,
    turns: Interner<EnvironmentStep>,
    memo: Memo,
    /// Whether to track lost messages, which only matters if timers depend on them.
    keeps_losses: bool,
    /// The blind spots of every environment so far.
    pub(super) blind_spots: BlindSpots,
}

impl EnvironmentTable {
    pub(super) fn new(rule: TimerRule) -> Self {
        let turns = Interner::starting_with(EnvironmentStep::None);
        let keeps_losses = rule == TimerRule::Awaited;
        Self {
            known: Interner::new(),
            facts: Vec::new(),
            turns,
            memo: Memo::new(),
            keeps_losses,
            blind_spots: BlindSpots::default(),
        }
    }

    /// Returns the initial environment.
    pub(super) fn begin(
        &mut self,
        setup: &Setup,
        mut start: EnvironmentState,
        events: &[Event],
    ) -> u32 {
        for event in events {
            start.monitor.see(setup, event);
        }
        self.number(setup, start)
    }

    pub(super) fn at(&self, number: u32) -> &EnvironmentState {
        self.known.value(number)
    }

    pub(super) fn facts(&self, number: u32) -> Facts {
        self.facts[number as usize]
    }

    /// Returns the environment after a step, once the monitor has observed its events.
    pub(super) fn after(
        &mut self,
        setup: &Setup,
        before: u32,
        turn: EnvironmentStep,
        happening: (u32, &[Event]),
    ) -> u32 {
        if turn == EnvironmentStep::None && happening.0 == 0 {
            return before;
        }

        let turn_number = self.turns.number(turn);
        let key = [before, turn_number, happening.0];
        if let Some(known) = self.memo.get(key) {
            return known;
        }

        let mut after = self.known.value(before).clone();
        after.take(setup, turn);
        if !self.keeps_losses {
            after.lost.clear();
        }
        for event in happening.1 {
            after.monitor.see(setup, event);
        }

        let number = self.number(setup, after);
        self.memo.insert(key, number)
    }

    /// Returns an environment with its processes renamed.
    pub(super) fn renamed(&mut self, setup: &Setup, number: u32, names: &Names) -> u32 {
        let mut renamed = self.known.value(number).clone();
        renamed.monitor.rename(names);
        for cut in &mut renamed.cuts {
            (cut.from, cut.to) = (names.of_all(cut.from), names.of_all(cut.to));
        }
        for (from, to) in &mut renamed.lost {
            (*from, *to) = (names.of(*from), names.of(*to));
        }
        renamed.lost.sort_unstable();
        renamed.crashed = names.of_all(renamed.crashed);
        self.number(setup, renamed)
    }

    fn number(&mut self, setup: &Setup, environment: EnvironmentState) -> u32 {
        let number = self.known.number_owning(environment, EnvironmentState::heap_bytes);
        if number as usize == self.facts.len() {
            let EnvironmentState { monitor, left, .. } = self.known.value(number);
            self.blind_spots.extend(monitor.blind_spots());
            let mut allowed = FAULTS.iter().filter(|info| left.count(info.kind) > 0);
            self.facts.push(Facts {
                violated: monitor.violated(setup),
                unfulfilled: monitor.unfulfilled(setup),
                excused: monitor.excused(setup),
                waits: monitor.waits(),
                harms_disks: allowed.any(|info| !info.at_disk(ProcessId(0), 1).is_empty()),
                commit: monitor.decided(Decision::Commit),
                abort: monitor.decided(Decision::Abort),
            });
        }
        number
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn bytes(&self) -> u64 {
        self.known.bytes() + heap::of(&self.facts) as u64 + self.turns.bytes() + self.memo.bytes()
    }
}

impl EnvironmentState {
    pub(super) fn new(monitor: Monitor, left: Budget) -> Self {
        Self {
            monitor,
            left,
            cuts: vec![],
            lost: vec![],
            crashed: ProcessSet::EMPTY,
            delivered: vec![],
        }
    }

    /// Returns whether a message would get through.
    pub(super) fn connects(&self, from: ProcessId, to: ProcessId) -> bool {
        !self.cuts.iter().any(|cut| cut.separates(from, to))
    }

    pub(super) fn take(&mut self, setup: &Setup, turn: EnvironmentStep) {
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
                // Monitors ignore the id of a lost message, so any id will do.
                self.monitor.see(setup, &Event::Lost { message: MessageId(0), why });
            }
            EnvironmentStep::Arrive(from, to) => self.lost.retain(|pair| *pair != (from, to)),
            EnvironmentStep::Cut(cut) => {
                self.left.spend(FaultKind::Cut);
                self.cuts.push(cut);
                self.monitor.see(setup, &Event::Cut { from: cut.from, to: cut.to });
            }
            EnvironmentStep::Heal => {
                self.left.spend(FaultKind::Heal);
                self.cuts.clear();
                self.monitor.see(setup, &Event::Healed);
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
            EnvironmentStep::Timeout { is_idle } => {
                if is_idle {
                    self.monitor.wait();
                }
                self.left.timeouts = self.left.timeouts.map(|left| left.saturating_sub(1));
            }
        }
    }
}
