//! The limits of a search, and the reasons why code cannot continue.

use alloc::{boxed::Box, string::String};
use core::fmt;

use coordinator_lab::{Diagnostic, Severity, Span};

/// The number of copies of one event that can be handled at once.
pub(crate) const COPIES: usize = 2;
pub(crate) const MAX_STATES: usize = 500_000;
/// The number of values that one saved number can take.
pub(crate) const MAX_NUMBERS: usize = 16;
pub(crate) const MAX_WAITING: usize = 12;
pub(crate) const MAX_MEMBERS: usize = 256;
/// The number of outcomes of one move, and of ways to start one job.
pub(crate) const MAX_BRANCHES: usize = 4096;
/// The number of operations in one call of the interpreter.
pub(crate) const MAX_OPERATIONS: usize = 200_000;
/// The estimated memory of a search.
pub(crate) const MAX_BYTES: usize = 200 << 20;
/// The estimated time of a search, in copies of one id.
pub(crate) const MAX_WORK: usize = 600_000_000;

/// A limit that prevents a pass.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Limit {
    /// There are more states than this.
    States(usize),
    /// The states take too much work or memory.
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
}

/// Formats the reason and the remedy as sentences.
impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const SMALLER: &str =
            "Use fewer ids, or rule out a fault with a line such as `assume no timeouts`.";
        match self {
            Self::States(most @ ..1000) => write!(f, "There are over {most} states. {SMALLER}"),
            Self::States(most) => {
                write!(f, "There are over {},{:03} states. {SMALLER}", most / 1000, most % 1000)
            }
            Self::Work => write!(f, "There are too many different steps to try. {SMALLER}"),
            Self::Run => f.write_str(
                "The run takes too much work. Use smaller sets, or fewer nested filters.",
            ),
            Self::Waiting(event) => write!(
                f,
                "Over {MAX_WAITING} events pile up, such as {event}. Stop the job that publishes them with `when`, \
                 or use fewer ids."
            ),
            Self::Numbers(name) => write!(
                f,
                "{name} takes over {MAX_NUMBERS} values. If that is intended, cap it with `min`."
            ),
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

/// The reason why code cannot continue.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
