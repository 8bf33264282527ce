//! Checks that a program has no runtime errors.

use alloc::{format, string::String};

use coordinator_protocols::protocol::{Fact, FactValue, Note, ProcessId, PropertyId, PropertyInfo};

use super::Ruling;
use crate::{event::Event, trace::Trace};

pub(crate) const RUNS: PropertyInfo =
    PropertyInfo { id: PropertyId::Runs, name: "the program runs without failing" };

/// The result of checking a Lab program for runtime errors. Steps are counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ProgramReason {
    /// No process has had a runtime error.
    Runs,
    /// A process attempted an invalid operation.
    Broken {
        /// The first process that failed.
        process: ProcessId,
        /// The step of the failure.
        step: u32,
        /// The line of the statement, counted from 1.
        line: u32,
        /// The column, counted from 1.
        column: u32,
        /// The error message.
        why: &'static str,
    },
}

impl ProgramReason {
    /// Returns the ruling that this reason implies.
    pub const fn ruling(&self) -> Ruling {
        match self {
            Self::Runs => Ruling::Holds,
            Self::Broken { .. } => Ruling::Violated,
        }
    }

    /// Returns the reason as a sentence.
    pub fn sentence(&self, trace: &Trace) -> String {
        match self {
            Self::Runs => "No process has had a runtime error.".into(),
            Self::Broken { process, step, line, column, why } => {
                let name = trace.setup.display_name(*process);
                let step = step + 1;
                let comma = if *line == 0 { "" } else { "," };
                let failure = failure(trace, *process, (*line, *column), why);
                format!("{name} fails in step {step}{comma}{failure}")
            }
        }
    }

    pub(super) fn observe(&mut self, event: &Event, step: u32) {
        if let Event::Noted { process, note: Note::Broken { line, column, why } } = *event
            && *self == Self::Runs
        {
            *self = Self::Broken { process, step, line, column, why };
        }
    }
}

/// Describes a runtime error, continuing a sentence such as "C fails". A program in another
/// language has no column, may have no line, and reports its message as a fact of the process.
pub fn failure(
    trace: &Trace,
    process: ProcessId,
    (line, column): (u32, u32),
    why: &'static str,
) -> String {
    if column > 0 {
        return format!(" at line {line}, column {column}. {why}");
    }

    let noted = Event::Noted { process, note: Note::Broken { line, column, why } };
    let message =
        trace.events.iter().skip_while(|it| **it != noted).find_map(|event| match event {
            Event::Changed { process: id, status, .. } if *id == process => {
                match status.facts.last() {
                    Some(Fact { name, value: FactValue::Word(text) }) if name == Fact::ERROR => {
                        Some(&**text)
                    }
                    _ => None,
                }
            }
            _ => None,
        });
    let message = message.unwrap_or(why);

    let stop = if message.ends_with(['.', '?', '!']) { "" } else { "." };
    let place = if line == 0 { String::new() } else { format!(" at line {line}") };
    format!("{place}. {message}{stop}")
}
