//! An expression language for conditions on a run: `blocked(p1) and up(C)`, `messages <= 4N`,
//! `ever state(p2) = READY`.
//!
//! An [`Expression`] is parsed against the processes, states and properties of one run, so a
//! misspelt name is reported with its position and a suggestion. An expression can be evaluated,
//! formatted as source text or described in English. All three use the same syntax tree, so the
//! description always matches what is checked.
//!
//! ```text
//! expression   = and { "or" and }
//! and          = unary { "and" unary }
//! unary        = ( "not" | "ever" ) unary | "(" expression ")" | atom
//! atom         = "at end"
//!              | ( "blocked" | "in_doubt" | "up" | "down" | "locks" | "knows" ) [ "(" process { "," process } ")" ]
//!              | "decided" "(" ( "commit" | "abort" ) ")" [ "by" process ]
//!              | "state" "(" process ")" "=" STATE
//!              | ( "holds" | "violated" ) "(" PROPERTY ")" | "violated"
//!              | number ( "=" | "!=" | "<" | "<=" | ">" | ">=" ) number
//! number       = term { ( "+" | "-" ) term }
//! term         = factor { "*" factor }                             4N is 4 * N
//! factor       = DIGITS | "N" | counter [ "(" process ")" ] | "(" number ")"
//! ```
//!
//! A predicate without arguments is true if any process satisfies it: `blocked` means "some process
//! is blocked". With arguments, every listed process must satisfy it. `N` is the number of
//! participants. Spaces in state names are written as `_`. A state may also have the name on its rule
//! sheet, or another form such as `PRECOMMIT`, if that denotes one status of the process's role.
//! `ever` examines every step up to the cursor, and accepts only conditions on a single state, not
//! counters or properties. A
//! [search](crate::explore) accepts those conditions and `violated`, but not `ever` or `at end`,
//! because it already examines every state.
//!
//! ```
//! use coordinator_engine::{goal::{Expression, TraceCursor}, scenario, simulate::simulate};
//!
//! let run = scenario::entry("2pc-coordinator-crash").expect("it is in the library").scenario();
//! let goal = Expression::parse("blocked(p1, p2) and not up(C)", &run)?;
//! let trace = simulate(&run);
//! assert!(goal.holds(&TraceCursor::at_end(&trace)));
//! assert_eq!(goal.sentence(&trace.setup), "p1 and p2 are blocked, and C is not up");
//! # Ok::<(), coordinator_engine::goal::ParseError>(())
//! ```

mod evaluate;
mod parse;
mod role_states;
mod saga_words;
mod scan;
mod search;
#[cfg(test)]
mod tests;
mod text;

use alloc::{borrow::Cow, boxed::Box, vec::Vec};

use coordinator_protocols::protocol::{Decision, ProcessId};

pub use evaluate::TraceCursor;
pub(crate) use evaluate::{StateView, TraceState};
pub use parse::{MAX_ATOMS, MAX_DEPTH, MAX_LENGTH};
pub use scan::ParseError;
pub use search::NotSearchable;

/// A condition that can be evaluated at any point in a run.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Expression {
    /// A conjunction of at least two expressions.
    And(Vec<Self>),
    /// A disjunction of at least two expressions.
    Or(Vec<Self>),
    /// A negation.
    Not(Box<Self>),
    /// The expression holds at the cursor or at an earlier step.
    Ever(Box<Self>),
    /// An atomic condition.
    Atom(Atom),
}

/// An atomic condition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// The cursor is at the end of the run.
    AtEnd,
    /// The predicate holds for all listed processes, or for some process if the list is empty.
    Is(Predicate, Vec<ProcessId>),
    /// The given process, or any process if `None`, has made this decision, even if it is now down.
    /// A process that reversed its decision has made both.
    Decided(Decision, Option<ProcessId>),
    /// The process is up and in a state of this name, one of
    /// [`ProtocolInfo::states`](coordinator_protocols::protocol::ProtocolInfo::states).
    State(ProcessId, Cow<'static, str>),
    /// The property with this id holds at the cursor. Pending and inapplicable properties do not
    /// count as holding.
    Holds(&'static str),
    /// The property with this id, or some property if none is named, is violated.
    Violated(Option<&'static str>),
    /// A comparison of two numbers.
    Compare(Number, Comparison, Number),
}

/// A condition on a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Predicate {
    /// The process is running, in doubt, and unable to decide without a repair.
    Blocked,
    /// The process is running and in doubt.
    InDoubt,
    /// The process is running.
    Up,
    /// The process has crashed and has not restarted.
    Down,
    /// The process is running and holds the transaction's locks.
    Locks,
    /// The process is running and knows the outcome.
    Knows,
}

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Comparison {
    /// Equal to (`=`).
    Equal,
    /// Not equal to (`!=`).
    NotEqual,
    /// Less than (`<`).
    Less,
    /// Less than or equal to (`<=`).
    AtMost,
    /// Greater than (`>`).
    More,
    /// Greater than or equal to (`>=`).
    AtLeast,
}

/// An integer expression, evaluated in 64 bits. Overflow makes a comparison false.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Number {
    /// An integer literal.
    Literal(u32),
    /// The number of participants.
    Participants,
    /// The value of a counter at the cursor, for one process or in total.
    Counted(Counter, Option<ProcessId>),
    /// A sum.
    Add(Box<Self>, Box<Self>),
    /// A difference.
    Subtract(Box<Self>, Box<Self>),
    /// A product.
    Multiply(Box<Self>, Box<Self>),
}

/// A measured quantity; see [`Counts`](crate::analysis::costs::Counts).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Counter {
    /// The number of messages between machines, excluding retransmissions and duplicates.
    Messages,
    /// The number of messages delivered.
    Delivered,
    /// The number of message delays until the outcome is known.
    Delays,
    /// The number of forced writes.
    ForcedWrites,
    /// The number of lazy writes.
    LazyWrites,
    /// The number of messages lost.
    Lost,
    /// The number of messages sent again.
    Repeated,
    /// The time spent blocked, in ticks.
    BlockedTicks,
    /// The time spent in doubt, in ticks.
    DoubtTicks,
    /// The time spent holding locks, in ticks.
    LockTicks,
    /// Steps up to the cursor. Not available per process.
    Steps,
    /// Ticks up to the cursor. Not available per process.
    Ticks,
    /// Faults that took effect up to the cursor, excluding repairs and reorderings. Not available
    /// per process.
    Faults,
}

impl Predicate {
    const ALL: [Self; 6] =
        [Self::Blocked, Self::InDoubt, Self::Up, Self::Down, Self::Locks, Self::Knows];

    const fn word(self) -> &'static str {
        match self {
            Self::Blocked => "blocked",
            Self::InDoubt => "in_doubt",
            Self::Up => "up",
            Self::Down => "down",
            Self::Locks => "locks",
            Self::Knows => "knows",
        }
    }
}

impl Comparison {
    /// All operators, longest first, because the scanner takes the first match.
    const ALL: [Self; 6] =
        [Self::NotEqual, Self::AtMost, Self::AtLeast, Self::Equal, Self::Less, Self::More];

    const fn sign(self) -> &'static str {
        match self {
            Self::Equal => "=",
            Self::NotEqual => "!=",
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::More => ">",
            Self::AtLeast => ">=",
        }
    }
}

impl Counter {
    const ALL: [Self; 13] = [
        Self::Messages,
        Self::Delivered,
        Self::Delays,
        Self::ForcedWrites,
        Self::LazyWrites,
        Self::Lost,
        Self::Repeated,
        Self::BlockedTicks,
        Self::DoubtTicks,
        Self::LockTicks,
        Self::Steps,
        Self::Ticks,
        Self::Faults,
    ];

    const fn word(self) -> &'static str {
        match self {
            Self::Messages => "messages",
            Self::Delivered => "delivered",
            Self::Delays => "delays",
            Self::ForcedWrites => "forced_writes",
            Self::LazyWrites => "lazy_writes",
            Self::Lost => "lost",
            Self::Repeated => "repeated",
            Self::BlockedTicks => "blocked_ticks",
            Self::DoubtTicks => "doubt_ticks",
            Self::LockTicks => "lock_ticks",
            Self::Steps => "steps",
            Self::Ticks => "ticks",
            Self::Faults => "faults",
        }
    }

    /// Returns whether the counter is available per process.
    const fn is_per_process(self) -> bool {
        !matches!(self, Self::Steps | Self::Ticks | Self::Faults)
    }
}
