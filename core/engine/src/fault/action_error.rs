//! Errors for actions that are impossible in the current state of a run.

use alloc::{
    format,
    string::{String, ToString},
};

use coordinator_protocols::protocol::{ProcessId, Setup};
use thiserror::Error;

use super::{Label, MessageRef};

/// The reason why an action is impossible. If the error has an [`ActionError::subject`], its text
/// is meant to follow that process's name. Otherwise the text is a complete sentence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Error)]
pub enum ActionError {
    /// The transaction has already begun.
    #[error("the transaction has already begun")]
    Begun,
    /// The message has arrived or is lost.
    #[error("the message is not in flight at that point")]
    NotInFlight,
    /// The message has not been sent.
    #[error("message {} from {} to {} has not been sent yet", .0.nth, .0.from.0, .0.to.0)]
    NotSent(MessageRef),
    /// The network has made no copy of the message with this number.
    #[error("that copy of the message does not exist yet")]
    NoCopy,
    /// The message is between two processes of one machine.
    #[error("the message stays on one machine, so network faults cannot affect it")]
    Local,
    /// There is nothing to heal.
    #[error("the network is not partitioned at that point")]
    NotCut,
    /// A reordering cannot be applied to a world as a fault.
    #[error("reordering events is not a fault")]
    Order,
    /// The triggering event never occurs.
    #[error("its trigger never occurs in this run")]
    Untriggered,
    /// The process is down.
    #[error("is down at that point")]
    Down(ProcessId),
    /// The process cannot crash because it is already down.
    #[error("is already down")]
    DownAlready(ProcessId),
    /// The process is up.
    #[error("is not down at that point")]
    Up(ProcessId),
    /// The process takes no input while it has effects to carry out.
    #[error("is still handling its previous input")]
    Busy(ProcessId),
    /// The process has no effect to carry out.
    #[error("has no pending action at that point")]
    Idle(ProcessId),
    /// The process has no local work in progress.
    #[error("is not preparing, executing a step or compensating at that point")]
    NoWork(ProcessId),
    /// The process is doing different local work.
    #[error("is not running the specified prepare, step or compensation at that point")]
    OtherWork(ProcessId),
    /// The timer is not armed.
    #[error("does not have that timer running at that point")]
    NotArmed(ProcessId),
    /// A rival transaction has already requested the rows of the process.
    #[error("already has another transaction competing for its rows")]
    Wanted(ProcessId),
    /// The log has too few records.
    #[error("has no log records that this fault would remove")]
    ShortLog(ProcessId),
    /// The process is not about to force a record.
    #[error("is not about to make a forced write at that point")]
    NoForce(ProcessId),
    /// Every record is stable.
    #[error("has already flushed every record to stable storage")]
    Stable(ProcessId),
}

impl ActionError {
    /// Returns the process that the error concerns, if any.
    pub const fn subject(self) -> Option<ProcessId> {
        match self {
            Self::Begun
            | Self::NotInFlight
            | Self::NotSent(_)
            | Self::NoCopy
            | Self::Local
            | Self::NotCut
            | Self::Order
            | Self::Untriggered => None,
            Self::Down(process)
            | Self::DownAlready(process)
            | Self::Up(process)
            | Self::Busy(process)
            | Self::Idle(process)
            | Self::NoWork(process)
            | Self::OtherWork(process)
            | Self::NotArmed(process)
            | Self::Wanted(process)
            | Self::ShortLog(process)
            | Self::NoForce(process)
            | Self::Stable(process) => Some(process),
        }
    }

    /// Returns the error as a sentence without a full stop.
    pub fn words(self, setup: &Setup) -> String {
        match (self, self.subject()) {
            (Self::NotSent(message), _) => {
                let (from, to) = (setup.display_name(message.from), setup.display_name(message.to));
                let what = message.label.as_ref().map_or("message", Label::as_str);
                let what = setup.message_label(what);
                format!("{what} {} from {from} to {to} has not been sent yet", message.nth)
            }
            (_, Some(process)) => format!("{} {self}", setup.display_name(process)),
            (_, None) => self.to_string(),
        }
    }
}
