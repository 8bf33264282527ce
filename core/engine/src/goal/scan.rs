//! Splits an expression into tokens with positions.

use alloc::{borrow::ToOwned, format, string::String};
use core::fmt;

use super::{Comparison, Counter};

/// An error from parsing an expression, with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// The line, from 1.
    pub line: usize,
    /// The column in characters, from 1.
    pub column: usize,
    /// The error message, without a full stop.
    pub what: String,
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.line == 1 {
            write!(f, "column {}: {}", self.column, self.what)
        } else {
            write!(f, "line {}, column {}: {}", self.line, self.column, self.what)
        }
    }
}

impl core::error::Error for ParseError {}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Token<'a> {
    Word(&'a str),
    Digits(&'a str),
    Compare(Comparison),
    Sign(char),
    Strange(char),
    End,
}

/// A text and the current position in it.
#[derive(Clone, Copy)]
pub(super) struct Scanner<'a> {
    text: &'a str,
    place: usize,
}

impl<'a> Scanner<'a> {
    pub(super) const fn new(text: &'a str) -> Self {
        Self { text, place: 0 }
    }

    /// Returns the next word without consuming it.
    pub(super) fn word(&self, expected: &str) -> Result<&'a str, ParseError> {
        match self.peek() {
            Token::Word(word) => Ok(word),
            _ => Err(self.expected(expected)),
        }
    }

    pub(super) fn take_word(&mut self, word: &str) -> bool {
        let is = matches!(self.peek(), Token::Word(next) if next.eq_ignore_ascii_case(word));
        if is {
            self.take();
        }
        is
    }

    pub(super) fn peek(&self) -> Token<'a> {
        self.token().1
    }

    pub(super) fn take(&mut self) {
        let (begin, token) = self.token();
        self.place = begin
            + match token {
                Token::Word(word) | Token::Digits(word) => word.len(),
                Token::Compare(comparison) => comparison.sign().len(),
                Token::Sign(char) | Token::Strange(char) => char.len_utf8(),
                Token::End => 0,
            };
    }

    /// Returns the next token where a number is expected. There, a hyphen after `N` or a counter is
    /// a minus sign, whereas elsewhere it is part of a name.
    pub(super) fn operand(&self) -> Token<'a> {
        let is_number = |word: &str| {
            let mut known = Counter::ALL.into_iter().map(Counter::word).chain(["N"]);
            known.any(|name| name.eq_ignore_ascii_case(word))
        };
        match self.peek() {
            Token::Word(word) => {
                Token::Word(word.split('-').next().filter(|head| is_number(head)).unwrap_or(word))
            }
            other => other,
        }
    }

    /// Consumes a word that [`Self::operand`] has returned.
    pub(super) fn take_operand(&mut self, word: &str) {
        self.place = self.token().0 + word.len();
    }

    /// Returns the offset of the next token, and the token.
    pub(super) fn token(&self) -> (usize, Token<'a>) {
        let rest = &self.text[self.place..];
        let begin = self.place + (rest.len() - rest.trim_start().len());
        let rest = &self.text[begin..];
        let Some(first) = rest.chars().next() else {
            return (begin, Token::End);
        };

        let until = |fits: fn(char) -> bool| {
            let end = rest.find(|char: char| !fits(char)).unwrap_or(rest.len());
            &rest[..end]
        };
        let token = if first.is_ascii_digit() {
            Token::Digits(until(|char| char.is_ascii_digit()))
        } else if first.is_alphabetic() || first == '_' {
            Token::Word(until(|char| char.is_alphanumeric() || matches!(char, '_' | '-')))
        } else if let Some(sign) =
            Comparison::ALL.into_iter().find(|it| rest.starts_with(it.sign()))
        {
            Token::Compare(sign)
        } else if matches!(first, '(' | ')' | ',' | '+' | '-' | '*') {
            Token::Sign(first)
        } else {
            Token::Strange(first)
        };
        (begin, token)
    }

    pub(super) fn expected(&self, expected: &str) -> ParseError {
        let found = match self.peek() {
            Token::End => "found the end of the expression".to_owned(),
            Token::Word(word) | Token::Digits(word) => format!("found `{}`", short(word)),
            Token::Compare(comparison) => format!("found `{}`", comparison.sign()),
            Token::Sign(char) | Token::Strange(char) => format!("found `{}`", char.escape_debug()),
        };
        self.error(format!("expected {expected}; {found}"))
    }

    /// Creates an error at the next token.
    pub(super) fn error(&self, what: String) -> ParseError {
        self.error_at(self.token().0, what)
    }

    pub(super) fn error_at(&self, place: usize, what: String) -> ParseError {
        let before = &self.text[..place];
        let line = before.matches('\n').count() + 1;
        let column = before.rsplit('\n').next().map_or(0, |last| last.chars().count()) + 1;
        ParseError { line, column, what }
    }
}

/// Truncates a word for use in an error message.
pub(super) fn short(word: &str) -> String {
    word.chars().take(40).collect()
}

/// A hint that lists the conditions, for input that resembles none of them.
pub(super) const CONDITIONS: &str = "; examples are `decided(commit) by p1`, `blocked(p1)`, `in_doubt(p1)`, `down(C)`, \
    `locks(p1)`, `violated`, `state(p1) = READY` and comparisons such as `faults <= 1`";

/// Returns the error for an unknown word, with the nearest known one.
pub(super) fn unknown(kind: &str, word: &str, near: Option<&str>) -> String {
    let word = short(word);
    match near {
        Some(near) => format!("unknown {kind} `{word}`. Did you mean `{near}`?"),
        None => format!("unknown {kind} `{word}`"),
    }
}
