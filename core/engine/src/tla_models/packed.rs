//! Code shared by the three models: resource manager states and bit packing.

use alloc::{format, string::String, vec::Vec};

use coordinator_checker::Invariant;

use super::Invalid;

/// `rmState[rm]`: the state of a resource manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum RmState {
    /// Working on its part of the transaction.
    Working,
    /// Ready for either decision.
    Prepared,
    /// Has committed.
    Committed,
    /// Has aborted.
    Aborted,
}

impl RmState {
    pub(super) const BITS: u32 = 2;

    pub(super) const fn bits(self) -> u64 {
        self as u64
    }

    /// Decodes the lowest two bits.
    pub(super) const fn from_bits(bits: u64) -> Self {
        match bits & 3 {
            0 => Self::Working,
            1 => Self::Prepared,
            2 => Self::Committed,
            _ => Self::Aborted,
        }
    }

    /// Returns the name used in the modules.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Working => "working",
            Self::Prepared => "prepared",
            Self::Committed => "committed",
            Self::Aborted => "aborted",
        }
    }
}

/// A model of resource managers whose state is packed into a `u64`.
pub(super) trait ResourceManagers: coordinator_checker::Model<State = u64> {
    /// Returns the state of each resource manager.
    fn rm_states(&self, state: u64) -> impl Iterator<Item = RmState> + Clone;

    /// `TCConsistent`: no resource manager has aborted while another has committed.
    fn is_consistent(&self, state: u64) -> bool {
        let mut all = self.rm_states(state);
        !(all.clone().any(|it| it == RmState::Aborted) && all.any(|it| it == RmState::Committed))
    }

    /// Returns the model's only invariant.
    fn tc_consistent() -> Vec<Invariant<Self>> {
        [Invariant { name: "TCConsistent", holds: Self::is_consistent }].into()
    }

    /// Formats the states, as in `r1 working, r2 prepared`.
    fn describe_rm_states(&self, state: u64) -> String {
        let name = |(place, state): (usize, RmState)| format!("r{} {}", place + 1, state.name());
        let words: Vec<String> = self.rm_states(state).enumerate().map(name).collect();
        words.join(", ")
    }
}

/// Validates the number of resource managers.
pub(super) const fn resource_managers(
    specification: &'static str,
    found: u32,
    greatest: u32,
) -> Result<u32, Invalid> {
    if found == 0 || found > greatest {
        return Err(Invalid::ResourceManagers { specification, greatest, found });
    }
    Ok(found)
}

/// Returns a mask of the lowest `width` bits.
pub(super) const fn ones(width: u32) -> u64 {
    match 1_u64.checked_shl(width) {
        Some(above) => above - 1,
        None => u64::MAX,
    }
}

/// Sorts the lowest `count` fields of `width` bits each, leaving higher bits unchanged.
pub(super) fn sorted(word: u64, width: u32, count: u32) -> u64 {
    let mut sorted = word;
    for last in 1..count {
        for place in (0..last).rev() {
            let (low, high) = (place * width, (place + 1) * width);
            let differing = (sorted >> low ^ sorted >> high) & ones(width);
            if sorted >> low & ones(width) <= sorted >> high & ones(width) {
                break;
            }
            sorted ^= differing << low | differing << high;
        }
    }
    sorted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_are_sorted_and_the_rest_stays() {
        assert_eq!(sorted(0x00f3_1a20, 4, 6), 0x00fa_3210);
        assert_eq!(sorted(0xabc0_0321, 4, 3), 0xabc0_0321);
        assert_eq!(sorted(0b1_00_11_01, 2, 3), 0b1_11_01_00);
        assert_eq!(sorted(u64::MAX, 2, 32), u64::MAX);
    }
}
