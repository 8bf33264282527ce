//! A run in the terms of the language, as both the search and the simulator report it.

use alloc::{string::String, vec::Vec};

use crate::{Advance, Frame, Message, Stop, Value};

/// Something that a handler does, or that happens to it or its role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Act {
    /// The index of the role.
    pub role: usize,
    /// Identifies one run of a handler. It is 0 for [`ActKind::Restart`].
    pub run: u32,
    /// The source line. It is 0 for [`ActKind::Restart`].
    pub line: u32,
    /// The effect or fault.
    pub kind: ActKind,
}

impl Act {
    /// Creates an act.
    pub fn new(role: usize, run: u32, line: u32, kind: ActKind) -> Self {
        Self { role, run, line, kind }
    }
}

/// The kind of an [`Act`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ActKind {
    /// A job starts, or an event arrives.
    Start(Message),
    /// A fault: the event that has just arrived will arrive again.
    Duplicate,
    /// A request arrives.
    Receive(Message),
    /// An `either` takes the branch with this index.
    Choose(usize),
    /// A transaction commits.
    Commit {
        /// Its label, which may be empty.
        label: String,
        /// The role's values afterwards.
        values: Vec<Value>,
        /// The indices of the values that it read.
        reads: Vec<usize>,
    },
    /// An event is handed to the broker.
    Publish(Message),
    /// A request is sent.
    Call {
        /// The request.
        request: Message,
        /// The run that handles it, if it arrives.
        callee: u32,
    },
    /// The handler ends, and replies or acknowledges its event.
    Return(Option<Value>),
    /// The handler runs `fail`.
    Fail {
        /// The role's values afterwards, or `None` if they were not used.
        values: Option<Vec<Value>>,
        /// The indices of the values that its transaction read.
        reads: Vec<usize>,
    },
    /// The handler fails because a call without `else` got no reply.
    Unanswered,
    /// A fault: the handler's call times out.
    TimeOut(Timeout),
    /// A fault: this handler alone dies, in this frame.
    Crash(Frame),
    /// A fault: the role crashes and restarts without its `memory` values. These runs die, in these
    /// frames.
    Restart(Vec<(u32, Frame)>),
}

impl ActKind {
    /// Returns whether the act is a fault.
    pub fn is_fault(&self) -> bool {
        matches!(self, Self::Duplicate | Self::TimeOut(_) | Self::Crash(_) | Self::Restart(_))
    }
}

/// The fate of a call that timed out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Timeout {
    /// Its handler never runs.
    RequestLost,
    /// Its handler runs, or finishes, later.
    Late,
    /// Its handler has finished.
    ReplyLost,
}

impl Advance {
    /// Returns the choices and the effect as acts of `run`. If the effect is a call, `callee` will
    /// handle it.
    pub fn acts(&self, role: usize, run: u32, callee: u32) -> impl Iterator<Item = Act> {
        let (values, reads) = (self.values.clone(), self.reads.clone());
        let effect = match self.stop.clone() {
            Stop::Pause => None,
            Stop::Commit(label) => Some(ActKind::Commit { label, values, reads }),
            Stop::Publish(event) => Some(ActKind::Publish(event)),
            Stop::Call(request) => Some(ActKind::Call { request, callee }),
            Stop::Return(value) => Some(ActKind::Return(value)),
            Stop::Fail => {
                Some(ActKind::Fail { values: (!values.is_empty()).then_some(values), reads })
            }
            Stop::Unanswered => Some(ActKind::Unanswered),
        };
        let choices = self.choices.iter().map(|&(line, branch)| (line, ActKind::Choose(branch)));
        let all = choices.chain(effect.map(|effect| (self.line, effect)));
        all.map(move |(line, kind)| Act { role, run, line, kind })
    }
}
