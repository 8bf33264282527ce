//! The formulas of writes, and their evaluation.

use alloc::vec::Vec;

/// The value that a write stores.
///
/// A key in a formula stands for the value that the same transaction last read or wrote. The parser
/// ensures that there is one, except for the key of an [atomic update](super::Statement::Write),
/// which stands for the value in the store.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Formula {
    pub(super) key: u8,
    pub(super) sum: Sum,
    pub(super) condition: Option<Condition>,
    /// Whether the script says only `w(key)`.
    pub(super) is_derived: bool,
}

/// One or more terms, which are added or subtracted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Sum(pub(super) Vec<Term>);

/// An operand of a sum, with its sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Term {
    /// Whether the operand is subtracted.
    pub is_negative: bool,
    /// The key or number.
    pub operand: Operand,
}

/// A key or a number in a sum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Operand {
    /// The value of the key with this index.
    Key(u8),
    /// A number that is not negative.
    Number(i64),
}

/// The comparison after `if`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Condition {
    /// The left side.
    pub left: Sum,
    /// The operator.
    pub comparison: Comparison,
    /// The right side.
    pub right: Sum,
}

/// A comparison operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Comparison {
    /// `<`
    Less,
    /// `<=`
    AtMost,
    /// `=`
    Equal,
    /// `!=`
    NotEqual,
    /// `>=`
    AtLeast,
    /// `>`
    Greater,
}

impl Formula {
    /// Returns the index of the key that is written.
    pub const fn key(&self) -> u8 {
        self.key
    }

    /// Returns the sum that is stored if the condition holds, or if there is none.
    pub const fn sum(&self) -> &Sum {
        &self.sum
    }

    /// Returns the condition. If it is false, the write stores the value that the transaction last
    /// saw in the key.
    pub const fn condition(&self) -> Option<&Condition> {
        self.condition.as_ref()
    }

    /// Returns the value that the write stores. `value_of` gives the value that the transaction
    /// last saw in a key.
    pub fn evaluate(&self, value_of: &dyn Fn(u8) -> i64) -> i64 {
        if self.condition.as_ref().is_none_or(|it| it.holds(value_of)) {
            self.sum.evaluate(value_of)
        } else {
            value_of(self.key)
        }
    }

    /// Returns the keys on which the stored value can depend, sorted by index.
    pub fn inputs(&self) -> Vec<u8> {
        let tested = self.condition.iter().flat_map(|it| it.keys().chain([self.key]));
        let keys: alloc::collections::BTreeSet<u8> = self.sum.keys().chain(tested).collect();
        keys.into_iter().collect()
    }

    /// Returns whether the sum or the condition names a key.
    pub(super) fn mentions(&self, key: u8) -> bool {
        let has_key = |sum: &Sum| sum.keys().any(|named| named == key);
        let is_tested =
            |condition: &Condition| has_key(&condition.left) || has_key(&condition.right);
        has_key(&self.sum) || self.condition.as_ref().is_some_and(is_tested)
    }
}

impl Sum {
    /// Returns the terms, of which there is at least one.
    pub fn terms(&self) -> &[Term] {
        &self.0
    }

    /// Returns the keys in the sum, from left to right.
    pub fn keys(&self) -> impl Iterator<Item = u8> + '_ {
        self.0.iter().filter_map(|term| match term.operand {
            Operand::Key(key) => Some(key),
            Operand::Number(_) => None,
        })
    }

    /// Returns the total, saturating at the bounds of `i64`.
    pub fn evaluate(&self, value_of: &dyn Fn(u8) -> i64) -> i64 {
        self.0.iter().fold(0, |total: i64, term| {
            let value = match term.operand {
                Operand::Key(key) => value_of(key),
                Operand::Number(number) => number,
            };
            if term.is_negative { total.saturating_sub(value) } else { total.saturating_add(value) }
        })
    }
}

impl Condition {
    /// Returns whether the comparison is true.
    pub fn holds(&self, value_of: &dyn Fn(u8) -> i64) -> bool {
        let ordering = self.left.evaluate(value_of).cmp(&self.right.evaluate(value_of));
        match self.comparison {
            Comparison::Less => ordering.is_lt(),
            Comparison::AtMost => ordering.is_le(),
            Comparison::Equal => ordering.is_eq(),
            Comparison::NotEqual => ordering.is_ne(),
            Comparison::AtLeast => ordering.is_ge(),
            Comparison::Greater => ordering.is_gt(),
        }
    }

    /// Returns the keys on both sides, from left to right.
    pub fn keys(&self) -> impl Iterator<Item = u8> + '_ {
        self.left.keys().chain(self.right.keys())
    }
}

impl Comparison {
    /// Returns the operator as written in scripts and in SQL.
    pub const fn symbol(self) -> &'static str {
        match self {
            Self::Less => "<",
            Self::AtMost => "<=",
            Self::Equal => "=",
            Self::NotEqual => "!=",
            Self::AtLeast => ">=",
            Self::Greater => ">",
        }
    }

    /// Returns the operator as written in prose, such as `≥`.
    pub const fn sign(self) -> &'static str {
        match self {
            Self::AtMost => "≤",
            Self::NotEqual => "≠",
            Self::AtLeast => "≥",
            Self::Less | Self::Equal | Self::Greater => self.symbol(),
        }
    }
}
