//! The kinds of run, which differ in whose code the processes execute.
//!
//! The simulator, the narrator and the search match the kind exhaustively, so that the compiler
//! finds every place that a new kind needs.

use super::{LabSource, Plan, Program, Scheduled, wire::External};

/// The kind of a run.
///
/// Code whose behaviour depends on the kind matches it without a wildcard, so that a new kind fails
/// to compile there. Code outside the core asks for [`Capabilities`](crate::scenario::Capabilities)
/// instead.
#[derive(Clone, Copy)]
pub enum RunKind<'a> {
    /// A protocol of the registry.
    BuiltIn,
    /// A protocol that another crate implements in Rust.
    Custom,
    /// A program in the Lab's language.
    Lab(&'a LabSource),
    /// A program in another language, running or recorded.
    External(&'a External),
    /// The model of a user's saga.
    Workflow(&'a Plan),
    /// A service design.
    Design(&'a Scheduled),
}

impl<'a> RunKind<'a> {
    /// Returns the kind of a run that has this program, or else a custom or a built-in protocol.
    pub(crate) fn of(program: Option<&'a Program>, is_custom: bool) -> Self {
        match program {
            Some(program) => program.kind(),
            None if is_custom => Self::Custom,
            None => Self::BuiltIn,
        }
    }

    /// Returns whether the processes decide the outcome of transactions or sagas. A design has only
    /// rules.
    pub const fn has_decisions(self) -> bool {
        match self {
            Self::BuiltIn | Self::Custom | Self::Lab(_) | Self::External(_) | Self::Workflow(_) => {
                true
            }
            Self::Design(_) => false,
        }
    }

    /// Returns whether the protocol is a user's code, whose states have the names that its author
    /// chose.
    pub(crate) const fn has_source(self) -> bool {
        match self {
            Self::Custom | Self::Lab(_) | Self::External(_) => true,
            Self::BuiltIn | Self::Workflow(_) | Self::Design(_) => false,
        }
    }
}
