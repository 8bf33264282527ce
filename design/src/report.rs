//! The result of a search.

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use crate::{Act, Limit, Margins, Message, Value, limit::COPIES, words::list_distinct};

/// The result of [`Design::search`](crate::Design::search). It is a pass only if every rule holds.
#[derive(Clone, Debug)]
pub struct Report {
    /// The number of states that the deciding search found. A search stops once every rule is
    /// broken.
    pub states: usize,
    /// The number of states in all the searches that were tried, including those of a design's
    /// parts.
    pub total_states: usize,
    /// The number of independent parts whose separate searches proved a rule, or 0 if none did.
    pub slices: usize,
    /// The ruling on each rule, in source order.
    pub rules: Vec<Ruling>,
    /// The reason why some rules are undecided.
    pub doubt: Option<Doubt>,
    /// The changes to the design that would help with the doubt, beyond those that it names itself.
    pub advice: Option<String>,
    /// The qualifications of a pass.
    pub notes: Vec<Note>,
    /// The bounds that cut off a run.
    pub cutoffs: Cutoffs,
    /// How far the comparisons of numbers were from changing their results.
    pub margins: Margins,
}

/// Whether each bound of a search has cut off a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cutoffs {
    /// An event had to wait, because too many copies of it were being handled.
    pub event_copies: bool,
    /// An event merged with an identical one that was waiting.
    pub merged_events: bool,
    /// A call could not become late, because too many identical calls were.
    pub late_calls: bool,
    /// The most overlapping runs that were searched to the end, if a search with more was not.
    pub runs: Option<usize>,
    /// The states that were searched with several weakenings at once, if that search did not end.
    pub combined_states: Option<usize>,
}

/// The status of a rule over all runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ruling {
    /// No run breaks it.
    Holds,
    /// No run was found that breaks it, but there is a [`Doubt`].
    Undecided,
    /// This run breaks it.
    Broken(Witness),
}

/// A run that breaks a rule with the fewest faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Witness {
    /// The acts of each move, up to a state in which the rule is false.
    pub moves: Vec<Vec<Act>>,
    /// For an `eventually` rule, the moves that lead back to that state. It is empty if nothing
    /// more must happen.
    pub cycle: Vec<Vec<Act>>,
    /// The values of each role in that state.
    pub values: Vec<Vec<Value>>,
    /// The events that wait in that state.
    pub waiting: Vec<Message>,
}

/// The reason why a search is inconclusive.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// A limit was reached.
    Limit(Limit),
    /// The handlers with these names and lines never ran.
    Idle(Vec<(String, u32)>),
}

impl Doubt {
    /// Returns the first line that the doubt concerns.
    pub fn line(&self) -> Option<u32> {
        match self {
            Self::Limit(Limit::Size(line) | Limit::Step(line)) => Some(*line),
            Self::Limit(_) => None,
            Self::Idle(handlers) => handlers.first().map(|it| it.1),
        }
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Limit(limit) => limit.fmt(f),
            Self::Idle(handlers) => write!(
                f,
                "{} never ran, so a pass would prove little. A handler needs a `call` or `publish` that reaches it, \
                 and a job needs a `for` and `when` that can hold. Remove code that is meant never to run.",
                list_distinct(handlers.iter().map(|(name, line)| format!("{name} (line {line})")))
            ),
        }
    }
}

/// A reason why a pass may mean less than it seems to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The branch at this line never ran.
    DeadBranch(u32),
    /// No code sends to the handler with this name and line, although the same code ran in another
    /// role.
    Unaddressed(String, u32),
    /// The `eventually` rule with this name and line was true in every state.
    NeverFalse(String, u32),
    /// No code assigns a value that the `always` rule with this name and line reads.
    Constant(String, u32),
    /// Faults were withheld while copies of an event piled up.
    Crowded,
    /// No rule demands progress.
    NoEventually,
    /// The `every` jobs with these labels may repair what a bug leaves.
    Repairs(Vec<String>),
    /// The jobs with these labels test their role's values atomically with their first step,
    /// even in a weakened design.
    AtomicGuards(Vec<String>),
    /// The transaction at this line increments the number with this name, and uses it.
    Sequence(String, u32),
    /// The handler of the event with this name has a `fail` at this line, which the broker retries.
    Redelivered(String, u32),
    /// The role with this name has `memory`, and no twin.
    OneProcess(String),
}

impl Note {
    /// Returns the line that the note concerns.
    pub fn line(&self) -> Option<u32> {
        match self {
            Self::DeadBranch(line)
            | Self::Unaddressed(_, line)
            | Self::NeverFalse(_, line)
            | Self::Constant(_, line)
            | Self::Sequence(_, line)
            | Self::Redelivered(_, line) => Some(*line),
            Self::Crowded
            | Self::NoEventually
            | Self::Repairs(_)
            | Self::AtomicGuards(_)
            | Self::OneProcess(_) => None,
        }
    }

    /// Returns whether the note asks the reader to compare the design with the real system, rather
    /// than reporting a weakness of the design.
    pub fn is_reminder(&self) -> bool {
        matches!(
            self,
            Self::Repairs(_)
                | Self::AtomicGuards(_)
                | Self::Sequence(..)
                | Self::Redelivered(..)
                | Self::OneProcess(_)
        )
    }
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted =
            |labels: &[String]| list_distinct(labels.iter().map(|label| format!("“{label}”")));
        match self {
            Self::DeadBranch(line) => write!(f, "The branch at line {line} never ran."),
            Self::Unaddressed(handler, _) => {
                write!(f, "{handler} never ran, because no `call` or `publish` names it.")
            }
            Self::NeverFalse(rule, _) => {
                write!(f, "“{rule}” was never false, so it demands no progress.")
            }
            Self::Constant(rule, _) => {
                write!(f, "No code changes the values that “{rule}” reads, so it cannot be broken.")
            }
            Self::Crowded => write!(
                f,
                "No fault was tried while over {COPIES} copies of one event were waiting."
            ),
            Self::NoEventually => f.write_str(
                "There is no `eventually` rule, so a design that does nothing would also pass.",
            ),
            Self::Repairs(jobs) => write!(
                f,
                "An `eventually` rule may wait any length of time for {}. Write `may` instead of `every` for a job \
                 that must not count as a repair, such as a cache's expiry.",
                quoted(jobs)
            ),
            Self::AtomicGuards(jobs) => write!(
                f,
                "The `for` or `when` of {} is tested atomically with the job's first step. If your code queries first \
                 and updates later, use `if`.",
                quoted(jobs)
            ),
            Self::Redelivered(event, line) => write!(
                f,
                "If {event} fails at line {line}, it is delivered again without limit. If your queue drops a task \
                 that throws, write `return`."
            ),
            Self::OneProcess(role) => write!(
                f,
                "{role} has `memory`, so it is checked as one process. If you run several, declare them as `role A, B`."
            ),
            Self::Sequence(name, line) => write!(
                f,
                "The transaction at line {line} increments `{name}` and uses it. If that is a database sequence, take \
                 the number in a transaction of its own, because rows can commit out of order."
            ),
        }
    }
}
