//! Finds text that an editor may show on a line of its own, although no reader ends a line there.

use core::fmt::{self, Display, Formatter};

use crate::{
    Kind,
    spaces::{Syntax, is_blank, pieces},
    unix_line_ends,
};

/// The line ends of Unicode other than LF and CR: VT, FF, NEL, LS and PS.
pub const SEPARATORS: [char; 5] = ['\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}'];

/// One of the [`SEPARATORS`], outside quotes and with text on both sides of it.
///
/// Editors and parsers disagree on whether it ends a line, and with it a comment, so readers refuse
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeparatorError {
    character: char,
    /// The byte offset of its start.
    pub start: u32,
    /// The byte offset of its end.
    pub end: u32,
    /// Its line, counted from 1.
    pub line: u32,
    /// Its column in characters, counted from 1.
    pub column: u32,
}

impl SeparatorError {
    /// Returns the first error of a text, whose kind decides how it writes strings and comments.
    pub fn of(text: &str, kind: Kind) -> Option<Self> {
        if !text.contains(SEPARATORS) {
            return None;
        }

        let mut has_text = false;
        let mut separator = None;
        for (start, piece) in pieces(text, Syntax::of(kind)) {
            let is_quoted = piece.starts_with(['"', '\'']);
            for (at, character) in piece.char_indices() {
                if matches!(character, '\n' | '\r') {
                    (has_text, separator) = (false, None);
                } else if !is_blank(character) {
                    if let Some((offset, character)) = separator {
                        return Some(Self::after(&text[..offset], character));
                    }
                    has_text = true;
                } else if has_text && !is_quoted && SEPARATORS.contains(&character) {
                    separator = separator.or(Some((start + at, character)));
                }
            }
        }
        None
    }

    fn after(before: &str, character: char) -> Self {
        // The size limits of files keep every number far below the fallback.
        let narrow = |number: usize| number.try_into().unwrap_or(u32::MAX);
        let column = before.chars().rev().take_while(|it| !matches!(it, '\n' | '\r')).count() + 1;
        Self {
            character,
            start: narrow(before.len()),
            end: narrow(before.len() + character.len_utf8()),
            line: narrow(unix_line_ends(before).split('\n').count()),
            column: narrow(column),
        }
    }
}

/// Writes the message without the place, which each caller adds in its own way.
impl Display for SeparatorError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "U+{:04X} ends a line in some editors, but not here: replace it with an ordinary line break or a space",
            u32::from(self.character)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_separator_is_an_error_only_between_texts_and_outside_quotes() {
        for (kind, text, place) in [
            (Kind::Scenario, "a: 1\r\n# é¶b: 2", Some((2, 4))),
            (Kind::Scenario, "title: it's¶ ¶b: 2", Some((1, 12))),
            (Kind::Scenario, "title: \"A\"¶\"b\"", Some((1, 11))),
            (Kind::Scenario, "a: 1¶ \n¶\n ¶b: 2¶", None),
            (Kind::Design, "// a, \"b¶c\"", Some((1, 9))),
            (Kind::Design, "always \"a¶b\": true", None),
            (Kind::SagaDefinition, "{\"a\": \"https://b#c¶d\"}", None),
            (Kind::SagaDefinition, "{ // a¶\"b\": 1\n}", Some((1, 7))),
        ] {
            for separator in ["\u{b}", "\u{c}", "\u{85}", "\u{2028}", "\u{2029}"] {
                let error = SeparatorError::of(&text.replace('¶', separator), kind);
                assert_eq!(error.map(|it| (it.line, it.column)), place, "{text}");
            }
        }
    }
}
