//! Names the other transactions that a blocked run holds up.

use alloc::{format, string::String, vec::Vec};

use crate::{
    analysis::history::{Failure, History, State, Statement},
    protocol::{ProcessId, ProcessSet, Setup},
    snapshot::{Rival, Snapshot},
    story::words::{agree, group, list, push_new},
    trace::Trace,
};

const UNTIL: &str = "until the outcome is known";

/// Returns a clause on the transactions that wait at the end of a run, or that gave up waiting for
/// a lock that a `blocked` process still holds. Returns `None` if there are none.
pub(super) fn clause(trace: &Trace, blocked: ProcessSet) -> Option<String> {
    let setup = &trace.setup;
    let last = trace.snapshot(trace.len());
    let mut clauses = Vec::from_iter(of_rivals(setup, &last));

    if let Some(history) = History::at(trace, trace.len()) {
        let waiting = Queue::of(&history, |client, statement| {
            last.processes[client.index()].up && matches!(statement.state, State::Waiting(_))
        });
        let timed_out = Queue::of(&history, |_, statement| gave_up(&history, statement, blocked));

        let waits = waiting.clause(setup, agree(waiting.clients, "waits", "wait"));
        clauses.extend(waits.map(|waits| format!("{waits} {UNTIL}")));
        clauses.extend(timed_out.clause(setup, "gave up waiting"));
    }
    (!clauses.is_empty()).then(|| clauses.join(", and "))
}

fn of_rivals(setup: &Setup, last: &Snapshot) -> Option<String> {
    let wanted: ProcessSet =
        setup.ids().filter(|id| last.processes[id.index()].rival == Rival::Waiting).collect();
    let waits = agree(wanted, "another transaction waits", "other transactions wait");
    (!wanted.is_empty()).then(|| format!("{waits} for rows at {} {UNTIL}", group(setup, wanted)))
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
#[derive(Default)]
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
        let keys: Vec<_> = self.keys.iter().map(|key| setup.key_name(*key)).collect();
        (!keys.is_empty()).then(|| format!("{} {verb} for {}", self.names(setup), list(&keys)))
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
