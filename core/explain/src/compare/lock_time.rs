//! Measures what an order costs other buyers: they wait for its row, or they see it half done.

#[cfg(test)]
mod tests;

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    event::Event,
    scenario::Fault,
    snapshot::{ProcessView, Snapshot},
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Decision, Note, OutcomeStatus, ProcessId, ProtocolFamily, Purpose, WorkOutcome,
};

/// The total time for which a condition has held, up to a cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Period {
    /// The condition has never held.
    Never,
    /// The condition held for this many ticks, and no longer does.
    Ticks(u32),
    /// The condition has held for this many ticks, and still does.
    Open(u32),
}

impl Period {
    /// Returns the ticks so far, or `None` if the condition never held.
    pub const fn ticks(self) -> Option<u32> {
        match self {
            Self::Never => None,
            Self::Ticks(ticks) | Self::Open(ticks) => Some(ticks),
        }
    }

    /// Returns whether the condition still holds.
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Open(_))
    }

    /// Returns the period after a step that comes `elapsed` ticks after the previous one.
    fn after(self, elapsed: u32, holds: bool) -> Self {
        let ticks = match self {
            Self::Never if !holds => return self,
            Self::Never => 0,
            Self::Ticks(ticks) => ticks,
            Self::Open(ticks) => ticks.saturating_add(elapsed),
        };
        if holds { Self::Open(ticks) } else { Self::Ticks(ticks) }
    }
}

/// The effect of a run on other buyers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LockTimes {
    /// The database or service.
    pub database: ProcessId,
    /// The time for which other buyers wait for its row, behind a database lock or a semantic lock.
    pub locked: Period,
    /// The time for which one database shows an order's change while another shows none.
    pub half_done: Period,
    /// The first process that timed out while the row was locked, and the ticks that it had waited.
    pub timeout: Option<(ProcessId, u32)>,
}

impl LockTimes {
    /// Measures the first database in the first `cursor` steps of a run.
    pub fn at(trace: &Trace, cursor: u32) -> Option<Self> {
        Self::of_row(trace, cursor, 0)
    }

    /// Measures the nth database of a built-in commit protocol, a saga, or a locking store with one
    /// transaction. Returns `None` for other runs, which have no single order or need not report
    /// their locks.
    pub fn of_row(trace: &Trace, cursor: u32, nth: usize) -> Option<Self> {
        Self::of_rows(trace, cursor)?.get(nth).copied()
    }

    /// Returns the index and the times of the database whose row a whole run locks longest. A lock
    /// that is never released outlasts any other, and the first of equal rows is chosen.
    pub fn longest(trace: &Trace) -> Option<(usize, Self)> {
        let rows = Self::of_rows(trace, trace.len())?.into_iter().enumerate();
        rows.rev().max_by_key(|(_, row)| (row.locked.is_open(), row.locked.ticks()))
    }

    fn of_rows(trace: &Trace, cursor: u32) -> Option<Vec<Self>> {
        let trace = trace.of_groups();
        let mut orders = Orders::of(trace)?;
        let unlocked = |database| Self {
            database,
            locked: Period::Never,
            half_done: Period::Never,
            timeout: None,
        };
        let mut rows: Vec<_> = trace.setup.workers().into_iter().map(unlocked).collect();
        let mut snapshot = trace.snapshot(0);

        for step in 0..cursor.min(trace.len()) {
            for event in trace.events_of(step) {
                snapshot.apply(event);
                orders.observe(event, &snapshot);
            }

            let elapsed = trace.at(step + 1).0.saturating_sub(trace.at(step).0);
            let is_half_done = orders.is_half_done(&snapshot);
            for (nth, row) in rows.iter_mut().enumerate() {
                if row.locked.is_open() && row.timeout.is_none() {
                    row.timeout = timeout_in(trace, step);
                }

                let is_locked =
                    is_locked(&snapshot.processes[row.database.index()]) || orders.is_marked(nth);
                row.locked = row.locked.after(elapsed, is_locked);
                row.half_done = row.half_done.after(elapsed, is_half_done);
            }
        }
        Some(rows)
    }
}

/// Returns the process whose timer expires in a step, and the ticks for which that timer ran.
fn timeout_in(trace: &Trace, step: u32) -> Option<(ProcessId, u32)> {
    trace.events_of(step).iter().find_map(|event| {
        let Event::TimedOut { process, timer } = *event else { return None };
        let is_start = |event: &Event| {
            matches!(event, Event::Armed { process: owner, timer: armed } if (*owner, *armed) == (process, timer))
        };
        let start = (0..step).rfind(|earlier| trace.events_of(*earlier).iter().any(is_start))?;
        Some((process, trace.at(step + 1).0.saturating_sub(trace.at(start + 1).0)))
    })
}

/// Returns whether a database's row is locked. While the database is down or reading its log, the
/// log decides, because recovery locks the row of a prepared transaction again.
fn is_locked(view: &ProcessView) -> bool {
    let depends_on_log = !view.up || view.status.outcome_status == OutcomeStatus::Undecided;
    (view.up && view.status.locks) || (depends_on_log && is_prepared(view))
}

/// Returns whether a log holds a prepared transaction without its outcome.
fn is_prepared(view: &ProcessView) -> bool {
    let has = |purpose| view.log.iter().any(|record| record.purpose == purpose);
    has(Purpose::Prepare) && !has(Purpose::Decision)
}

const fn loses_data(fault: Fault) -> bool {
    matches!(fault, Fault::LoseLog(_) | Fault::SetBackLog { .. })
}

/// The changes that the orders of a run have made.
enum Orders {
    /// The change at each database that is not read-only.
    Transaction(Vec<(ProcessId, Change)>),
    /// The steps of each saga.
    Sagas(Vec<Vec<SagaStep>>),
}

/// The state of a transaction's change at one database.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Change {
    Absent,
    Prepared,
    Committed,
}

#[derive(Clone, Copy, Default)]
struct SagaStep {
    /// The number of times that the step took effect, less its compensations.
    effects: i32,
    has_semantic_lock: bool,
}

impl Orders {
    fn of(trace: &Trace) -> Option<Self> {
        let Trace { scenario, setup, .. } = trace;
        // Unlike the templates that Play runs, a user's protocol need not report its locks.
        if scenario.program.as_ref().is_some_and(|program| program.commit_point().is_none()) {
            return None;
        }

        match scenario.info().family {
            ProtocolFamily::Design => None,
            ProtocolFamily::AtomicCommit => {
                let votes = setup.workers().into_iter().zip(&scenario.votes);
                let writers = votes.filter(|(_, vote)| **vote != WorkOutcome::ReadOnly);
                Some(Self::Transaction(writers.map(|(id, _)| (id, Change::Absent)).collect()))
            }
            ProtocolFamily::Saga => {
                let steps = vec![SagaStep::default(); scenario.votes.len()];
                Some(Self::Sagas(vec![steps; setup.leaders().len() as usize]))
            }
            // Two-phase locking hides every change until all shards have it.
            ProtocolFamily::Transactions => {
                let is_hidden = scenario.info().id == "kv"
                    && !scenario.protocol.makes_mistake(scenario.options)
                    && !scenario.interventions.iter().any(|given| loses_data(given.fault));
                (is_hidden && setup.leaders().len() == 1).then_some(Self::Transaction(vec![]))
            }
        }
    }

    /// Records an event that `snapshot` already includes.
    fn observe(&mut self, event: &Event, snapshot: &Snapshot) {
        match (self, event) {
            (Self::Transaction(changes), Event::Changed { process, .. }) => {
                if let Some((_, change)) = changes.iter_mut().find(|(id, _)| id == process) {
                    *change = change.after(&snapshot.processes[process.index()]);
                }
            }
            (Self::Sagas(sagas), Event::Noted { note, .. }) => {
                let (saga, step, effects, lock) = match *note {
                    Note::Applied { saga, step } => (saga, step, 1, None),
                    Note::Compensated { saga, step } => (saga, step, -1, Some(false)),
                    Note::Marked { saga, step } => (saga, step, 0, Some(true)),
                    Note::Unmarked { saga, step } => (saga, step, 0, Some(false)),
                    _ => return,
                };
                let steps = sagas.get_mut(usize::from(saga));
                if let Some(step) = steps.and_then(|steps| steps.get_mut(usize::from(step))) {
                    step.effects += effects;
                    step.has_semantic_lock = lock.unwrap_or(step.has_semantic_lock);
                }
            }
            _ => {}
        }
    }

    /// Returns whether a saga holds a semantic lock at the nth service.
    fn is_marked(&self, nth: usize) -> bool {
        let Self::Sagas(sagas) = self else { return false };
        sagas.iter().filter_map(|steps| steps.get(nth)).any(|step| step.has_semantic_lock)
    }

    fn is_half_done(&self, snapshot: &Snapshot) -> bool {
        match self {
            // A reader waits at a locked row, and so cannot see that its change is missing.
            Self::Transaction(changes) => {
                changes.iter().any(|(_, change)| *change == Change::Committed)
                    && changes.iter().any(|(id, change)| {
                        *change != Change::Committed && !is_locked(&snapshot.processes[id.index()])
                    })
            }
            Self::Sagas(sagas) => sagas.iter().any(|steps| {
                let done = steps.iter().filter(|step| step.effects > 0).count();
                (1..steps.len()).contains(&done)
            }),
        }
    }
}

impl Change {
    /// Returns the state of the change once its database has a new status.
    fn after(self, view: &ProcessView) -> Self {
        match (self, view.status.outcome_status) {
            (_, OutcomeStatus::InDoubt) => Self::Prepared,
            (_, OutcomeStatus::Decided(Decision::Abort)) => Self::Absent,
            (Self::Prepared, OutcomeStatus::Decided(Decision::Commit)) => Self::Committed,
            // The database restarted without its log, and has nothing left to commit.
            (Self::Prepared, _) if view.log.is_empty() => Self::Absent,
            _ => self,
        }
    }
}
