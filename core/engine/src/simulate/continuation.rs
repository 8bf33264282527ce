//! Continues a run whose patience ended before a retry that makes progress.
//!
//! The run is replayed, and then extended round by round. In each round, every armed timer fires at
//! least once.
//!
//! Work can be set to fail more often than the replay has steps for. Such a run is reported as
//! having stopped early, but is not continued.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{Erased, Note};

use super::{Simulation, simulate_to_end};
use crate::{
    event::Event,
    program::{RunKind, SetupExt},
    scenario::{MAX_PATIENCE, Scenario},
    trace::{End, Tick, Trace},
    world::Node,
};

/// The number of rounds without a visible change after which none is expected. It exceeds every
/// built-in limit on retries.
const MAX_IDLE_ROUNDS: u32 = 10;
/// The maximum number of rounds after the last counted failure. Processes that are still changing
/// by then are taken to do so forever.
const MAX_ROUNDS: usize = 64;
/// The number of steps to look ahead, in addition to three times those of the run.
const EXTRA_STEPS: u32 = 10_000;
/// A lengthened patience is a multiple of this many ticks.
const PATIENCE_UNIT: u32 = 100;

/// A run's end before a retry that makes progress.
pub struct EarlyStop {
    /// The scenario with enough patience, unless that retry is beyond the limits of a replay.
    pub longer: Option<Scenario>,
}

/// Returns the scenario of a run that stopped early, with enough patience to reach its end. The
/// steps of `trace` are a prefix of the new run.
///
/// A run stopped early if it ended with [`End::Patience`], and a bounded replay shows that a later
/// retry changes the state of a process. If a process is blocked, or the changes never cease, one
/// of them must be a decision.
///
/// Returns `None` for all other runs, for designs, and for programs in other languages, whose
/// recordings end with the run. Also returns `None` if that retry is too far away to replay.
///
/// ```
/// # use coordinator_engine::{scenario, simulate::{continued, simulate}};
///
/// let blocks = scenario::entry("2pc-coordinator-crash").expect("it is in the library");
/// assert_eq!(continued(&simulate(&blocks.scenario())), None, "no retry reaches the coordinator");
/// ```
pub fn continued(trace: &Trace) -> Option<Scenario> {
    early_stop(trace)?.longer
}

/// Returns `Some` if a run stopped early, even if it cannot be [`continued`].
pub fn early_stop(trace: &Trace) -> Option<EarlyStop> {
    if !may_continue(trace) {
        return None;
    }

    let mut simulation = Simulation::new(&trace.scenario);
    simulation.play_agenda();
    let changed_at = simulation.changed_at;
    let failures_left = simulation.scheduler.work.failures_left().to_vec();
    let settled = simulation.look_ahead();

    let longer = &simulation.trace;
    let last_step = |end: u32, is_wanted: fn(&Event) -> bool| {
        (trace.len()..end).rfind(|step| longer.events_without_asides(*step).any(is_wanted))
    };
    let decision = last_step(longer.len(), is_decision);
    let is_blocked = decision.is_none() && !trace.blocked_at(trace.len()).is_empty();
    let change = match settled {
        Some(end) if !is_blocked => last_step(end, is_change),
        _ => None,
    };

    let Some(last) = decision.max(change) else {
        let is_counting_down =
            settled.is_none() && simulation.scheduler.work.failures_left() != failures_left;
        return is_counting_down.then_some(EarlyStop { longer: None });
    };

    let needed = longest_pause(longer, trace.len()..=last, changed_at);
    if needed > MAX_PATIENCE {
        return Some(EarlyStop { longer: None });
    }

    let mut draft = trace.scenario.draft();
    draft.environment.patience_ticks = needed.next_multiple_of(PATIENCE_UNIT);
    Some(EarlyStop { longer: draft.build().ok() })
}

/// Like [`simulate_to_end`], but continues a run that stops early.
pub fn simulate_patiently(scenario: &Scenario) -> (Trace, u64) {
    let (trace, work) = simulate_to_end(scenario);
    let Some(longer) = continued(&trace) else { return (trace, work) };

    let (trace, more) = simulate_to_end(&longer);
    (trace, work + more)
}

/// Returns whether only a replay can tell if a run stopped early.
fn may_continue(trace: &Trace) -> bool {
    let can_replay = match trace.setup.kind() {
        RunKind::BuiltIn | RunKind::Custom | RunKind::Lab(_) | RunKind::Workflow(_) => true,
        RunKind::External(_) | RunKind::Design(_) => false,
    };
    let may_change = trace.outlook.as_ref().is_none_or(|events| events.iter().any(is_change));

    trace.end == End::Patience && can_replay && may_change
}

const fn is_change(event: &Event) -> bool {
    matches!(event, Event::Changed { .. })
}

fn is_decision(event: &Event) -> bool {
    event.new_decision().is_some()
        || matches!(event, Event::Noted { note: Note::Ended { .. } | Note::Parked { .. }, .. })
}

/// Returns the most ticks that pass without a change in these steps, given the time of the last
/// change before them.
fn longest_pause(trace: &Trace, steps: impl Iterator<Item = u32>, mut changed_at: Tick) -> u32 {
    let mut longest = 0;
    for step in steps {
        let now = trace.at(step + 1);
        longest = longest.max(now.0 - changed_at.0);
        if trace.events_without_asides(step).any(is_change) {
            changed_at = now;
        }
    }
    longest
}

impl Simulation<'_> {
    /// Plays on after the patience has ended. Returns the cursor from which the processes keep
    /// their states, or `None` if they do not settle.
    fn look_ahead(&mut self) -> Option<u32> {
        self.max_steps = self.max_steps.min(4 * self.trace.len() + EXTRA_STEPS);

        let mut seen = vec![self.states()];
        let mut settled = self.trace.len();
        let mut idle_rounds = 0;

        while seen.len() <= MAX_ROUNDS {
            let first = self.trace.events.len();
            let until = self.scheduler.now.0.saturating_add(self.scheduler.longest_wait());
            let failures_left = self.scheduler.work.failures_left().to_vec();
            self.fixed_deadline = Some(Tick(until));
            if self.play_agenda() == End::StepLimit {
                return None;
            }

            let states = self.states();
            if self.scheduler.work.failures_left() != failures_left {
                // No earlier round can recur, because it had more failures left.
                seen.clear();
            }

            let is_idle = seen.last().is_some_and(|last| {
                states.iter().zip(last).all(|(now, before)| now.status == before.status)
            });
            if is_idle {
                idle_rounds += 1;
            } else {
                idle_rounds = 0;
                settled = self.trace.len();
            }

            // Work that fails a given number of times may succeed later, although no process has
            // changed.
            let is_work = |event: &Event| matches!(event, Event::WorkEnded { .. });
            let repeats = seen.contains(&states) && !self.trace.events[first..].iter().any(is_work);
            if repeats || idle_rounds == MAX_IDLE_ROUNDS {
                // A cycle whose last round changed something never settles.
                return if idle_rounds > 0 { Some(settled) } else { None };
            }
            seen.push(states);
        }
        None
    }

    /// Returns the processes, without the counts of attempts that no longer affect them.
    fn states(&self) -> Vec<Node<Erased>> {
        let horizons = self.setup.attempt_horizons();
        let mut nodes = self.world.nodes().to_vec();
        for running in nodes.iter_mut().filter_map(|node| node.running.as_mut()) {
            running.cap_attempts(&horizons);
        }
        nodes
    }
}
