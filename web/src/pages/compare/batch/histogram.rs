//! Builds histograms that share one scale.

use coordinator_explain::batch::{Distribution, Group, precision};
use coordinator_protocols::num::bounded;

/// The maximum number of bars.
const MOST_BARS: u32 = 16;

/// Histograms of one cost, one per distribution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Histograms {
    /// The lower bound of the first bar.
    from: u32,
    /// The number of values per bar.
    width: u32,
    /// The runs of each bar, in the order of the distributions.
    pub(crate) bars: Vec<Vec<Option<Group>>>,
}

impl Histograms {
    /// Builds histograms with the narrowest bars that cover all distributions. A `None` entry has
    /// no runs.
    pub(crate) fn of(distributions: &[Option<&Distribution>]) -> Option<Self> {
        let known = || distributions.iter().copied().flatten();
        let least = known().map(|it| it.least.0).min()?;
        let greatest = known().map(|it| it.greatest.0).max()?;

        // A bar is at least as wide as a bucket of the distribution, so that it never splits one.
        let mut widths = (0..).flat_map(|power| [1, 2, 5].map(|it| it * 10_u32.pow(power)));
        let count = |width: u32| greatest / width - least / width + 1;
        let fits = |width: &u32| *width >= precision(greatest) && count(*width) <= MOST_BARS;
        let width = widths.find(fits)?;
        let from = least / width * width;

        let bars = |distribution: Option<&Distribution>| {
            let mut bars = vec![None::<Group>; bounded(count(width))];
            for (value, group) in distribution.iter().flat_map(|it| it.buckets()) {
                match &mut bars[bounded::<usize>((value - from) / width)] {
                    Some(known) => known.merge(group),
                    empty => *empty = Some(group),
                }
            }
            bars
        };

        Some(Self { from, width, bars: distributions.iter().copied().map(bars).collect() })
    }

    /// Formats the range of a bar.
    pub(crate) fn values(&self, bar: usize) -> String {
        let from = self.from + bounded::<u32>(bar) * self.width;
        match self.width {
            1 => from.to_string(),
            width => format!("{from} to {}", from + (width - 1)),
        }
    }

    /// Returns the number of runs in the tallest bar.
    pub(crate) fn most_runs(&self) -> u32 {
        self.bars.iter().flatten().flatten().map(|it| it.runs).max().unwrap_or(1)
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Latency, entry};
    use coordinator_explain::batch::{Batch, FaultRates, Tally};
    use coordinator_protocols::protocol::Convention;

    use super::*;

    fn tally(latency: Latency) -> Tally {
        let mut draft =
            entry("2pc-coordinator-crash").expect("it is in the library").scenario().draft();
        draft.environment.latency = latency;
        let run = draft.build().expect("it is valid");
        let batch = Batch::new(&run, FaultRates::default(), Convention::RStar);
        batch.expect("nothing happens by chance").statistics(0..60).tally
    }

    #[test]
    fn every_run_is_in_the_bar_that_says_its_value() {
        let tallies = [Latency::Exponential(10), Latency::Uniform(300, 1000)].map(tally);
        for quantity in tallies[0].costs.keys() {
            let both = tallies.each_ref().map(|it| it.costs.get(quantity));
            let histograms = Histograms::of(&both).expect("the cost is known");
            for (distribution, bars) in both.into_iter().flatten().zip(&histograms.bars) {
                let runs = |bar: &Option<Group>| bar.map_or(0, |it| it.runs);
                assert_eq!(bars.iter().map(runs).sum::<u32>(), distribution.runs);
                let says = |(value, seed): (u32, u32)| {
                    let place = ((value - histograms.from) / histograms.width) as usize;
                    bars[place].is_some_and(|it| it.seed <= seed)
                };
                assert!(says(distribution.least) && says(distribution.greatest), "{quantity:?}");
                assert!(bars.len() <= 16, "{}", bars.len());
            }
        }
    }

    #[test]
    fn one_value_is_one_bar() {
        let tally = tally(Latency::Constant(10));
        for distribution in tally.costs.values() {
            let histograms = Histograms::of(&[Some(distribution), None]).expect("one is known");
            assert_eq!(histograms.bars[0].len(), 1);
            assert_eq!(histograms.values(0), distribution.least.0.to_string());
            assert_eq!(histograms.bars[1], [None]);
        }
        assert_eq!(Histograms::of(&[None]), None);
    }
}
