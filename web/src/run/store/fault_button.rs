//! The faults that have a button of their own on the Play screen.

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
}

impl FaultButton {
    /// All buttons, in display order.
    pub const ALL: [Self; 4] = [Self::Crash, Self::Drop, Self::Delay, Self::Partition];

    /// Returns the button's label.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Crash => "Crash",
            Self::Drop => "Drop",
            Self::Delay => "Delay",
            Self::Partition => "Partition",
        }
    }

    /// Returns the title of the button's menu.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Crash => "Crash a process",
            Self::Drop => "Drop a message",
            Self::Delay => "Delay a message by 100 ticks",
            Self::Partition => "Partition the network",
        }
    }
}
