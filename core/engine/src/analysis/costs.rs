//! Measures the costs of a run: messages, message delays, log writes and waiting times.

mod provisional;
mod split;

use alloc::{vec, vec::Vec};

use coordinator_protocols::{
    num::bounded,
    protocol::{Convention, OutcomeStatus, Phase, ProcessId, ProcessSet, Purpose, Role, Status},
};

use crate::{
    event::{Event, MessageId},
    trace::{Tick, Trace},
};
use provisional::Provisional;
pub use split::{ClosingWords, Split, SplitCosts, closing_hops, closing_messages, closing_writes};

/// The costs of a run up to a cursor, under a counting convention.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MeasuredCosts {
    /// The counting convention.
    pub convention: Convention,
    /// The totals over all processes and phases.
    pub total: Counts,
    /// The message and log write counts of each phase. Times are not measured per phase.
    pub by_phase: Vec<(Phase, Counts)>,
    /// The messages sent, writes, causal chains and times of each process, in setup order.
    pub by_process: Vec<Counts>,
}

/// Cost counters. Times are in ticks, summed over processes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// The number of messages sent from machine to machine, excluding retransmissions and
    /// duplicates.
    pub messages: u32,
    /// The number of messages delivered, of any kind.
    pub delivered: u32,
    /// The number of message delays, or 0 if no process knows the outcome yet. This is the length
    /// of the longest causal chain of messages that leads to a decision, or to an acknowledgement
    /// if the convention counts those. Log writes do not add to it.
    pub delays: u32,
    /// The number of log writes that the process waited for.
    pub forced_writes: u32,
    /// The number of log writes that the process did not wait for.
    pub lazy_writes: u32,
    /// The number of forced writes on the longest causal chain to the outcome.
    pub write_delays: u32,
    /// The number of messages that never arrived.
    pub lost: u32,
    /// The number of messages that the network duplicated.
    pub duplicated: u32,
    /// The number of messages that a process sent again.
    pub repeated: u32,
    /// The time that running processes spent holding the transaction's locks.
    pub lock_ticks: u32,
    /// The time that running processes spent in doubt.
    pub doubt_ticks: u32,
    /// The time that processes spent blocked.
    pub blocked_ticks: u32,
    /// The time during which a saga's effects were visible but could still be undone, including
    /// service downtime.
    ///
    /// Each period starts when a step takes effect. It stops when the step is compensated, or when
    /// any process learns that the saga has ended. With a semantic lock, it continues past the end
    /// of the saga until the lock is released. A parked or leaderless saga does not count as ended.
    pub semantic_lock_ticks: u32,
}

impl MeasuredCosts {
    /// Measures the costs of the first `cursor` steps of a run.
    pub fn of(trace: &Trace, cursor: u32, convention: Convention) -> Self {
        let cursor = cursor.min(trace.len());
        let mut counter = Counter::new(trace, convention);
        for step in 0..cursor {
            let at = trace.steps[step as usize].at;
            for event in trace.events_of(step) {
                counter.observe(event, at);
            }
            // A replicated group holds its locks once, whatever a deposed leader believes.
            for event in trace.of_groups().events_of(step) {
                counter.observe_status(event, at);
            }
        }
        counter.close(cursor)
    }
}

struct Counter<'a> {
    trace: &'a Trace,
    convention: Convention,
    phases: [Counts; Phase::ALL.len()],
    /// For each phase, the message delays in which its messages travelled, in order.
    rounds: [Vec<u32>; Phase::ALL.len()],
    processes: Vec<Counts>,
    /// The longest chain leading to each message, as (messages, forced writes).
    chains: Vec<(u32, u32)>,
    /// The longest chain leading to the current state of each process.
    depths: Vec<(u32, u32)>,
    /// The processes that know the outcome or no longer take part.
    settled: ProcessSet,
    /// The processes that have restarted from their logs.
    woken: ProcessSet,
    /// The participants that were not involved before their first message, and have not decided
    /// since.
    latecomers: ProcessSet,
    locked_since: Vec<Option<Tick>>,
    doubts_since: Vec<Option<Tick>>,
    provisional: Provisional,
}

impl<'a> Counter<'a> {
    fn new(trace: &'a Trace, convention: Convention) -> Self {
        let processes = trace.setup.processes.len();
        Self {
            trace,
            convention,
            phases: Default::default(),
            rounds: Default::default(),
            processes: vec![Counts::default(); processes],
            chains: Vec::new(),
            depths: vec![(0, 0); processes],
            settled: ProcessSet::EMPTY,
            woken: ProcessSet::EMPTY,
            latecomers: ProcessSet::EMPTY,
            locked_since: vec![None; processes],
            doubts_since: vec![None; processes],
            provisional: Provisional::default(),
        }
    }

    fn observe(&mut self, event: &Event, at: Tick) {
        match event {
            Event::Sent { from, phase, again, local, .. } => {
                self.sent(*from, *phase, *again, *local);
            }
            Event::Duplicated { message, .. } => {
                let sender = self.trace.messages[message.index()].from;
                self.chains.push(self.chains[message.index()]);
                self.add_to_both(sender, self.phase_of(*message), |counts| counts.duplicated += 1);
            }
            Event::Received { message, process } => {
                self.received(*message, *process);
                self.add_to_both(*process, self.phase_of(*message), |counts| counts.delivered += 1);
            }
            Event::Lost { message, .. } => {
                let sender = self.trace.messages[message.index()].from;
                self.add_to_both(sender, self.phase_of(*message), |counts| counts.lost += 1);
            }
            Event::Wrote { process, purpose, forced, .. } => {
                self.wrote(*process, *purpose, *forced);
            }
            Event::Changed { process, status, .. } => self.settle(*process, status.outcome_status),
            Event::Recovered { process } => {
                self.woken.insert(*process);
            }
            Event::Noted { process, note } => self.provisional.hear(*process, *note, at),
            _ => {}
        }
    }

    fn observe_status(&mut self, event: &Event, at: Tick) {
        match event {
            Event::Changed { process, status, .. } => self.set_status(*process, Some(status), at),
            Event::Crashed { process, .. } => self.set_status(*process, None, at),
            _ => {}
        }
    }

    fn sent(&mut self, from: ProcessId, phase: Phase, again: bool, local: bool) {
        let (messages, writes) = self.depths[from.index()];
        let counted = self.convention.counts_messages(phase);
        let delays = messages + u32::from(counted && !local);
        self.chains.push((delays, writes));

        if local || !counted {
            return;
        }
        if again {
            self.add_to_both(from, phase, |counts| counts.repeated += 1);
        } else {
            let rounds = &mut self.rounds[phase as usize];
            if let Err(place) = rounds.binary_search(&delays) {
                rounds.insert(place, delays);
            }
            self.add_to_both(from, phase, |counts| counts.messages += 1);
        }
    }

    fn received(&mut self, message: MessageId, process: ProcessId) {
        let (messages, writes) = self.chains[message.index()];
        let depth = &mut self.depths[process.index()];
        *depth = (depth.0.max(messages), depth.1.max(writes));

        let view = &self.trace.messages[message.index()];
        let closes = view.phase == Phase::Acknowledgement && !view.again;
        if closes && self.convention.counts_acknowledgements() {
            self.record_chain(process, (messages, writes));
        }
    }

    /// Records the chain that leads to a process's new status, if that status ends its wait for the
    /// outcome.
    fn settle(&mut self, process: ProcessId, status: OutcomeStatus) {
        let depth = self.depths[process.index()];
        let is_first = match status {
            OutcomeStatus::Decided(_) => {
                let is_latecomer = self.latecomers.remove(process);
                self.settled.insert(process) || is_latecomer
            }
            // A process that restarts with an empty log is not involved, but has not learned the
            // outcome.
            // Nor has a follower, which may yet lead.
            OutcomeStatus::NotInvolved
                if !self.woken.contains(process) && !self.trace.setup.is_replicated() =>
            {
                let role = self.trace.setup.processes[process.index()].role;
                if role == Role::Participant && depth == (0, 0) {
                    self.latecomers.insert(process);
                }
                self.settled.insert(process)
            }
            OutcomeStatus::NotInvolved | OutcomeStatus::Undecided | OutcomeStatus::InDoubt => false,
        };

        if is_first {
            self.record_chain(process, depth);
        }
    }

    /// Records that a chain of this length gave a process the information that it needs.
    fn record_chain(&mut self, process: ProcessId, (messages, writes): (u32, u32)) {
        let own = &mut self.processes[process.index()];
        own.delays = own.delays.max(messages);
        own.write_delays = own.write_delays.max(writes);
    }

    fn wrote(&mut self, process: ProcessId, purpose: Purpose, forced: bool) {
        let setup = &self.trace.setup;
        let leads = setup.processes[setup.group_of(process).index()].role.leads();
        let counted = self.convention.counts(purpose, leads);
        let phase = purpose.phase();
        if forced && counted {
            self.depths[process.index()].1 += 1;
            self.add_to_both(process, phase, |counts| counts.forced_writes += 1);
        } else if !forced {
            self.add_to_both(process, phase, |counts| counts.lazy_writes += 1);
        }
    }

    /// Records the new status of a process; `None` means that it is down.
    fn set_status(&mut self, process: ProcessId, status: Option<&Status>, at: Tick) {
        let place = process.index();
        let locks = status.is_some_and(|status| status.locks);
        let doubts = status.is_some_and(|status| status.outcome_status == OutcomeStatus::InDoubt);

        let counts = &mut self.processes[place];
        let locked = clock(&mut self.locked_since[place], locks, at);
        let doubted = clock(&mut self.doubts_since[place], doubts, at);
        counts.lock_ticks = counts.lock_ticks.saturating_add(locked);
        counts.doubt_ticks = counts.doubt_ticks.saturating_add(doubted);
    }

    /// Applies `count` to the counters of both a process and a phase.
    fn add_to_both(&mut self, process: ProcessId, phase: Phase, count: impl Fn(&mut Counts)) {
        count(&mut self.phases[phase as usize]);
        count(&mut self.processes[process.index()]);
    }

    fn phase_of(&self, message: MessageId) -> Phase {
        self.trace.messages[message.index()].phase
    }

    fn close(mut self, cursor: u32) -> MeasuredCosts {
        let now = self.trace.at(cursor);
        for process in self.trace.setup.ids() {
            self.set_status(process, None, now);
        }
        self.count_blocked_ticks(cursor);
        for (process, ticks) in self.provisional.close(now) {
            let own = &mut self.processes[process.index()].semantic_lock_ticks;
            *own = own.saturating_add(ticks);
        }

        let mut total = Counts::default();
        for own in &self.processes {
            total.add(own);
        }

        let by_phase = Phase::ALL.into_iter().map(|phase| {
            let rounds = bounded(self.rounds[phase as usize].len());
            (phase, Counts { delays: rounds, ..self.phases[phase as usize] })
        });
        MeasuredCosts {
            convention: self.convention,
            total,
            by_phase: by_phase.collect(),
            by_process: self.processes,
        }
    }

    fn count_blocked_ticks(&mut self, cursor: u32) {
        let blocked = &self.trace.blocked;
        for (entry, (from, who)) in blocked.iter().enumerate() {
            let until = blocked.get(entry + 1).map_or(cursor, |(next, _)| *next).min(cursor);
            if *from >= until {
                continue;
            }

            let ticks = self.trace.at(until).0.saturating_sub(self.trace.at(*from).0);
            for process in *who {
                let own = &mut self.processes[process.index()].blocked_ticks;
                *own = own.saturating_add(ticks);
            }
        }
    }
}

impl Counts {
    /// Adds the counts of `other`, taking the maximum of chain lengths.
    fn add(&mut self, other: &Self) {
        self.messages += other.messages;
        self.delivered += other.delivered;
        self.delays = self.delays.max(other.delays);
        self.forced_writes += other.forced_writes;
        self.lazy_writes += other.lazy_writes;
        self.write_delays = self.write_delays.max(other.write_delays);
        self.lost += other.lost;
        self.duplicated += other.duplicated;
        self.repeated += other.repeated;
        self.lock_ticks = self.lock_ticks.saturating_add(other.lock_ticks);
        self.doubt_ticks = self.doubt_ticks.saturating_add(other.doubt_ticks);
        self.blocked_ticks = self.blocked_ticks.saturating_add(other.blocked_ticks);
        let provisional = self.semantic_lock_ticks.saturating_add(other.semantic_lock_ticks);
        self.semantic_lock_ticks = provisional;
    }
}

/// Starts or stops a clock, and returns the elapsed time if it stops.
fn clock(since: &mut Option<Tick>, runs: bool, at: Tick) -> u32 {
    match (*since, runs) {
        (None, true) => {
            *since = Some(at);
            0
        }
        (Some(start), false) => {
            *since = None;
            at.0.saturating_sub(start.0)
        }
        _ => 0,
    }
}
