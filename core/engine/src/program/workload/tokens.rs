//! Splits one line of a script into words, numbers and operators.

use coordinator_protocols::protocol::quoted;

use super::{Comparison, Workload, advice, error::Problem, text::MINUS};

/// The spellings of comparisons. Each precedes its own prefixes.
const COMPARISONS: [(&str, Comparison); 11] = [
    ("<=", Comparison::AtMost),
    (">=", Comparison::AtLeast),
    ("!=", Comparison::NotEqual),
    ("<>", Comparison::NotEqual),
    ("==", Comparison::Equal),
    ("≤", Comparison::AtMost),
    ("≥", Comparison::AtLeast),
    ("≠", Comparison::NotEqual),
    ("<", Comparison::Less),
    (">", Comparison::Greater),
    ("=", Comparison::Equal),
];

/// The words that formulas and message names put next to a key.
const RESERVED: [&str; 3] = ["if", "for", "by"];

/// The unread remainder of a line.
#[derive(Clone, Copy)]
pub(super) struct Tokens<'a>(pub(super) &'a str);

impl<'a> Tokens<'a> {
    /// Returns the next token, which is empty at the end of the line.
    ///
    /// A word includes letters of any alphabet, and a number includes separators, so that an error
    /// can quote all of it.
    pub(super) fn peek(self) -> &'a str {
        let rest = self.0.trim_start();
        let is_digit = |it: &str| it.starts_with(|it: char| it.is_ascii_digit());
        let in_word = |&(at, it): &(usize, char)| {
            it.is_alphanumeric()
                || it == '_'
                || (matches!(it, '.' | ',') && is_digit(rest) && is_digit(&rest[at + 1..]))
        };

        let last = rest.char_indices().take_while(in_word).last();
        last.or_else(|| rest.char_indices().next())
            .map_or("", |(at, it)| &rest[..at + it.len_utf8()])
    }

    pub(super) fn take(&mut self) -> &'a str {
        let token = self.peek();
        self.0 = &self.0.trim_start()[token.len()..];
        token
    }

    /// Skips the next token if it is `token`, ignoring case.
    pub(super) fn skip(&mut self, token: &str) -> bool {
        let is_next = self.peek().eq_ignore_ascii_case(token);
        if is_next {
            self.take();
        }
        is_next
    }

    /// Skips `token`, or fails with a description of everything that is `expected` here.
    pub(super) fn require(&mut self, token: &str, expected: &'static str) -> Result<(), Problem> {
        if self.skip(token) { Ok(()) } else { Err(self.unexpected(expected)) }
    }

    /// Skips the commas between the items of a list, and returns whether another item follows.
    pub(super) fn has_item(&mut self) -> bool {
        while self.skip(",") {}
        !self.peek().is_empty()
    }

    pub(super) fn unexpected(self, expected: &'static str) -> Problem {
        match self.peek() {
            "" => Problem::Missing(expected),
            found => Problem::Unexpected {
                expected,
                found: quoted(found),
                advice: advice::for_token(self),
            },
        }
    }

    pub(super) fn skip_minus(&mut self) -> bool {
        self.skip("-") || self.skip(MINUS.encode_utf8(&mut [0; 4]))
    }

    pub(super) fn name(&mut self, expected: &'static str) -> Result<&'a str, Problem> {
        let name = self.peek();
        if !name.starts_with(|it: char| it.is_alphanumeric() || it == '_') {
            return Err(self.unexpected(expected));
        }

        let starts_well = name.starts_with(|it: char| it.is_ascii_alphabetic());
        if !starts_well || !name.is_ascii() || name.len() > Workload::MAX_NAME {
            return Err(Problem::Name(quoted(name)));
        }
        if RESERVED.iter().any(|it| it.eq_ignore_ascii_case(name)) {
            return Err(Problem::Reserved(name.into()));
        }

        Ok(self.take())
    }

    pub(super) fn is_at_digit(self) -> bool {
        self.peek().starts_with(|it: char| it.is_ascii_digit())
    }

    /// Reads a number without a sign.
    pub(super) fn number(&mut self) -> Result<i64, Problem> {
        if !self.is_at_digit() {
            return Err(self.unexpected("a number such as `100` or `$100`"));
        }
        let digits = self.take();
        let number = digits.parse().ok().filter(|it| *it <= Workload::MAX_NUMBER);
        number.ok_or_else(|| Problem::Number(quoted(digits)))
    }

    pub(super) fn comparison(&mut self) -> Result<Comparison, Problem> {
        let rest = self.0.trim_start();
        let known = COMPARISONS.iter().find_map(|(it, same)| Some((rest.strip_prefix(it)?, *same)));
        let (rest, comparison) =
            known.ok_or_else(|| self.unexpected("a comparison such as `>=`"))?;
        self.0 = rest;
        Ok(comparison)
    }
}
