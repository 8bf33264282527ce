//! The options of a protocol as raw numbers, and the metadata that gives them a meaning.

/// The maximum number of options in a protocol.
pub const MAX_OPTIONS: usize = 16;

/// The values of the options of a run, in the order of
/// [`ProtocolInfo::options`](super::ProtocolInfo::options).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Options([u8; MAX_OPTIONS]);

impl Options {
    /// Returns the value at an index, or 0 if the index is out of range.
    pub fn get(&self, place: usize) -> u8 {
        self.0.get(place).copied().unwrap_or(0)
    }

    /// Returns the values, in order.
    pub fn values(&self) -> impl Iterator<Item = u8> {
        self.0.into_iter()
    }

    /// Sets the value at an index. Does nothing if the index is out of range.
    pub fn set(&mut self, place: usize, value: u8) {
        if let Some(slot) = self.0.get_mut(place) {
            *slot = value;
        }
    }
}

/// Collects the leading values, and sets the rest to 0.
impl FromIterator<u8> for Options {
    fn from_iter<I: IntoIterator<Item = u8>>(values: I) -> Self {
        let mut options = Self::default();
        for (slot, value) in options.0.iter_mut().zip(values) {
            *slot = value;
        }
        options
    }
}

/// The metadata of a protocol option.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct OptionInfo {
    /// The stable id used in files.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
    /// A one-sentence description of the option's effect.
    pub about: &'static str,
    /// The allowed values.
    pub kind: OptionKind,
    /// The default value.
    pub default: u8,
}

/// The allowed values of an option.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum OptionKind {
    /// One of a list of choices, stored as an index.
    Choice(&'static [Choice]),
    /// A number in an inclusive range.
    Number {
        /// The minimum.
        least: u8,
        /// The maximum.
        greatest: u8,
    },
}

impl OptionKind {
    /// Returns whether a value is allowed.
    pub fn admits(&self, value: u8) -> bool {
        match self {
            Self::Choice(choices) => usize::from(value) < choices.len(),
            Self::Number { least, greatest } => (*least..=*greatest).contains(&value),
        }
    }
}

/// One value of an [`OptionKind::Choice`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Choice {
    /// The stable id used in files.
    pub id: &'static str,
    /// The display name.
    pub name: &'static str,
}

/// A known implementation mistake, which an option switches on.
#[derive(Clone, Copy, Debug)]
pub struct MistakeInfo {
    /// The catalogue id, such as `M1`.
    pub id: &'static str,
    /// The mistake in a sentence.
    pub about: &'static str,
    /// The id of the property that the mistake violates.
    pub breaks: super::PropertyId,
    /// The library scenario that demonstrates the mistake.
    pub scenario: &'static str,
}

/// A value of an option that makes a mistake.
#[derive(Clone, Copy, Debug)]
pub struct MistakeSetting {
    /// The mistake that the setting makes.
    pub info: &'static MistakeInfo,
    /// The wrong rule in a few words, which every view quotes.
    pub name: &'static str,
    /// The index of the option.
    pub option: usize,
    /// The value that makes the mistake.
    pub wrong: u8,
    /// The value that removes the mistake, and changes nothing else.
    pub right: u8,
}
