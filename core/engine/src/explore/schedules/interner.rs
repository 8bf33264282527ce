//! Interning: assigns consecutive ids to values, so that a small id can replace a large value.

use alloc::{vec, vec::Vec};
use core::hash::{Hash, Hasher};

use coordinator_checker::State as _;
use coordinator_protocols::num::{bounded, low_half};
use hashbrown::HashTable;
use rustc_hash::FxHasher;

use crate::heap;

/// The fewest values for which an [`Interner`] makes room at a time.
const MIN_GROWTH: usize = 16;

/// A set of values, numbered from zero.
#[derive(Clone)]
pub(in crate::explore) struct Interner<T> {
    values: Vec<T>,
    /// The hash of each value, so that growing the table does not hash them again.
    hashes: Vec<u32>,
    /// The ids. An `IndexSet` would take twice the memory for these and the hashes.
    table: HashTable<u32>,
    /// The bytes that the values have allocated, as far as [`Self::number_owning`] was told.
    owned: usize,
}

impl<T: Eq + Hash> Interner<T> {
    pub(in crate::explore) fn new() -> Self {
        Self { values: Vec::new(), hashes: Vec::new(), table: HashTable::new(), owned: 0 }
    }

    /// Creates a set in which `first` has the id 0.
    pub(in crate::explore) fn starting_with(first: T) -> Self {
        let mut set = Self::new();
        set.number(first);
        set
    }

    /// Returns the id of a value, or `None` if it has not been interned.
    pub(in crate::explore) fn find(&self, value: &T) -> Option<u32> {
        self.lookup(value, hash(value))
    }

    fn lookup(&self, value: &T, hash: u32) -> Option<u32> {
        self.table.find(widened(hash), |id| self.value(*id) == value).copied()
    }

    /// Returns the id of a value, interning it if necessary.
    pub(in crate::explore) fn number(&mut self, value: T) -> u32 {
        let hash = hash(&value);
        if let Some(number) = self.lookup(&value, hash) {
            return number;
        }
        let number = bounded(self.values.len());
        reserve(&mut self.values, 1);
        self.values.push(value);
        self.hashes.push(hash);
        self.table.insert_unique(widened(hash), number, |id| widened(self.hashes[*id as usize]));
        number
    }

    /// Interns a value, and returns whether it was not there before.
    pub(in crate::explore) fn is_new(&mut self, value: T) -> bool {
        self.len() == self.number(value) as usize
    }

    /// Like [`Self::number`], but counts the bytes that a new value `owns` as memory in use.
    pub(in crate::explore) fn number_owning(&mut self, value: T, owns: fn(&T) -> usize) -> u32 {
        let known = self.len();
        let number = self.number(value);
        self.owned += self.values.get(known).map_or(0, owns);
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

    /// Returns the approximate memory use in bytes.
    pub(in crate::explore) fn bytes(&self) -> u64 {
        let each = self.values.capacity() * size_of::<T>() + self.owned;
        (each + self.hashes.capacity() * size_of::<u32>()) as u64 + peak_bytes(&self.table)
    }
}

/// An [`Interner`] of lists of ids. They share one allocation, and looking one up needs none.
pub(super) struct ListInterner {
    items: Vec<u32>,
    /// The start of each list, and the end of the last.
    starts: Vec<u32>,
    /// The hash and the id of each list.
    table: HashTable<(u32, u32)>,
}

impl ListInterner {
    /// The id of the empty list.
    pub(super) const EMPTY: u32 = 0;

    pub(super) fn new() -> Self {
        let mut lists = Self { items: Vec::new(), starts: vec![0], table: HashTable::new() };
        lists.number(&[]);
        lists
    }

    /// See [`Interner::number`].
    pub(super) fn number(&mut self, list: &[u32]) -> u32 {
        let hash = hash(&list);
        let is_same = |it: &(u32, u32)| it.0 == hash && self.value(it.1).iter().eq(list);
        if let Some((_, number)) = self.table.find(widened(hash), is_same) {
            return *number;
        }

        let number = bounded(self.starts.len() - 1);
        reserve(&mut self.items, list.len());
        self.items.extend_from_slice(list);
        reserve(&mut self.starts, 1);
        self.starts.push(bounded(self.items.len()));
        self.table.insert_unique(widened(hash), (hash, number), |it| widened(it.0));
        number
    }

    pub(super) fn value(&self, number: u32) -> &[u32] {
        let number = number as usize;
        &self.items[self.starts[number] as usize..self.starts[number + 1] as usize]
    }

    pub(super) fn bytes(&self) -> u64 {
        (heap::of(&self.items) + heap::of(&self.starts)) as u64 + peak_bytes(&self.table)
    }
}

/// Makes room for more values. They may hold most of a search's memory, so doubling them would
/// overshoot its limit.
fn reserve<T>(values: &mut Vec<T>, more: usize) {
    if values.len() + more > values.capacity() {
        values.reserve_exact(values.len() / 4 + more + MIN_GROWTH);
    }
}

/// A memoisation table from tuples of ids to an id. Each result is stored beside its key, because a
/// search spends much of its time waiting for these lookups to reach memory.
pub(in crate::explore) struct Memo(HashTable<([u32; 3], u32)>);

impl Memo {
    pub(in crate::explore) fn new() -> Self {
        Self(HashTable::new())
    }

    #[inline]
    pub(in crate::explore) fn get(&self, key: [u32; 3]) -> Option<u32> {
        self.0.find(key.hash64(), |it| it.0 == key).map(|it| it.1)
    }

    /// Stores the result for a new key, and returns it.
    pub(in crate::explore) fn insert(&mut self, key: [u32; 3], result: u32) -> u32 {
        self.0.insert_unique(key.hash64(), (key, result), |it| it.0.hash64());
        result
    }

    pub(in crate::explore) fn bytes(&self) -> u64 {
        peak_bytes(&self.0)
    }
}

/// Returns the size of a table. If it is nearly full, this includes the table of twice the size into
/// which it is about to be copied.
fn peak_bytes<T>(table: &HashTable<T>) -> u64 {
    let is_nearly_full = table.len() > table.capacity() - table.capacity() / 32;
    table.allocation_size() as u64 * if is_nearly_full { 3 } else { 1 }
}

fn hash<T: Hash>(value: &T) -> u32 {
    let mut hasher = FxHasher::default();
    value.hash(&mut hasher);
    low_half(hasher.finish())
}

/// Fills both halves of a hash, because the table reads its lowest and its highest bits.
fn widened(hash: u32) -> u64 {
    u64::from(hash) << 32 | u64::from(hash)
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
    fn equal_lists_have_one_number() {
        let mut lists = ListInterner::new();
        let list = |length: u32| (0..length).collect::<Vec<_>>();
        for length in (0..100).chain(0..100) {
            assert_eq!(lists.number(&list(length)), length);
            assert_eq!(lists.value(length), list(length));
        }
    }

    #[test]
    fn the_growth_of_a_table_is_counted_before_it_happens() {
        let mut memo = Memo::new();
        for number in 0..10_000 {
            let (counted, old) = (memo.bytes(), memo.0.allocation_size());
            memo.insert([number, 0, 0], 0);
            let new = memo.0.allocation_size();
            assert!(number < 100 || new == old || counted >= (old + new) as u64, "{number}");
        }
    }

    #[test]
    fn a_memo_learns_each_key_once() {
        let mut memo = Memo::new();
        assert_eq!(memo.get([1, 2, 3]), None);
        memo.insert([1, 2, 3], 9);
        assert_eq!((memo.get([1, 2, 3]), memo.get([1, 2, 4])), (Some(9), None));
    }
}
