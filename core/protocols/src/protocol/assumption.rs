//! The faults that the author of a protocol has ruled out.

/// A promise about the environment of a protocol. The full check leaves out the faults that it
/// excludes, and names it in the headline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Assumption {
    /// No message is lost, duplicated or cut off, and none is so late that a timer fires first.
    ReliableNetwork,
    /// No process crashes.
    NoCrashes,
}

impl Assumption {
    /// Returns the words that follow `assume` in a source.
    pub const fn name(self) -> &'static str {
        match self {
            Self::ReliableNetwork => "reliable network",
            Self::NoCrashes => "no crashes",
        }
    }

    /// Returns the words that follow “assuming” in a sentence.
    pub const fn phrase(self) -> &'static str {
        match self {
            Self::ReliableNetwork => "a reliable network",
            Self::NoCrashes => "no crashes",
        }
    }
}
