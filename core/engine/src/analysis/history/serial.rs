//! The results of running the committed transactions one at a time.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::History;
use crate::program::Workload;

/// The committed transactions, run one at a time in some order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SerialRun {
    /// The transactions, in the order in which they run.
    pub order: Vec<ProcessId>,
    /// The value that each statement reads or writes, by client. The list of a transaction that did
    /// not commit is empty.
    pub values: Vec<Vec<i64>>,
    /// The final value of each key, in the order of [`History::rows`].
    pub rows: Vec<(u8, i64)>,
}

impl SerialRun {
    /// Returns the final value of a key.
    pub fn value(&self, key: u8) -> Option<i64> {
        self.rows.iter().find(|it| it.0 == key).map(|it| it.1)
    }
}

impl History {
    /// Returns the result of every order of the committed transactions, of which there are
    /// at most 24.
    pub fn serial_runs(&self) -> Vec<SerialRun> {
        orders(self.committed()).into_iter().map(|order| self.run_serially(order)).collect()
    }

    /// Returns the distinct values that the serial orders leave in a key, in ascending order.
    pub fn serial_values(&self, key: u8) -> Vec<i64> {
        let mut values: Vec<_> = self.serial_runs().iter().filter_map(|it| it.value(key)).collect();
        values.sort_unstable();
        values.dedup();
        values
    }

    /// Returns a serial order in which every committed statement has the same value as in this run,
    /// and which leaves the same rows once the shards have applied every commit.
    ///
    /// Equal values can hide an anomaly, so this is weaker than the property `SER`.
    pub fn equivalent_serial_run(&self) -> Option<SerialRun> {
        let has_values = |run: &SerialRun| {
            self.transactions.iter().zip(&run.values).all(|(transaction, values)| {
                transaction
                    .statements
                    .iter()
                    .zip(values)
                    .all(|(it, value)| it.value == Some(*value))
            })
        };
        let has_rows = |run: &SerialRun| {
            run.rows.iter().all(|(key, value)| self.final_value(*key) == Some(*value))
        };

        self.serial_runs().into_iter().find(|run| has_values(run) && has_rows(run))
    }

    /// Returns the value that the committed transactions leave in a key, even if its shard is still
    /// in doubt.
    pub fn final_value(&self, key: u8) -> Option<i64> {
        let committed = self.committed();
        let mut versions = self.row(key)?.versions.iter();
        versions.rfind(|it| it.writer.is_none_or(|writer| committed.contains(writer)))?.value
    }

    fn run_serially(&self, order: Vec<ProcessId>) -> SerialRun {
        let mut store = [0; Workload::MAX_KEYS];
        for key in self.workload.keys() {
            store[usize::from(key.index())] = key.initial();
        }

        let mut values = vec![vec![]; self.transactions.len()];
        for client in &order {
            for statement in &self.workload.transactions()[client.index()] {
                // Nobody else writes meanwhile, so the store holds what the transaction last saw.
                let key = usize::from(statement.key());
                if let Some(formula) = statement.formula() {
                    store[key] = formula.evaluate(&|key| store[usize::from(key)]);
                }
                values[client.index()].push(store[key]);
            }
        }

        let rows = self.rows.iter().map(|row| (row.key, store[usize::from(row.key)])).collect();
        SerialRun { order, values, rows }
    }
}

/// Returns every permutation, in lexicographic order.
fn orders(transactions: ProcessSet) -> Vec<Vec<ProcessId>> {
    if transactions.is_empty() {
        return vec![vec![]];
    }
    let starting_with = |first| {
        let rests = orders(transactions.without(ProcessSet::one(first)));
        rests.into_iter().map(move |rest| [vec![first], rest].concat())
    };
    transactions.into_iter().flat_map(starting_with).collect()
}
