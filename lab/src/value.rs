//! Plain values: what variables, messages and records hold.

use alloc::boxed::Box;

/// A set of processes: bit `n` stands for process `n`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Processes(pub u128);

/// A value. It says itself what it is, so that processes in it can be renamed without its program.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Value {
    /// `true` or `false`.
    Truth(bool),
    /// A whole number from 0.
    Number(u32),
    /// A word in quotes: its place in [`Program::words`](crate::Program::words).
    Word(u16),
    /// A process, by its place in the run.
    Process(u8),
    /// Some processes.
    Processes(Processes),
}

/// What a variable or parameter may hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// `truth`
    Truth,
    /// `number`
    Number,
    /// `word`
    Word,
    /// `process`
    Process,
    /// `processes`
    Processes,
}

impl Kind {
    /// The kind in a sentence.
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

/// What travels between processes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Message {
    /// Its place in [`Program::messages`](crate::Program::messages).
    pub declaration: u8,
    /// A value for each parameter.
    pub arguments: Box<[Value]>,
}

/// What a stable log holds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Record {
    /// Its place in [`Program::records`](crate::Program::records).
    pub declaration: u8,
    /// A value for each parameter.
    pub arguments: Box<[Value]>,
}

impl Value {
    /// The set that a process, or a set of them, is.
    pub const fn processes(self) -> Option<Processes> {
        match self {
            Self::Process(process) => Some(Processes::one(process)),
            Self::Processes(set) => Some(set),
            Self::Truth(_) | Self::Number(_) | Self::Word(_) => None,
        }
    }

    /// Gives each process its new name.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        match self {
            Self::Process(process) => *process = new_name(*process),
            Self::Processes(set) => *set = set.into_iter().map(new_name).collect(),
            Self::Truth(_) | Self::Number(_) | Self::Word(_) => {}
        }
    }
}

impl Message {
    /// Gives each process in it its new name.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.arguments.iter_mut().for_each(|value| value.rename(new_name));
    }
}

impl Record {
    /// Gives each process in it its new name.
    pub fn rename(&mut self, new_name: &impl Fn(u8) -> u8) {
        self.arguments.iter_mut().for_each(|value| value.rename(new_name));
    }
}

impl Processes {
    /// No process.
    pub const NONE: Self = Self(0);

    /// The set of one process. A process beyond 127 cannot be: there is no such process in a run.
    pub const fn one(process: u8) -> Self {
        Self(1_u128.wrapping_shl(process as u32))
    }

    /// Whether a process is among them.
    pub const fn contains(self, process: u8) -> bool {
        self.0 & Self::one(process).0 != 0
    }

    /// How many there are.
    pub const fn count(self) -> u32 {
        self.0.count_ones()
    }
}

/// Lowest first.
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
