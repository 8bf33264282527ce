//! The values held by variables, messages and records.

use alloc::boxed::Box;

/// A set of processes: bit `n` stands for process `n`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Processes(pub u128);

/// A value tagged with its type, so that processes can be renamed without access to the program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// `true` or `false`.
    Truth(bool),
    /// A non-negative integer.
    Number(u32),
    /// A quoted word, as an index into [`Program::words`](crate::Program::words).
    Word(u16),
    /// A process, identified by its index in the run.
    Process(u8),
    /// A set of processes.
    Processes(Processes),
}

/// The type of a variable or parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// A Boolean, written `truth`.
    Truth,
    /// A non-negative integer, written `number`.
    Number,
    /// A quoted word, written `word`.
    Word,
    /// A single process, written `process`.
    Process,
    /// A set of processes, written `processes`.
    Processes,
}

impl Kind {
    /// Returns the type's name for use in a sentence.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Truth => "a boolean",
            Self::Number => "a number",
            Self::Word => "a word",
            Self::Process => "a process",
            Self::Processes => "a set of processes",
        }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// The index into [`Program::messages`](crate::Program::messages).
    pub declaration: u8,
    /// A value for each parameter.
    pub arguments: Box<[Value]>,
}

/// A record in a stable log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// The index into [`Program::records`](crate::Program::records).
    pub declaration: u8,
    /// A value for each parameter.
    pub arguments: Box<[Value]>,
}

impl Value {
    /// Converts a process or a set of processes to a set. Returns `None` for other values.
    pub const fn processes(self) -> Option<Processes> {
        match self {
            Self::Process(process) => Some(Processes::one(process)),
            Self::Processes(set) => Some(set),
            Self::Truth(_) | Self::Number(_) | Self::Word(_) => None,
        }
    }

    /// Renames every process in the value.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        match self {
            Self::Process(process) => *process = new_name(*process),
            Self::Processes(set) => *set = set.into_iter().map(new_name).collect(),
            Self::Truth(_) | Self::Number(_) | Self::Word(_) => {}
        }
    }
}

impl Message {
    /// Renames every process in the arguments.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.arguments.iter_mut().for_each(|value| value.rename(new_name));
    }
}

impl Record {
    /// Renames every process in the arguments.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.arguments.iter_mut().for_each(|value| value.rename(new_name));
    }
}

impl Processes {
    /// The empty set.
    pub const NONE: Self = Self(0);

    /// Returns the set containing only `process`. Process indices in a run never exceed 127.
    pub const fn one(process: u8) -> Self {
        Self(1_u128.wrapping_shl(process as u32))
    }

    /// Returns whether the set contains `process`.
    pub const fn contains(self, process: u8) -> bool {
        self.0 & Self::one(process).0 != 0
    }

    /// Returns the number of processes in the set.
    pub const fn count(self) -> u32 {
        self.0.count_ones()
    }
}

/// Iterates in ascending order.
impl IntoIterator for Processes {
    type Item = u8;
    type IntoIter = ProcessesIter;

    fn into_iter(self) -> ProcessesIter {
        ProcessesIter(self)
    }
}

/// Iterates over [`Processes`], lowest first.
#[derive(Clone, Debug)]
pub struct ProcessesIter(Processes);

impl Iterator for ProcessesIter {
    type Item = u8;

    fn next(&mut self) -> Option<u8> {
        let lowest = u8::try_from(self.0.0.trailing_zeros()).ok().filter(|place| *place < 128)?;
        self.0.0 &= self.0.0 - 1;
        Some(lowest)
    }
}

impl FromIterator<u8> for Processes {
    fn from_iter<I: IntoIterator<Item = u8>>(processes: I) -> Self {
        Self(processes.into_iter().fold(0, |set, process| set | Self::one(process).0))
    }
}
