//! The traits that a system must implement to be model-checked.

use alloc::{string::String, vec::Vec};
use core::fmt::Display;

/// A transition system with finitely many reachable states.
///
/// Implementations must be deterministic: a state must always have the same successors, in the same
/// order. Methods take `&mut self` only so that they can update caches, such as an interning table.
pub trait Model: Sized {
    /// The packed representation of a state. The search uses `==` to recognise states that it has
    /// already visited.
    type State: State;
    /// The label of a transition. A [`DescribedPath`](crate::DescribedPath) formats it with
    /// `Display`.
    type Action: Display;

    /// Calls `found` with each initial state.
    fn initial(&mut self, found: impl FnMut(Self::State));

    /// Calls `found` with the action and resulting state of each transition from `state`.
    /// Self-loops may be omitted, because they affect only the [`Progress::transitions`] count.
    ///
    /// [`Progress::transitions`]: crate::Progress::transitions
    fn successors(&mut self, state: Self::State, found: impl FnMut(Self::Action, Self::State));

    /// Returns the invariants to check in every state, in order.
    fn invariants(&self) -> Vec<Invariant<Self>>;

    /// Formats a state as text.
    fn describe(&self, state: Self::State) -> String;

    /// Returns the representative of all states that differ from `state` only in the names of
    /// equivalent components (symmetry reduction). The search stores only representatives.
    ///
    /// Renaming must be a symmetry of the whole system, including its invariants. Two states must
    /// have the same representative if and only if one can be renamed into the other. The default
    /// performs no reduction.
    fn canonical(&mut self, state: Self::State) -> Self::State {
        state
    }

    /// Returns the number of bytes allocated by the model's caches, which count against
    /// [`Limits::bytes`](crate::Limits::bytes). The default is 0.
    fn bytes(&self) -> u64 {
        0
    }
}

/// A condition that must hold in every state, like stateright's `Property::always`.
pub struct Invariant<M: Model> {
    /// The name reported by [`SearchOutcome::Violated`](crate::SearchOutcome::Violated), such as
    /// `TCConsistent`.
    pub name: &'static str,
    /// Tests the invariant in a state. With symmetry reduction, it is called on representatives.
    pub holds: fn(&M, M::State) -> bool,
}

/// A fixed-width state, compact enough for a search to store millions of them.
///
/// Implemented for `u64`, `u128`, `[u32; W]` and `[u64; W]`. If the width is known only at run
/// time, make the model generic over `W`, choose the smallest of a few widths that fits, and pad
/// with zeros.
pub trait State: Copy + Eq {
    /// Returns a platform-independent hash whose high and low bits both depend on every bit of the
    /// state. A poor hash slows the search but cannot change its result, because states are
    /// compared in full.
    fn hash64(&self) -> u64;
}

impl State for u64 {
    fn hash64(&self) -> u64 {
        finish(*self)
    }
}

impl State for u128 {
    fn hash64(&self) -> u64 {
        [low_half(*self), low_half(*self >> 64)].hash64()
    }
}

impl<const W: usize> State for [u32; W] {
    fn hash64(&self) -> u64 {
        finish(self.iter().fold(0, |mixed, word| absorb(mixed, u64::from(*word))))
    }
}

impl<const W: usize> State for [u64; W] {
    fn hash64(&self) -> u64 {
        finish(self.iter().fold(0, |mixed, word| absorb(mixed, *word)))
    }
}

#[expect(clippy::cast_possible_truncation, reason = "the low half is wanted")]
const fn low_half(wide: u128) -> u64 {
    wide as u64
}

/// One round of a multiplicative hash. The multiplier is 2⁶⁴ over the golden ratio; it is odd, so a
/// round loses no information. Multiplication carries upwards only, so the rotation moves the high
/// bits, which depend on most bits, down to where the next multiplication spreads them again.
const fn absorb(mixed: u64, word: u64) -> u64 {
    (mixed.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

/// The finaliser of `MurmurHash3` (Appleby, 2011), a bijection.
const fn finish(mut mixed: u64) -> u64 {
    mixed = (mixed ^ (mixed >> 33)).wrapping_mul(0xff51_afd7_ed55_8ccd);
    mixed = (mixed ^ (mixed >> 33)).wrapping_mul(0xc4ce_b9fe_1a85_ec53);
    mixed ^ (mixed >> 33)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hashes_are_the_same_on_every_platform() {
        assert_eq!(0_u64.hash64(), 0);
        assert_eq!(1_u64.hash64(), 0xb456_bcfc_34c2_cb2c);
        assert_eq!([1_u32, 2, 3].hash64(), 0xa8ce_8a2d_3797_f66a);
        assert_eq!([1_u64, 2, 3].hash64(), [1_u32, 2, 3].hash64());
        assert_eq!((1_u128 | 2 << 64).hash64(), [1_u64, 2].hash64());
    }

    #[test]
    fn order_and_length_matter() {
        assert_ne!([1_u32, 0].hash64(), [0_u32, 1].hash64());
        assert_ne!([1_u32, 0].hash64(), [1_u32, 0, 0].hash64());
    }
}
