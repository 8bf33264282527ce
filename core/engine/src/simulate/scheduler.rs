//! The queue of future events, ordered by `(tick, sequence)`.
//!
//! A run with an [order of statements](super::order) is *quiet* when only timers and delayed
//! messages remain. The next statement then begins, and restarts all timers. A timer fires only if
//! the run is quiet and no statement can begin.

use alloc::{collections::BinaryHeap, vec, vec::Vec};
use core::{cmp::Reverse, mem};

use coordinator_protocols::{
    num::bounded,
    protocol::{Process, ProcessId, ProcessSet, Setup, Timer, Work, WorkOutcome},
};

use super::{local_work::LocalWork, order::Order, random::Random};
use crate::{
    event::{Event, MessageId},
    scenario::{Environment, Scenario, Slow},
    trace::{Countdown, Tick},
};

/// A scheduled event, which occurs unless it becomes stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Due {
    /// The transaction begins.
    Begin,
    /// A process carries out its next effect.
    Advance(ProcessId),
    /// A message arrives.
    Arrive(MessageId),
    /// Local work ends.
    Finish(ProcessId, Work, WorkOutcome),
    /// A timer fires.
    Fire(ProcessId, Timer),
}

impl Due {
    /// Returns whether this is a timer that has fired before.
    pub(super) const fn is_retry(self) -> bool {
        matches!(self, Self::Fire(_, timer) if timer.attempt > 0)
    }
}

/// An agenda entry. It is valid only while its `version` matches that of its subject: a crash, a
/// new timer or a delay makes older entries stale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Entry {
    pub(super) at: Tick,
    pub(super) sequence: u32,
    pub(super) due: Due,
    pub(super) version: u32,
}

/// The queue of scheduled events.
#[derive(Clone, Debug, Default)]
pub(super) struct Agenda {
    heap: BinaryHeap<Reverse<Entry>>,
    sequence: u32,
}

impl Agenda {
    pub(super) fn add(&mut self, at: Tick, due: Due, version: u32) {
        self.heap.push(Reverse(Entry { at, sequence: self.sequence, due, version }));
        self.sequence += 1;
    }

    pub(super) fn peek(&self) -> Option<&Entry> {
        self.heap.peek().map(|Reverse(entry)| entry)
    }

    pub(super) fn entries(&self) -> impl Iterator<Item = &Entry> + Clone {
        self.heap.iter().map(|Reverse(entry)| entry)
    }

    pub(super) fn pop(&mut self) -> Option<Entry> {
        self.heap.pop().map(|Reverse(entry)| entry)
    }

    fn remove(&mut self, entry: &Entry) {
        if self.peek() == Some(entry) {
            self.heap.pop();
        } else {
            self.heap.retain(|Reverse(other)| other != entry);
        }
    }
}

/// The scheduling state of a run: the agenda, the random number generator and the current entry
/// versions.
#[derive(Clone, Debug)]
pub(super) struct Scheduler {
    /// The time now.
    pub(super) now: Tick,
    agenda: Agenda,
    random: Random,
    environment: Environment,
    /// The slow participant and its slowdown factor.
    slow: Option<(ProcessId, u32)>,
    /// The length of each kind of timer, as a multiple of the environment's timeout.
    timeouts: Vec<u8>,
    processes: Vec<Clock>,
    pub(super) work: LocalWork,
    arrivals: Vec<Arrival>,
    /// The statements that wait for their turn, if the run has an order.
    pub(super) order: Option<Order>,
}

/// The scheduling state of a message.
#[derive(Clone, Copy, Debug)]
struct Arrival {
    /// The scheduled arrival time.
    at: Tick,
    /// The version of that entry.
    version: u32,
    /// The slowdown factor due to the sender or receiver.
    times: u32,
}

/// The scheduling state of a process.
#[derive(Clone, Debug)]
struct Clock {
    /// The number of crashes so far.
    epoch: u32,
    /// Whether the next effect is already scheduled.
    advancing: bool,
    /// The version of each of its timers.
    timers: Vec<u32>,
    /// The time at which each of its timers was last started.
    started: Vec<u32>,
    /// The inputs that arrived while the process was busy.
    waiting: Vec<(Due, u32)>,
}

impl Scheduler {
    pub(super) fn new(scenario: &Scenario, setup: &Setup) -> Self {
        let timeouts: Vec<u8> = scenario.info().timers.iter().map(|timer| timer.timeouts).collect();
        let kinds = timeouts.len();
        let clock = |_: &Process| Clock {
            epoch: 0,
            advancing: false,
            timers: vec![0; kinds],
            started: vec![0; kinds],
            waiting: vec![],
        };

        let mut agenda = Agenda::default();
        agenda.add(Tick(0), Due::Begin, 0);

        let slow = scenario.environment.slow.and_then(|Slow { participant, times }| {
            let nth = usize::from(participant).checked_sub(1)?;
            Some((setup.workers().into_iter().nth(nth)?, times.into()))
        });

        Self {
            now: Tick(0),
            agenda,
            random: Random::new(scenario.seed),
            environment: scenario.environment,
            slow,
            timeouts,
            processes: setup.processes.iter().map(clock).collect(),
            work: LocalWork::new(scenario, setup),
            arrivals: vec![],
            order: Order::of(setup),
        }
    }

    /// Returns the next valid entry without removing it.
    pub(super) fn next(&mut self) -> Option<Entry> {
        while self.agenda.peek().is_some_and(|entry| !self.is_valid(entry)) {
            self.agenda.pop();
        }
        let first = self.agenda.peek().copied();
        let Some(order) = &self.order else { return first };

        // Timers and delayed messages do not keep the run from being quiet.
        let events = self
            .agenda
            .entries()
            .filter(|entry| self.is_valid(entry) && !matches!(entry.due, Due::Fire(..)));
        let is_delayed = |entry: &Entry| {
            matches!(entry.due, Due::Arrive(_)) && entry.version > 0 && entry.at > self.now
        };
        if !events.clone().all(is_delayed) {
            return events.min().copied();
        }

        let Some(client) = order.next() else { return first };
        let due = Due::Advance(client);
        Some(Entry { at: self.now, sequence: TURN, due, version: self.version(due) })
    }

    /// Removes the next entry and advances the clock to its time.
    pub(super) fn take(&mut self) -> Option<Due> {
        let entry = self.next()?;
        if entry.sequence == TURN {
            self.restart_timers();
        } else {
            self.agenda.remove(&entry);
        }

        self.now = self.now.max(entry.at);
        if let Due::Advance(process) = entry.due {
            self.processes[process.index()].advancing = false;
        }
        Some(entry.due)
    }

    /// Restarts every timer, so that the time for which clients are held does not count towards a
    /// timeout.
    fn restart_timers(&mut self) {
        for Reverse(mut entry) in mem::take(&mut self.agenda.heap) {
            if let Due::Fire(process, timer) = entry.due
                && self.is_valid(&entry)
            {
                entry.at = self.start(process, timer);
            }
            self.agenda.heap.push(Reverse(entry));
        }
    }

    /// Notes that a timer starts now, and returns the time at which it fires.
    fn start(&mut self, process: ProcessId, timer: Timer) -> Tick {
        self.processes[process.index()].started[usize::from(timer.kind)] = self.now.0;
        self.countdown(process, timer).deadline
    }

    /// Returns the start and the deadline of an armed timer.
    pub(super) fn countdown(&self, process: ProcessId, timer: Timer) -> Countdown {
        let started = self.processes[process.index()].started[usize::from(timer.kind)];
        let timeouts = self.timeouts[usize::from(timer.kind)];
        let ticks = u32::from(self.environment.timeout_ticks) * u32::from(timeouts);
        let deadline = started.saturating_add(ticks << timer.attempt.min(MAX_DOUBLINGS));
        Countdown { kind: timer.kind, started: Tick(started), deadline: Tick(deadline) }
    }

    /// Returns the clients that wait for their turn.
    fn held(&self) -> ProcessSet {
        self.order.as_ref().map_or(ProcessSet::EMPTY, |order| order.ready)
    }

    /// Returns whether only retry timers and stale entries remain.
    pub(super) fn only_retries(&self) -> bool {
        self.held().is_empty()
            && self.agenda.entries().all(|entry| entry.due.is_retry() || !self.is_valid(entry))
    }

    /// Returns the events to come in their order, or `None` if there are more than `limit`. The
    /// inputs that wait for a busy process come first, and have no time.
    pub(super) fn pending(&self, limit: usize) -> Option<Vec<(Option<Tick>, Due)>> {
        let deferred = self.processes.iter().flat_map(|clock| &clock.waiting);
        let deferred = deferred.filter(|(due, version)| *version == self.version(*due));
        let scheduled = self.agenda.entries().filter(|entry| self.is_valid(entry));
        if deferred.clone().take(limit + 1).count() + scheduled.clone().take(limit + 1).count()
            > limit
        {
            return None;
        }

        let mut scheduled: Vec<_> = scheduled.collect();
        scheduled.sort_unstable();
        let scheduled = scheduled.into_iter().map(|entry| (Some(entry.at), entry.due));
        Some(deferred.map(|(due, _)| (None, *due)).chain(scheduled).collect())
    }

    /// Returns the longest time for which any timer runs, in ticks.
    pub(super) fn longest_wait(&self) -> u32 {
        let timeouts = self.timeouts.iter().copied().max().unwrap_or(0);
        (u32::from(self.environment.timeout_ticks) * u32::from(timeouts)) << MAX_DOUBLINGS
    }

    /// Defers an input until a busy process can accept it.
    pub(super) fn wait(&mut self, process: ProcessId, due: Due) {
        let version = self.version(due);
        self.processes[process.index()].waiting.push((due, version));
    }

    /// Releases the deferred inputs of a process that has become idle or crashed.
    pub(super) fn release(&mut self, process: ProcessId) {
        for (due, version) in mem::take(&mut self.processes[process.index()].waiting) {
            self.agenda.add(self.now, due, version);
        }
    }

    /// Schedules the next effect of a process, immediately or after the duration of a forced write.
    pub(super) fn advance(&mut self, process: ProcessId, forced: bool) {
        if self.held().contains(process) {
            return;
        }

        let clock = &mut self.processes[process.index()];
        if mem::replace(&mut clock.advancing, true) {
            return;
        }

        let ticks = if forced { u32::from(self.environment.force_ticks) } else { 0 };
        let epoch = clock.epoch;
        let ticks = ticks * self.slowdown(&[process]);
        self.agenda.add(self.later(ticks), Due::Advance(process), epoch);
    }

    /// Returns the time at which a message is due.
    pub(super) fn arrival(&self, message: MessageId) -> Tick {
        self.arrivals[message.index()].at
    }

    /// Postpones the arrival of a message.
    pub(super) fn delay(&mut self, message: MessageId, ticks: u32) {
        let Arrival { at, version, .. } = &mut self.arrivals[message.index()];
        *at = Tick(at.0.max(self.now.0).saturating_add(ticks));
        *version += 1;
        self.agenda.add(*at, Due::Arrive(message), *version);
    }

    /// Schedules the consequences of an event.
    pub(super) fn observe(&mut self, event: &Event) {
        self.work.observe(event);

        match event {
            Event::Sent { from, to, local, .. } => self.send(self.slowdown(&[*from, *to]), *local),
            Event::Duplicated { message, .. } => {
                self.send(self.arrivals[message.index()].times, false);
            }
            Event::WorkBegan { process, work } => {
                let ticks = u32::from(self.environment.work_ticks) * self.slowdown(&[*process]);
                let at = self.later(ticks);
                let epoch = self.processes[process.index()].epoch;
                let outcome = self.work.outcome_of(*process, *work);
                self.agenda.add(at, Due::Finish(*process, *work, outcome), epoch);
            }
            Event::Armed { process, timer } => {
                let at = self.start(*process, *timer);
                let version = self.next_version(*process, timer.kind);
                self.agenda.add(at, Due::Fire(*process, *timer), version);
            }
            Event::Disarmed { process, kind } => {
                self.next_version(*process, *kind);
            }
            Event::TimedOut { process, timer } => {
                self.next_version(*process, timer.kind);
            }
            Event::Crashed { process, .. } => {
                let clock = &mut self.processes[process.index()];
                clock.epoch += 1;
                clock.advancing = false;
                for version in &mut clock.timers {
                    *version += 1;
                }

                self.release(*process);
            }
            _ => {}
        }
    }

    fn send(&mut self, times: u32, local: bool) {
        let ticks = if local { 0 } else { self.random.latency(self.environment.latency) };
        let at = self.later(ticks * times);

        let message = MessageId(bounded(self.arrivals.len()));
        self.arrivals.push(Arrival { at, version: 0, times });
        self.agenda.add(at, Due::Arrive(message), 0);
    }

    /// Returns the slowdown factor for an activity that involves these processes.
    fn slowdown(&self, processes: &[ProcessId]) -> u32 {
        match self.slow {
            Some((slow, times)) if processes.contains(&slow) => times,
            _ => 1,
        }
    }

    fn later(&self, ticks: u32) -> Tick {
        Tick(self.now.0.saturating_add(ticks))
    }

    fn next_version(&mut self, process: ProcessId, kind: u8) -> u32 {
        let version = &mut self.processes[process.index()].timers[usize::from(kind)];
        *version += 1;
        *version
    }

    /// Returns whether an entry has not become stale.
    fn is_valid(&self, entry: &Entry) -> bool {
        entry.version == self.version(entry.due)
    }

    fn version(&self, due: Due) -> u32 {
        match due {
            Due::Begin => 0,
            Due::Advance(process) | Due::Finish(process, ..) => {
                self.processes[process.index()].epoch
            }
            Due::Arrive(message) => self.arrivals[message.index()].version,
            Due::Fire(process, timer) => {
                self.processes[process.index()].timers[usize::from(timer.kind)]
            }
        }
    }
}

/// The maximum number of times that a timeout doubles.
pub(super) const MAX_DOUBLINGS: u8 = 3;
/// The sequence number of a client's turn, which is not stored in the agenda because any step can
/// give it to another.
const TURN: u32 = u32::MAX;
