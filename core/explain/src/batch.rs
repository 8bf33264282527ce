//! Runs a scenario with many seeds, and collects statistics on outcomes, blocking, violations and
//! costs.
//!
//! The seed determines every random choice, so each run is an ordinary, reproducible scenario with
//! a link. [`Tally`]s can be merged, and the result does not depend on how seeds are divided among
//! threads.
//!
//! ```
//! use coordinator_explain::batch::{Batch, FaultRates};
//! use coordinator_protocols::protocol::Convention;
//! use coordinator_engine::scenario::entry;
//!
//! let scenario = entry("2pc-commit").expect("it is in the library").scenario();
//! let rates = FaultRates { crashed: 100, ..FaultRates::default() };
//! let batch = Batch::new(&scenario, rates, Convention::RStar).expect("the rates are possible");
//! let tally = batch.statistics(0..200).tally;
//! let blocked = tally.blocked.expect("a coordinator that crashes at random blocks some runs");
//! assert!(blocked.runs < tally.runs / 2);
//! let trace = batch.run(blocked.seed);
//! assert!(!trace.blocked_at(trace.len()).is_empty());
//! ```

mod fate;
mod statistics;
mod tally;
mod waits;

use alloc::vec::Vec;
use core::ops::Range;

use coordinator_engine::{
    event::{Event, MessageId},
    fault::Budget,
    scenario::{
        Draft, Environment, Fault, Intervention, MAX_INTERVENTIONS, MAX_TICK, Scenario, Trigger,
    },
    simulate::{EarlyStop, Random, early_stop, simulate, simulate_patiently, simulate_with_losses},
    trace::{Refused, Trace},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, ProcessId, ProcessSet},
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

pub use fate::Fate;
pub use statistics::{Statistics, headline};
pub use tally::{Distribution, Ending, Group, Quantity, Tally, precision};
pub use waits::Waits;

/// The denominator of a rate.
const THOUSAND: u32 = 1000;

/// A salt that separates the random draws for messages from those for crashes and latencies.
const OF_MESSAGES: u32 = 0x5bd1_e995;

/// The same for partitions.
const OF_PARTITIONS: u32 = 0x27d4_eb2f;

/// The rates of random faults.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FaultRates {
    /// The number of messages lost per thousand sent between machines.
    pub lost: u16,
    /// The probability that a process crashes, in thousandths. A process crashes at most once. The
    /// time is chosen at random within the duration that the run would have without random faults.
    pub crashed: u16,
    /// The ticks until a process recovers from a random crash, or `None` if it stays down.
    pub recover_after: Option<u32>,
}

impl FaultRates {
    /// Returns a search budget that allows one fault of each kind that these rates can produce.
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

/// The random faults that are drawn by machine. The default draws none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MachineFaults {
    /// The number of runs per thousand in which one machine is cut off from all others for good.
    /// The time is chosen as for a crash.
    pub partitioned: u16,
    /// Whether [`FaultRates::crashed`] applies to each machine. Otherwise it applies to each
    /// process, so a machine with two processes crashes about twice as often.
    pub crashes_per_machine: bool,
}

impl MachineFaults {
    /// Creates the settings from their fields.
    pub const fn new(partitioned: u16, crashes_per_machine: bool) -> Self {
        Self { partitioned, crashes_per_machine }
    }
}

/// An error in a set of fault rates.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum BadRates {
    /// A rate exceeds 1,000.
    #[error("a fault rate must be between 0 and {THOUSAND}, not {0}")]
    Rate(u16),
    /// The recovery delay is 0 or exceeds `MAX_TICK`.
    #[error("the recovery delay must be 1 to {MAX_TICK} ticks, not {0}")]
    RecoverAfter(u32),
}

/// A set of runs of one scenario, each with a different seed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Batch {
    scenario: Scenario,
    rates: FaultRates,
    machine_faults: MachineFaults,
    convention: Convention,
    /// The length of the run without random faults, in ticks.
    length: u32,
}

/// The run for one seed.
struct RandomRun {
    trace: Trace,
    /// Whether its true ending is unknown, because it had no room for more random faults, or
    /// stopped early and cannot be continued.
    is_at_limit: bool,
}

impl Batch {
    /// Creates a batch that adds random faults to the scenario's own interventions.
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

        // A run that waits lasts as long as its patience, which must not move the random faults.
        let mut calm = scenario.draft();
        calm.environment.patience_ticks = Environment::default().patience_ticks;
        let (calm, _) = simulate_patiently(&valid(calm));
        let length = calm.at(calm.len()).0;
        let machine_faults = MachineFaults::default();
        Ok(Self { scenario: scenario.clone(), rates, machine_faults, convention, length })
    }

    /// Sets the faults that are drawn by machine. Fails if the rate exceeds 1,000.
    pub fn with_machine_faults(self, machine_faults: MachineFaults) -> Result<Self, BadRates> {
        if u32::from(machine_faults.partitioned) > THOUSAND {
            return Err(BadRates::Rate(machine_faults.partitioned));
        }
        Ok(Self { machine_faults, ..self })
    }

    /// Returns a search budget that allows one fault of each kind that this batch draws.
    pub fn budget(&self) -> Budget {
        Budget { cuts: u8::from(self.machine_faults.partitioned > 0), ..self.rates.budget() }
    }

    /// Simulates the run for a seed. Its scenario includes only the random faults that take effect,
    /// and that a design's assumptions allow. Its patience is lengthened if the run would stop
    /// early, as by [`continued`](coordinator_engine::simulate::continued).
    pub fn run(&self, seed: u32) -> Trace {
        self.play(seed).trace
    }

    fn play(&self, seed: u32) -> RandomRun {
        let mut draft = Draft { seed, ..self.scenario.draft() };
        self.crash(&mut draft);
        self.partition(&mut draft);

        // The later retries can be lost too, so the longer run may stop early again.
        loop {
            let run = self.with_losses(draft.clone());
            match early_stop(&run.trace) {
                Some(EarlyStop { longer: Some(longer) }) => draft.environment = longer.environment,
                Some(_) => return RandomRun { is_at_limit: true, ..run },
                None => return run,
            }
        }
    }

    /// Simulates a draft with the random losses for its seed.
    fn with_losses(&self, draft: Draft) -> RandomRun {
        let given = self.scenario.interventions.len();
        let planned = draft.interventions.len();
        let seed = draft.seed;
        let is_lost = |message: MessageId| {
            let place = bounded::<u32>(message.index());
            let mut random = Random::new(seed ^ place.wrapping_mul(OF_MESSAGES));
            random.below(THOUSAND) < self.rates.lost.into()
        };
        let mut trace = simulate_with_losses(&valid(draft), &is_lost);
        let is_at_limit = self.budget() != Budget::NONE && outlasts_faults(&trace, planned);

        // Remove the random faults that had no effect. The run may then end earlier and make others
        // ineffective, so repeat until none is left.
        loop {
            let ruled_out = ruled_out(&trace);
            let without_effect = |place: usize| {
                let here = |it: &Refused| usize::from(it.intervention) == place;
                place >= given && (ruled_out == Some(place) || trace.refused.iter().any(here))
            };

            let mut draft = trace.scenario.draft();
            let mut place = 0..;
            draft.interventions.retain(|_| !place.next().is_some_and(without_effect));

            if draft.interventions.len() == trace.scenario.interventions.len() {
                return RandomRun { trace, is_at_limit };
            }
            trace = simulate(&valid(draft));
        }
    }

    /// Simulates a run for each seed, and sums up the results, the [`Fate`] of each run and its costs.
    pub fn statistics(&self, seeds: Range<u32>) -> Statistics {
        let mut all = Statistics::default();
        for seed in seeds {
            all.merge(Statistics::of_run(seed, &self.play(seed), self.convention));
        }
        all
    }

    /// Adds the random partition for the draft's seed, if it has one, to its interventions.
    fn partition(&self, draft: &mut Draft) {
        let mut random = Random::new(draft.seed ^ OF_PARTITIONS);
        if random.below(THOUSAND) >= self.machine_faults.partitioned.into() {
            return;
        }

        let setup = self.scenario.setup();
        let machines = setup.machines();
        let tick = random.below(self.length + 1);
        if machines.len() < 2 || tick > MAX_TICK || draft.interventions.len() >= MAX_INTERVENTIONS {
            return;
        }

        let from = machines[random.below(bounded(machines.len())) as usize];
        let to = setup.ids().collect::<ProcessSet>().without(from);
        let fault = Fault::Cut { from, to, both_ways: true };
        draft.interventions.push(Intervention { trigger: Trigger::Tick(tick), fault });
    }

    /// Adds the random crashes and recoveries for the draft's seed to its interventions.
    fn crash(&self, draft: &mut Draft) {
        let setup = self.scenario.setup();
        let targets: Vec<ProcessId> = if self.machine_faults.crashes_per_machine {
            setup.machines().into_iter().filter_map(|machine| machine.into_iter().next()).collect()
        } else {
            setup.ids().collect()
        };

        let mut random = Random::new(!draft.seed);
        for process in targets {
            // Both numbers are always drawn, so that changing the rate does not change the crash
            // times.
            let (share, tick) = (random.below(THOUSAND), random.below(self.length + 1));
            if share >= self.rates.crashed.into() {
                continue;
            }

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

/// Returns whether a process changed after the run had no room for more interventions, of which
/// the first `planned` are not random losses. Futile retries also use up the room, given enough
/// patience, but that hides no outcome.
fn outlasts_faults(trace: &Trace, planned: usize) -> bool {
    if trace.scenario.interventions.len() < MAX_INTERVENTIONS {
        return false;
    }

    let is_loss = |place: u16| usize::from(place) >= planned;
    let last_loss = trace.steps.iter().rposition(|step| step.intervention.is_some_and(is_loss));
    let earlier = trace.events_until(bounded(last_loss.unwrap_or(0))).len();
    trace.events[earlier..].iter().any(|event| matches!(event, Event::Changed { .. }))
}

/// Returns the index of the last fault before a design's run contradicts its assumptions.
fn ruled_out(trace: &Trace) -> Option<usize> {
    let (step, ..) = trace.design_run()?.contradiction()?;
    let places = trace.steps[..=step as usize].iter().filter_map(|it| it.intervention);
    places
        .map(usize::from)
        .rfind(|it| !matches!(trace.scenario.interventions[*it].fault, Fault::Recover(_)))
}

/// Builds a draft that differs from a valid scenario only in its seed, patience and random faults.
fn valid(draft: Draft) -> Scenario {
    draft.build().expect("its ticks, processes and messages are those of a run")
}
