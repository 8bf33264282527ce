//! The protocol-independent events of a run.

use alloc::{borrow::Cow, vec::Vec};

use coordinator_protocols::protocol::{
    Decision, Note, OutcomeStatus, Phase, ProcessId, ProcessSet, Purpose, Status, Timer, Work,
    WorkOutcome,
};

use crate::fault::Fault;

/// The index of a message in [`crate::trace::Trace::messages`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct MessageId(pub u32);

impl MessageId {
    /// Returns the id as an index.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// A fault that identifies its message by the message's id in a particular run.
pub type WorldFault = Fault<ProcessId, ProcessSet, MessageId>;

/// An observable part of a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// The transaction begins: the client asks for it to be committed.
    Began,
    /// A process handled an input and queued its effects.
    Planned {
        /// The process that took the input.
        process: ProcessId,
        /// The queued effects, in order.
        plan: Vec<Planned>,
    },
    /// A process changed state, and all records that the new state depends on are written.
    Changed {
        /// The process that changed state.
        process: ProcessId,
        /// The new status.
        status: Status,
        /// The outcome status of the previous state.
        was: OutcomeStatus,
    },
    /// A message was sent.
    Sent {
        /// The id of the message in this run.
        message: MessageId,
        /// The sender.
        from: ProcessId,
        /// The receiver.
        to: ProcessId,
        /// The name given by the protocol.
        name: Cow<'static, str>,
        /// The protocol phase of the message.
        phase: Phase,
        /// The vote that the message casts, if any.
        vote: Option<WorkOutcome>,
        /// Whether the message is a retransmission.
        again: bool,
        /// Whether the sender and receiver share a machine. Local messages have no cost and cannot
        /// fail.
        local: bool,
    },
    /// A message was delivered.
    Received {
        /// The message, which is no longer in flight.
        message: MessageId,
        /// The process at which the event occurred.
        process: ProcessId,
    },
    /// A message will never arrive.
    Lost {
        /// The message, which is no longer in flight.
        message: MessageId,
        /// The cause of the loss.
        why: Loss,
    },
    /// A message was duplicated.
    Duplicated {
        /// The message that was copied.
        message: MessageId,
        /// The copy.
        copy: MessageId,
    },
    /// A message will arrive later than it would have.
    Delayed {
        /// The message, still in flight.
        message: MessageId,
    },
    /// A record was written.
    Wrote {
        /// The process at which the event occurred.
        process: ProcessId,
        /// The name given by the protocol.
        name: Cow<'static, str>,
        /// The purpose of the record.
        purpose: Purpose,
        /// Whether the process waited for the record to reach stable storage. A forced write also
        /// flushes all earlier records.
        forced: bool,
    },
    /// Local work started.
    WorkBegan {
        /// The process at which the event occurred.
        process: ProcessId,
        /// The work that started.
        work: Work,
    },
    /// Local work ended.
    WorkEnded {
        /// The process at which the event occurred.
        process: ProcessId,
        /// The work that ended.
        work: Work,
        /// The result of the work.
        outcome: WorkOutcome,
    },
    /// A timer was started.
    Armed {
        /// The process at which the event occurred.
        process: ProcessId,
        /// The timer with its number of earlier attempts.
        timer: Timer,
    },
    /// A timer was stopped.
    Disarmed {
        /// The process at which the event occurred.
        process: ProcessId,
        /// The index among the protocol's timers.
        kind: u8,
    },
    /// A timer fired.
    TimedOut {
        /// The owner of the timer.
        process: ProcessId,
        /// The timer, which is no longer armed.
        timer: Timer,
    },
    /// A process stopped; its volatile state is gone.
    Crashed {
        /// The process that is down now.
        process: ProcessId,
        /// The number of records lost because they were not yet stable.
        lost_records: u32,
    },
    /// A process started again from its log.
    Recovered {
        /// The process that is up again.
        process: ProcessId,
    },
    /// The network links from the processes in `from` to those in `to` were cut.
    Cut {
        /// The senders.
        from: ProcessSet,
        /// The receivers.
        to: ProcessSet,
    },
    /// All cuts were healed.
    Healed,
    /// Another transaction asked a process for the same rows, and waits for the locks.
    RivalWaits {
        /// The process that holds the locks.
        process: ProcessId,
    },
    /// Another transaction wrote the same rows.
    RivalWrote {
        /// The process that stores the rows.
        process: ProcessId,
    },
    /// A process reported a fact that is used to evaluate properties.
    Noted {
        /// The reporting process.
        process: ProcessId,
        /// The reported fact.
        note: Note,
    },
    /// A fault affected a process. Used only for faults that have no event of their own.
    Fault {
        /// The affected process.
        process: ProcessId,
        /// The fault.
        fault: WorldFault,
    },
}

impl Event {
    /// Returns the process at which the event occurred, if any.
    pub const fn process(&self) -> Option<ProcessId> {
        match self {
            Self::Planned { process, .. }
            | Self::Changed { process, .. }
            | Self::Sent { from: process, .. }
            | Self::Received { process, .. }
            | Self::Wrote { process, .. }
            | Self::WorkBegan { process, .. }
            | Self::WorkEnded { process, .. }
            | Self::Armed { process, .. }
            | Self::Disarmed { process, .. }
            | Self::TimedOut { process, .. }
            | Self::Crashed { process, .. }
            | Self::Recovered { process }
            | Self::RivalWaits { process }
            | Self::RivalWrote { process }
            | Self::Noted { process, .. }
            | Self::Fault { process, .. } => Some(*process),
            Self::Began
            | Self::Lost { .. }
            | Self::Duplicated { .. }
            | Self::Delayed { .. }
            | Self::Cut { .. }
            | Self::Healed => None,
        }
    }

    /// Returns the decision that a process reaches in this event, if its outcome changes to one.
    pub fn new_decision(&self) -> Option<Decision> {
        let Self::Changed { status, was, .. } = self else { return None };
        match status.outcome_status {
            now @ OutcomeStatus::Decided(decision) if now != *was => Some(decision),
            _ => None,
        }
    }

    /// Returns the message that the event concerns, if any.
    pub const fn message(&self) -> Option<MessageId> {
        match self {
            Self::Sent { message, .. }
            | Self::Received { message, .. }
            | Self::Lost { message, .. }
            | Self::Duplicated { message, .. }
            | Self::Delayed { message } => Some(*message),
            _ => None,
        }
    }
}

/// An effect that a process is going to carry out.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Planned {
    /// A message.
    Send {
        /// The receiver.
        to: ProcessId,
        /// The name given by the protocol.
        name: Cow<'static, str>,
    },
    /// A log write.
    Write {
        /// The name given by the protocol.
        name: Cow<'static, str>,
        /// Whether the process waits for the record to reach stable storage.
        forced: bool,
    },
    /// Local work.
    Work(Work),
}

/// The reason why a message will never arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Loss {
    /// A fault dropped the message.
    Dropped,
    /// The link was cut when the message would have arrived.
    Cut,
    /// The receiver was down when the message would have arrived.
    ReceiverDown,
}
