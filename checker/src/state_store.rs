//! The set of states found, numbered in the order in which they were found.
//!
//! ```text
//! slots     hash ──► [ low half of the hash | number + 1 ]   open addressing, zero is free
//! segments  number ─► state, and the number of the state that it was first reached from
//! ```
//!
//! Because states are numbered as they are found, the unexpanded ones are a range of numbers: the
//! store is also the queue of the search. Segments never move, and a larger table of slots is
//! filled from them, so that the old table and the new one are never held at the same time.

use alloc::vec::Vec;

use crate::{Limit, Limits, State};

/// The number of states in a segment, a power of two.
const SEGMENT: usize = 1 << 15;
const MIN_SLOTS: usize = 1 << 10;
const SLOT_BYTES: u64 = size_of::<u64>() as u64;
/// A free slot.
const FREE: u64 = 0;
/// The sentinel parent of an initial state. No state has this number.
const NONE: u32 = u32::MAX;

/// A set of states, numbered from zero.
pub(crate) struct StateStore<S> {
    segments: Vec<Segment<S>>,
    len: u32,
    slots: Vec<u64>,
    /// The number of leading states that have a slot. It is less than the total only during
    /// rehashing.
    placed: u32,
    /// The shift that converts a hash to a slot index.
    shift: u32,
    limits: Limits,
}

struct Segment<S> {
    states: Vec<S>,
    parents: Vec<u32>,
}

/// The number of a state that is stored, or the slot for one that is not.
enum Place {
    Known(u32),
    Free(usize),
}

impl<S: State> StateStore<S> {
    /// Creates an empty store.
    pub(crate) const fn new(limits: Limits) -> Self {
        Self { segments: Vec::new(), len: 0, slots: Vec::new(), placed: 0, shift: 63, limits }
    }

    /// Returns the number of states.
    pub(crate) const fn len(&self) -> u32 {
        self.len
    }

    /// Returns the number of bytes allocated, including unused capacity.
    pub(crate) const fn bytes(&self) -> u64 {
        self.segments.len() as u64 * Self::SEGMENT_BYTES + self.slots.len() as u64 * SLOT_BYTES
    }

    /// Sets the memory limit, in bytes.
    pub(crate) const fn allow(&mut self, bytes: u64) {
        self.limits.bytes = bytes;
    }

    /// Returns state `number`, which must be less than [`StateStore::len`].
    #[inline]
    pub(crate) fn state(&self, number: u32) -> S {
        self.segments[number as usize / SEGMENT].states[number as usize % SEGMENT]
    }

    /// Returns the state from which state `number` was first reached, or `None` for an initial
    /// state.
    pub(crate) fn parent(&self, number: u32) -> Option<u32> {
        let parent = self.segments[number as usize / SEGMENT].parents[number as usize % SEGMENT];
        (parent != NONE).then_some(parent)
    }

    /// Returns the contents of the first slot for `hash`, for [`StateStore::is_known_at_home`]. The
    /// read also brings the slot into the cache.
    #[inline]
    pub(crate) fn home(&self, hash: u64) -> u64 {
        self.slots.get(self.home_of(hash)).copied().unwrap_or(FREE)
    }

    /// Returns whether `state` is in its first slot. This finds most stored states, but not all.
    #[inline]
    pub(crate) fn is_known_at_home(&self, home: u64, state: S, hash: u64) -> bool {
        home != FREE && is_tagged(home, hash) && self.state(number_in(home)) == state
    }

    /// Inserts a state. Returns `false` if it was already present.
    pub(crate) fn insert(
        &mut self,
        state: S,
        hash: u64,
        parent: Option<u32>,
    ) -> Result<bool, Limit> {
        let Place::Free(mut place) = self.find(state, hash) else {
            return Ok(false);
        };
        if self.len == self.limits.states {
            return Err(Limit::States);
        }

        if (self.len as usize).is_multiple_of(SEGMENT) {
            self.add_segment()?;
        }
        if self.len as usize >= self.slots.len() / 8 * 7 {
            // Rehashing invalidates the slot that was found.
            self.make_room(u32::MAX)?;
            place = self.free_slot(hash);
        }

        let segment = &mut self.segments[self.len as usize / SEGMENT];
        segment.states.push(state);
        segment.parents.push(parent.unwrap_or(NONE));
        self.slots[place] = slot_of(self.len, hash);
        self.len += 1;
        self.placed = self.len;
        Ok(true)
    }

    /// Doubles the table when it is three-quarters full, beyond which probing is slow, and rehashes
    /// at most `states` states, since millions at once would take seconds. Returns `false` while
    /// rehashing is incomplete; no lookup or insertion is possible until it finishes.
    pub(crate) fn make_room(&mut self, states: u32) -> Result<bool, Limit> {
        if self.placed == self.len && self.len as usize >= self.slots.len() / 4 * 3 {
            self.double_slots()?;
        }

        let end = self.len.min(self.placed.saturating_add(states));
        for number in self.placed..end {
            let hash = self.state(number).hash64();
            let place = self.free_slot(hash);
            self.slots[place] = slot_of(number, hash);
        }
        self.placed = end;
        Ok(self.placed == self.len)
    }

    /// Returns the number of `state`, or `None` if it is not stored.
    pub(crate) fn number(&self, state: S) -> Option<u32> {
        match self.find(state, state.hash64()) {
            Place::Known(number) => Some(number),
            Place::Free(_) => None,
        }
    }

    fn find(&self, state: S, hash: u64) -> Place {
        debug_assert_eq!(self.placed, self.len, "every state has a slot");
        if self.slots.is_empty() {
            return Place::Free(0);
        }

        let mut place = self.home_of(hash);
        loop {
            let slot = self.slots[place];
            if slot == FREE {
                return Place::Free(place);
            }
            if is_tagged(slot, hash) && self.state(number_in(slot)) == state {
                return Place::Known(number_in(slot));
            }
            place = (place + 1) & (self.slots.len() - 1);
        }
    }

    fn free_slot(&self, hash: u64) -> usize {
        let mut place = self.home_of(hash);
        while self.slots[place] != FREE {
            place = (place + 1) & (self.slots.len() - 1);
        }
        place
    }

    #[inline]
    #[expect(
        clippy::cast_possible_truncation,
        reason = "the shift leaves the bits of a slot's number"
    )]
    const fn home_of(&self, hash: u64) -> usize {
        (hash >> self.shift) as usize
    }

    const SEGMENT_BYTES: u64 = (SEGMENT * (size_of::<S>() + size_of::<u32>())) as u64;

    fn add_segment(&mut self) -> Result<(), Limit> {
        self.check_memory(Self::SEGMENT_BYTES)?;

        let mut segment = Segment { states: Vec::new(), parents: Vec::new() };
        segment.states.try_reserve_exact(SEGMENT).map_err(|_| Limit::Memory)?;
        segment.parents.try_reserve_exact(SEGMENT).map_err(|_| Limit::Memory)?;
        self.segments.push(segment);
        Ok(())
    }

    fn double_slots(&mut self) -> Result<(), Limit> {
        let slots = (self.slots.len() * 2).max(MIN_SLOTS);
        self.check_memory((slots - self.slots.len()) as u64 * SLOT_BYTES)?;

        // The old table is freed first, so that both are never held at once.
        self.slots = Vec::new();
        self.slots.try_reserve_exact(slots).map_err(|_| Limit::Memory)?;
        self.slots.resize(slots, FREE);

        self.shift = 64 - slots.trailing_zeros();
        self.placed = 0;
        Ok(())
    }

    /// Checks that `bytes` more fit within the memory limit.
    const fn check_memory(&self, bytes: u64) -> Result<(), Limit> {
        if self.bytes() + bytes <= self.limits.bytes { Ok(()) } else { Err(Limit::Memory) }
    }
}

/// Packs a state number with the low half of its hash, a tag that avoids most comparisons of
/// unequal states.
const fn slot_of(number: u32, hash: u64) -> u64 {
    hash << 32 | (number as u64 + 1)
}

const fn is_tagged(slot: u64, hash: u64) -> bool {
    (slot ^ hash << 32) >> 32 == 0
}

#[expect(clippy::cast_possible_truncation, reason = "the low half is the number")]
const fn number_in(slot: u64) -> u32 {
    (slot as u32).wrapping_sub(1)
}

#[cfg(test)]
mod tests {
    use alloc::collections::BTreeMap;

    use super::*;

    /// A state whose hash is always the same.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    struct Colliding(u32);

    impl State for Colliding {
        fn hash64(&self) -> u64 {
            u64::MAX
        }
    }

    fn insert<S: State>(store: &mut StateStore<S>, state: S) -> Result<bool, Limit> {
        store.insert(state, state.hash64(), store.len().checked_sub(1))
    }

    #[test]
    fn rehashes_in_slices() {
        let mut store = StateStore::new(Limits::default());
        let (mut pauses, mut number) = (0, 0_u64);
        while number < 20_000 {
            if store.make_room(100).unwrap() {
                assert!(insert(&mut store, number).unwrap());
                number += 1;
            } else {
                pauses += 1;
            }
        }
        assert!(pauses > 100, "{pauses}");
        while !store.make_room(100).unwrap() {}
        assert!((0..20_000_u64).all(|it| store.number(it) == u32::try_from(it).ok()));
    }

    #[test]
    fn is_a_set_in_the_order_of_insertion() {
        let mut store = StateStore::new(Limits::default());
        let mut numbers = BTreeMap::new();
        // Each value occurs several times, in no simple order.
        for round in 0..400_000_u64 {
            let state = (round * round) % 100_003;
            let new = numbers.len() as u64;
            let is_new = *numbers.entry(state).or_insert(new) == new;
            assert_eq!(insert(&mut store, state), Ok(is_new));
        }
        assert_eq!(store.len() as usize, numbers.len());
        for (state, number) in numbers {
            let number = u32::try_from(number).unwrap();
            assert_eq!((store.state(number), store.parent(number)), (state, number.checked_sub(1)));
            assert_eq!(insert(&mut store, state), Ok(false));
        }
    }

    #[test]
    fn equal_hashes_do_not_make_equal_states() {
        let mut store = StateStore::new(Limits::default());
        for number in 0..2_000 {
            assert_eq!(insert(&mut store, Colliding(number)), Ok(true));
        }
        assert_eq!(insert(&mut store, Colliding(1_999)), Ok(false));
    }

    #[test]
    fn a_limit_leaves_the_store_as_it_is() {
        let mut store = StateStore::new(Limits { states: 3, ..Limits::default() });
        for state in 0..3_u64 {
            assert_eq!(insert(&mut store, state), Ok(true));
        }
        assert_eq!(insert(&mut store, 3), Err(Limit::States));
        assert_eq!(insert(&mut store, 2), Ok(false));

        let limits = Limits { bytes: 1_000_000, ..Limits::default() };
        let mut store = StateStore::new(limits);
        let end = (0_u64..).find_map(|state| insert(&mut store, state).err());
        assert_eq!(end, Some(Limit::Memory));
        assert!(store.bytes() <= limits.bytes);
        assert!((0..store.len()).all(|number| store.state(number) == u64::from(number)));
    }
}
