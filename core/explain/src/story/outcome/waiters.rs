//! Names the other transactions that a blocked run holds up.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::history::{Failure, History, State, Statement},
    snapshot::Rival,
    trace::Trace,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet, Setup};

use crate::story::words::{agree, group, list, push_new};

const UNTIL: &str = "until the outcome is known";

/// The transactions that wait at the end of a run, or that gave up waiting for a lock that a
/// blocked process still holds.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct Waiters {
    /// The processes at which a rival transaction waits.
    wanted: ProcessSet,
    waiting: Queue,
    timed_out: Queue,
}

impl Waiters {
    pub(super) fn of(trace: &Trace, blocked: ProcessSet) -> Self {
        let last = trace.snapshot(trace.len());
        let has_rival = |id: &ProcessId| last.processes[id.index()].rival == Rival::Waiting;
        let wanted = trace.setup.ids().filter(has_rival).collect();
        let Some(history) = History::at(trace, trace.len()) else {
            return Self { wanted, ..Self::default() };
        };

        let waiting = Queue::of(&history, |client, statement| {
            last.processes[client.index()].up && matches!(statement.state, State::Waiting(_))
        });
        let timed_out = Queue::of(&history, |_, statement| gave_up(&history, statement, blocked));
        Self { wanted, waiting, timed_out }
    }

    /// Returns a clause about the transactions, or `None` if there are none.
    pub(super) fn clause(&self, setup: &Setup) -> Option<String> {
        let mut clauses = Vec::new();
        if !self.wanted.is_empty() {
            let waits = agree(self.wanted, "another transaction waits", "other transactions wait");
            clauses.push(format!("{waits} for rows at {} {UNTIL}", group(setup, self.wanted)));
        }

        let waits = self.waiting.clause(setup, agree(self.waiting.clients, "waits", "wait"));
        clauses.extend(waits.map(|waits| format!("{waits} {UNTIL}")));
        clauses.extend(self.timed_out.clause(setup, "gave up waiting"));
        if clauses.is_empty() { None } else { Some(clauses.join(", and ")) }
    }
}

/// Returns whether a statement timed out behind a lock that a blocked shard still holds.
fn gave_up(history: &History, statement: &Statement, blocked: ProcessSet) -> bool {
    let row = statement.key.and_then(|key| history.row(key));
    statement.state == State::Failed(Failure::Timeout)
        && row.is_some_and(|row| {
            blocked.contains(row.shard)
                && !row.holders.intersection(statement.waited_for).is_empty()
        })
}

/// Some clients of a store, and the keys that they want.
#[derive(Default, PartialEq, Eq)]
struct Queue {
    clients: ProcessSet,
    keys: Vec<u8>,
}

impl Queue {
    fn of(history: &History, is_queued: impl Fn(ProcessId, &Statement) -> bool) -> Self {
        let mut queue = Self::default();
        for transaction in &history.transactions {
            let mut statements = transaction.statements.iter();
            let queued = statements.find(|statement| is_queued(transaction.client, statement));
            if let Some(key) = queued.and_then(|statement| statement.key) {
                queue.clients.insert(transaction.client);
                push_new(&mut queue.keys, key);
            }
        }
        queue
    }

    fn clause(&self, setup: &Setup, verb: &str) -> Option<String> {
        if self.keys.is_empty() {
            return None;
        }
        let keys: Vec<_> = self.keys.iter().map(|key| setup.key_name(*key)).collect();
        Some(format!("{} {verb} for {}", self.names(setup), list(&keys)))
    }

    /// Names the clients. A noun that several share is said once, as in `Customers 2 and 3`.
    fn names(&self, setup: &Setup) -> String {
        let parts = self.clients.into_iter().map(|id| setup.display_name(id).split_once(' '));
        let (nouns, numbers): (Vec<_>, Vec<_>) = parts.collect::<Option<_>>().unwrap_or_default();
        match nouns[..] {
            [noun, _, ..] if nouns.iter().all(|other| *other == noun) => {
                format!("{noun}s {}", list(&numbers))
            }
            _ => setup.display_names(self.clients),
        }
    }
}
