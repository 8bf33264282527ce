//! The observable, protocol-independent state of a run after a given number of steps.
//!
//! A snapshot is built entirely by passing events, in order, to [`Snapshot::apply`].

use alloc::{borrow::Cow, collections::VecDeque, vec, vec::Vec};

use coordinator_protocols::protocol::{
    OutcomeStatus, Phase, ProcessId, ProcessSet, Purpose, Status, Timer, Work, WorkOutcome,
};

use crate::{
    event::{Event, MessageId, Planned, WorldFault},
    fault::Fault,
};

/// The state of all processes and the network at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Snapshot {
    /// Every process, in the order of the run's setup.
    pub processes: Vec<ProcessView>,
    /// Every message in flight, oldest first.
    pub flights: Vec<FlightView>,
    /// The cuts in effect.
    pub cuts: Vec<CutView>,
}

/// The state of a process at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ProcessView {
    /// Whether the process is running.
    pub up: bool,
    /// The volatile state or, if the process is down, the state that it lost.
    pub status: Status,
    /// The stable log, oldest record first.
    pub log: Vec<RecordView>,
    /// The pending effects, in execution order.
    pub plan: VecDeque<Planned>,
    /// The local work in progress.
    pub work: Vec<Work>,
    /// The armed timers. There is at most one of each kind.
    pub timers: Vec<Timer>,
    /// Another transaction that wants the same rows.
    pub rival: Rival,
    /// The number of upcoming attempts at local work that will fail. `Some(0)` means that all of
    /// them will.
    pub failing: Option<u16>,
}

/// A record in a log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RecordView {
    /// The name given by the protocol.
    pub name: Cow<'static, str>,
    /// The purpose of the record.
    pub purpose: Purpose,
    /// Whether the write was forced.
    pub forced: bool,
    /// Whether the record survives a crash: it or a later record was forced, or the log was
    /// flushed.
    pub stable: bool,
}

/// A message in flight.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FlightView {
    /// The id of the message in this run.
    pub id: MessageId,
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The name given by the protocol.
    pub name: Cow<'static, str>,
    /// The protocol phase of the message.
    pub phase: Phase,
    /// Whether both processes run on one machine.
    pub local: bool,
}

/// A set of links that deliver no messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct CutView {
    /// The senders.
    pub from: ProcessSet,
    /// The receivers.
    pub to: ProcessSet,
}

/// The state of another transaction that requests the same rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Rival {
    /// There is no rival.
    Absent,
    /// The rival is waiting for the locks.
    Waiting,
    /// The rival has written the rows.
    Wrote,
}

impl Snapshot {
    /// Returns the status of a process, or `None` if it is down.
    pub fn status(&self, id: ProcessId) -> Option<&Status> {
        self.processes.get(id.index()).filter(|process| process.up).map(|process| &process.status)
    }

    /// Creates the snapshot before the first event.
    pub fn new(statuses: impl IntoIterator<Item = Status>) -> Self {
        let view = |status| ProcessView {
            up: true,
            status,
            log: vec![],
            plan: VecDeque::new(),
            work: vec![],
            timers: vec![],
            rival: Rival::Absent,
            failing: None,
        };
        Self { processes: statuses.into_iter().map(view).collect(), flights: vec![], cuts: vec![] }
    }

    /// Returns whether a message from one process to another would get through.
    pub fn connected(&self, from: ProcessId, to: ProcessId) -> bool {
        !self.cuts.iter().any(|cut| cut.from.contains(from) && cut.to.contains(to))
    }

    /// Returns the message in flight with this identity.
    pub fn flight(&self, id: MessageId) -> Option<&FlightView> {
        self.flights.iter().find(|flight| flight.id == id)
    }

    /// Applies an event to the snapshot.
    pub fn apply(&mut self, event: &Event) {
        match event {
            Event::Sent { message, from, to, name, phase, local, .. } => {
                self.flights.push(FlightView {
                    id: *message,
                    from: *from,
                    to: *to,
                    name: name.clone(),
                    phase: *phase,
                    local: *local,
                });
                self.carried_out(*from);
            }
            Event::Received { message, .. } | Event::Lost { message, .. } => {
                self.flights.retain(|flight| flight.id != *message);
            }
            Event::Duplicated { message, copy } => {
                if let Some(flight) = self.flight(*message) {
                    let twin = FlightView { id: *copy, ..flight.clone() };
                    self.flights.push(twin);
                }
            }
            Event::Cut { from, to } => {
                let cut = CutView { from: *from, to: *to };
                if !self.cuts.contains(&cut) {
                    self.cuts.push(cut);
                }
            }
            Event::Healed => self.cuts.clear(),
            Event::Began | Event::Delayed { .. } => {}
            Event::Planned { process, .. }
            | Event::Changed { process, .. }
            | Event::Wrote { process, .. }
            | Event::WorkBegan { process, .. }
            | Event::WorkEnded { process, .. }
            | Event::Armed { process, .. }
            | Event::Disarmed { process, .. }
            | Event::TimedOut { process, .. }
            | Event::Crashed { process, .. }
            | Event::Recovered { process }
            | Event::RivalWaits { process }
            | Event::RivalWrote { process }
            | Event::Noted { process, .. }
            | Event::Fault { process, .. } => {
                if let Some(view) = self.processes.get_mut(process.index()) {
                    view.apply(event);
                }
            }
        }
    }

    fn carried_out(&mut self, process: ProcessId) {
        if let Some(view) = self.processes.get_mut(process.index()) {
            view.plan.pop_front();
        }
    }
}

impl ProcessView {
    /// Returns whether the process is up, has voted YES and does not know the outcome.
    pub fn in_doubt(&self) -> bool {
        self.up && self.status.outcome_status == OutcomeStatus::InDoubt
    }

    fn apply(&mut self, event: &Event) {
        match event {
            Event::Planned { plan, .. } => self.plan.extend(plan.iter().cloned()),
            Event::Changed { status, .. } => self.status = status.clone(),
            Event::Wrote { name, purpose, forced, .. } => {
                self.plan.pop_front();
                if *forced {
                    self.log.iter_mut().for_each(|record| record.stable = true);
                }
                self.log.push(RecordView {
                    name: name.clone(),
                    purpose: *purpose,
                    forced: *forced,
                    stable: *forced,
                });
            }
            Event::WorkBegan { work, .. } => {
                self.plan.pop_front();
                self.work.push(*work);
            }
            Event::WorkEnded { work, outcome, .. } => {
                self.work.retain(|other| other != work);
                if *outcome == WorkOutcome::Failed {
                    self.failing = self.failing.filter(|times| *times != 1);
                    self.failing = self.failing.map(|times| times.saturating_sub(1));
                }
            }
            Event::Armed { timer, .. } => {
                self.timers.retain(|other| other.kind != timer.kind);
                self.timers.push(*timer);
            }
            Event::Disarmed { kind, .. } => self.timers.retain(|timer| timer.kind != *kind),
            Event::TimedOut { timer, .. } => self.timers.retain(|other| other.kind != timer.kind),
            Event::Crashed { .. } => {
                self.up = false;
                self.log.retain(|record| record.stable);
                self.plan.clear();
                self.work.clear();
                self.timers.clear();
            }
            Event::Recovered { .. } => self.up = true,
            Event::RivalWaits { .. } => self.rival = Rival::Waiting,
            Event::RivalWrote { .. } => self.rival = Rival::Wrote,
            Event::Fault { fault, .. } => self.befall(fault),
            Event::Began
            | Event::Noted { .. }
            | Event::Sent { .. }
            | Event::Received { .. }
            | Event::Lost { .. }
            | Event::Duplicated { .. }
            | Event::Delayed { .. }
            | Event::Cut { .. }
            | Event::Healed => {}
        }
    }

    fn befall(&mut self, fault: &WorldFault) {
        match fault {
            Fault::Flush(_) => self.log.iter_mut().for_each(|record| record.stable = true),
            Fault::Fail { times, .. } => self.failing = Some(*times),
            Fault::LoseLog(_) => self.log.clear(),
            Fault::SetBackLog { records, .. } => self.log.truncate(usize::from(*records)),
            // The effects of other faults are reported by separate events.
            Fault::Deliver(_)
            | Fault::Drop(_)
            | Fault::Duplicate(_)
            | Fault::Delay { .. }
            | Fault::Crash(_)
            | Fault::Recover(_)
            | Fault::Fire { .. }
            | Fault::Cut { .. }
            | Fault::Heal
            | Fault::Rival(_)
            | Fault::Advance(_)
            | Fault::Finish(_)
            | Fault::FailWrite(_)
            | Fault::UncertainWrite(_) => {}
        }
    }
}
