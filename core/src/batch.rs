//! Many runs of a scenario, a seed each: how often they commit, block and violate a property, and what they cost.
//!
//! The seed decides all that is random in a run, so that each is a scenario as any other: it has a link, and plays the
//! same everywhere. [`Tally`]s are merged: how seeds are shared out among threads changes nothing.
//!
//! ```
//! use coordinator_core::{
//!     batch::{Batch, FaultRates},
//!     protocol::Convention,
//!     scenario::entry,
//! };
//!
//! let scenario = entry("2pc-commit").expect("it is in the library").scenario();
//! let rates = FaultRates { crashed: 100, ..FaultRates::default() };
//! let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are possible");
//! let tally = batch.tally(0..200);
//! let blocked = tally.blocked.expect("a coordinator that crashes at random blocks some runs");
//! assert!(blocked.runs < tally.runs / 2);
//! let trace = batch.run(blocked.seed);
//! assert!(!trace.blocked_at(trace.len()).is_empty());
//! ```

mod tally;

use core::ops::Range;

use serde::{Deserialize, Serialize};
pub use tally::{Distribution, Ending, Group, Quantity, Tally, precision};
use thiserror::Error;

use crate::{
    compare::{Run, measures_of},
    event::MessageId,
    fault::Budget,
    num::bounded,
    protocol::{Convention, ProcessId},
    scenario::{Draft, Fault, Intervention, MAX_INTERVENTIONS, MAX_TICK, Scenario, Trigger},
    simulate::{Random, simulate, simulate_with_losses},
    trace::{Refused, Trace},
};

/// What a rate is a share of.
const THOUSAND: u32 = 1000;

/// Keeps what is drawn for a message apart from what is drawn for the crashes and latencies of the same seed.
const OF_MESSAGES: u32 = 0x5bd1_e995;

/// How often a fault happens by chance.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultRates {
    /// Of a thousand messages between machines, how many are lost.
    pub lost: u16,
    /// Of a thousand processes, how many crash: once in a run, at a tick that is drawn from the length of the run
    /// without these faults.
    pub crashed: u16,
    /// After how many ticks a process that crashed by chance recovers; absent if it stays down.
    pub recover_after: Option<u32>,
}

impl FaultRates {
    /// One of each kind of fault that can happen: what a search of every schedule may use, to be compared with the runs.
    pub fn budget(&self) -> Budget {
        let some = |happens: bool| u8::from(happens);
        Budget {
            crashes: some(self.crashed > 0),
            recoveries: some(self.crashed > 0 && self.recover_after.is_some()),
            losses: some(self.lost > 0),
            ..Budget::NONE
        }
    }
}

/// Why there are no such runs.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum BadRates {
    /// More than all.
    #[error("a fault rate must be between 0 and {THOUSAND}, not {0}")]
    Rate(u16),
    /// Beyond every run.
    #[error("the recovery delay must be 1 to {MAX_TICK} ticks, not {0}")]
    RecoverAfter(u32),
}

/// Runs of a scenario that differ by their seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Batch {
    scenario: Scenario,
    rates: FaultRates,
    convention: Convention,
    /// Of the run without random faults, in ticks.
    length: u32,
}

impl Batch {
    /// Runs with the interventions of this scenario and random faults besides.
    pub fn new(
        scenario: &Scenario,
        rates: FaultRates,
        convention: Convention,
    ) -> Result<Self, BadRates> {
        for rate in [rates.lost, rates.crashed] {
            if u32::from(rate) > THOUSAND {
                return Err(BadRates::Rate(rate));
            }
        }
        if let Some(ticks) = rates.recover_after.filter(|ticks| !(1..=MAX_TICK).contains(ticks)) {
            return Err(BadRates::RecoverAfter(ticks));
        }
        let calm = simulate(scenario);
        let length = calm.at(calm.len()).0;
        Ok(Self { scenario: scenario.clone(), rates, convention, length })
    }

    /// The run of a seed. Its scenario holds only those random faults that take effect.
    pub fn run(&self, seed: u32) -> Trace {
        let given = self.scenario.interventions.len();
        let mut draft = Draft { seed, ..self.scenario.draft() };
        self.crash(&mut draft);
        let is_lost = |message: MessageId| {
            let place = bounded::<u32>(message.index());
            let mut random = Random::new(seed ^ place.wrapping_mul(OF_MESSAGES));
            random.below(THOUSAND) < self.rates.lost.into()
        };
        let mut trace = simulate_with_losses(&valid(draft), &is_lost);
        // Without them the run may end earlier, and leave others without an effect.
        loop {
            let without_effect = |place: usize| {
                let here = |it: &Refused| usize::from(it.intervention) == place;
                place >= given && trace.refused.iter().any(here)
            };
            let mut draft = trace.scenario.draft();
            let mut place = 0..;
            draft.interventions.retain(|_| !place.next().is_some_and(without_effect));
            if draft.interventions.len() == trace.scenario.interventions.len() {
                return trace;
            }
            trace = simulate(&valid(draft));
        }
    }

    /// Plays a run for each seed, and counts.
    pub fn tally(&self, seeds: Range<u32>) -> Tally {
        let mut tally = Tally::default();
        for seed in seeds {
            let trace = self.run(seed);
            let run = Run::new(&trace, self.convention);
            tally.count(seed, &run, &measures_of(core::slice::from_ref(&run)));
        }
        tally
    }

    fn crash(&self, draft: &mut Draft) {
        let mut random = Random::new(!draft.seed);
        for process in 0..self.scenario.setup().processes.len() {
            // Both are drawn in any case, so that another rate leaves the ticks as they are.
            let (share, tick) = (random.below(THOUSAND), random.below(self.length + 1));
            if share >= self.rates.crashed.into() {
                continue;
            }
            let process = ProcessId(bounded(process));
            let recovery =
                self.rates.recover_after.map(|after| (tick + after, Fault::Recover(process)));
            for (tick, fault) in
                [Some((tick, Fault::Crash(process))), recovery].into_iter().flatten()
            {
                if tick <= MAX_TICK && draft.interventions.len() < MAX_INTERVENTIONS {
                    draft.interventions.push(Intervention { trigger: Trigger::Tick(tick), fault });
                }
            }
        }
    }
}

/// A scenario to which only seed, crashes, recoveries and losses have been added.
fn valid(draft: Draft) -> Scenario {
    draft.build().expect("its ticks, processes and messages are those of a run")
}
