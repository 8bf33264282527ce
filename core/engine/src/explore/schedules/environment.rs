//! The search state outside processes and messages: a monitor, and the [`Conditions`].
//!
//! The two parts are interned separately. A search has few conditions, so they stay in the
//! processor's cache, and each monitor is copied and judged once for all of them.

use alloc::vec::Vec;

use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, Names, ProcessId, ProcessSet, Setup},
};

use super::{
    conditions::{Conditions, EnvironmentStep},
    cuts::Cut,
    interner::{Interner, Memo},
    node_transitions::Happening,
    timing::TimerRule,
};
use crate::{
    analysis::verdict::{BlindSpots, Monitor, PropertySet},
    event::{Event, MessageId},
    explore::Query,
    fault::FAULTS,
    heap,
};

/// Cached facts about a monitor.
pub(super) struct Facts {
    /// See [`Monitor::violated`].
    pub(super) violated: PropertySet,
    /// See [`Monitor::unfulfilled`].
    pub(super) unfulfilled: PropertySet,
    /// See [`Monitor::violated_and_excused`].
    pub(super) excused: PropertySet,
    /// Whether something is unfinished although every failure is repaired.
    pub(super) waits: bool,
    /// The processes that have ever decided to commit, and likewise to abort.
    commit: ProcessSet,
    abort: ProcessSet,
}

impl Facts {
    pub(super) const fn deciders(&self, decision: Decision) -> ProcessSet {
        match decision {
            Decision::Commit => self.commit,
            Decision::Abort => self.abort,
        }
    }
}

/// Cached facts about a remaining budget.
#[derive(Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub(super) struct BudgetFacts {
    /// Whether it allows a fault at a disk.
    pub(super) harms_disks: bool,
    /// See [`Budget::halts`](crate::fault::Budget::halts).
    pub(super) halts: bool,
    /// See [`Query::is_fused`].
    pub(super) is_fused: bool,
    /// See [`Query::orders_timeouts`].
    pub(super) orders_timeouts: bool,
}

/// The ids of the two parts of an environment.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Parts {
    monitor: u32,
    conditions: u32,
}

/// The interned environments and their memoised transitions.
pub(super) struct EnvironmentTable {
    setup: Setup,
    query: Query,
    parts: Vec<Parts>,
    /// The id of each pair of parts.
    ids: Memo,
    monitors: Interner<Monitor>,
    facts: Vec<Facts>,
    monitor_steps: Memo,
    conditions: Interner<Conditions>,
    budget_facts: Vec<BudgetFacts>,
    condition_steps: Memo,
    cuts: Interner<Cut>,
    /// Whether to track lost messages, which only matters if timers depend on them.
    keeps_losses: bool,
    /// The blind spots of every environment so far.
    pub(super) blind_spots: BlindSpots,
}

impl EnvironmentTable {
    pub(super) fn new(setup: &Setup, query: &Query, rule: TimerRule) -> Self {
        Self {
            setup: setup.clone(),
            query: query.clone(),
            parts: Vec::new(),
            ids: Memo::new(),
            monitors: Interner::new(),
            facts: Vec::new(),
            monitor_steps: Memo::new(),
            conditions: Interner::new(),
            budget_facts: Vec::new(),
            condition_steps: Memo::new(),
            cuts: Interner::new(),
            keeps_losses: rule == TimerRule::Awaited,
            blind_spots: BlindSpots::default(),
        }
    }

    /// Returns the initial environment.
    pub(super) fn begin(&mut self, mut monitor: Monitor, events: &[Event]) -> u32 {
        for event in events {
            monitor.see(&self.setup, event);
        }
        let conditions = self.conditions_number(Conditions::new(self.query.budget));
        let monitor = self.monitor_number(monitor);
        self.number(Parts { monitor, conditions })
    }

    pub(super) fn conditions(&self, number: u32) -> &Conditions {
        self.conditions.value(self.parts[number as usize].conditions)
    }

    pub(super) fn budget_facts(&self, number: u32) -> BudgetFacts {
        self.budget_facts[self.parts[number as usize].conditions as usize]
    }

    pub(super) fn monitor(&self, number: u32) -> &Monitor {
        self.monitors.value(self.parts[number as usize].monitor)
    }

    pub(super) fn facts(&self, number: u32) -> &Facts {
        &self.facts[self.parts[number as usize].monitor as usize]
    }

    /// Returns the environment after a step, once the monitor has observed its events. `happening`
    /// is 0 if there are none.
    pub(super) fn after(
        &mut self,
        before: u32,
        turn: EnvironmentStep,
        happening: u32,
        happenings: &Interner<Happening>,
    ) -> u32 {
        let old = self.parts[before as usize];
        let mut new = old;
        let [kind, detail] = self.code(turn);
        if kind != 0 {
            let key = [old.conditions, kind, detail];
            new.conditions = self.condition_steps.get(key).unwrap_or_else(|| {
                let after = self.conditions_after(old.conditions, turn);
                self.condition_steps.insert(key, after)
            });
        }

        // Steps that look the same to a monitor share a code, and so a memo entry.
        let seen = match turn {
            EnvironmentStep::Lose(.., why) => 1 + why as u32,
            EnvironmentStep::Heal => 4,
            EnvironmentStep::Timeout { is_idle: true } => 5,
            EnvironmentStep::Cut(_) => 6 + detail,
            _ => 0,
        };
        if seen != 0 || happening != 0 {
            let key = [old.monitor, seen, happening];
            new.monitor = self.monitor_steps.get(key).unwrap_or_else(|| {
                let after = self.monitor_after(old.monitor, turn, happenings.value(happening));
                self.monitor_steps.insert(key, after)
            });
        }

        if new == old { before } else { self.number(new) }
    }

    /// Encodes what a step does to the conditions. Hashing the step itself would take longer than
    /// the rest of a transition.
    fn code(&mut self, turn: EnvironmentStep) -> [u32; 2] {
        let link = |from: ProcessId, to: ProcessId| u32::from(from.0) << 8 | u32::from(to.0);
        match turn {
            EnvironmentStep::None => [0, 0],
            EnvironmentStep::Fault(kind) => [1, kind as u32],
            EnvironmentStep::Halt(kind, machine) => {
                [2 | (kind as u32) << 8, bounded(machine.bits())]
            }
            EnvironmentStep::Lose(from, to, why) => [3 | (why as u32) << 8, link(from, to)],
            EnvironmentStep::Arrive(from, to) => [4, link(from, to)],
            EnvironmentStep::Cut(cut) => [5, self.cuts.number(cut)],
            EnvironmentStep::Heal => [6, 0],
            EnvironmentStep::EndFaults => [7, 0],
            EnvironmentStep::Timeout { .. } => [8, 0],
            EnvironmentStep::Forget(gone) => [9, bounded(gone.bits())],
            EnvironmentStep::Remember(envelope) => [10, envelope],
        }
    }

    #[inline(never)]
    fn conditions_after(&mut self, before: u32, turn: EnvironmentStep) -> u32 {
        let mut after = self.conditions.value(before).clone();
        after.take(turn);
        if !self.keeps_losses {
            after.lost.clear();
        }
        self.conditions_number(after)
    }

    #[inline(never)]
    fn monitor_after(&mut self, before: u32, turn: EnvironmentStep, happening: &Happening) -> u32 {
        let (mut monitor, setup) = (self.monitors.value(before).clone(), &self.setup);
        match turn {
            // Monitors ignore the id of a lost message, so any id will do.
            EnvironmentStep::Lose(.., why) => {
                monitor.see(setup, &Event::Lost { message: MessageId(0), why });
            }
            EnvironmentStep::Cut(Cut { from, to, .. }) => {
                monitor.see(setup, &Event::Cut { from, to });
            }
            EnvironmentStep::Heal => monitor.see(setup, &Event::Healed),
            EnvironmentStep::Timeout { is_idle: true } => monitor.wait(),
            _ => {}
        }

        for step in happening {
            for event in step {
                monitor.see(setup, event);
            }
            self.blind_spots.extend(monitor.blind_spots());
        }
        self.monitor_number(monitor)
    }

    /// Returns an environment with its processes renamed.
    pub(super) fn renamed(&mut self, number: u32, names: &Names) -> u32 {
        let (mut monitor, mut conditions) =
            (self.monitor(number).clone(), self.conditions(number).clone());
        monitor.rename(names);
        conditions.rename(names);

        let monitor = self.monitor_number(monitor);
        let conditions = self.conditions_number(conditions);
        self.number(Parts { monitor, conditions })
    }

    fn number(&mut self, parts: Parts) -> u32 {
        let key = [parts.monitor, parts.conditions, 0];
        self.ids.get(key).unwrap_or_else(|| {
            self.parts.push(parts);
            self.ids.insert(key, bounded(self.parts.len() - 1))
        })
    }

    fn monitor_number(&mut self, monitor: Monitor) -> u32 {
        let number = self.monitors.number_owning(monitor, Monitor::heap_bytes);
        if number as usize == self.facts.len() {
            let (monitor, setup) = (self.monitors.value(number), &self.setup);
            self.blind_spots.extend(monitor.blind_spots());
            let (violated, excused) = monitor.violated_and_excused(setup);
            self.facts.push(Facts {
                violated,
                unfulfilled: monitor.unfulfilled(setup),
                excused,
                waits: monitor.waits(),
                commit: monitor.decided(Decision::Commit),
                abort: monitor.decided(Decision::Abort),
            });
        }
        number
    }

    fn conditions_number(&mut self, conditions: Conditions) -> u32 {
        let left = conditions.left;
        let number = self.conditions.number_owning(conditions, Conditions::heap_bytes);
        if number as usize == self.budget_facts.len() {
            let mut allowed = FAULTS.iter().filter(|info| left.count(info.kind) > 0);
            self.budget_facts.push(BudgetFacts {
                harms_disks: allowed.any(|info| !info.at_disk(ProcessId(0), 1).is_empty()),
                halts: left.halts(),
                is_fused: self.query.is_fused(&left),
                orders_timeouts: self.query.orders_timeouts(&self.setup, &left),
            });
        }
        number
    }

    /// Returns the approximate memory use in bytes.
    pub(super) fn bytes(&self) -> u64 {
        let lists = heap::of(&self.parts) + heap::of(&self.facts) + heap::of(&self.budget_facts);
        let memos = self.ids.bytes() + self.monitor_steps.bytes() + self.condition_steps.bytes();
        self.monitors.bytes() + self.conditions.bytes() + memos + lists as u64
    }
}
