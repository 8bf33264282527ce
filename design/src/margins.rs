//! Measures how far the comparisons of numbers are from changing their results.
//!
//! A limit that two runs cannot reach may be reached by more. The sign of that is a comparison which
//! further runs bring closer to its other result, wherever and however the limit is written.

use alloc::{
    collections::{BTreeMap, BTreeSet},
    string::String,
};

use coordinator_lab::Span;

use crate::{Value, code::Operator};

/// One evaluation of a comparison of numbers, or of sets, which count as their sizes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Margin {
    line: u32,
    /// The byte offsets of the comparison.
    range: (u32, u32),
    /// The signed distance from the point at which the result changes, in halves.
    distance: i64,
}

impl Margin {
    /// Returns `None` for any other operation.
    pub(crate) fn new(span: Span, operator: Operator, left: &Value, right: &Value) -> Option<Self> {
        let offset = match operator {
            Operator::Less | Operator::AtLeast => 1,
            Operator::AtMost | Operator::Greater => -1,
            Operator::Equal | Operator::NotEqual => 0,
            _ => return None,
        };
        let size = |value: &Value| match value {
            Value::Number(number) => Some(*number),
            Value::Set(members) => i64::try_from(members.len()).ok(),
            _ => None,
        };
        let difference = size(left)?.saturating_sub(size(right)?);
        let distance = difference.saturating_mul(2).saturating_add(offset);
        Some(Self { line: span.at.line, range: (span.start, span.end), distance })
    }
}

/// The margins that searches have met. A comparison is known by its text, which a weakening keeps.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Margins(BTreeMap<String, Comparison>);

#[derive(Clone, Debug, PartialEq, Eq)]
struct Comparison {
    line: u32,
    distances: BTreeSet<i64>,
}

impl Margins {
    pub(crate) fn new(source: &str, margins: &BTreeSet<Margin>) -> Self {
        let mut all = Self::default();
        for Margin { line, range: (start, end), distance } in margins {
            all.distances(&source[*start as usize..*end as usize], *line).insert(*distance);
        }
        all
    }

    fn distances(&mut self, text: &str, line: u32) -> &mut BTreeSet<i64> {
        let new = Comparison { line, distances: BTreeSet::new() };
        &mut self.0.entry(text.into()).or_insert(new).distances
    }

    /// Adds the margins of another search.
    pub fn add(&mut self, other: &Self) {
        for (text, comparison) in &other.0 {
            self.distances(text, comparison.line).extend(&comparison.distances);
        }
    }

    /// Returns the text and the line of the first comparison with a margin that `earlier` lacks, and that is
    /// smaller than one which `earlier` has on the same side.
    pub fn closer_than(&self, earlier: &Self) -> Option<(String, u32)> {
        let closer = self.0.iter().filter_map(|(text, comparison)| {
            let known = &earlier.0.get(text)?.distances;
            let (lowest, highest) = (*known.first()?, *known.last()?);
            let is_closer = |new: &i64| (lowest..0).contains(new) || (1..highest).contains(new);
            let mut new = comparison.distances.difference(known);
            new.any(is_closer).then(|| (text.clone(), comparison.line))
        });
        closer.min_by_key(|(_, line)| *line)
    }
}
