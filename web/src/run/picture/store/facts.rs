//! The facts of a store's run at one cursor, and the formatting of its names and values.

use coordinator_engine::{
    analysis::{
        history::{History, Row, SerialRun, Statement, VersionState},
        verdict::{Anomaly, Occurrence, Reason, Ruling, TransactionReason, Verdict},
    },
    program::workload::Key,
    snapshot::Snapshot,
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

/// The state of a store at one cursor.
pub(super) struct Facts<'a> {
    pub(super) trace: &'a Trace,
    pub(super) history: History,
    pub(super) snapshot: Snapshot,
    pub(super) blocked: ProcessSet,
    pub(super) anomalies: Vec<Occurrence>,
    /// The results of running the committed transactions one at a time, in every order.
    pub(super) serial_runs: Vec<SerialRun>,
}

impl<'a> Facts<'a> {
    /// Returns the facts after `cursor` steps, or `None` if the run is not a store's.
    pub(super) fn at(trace: &'a Trace, cursor: u32) -> Option<Self> {
        let history = History::at(trace, cursor)?;
        Some(Self {
            trace,
            snapshot: trace.snapshot(cursor),
            blocked: trace.blocked_at(cursor),
            anomalies: Occurrence::all(trace, cursor),
            serial_runs: history.serial_runs(),
            history,
        })
    }

    pub(super) fn name(&self, id: ProcessId) -> &str {
        self.trace.setup.display_name(id)
    }

    pub(super) fn names(&self, set: ProcessSet) -> String {
        self.trace.setup.display_names(set)
    }

    pub(super) fn key(&self, key: u8) -> &str {
        self.trace.setup.key_name(key)
    }

    /// Formats a value of a key. A user's store may leave it unknown.
    pub(super) fn value(&self, key: u8, value: Option<i64>) -> String {
        let known = self.history.workload.key(key).zip(value);
        known.map_or_else(|| "?".into(), |(key, value)| key.format(value))
    }

    /// Returns whether the total of two keys means something: both are money, or the script adds them.
    pub(super) fn can_add(&self, keys: [u8; 2]) -> bool {
        let workload = &self.history.workload;
        keys.iter().all(|key| workload.key(*key).is_some_and(Key::is_money))
            || workload
                .checked_total()
                .is_some_and(|added| keys.iter().all(|key| added.contains(key)))
    }

    /// Returns the anomalies of one kind so far.
    pub(super) fn all(&self, anomaly: Anomaly) -> impl Iterator<Item = &Occurrence> {
        self.anomalies.iter().filter(move |occurrence| occurrence.anomaly == anomaly)
    }

    /// Returns the index of the step in which a client decided to commit, if it has.
    pub(super) fn commit_step(&self, client: ProcessId) -> Option<u32> {
        if !self.history.committed().contains(client) {
            return None;
        }

        let commit = self.history.transactions.get(client.index())?.statements.last()?;
        commit.executed_in
    }

    /// Returns a statement's position in the order in which the statements took effect or failed,
    /// once it has.
    ///
    /// The order in which they were sent would let a delayed read come before the write whose value
    /// it returns.
    pub(super) fn number(&self, statement: &Statement) -> Option<usize> {
        let moment = |of: &Statement| of.executed_in.or(of.ended_in).zip(of.number);
        let own = moment(statement)?;
        let all = self.history.transactions.iter().flat_map(|client| &client.statements);
        Some(all.filter_map(moment).filter(|other| *other <= own).count())
    }

    pub(super) fn is_deadlocked(&self, client: ProcessId) -> bool {
        self.history.deadlock().iter().any(|wait| wait.waiter == client)
    }

    /// Returns whether a row's shard has learned of every commit that changes it. Until then its
    /// value is not wrong.
    pub(super) fn is_settled(&self, row: &Row) -> bool {
        let mut open = row.versions.iter().filter(|version| is_open(version.state));
        !open.any(|version| version.writer.is_some_and(|by| self.history.committed().contains(by)))
    }

    /// Returns the value of a quantity in the serial orders, if they agree on it and it differs
    /// from `actual`.
    pub(super) fn expected(
        &self,
        actual: i64,
        quantity: impl Fn(&SerialRun) -> Option<i64>,
    ) -> Option<i64> {
        let mut all = self.serial_runs.iter().map(quantity);
        let first = all.next()??;
        (first != actual && all.all(|other| other == Some(first))).then_some(first)
    }
}

/// Returns whether a version is neither committed nor undone.
pub(super) const fn is_open(state: VersionState) -> bool {
    matches!(state, VersionState::Uncommitted | VersionState::Prepared)
}

/// Returns the processes that a violation concerns, and their state in words. The violation need
/// not be a named anomaly.
pub(super) fn breach(verdict: &Verdict) -> Option<(ProcessSet, &'static str)> {
    let mut violated =
        verdict.properties.iter().filter(|property| property.ruling == Ruling::Violated);
    violated.find_map(|property| match &property.reason {
        reason if let Some(cycle) = reason.cycle() => {
            Some((cycle.iter().map(|edge| edge.before).collect(), "No serial order fits"))
        }
        Reason::Transactions(TransactionReason::Diverged { commit, abort, .. }) => {
            Some(([commit.0, abort.0].into_iter().collect(), "Disagrees"))
        }
        _ => None,
    })
}
