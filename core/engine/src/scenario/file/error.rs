//! Errors in a scenario file, with their locations.

use alloc::{format, string::String};

use coordinator_protocols::protocol::ScriptError;
use thiserror::Error;

use super::{super::Invalid, VERSION};
use crate::program::WorkloadError;

/// An error from reading a scenario file.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum FileError {
    /// The text is not JSON, or a value has the wrong type.
    #[error("{}{why}", at(path))]
    Shape {
        /// The path of the value, such as `interventions[0].what.fire`. Empty for the whole file.
        path: String,
        /// The error message, with line and column.
        why: String,
    },
    /// The format version is not supported.
    #[error("this file uses format version {0}, but only version {VERSION} is supported")]
    Version(u32),
    /// The protocol is unknown.
    #[error("`protocol`: there is no protocol `{found}`; expected one of {known}")]
    Protocol {
        /// The invalid text.
        found: String,
        /// The valid alternatives.
        known: String,
    },
    /// The protocol has no such option.
    #[error("`options.{found}`: {protocol} has no such option; its options are {known}")]
    Option {
        /// The protocol's name.
        protocol: &'static str,
        /// The invalid text.
        found: String,
        /// The valid alternatives.
        known: String,
    },
    /// An option has an invalid value.
    #[error("`options.{option}` cannot be `{found}`; it can be {known}")]
    Value {
        /// The id of the option.
        option: &'static str,
        /// The invalid text.
        found: String,
        /// The valid alternatives.
        known: String,
    },
    /// An intervention names an unknown process.
    #[error("`{path}`: there is no process `{found}`; expected one of {known}")]
    Process {
        /// The path of the name, such as `interventions[0].what.crash`.
        path: String,
        /// The invalid text.
        found: String,
        /// The valid alternatives.
        known: String,
    },
    /// An intervention is impossible in any run.
    #[error("`interventions[{index}]`: {why}")]
    Intervention {
        /// The index in the list, counted from 0.
        index: usize,
        /// The reason, as a sentence without a full stop.
        why: String,
    },
    /// The number of participants does not match the number of votes.
    #[error("`participants` is {participants}, but the length of `votes` is {votes}")]
    Votes {
        /// The number of participants.
        participants: u32,
        /// The number of votes.
        votes: usize,
    },
    /// The script is invalid.
    #[error("`script`: {0}")]
    Script(#[from] ScriptError),
    /// A value is out of range.
    #[error(transparent)]
    Invalid(#[from] Invalid),
}

impl FileError {
    pub(super) fn of_script(error: &WorkloadError) -> Self {
        let other = || Invalid::Program(format!("`script`: {error}")).into();
        error.as_script_error().cloned().map_or_else(other, Self::Script)
    }
}

fn at(path: &str) -> String {
    if path.is_empty() {
        "this is not a valid scenario file: ".into()
    } else {
        format!("`{path}`: ")
    }
}
