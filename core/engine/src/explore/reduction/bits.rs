//! Sets of small numbers as slices of words, so that many sets of one width can share an
//! allocation.

use coordinator_protocols::num::bounded;

/// Returns the number of words in a set of numbers below `bound`. It is never 0.
pub(in crate::explore) const fn words(bound: usize) -> usize {
    bound / 64 + 1
}

#[inline]
pub(in crate::explore) fn contains(set: &[u64], bit: u32) -> bool {
    set[bit as usize / 64] >> (bit % 64) & 1 == 1
}

#[inline]
pub(in crate::explore) fn insert(set: &mut [u64], bit: u32) {
    set[bit as usize / 64] |= 1 << (bit % 64);
}

#[inline]
pub(in crate::explore) fn remove(set: &mut [u64], bit: u32) {
    set[bit as usize / 64] &= !(1 << (bit % 64));
}

#[inline]
pub(in crate::explore) fn is_subset(set: &[u64], other: &[u64]) -> bool {
    set.iter().zip(other).all(|(word, other)| word & !other == 0)
}

/// Adds the members of `other` to `set`.
#[inline]
pub(in crate::explore) fn extend(set: &mut [u64], other: &[u64]) {
    set.iter_mut().zip(other).for_each(|(word, other)| *word |= other);
}

/// Calls `found` with each member, in increasing order.
#[inline]
pub(in crate::explore) fn for_each(set: &[u64], mut found: impl FnMut(u32)) {
    for (place, mut word) in set.iter().copied().enumerate() {
        while word != 0 {
            found(bounded::<u32>(place) * 64 + word.trailing_zeros());
            word &= word - 1;
        }
    }
}
