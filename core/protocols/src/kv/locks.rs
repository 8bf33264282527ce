//! Key locks and their wait queue (BHG 3.5, strict two-phase locking). A transaction is identified
//! by its client, and lower numbers are older.

use alloc::{vec, vec::Vec};

use super::{Request, keys::NAMES};
use crate::protocol::{ProcessId, ProcessSet};

/// The locks of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Locks {
    /// The locks, by key. In a correct store, a lock is either shared or has one holder.
    held: Vec<Held>,
    /// The waiting requests, in arrival order.
    queue: Vec<Wish>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Held {
    shared: ProcessSet,
    exclusive: ProcessSet,
}

/// An operation that a client requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Wish {
    pub(super) client: ProcessId,
    pub(super) request: Request,
}

impl Wish {
    pub(super) const fn key(self) -> u8 {
        self.request.operation.object
    }

    pub(super) const fn is_exclusive(self) -> bool {
        self.request.operation.is_exclusive()
    }

    /// Returns whether two requests conflict.
    fn conflicts(self, other: Self) -> bool {
        self.client != other.client
            && self.key() == other.key()
            && (self.is_exclusive() || other.is_exclusive())
    }
}

impl Locks {
    pub(super) fn new() -> Self {
        Self { held: vec![Held::default(); NAMES.len()], queue: vec![] }
    }

    /// Returns the transactions that a request must wait for: conflicting holders and earlier
    /// requesters. An upgrade bypasses the queue, because all queued requests already wait for its
    /// holder. Requests that wait without needing a lock do not delay others.
    pub(super) fn in_the_way(&self, wish: Wish, needs_lock: impl Fn(Wish) -> bool) -> ProcessSet {
        let held = self.held[usize::from(wish.key())];
        let holders =
            if wish.is_exclusive() { held.shared.union(held.exclusive) } else { held.exclusive };
        let own = ProcessSet::one(wish.client);
        // A holder bypasses the queue, because those in it may be waiting for its lock.
        if held.shared.union(held.exclusive).contains(wish.client) {
            return holders.without(own);
        }

        let ahead = self.queue.iter().take_while(|other| other.client != wish.client);
        let before = ahead.filter(|other| needs_lock(**other) && wish.conflicts(**other));
        holders.union(before.map(|other| other.client).collect()).without(own)
    }

    pub(super) fn take(&mut self, wish: Wish) {
        let held = &mut self.held[usize::from(wish.key())];
        if wish.is_exclusive() {
            held.exclusive.insert(wish.client);
        } else {
            held.shared.insert(wish.client);
        }
    }

    /// Reacquires the locks of a transaction that is in doubt after a restart.
    pub(super) fn take_again(&mut self, client: ProcessId, keys: &[u8]) {
        for key in keys {
            self.held[usize::from(*key)].exclusive.insert(client);
        }
    }

    pub(super) fn wait(&mut self, wish: Wish) {
        self.queue.push(wish);
    }

    /// Releases all locks of a transaction and cancels its requests.
    pub(super) fn release(&mut self, client: ProcessId) {
        self.stop_waiting(client);
        for held in &mut self.held {
            held.shared.remove(client);
            held.exclusive.remove(client);
        }
    }

    /// Returns the first waiting request that satisfies a condition.
    pub(super) fn first_waiting(&self, condition: impl Fn(Wish) -> bool) -> Option<Wish> {
        self.queue.iter().copied().find(|wish| condition(*wish))
    }

    pub(super) fn stop_waiting(&mut self, client: ProcessId) {
        self.queue.retain(|wish| wish.client != client);
    }

    /// Returns the transactions that hold a lock on a key.
    pub(super) fn holders(&self, key: u8) -> ProcessSet {
        let held = self.held[usize::from(key)];
        held.shared.union(held.exclusive)
    }

    /// Returns the transactions that wait for a lock on a key.
    pub(super) fn waiters(&self, key: u8) -> ProcessSet {
        let of_key = self.queue.iter().filter(|wish| wish.key() == key);
        of_key.map(|wish| wish.client).collect()
    }

    /// Returns whether anything is locked.
    pub(super) fn any(&self) -> bool {
        self.held.iter().any(|held| *held != Held::default())
    }
}
