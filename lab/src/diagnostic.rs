//! What is wrong with a text, and where.

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use crate::{nearest::nearest, syntax::Name, vocabulary::ELSEWHERE};

/// How many known words a message lists where none is near.
const MAX_LISTED: usize = 12;

/// A place in a text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Position {
    /// Counted from 1.
    pub line: u32,
    /// In characters, counted from 1.
    pub column: u32,
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.line, self.column)
    }
}

/// A piece of a text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Span {
    /// Where it begins.
    pub at: Position,
    /// Where it begins, in bytes.
    pub start: u32,
    /// Where it ends, in bytes.
    pub end: u32,
}

/// Whether a text can be run in spite of a [`Diagnostic`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Severity {
    /// It cannot.
    Error,
    /// It can, and one may want to see what goes wrong.
    Warning,
}

/// One thing that is wrong with a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Whether the text can be run nevertheless.
    pub severity: Severity,
    /// Where.
    pub span: Span,
    /// What, in a sentence or two.
    pub message: String,
    /// A change of the text that would mend it, if there is an obvious one.
    pub fix: Option<Fix>,
    /// The page of the glossary that explains it: a file name in `docs/concepts`.
    pub concept: Option<&'static str>,
}

impl Diagnostic {
    pub(crate) fn error(span: Span, message: impl Into<String>) -> Self {
        let message = message.into();
        Self { severity: Severity::Error, span, message, fix: None, concept: None }
    }

    /// `concept` is the page that explains why.
    pub(crate) fn warning(span: Span, message: impl Into<String>, concept: &'static str) -> Self {
        let error = Self::error(span, message);
        Self { severity: Severity::Warning, concept: Some(concept), ..error }
    }

    /// What should stand there instead.
    pub(crate) fn instead(self, text: impl Into<String>) -> Self {
        let fix = Some(Fix { span: self.span, text: text.into() });
        Self { fix, ..self }
    }

    /// A word that is none of those that may stand there.
    pub(crate) fn unknown<'a>(
        what: &str,
        word: Name<'_>,
        known: impl IntoIterator<Item = &'a str, IntoIter: Clone>,
    ) -> Self {
        let known = known.into_iter();
        let message = format!("Unknown {what} `{}`.", word.text);
        let same = |known: &&str| {
            known.eq_ignore_ascii_case(word.text) || ELSEWHERE.contains(&(word.text, known))
        };
        if let Some(near) = known.clone().find(same).or_else(|| nearest(word.text, known.clone())) {
            return Self::error(word.span, format!("{message} Did you mean `{near}`?"))
                .instead(near);
        }
        let known: Vec<String> = known.take(MAX_LISTED).map(|word| format!("`{word}`")).collect();
        if known.is_empty() {
            Self::error(word.span, message)
        } else {
            Self::error(word.span, format!("{message} Expected one of: {}.", known.join(", ")))
        }
    }
}

/// A change of a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// What is replaced; may be empty.
    pub span: Span,
    /// By what.
    pub text: String,
}

/// `12:7: There is no message YSE. Did you mean YES?`
impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.span.at, self.message)
    }
}
