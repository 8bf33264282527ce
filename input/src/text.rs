//! The steps between decoding a file and reading it, which the command line and the site share.

use alloc::borrow::Cow;
use core::fmt::{self, Display, Formatter};

/// Converts each CRLF and each lone CR to LF.
pub fn unix_line_ends(text: &str) -> Cow<'_, str> {
    if text.contains('\r') {
        Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n"))
    } else {
        Cow::Borrowed(text)
    }
}

/// The sign that a file was decoded in the wrong encoding.
///
/// A decoder puts U+FFFD in place of invalid bytes, and UTF-16 without a byte order mark decodes to
/// a text with NULs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EncodingError {
    /// The line of the first such character, counted from 1.
    pub line: u32,
}

impl EncodingError {
    /// Returns the error of a decoded file, if it has one.
    pub fn of(text: &str) -> Option<Self> {
        let before = &text[..text.find(['\0', char::REPLACEMENT_CHARACTER])?];
        let line = unix_line_ends(before).split('\n').count();
        // The size limits of files keep every line number far below the fallback.
        Some(Self { line: line.try_into().unwrap_or(u32::MAX) })
    }
}

/// Writes the message without the line, which each caller places in its own way.
impl Display for EncodingError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(
            "the text has a NUL or an unreadable character: save the file as UTF-8, and replace any \u{fffd} in it",
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_line_end_becomes_one_line_feed() {
        assert_eq!(unix_line_ends("a\r\nb\rc\n\r\r\nd"), "a\nb\nc\n\n\nd");
    }

    #[test]
    fn the_first_nul_or_replacement_character_is_an_error_on_its_line() {
        for (text, line) in [
            ("", None),
            ("\u{feff}Séjour 😀\r\n", None),
            ("a\0:\0", Some(1)),
            ("a\r\nb\rc\nS\u{fffd}jour\n\0", Some(4)),
        ] {
            assert_eq!(EncodingError::of(text).map(|error| error.line), line, "{text:?}");
        }
    }
}
