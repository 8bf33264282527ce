//! Measures the allocations that count against the memory limit of a search.

use alloc::vec::Vec;

/// The average cost of an allocation beyond its contents, for a header and alignment.
const OVERHEAD: usize = 20;

/// Returns the bytes that an allocation of this size takes.
pub(crate) const fn block(size: usize) -> usize {
    if size == 0 { 0 } else { size + OVERHEAD }
}

/// Returns the bytes that a vector has allocated, without the allocations of its items.
pub(crate) const fn of<T>(items: &Vec<T>) -> usize {
    block(items.capacity() * size_of::<T>())
}

/// Returns the bytes that a vector has allocated, with those that each item `owns`.
pub(crate) fn of_nested<T>(items: &Vec<T>, owns: impl Fn(&T) -> usize) -> usize {
    of(items) + items.iter().map(owns).sum::<usize>()
}
