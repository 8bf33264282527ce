//! What a process of a program is given, what it asks for, and what it knows.

use alloc::{boxed::Box, vec::Vec};
use core::fmt;

use crate::{Decision, Message, Outcome, Position, Processes, Record, Role, Value};

/// Which process runs, and which processes there are. Everything else that a handler reads is in the
/// [`Node`] and the [`Input`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Context {
    /// The process that consumes the input.
    pub me: u8,
    /// The processes of each role; see [`Self::play`].
    cast: [Processes; 5],
}

impl Context {
    /// The context of a process in a run without processes; add them with [`Self::play`].
    pub const fn new(me: u8) -> Self {
        Self { me, cast: [Processes::NONE; 5] }
    }

    /// Says which processes have a role.
    #[must_use]
    pub const fn play(mut self, role: Role, processes: Processes) -> Self {
        self.cast[role as usize] = processes;
        self
    }

    /// The processes that have a role.
    pub const fn with_role(&self, role: Role) -> Processes {
        self.cast[role as usize]
    }

    /// Every process that has a role.
    pub fn all(&self) -> Processes {
        Processes(self.cast.iter().fold(0, |all, some| all | some.0))
    }
}

/// What a process may be given.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Input<'a> {
    /// The transaction begins.
    Start,
    /// A message has arrived.
    Message {
        /// Who sent it.
        from: u8,
        /// What it says.
        message: &'a Message,
    },
    /// Local work has ended.
    Finished {
        /// The work.
        work: Work,
        /// How it ended.
        outcome: Outcome,
    },
    /// An armed timer has fired.
    Timeout {
        /// Its place in [`Program::timers`](crate::Program::timers).
        timer: u8,
        /// How often it has fired in a row before.
        attempt: u8,
    },
}

/// Local work that takes time and may fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Work {
    /// `prepare`: makes ready to commit; its outcome is the vote.
    Prepare,
    /// `step(n)`: carries out a step of a saga, counted from 0.
    Step(u8),
    /// `compensate(n)`: compensates it.
    Compensate(u8),
}

/// What a process asks for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect {
    /// Sends a message to one process.
    Send {
        /// To whom.
        to: u8,
        /// What it says.
        message: Message,
        /// Whether this repeats a message.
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
        /// Its place in [`Program::timers`](crate::Program::timers).
        timer: u8,
        /// How often it has fired in a row before.
        attempt: u8,
    },
    /// Stops a timer.
    Disarm(u8),
    /// Tells observers something.
    Note(Note),
}

/// What an observer has to be told. No statement makes a note: it follows from the purpose of a record that
/// was written, or from a state that was entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Note {
    /// The step of a saga took effect.
    Applied(u8),
    /// The step was undone.
    Compensated(u8),
    /// The step counts as undone, and must not come any more.
    Settled(u8),
    /// The step is refused for good.
    Refused(u8),
    /// The saga was handed to people.
    Parked,
    /// The saga ended: completed, or undone.
    Ended(Decision),
    /// A coordinator keeps its decision until it is acknowledged.
    Keeps,
    /// A coordinator has forgotten the transaction, and answers this from now on.
    Forgot(Decision),
    /// The step of a saga reserved a resource.
    Reserved(u8),
    /// The step gave up its reservation.
    Released(u8),
}

/// An effect, and the statement that asked for it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Emitted {
    /// What is asked for.
    pub effect: Effect,
    /// Where the statement stands.
    pub at: Position,
}

/// The effects of one input, in order.
pub type Outbox = Vec<Emitted>;

/// The volatile state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    /// The place of its role in [`Program::roles`](crate::Program::roles).
    pub(crate) role: u8,
    /// The place of its state in the role.
    pub(crate) state: u8,
    pub(crate) values: Box<[Value]>,
    pub(crate) failure: Option<Failure>,
}

impl Node {
    /// Why the process is broken, if it is: it takes no input until it is restarted.
    pub const fn failure(&self) -> Option<Failure> {
        self.failure
    }

    /// The value of each variable of its role.
    pub fn values(&self) -> &[Value] {
        &self.values
    }

    /// Gives each process in it its new name.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.values.iter_mut().for_each(|value| value.rename(new_name));
    }
}

/// Where a handler stopped, and why.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Failure {
    /// The statement.
    pub at: Position,
    /// What was impossible.
    pub reason: Reason,
}

/// What a handler cannot do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Reason {
    /// A number would be below 0 or beyond its bound.
    Number,
    /// There is no process at that place.
    NoProcess,
    /// It takes too many operations.
    TooLong,
    /// It asks for too many effects.
    TooManyEffects,
    /// What arrived was not made by this program.
    Foreign,
}

/// `12:7: …`
impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.at, self.reason)
    }
}

impl Reason {
    /// The reason in a sentence.
    pub const fn sentence(self) -> &'static str {
        match self {
            Self::Number => "A number went below 0 or above its maximum.",
            Self::NoProcess => "There is no process at that index.",
            Self::TooLong => "This handler executes too many operations.",
            Self::TooManyEffects => "This handler produces too many effects.",
            Self::Foreign => "This input belongs to a different program.",
        }
    }
}

/// [`Self::sentence`].
impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.sentence())
    }
}
