//! Turns the bytes of a file into text, and an edited text back into the contents of that file.

use coordinator_input::{EncodingError, unix_line_ends};
use encoding_rs::UTF_8;
use similar::{Algorithm, ChangeTag, DiffableStr, TextDiff};

const BYTE_ORDER_MARK: &str = "\u{feff}";

/// The contents of a file.
pub(crate) struct Decoded {
    pub(crate) bytes: Vec<u8>,
    /// The text with the file's own line ends, and without its byte order mark.
    pub(crate) text: String,
    pub(crate) is_utf16: bool,
}

impl Decoded {
    /// Decodes UTF-8, or UTF-16 with a byte order mark, as a browser does. Invalid bytes become
    /// U+FFFD.
    pub(crate) fn lossy(bytes: Vec<u8>) -> Self {
        let (text, encoding, _) = UTF_8.decode(&bytes);
        Self { text: text.into_owned(), is_utf16: encoding != UTF_8, bytes }
    }

    /// Like [`Self::lossy`], but refuses a file in any other encoding.
    pub(crate) fn new(bytes: Vec<u8>) -> Result<Self, EncodingError> {
        let decoded = Self::lossy(bytes);
        EncodingError::of(&decoded.text).map_or(Ok(decoded), Err)
    }

    /// Puts the file's UTF-8 byte order mark, if it has one, before a text.
    pub(crate) fn with_mark(&self, text: &str) -> String {
        let has_mark = self.bytes.starts_with(BYTE_ORDER_MARK.as_bytes());
        [if has_mark { BYTE_ORDER_MARK } else { "" }, text].concat()
    }

    /// Gives the file's line ends to an edited text, whose lines end in LF. A new or changed line
    /// ends as the original line before or in its place does.
    pub(crate) fn with_line_ends(&self, edited: &str) -> String {
        let ends: Vec<&str> = self.text.tokenize_lines().into_iter().filter_map(line_end).collect();
        let original = unix_line_ends(&self.text);

        // The diff must be minimal, so that every unchanged line keeps its own line end.
        let diff =
            TextDiff::configure().algorithm(Algorithm::RawMyers).diff_lines(&*original, edited);

        let mut end = ends.first().unwrap_or(&"\n");
        let mut result = String::new();
        for change in diff.iter_all_changes() {
            end = change.old_index().and_then(|index| ends.get(index)).unwrap_or(end);
            if change.tag() != ChangeTag::Delete {
                result += &change.value().replace('\n', end);
            }
        }
        result
    }
}

fn line_end(line: &str) -> Option<&str> {
    line.find(['\r', '\n']).map(|start| &line[start..])
}

/// Returns the text that shows which input a file resembles, whatever its encoding. It is never
/// given to a check.
pub(crate) fn preview(bytes: Vec<u8>) -> String {
    // UTF-16 without a byte order mark has a NUL beside each letter. Such an input must get its
    // error, rather than be skipped as an unrelated file.
    unix_line_ends(&Decoded::lossy(bytes).text.replace('\0', "")).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_line_keeps_its_end_and_a_new_line_copies_the_one_before() {
        for (original, edited, expected) in [
            ("a: 1\r\nb: 2\nc: 3\n", "a: 1\nb: 2\nx: 0\nc: 4\n", "a: 1\r\nb: 2\nx: 0\nc: 4\n"),
            ("a\rb\r\nc\n", "z\na\nB\nc\n", "z\ra\rB\r\nc\n"),
            ("a\r\nb", "a\nb\nc", "a\r\nb\r\nc"),
            ("a", "a\n", "a\n"),
        ] {
            assert_eq!(Decoded::lossy(original.into()).with_line_ends(edited), expected);
        }
    }

    #[test]
    fn a_frequent_line_keeps_its_end_among_many_changed_lines() {
        let text = |word: &str, brace: &str| -> String {
            let line = |at| if at % 10 == 5 { brace.into() } else { format!("{word} {at}\n") };
            (0..1000).map(line).collect()
        };

        let file = Decoded::lossy(text("old", "}\r\n").into());
        assert_eq!(file.with_line_ends(&text("new", "}\n")), text("new", "}\r\n"));
    }
}
