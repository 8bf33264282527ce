//! The traits through which a setup holds a user's program, or a store's script with values. The
//! engine implements them.

use core::{
    any::Any,
    fmt::{self, Debug},
    hash::{Hash, Hasher},
};

use super::ProtocolInfo;

/// The form in which a user wrote a program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProgramKind {
    /// A program in the Lab's language.
    Lab,
    /// A program in another language, running or recorded.
    External,
    /// The model of a saga.
    Workflow,
    /// A service design.
    Design,
}

/// A user's program that the processes of a run execute.
pub trait UserProgram: Any + Debug + Send + Sync {
    /// Returns the form in which the program is written.
    fn program_kind(&self) -> ProgramKind;

    /// Returns the metadata that the program declares.
    fn info(&self) -> &ProtocolInfo;

    /// Returns the name that a workflow gives to a service, counted from 0.
    fn service_name(&self, service: usize) -> Option<&str>;

    /// Returns the steps that the program declares retriable. Bit `n` stands for step `n`.
    fn retriable_steps(&self) -> u64;

    /// Returns whether `other` is the same program.
    fn is(&self, other: &dyn Any) -> bool;
}

impl PartialEq for dyn UserProgram {
    fn eq(&self, other: &Self) -> bool {
        self.is(other)
    }
}

impl Eq for dyn UserProgram {}

impl Hash for dyn UserProgram {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.info().id.hash(state);
    }
}

/// A built-in store's script with values. Two scripts are equal if their texts are.
pub trait ScriptValues: Any + Send + Sync {
    /// Returns the text that files and links store.
    fn text(&self) -> &str;

    /// Returns the name of a key.
    fn key_name(&self, key: u8) -> &str;

    /// Returns the transaction that this one retries, if any. Both are counted from 0.
    fn original_of(&self, transaction: usize) -> Option<usize>;
}

impl PartialEq for dyn ScriptValues {
    fn eq(&self, other: &Self) -> bool {
        self.text() == other.text()
    }
}

impl Eq for dyn ScriptValues {}

impl Hash for dyn ScriptValues {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.text().hash(state);
    }
}

impl Debug for dyn ScriptValues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.text().fmt(f)
    }
}
