//! Splits source into tokens. Lexing never fails: invalid input becomes a token that the parser
//! reports.

use alloc::vec::Vec;

use crate::{Position, Span};

/// A lexical token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Token<'a> {
    pub(crate) kind: TokenKind,
    /// The token's source text, which is empty at the end of input.
    pub(crate) text: &'a str,
    pub(crate) span: Span,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TokenKind {
    /// A name such as `VOTE-REQ`, `send` or `yes`. Keywords are contextual, so they are names too.
    Name,
    /// An integer literal, such as `12`.
    Number,
    /// `"Two-phase commit"`, with its quotes.
    Quoted,
    /// `{`, `+=`, …
    Symbol,
    /// A comment, from `//` to the end of the line.
    Comment,
    /// An invalid character, or a quoted word that is not closed on its line.
    Unknown,
    End,
}

/// The symbols, longest first.
const SYMBOLS: [&str; 26] = [
    "==", "!=", "<=", ">=", "+=", "-=", "&&", "||", "!", "{", "}", "(", ")", ",", ";", ":", "=",
    "<", ">", "+", "-", "*", "&", "|", "[", "]",
];

/// Returns all tokens, including comments and a final end-of-input token.
pub(crate) fn tokens(source: &str) -> Vec<Token<'_>> {
    let mut tokens = Vec::new();
    let mut at = Position { line: 1, column: 1 };
    let mut rest = source;
    loop {
        let blank = rest.len() - rest.trim_start().len();
        at = after(at, &rest[..blank]);
        rest = &rest[blank..];

        let (kind, length) = first(rest);
        let text = &rest[..length];
        let start = source.len() - rest.len();
        tokens.push(Token {
            kind,
            text,
            span: Span { at, start: place(start), end: place(start + length) },
        });
        if kind == TokenKind::End {
            return tokens;
        }

        at = after(at, text);
        rest = &rest[length..];
    }
}

/// Returns the kind and length of the first token in `rest`, which must not start with whitespace.
fn first(rest: &str) -> (TokenKind, usize) {
    let end_of_line = || rest.find('\n').map_or(rest, |end| &rest[..end]).trim_end().len();
    let Some(character) = rest.chars().next() else {
        return (TokenKind::End, 0);
    };

    if rest.starts_with("//") {
        return (TokenKind::Comment, end_of_line());
    }
    if character == '"' {
        return match rest[1..].find(['"', '\n']) {
            Some(end) if rest[1 + end..].starts_with('"') => (TokenKind::Quoted, end + 2),
            _ => (TokenKind::Unknown, end_of_line()),
        };
    }
    if character.is_ascii_digit() {
        return (TokenKind::Number, length_while(rest, |c, _| c.is_ascii_digit()));
    }
    if is_letter(character) {
        return (TokenKind::Name, length_while(rest, belongs_to_name));
    }
    match SYMBOLS.iter().find(|symbol| rest.starts_with(**symbol)) {
        Some(symbol) => (TokenKind::Symbol, symbol.len()),
        None => (TokenKind::Unknown, character.len_utf8()),
    }
}

/// Returns the length of the prefix accepted by `belongs`, which receives each character and the
/// text after it.
fn length_while(text: &str, belongs: impl Fn(char, &str) -> bool) -> usize {
    let mut rest = text.chars();
    while let Some(character) = rest.clone().next() {
        if !belongs(character, &rest.as_str()[character.len_utf8()..]) {
            break;
        }
        rest.next();
    }
    text.len() - rest.as_str().len()
}

/// Returns whether a character continues a name. A hyphen does only before a letter: `VOTE-REQ`,
/// but not `round-1`.
fn belongs_to_name(character: char, rest: &str) -> bool {
    is_letter(character)
        || character.is_ascii_digit()
        || (character == '-' && rest.starts_with(is_letter))
}

fn is_letter(character: char) -> bool {
    character.is_alphabetic() || character == '_'
}

/// Returns the position after `text`, which starts at `at`.
fn after(at: Position, text: &str) -> Position {
    text.chars().fold(at, |at, character| match character {
        '\n' => Position { line: at.line + 1, column: 1 },
        _ => Position { column: at.column + 1, ..at },
    })
}

/// Converts a byte offset to `u32`.
fn place(bytes: usize) -> u32 {
    // Sources longer than `MAX_LENGTH` are rejected earlier, so the offset fits.
    u32::try_from(bytes).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use alloc::{string::String, vec::Vec};

    use super::{TokenKind, tokens};

    fn cut(source: &str) -> Vec<&str> {
        tokens(source).iter().map(|token| token.text).collect()
    }

    #[test]
    fn names_hold_the_hyphens_of_papers() {
        assert_eq!(cut("VOTE-REQ"), ["VOTE-REQ", ""]);
        assert_eq!(cut("round-1 a - b yes-"), ["round", "-", "1", "a", "-", "b", "yes", "-", ""]);
    }

    #[test]
    fn every_character_is_in_a_token_or_a_blank() {
        let source = "on YES from p // all\r\n{ x += 1; \"a b\" § \"open\n}";
        let joined: String = cut(source).concat();
        let without_blanks = |text: &str| text.split_whitespace().collect::<String>();
        assert_eq!(without_blanks(&joined), without_blanks(source));
        let unknown = tokens(source).into_iter().filter(|token| token.kind == TokenKind::Unknown);
        assert_eq!(unknown.map(|token| token.text).collect::<Vec<_>>(), ["§", "\"open"]);
    }

    #[test]
    fn positions_count_characters_from_1() {
        let last = tokens("é é\n  x").into_iter().nth(2).expect("three names");
        assert_eq!((last.span.at.line, last.span.at.column, last.span.start), (2, 3, 8));
    }
}
