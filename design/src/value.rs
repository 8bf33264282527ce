//! The values that a design computes with.

use alloc::{sync::Arc, vec::Vec};
use core::fmt;

/// A value of the language. Numbers are ordered before words.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Value {
    /// `true` or `false`.
    Bool(bool),
    /// A whole number.
    Number(i64),
    /// A word, without its quotes.
    Word(Arc<str>),
    /// Distinct numbers and words, in ascending order.
    Set(Arc<[Self]>),
}

impl Value {
    pub(crate) fn set(mut members: Vec<Self>) -> Self {
        members.sort_unstable();
        members.dedup();
        Self::Set(members.into())
    }

    /// Estimates the work of hashing or comparing the value.
    pub(crate) fn weight(&self) -> usize {
        match self {
            Self::Bool(_) | Self::Number(_) => 1,
            Self::Word(word) => 1 + word.len() / 16,
            Self::Set(members) => 1 + members.iter().map(Self::weight).sum::<usize>(),
        }
    }
}

/// Formats the value as in a source. The alternate form, `{:#}`, omits the quotes of words that are
/// plain names.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Bool(value) => write!(f, "{value}"),
            Self::Number(number) => write!(f, "{number}"),
            Self::Word(word) if f.alternate() && is_plain(word) => f.write_str(word),
            Self::Word(word) => write!(f, "\"{word}\""),
            Self::Set(members) => {
                f.write_str("{")?;
                for (index, member) in members.iter().enumerate() {
                    f.write_str(if index == 0 { "" } else { ", " })?;
                    member.fmt(f)?;
                }
                f.write_str("}")
            }
        }
    }
}

/// Returns whether a word without quotes cannot be taken for another value.
fn is_plain(word: &str) -> bool {
    word.starts_with(char::is_alphabetic)
        && word.chars().all(|letter| letter.is_alphanumeric() || matches!(letter, '_' | '-'))
        && !matches!(word, "true" | "false")
}
