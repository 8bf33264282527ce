//! Scripts with values: named keys, computed writes, locking reads and an order of statements.
//!
//! ```text
//! balance = $100
//! T1: r(balance) w(balance = balance + 10)
//! T2: r(balance for update) w(balance = balance - 50 if balance >= 50)
//! order: T1 T2 T1 T1 T2 T2
//! ```
//!
//! Protocols see only the [`Script`] of a workload, and record who wrote each version. Values are
//! computed afterwards from the trace, so they add no states to a search.

mod advice;
mod conditional;
mod derived;
mod error;
mod formula;
mod parse;
mod ranges;
mod retry;
#[cfg(test)]
mod tests;
mod text;
mod tokens;

use alloc::{string::String, vec::Vec};

use coordinator_protocols::protocol::{Operation, Script, ScriptError, Setup};

use crate::program::SetupExt;
pub use conditional::ConditionalWrite;
use error::Problem;
pub use error::WorkloadError;
pub use formula::{Comparison, Condition, Formula, Operand, Sum, Term};

/// The keys, transactions and order of statements of a store's run.
///
/// Transactions and statements are counted from 0. `Display` writes the text that [`Self::parse`]
/// reads, on one line, or with `{:#}` on several.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Workload {
    /// Sorted by index.
    keys: Vec<Key>,
    transactions: Vec<Vec<Statement>>,
    order: Vec<u8>,
    /// For each transaction that is a retry, the earlier one whose statements it has.
    originals: [Option<usize>; Self::MAX_TRANSACTIONS],
    /// The transactions that have no label although an earlier one has. They are printed without
    /// one, so that links and files keep their warning.
    pub(crate) unlabelled: Vec<usize>,
}

/// A key and its initial value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Key {
    index: u8,
    name: String,
    initial: i64,
    is_money: bool,
    is_declared: bool,
}

/// One statement of a transaction. Keys are given by [index](Key::index).
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Statement {
    /// Reads a key.
    Read(u8),
    /// Reads a key and locks it as a write would.
    ReadForUpdate(u8),
    /// Writes the value of a formula to its [key](Formula::key).
    ///
    /// If the formula uses that key and no earlier statement of the transaction does, the write is
    /// an *atomic update*: the shard reads the key `FOR UPDATE` and writes it in one step.
    Write(Formula),
}

impl Workload {
    /// The maximum number of keys.
    pub const MAX_KEYS: usize = 8;
    /// The maximum number of transactions.
    pub const MAX_TRANSACTIONS: usize = 4;
    /// The maximum number of statements in a transaction, not counting its commit.
    pub const MAX_STATEMENTS: usize = 8;
    /// The maximum number of terms in a sum.
    pub const MAX_TERMS: usize = 4;
    /// The maximum length of a key's name.
    pub const MAX_NAME: usize = 16;
    /// The maximum magnitude of a number in a script.
    pub const MAX_NUMBER: i64 = 1_000_000;

    /// Parses a script, with or without values.
    ///
    /// # Errors
    /// Returns the first problem, with its position.
    pub fn parse(text: &str) -> Result<Self, WorkloadError> {
        parse::workload(text)
    }

    /// Returns the workload of a run, or `None` if the protocol has no script. A script without
    /// values gets default ones.
    pub fn of(setup: &Setup) -> Option<Self> {
        setup.workload().cloned().or_else(|| derived::workload(&setup.script))
    }

    /// Returns the keys that are declared or used, sorted by index. Their indexes may have gaps.
    pub fn keys(&self) -> &[Key] {
        &self.keys
    }

    /// Returns the key with this index.
    pub fn key(&self, index: u8) -> Option<&Key> {
        self.keys.iter().find(|key| key.index == index)
    }

    /// Returns the statements of each transaction, starting with T1. Commits are not listed.
    pub fn transactions(&self) -> &[Vec<Statement>] {
        &self.transactions
    }

    /// Returns the transaction whose statement runs at each turn. A commit takes one more turn. The
    /// order may be partial.
    pub fn order(&self) -> &[u8] {
        &self.order
    }

    /// Returns a copy with another order. An empty order removes it.
    ///
    /// # Errors
    /// If the order names a transaction that does not exist, or gives one more turns than its statements and its commit.
    pub fn with_order(&self, order: &[u8]) -> Result<Self, WorkloadError> {
        let transactions = self.transactions.len();
        let mut turns = [0; Self::MAX_TRANSACTIONS];
        for transaction in order.iter().copied().map(usize::from) {
            let Some(statements) = self.transactions.get(transaction).map(Vec::len) else {
                return Err(Problem::NoSuchTransaction { transaction, transactions }.in_order());
            };
            turns[transaction] += 1;
            if turns[transaction] > statements + 1 {
                return Err(Problem::Turns { transaction, statements }.in_order());
            }
        }
        Ok(Self { order: order.into(), ..self.clone() })
    }

    /// Returns a copy in which some reads are `FOR UPDATE`. `is_chosen` receives the transaction,
    /// the position and the key of each plain read.
    #[must_use]
    pub fn with_reads_for_update(&self, is_chosen: impl Fn(usize, usize, u8) -> bool) -> Self {
        let mut copy = self.clone();
        for (transaction, statements) in copy.transactions.iter_mut().enumerate() {
            for (place, statement) in statements.iter_mut().enumerate() {
                if let Statement::Read(key) = *statement
                    && is_chosen(transaction, place, key)
                {
                    *statement = Statement::ReadForUpdate(key);
                }
            }
        }
        copy
    }

    /// Returns the first two keys whose total a condition tests, as in
    /// `if checking + savings >= 150`.
    pub fn checked_total(&self) -> Option<[u8; 2]> {
        let added_key = |term: &Term| match term.operand {
            Operand::Key(key) if !term.is_negative => self.key(key),
            _ => None,
        };
        let pair = |sum: &Sum| {
            let [first, second] = sum.terms() else { return None };
            let (first, second) = added_key(first).zip(added_key(second))?;
            (first != second && first.is_money == second.is_money)
                .then_some([first.index, second.index])
        };

        let formulas = self.transactions.iter().flatten().filter_map(Statement::formula);
        let conditions = formulas.filter_map(Formula::condition);
        conditions.flat_map(|condition| [&condition.left, &condition.right]).find_map(pair)
    }

    /// Returns the operations without their values, as protocols see them.
    pub fn script(&self) -> Script {
        let operations = |statements: &Vec<Statement>| {
            let all = statements.iter().enumerate();
            all.map(|(place, statement)| statement.operation(&statements[..place])).collect()
        };
        Script { transactions: self.transactions.iter().map(operations).collect() }
    }

    /// Describes each transaction that has no label although an earlier one has.
    pub(crate) fn missing_labels(&self) -> impl Iterator<Item = ScriptError> {
        self.unlabelled.iter().map(|index| ScriptError::Unlabelled {
            transaction: index + 1,
            first: self.statement_text(&self.transactions[*index][0]),
        })
    }

    /// Returns whether [`Self::script`] alone determines the workload, apart from its labels.
    pub(crate) fn is_plain(&self) -> bool {
        let unlabelled = self.unlabelled.clone();
        derived::workload(&self.script()).is_some_and(|plain| Self { unlabelled, ..plain } == *self)
    }
}

impl Key {
    /// Returns the number by which operations and notes refer to the key. With N shards, key k is
    /// on shard k mod N.
    pub const fn index(&self) -> u8 {
        self.index
    }

    /// Returns the name: a lower-case ASCII letter, followed by such letters, digits and
    /// underscores.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the value before any transaction writes the key.
    pub const fn initial(&self) -> i64 {
        self.initial
    }

    /// Returns whether the script gives the initial value.
    pub(crate) const fn is_declared(&self) -> bool {
        self.is_declared
    }

    /// Returns whether values are amounts of dollars.
    pub const fn is_money(&self) -> bool {
        self.is_money
    }

    /// Formats a value of this key, such as `$110`, `−$100` or `3`.
    pub fn format(&self, value: i64) -> String {
        text::amount(value, self.is_money, text::MINUS)
    }
}

impl Statement {
    /// Returns the index of the key that is read or written.
    pub const fn key(&self) -> u8 {
        match self {
            Self::Read(key) | Self::ReadForUpdate(key) => *key,
            Self::Write(formula) => formula.key(),
        }
    }

    /// Returns the formula of a write, or `None` for a read.
    pub const fn formula(&self) -> Option<&Formula> {
        if let Self::Write(formula) = self { Some(formula) } else { None }
    }

    /// Returns whether the statement is an atomic update when it follows the statements `earlier`.
    pub(crate) fn is_update(&self, earlier: &[Self]) -> bool {
        let key = self.key();
        self.formula().is_some_and(|formula| formula.mentions(key))
            && earlier.iter().all(|statement| statement.key() != key)
    }

    fn operation(&self, earlier: &[Self]) -> Operation {
        let verb = match self {
            Self::Read(_) => Operation::READ,
            Self::ReadForUpdate(_) => Operation::READ_FOR_UPDATE,
            Self::Write(_) if self.is_update(earlier) => Operation::UPDATE,
            Self::Write(_) => Operation::WRITE,
        };
        Operation { verb, object: self.key() }
    }
}
