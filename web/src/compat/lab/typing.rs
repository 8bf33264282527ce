//! Automatic indentation for Tab, Enter and closing braces.

use core::ops::Range;

/// One level of indentation.
const INDENT: &str = "  ";

/// A text edit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The byte range to replace.
    pub range: Range<usize>,
    /// The replacement text.
    pub text: String,
}

/// Returns the edit for a key and selection, or `None` to use the browser's default behaviour.
pub fn of_key(key: &str, shift: bool, text: &str, selected: Range<usize>) -> Option<Change> {
    let before = &text[..selected.start];
    let line = before.rfind('\n').map_or(0, |end| end + 1);
    let stands_in = &before[line..];
    let blanks = stands_in.len() - stands_in.trim_start_matches(' ').len();

    match key {
        "Tab" if shift || text[selected.clone()].contains('\n') => {
            Some(moved(text, line..selected.end, shift))
        }
        "Tab" => Some(Change { range: selected, text: INDENT.into() }),
        "Enter" => {
            let more = if stands_in.trim_end().ends_with('{') { INDENT } else { "" };
            Some(Change { range: selected, text: format!("\n{}{more}", &stands_in[..blanks]) })
        }
        // At the start of a line, the brace closes a block, so it is outdented by one level.
        "}" if blanks == stands_in.len() && blanks >= INDENT.len() => {
            Some(Change { range: selected.start - INDENT.len()..selected.end, text: "}".into() })
        }
        _ => None,
    }
}

/// Indents or outdents whole lines.
fn moved(text: &str, lines: Range<usize>, out: bool) -> Change {
    let line = |line: &str| match (out, line) {
        (true, line) => {
            let blanks = line.len() - line.trim_start_matches(' ').len();
            line[blanks.min(INDENT.len())..].to_owned()
        }
        (false, "") => String::new(),
        (false, line) => format!("{INDENT}{line}"),
    };
    let moved: Vec<String> = text[lines.clone()].split('\n').map(line).collect();
    Change { range: lines, text: moved.join("\n") }
}

/// Converts a UTF-16 offset to a byte offset.
pub fn in_bytes(text: &str, units: usize) -> usize {
    let mut passed = 0;
    let place = text.char_indices().find(|(_, character)| {
        let is_here = passed >= units;
        passed += character.len_utf16();
        is_here
    });
    place.map_or(text.len(), |(place, _)| place)
}

/// Converts a byte offset to the UTF-16 offset of the character that contains it.
pub fn in_units(text: &str, bytes: usize) -> usize {
    text.char_indices()
        .take_while(|(place, character)| place + character.len_utf8() <= bytes)
        .map(|(_, character)| character.len_utf16())
        .sum()
}

#[cfg(not(playground))]
#[cfg(test)]
mod tests {
    use super::*;

    /// The text after a key, where `|` stands for the cursor or for both ends of what is selected.
    fn typed(key: &str, text: &str) -> Option<String> {
        let (key, shift) = key.strip_prefix("Shift ").map_or((key, false), |key| (key, true));
        let start = text.find('|')?;
        let end = text.rfind('|')?;
        let plain = text.replace('|', "");
        let end = if end == start { start } else { end - 1 };
        let Change { range, text } = of_key(key, shift, &plain, start..end)?;
        let mut changed = plain;
        changed.replace_range(range, &text);
        Some(changed)
    }

    #[test]
    fn enter_keeps_the_indentation_and_opens_a_block() {
        assert_eq!(typed("Enter", "  a|b").as_deref(), Some("  a\n  b"));
        assert_eq!(typed("Enter", "  on start { |").as_deref(), Some("  on start { \n    "));
        assert_eq!(typed("Enter", "a\n|").as_deref(), Some("a\n\n"));
    }

    #[test]
    fn tab_moves_what_stands_behind_it_or_whole_lines() {
        assert_eq!(typed("Tab", "|a").as_deref(), Some("  a"));
        assert_eq!(typed("Tab", "a\n b|b\n\nc|c").as_deref(), Some("a\n   bb\n\n  cc"));
        assert_eq!(typed("Shift Tab", "    a|").as_deref(), Some("  a"));
        assert_eq!(typed("Shift Tab", " a|").as_deref(), Some("a"));
    }

    #[test]
    fn a_brace_ends_its_block() {
        assert_eq!(typed("}", "{\n    |").as_deref(), Some("{\n  }"));
        assert_eq!(typed("}", "{ a |"), None, "the browser writes it");
        assert_eq!(typed("x", "|"), None);
    }

    #[test]
    fn places_survive_letters_of_every_length() {
        let text = "aü€𝄞b";
        for (bytes, units) in [(0, 0), (1, 1), (3, 2), (6, 3), (10, 5), (11, 6)] {
            assert_eq!((in_bytes(text, units), in_units(text, bytes)), (bytes, units));
        }
        assert_eq!(in_bytes(text, 4), 10, "within a pair of units");
        assert_eq!(in_bytes(text, 99), text.len());
    }
}
