//! Integer conversions that cannot fail because the value is bounded.
//!
//! The bounds are checked on input. A scenario has at most 64 participants and
//! `MAX_INTERVENTIONS`, a run has at most
//! `MAX_STEPS` with up to a few hundred events each, and searches use
//! `u32` ids. A failed conversion is therefore a bug, and panics. Code whose values can really
//! overflow does not use this module, but explicitly saturates or returns an error.

/// Converts a number to a type that can hold every value within the number's bound.
///
/// # Panics
///
/// If the number does not fit, which means that its bound was violated.
#[inline]
#[track_caller]
pub fn bounded<T>(number: impl TryInto<T>) -> T {
    let Ok(number) = number.try_into() else { beyond() };
    number
}

#[cold]
#[track_caller]
fn beyond() -> ! {
    panic!("a number is beyond its bound")
}

/// Returns the low 32 bits.
#[expect(clippy::cast_possible_truncation, reason = "the low half is wanted")]
pub const fn low_half(number: u64) -> u32 {
    number as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_stay_what_they_are() {
        assert_eq!(bounded::<u8>(255_usize), 255);
        assert_eq!(bounded::<i32>(2_147_483_647_u32), i32::MAX);
        assert_eq!(low_half(0x1234_5678_9abc_def0), 0x9abc_def0);
    }

    #[test]
    #[should_panic(expected = "beyond its bound")]
    fn a_broken_bound_is_not_passed_on() {
        bounded::<u8>(256_usize);
    }
}
