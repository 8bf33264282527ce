//! Batch settings and their URL encoding:
//! `runs=1000&latency=exponential-10&slow=2x10&crash=50&recover=300&loss=10`.
//!
//! `partition=250` adds partitions, `per=machine` draws crashes by machine, and `listed=no` leaves
//! out the comparison's own faults. A link without these keys does none of that.

use core::fmt::{self, Display, Formatter};

use coordinator_engine::scenario::{
    Draft, Environment, Invalid, Latency, MAX_TICK, Scenario, Slow,
};
use coordinator_explain::batch::{FaultRates, MachineFaults};

/// The available batch sizes and their labels.
pub(crate) const RUNS: [(u32, &str); 3] =
    [(1_000, "1,000"), (10_000, "10,000"), (100_000, "100,000")];
/// The default crash rate, per thousand machines or processes.
const CRASHED: u16 = 50;
/// The partition rate of a new batch, per thousand runs.
const PARTITIONED: u16 = 250;
/// The maximum rate, in thousandths.
pub(crate) const ALL: u16 = 1_000;

/// The settings shared by all runs in a batch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Settings {
    /// The number of runs per protocol, with seeds starting at 0.
    pub(crate) runs: u32,
    /// The message latency.
    pub(crate) latency: Latency,
    /// The participant that is slower than the others.
    pub(crate) slow: Option<Slow>,
    /// The rates of random faults.
    pub(crate) rates: FaultRates,
    /// The faults that are drawn by machine.
    pub(crate) machine_faults: MachineFaults,
    /// Whether every run also has the faults that the comparison lists.
    pub(crate) has_listed_faults: bool,
}

impl Settings {
    /// Returns the settings of a new batch of `run`, with random latency of the same mean.
    pub(crate) fn of(run: &Scenario) -> Self {
        let latency = match run.environment.latency {
            Latency::Constant(ticks) => Latency::Exponential(ticks),
            random => random,
        };
        Self {
            runs: RUNS[0].0,
            latency,
            slow: run.environment.slow,
            rates: FaultRates { crashed: CRASHED, ..FaultRates::default() },
            machine_faults: MachineFaults::new(PARTITIONED, true),
            has_listed_faults: false,
        }
    }

    /// Parses a URL query, or returns `None` if it requests no batch. Missing or out-of-range
    /// values use their defaults or the nearest valid value.
    pub(crate) fn of_query(query: &str, run: &Scenario) -> Option<Self> {
        let value = |key: &str| {
            query.split('&').find_map(|pair| Some(pair.split_once('=').filter(|it| it.0 == key)?.1))
        };
        let number = |key: &str| value(key)?.parse::<u32>().ok();
        let is = |key, word| value(key).is_some_and(|text| text.eq_ignore_ascii_case(word));
        // Clamp a rate to 100%.
        let rate = |key: &str| Some(u16::try_from(number(key)?).unwrap_or(ALL).min(ALL));

        let runs = value("runs")?.parse().unwrap_or(0);
        let usual = Self::of(run);
        let latency = value("latency").and_then(|text| text.replace('-', " ").parse().ok());
        let settings = Self {
            runs: RUNS.into_iter().find(|it| it.0 >= runs).unwrap_or(RUNS[RUNS.len() - 1]).0,
            latency: latency.unwrap_or(usual.latency),
            slow: value("slow").and_then(|text| {
                let (participant, times) = text.split_once('x')?;
                Some(Slow { participant: participant.parse().ok()?, times: times.parse().ok()? })
            }),
            rates: FaultRates {
                lost: rate("loss").unwrap_or(usual.rates.lost),
                crashed: rate("crash").unwrap_or(usual.rates.crashed),
                recover_after: number("recover").map(|ticks| ticks.clamp(1, MAX_TICK)),
            },
            machine_faults: MachineFaults::new(
                rate("partition").unwrap_or(0),
                is("per", "machine"),
            ),
            has_listed_faults: !is("listed", "no"),
        };

        // If the scenario rejects the latency or the slow participant, both revert to their
        // defaults.
        let is_possible = settings.apply(run).is_ok();
        let Self { latency, slow, .. } = usual;
        Some(if is_possible { settings } else { Self { latency, slow, ..settings } })
    }

    /// Returns settings that [apply](Self::apply) to all of `runs`. If these do not, they lose
    /// their slow participant and, if that is not enough, their latency.
    #[must_use]
    pub(crate) fn fitted(self, runs: &[Scenario]) -> Self {
        let even = Self { slow: None, ..self };
        let fits = |settings: &Self| runs.iter().all(|run| settings.apply(run).is_ok());
        let plain = Self { latency: Environment::default().latency, ..even };
        [self, even].into_iter().find(fits).unwrap_or(plain)
    }

    /// Returns `run` with the batch's latency, and without its faults unless they are included.
    pub(crate) fn apply(&self, run: &Scenario) -> Result<Scenario, Invalid> {
        let mut draft: Draft = run.draft();
        draft.environment.latency = self.latency;
        draft.environment.slow = self.slow;
        if !self.has_listed_faults {
            draft.interventions.clear();
        }
        draft.build()
    }
}

impl Display for Settings {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { runs, latency, slow, rates, machine_faults, has_listed_faults } = self;
        let FaultRates { lost, crashed, recover_after } = rates;
        let latency = latency.to_string().replace(' ', "-");
        write!(f, "runs={runs}&latency={latency}")?;
        if let Some(Slow { participant, times }) = slow {
            write!(f, "&slow={participant}x{times}")?;
        }
        write!(f, "&crash={crashed}")?;
        if let Some(ticks) = recover_after {
            write!(f, "&recover={ticks}")?;
        }
        if *lost > 0 {
            write!(f, "&loss={lost}")?;
        }

        if machine_faults.partitioned > 0 {
            write!(f, "&partition={}", machine_faults.partitioned)?;
        }
        if machine_faults.crashes_per_machine {
            f.write_str("&per=machine")?;
        }
        if !has_listed_faults {
            f.write_str("&listed=no")?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::entry;

    use super::*;

    fn read(query: &str) -> Option<Settings> {
        Settings::of_query(query, &entry("2pc-commit").expect("it is in the library").scenario())
    }

    #[test]
    fn settings_come_back_from_an_address() {
        for query in [
            "runs=1000&latency=exponential-10&crash=50",
            "runs=100000&latency=5-to-15&crash=0&recover=300&loss=10",
            "runs=10000&latency=7&slow=3x20&crash=1000",
            "runs=1000&latency=7&crash=50&partition=250&per=machine&listed=no",
        ] {
            assert_eq!(read(query).map(|it| it.to_string()).as_deref(), Some(query));
        }
        assert_eq!(read("at=3&by=phase"), None, "an address may not ask for them");
    }

    #[test]
    fn what_makes_no_sense_is_the_usual_or_the_nearest() {
        let usual = read("runs=1000");
        assert_eq!(read("runs=&latency=9-to-3&crash=x"), usual);
        assert_eq!(read("runs=1&latency=0"), usual);
        assert_eq!(read("runs=1&slow=4x10"), usual);
        let wild = read("runs=4000000000&crash=70000&recover=0&loss=1001").map(|it| it.to_string());
        let nearest = "runs=100000&latency=exponential-10&crash=1000&recover=1&loss=1000";
        assert_eq!(wild.as_deref(), Some(nearest));
    }
}
