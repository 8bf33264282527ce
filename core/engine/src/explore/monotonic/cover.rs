//! The stored states of a monotonic search.
//!
//! A state *covers* another if both have the same local states and monitor, and it has every
//! message of the other. It can then make every move of the other, with a result that covers the
//! other's. Only uncovered states are expanded. This would be wrong for a network in which a
//! message in flight can hold back a timer.

use alloc::{vec, vec::Vec};

use coordinator_protocols::num::bounded;

use super::{graph::Graph, model::State};
use crate::explore::{reduction::bits, schedules::Interner};

/// The end of a list, and the parent of the initial state.
const NONE: u32 = u32::MAX;

pub(super) struct Cover {
    /// The number of bits for each local state in a key.
    widths: Vec<u32>,
    /// The distinct combinations of local states and monitor.
    keys: Interner<u128>,
    /// For each key, the latest uncovered entry.
    heads: Vec<u32>,
    entries: Vec<Entry>,
    words: usize,
    networks: Vec<u64>,
}

struct Entry {
    key: u32,
    /// The next uncovered entry with the same key, or the entry itself once it is covered.
    next: u32,
    parent: u32,
}

impl Cover {
    /// Creates an empty store, or returns `None` if the local states do not fit in a key.
    pub(super) fn new(graph: &Graph, words: usize, has_monitor: bool) -> Option<Self> {
        let widths: Vec<u32> =
            graph.processes.iter().map(|it| it.len().next_power_of_two().ilog2()).collect();
        let bits = widths.iter().sum::<u32>() + if has_monitor { u32::BITS } else { 0 };
        let (keys, heads, entries, networks) = (Interner::new(), vec![], vec![], vec![]);
        (bits <= u128::BITS).then_some(Self { widths, keys, heads, entries, words, networks })
    }

    fn packed(&self, locals: &[u32], monitor: u32) -> u128 {
        let fields = locals.iter().zip(&self.widths);
        fields.fold(monitor.into(), |key, (local, width)| key << width | u128::from(*local))
    }

    /// Returns the number of a combination of local states that has no monitor, if it has been
    /// stored.
    pub(super) fn key_of(&self, locals: &[u32]) -> Option<u32> {
        self.keys.find(&self.packed(locals, 0))
    }

    /// Returns the number of distinct keys.
    pub(super) const fn keys(&self) -> usize {
        self.keys.len()
    }

    /// Returns the number of states stored, including those that were covered later.
    pub(super) const fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn network(&self, entry: u32) -> &[u64] {
        &self.networks[entry as usize * self.words..][..self.words]
    }

    /// Stores a state, unless it is covered, and returns its number. `networks` holds the networks
    /// of one or more symmetric states, of which the first is stored.
    pub(super) fn insert(
        &mut self,
        (locals, monitor): (&[u32], u32),
        networks: &[u64],
        parent: Option<u32>,
    ) -> Option<u32> {
        let key = self.keys.number(self.packed(locals, monitor));
        if key as usize == self.heads.len() {
            self.heads.push(NONE);
        }

        let (mut before, mut entry) = (None, self.heads[key as usize]);
        while entry != NONE {
            let (known, next) = (self.network(entry), self.entries[entry as usize].next);
            if networks.chunks_exact(self.words).any(|new| bits::is_subset(new, known)) {
                return None;
            }

            // No stored state covers another, so after this the new state cannot turn out to be
            // covered.
            if networks.chunks_exact(self.words).any(|new| bits::is_subset(known, new)) {
                self.entries[entry as usize].next = entry;
                match before {
                    None => self.heads[key as usize] = next,
                    Some(before) => self.entries[before as usize].next = next,
                }
            } else {
                before = Some(entry);
            }
            entry = next;
        }

        let number = bounded(self.entries.len());
        let next = core::mem::replace(&mut self.heads[key as usize], number);
        self.entries.push(Entry { key, next, parent: parent.unwrap_or(NONE) });
        self.networks.extend(&networks[..self.words]);
        Some(number)
    }

    pub(super) fn is_covered(&self, entry: u32) -> bool {
        self.entries[entry as usize].next == entry
    }

    /// Reads the local states and the monitor of a key into `state`.
    pub(super) fn read_key(&self, key: u32, state: &mut State) {
        let mut key = *self.keys.value(key);
        state.locals.resize(self.widths.len(), 0);
        for (local, width) in state.locals.iter_mut().zip(&self.widths).rev() {
            *local = bounded(key & ((1 << width) - 1));
            key >>= width;
        }
        state.monitor = bounded(key);
    }

    /// Reads a stored state into `state`.
    pub(super) fn read(&self, entry: u32, state: &mut State) {
        self.read_key(self.entries[entry as usize].key, state);
        state.network.clear();
        state.network.extend(self.network(entry));
    }

    /// Returns the entries from the initial state to this one.
    pub(super) fn path_to(&self, entry: u32) -> Vec<u32> {
        let parent = |child: &u32| match self.entries[*child as usize].parent {
            NONE => None,
            parent => Some(parent),
        };
        let mut path: Vec<u32> = core::iter::successors(Some(entry), parent).collect();
        path.reverse();
        path
    }

    pub(super) fn bytes(&self) -> u64 {
        let lists = self.heads.capacity() * size_of::<u32>()
            + self.entries.capacity() * size_of::<Entry>()
            + self.networks.capacity() * size_of::<u64>();
        self.keys.bytes() + lists as u64
    }
}
