//! The faults that have a button of their own on the Play screen.

use coordinator_engine::{
    fault::FaultKind,
    scenario::{Fault, MessageRef},
};

/// Also stated in [`MessageFault::title`].
const DELAY_TICKS: u32 = 100;

/// A fault button.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultButton {
    /// Crashes or recovers a process.
    Crash,
    /// Drops a message.
    Drop,
    /// Delays a message.
    Delay,
    /// Partitions or heals the network.
    Partition,
    /// Duplicates a message.
    Duplicate,
    /// Changes a vote.
    Vote,
}

impl FaultButton {
    /// All buttons, in display order.
    pub(crate) const ALL: [Self; 6] =
        [Self::Crash, Self::Partition, Self::Drop, Self::Delay, Self::Duplicate, Self::Vote];

    /// Returns the button's label.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Crash => "Crash",
            Self::Drop => "Drop",
            Self::Delay => "Delay",
            Self::Partition => "Partition",
            Self::Duplicate => "Duplicate",
            Self::Vote => "Vote NO",
        }
    }

    /// Returns the title of the button's menu.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Crash => "Crash a process",
            Self::Drop => MessageFault::Drop.title(),
            Self::Delay => MessageFault::Delay.title(),
            Self::Partition => "Partition the network",
            Self::Duplicate => MessageFault::Duplicate.title(),
            Self::Vote => "Change an answer",
        }
    }

    /// Returns the kind of the button's fault. A vote is not a fault.
    pub(crate) const fn kind(self) -> Option<FaultKind> {
        match self {
            Self::Crash => Some(FaultKind::Crash),
            Self::Drop => Some(FaultKind::Drop),
            Self::Delay => Some(FaultKind::Delay),
            Self::Partition => Some(FaultKind::Cut),
            Self::Duplicate => Some(FaultKind::Duplicate),
            Self::Vote => None,
        }
    }

    /// Returns the button's fault, if it asks for a message.
    pub(crate) const fn message_fault(self) -> Option<MessageFault> {
        match self {
            Self::Drop => Some(MessageFault::Drop),
            Self::Delay => Some(MessageFault::Delay),
            Self::Duplicate => Some(MessageFault::Duplicate),
            Self::Crash | Self::Partition | Self::Vote => None,
        }
    }
}

/// A fault whose button asks for a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MessageFault {
    Drop,
    Duplicate,
    Delay,
}

impl MessageFault {
    pub(crate) const ALL: [Self; 3] = [Self::Drop, Self::Delay, Self::Duplicate];

    /// Returns the button's label.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Drop => "Drop",
            Self::Duplicate => "Duplicate",
            Self::Delay => "Delay",
        }
    }

    /// Returns the title of the button's menu.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Drop => "Drop a message",
            Self::Duplicate => "Duplicate a message",
            Self::Delay => "Delay a message by 100 ticks",
        }
    }

    /// Returns the fault for a message.
    pub(crate) const fn of(self, message: MessageRef) -> Fault {
        match self {
            Self::Drop => Fault::Drop(message),
            Self::Duplicate => Fault::Duplicate(message),
            Self::Delay => Fault::Delay { message, ticks: DELAY_TICKS },
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_protocols::protocol::ProcessId;

    use super::*;

    #[test]
    fn a_button_for_messages_injects_the_fault_that_it_names() {
        let (from, to) = (ProcessId(0), ProcessId(1));
        let message = MessageRef { from, to, nth: 1, copy: 0, label: None };

        for button in [FaultButton::Drop, FaultButton::Delay, FaultButton::Duplicate] {
            let fault = button.message_fault().unwrap();
            assert_eq!(fault.name(), button.name());
            assert_eq!(Some(fault.of(message).kind()), button.kind());
        }
    }
}
