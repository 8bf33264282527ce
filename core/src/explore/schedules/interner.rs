//! Interning: assigns consecutive ids to values, so that a small id can replace a large value.

use alloc::vec::Vec;
use core::hash::{Hash, Hasher};

use crate::num::{bounded, low_half};

/// A set of values, numbered from zero.
#[derive(Clone)]
pub(in crate::explore) struct Interner<T> {
    values: Vec<T>,
    hashes: Vec<u32>,
    /// An open-addressing table. Each slot holds an id plus one, or 0 if it is empty.
    slots: Vec<u32>,
}

impl<T: Eq + Hash> Interner<T> {
    pub(in crate::explore) fn new() -> Self {
        Self { values: Vec::new(), hashes: Vec::new(), slots: alloc::vec![0; 16] }
    }

    /// Creates a set in which `first` has the id 0.
    pub(in crate::explore) fn starting_with(first: T) -> Self {
        let mut set = Self::new();
        set.number(first);
        set
    }

    /// Returns the id of a value, or `None` if it has not been interned.
    pub(in crate::explore) fn find(&self, value: &T) -> Option<u32> {
        self.lookup(value, hash(value)).ok()
    }

    /// Returns the id of a value, or else the empty slot for it.
    fn lookup(&self, value: &T, hash: u32) -> Result<u32, usize> {
        let mut slot = hash as usize & (self.slots.len() - 1);
        while let Some(place) = self.slots[slot].checked_sub(1) {
            let index = place as usize;
            if self.hashes[index] == hash && self.values[index] == *value {
                return Ok(place);
            }
            slot = (slot + 1) & (self.slots.len() - 1);
        }
        Err(slot)
    }

    /// Returns the id of a value, interning it if necessary.
    pub(in crate::explore) fn number(&mut self, value: T) -> u32 {
        let hash = hash(&value);
        let slot = match self.lookup(&value, hash) {
            Ok(number) => return number,
            Err(slot) => slot,
        };
        let number = bounded(self.values.len());
        self.slots[slot] = number + 1;
        self.values.push(value);
        self.hashes.push(hash);
        if self.values.len() * 2 > self.slots.len() {
            self.grow();
        }
        number
    }

    pub(in crate::explore) const fn len(&self) -> usize {
        self.values.len()
    }

    /// Returns the value of an id, which must have been assigned.
    pub(in crate::explore) fn value(&self, number: u32) -> &T {
        &self.values[number as usize]
    }

    /// Returns all values, in the order of their ids.
    pub(in crate::explore) fn values(&self) -> &[T] {
        &self.values
    }

    /// Returns the value of an id, or `None` if it is unassigned.
    pub(in crate::explore) fn get(&self, number: usize) -> Option<&T> {
        self.values.get(number)
    }

    /// Returns the approximate memory use in bytes, excluding the values' own allocations.
    pub(in crate::explore) fn bytes(&self) -> u64 {
        let each = self.values.capacity() * size_of::<T>();
        (each + (self.hashes.capacity() + self.slots.capacity()) * size_of::<u32>()) as u64
    }

    fn grow(&mut self) {
        let mask = self.slots.len() * 2 - 1;
        self.slots = alloc::vec![0; mask + 1];
        for (number, hash) in (1..).zip(&self.hashes) {
            let mut slot = *hash as usize & mask;
            while self.slots[slot] != 0 {
                slot = (slot + 1) & mask;
            }
            self.slots[slot] = number;
        }
    }
}

/// A memoisation table from tuples of ids to an id.
pub(in crate::explore) struct Memo {
    keys: Interner<[u32; 3]>,
    results: Vec<u32>,
}

impl Memo {
    pub(in crate::explore) fn new() -> Self {
        Self { keys: Interner::new(), results: Vec::new() }
    }

    /// Returns the result slot for a key, and whether it still has to be filled by [`Memo::learn`].
    pub(in crate::explore) fn place(&mut self, key: [u32; 3]) -> (usize, bool) {
        let place = self.keys.number(key) as usize;
        (place, place >= self.results.len())
    }

    /// Returns the result in a filled slot.
    pub(in crate::explore) fn result(&self, place: usize) -> u32 {
        self.results[place]
    }

    /// Remembers the result of the newest key.
    pub(in crate::explore) fn learn(&mut self, result: u32) -> u32 {
        self.results.push(result);
        result
    }

    pub(in crate::explore) fn bytes(&self) -> u64 {
        self.keys.bytes() + (self.results.capacity() * size_of::<u32>()) as u64
    }
}

/// Computes a platform-independent hash. Lengths are widened; all other values have a fixed width.
fn hash<T: Hash>(value: &T) -> u32 {
    let mut hasher = Mixer(0);
    value.hash(&mut hasher);
    let hash = hasher.finish();
    low_half(hash ^ (hash >> 32))
}

/// A word-at-a-time multiplicative hash, like rustc's.
struct Mixer(u64);

impl Mixer {
    const fn mix(&mut self, word: u64) {
        self.0 = (self.0.rotate_left(5) ^ word).wrapping_mul(0x517c_c1b7_2722_0a95);
    }
}

impl Hasher for Mixer {
    fn finish(&self) -> u64 {
        let mixed = (self.0 ^ (self.0 >> 32)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        mixed ^ (mixed >> 29)
    }

    fn write(&mut self, bytes: &[u8]) {
        for chunk in bytes.chunks(8) {
            let mut word = [0; 8];
            word[..chunk.len()].copy_from_slice(chunk);
            self.mix(u64::from_le_bytes(word));
        }
    }

    fn write_u8(&mut self, number: u8) {
        self.mix(u64::from(number));
    }

    fn write_u16(&mut self, number: u16) {
        self.mix(u64::from(number));
    }

    fn write_u32(&mut self, number: u32) {
        self.mix(u64::from(number));
    }

    fn write_u64(&mut self, number: u64) {
        self.mix(number);
    }

    fn write_usize(&mut self, number: usize) {
        self.mix(number as u64);
    }

    fn write_isize(&mut self, number: isize) {
        self.mix(number.cast_unsigned() as u64);
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::{String, ToString};

    use super::*;

    #[test]
    fn equal_values_have_one_number_and_the_numbers_count_up() {
        let mut names: Interner<String> = Interner::new();
        for round in 0..2 {
            for number in 0..1_000_u32 {
                assert_eq!(names.number(number.to_string()), number, "in round {round}");
            }
        }
        assert_eq!(names.value(7), "7");
    }

    #[test]
    fn a_memo_learns_each_key_once() {
        let mut memo = Memo::new();
        let (place, new) = memo.place([1, 2, 3]);
        assert!(new);
        memo.learn(9);
        assert_eq!(memo.place([1, 2, 3]), (place, false));
        assert_eq!(memo.result(place), 9);
    }
}
