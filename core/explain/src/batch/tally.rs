//! Statistics over any number of runs, in bounded memory.

use alloc::{borrow::Cow, collections::BTreeMap};
use core::cmp::Reverse;

use coordinator_engine::{analysis::verdict::Verdict, program::SetupExt};
use coordinator_protocols::protocol::Ended;
use serde::{Deserialize, Serialize};

use crate::compare::{Measure, Run, Value};

/// The aggregated results of many runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    /// The number of runs.
    pub runs: u32,
    /// The runs, grouped by outcome. A design has only [`Ending::Open`], for runs that leave a rule
    /// undecided. A run whose outcome a limit of the simulator hides is left out.
    pub endings: BTreeMap<Ending, Group>,
    /// Runs in which a process is blocked at the end.
    pub blocked: Option<Group>,
    /// The runs that violate each property, keyed by property id.
    pub violated: BTreeMap<Cow<'static, str>, Group>,
    /// The cost distributions, ordered by [`Quantity`].
    pub costs: BTreeMap<Quantity, Distribution>,
}

/// The outcome of a run across all processes that have to decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Ending {
    /// Every process committed.
    Committed,
    /// Every process aborted.
    Aborted,
    /// Only some processes have decided, or their decisions differ.
    Partly,
    /// No process has decided.
    Open,
}

/// A count of runs with the same result, and a seed that reproduces one of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    /// The number of runs.
    pub runs: u32,
    /// The smallest seed in the group.
    pub seed: u32,
}

/// A key that identifies a cost [`Measure`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Quantity {
    /// The index among the measures.
    pub place: usize,
    /// The machine-readable id.
    pub id: Cow<'static, str>,
    /// The display name.
    pub name: Cow<'static, str>,
}

/// The distribution of a cost over runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Distribution {
    /// The number of runs in which the cost is known.
    pub runs: u32,
    /// The minimum, and the smallest seed that produces it.
    pub least: (u32, u32),
    /// The maximum, and the smallest seed that produces it.
    pub greatest: (u32, u32),
    /// The runs, grouped by value rounded down to [`EXACT_DIGITS`] significant digits.
    buckets: BTreeMap<u32, Group>,
}

/// The number of significant digits kept. Values up to 9,999 are exact, and larger ones are
/// accurate to 0.1%.
const EXACT_DIGITS: u32 = 4;

impl Tally {
    /// Counts a run.
    pub(super) fn count(&mut self, seed: u32, run: &Run<'_>, measures: &[Measure]) {
        let one = Group { runs: 1, seed };
        let mut tally = Self { runs: 1, ..Self::default() };

        if run.trace.setup.kind().has_decisions() {
            tally.endings.insert(Ending::of(run), one);
        } else if run.undecided_rules().is_some() {
            tally.endings.insert(Ending::Open, one);
        }

        let Verdict { blocked, .. } = &run.verdict;
        tally.blocked = (!blocked.is_empty()).then_some(one);
        tally.violated.extend(run.verdict.violated().map(|property| (property.id.into(), one)));

        let number = |(place, it): (usize, &Measure)| {
            let value = it.values.first().and_then(Value::number)?;
            let quantity = Quantity { place, id: it.id.into(), name: it.name.into() };
            Some((quantity, Distribution::of(value, seed)))
        };
        tally.costs.extend(measures.iter().enumerate().filter_map(number));

        self.merge(tally);
    }

    /// Adds the results of `other`, which must cover different seeds.
    pub fn merge(&mut self, other: Self) {
        self.runs += other.runs;
        merge(&mut self.endings, other.endings, Group::merge);
        merge(&mut self.violated, other.violated, Group::merge);
        merge(&mut self.costs, other.costs, Distribution::merge);
        self.blocked = Group::sum(self.blocked, other.blocked);
    }
}

pub(super) fn merge<K: Ord, V>(
    into: &mut BTreeMap<K, V>,
    from: BTreeMap<K, V>,
    add: impl Fn(&mut V, V),
) {
    for (key, value) in from {
        match into.get_mut(&key) {
            Some(known) => add(known, value),
            None => {
                into.insert(key, value);
            }
        }
    }
}

impl Ending {
    /// All endings, in display order.
    pub const ALL: [Self; 4] = [Self::Committed, Self::Aborted, Self::Partly, Self::Open];

    /// Returns the display name of the outcome, which depends on whether the run is a transaction
    /// or a saga.
    pub const fn name(self, ended: Ended) -> &'static str {
        match self {
            Self::Committed => ended.commit,
            Self::Aborted => ended.abort,
            Self::Partly => "decided by some",
            Self::Open => ended.open,
        }
    }

    fn of(run: &Run<'_>) -> Self {
        match run.decided().map(|who| !who.is_empty()) {
            [true, false, false] => Self::Committed,
            [false, true, false] => Self::Aborted,
            [false, false, _] => Self::Open,
            _ => Self::Partly,
        }
    }
}

impl Group {
    /// Adds the runs of `other`, which must cover different seeds.
    pub fn merge(&mut self, other: Self) {
        self.runs += other.runs;
        self.seed = self.seed.min(other.seed);
    }

    /// Merges two groups, either of which may be empty.
    pub(super) fn sum(one: Option<Self>, other: Option<Self>) -> Option<Self> {
        let (Some(mut sum), Some(other)) = (one, other) else { return one.or(other) };
        sum.merge(other);
        Some(sum)
    }
}

impl Distribution {
    pub(super) fn of(value: u32, seed: u32) -> Self {
        let buckets = [(value - value % precision(value), Group { runs: 1, seed })].into();
        Self { runs: 1, least: (value, seed), greatest: (value, seed), buckets }
    }

    pub(super) fn merge(&mut self, other: Self) {
        self.runs += other.runs;
        self.least = self.least.min(other.least);
        let by_value = |(value, seed): (u32, u32)| (value, Reverse(seed));
        if by_value(other.greatest) > by_value(self.greatest) {
            self.greatest = other.greatest;
        }
        merge(&mut self.buckets, other.buckets, Group::merge);
    }

    /// Returns a quantile, given in thousandths: 500 is the median. Values up to 9,999 are exact,
    /// and larger ones are rounded down by less than 0.1%.
    pub fn quantile(&self, of_thousand: u32) -> u32 {
        let wanted = (u64::from(self.runs) * u64::from(of_thousand)).div_ceil(1000).max(1);
        let mut runs = 0;
        let mut reached = self.buckets.iter().filter(|(_, group)| {
            runs += u64::from(group.runs);
            runs >= wanted
        });
        reached.next().map_or(self.greatest.0, |(value, _)| *value)
    }

    /// Returns the runs grouped by value, in ascending order. Values above 9,999 are rounded down
    /// by less than 0.1%.
    pub fn buckets(&self) -> impl Iterator<Item = (u32, Group)> {
        self.buckets.iter().map(|(value, group)| (*value, *group))
    }
}

/// Returns the bucket width at `value`: 1 up to 9,999, then 10, and so on.
pub fn precision(value: u32) -> u32 {
    10_u32.pow(value.checked_ilog10().unwrap_or(0).saturating_sub(EXACT_DIGITS - 1))
}
