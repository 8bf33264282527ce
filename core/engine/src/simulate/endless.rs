//! Recognises retries that repeat forever, but never exhaust the patience.
//!
//! Either each attempt changes the state of a process, which restarts the patience, or the attempts
//! overlap, so that something other than a retry is always pending. The run would then reach the
//! limit on steps.
//!
//! The simulation is sampled just before a retry. A sample holds everything on which the rest of
//! the run depends, including the pending events and the counts of failures, attempts and triggers.
//! If one recurs, so does everything that followed it. This therefore never shortens a run that
//! would have ended by itself, whichever retries are sampled.
//!
//! A Lab program can also loop without a retry, by arming a timer afresh or by answering every
//! message. Such loops have samples of their own, which any retry discards, so that they never end
//! a run before its retries would.
//!
//! Endless retries still reach the limit on steps if a log or a queue grows, if more than
//! `MAX_PENDING` events are pending, if a store has an order of statements, or if the protocol is a
//! user's code in Rust or another language. With random latency, they are recognised only in a
//! built-in saga whose retries do not overlap, and whose longest timeout is within the patience. No
//! run ends this way while an intervention is still to come.

use alloc::{collections::VecDeque, vec::Vec};

use coordinator_protocols::protocol::{
    AnyMessage, Effect, Erased, ProcessId, ProtocolFamily, Status,
};

use super::{
    Simulation,
    interventions::TriggerCounts,
    local_work::LocalWork,
    scheduler::{Due, MAX_DOUBLINGS},
};
use crate::{
    program::{RunKind, SetupExt},
    scenario::Latency,
    trace::Tick,
    world::{Node, Running},
};

/// The number of the latest samples that are kept. A longer cycle takes more rounds to find.
const MAX_SAMPLES: usize = 16;
/// The maximum number of pending events in a sample. Without it, a queue that grows would take
/// quadratic time.
const MAX_PENDING: usize = 256;
/// The number of retries after an intervention that are not sampled if they overlap other events.
/// Most runs have no more, and so pay nothing.
const USUAL_RETRIES: u32 = 4;
/// The number of messages and timeouts in a row, without a retry, before messages are sampled too.
const USUAL_INPUTS: u32 = 64;

/// The samples of a run that may loop without a retry.
#[derive(Default)]
pub(super) struct Loops {
    samples: Samples,
    inputs: u32,
}

/// The samples since the last intervention.
#[derive(Default)]
pub(super) struct Samples {
    latest: VecDeque<Sample>,
    /// An older sample, which is replaced at doubling intervals, as in Brent's cycle detection.
    landmark: Option<Sample>,
    taken: u32,
    retries: u32,
    /// The time of the last change before the latest sample.
    changed_at: Option<Tick>,
}

impl Samples {
    /// Adds a sample, or returns `false` if an equal one is known.
    fn insert(&mut self, sample: Sample) -> bool {
        if self.latest.iter().chain(&self.landmark).any(|known| *known == sample) {
            return false;
        }

        self.taken += 1;
        if self.latest.len() == MAX_SAMPLES {
            let oldest = self.latest.pop_back();
            if self.taken.is_power_of_two() {
                self.landmark = oldest;
            }
        }
        self.latest.push_front(sample);
        true
    }
}

#[derive(PartialEq)]
struct Sample {
    /// The patience that is used up at the retry, or `None` if it cannot run out.
    waited: Option<u32>,
    /// The ticks that remain of a prolongation, if the run has one.
    prolonged: Option<u32>,
    work: LocalWork,
    triggers: TriggerCounts,
    /// The events to come in their order, each with its ticks after the retry. An input that waits
    /// for a busy process has none.
    pending: Vec<(Option<u32>, Pending)>,
    processes: Vec<ProcessSample>,
}

/// An event to come, without the numbers that differ in every round.
#[derive(PartialEq)]
enum Pending {
    Message { from: ProcessId, to: ProcessId, message: AnyMessage },
    Timer { process: ProcessId, kind: u8 },
    Other(Due),
}

#[derive(PartialEq)]
struct ProcessSample {
    /// The length of the log, which identifies it, because only an intervention removes records.
    records: usize,
    status: Status,
    running: Option<Running<Erased>>,
}

impl ProcessSample {
    /// Samples a process, without the attempts of its timers beyond `last_attempt`.
    fn of(node: &Node<Erased>, last_attempt: u8) -> Self {
        let mut running = node.running.clone();
        if let Some(Running { timers, queue, .. }) = &mut running {
            let queued = queue.iter_mut().filter_map(|effect| match effect {
                Effect::Arm(timer) => Some(timer),
                _ => None,
            });
            for timer in timers.iter_mut().chain(queued) {
                timer.attempt = timer.attempt.min(last_attempt);
            }
        }
        Self { records: node.log.records().len(), status: node.status.clone(), running }
    }
}

impl Simulation<'_> {
    /// Returns whether the run would repeat itself forever from its next event, at the time `next`.
    pub(super) fn is_endless(&mut self, next: Tick, due: Due) -> bool {
        if due.is_retry() {
            self.loops = Loops::default();
            return self.has_come_full_circle(next);
        }

        let is_input = matches!(due, Due::Fire(..) | Due::Arrive(_));
        if !is_input || !matches!(self.setup.kind(), RunKind::Lab(_)) {
            return false;
        }
        self.loops.inputs += 1;
        if matches!(due, Due::Arrive(_)) && self.loops.inputs <= USUAL_INPUTS {
            return false;
        }

        // Only a retry can exhaust the patience.
        let sample = self.sample(next).map(|it| Sample { waited: None, prolonged: None, ..it });
        sample.is_some_and(|sample| !self.loops.samples.insert(sample))
    }

    /// Returns whether the run is back at an earlier sample. Its next event must be a retry, at the
    /// time `next`.
    fn has_come_full_circle(&mut self, next: Tick) -> bool {
        self.samples.retries += 1;
        if !self.is_worth_sampling(next) {
            return false;
        }

        self.samples.changed_at = Some(self.changed_at);
        self.sample(next).is_some_and(|sample| !self.samples.insert(sample))
    }

    /// Returns whether a state has changed since the last sample, or the run has outlived its
    /// patience. Otherwise the patience may yet end it.
    fn is_worth_sampling(&self, next: Tick) -> bool {
        let has_changed = self.samples.changed_at != Some(self.changed_at);
        let is_constant = matches!(self.scenario.environment.latency, Latency::Constant(_));
        if is_constant && self.samples.retries > USUAL_RETRIES {
            return has_changed || next > self.deadline();
        }
        has_changed && self.scheduler.only_retries()
    }

    /// Returns `None` if the rest of the run depends on something that a sample cannot hold.
    fn sample(&self, next: Tick) -> Option<Sample> {
        let is_transparent = match self.setup.kind() {
            RunKind::BuiltIn | RunKind::Lab(_) | RunKind::Workflow(_) => true,
            // Arbitrary code may depend on any attempt of a timer, and a design has no agenda.
            RunKind::Custom | RunKind::External(_) | RunKind::Design(_) => false,
        };
        if !is_transparent || self.scheduler.order.is_some() || self.fixed_deadline.is_some() {
            return None;
        }

        // All times beyond the patience, or beyond a prolongation, have the same effect.
        let environment = &self.scenario.environment;
        let overdue = environment.patience_ticks.saturating_add(1);
        let waited = match environment.latency {
            Latency::Constant(_) => Some(next.0.saturating_sub(self.changed_at.0).min(overdue)),
            _ if self.ignores_latency() => None,
            _ => return None,
        };
        let prolonged = match self.prolonged {
            Some((since, until)) if since == self.changed_at => {
                Some(until.0.saturating_add(1).saturating_sub(next.0))
            }
            _ => None,
        };

        let last_attempt = self.setup.attempt_horizons().greatest().max(MAX_DOUBLINGS);
        let nodes = self.world.nodes().iter();
        Some(Sample {
            waited,
            prolonged,
            triggers: self.interventions.counts(&self.trace)?,
            pending: self.pending_after(next)?,
            work: self.scheduler.work.clone(),
            processes: nodes.map(|node| ProcessSample::of(node, last_attempt)).collect(),
        })
    }

    fn pending_after(&self, start: Tick) -> Option<Vec<(Option<u32>, Pending)>> {
        let describe = |(at, due): (Option<Tick>, Due)| {
            let pending = match due {
                Due::Arrive(id) => {
                    // The entry of a dropped message does not recur, so a later sample will do.
                    let flight = self.world.network().flight(id)?;
                    let message = flight.message.clone();
                    Pending::Message { from: flight.from, to: flight.to, message }
                }
                Due::Fire(process, timer) => Pending::Timer { process, kind: timer.kind },
                Due::Begin | Due::Advance(_) | Due::Finish(..) => Pending::Other(due),
            };
            Some((at.map(|at| at.0.saturating_sub(start.0)), pending))
        };

        self.scheduler.pending(MAX_PENDING)?.into_iter().map(describe).collect()
    }

    /// Returns whether no draw of latencies can end a cycle. In a built-in saga, only the timer
    /// causes a retry, however late the failure is reported. It must fire within the patience.
    fn ignores_latency(&self) -> bool {
        self.setup.is_built_in()
            && self.scenario.info().family == ProtocolFamily::Saga
            && self.scheduler.longest_wait() <= self.scenario.environment.patience_ticks
    }
}
