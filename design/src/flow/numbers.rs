//! Sets of numbers, as a few intervals.

use alloc::{vec, vec::Vec};

/// More intervals than this are replaced with one that covers them.
const MAX_INTERVALS: usize = 16;
/// A bound beyond this is dropped, so that arithmetic on an open end leaves it open.
const MAX_BOUND: i64 = 1 << 40;

/// Inclusive intervals in ascending order, with gaps between them. `i64::MIN` and `i64::MAX` stand
/// for open ends.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Numbers(Vec<(i64, i64)>);

impl Numbers {
    pub(super) fn between(low: i64, high: i64) -> Self {
        Self::covering(vec![(low, high)])
    }

    fn covering(mut intervals: Vec<(i64, i64)>) -> Self {
        intervals.retain(|(low, high)| low <= high);
        intervals.sort_unstable();

        let mut merged: Vec<(i64, i64)> = Vec::new();
        for (low, high) in intervals {
            let low = if low < -MAX_BOUND { i64::MIN } else { low };
            let high = if high > MAX_BOUND { i64::MAX } else { high };
            match merged.last_mut() {
                Some(last) if low <= last.1.saturating_add(1) => last.1 = last.1.max(high),
                _ => merged.push((low, high)),
            }
        }

        let numbers = Self(merged);
        if numbers.0.len() > MAX_INTERVALS {
            Self(numbers.bounds().into_iter().collect())
        } else {
            numbers
        }
    }

    pub(super) fn intervals(&self) -> &[(i64, i64)] {
        &self.0
    }

    /// Returns the lowest and the highest number.
    pub(super) fn bounds(&self) -> Option<(i64, i64)> {
        Some((self.0.first()?.0, self.0.last()?.1))
    }

    /// Returns how many numbers there are, or `i64::MAX` if there are at least that many.
    pub(super) fn count(&self) -> i64 {
        let widths = self.0.iter().map(|&(low, high)| high.saturating_sub(low).saturating_add(1));
        widths.fold(0, i64::saturating_add)
    }

    pub(super) fn contains(&self, number: i64) -> bool {
        self.0.iter().any(|&(low, high)| (low..=high).contains(&number))
    }

    pub(super) fn union(&self, other: &Self) -> Self {
        Self::covering([self.intervals(), other.intervals()].concat())
    }

    /// Opens each end that has moved since `before`, and closes the gaps, so that growth ends.
    pub(super) fn widen(&mut self, before: &Self) {
        if let (Some(old), Some(new)) = (before.bounds(), self.bounds())
            && self != before
        {
            let low = if new.0 < old.0 { i64::MIN } else { new.0 };
            let high = if new.1 > old.1 { i64::MAX } else { new.1 };
            *self = Self::between(low, high);
        }
    }

    pub(super) fn intersection(&self, other: &Self) -> Self {
        self.pairwise(other, |a, b| (a.0.max(b.0), a.1.min(b.1)))
    }

    /// A run ends at an overflow, so saturation loses no value.
    pub(super) fn plus(&self, other: &Self) -> Self {
        self.pairwise(other, |a, b| (a.0.saturating_add(b.0), a.1.saturating_add(b.1)))
    }

    pub(super) fn minus(&self, other: &Self) -> Self {
        self.pairwise(other, |a, b| (a.0.saturating_sub(b.1), a.1.saturating_sub(b.0)))
    }

    /// Returns the results of `pick`, which is `min` or `max`, for a number from each side.
    pub(super) fn extreme(&self, other: &Self, pick: fn(i64, i64) -> i64) -> Self {
        self.pairwise(other, |a, b| (pick(a.0, b.0), pick(a.1, b.1)))
    }

    fn pairwise(
        &self,
        other: &Self,
        combine: impl Fn((i64, i64), (i64, i64)) -> (i64, i64),
    ) -> Self {
        let pairs = self.0.iter().flat_map(|&a| other.0.iter().map(move |&b| (a, b)));
        Self::covering(pairs.map(|(a, b)| combine(a, b)).collect())
    }
}
