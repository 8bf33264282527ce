//! The interface through which a search sees the processes of any protocol: as numbered states and
//! messages.

use alloc::{rc::Rc, vec::Vec};
use core::cell::RefCell;

use coordinator_protocols::protocol::{
    Names, Positions, ProcessId, ProcessSet, Setup, Status, Work, WorkOutcome,
};

use super::repeated_records::CappedLog;
use crate::{
    event::Event,
    explore::{query::Query, replay::Plan},
    fault::{Budget, DiskFault},
    program::Reached,
    scenario::{Invalid, Scenario},
    snapshot::Rival,
};

/// Processes whose numbering is shared by several searches.
pub(in crate::explore) type SharedProcesses = Rc<RefCell<dyn Processes>>;

/// Creates the processes of one protocol.
pub(in crate::explore) type MakeProcesses = fn(&Setup, &Budget, Detail) -> SharedProcesses;

/// The parts of a process that distinguish its states.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::explore) enum Detail {
    Full,
    /// Omits whatever is only displayed, and superseded records unless the budget allows an older
    /// log to be restored.
    Relevant,
}

/// A message in flight. Two envelopes are equal if they have the same sender, receiver and content.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Envelope<M> {
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The content.
    pub message: M,
}

/// An event applied to a single process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::explore) enum Stimulus {
    /// The process executes its next effect.
    Advance,
    /// The message with this id arrives.
    Receive(u32),
    /// Local work ends with the result that a vote or a fault prescribes. A refusal becomes a
    /// success if the process has no [refusals left](coordinator_protocols::protocol::RefusalsLeft).
    Finish(Work, WorkOutcome),
    /// A timer fires.
    Fire(u8),
    /// The process crashes, keeping or losing its lazy records.
    Stop {
        /// Whether the lazy records had reached the disk.
        kept: bool,
    },
    /// The process restarts.
    Restart,
    /// Another transaction asks for its rows.
    Rival,
    /// A disk fault occurs, which may stop the process.
    Disk(DiskFault),
    /// The lazy records reach the disk.
    Flush,
    /// The system is idle, so that its armed timers become overdue.
    Wait,
    /// One timeout passes, so that the timers of that age become overdue.
    Tick,
}

impl Stimulus {
    /// Returns the message that arrives, if any.
    pub(in crate::explore) const fn message(self) -> Option<u32> {
        match self {
            Self::Receive(envelope) => Some(envelope),
            _ => None,
        }
    }

    /// Encodes the stimulus as a unique number. Three bits hold the kind, and all eight values are
    /// in use.
    pub(in crate::explore) fn code(self) -> u32 {
        let (kind, more) = match self {
            Self::Advance => (0, 0),
            Self::Receive(envelope) => (1, envelope),
            Self::Finish(work, outcome) => {
                let work = match work {
                    Work::Prepare => 0,
                    Work::Step(step) => 0x100 + u32::from(step),
                    Work::Compensate(step) => 0x200 + u32::from(step),
                };
                let outcome = match outcome {
                    WorkOutcome::Done => 0,
                    WorkOutcome::Refused => 1,
                    WorkOutcome::ReadOnly => 2,
                    WorkOutcome::Failed => 3,
                };
                (2, work << 2 | outcome)
            }
            Self::Fire(kind) => (3, u32::from(kind)),
            Self::Stop { kept } => (4, u32::from(kept)),
            Self::Restart => (5, 0),
            Self::Rival => (6, 0),
            Self::Flush => (6, 1),
            Self::Wait => (6, 2),
            Self::Tick => (6, 3),
            Self::Disk(fault) => {
                (7, fault.number().unwrap_or_default() << 8 | u32::from(fault.kind() as u8))
            }
        };
        more << 3 | kind
    }
}

/// The response of a process to a stimulus.
pub(in crate::explore) struct Reaction {
    /// The id of the new state.
    pub(in crate::explore) node: u32,
    /// The ids of the messages sent, in order.
    pub(in crate::explore) sent: Vec<u32>,
    /// The observable events.
    pub(in crate::explore) events: Vec<Event>,
    /// The parts of a Lab program that ran.
    pub(in crate::explore) reached: Positions,
}

/// The state of all processes when the transaction has just begun.
pub(in crate::explore) struct Beginning {
    pub(in crate::explore) nodes: Vec<u32>,
    pub(in crate::explore) events: Vec<Event>,
    pub(in crate::explore) reached: Reached,
}

/// The protocol-independent part of a process's state.
#[derive(PartialEq, Eq, Hash)]
pub(in crate::explore) struct NodeView {
    pub(in crate::explore) activity: Activity,
    pub(in crate::explore) in_doubt: bool,
    pub(in crate::explore) status: Status,
    /// The local work in progress.
    pub(in crate::explore) work: Vec<Work>,
    /// The number of entries at the end of `work` that
    /// [may or may not be in progress](super::repeated_work).
    pub(in crate::explore) uncounted_work: usize,
    /// The kinds of the armed timers.
    pub(in crate::explore) timers: Vec<u8>,
    /// The kinds of the timers that were already armed when the system was last idle, or, if
    /// lengths count, that have reached their length.
    pub(in crate::explore) overdue: Vec<u8>,
    /// The kinds of the timers that have stayed armed from one idle moment to the next, if any
    /// timer is shorter.
    pub(in crate::explore) survivors: Vec<u8>,
    /// The kinds of the armed timers that are not backing off.
    pub(in crate::explore) steady: Vec<u8>,
    /// Whether the next write is forced, or `None` if the next effect is not a write.
    pub(in crate::explore) next_write_is_forced: Option<bool>,
    /// The number of records in the log.
    pub(in crate::explore) records: usize,
    /// Set if the process is down and its log may lack copies of a record.
    pub(in crate::explore) capped_log: Option<CappedLog>,
    /// Whether a crash would lose any records.
    pub(in crate::explore) lazy: bool,
    pub(in crate::explore) rival: Rival,
}

/// The readiness of a process for input.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(in crate::explore) enum Activity {
    /// The process has crashed.
    Down,
    /// The process can accept input.
    Idle,
    /// The process has pending effects.
    Busy,
    /// The process has pending effects, but others may act first.
    Paused,
}

/// The type-erased processes of a run. States and messages are numbered from zero in order of
/// discovery.
pub(in crate::explore) trait Processes {
    /// Begins the transaction.
    fn begin(&mut self, setup: &Setup) -> Beginning;
    /// Returns the reaction to a stimulus, or `None` for a disk fault that is impossible in this
    /// state. Any other stimulus must be enabled.
    fn react(
        &mut self,
        setup: &Setup,
        id: ProcessId,
        node: u32,
        stimulus: Stimulus,
    ) -> Option<Reaction>;
    /// Returns `true` only if receiving a message would change nothing. This is much faster than
    /// [`Self::react`].
    fn ignores(&self, setup: &Setup, id: ProcessId, node: u32, envelope: u32) -> bool;
    /// Returns `true` only if a message cannot affect a state or a later one before the next restart.
    fn is_obsolete(&self, node: u32, envelope: u32) -> bool;

    /// Returns the processes whose replies a timer of this kind awaits in this state.
    fn awaits(&self, setup: &Setup, id: ProcessId, node: u32, kind: u8) -> ProcessSet;
    /// Returns the remaining receivers of the broadcast that a state sends next, in order.
    fn broadcast(&self, node: u32) -> Vec<ProcessId>;
    /// Returns the state with this id.
    fn node(&self, number: u32) -> NodeView;
    /// Returns the sender and receiver of a message, or `None` if its id is unassigned.
    fn ends(&self, number: usize) -> Option<(ProcessId, ProcessId)>;
    /// Returns the id of a state after removing its repeated records.
    fn without_repeats(&mut self, node: u32) -> u32;
    /// Returns whether any state so far has a [`CappedLog`].
    fn has_capped_log(&self) -> bool;
    /// Returns whether a program has [split a broadcast](super::pause::splits_broadcast) in any
    /// state so far. The built-in protocols are exempt: they split only the broadcast of a decision,
    /// which puts no receiver in doubt.
    fn has_split_broadcast(&self) -> bool;
    /// Returns the id of a state after renaming processes.
    fn renamed_node(&mut self, node: u32, names: &Names) -> u32;
    /// Returns the id of a message after renaming processes.
    fn renamed_envelope(&mut self, envelope: u32, names: &Names) -> u32;
    /// Returns a scenario that follows a plan and then continues normally.
    fn scenario(&self, query: &Query, plan: &Plan) -> Result<Scenario, Invalid>;
    /// Returns the approximate memory use in bytes.
    fn bytes(&self) -> u64;
}
