//! The inputs, effects and state of a program's processes.

use alloc::{boxed::Box, vec::Vec};
use core::fmt;

use crate::{Decision, Message, Outcome, Position, Processes, Record, Role, Value};

/// The identity of the running process and the roles of all processes. A handler reads everything
/// else from the [`Node`] and the [`Input`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Context {
    /// The process that consumes the input.
    pub me: u8,
    /// The processes of each role; see [`Self::play`].
    cast: [Processes; 5],
}

impl Context {
    /// Creates a context for process `me` with no roles assigned. Assign them with [`Self::play`].
    pub const fn new(me: u8) -> Self {
        Self { me, cast: [Processes::NONE; 5] }
    }

    /// Assigns `role` to `processes`.
    #[must_use]
    pub const fn play(mut self, role: Role, processes: Processes) -> Self {
        self.cast[role as usize] = processes;
        self
    }

    /// Returns the processes that have `role`.
    pub const fn with_role(&self, role: Role) -> Processes {
        self.cast[role as usize]
    }

    /// Returns the processes of all roles.
    pub fn all(&self) -> Processes {
        Processes(self.cast.iter().fold(0, |all, some| all | some.0))
    }
}

/// An event delivered to a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input<'a> {
    /// The transaction begins.
    Start,
    /// The process has crashed, and has just [booted](crate::Program::boot) with an empty log.
    EmptyRestart,
    /// A message has arrived.
    Message {
        /// The sender.
        from: u8,
        /// The message received.
        message: &'a Message,
    },
    /// Local work has ended.
    Finished {
        /// The work.
        work: Work,
        /// The result of the work.
        outcome: Outcome,
    },
    /// An armed timer has fired.
    Timeout {
        /// The timer's index in [`Program::timers`](crate::Program::timers).
        timer: u8,
        /// The number of consecutive times the timer has already fired.
        attempt: u8,
    },
}

/// Local work that takes time and may fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Work {
    /// `prepare`: prepares to commit. The result is the vote.
    Prepare,
    /// `step(n)`: carries out a step of a saga, counted from 0.
    Step(u8),
    /// `compensate(n)`: compensates step `n`.
    Compensate(u8),
}

/// An action requested by a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect {
    /// Sends a message to one process.
    Send {
        /// The recipient.
        to: u8,
        /// The message to send.
        message: Message,
        /// Whether this is a retransmission.
        again: bool,
    },
    /// Writes a record and waits until it is stable.
    Force(Record),
    /// Writes a record that a crash may lose.
    Append(Record),
    /// Starts local work.
    Perform(Work),
    /// Starts a timer.
    Arm {
        /// The timer's index in [`Program::timers`](crate::Program::timers).
        timer: u8,
        /// The number of consecutive times the timer has already fired.
        attempt: u8,
    },
    /// Stops a timer.
    Disarm(u8),
    /// Notifies observers.
    Note(Note),
}

/// A notification for observers. Notes are emitted implicitly, based on the purpose of a written
/// record or on the state entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Note {
    /// The step of a saga took effect.
    Applied(u8),
    /// The step was undone.
    Compensated(u8),
    /// The step counts as compensated and must not be applied later.
    Settled(u8),
    /// The step was permanently refused.
    Refused(u8),
    /// The saga was handed to an operator.
    Parked,
    /// The saga ended: completed, or undone.
    Ended(Decision),
    /// A coordinator keeps its decision until it is acknowledged.
    Keeps,
    /// A coordinator has forgotten the transaction and now answers inquiries with this outcome.
    Forgot(Decision),
    /// The step of a saga reserved a resource.
    Reserved(u8),
    /// The step gave up its reservation.
    Released(u8),
}

/// An effect, and the statement that asked for it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Emitted {
    /// The requested effect.
    pub effect: Effect,
    /// The position of the statement.
    pub at: Position,
}

/// The effects of one input, in order.
pub type Outbox = Vec<Emitted>;

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    /// The role's index in [`Program::roles`](crate::Program::roles).
    pub(crate) role: u8,
    /// The index of the current state within the role.
    pub(crate) state: u8,
    pub(crate) values: Box<[Value]>,
    pub(crate) failure: Option<Failure>,
    pub(crate) passed: Passed,
}

/// The states that count although the last handler has left them again, until
/// [`Program::take_passed_states`](crate::Program::take_passed_states) removes them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Passed {
    /// The last decided state.
    pub(crate) decided: Option<u8>,
    /// The last state with a presumption after that.
    pub(crate) presuming: Option<u8>,
}

impl Node {
    /// Returns a process in the first state of a role, without variables.
    pub(crate) fn new(role: u8) -> Self {
        Self { role, state: 0, values: [].into(), failure: None, passed: Passed::default() }
    }

    /// Returns the failure that broke the process, if any. A broken process ignores input until it
    /// restarts.
    pub const fn failure(&self) -> Option<Failure> {
        self.failure
    }

    /// Returns the value of each of the role's variables.
    pub fn values(&self) -> &[Value] {
        &self.values
    }

    /// Renames every process that the state refers to.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.values.iter_mut().for_each(|value| value.rename(new_name));
    }
}

/// A runtime error in a handler.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failure {
    /// The position of the failing statement.
    pub at: Position,
    /// The cause of the error.
    pub reason: Reason,
}

/// The cause of a runtime error.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// A number would be negative or exceed its limit.
    Number,
    /// No process exists at the requested index.
    NoProcess,
    /// The handler exceeded the operation limit.
    TooLong,
    /// The handler exceeded the effect limit.
    TooManyEffects,
    /// The input was not produced by this program.
    Foreign,
}

/// `12:7: …`
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.at, self.reason)
    }
}

impl Reason {
    /// Returns a one-sentence description.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::Number => "Arithmetic overflow: the result is negative or too large.",
            Self::NoProcess => "There is no process at that index.",
            Self::TooLong => "This handler executes too many operations.",
            Self::TooManyEffects => {
                "This handler performs too many actions, such as sends and log writes."
            }
            Self::Foreign => "This input belongs to a different program.",
        }
    }
}

/// Writes the description from [`Self::sentence`].
impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.sentence())
    }
}
