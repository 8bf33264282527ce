//! The errors of scripts with values.

use alloc::string::String;
use core::fmt;

use coordinator_protocols::protocol::ScriptError;
use thiserror::Error;

use super::Workload;

/// An error from parsing a script or changing a [`Workload`]. It is displayed as a position and a
/// sentence without a full stop.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{place}{problem}")]
pub struct WorkloadError {
    place: Place,
    problem: Problem,
}

/// The part of a script that has a problem. Transactions and operations are counted from 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Place {
    Script,
    Declaration(String),
    Operation(usize, usize),
    Order,
}

#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub(super) enum Problem {
    #[error("{0}")]
    Script(ScriptError),
    #[error("expected {expected}, found `{found}`{advice}")]
    Unexpected { expected: &'static str, found: String, advice: &'static str },
    #[error(
        "`{0}` is SQL, which a script cannot contain: write a read as `r(n)` or `r(n for update)`, and an update as \
         `w(n = n + 1)`. Give each transaction one line, without `BEGIN` or `COMMIT`"
    )]
    Sql(String),
    #[error("a script cannot contain a comment: remove it")]
    Comment,
    #[error(
        "T{0} has more than one line: put all of its operations on one, and interleave the transactions with a line \
         such as `order: T1 T2 T1`"
    )]
    Split(usize),
    #[error("expected {0} before the end of the line")]
    Missing(&'static str),
    #[error(
        "`{0}` cannot name a key: use at most {most} ASCII letters, digits and underscores, starting with a letter",
        most = Workload::MAX_NAME
    )]
    Name(String),
    #[error("`{0}` is a reserved word: give the key another name")]
    Reserved(String),
    #[error(
        "`{0}` is not a valid number: write a whole number up to {most}, without separators",
        most = Workload::MAX_NUMBER
    )]
    Number(String),
    #[error("the key is declared twice: remove one declaration")]
    Redeclared,
    #[error("`{0}` exceeds the limit of {most} keys per script", most = Workload::MAX_KEYS)]
    Keys(String),
    #[error("a sum can have at most {most} terms", most = Workload::MAX_TERMS)]
    Terms,
    #[error(
        "the transaction has not read `{0}` yet: add `r({0})` before this write, or `r({0} for update)` if it must \
         not change in between"
    )]
    Unread(String),
    #[error(
        "a write with `if` keeps the old value when the condition is false: add `r({0})` before this write, or \
         `r({0} for update)` if it must not change in between"
    )]
    NothingToKeep(String),
    #[error(
        "T{0} cannot be retried here: name an earlier transaction that is not a retry and has no other"
    )]
    NotRetriable(usize),
    #[error("a script can have only one: put all turns on one line")]
    SecondOrder,
    #[error("there is no T{}: the last transaction is T{transactions}", transaction + 1)]
    NoSuchTransaction { transaction: usize, transactions: usize },
    #[error(
        "T{} has too many turns: it can have {}, one for each operation and one for its commit",
        transaction + 1,
        statements + 1
    )]
    Turns { transaction: usize, statements: usize },
    #[error(
        "only the built-in stores take named keys, values, `for update` or an order; \
         this store's scripts have only `r(k)` and `w(k)`, where k is one of {0}"
    )]
    OwnStore(String),
}

impl Problem {
    pub(super) const fn at(self, place: Place) -> WorkloadError {
        WorkloadError { place, problem: self }
    }

    pub(super) const fn in_order(self) -> WorkloadError {
        self.at(Place::Order)
    }
}

impl WorkloadError {
    /// Creates the error for a workload that is given to a user's store with these keys.
    pub(crate) fn own_store(keys: &[&str]) -> Self {
        Problem::OwnStore(keys.join(", ")).at(Place::Script)
    }

    /// Returns the same error as a [`ScriptError`], if that type can express it.
    pub(crate) const fn as_script_error(&self) -> Option<&ScriptError> {
        if let Problem::Script(error) = &self.problem { Some(error) } else { None }
    }
}

impl From<ScriptError> for WorkloadError {
    fn from(error: ScriptError) -> Self {
        Problem::Script(error).at(Place::Script)
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Script => Ok(()),
            Self::Declaration(name) => write!(f, "the declaration of `{name}`: "),
            Self::Operation(transaction, place) => write!(f, "T{transaction}, operation {place}: "),
            Self::Order => f.write_str("`order`: "),
        }
    }
}
