//! Evaluates an expression at a cursor of a run, or in a state of a search.

use alloc::vec::Vec;
use core::cell::OnceCell;

use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, Decision, OutcomeStatus, ProcessId, ProcessSet, Setup, Status},
    vocabulary::replication::{CANDIDATE, ELECTED, FOLLOWER},
};

use super::{Atom, Comparison, Counter, Expression, Number, Predicate};
use crate::{
    analysis::{
        costs::MeasuredCosts,
        verdict::{Monitor, Ruling, Verdict},
    },
    fault::Nature,
    snapshot::Snapshot,
    trace::Trace,
};

/// A single state without its history, so that the same code can evaluate trace cursors and search
/// states.
pub(crate) trait StateView {
    /// Returns the processes.
    fn setup(&self) -> &Setup;
    /// Returns the observations so far.
    fn monitor(&self) -> &Monitor;
    /// Returns the status of a process, or `None` if it is down.
    fn own_status(&self, id: ProcessId) -> Option<&Status>;
    /// Like [`Self::own_status`], but a replica has the status of its group.
    fn status(&self, id: ProcessId) -> Option<&Status> {
        let setup = self.setup();
        match self.monitor().leadership(setup) {
            Some(leadership) => self.own_status(leadership.leader_of(setup.group_of(id))?),
            None => self.own_status(id),
        }
    }
    /// Returns the processes that have ever made this decision, including those that are down.
    fn deciders(&self, decision: Decision) -> ProcessSet;
    /// Returns the processes that are blocked.
    fn blocked(&self) -> ProcessSet;
    /// Returns whether some property is violated, whatever happens later.
    fn is_violated(&self) -> bool;
    /// Returns whether the run has ended, or `None` if the state belongs to no single run.
    fn at_end(&self) -> Option<bool>;
}

/// The state of a run at a cursor, without its history.
#[derive(Debug)]
pub(crate) struct TraceState<'a> {
    trace: &'a Trace,
    cursor: u32,
    snapshot: Snapshot,
    monitor: Monitor,
}

impl<'a> TraceState<'a> {
    fn at(trace: &'a Trace, cursor: u32) -> Self {
        let monitor = Monitor::at(trace, cursor);
        Self { trace, cursor, snapshot: trace.snapshot(cursor), monitor }
    }

    /// Advances by one step.
    fn advance(&mut self) {
        for event in self.trace.events_of(self.cursor) {
            self.snapshot.apply(event);
        }
        self.monitor.see_step(self.trace, self.cursor);
        self.cursor += 1;
    }

    /// Returns the first cursor up to `until` whose state satisfies a condition.
    pub(crate) fn first(
        trace: &'a Trace,
        until: u32,
        holds: impl Fn(&Self) -> bool,
    ) -> Option<u32> {
        let mut state = Self::at(trace, 0);
        (0..=until).find(|cursor| {
            if *cursor > 0 {
                state.advance();
            }
            holds(&state)
        })
    }
}

impl StateView for TraceState<'_> {
    fn setup(&self) -> &Setup {
        &self.trace.setup
    }

    fn monitor(&self) -> &Monitor {
        &self.monitor
    }

    fn own_status(&self, id: ProcessId) -> Option<&Status> {
        self.snapshot.status(id)
    }

    fn deciders(&self, decision: Decision) -> ProcessSet {
        self.monitor.decided(decision)
    }

    fn blocked(&self) -> ProcessSet {
        self.trace.blocked_at(self.cursor)
    }

    fn is_violated(&self) -> bool {
        self.monitor.violated(&self.trace.setup) != 0
    }

    fn at_end(&self) -> Option<bool> {
        Some(self.cursor == self.trace.len())
    }
}

/// A point in a run at which expressions are evaluated. Values that they share are computed lazily
/// and cached.
#[derive(Debug)]
pub struct TraceCursor<'a> {
    trace: &'a Trace,
    cursor: u32,
    convention: Convention,
    state: OnceCell<TraceState<'a>>,
    verdict: OnceCell<Verdict>,
    costs: OnceCell<MeasuredCosts>,
}

impl<'a> TraceCursor<'a> {
    /// Creates a view after `cursor` steps, with costs counted by `convention`. The cursor is
    /// clamped to the run's end.
    pub fn new(trace: &'a Trace, cursor: u32, convention: Convention) -> Self {
        Self {
            trace,
            cursor: cursor.min(trace.len()),
            convention,
            state: OnceCell::new(),
            verdict: OnceCell::new(),
            costs: OnceCell::new(),
        }
    }

    /// Creates a view of the end of a run, with costs counted by the R* convention.
    pub fn at_end(trace: &'a Trace) -> Self {
        Self::new(trace, trace.len(), Convention::RStar)
    }

    /// Returns the number of steps taken.
    pub const fn cursor(&self) -> u32 {
        self.cursor
    }

    fn state(&self) -> &TraceState<'a> {
        self.state.get_or_init(|| TraceState::at(self.trace, self.cursor))
    }

    fn verdict(&self) -> &Verdict {
        self.verdict.get_or_init(|| Verdict::at(self.trace, self.cursor))
    }

    /// Returns the ruling on a property, whether or not the protocol promises it.
    fn ruling(&self, id: &str) -> Option<Ruling> {
        let ruling = |verdict: &Verdict| verdict.property(id).map(|it| it.ruling);
        ruling(self.verdict()).or_else(|| ruling(&Verdict::asking(self.trace, self.cursor, &[id])))
    }

    /// Returns the number of faults that took effect.
    pub fn faults(&self) -> u32 {
        let steps = &self.trace.steps[..self.cursor as usize];
        let places = steps.iter().filter_map(|step| step.intervention);
        let interventions = &self.trace.scenario.interventions;
        let is_fault =
            |place: &u16| interventions[usize::from(*place)].fault.nature() == Nature::Fault;
        let faults = places.filter(is_fault);
        bounded(faults.count())
    }

    fn costs(&self) -> &MeasuredCosts {
        self.costs.get_or_init(|| MeasuredCosts::of(self.trace, self.cursor, self.convention))
    }
}

impl Expression {
    /// Returns whether the expression holds at a cursor.
    pub fn holds(&self, at: &TraceCursor<'_>) -> bool {
        match self {
            Self::And(parts) => parts.iter().all(|part| part.holds(at)),
            Self::Or(parts) => parts.iter().any(|part| part.holds(at)),
            Self::Not(part) => !part.holds(at),
            Self::Ever(part) => part.first_step(at).is_some(),
            Self::Atom(atom) => atom.holds(at),
        }
    }

    /// Returns each operand of a top-level `and` and whether it holds, for display as a checklist.
    /// Any other expression is returned as a single item.
    pub fn parts(&self, at: &TraceCursor<'_>) -> Vec<(&Self, bool)> {
        let parts = match self {
            Self::And(parts) => parts.as_slice(),
            other => core::slice::from_ref(other),
        };
        parts.iter().map(|part| (part, part.holds(at))).collect()
    }

    /// Returns the first false conjunct and the cursor at which it fails, or `None` if the
    /// expression holds. The cursor is that of `at`, except for `not ever …`, which fails when its
    /// condition first holds.
    pub fn failure(&self, at: &TraceCursor<'_>) -> Option<(&Self, u32)> {
        let (part, _) = self.parts(at).into_iter().find(|(_, holds)| !holds)?;
        let happened = match part {
            Self::Not(inner) => match &**inner {
                Self::Ever(inner) => inner.first_step(at),
                _ => None,
            },
            _ => None,
        };
        Some((part, happened.unwrap_or(at.cursor)))
    }

    /// Returns the first cursor up to `at` at which the expression holds. It must be a single-state
    /// expression.
    fn first_step(&self, at: &TraceCursor<'_>) -> Option<u32> {
        TraceState::first(at.trace, at.cursor, |state| self.holds_in(state))
    }

    /// Returns the first cursor at which the expression holds, if any. It must be
    /// [searchable](Self::searchable).
    pub fn first_cursor(&self, trace: &Trace) -> Option<u32> {
        TraceState::first(trace, trace.len(), |state| self.holds_in(state))
    }

    /// Returns whether the expression holds in the final state of a run. It must be
    /// [searchable](Self::searchable).
    pub(crate) fn holds_in_the_end(&self, trace: &Trace) -> bool {
        self.holds_in(&TraceState::at(trace, trace.len()))
    }

    /// Returns whether the expression holds in a state. It must be valid inside `ever`, or
    /// [searchable](Self::searchable).
    pub(crate) fn holds_in(&self, state: &impl StateView) -> bool {
        match self {
            Self::And(parts) => parts.iter().all(|part| part.holds_in(state)),
            Self::Or(parts) => parts.iter().any(|part| part.holds_in(state)),
            Self::Not(part) => !part.holds_in(state),
            Self::Ever(_) => unreachable!("`ever` is refused within `ever` and in a search"),
            Self::Atom(atom) => atom
                .holds_in(state)
                .expect("what a single state does not show is refused beforehand"),
        }
    }
}

impl Atom {
    fn holds(&self, at: &TraceCursor<'_>) -> bool {
        match self {
            Self::Holds(id) => at.ruling(id) == Some(Ruling::Holds),
            Self::Violated(None) => at.verdict().violated().is_some(),
            Self::Violated(Some(id)) => at.ruling(id) == Some(Ruling::Violated),
            Self::Compare(left, comparison, right) => {
                let numbers = (left.value(at), right.value(at));
                matches!(numbers, (Some(left), Some(right)) if comparison.holds(left, right))
            }
            Self::AtEnd | Self::Is(..) | Self::Decided(..) | Self::State(..) => {
                self.holds_in(at.state()).expect("these are seen in a single state")
            }
        }
    }

    /// Evaluates the atom, or returns `None` if a single state does not determine it.
    fn holds_in(&self, state: &impl StateView) -> Option<bool> {
        Some(match self {
            Self::AtEnd => return state.at_end(),
            Self::Is(predicate, ids) if ids.is_empty() => {
                state.setup().ids().any(|id| predicate.holds(state, id))
            }
            Self::Is(predicate, ids) => ids.iter().all(|id| predicate.holds(state, *id)),
            Self::Decided(decision, None) => !state.deciders(*decision).is_empty(),
            Self::Decided(decision, Some(id)) => {
                state.deciders(*decision).contains(state.setup().group_of(*id))
            }
            Self::State(id, name) => {
                // These states describe a replica's part in its group, and no group has them.
                let is_own = [FOLLOWER, CANDIDATE, ELECTED].contains(&name.as_ref());
                let status = if is_own { state.own_status(*id) } else { state.status(*id) };
                status.is_some_and(|status| status.state == *name)
            }
            Self::Violated(None) => state.is_violated(),
            Self::Holds(_) | Self::Violated(Some(_)) | Self::Compare(..) => return None,
        })
    }
}

impl Predicate {
    fn holds(self, state: &impl StateView, id: ProcessId) -> bool {
        let status = state.status(id);
        match self {
            Self::Blocked => state.blocked().contains(state.setup().group_of(id)),
            Self::InDoubt => status.is_some_and(|it| it.outcome_status == OutcomeStatus::InDoubt),
            Self::Up => state.own_status(id).is_some(),
            Self::Down => state.own_status(id).is_none(),
            Self::Locks => status.is_some_and(|it| it.locks),
            Self::Knows => {
                status.is_some_and(|it| matches!(it.outcome_status, OutcomeStatus::Decided(_)))
            }
        }
    }
}

impl Comparison {
    const fn holds(self, left: i64, right: i64) -> bool {
        match self {
            Self::Equal => left == right,
            Self::NotEqual => left != right,
            Self::Less => left < right,
            Self::AtMost => left <= right,
            Self::More => left > right,
            Self::AtLeast => left >= right,
        }
    }
}

impl Number {
    /// Returns the value at a cursor, or `None` if it overflows 64 bits.
    pub fn value(&self, at: &TraceCursor<'_>) -> Option<i64> {
        Some(match self {
            Self::Literal(value) => i64::from(*value),
            Self::Participants => i64::from(at.trace.setup.participants),
            Self::Counted(counter, process) => i64::from(counter.value(at, *process)),
            Self::Add(left, right) => left.value(at)?.checked_add(right.value(at)?)?,
            Self::Subtract(left, right) => left.value(at)?.checked_sub(right.value(at)?)?,
            Self::Multiply(left, right) => left.value(at)?.checked_mul(right.value(at)?)?,
        })
    }
}

impl Counter {
    fn value(self, at: &TraceCursor<'_>, process: Option<ProcessId>) -> u32 {
        let costs = at.costs();
        let counts = process.map_or(&costs.total, |id| &costs.by_process[id.index()]);
        match self {
            Self::Messages => counts.messages,
            Self::Delivered => counts.delivered,
            Self::Delays => counts.delays,
            Self::ForcedWrites => counts.forced_writes,
            Self::LazyWrites => counts.lazy_writes,
            Self::Lost => counts.lost,
            Self::Repeated => counts.repeated,
            Self::BlockedTicks => counts.blocked_ticks,
            Self::DoubtTicks => counts.doubt_ticks,
            Self::LockTicks => counts.lock_ticks,
            Self::Steps => at.cursor,
            Self::Ticks => at.trace.at(at.cursor).0,
            Self::Faults => at.faults(),
        }
    }
}
