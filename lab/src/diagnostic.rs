//! Errors and warnings with source locations.

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use crate::{nearest::nearest, syntax::Name, vocabulary::ELSEWHERE};

/// The maximum number of alternatives to list when none is a close match.
const MAX_LISTED: usize = 12;

/// A position in the source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Position {
    /// The line number, starting at 1.
    pub line: u32,
    /// The column in characters, starting at 1.
    pub column: u32,
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.line, self.column)
    }
}

/// A range of the source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Span {
    /// The start position.
    pub at: Position,
    /// The byte offset of the start.
    pub start: u32,
    /// The byte offset of the end.
    pub end: u32,
}

/// The severity of a [`Diagnostic`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Severity {
    /// The program cannot run.
    Error,
    /// The program can run, but probably has a bug.
    Warning,
}

/// An error or warning about a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Whether this is an error or a warning.
    pub severity: Severity,
    /// The location of the problem.
    pub span: Span,
    /// A description of the problem, in one or two sentences.
    pub message: String,
    /// A suggested fix, if there is an obvious one.
    pub fix: Option<Fix>,
    /// The glossary page that explains the problem, as a file name in `learn/course/concepts`.
    pub concept: Option<&'static str>,
}

impl Diagnostic {
    pub(crate) fn error(span: Span, message: impl Into<String>) -> Self {
        let message = message.into();
        Self { severity: Severity::Error, span, message, fix: None, concept: None }
    }

    /// Creates a warning that refers to the glossary page `concept`.
    pub(crate) fn warning(span: Span, message: impl Into<String>, concept: &'static str) -> Self {
        let error = Self::error(span, message);
        Self { severity: Severity::Warning, concept: Some(concept), ..error }
    }

    /// Adds a fix that replaces the span with `text`.
    pub(crate) fn instead(self, text: impl Into<String>) -> Self {
        let fix = Some(Fix { span: self.span, text: text.into() });
        Self { fix, ..self }
    }

    /// Creates an error for an unknown word.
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

/// A suggested edit to the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    /// The range to replace, which may be empty.
    pub span: Span,
    /// The replacement text.
    pub text: String,
}

/// Formats the diagnostic as `line:column: message`.
impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.span.at, self.message)
    }
}
