//! Measures, shortens, wraps and escapes the text of a diagram.

use alloc::{string::String, vec::Vec};
use core::fmt::{self, Display, Formatter, Write as _};

/// The width to which a label is shortened.
pub(super) const MAX_LABEL: i32 = 260;

/// The widths of the ASCII characters from the space on, in tenths of a pixel.
///
/// They are those of the widest common system font, `DejaVu Sans`, at 12 px, so text fits in the
/// others too.
const WIDTHS: [u8; 95] = [
    38, 48, 55, 101, 76, 114, 94, 33, 47, 47, 60, 101, 38, 43, 38, 40, 76, 76, 76, 76, 76, 76, 76,
    76, 76, 76, 40, 40, 101, 101, 101, 64, 120, 82, 82, 84, 92, 76, 69, 93, 90, 35, 35, 79, 67,
    104, 90, 94, 72, 94, 83, 76, 73, 88, 82, 119, 82, 73, 82, 47, 40, 47, 101, 60, 60, 74, 76, 66,
    76, 74, 42, 76, 76, 33, 33, 70, 33, 117, 76, 73, 76, 76, 49, 63, 47, 76, 71, 98, 71, 71, 63,
    76, 40, 76, 101,
];

fn tenths(character: char) -> i32 {
    let known = WIDTHS.get((character as usize).wrapping_sub(32));
    known.map_or(if character < '\u{2e80}' { 120 } else { 150 }, |it| i32::from(*it))
}

/// Returns an upper bound for the width of a text at 12 px.
pub(in crate::export) fn width(text: &str) -> i32 {
    text.chars().map(tenths).fold(9, i32::saturating_add) / 10
}

/// Returns the longest prefix of a text that is at most `most` wide, but at least one character.
fn prefix(text: &str, most: i32) -> &str {
    let mut used = 0;
    let beyond = text.char_indices().find(|(at, character)| {
        used += tenths(*character);
        *at > 0 && used > most * 10
    });
    beyond.map_or(text, |(at, _)| &text[..at])
}

/// Returns a text that is at most `most` wide, with an ellipsis if it was shortened.
pub(super) fn shortened(text: &str, most: i32) -> String {
    if width(text) <= most {
        text.into()
    } else {
        [prefix(text, most - width("…")), "…"].concat()
    }
}

/// Breaks a text into lines that are at most `most` wide.
pub(in crate::export) fn wrapped(text: &str, most: i32) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for mut word in text.split_whitespace() {
        match lines.last_mut() {
            Some(line) if width(line) + width(" ") + width(word) <= most => {
                line.push(' ');
                line.push_str(word);
            }
            _ => {
                while !word.is_empty() {
                    let part = prefix(word, most);
                    lines.push(part.into());
                    word = &word[part.len()..];
                }
            }
        }
    }
    lines
}

/// Text that is escaped as XML element content.
pub(in crate::export) struct Escaped<'a>(pub(in crate::export) &'a str);

impl Display for Escaped<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.0.chars().flat_map(crate::export::printable).try_for_each(
            |character| match character {
                '&' => f.write_str("&amp;"),
                '<' => f.write_str("&lt;"),
                '>' => f.write_str("&gt;"),
                other => f.write_char(other),
            },
        )
    }
}

/// Appends formatted markup to a string, which cannot fail.
macro_rules! put {
    ($out:expr, $($format:tt)*) => {{
        let _ = core::fmt::Write::write_fmt(&mut *$out, format_args!($($format)*));
    }};
}
pub(in crate::export) use put;
