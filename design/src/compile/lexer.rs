//! Splits any text into tokens. The parser rejects the tokens that are not part of the language.

use alloc::{string::String, vec::Vec};

use coordinator_lab::{Position, Span};

pub(super) const BYTE_ORDER_MARK: char = '\u{feff}';
pub(super) const QUOTES: [char; 8] = ['"', '\'', '`', '‘', '’', '“', '”', '„'];
const NON_BREAKING_SPACES: [char; 3] = ['\u{a0}', '\u{2007}', '\u{202f}'];

/// The words that cannot be names.
#[rustfmt::skip]
pub(super) const KEYWORDS: [&str; 30] = [
    "always", "and", "assume", "call", "design", "either", "else", "eventually", "every", "fail",
    "false", "for", "if", "in", "let", "may", "me", "not", "on", "once",
    "or", "publish", "return", "role", "saved", "to", "transaction", "true", "when", "where",
];

pub(super) const FUNCTIONS: [&str; 4] = ["count", "min", "max", "running"];

/// Includes symbols of other languages, so that an error can replace them whole.
const LONG_SYMBOLS: [&str; 16] = [
    "===", "!==", "==", "!=", "<=", ">=", "+=", "-=", "&&", "||", "++", "--", ":=", "<>", "=>",
    "/*",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Keyword,
    Name,
    Number,
    Quoted,
    /// Text whose quotes are of the wrong kind, or not closed.
    Misquoted,
    Comment,
    Symbol,
    End,
}

#[derive(Clone, Copy)]
pub(crate) struct Token<'a> {
    pub(crate) kind: Kind,
    pub(crate) text: &'a str,
    pub(crate) span: Span,
}

impl Token<'_> {
    /// Returns the text without quotes, and with ordinary spaces.
    pub(super) fn content(&self) -> String {
        self.text.trim_matches('"').replace(NON_BREAKING_SPACES, " ")
    }

    /// Returns whether two tokens are the same name or the same label.
    pub(super) fn means(&self, other: Token<'_>) -> bool {
        self.kind == other.kind && self.content() == other.content()
    }
}

/// Returns the tokens of a source. The last is [`Kind::End`], directly after the one before it.
pub(crate) fn tokens(source: &str) -> Vec<Token<'_>> {
    // Callers limit the length of the source, so every offset fits.
    let narrow = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    let mut tokens = Vec::new();
    let mut rest = source.trim_start_matches(BYTE_ORDER_MARK);
    let mut at = Position { line: 1, column: 1 };
    let mut last = Span { at, start: 0, end: 0 };

    while let Some(first) = rest.chars().next() {
        if matches!(first, '\r' | '\n') {
            rest = &rest[1 + usize::from(rest.starts_with("\r\n"))..];
            at = Position { line: at.line + 1, column: 1 };
        } else if first.is_whitespace() || matches!(first, BYTE_ORDER_MARK | '\u{200b}') {
            rest = &rest[first.len_utf8()..];
            at.column += 1;
        } else {
            let (kind, length) = measure(first, rest);
            let (text, start) = (&rest[..length], source.len() - rest.len());
            let span = Span { at, start: narrow(start), end: narrow(start + length) };
            tokens.push(Token { kind, text, span });
            rest = &rest[length..];
            at.column += narrow(text.chars().count());
            last = Span { at, start: span.end, end: span.end };
        }
    }

    tokens.push(Token { kind: Kind::End, text: "", span: last });
    tokens
}

/// Returns the kind and length of the token at the start of `text`, whose first character is
/// `first`.
fn measure(first: char, text: &str) -> (Kind, usize) {
    let until = |is_end: fn(char) -> bool| text.find(is_end).unwrap_or(text.len());
    let line = || &text[..until(|it| matches!(it, '\r' | '\n'))];

    if first == '#' || text.starts_with("//") {
        (Kind::Comment, line().len())
    } else if first.is_ascii_digit() {
        (Kind::Number, until(|it| !it.is_ascii_digit()))
    } else if first.is_ascii_alphabetic() || first == '_' {
        let length = until(|it| !it.is_ascii_alphanumeric() && it != '_');
        (if KEYWORDS.contains(&&text[..length]) { Kind::Keyword } else { Kind::Name }, length)
    } else if first == '"'
        && let Some(length) = line()[1..].find('"')
    {
        (Kind::Quoted, length + 2)
    } else if QUOTES.contains(&first) {
        // A quote with a letter after it is an apostrophe.
        let mut ends = line().match_indices(QUOTES).skip(1).map(|(at, quote)| at + quote.len());
        let end = ends.find(|&end| !text[end..].starts_with(char::is_alphabetic));
        (Kind::Misquoted, end.unwrap_or_else(|| line().len()))
    } else {
        let long = LONG_SYMBOLS.iter().find(|symbol| text.starts_with(**symbol));
        (Kind::Symbol, long.map_or_else(|| first.len_utf8(), |symbol| symbol.len()))
    }
}
