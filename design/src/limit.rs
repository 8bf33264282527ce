//! The limits of a search, and the reasons why code cannot continue.

use alloc::{boxed::Box, format, string::String};
use core::fmt;

use coordinator_lab::{Diagnostic, Severity, Span};

/// The number of copies of one event that can be handled at once, unless a weakening raises it.
/// Links depend on it.
pub const COPIES: usize = 2;
/// The number of identical calls that can be late at once.
pub(crate) const LATE_COPIES: usize = 2;
pub(crate) const MAX_STATES: usize = 500_000;
/// The number of values that one number can take while numbers are capped.
pub(crate) const MAX_NUMBERS: usize = 16;
pub(crate) const MAX_WAITING: usize = 12;
pub(crate) const MAX_MEMBERS: usize = 256;
/// The number of outcomes of one move, and of ways to start one job.
pub(crate) const MAX_BRANCHES: usize = 4096;
/// The number of operations in one call of the interpreter.
pub(crate) const MAX_OPERATIONS: usize = 200_000;
/// The estimated memory of a search.
pub(crate) const MAX_BYTES: usize = 200 << 20;
/// The estimated time of a search of [`MAX_STATES`] states, in copies of one id.
pub(crate) const MAX_WORK: usize = 600_000_000;

/// A limit that prevents a pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Limit {
    /// There are more states than this.
    States(usize),
    /// The states take too much work.
    Work,
    /// Too many events wait, such as this one.
    Waiting(String),
    /// The value with this name takes too many numbers.
    Numbers(String),
    /// A number or a set at this line is too large.
    Size(u32),
    /// The step at this line has too many outcomes or operations.
    Step(u32),
    /// A single run has spent its [`Budget`](crate::Budget).
    Run,
    /// The states take more bytes than this.
    Memory(usize),
}

/// Formats the reason as a sentence, followed by any remedy that applies to every design.
impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::States(most) => write!(f, "There are over {} states.", grouped(*most)),
            Self::Work => f.write_str("There are too many different steps to try."),
            Self::Memory(bytes) => write!(f, "The states take over {} MiB.", grouped(bytes >> 20)),
            Self::Run => f.write_str(
                "The run takes too much work. Use smaller sets, or fewer nested filters.",
            ),
            Self::Waiting(event) => write!(
                f,
                "Over {MAX_WAITING} events pile up, such as {event}. If a job publishes them without end, stop it \
                 with `when`."
            ),
            Self::Numbers(name) => {
                write!(f, "{name} takes over {MAX_NUMBERS} values. Limit how often it changes.")
            }
            Self::Size(line) => write!(
                f,
                "Line {line} makes a set of over {MAX_MEMBERS} members, or a number of over 64 bits. Stop it from growing."
            ),
            Self::Step(line) => write!(
                f,
                "The step at line {line} has too many cases. Use smaller sets, or fewer calls and choices in a row."
            ),
        }
    }
}

/// Formats a number with commas between thousands.
fn grouped(number: usize) -> String {
    match number {
        ..1000 => format!("{number}"),
        _ => format!("{},{:03}", grouped(number / 1000), number % 1000),
    }
}

/// The reason why code cannot continue.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Halt {
    /// The design is wrong in a way that only running it shows.
    Error(Box<Diagnostic>),
    /// A limit was reached.
    Limit(Limit),
}

impl Halt {
    pub(crate) fn error(span: Span, message: String) -> Self {
        let severity = Severity::Error;
        Self::Error(Box::new(Diagnostic { severity, span, message, fix: None, concept: None }))
    }
}
