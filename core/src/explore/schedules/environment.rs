//! What is neither in a process nor in flight: what was seen so far, which faults are left, and which
//! links are cut.

use alloc::{vec, vec::Vec};

use super::{
    cuts::Cut,
    interner::{Interner, Memo},
    timing::TimerRule,
};
use crate::{
    analysis::verdict::{Monitor, PropertySet},
    event::{Event, Loss, MessageId},
    explore::query::Query,
    fault::{Budget, FaultKind},
    protocol::{Decision, Names, ProcessId, ProcessSet, Setup},
};

/// Everything that processes do not know.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct EnvironmentState {
    pub(super) monitor: Monitor,
    /// The faults that are left.
    pub(super) left: Budget,
    /// The cuts that have not healed.
    pub(super) cuts: Vec<Cut>,
    /// From whom to whom the last message was lost, in order.
    pub(super) lost: Vec<(ProcessId, ProcessId)>,
    /// Which processes have crashed at some time.
    pub(super) crashed: ProcessSet,
}

/// What happens to the environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum EnvironmentStep {
    /// No change.
    None,
    /// A fault or repair that processes notice, or that nothing else is to be said of.
    Fault(FaultKind),
    /// A machine stops, by a fault of this kind.
    Halt(FaultKind, ProcessSet),
    /// A message is lost: by a fault, or because its receiver was down.
    Lose(ProcessId, ProcessId, Loss),
    /// A message arrives.
    Arrive(ProcessId, ProcessId),
    /// The network splits.
    Cut(Cut),
    /// It is whole again.
    Heal,
    /// A timer fires; `is_idle` if nothing else could happen.
    Timeout { is_idle: bool },
}

impl EnvironmentStep {
    /// What a fault of a kind at a process of a machine, or a repair, does to the environment.
    pub(super) fn of_a_process(kind: FaultKind, machine: ProcessSet) -> Self {
        if kind.info().halts { Self::Halt(kind, machine) } else { Self::Fault(kind) }
    }
}

/// What is known of an environment without looking at it again.
#[derive(Clone, Copy)]
pub(super) struct Facts {
    /// As [`Monitor::violated`].
    pub(super) violated: PropertySet,
    /// As [`Monitor::unfulfilled`].
    pub(super) unfulfilled: PropertySet,
    /// As [`Monitor::excused`].
    pub(super) excused: PropertySet,
    /// Whether something has yet to end, although nothing is left to be repaired.
    pub(super) waits: bool,
    /// Who has ever decided to commit, and to abort.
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

/// Every environment that was met, and what follows from each.
pub(super) struct EnvironmentTable {
    known: Interner<EnvironmentState>,
    facts: Vec<Facts>,
    turns: Interner<EnvironmentStep>,
    memo: Memo,
    /// Whether it matters which messages were lost: only timers that know would look.
    keeps_losses: bool,
}

impl EnvironmentTable {
    pub(super) fn new(rule: TimerRule) -> Self {
        let mut turns = Interner::new();
        turns.number(EnvironmentStep::None);
        let keeps_losses = rule == TimerRule::Awaited;
        Self { known: Interner::new(), facts: Vec::new(), turns, memo: Memo::new(), keeps_losses }
    }

    /// The environment in which everything begins.
    pub(super) fn begin(&mut self, setup: &Setup, query: &Query, events: &[Event]) -> u32 {
        let mut monitor = Monitor::new(query.scenario.info(), setup);
        for event in events {
            monitor.see(setup, event);
        }
        self.number(setup, EnvironmentState::new(monitor, query.budget))
    }

    pub(super) fn at(&self, number: u32) -> &EnvironmentState {
        self.known.value(number)
    }

    pub(super) fn facts(&self, number: u32) -> Facts {
        self.facts[number as usize]
    }

    /// The environment after a turn, and after a monitor has seen what happened.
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
        let (place, new) = self.memo.place([before, turn_number, happening.0]);
        if !new {
            return self.memo.result(place);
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
        self.memo.learn(number)
    }

    /// The same environment with other names.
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
        let number = self.known.number(environment);
        if number as usize == self.facts.len() {
            let monitor = &self.known.value(number).monitor;
            self.facts.push(Facts {
                violated: monitor.violated(setup),
                unfulfilled: monitor.unfulfilled(setup),
                excused: monitor.excused(setup),
                waits: monitor.waits(),
                commit: monitor.decided(Decision::Commit),
                abort: monitor.decided(Decision::Abort),
            });
        }
        number
    }

    /// About how many bytes are held.
    pub(super) fn bytes(&self) -> u64 {
        // What a monitor's memory points to is taken to be as much again.
        2 * self.known.bytes() + self.turns.bytes() + self.memo.bytes()
    }
}

impl EnvironmentState {
    pub(super) fn new(monitor: Monitor, left: Budget) -> Self {
        Self { monitor, left, cuts: vec![], lost: vec![], crashed: ProcessSet::EMPTY }
    }

    /// Whether a message would get through.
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
                // Which message it was is nothing to a monitor.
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
            EnvironmentStep::Timeout { is_idle } => {
                if is_idle {
                    self.monitor.wait();
                }
                self.left.timeouts = self.left.timeouts.map(|left| left.saturating_sub(1));
            }
        }
    }
}
