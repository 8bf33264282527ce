//! The locks that a script requests, and the cycles of waits that they allow.
//!
//! A transaction keeps its locks until it ends. If some transactions can deadlock at all, they can
//! therefore do so by running one after the other up to the statements at which they wait, while no
//! other transaction runs. The search tries each choice of those statements, of which the limits of
//! a script allow fewer than 9⁴.

use alloc::vec::Vec;
use core::iter;

use coordinator_protocols::protocol::{Level, Operation};

use super::Remedy;
use crate::program::Workload;

/// The lock requests of each transaction of a script, in order.
#[derive(Clone)]
pub(super) struct Locks(Vec<Vec<Request>>);

/// A statement's request for a lock.
#[derive(Clone, Copy)]
struct Request {
    /// The position of the statement in its transaction.
    place: usize,
    key: u8,
    is_exclusive: bool,
}

/// A transaction that has stopped at a request.
#[derive(Clone, Copy)]
struct Waiter<'a> {
    transaction: u8,
    held: &'a [Request],
    wanted: Request,
}

impl Request {
    const fn conflicts(self, other: Self) -> bool {
        self.key == other.key && (self.is_exclusive || other.is_exclusive)
    }
}

impl Waiter<'_> {
    /// Returns whether two transactions can hold their locks at the same time.
    fn coexists(self, other: Self) -> bool {
        self.transaction != other.transaction && !self.held.iter().any(|own| other.blocks(*own))
    }

    fn blocks(self, request: Request) -> bool {
        self.held.iter().any(|held| held.conflicts(request))
    }

    /// Returns whether this transaction waits for a holder, or as a reader behind a writer in the
    /// queue. A writer also waits behind others, but then for their holders too, which makes a
    /// shorter cycle.
    fn waits_for(self, other: Self) -> bool {
        let is_behind = !self.wanted.is_exclusive && other.wanted.conflicts(self.wanted);
        is_behind || other.blocks(self.wanted)
    }
}

impl Locks {
    /// Returns the requests at a level. A retry has none, because it stands for an attempt after
    /// the first has ended.
    pub(super) fn of(workload: &Workload, level: Level) -> Self {
        let takes_lock = |operation: &Operation| match level {
            Level::NoIsolation => false,
            Level::ReadCommitted | Level::ShardSnapshot | Level::Snapshot => {
                operation.is_exclusive()
            }
            Level::Serialisable => true,
        };
        let requests = |(transaction, operations): (usize, &Vec<Operation>)| {
            if workload.original_of(transaction).is_some() {
                return Vec::new();
            }
            let locking = operations.iter().enumerate().filter(|(_, it)| takes_lock(it));
            without_repeats(locking.map(|(place, operation)| Request {
                place,
                key: operation.object,
                is_exclusive: operation.is_exclusive(),
            }))
        };
        Self(workload.script().transactions.iter().enumerate().map(requests).collect())
    }

    /// Returns the turns that lead to a shortest cycle of waits, if there is one.
    pub(super) fn order_to_deadlock(&self) -> Option<Vec<u8>> {
        let mut cycle = self.cycle()?;
        let before = |waiter: &Waiter<'_>| iter::repeat_n(waiter.transaction, waiter.wanted.place);
        let mut order: Vec<u8> = cycle.iter().flat_map(before).collect();

        // A reader may have to find a writer in the queue.
        cycle.sort_by_key(|waiter| !waiter.wanted.is_exclusive);
        order.extend(cycle.iter().map(|waiter| waiter.transaction));
        Some(order)
    }

    /// Returns a change after which there is no cycle. Reading `for update` is preferred, because
    /// it moves no statement.
    pub(super) fn remedy(&self) -> Option<Remedy> {
        let mut keys = self.contended_keys();
        keys.retain(|key| !self.upgraders(*key).is_empty());

        let mut lock_order = Vec::new();
        if self.without_upgrades(&keys).cycle().is_none() {
            // Keep only the keys that are needed to prevent the cycle.
            for key in keys.clone() {
                let others: Vec<u8> = keys.iter().copied().filter(|other| *other != key).collect();
                if self.without_upgrades(&others).cycle().is_none() {
                    keys = others;
                }
            }
        } else {
            lock_order = self.keys_to_order();
        }

        let changed = self.without_upgrades(&keys).sorted(&lock_order);
        let for_update = keys.into_iter().map(|key| (key, self.upgraders(key))).collect();
        changed.cycle().is_none().then_some(Remedy { lock_order, for_update })
    }

    fn transactions(&self) -> impl Iterator<Item = (u8, &[Request])> {
        (0..).zip(self.0.iter().map(Vec::as_slice))
    }

    /// Returns a shortest cycle, in which each transaction waits for the next.
    fn cycle(&self) -> Option<Vec<Waiter<'_>>> {
        let mut waiters = Vec::new();
        for (transaction, requests) in self.transactions() {
            let waiter = |at| Waiter { transaction, held: &requests[..at], wanted: requests[at] };
            waiters.extend((0..requests.len()).map(waiter));
        }

        let mut path = Vec::new();
        (2..=self.0.len()).any(|length| close(&mut path, &waiters, length)).then_some(path)
    }

    /// Returns the keys for which one transaction can wait for another, in order of first use.
    fn contended_keys(&self) -> Vec<u8> {
        let mut keys = Vec::new();
        for (transaction, requests) in self.transactions() {
            for request in requests {
                let others = self.transactions().filter(|(other, _)| *other != transaction);
                let is_contended =
                    others.flat_map(|(_, theirs)| theirs).any(|other| other.conflicts(*request));
                if is_contended && !keys.contains(&request.key) {
                    keys.push(request.key);
                }
            }
        }
        keys
    }

    /// Returns each contended key that a transaction locks together with another. Ordering only the
    /// keys of one cycle could leave a second cycle, or create one.
    fn keys_to_order(&self) -> Vec<u8> {
        let contended = self.contended_keys();
        let is_combined = |key: &u8| {
            self.0.iter().any(|requests| {
                requests.iter().any(|own| own.key == *key)
                    && requests.iter().any(|own| own.key != *key && contended.contains(&own.key))
            })
        };
        contended.iter().copied().filter(is_combined).collect()
    }

    /// Returns the transactions that request a shared lock on a key, and later an exclusive one.
    fn upgraders(&self, key: u8) -> Vec<u8> {
        let upgrades =
            |requests: &[Request]| requests.iter().filter(|it| it.key == key).count() > 1;
        self.transactions().filter(|(_, own)| upgrades(own)).map(|(number, _)| number).collect()
    }

    /// Returns a copy in which a transaction that would upgrade its lock on one of `keys` reads
    /// that key `for update`.
    fn without_upgrades(&self, keys: &[u8]) -> Self {
        let strengthened = |requests: &Vec<Request>| {
            without_repeats(requests.iter().map(|request| {
                let is_upgraded = keys.contains(&request.key)
                    && requests.iter().any(|own| own.key == request.key && own.is_exclusive);
                Request { is_exclusive: request.is_exclusive || is_upgraded, ..*request }
            }))
        };
        Self(self.0.iter().map(strengthened).collect())
    }

    /// Returns a copy in which every transaction locks the keys of `order` in that order.
    fn sorted(mut self, order: &[u8]) -> Self {
        for requests in &mut self.0 {
            requests.sort_by_key(|request| order.iter().position(|key| *key == request.key));
        }
        self
    }
}

/// Leaves out each request for a lock that its transaction already holds.
fn without_repeats(requests: impl Iterator<Item = Request>) -> Vec<Request> {
    let mut kept: Vec<Request> = Vec::new();
    for request in requests {
        let covers = |held: &Request| {
            held.key == request.key && (held.is_exclusive || !request.is_exclusive)
        };
        if !kept.iter().any(covers) {
            kept.push(request);
        }
    }
    kept
}

/// Extends a path of waits to a cycle of `length` transactions that starts at its lowest, and
/// returns whether it did.
fn close<'a>(path: &mut Vec<Waiter<'a>>, waiters: &[Waiter<'a>], length: usize) -> bool {
    if path.len() == length {
        return path[length - 1].waits_for(path[0]);
    }

    for &next in waiters {
        let fits = path.first().is_none_or(|first| first.transaction < next.transaction)
            && path.last().is_none_or(|last| last.waits_for(next))
            && path.iter().all(|earlier| earlier.coexists(next));
        if fits {
            path.push(next);
            if close(path, waiters, length) {
                return true;
            }
            path.pop();
        }
    }
    false
}
