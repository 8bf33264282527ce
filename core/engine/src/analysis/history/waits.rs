//! The waits-for graph, as the shards see it.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{History, Row, Verb, Wait};

impl History {
    /// Returns the edges of the waits-for graph.
    pub fn waits(&self) -> Vec<Wait> {
        let mut waits = vec![];
        for row in &self.rows {
            for &waiter in &row.waiters {
                let edge = |blocker| Wait { waiter, blocker, key: row.key };
                waits.extend(self.blockers(row, waiter).into_iter().map(edge));
            }
        }
        waits
    }

    /// Returns a cycle of waits, in order, or nothing if there is no deadlock.
    pub fn deadlock(&self) -> Vec<Wait> {
        self.transactions.iter().find_map(|it| self.cycle_through(it.client)).unwrap_or_default()
    }

    /// Returns a cycle of waits that starts and ends at a transaction.
    pub fn cycle_through(&self, start: ProcessId) -> Option<Vec<Wait>> {
        let mut path = vec![];
        extend_path(&self.waits(), &mut path, start, start).then_some(path)
    }

    /// Returns the holders that conflict with a waiter. A reader that could share their lock waits
    /// for the writers ahead of it in the queue instead.
    pub(super) fn blockers(&self, row: &Row, waiter: ProcessId) -> ProcessSet {
        let only_reads = |client: ProcessId| {
            let statements = self.transaction(client).map_or(&[][..], |it| &it.statements);
            let waiting = statements.iter().rfind(|it| it.waited_in.is_some());
            waiting.is_some_and(|it| it.verb == Verb::Read)
        };

        if row.is_exclusive || !only_reads(waiter) {
            return row.holders.without(ProcessSet::one(waiter));
        }
        let ahead = row.waiters.iter().copied().take_while(|it| *it != waiter);
        ahead.filter(|it| !only_reads(*it)).collect()
    }
}

/// Extends a path of waits from `from` until it reaches `goal`, and returns whether it did.
fn extend_path(waits: &[Wait], path: &mut Vec<Wait>, from: ProcessId, goal: ProcessId) -> bool {
    if path.iter().any(|it| it.waiter == from) {
        return false;
    }

    for wait in waits.iter().filter(|it| it.waiter == from) {
        path.push(*wait);
        if wait.blocker == goal || extend_path(waits, path, wait.blocker, goal) {
            return true;
        }
        path.pop();
    }
    false
}
