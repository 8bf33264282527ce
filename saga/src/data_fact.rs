//! The facts about a definition's data that its workflow lacks.

use std::fmt;

use crate::error::quoted;

/// A fact on which the advice or the conclusion depends. It is displayed as a note. Each `path` is
/// already quoted, or describes a hidden one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum DataFact {
    /// A state discards a value that a later one reads.
    Discarded { discarder: Discarder, state: String, reader: String, path: String },
    /// A field of a state, such as `OutputPath`, reads a missing value on the way to the next state.
    EmptyOutput { state: String, key: String, next: String, path: String },
    /// A state lacks a value although no state has discarded it.
    Lacking { reader: String, path: String },
    /// A compensation reads the result of its own step.
    ReadsResult { compensation: String, step: String },
    /// A compensation reads the result of a task after its step.
    ReadsLate { compensation: String, task: String, path: String },
    /// A task still uses the placeholder of a new alert.
    PlaceholderTopic,
}

/// The part of a state that takes the place of its input.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Discarder {
    Catcher,
    Output,
}

impl DataFact {
    pub(crate) fn discarded(discarder: Discarder, state: &str, reader: &str, path: String) -> Self {
        Self::Discarded { discarder, state: state.into(), reader: reader.into(), path }
    }

    pub(crate) fn reads_result(compensation: &str, step: &str) -> Self {
        Self::ReadsResult { compensation: compensation.into(), step: step.into() }
    }
}

impl fmt::Display for DataFact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Discarded { discarder, state, reader, path } => {
                let part = match discarder {
                    Discarder::Output => "The output",
                    Discarder::Catcher => "A catcher",
                };
                let (state, reader) = (quoted(state), quoted(reader));
                write!(f, "{part} of {state} replaces the input, so {reader} cannot read {path}")
            }
            Self::EmptyOutput { state, key, next, path } => {
                let (state, key, next) = (quoted(state), quoted(key), quoted(next));
                write!(f, "{next} gets no input, because the {key} of {state} finds nothing at {path}")
            }
            Self::Lacking { reader, path } => {
                write!(f, "{} finds no usable value at {path}", quoted(reader))
            }
            Self::ReadsResult { compensation, step } => write!(
                f,
                "{} reads the result of {}, which a failure of that step does not leave",
                quoted(compensation),
                quoted(step)
            ),
            Self::ReadsLate { compensation, task, path } => write!(
                f,
                "`{}` can only run after `{}` has stored {path}",
                compensation.escape_debug(),
                task.escape_debug()
            ),
            Self::PlaceholderTopic => f.write_str(
                "The topic of an alert is still a placeholder. The alert is assumed to reach an operator",
            ),
        }
    }
}
