//! Replaces the invisible characters that web pages and word processors put into copied text.

use alloc::string::String;

use crate::{Kind, Language};

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The way in which a language writes its strings and comments.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Syntax {
    /// YAML, JSON and text scenarios, in which a string needs no quotes.
    Data,
    /// The languages of the Lab and of designs.
    Lab,
    Python,
    JavaScript,
}

impl Syntax {
    pub(crate) const fn of(kind: Kind) -> Self {
        match (kind, kind.language()) {
            (_, Some(Language::Python)) => Self::Python,
            (_, Some(Language::JavaScript)) => Self::JavaScript,
            (Kind::Lab | Kind::Design | Kind::Script, None) => Self::Lab,
            (_, None) => Self::Data,
        }
    }
}

/// Returns whether a character looks like a space, but is not the ASCII one.
const fn is_unusual_space(character: char) -> bool {
    matches!(character, '\u{a0}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}')
}

/// Returns whether a character is a zero-width space. The joiners U+200C and U+200D are excluded,
/// because they are part of words in several scripts.
const fn is_zero_width(character: char) -> bool {
    matches!(character, '\u{200b}' | '\u{2060}' | '\u{feff}')
}

pub(crate) const fn is_blank(character: char) -> bool {
    character.is_whitespace() || is_zero_width(character)
}

/// Returns the text with ordinary spaces throughout, including its strings. It serves only to
/// detect the kind.
pub(crate) fn replace_everywhere(text: &str) -> String {
    let visible = text.chars().filter(|character| !is_zero_width(*character));
    visible.map(|character| if is_unusual_space(character) { ' ' } else { character }).collect()
}

/// Returns the text with ordinary spaces and no zero-width ones, except in its strings and
/// comments.
pub(crate) fn replace_outside_strings(text: &str, syntax: Syntax) -> String {
    let rest = text.strip_prefix(BYTE_ORDER_MARK).unwrap_or(text);
    let mut cleaned = String::from(&text[..text.len() - rest.len()]);
    for (start, piece) in pieces(rest, syntax) {
        let after = &rest[start + piece.len()..];
        if piece.starts_with(is_unusual_space) && !keeps_space(syntax, &cleaned, after) {
            cleaned.push(' ');
        } else if !piece.starts_with(is_zero_width) {
            cleaned.push_str(piece);
        }
    }
    cleaned
}

/// Splits a text into strings, comments and single other characters, each with its byte offset.
pub(crate) fn pieces(text: &str, syntax: Syntax) -> impl Iterator<Item = (usize, &str)> {
    let mut end = 0;
    // The last visible character of the current line.
    let mut previous = None;
    core::iter::from_fn(move || {
        let (start, rest) = (end, &text[end..]);
        let first = rest.chars().next()?;
        end += literal_length(rest, syntax, previous).unwrap_or_else(|| first.len_utf8());
        let piece = &text[start..end];

        if matches!(first, '\n' | '\r') {
            previous = None;
        } else if !is_blank(first) {
            previous = piece.chars().next_back();
        }
        Some((start, piece))
    })
}

/// Returns whether an unusual space between two texts has a meaning of its own, or is already
/// valid.
fn keeps_space(syntax: Syntax, before: &str, after: &str) -> bool {
    match syntax {
        // Between two words, it is part of a string without quotes.
        Syntax::Data => {
            before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric)
        }
        Syntax::JavaScript => true,
        Syntax::Lab | Syntax::Python => false,
    }
}

/// Returns the length of the string or comment at the start of `text`, if there is one.
fn literal_length(text: &str, syntax: Syntax, previous: Option<char>) -> Option<usize> {
    let starts_value = previous.is_none_or(|previous| ":,-[{'".contains(previous));
    let starts_operand = previous.is_some_and(|previous| "(,=:[!&|?{;>".contains(previous));
    let end_of_line = || text.find(['\n', '\r']).unwrap_or(text.len());
    Some(match (syntax, text.as_bytes()) {
        (Syntax::Data | Syntax::Lab | Syntax::Python, [b'#', ..])
        | (Syntax::Lab | Syntax::JavaScript, [b'/', b'/', ..]) => end_of_line(),
        (Syntax::JavaScript, [b'/', b'*', rest @ ..]) => {
            rest.windows(2).position(|pair| pair == b"*/").map_or(text.len(), |end| end + 4)
        }
        (Syntax::Python, [b'"', b'"', b'"', ..] | [b'\'', b'\'', b'\'', ..]) => {
            quoted_length(text, &text[..3], Lines::Several)
        }
        (Syntax::JavaScript, [b'`', ..]) => quoted_length(text, "`", Lines::Several),
        (Syntax::JavaScript, [b'/', ..]) if starts_operand => quoted_length(text, "/", Lines::One),
        (Syntax::Data, [b'"' | b'\'', ..]) if !starts_value => return None,
        (_, [b'"' | b'\'', ..]) => quoted_length(text, &text[..1], Lines::One),
        _ => return None,
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lines {
    One,
    Several,
}

/// Returns the length of the string that `text` opens with `quote`, including its closing quote if
/// it has one.
pub(crate) fn quoted_length(text: &str, quote: &str, lines: Lines) -> usize {
    let mut characters = text.char_indices().skip(quote.len());
    while let Some((place, character)) = characters.next() {
        if text[place..].starts_with(quote) {
            return place + quote.len();
        }
        if lines == Lines::One && matches!(character, '\n' | '\r') {
            return place;
        }
        if character == '\\' {
            characters.next();
        }
    }
    text.len()
}
