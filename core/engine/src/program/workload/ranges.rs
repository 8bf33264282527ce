//! Bounds the values of a script by interval arithmetic, to find the conditions that are true in
//! every run.
//!
//! A key in a formula may stand for any value that the key has had so far. This covers every
//! isolation level, aborts and skipped writes, provided that no statement is computed from its own
//! result.

use alloc::{collections::BTreeMap, vec::Vec};

use super::{Comparison, Condition, ConditionalWrite, Operand, Sum, Workload};

/// The lowest and the highest value.
type Range = (i64, i64);
/// The range of each key, by its index.
type Ranges = [Range; Workload::MAX_KEYS];
/// The number of statements that each transaction has run.
type Progress = [usize; Workload::MAX_TRANSACTIONS];

impl Workload {
    /// Returns the writes with `if`, except those whose conditions are true in every order of the
    /// statements.
    pub(crate) fn possibly_false_writes(&self) -> Vec<ConditionalWrite> {
        let end: Progress =
            core::array::from_fn(|index| self.transactions.get(index).map_or(0, Vec::len));
        let mut known = BTreeMap::new();

        let mut writes = self.conditional_writes();
        writes.retain(|write| {
            let mut before = end;
            before[write.transaction] = write.place;
            let ranges = self.ranges(before, &mut known);
            self.condition(*write).is_some_and(|condition| !always_holds(condition, &ranges))
        });
        writes
    }

    /// Returns the ranges of all values that the keys can have had, in any order of the statements
    /// up to `progress`.
    fn ranges(&self, progress: Progress, known: &mut BTreeMap<Progress, Ranges>) -> Ranges {
        if let Some(ranges) = known.get(&progress) {
            return *ranges;
        }

        let mut ranges = Ranges::default();
        for key in &self.keys {
            ranges[usize::from(key.index)] = (key.initial, key.initial);
        }

        for (last, statements) in self.transactions.iter().enumerate() {
            let Some(place) = progress[last].checked_sub(1) else { continue };
            let mut before = progress;
            before[last] = place;

            let earlier = self.ranges(before, known);
            for (range, other) in ranges.iter_mut().zip(earlier) {
                include(range, other);
            }
            if let Some(formula) = statements[place].formula() {
                include(&mut ranges[usize::from(formula.key)], range_of(&formula.sum, &earlier));
            }
        }
        known.insert(progress, ranges);
        ranges
    }
}

fn include(range: &mut Range, (low, high): Range) {
    *range = (range.0.min(low), range.1.max(high));
}

fn range_of(sum: &Sum, ranges: &Ranges) -> Range {
    sum.terms().iter().fold((0, 0), |total: Range, term| {
        let (low, high) = match term.operand {
            Operand::Key(key) => ranges[usize::from(key)],
            Operand::Number(number) => (number, number),
        };
        if term.is_negative {
            (total.0.saturating_sub(high), total.1.saturating_sub(low))
        } else {
            (total.0.saturating_add(low), total.1.saturating_add(high))
        }
    })
}

fn always_holds(condition: &Condition, ranges: &Ranges) -> bool {
    let (left_low, left_high) = range_of(&condition.left, ranges);
    let (right_low, right_high) = range_of(&condition.right, ranges);
    match condition.comparison {
        Comparison::Less => left_high < right_low,
        Comparison::AtMost => left_high <= right_low,
        Comparison::Equal => left_high <= right_low && left_low >= right_high,
        Comparison::NotEqual => left_high < right_low || left_low > right_high,
        Comparison::AtLeast => left_low >= right_high,
        Comparison::Greater => left_low > right_high,
    }
}
