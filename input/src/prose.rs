//! Tells the prose around a fenced block from lines that may belong to the input.
//!
//! Dropping a rule or a setting could turn a failure into a pass, so a doubtful line is not prose.

use alloc::string::String;

use crate::spaces::replace_everywhere;

/// The texts that occur in code and data, but in prose only between backticks.
const CODE_MARKS: [&str; 10] = ["{", "}", "=", "\"\"\"", "'''", "/*", "\\", "```", "~~~", ": ["];
/// The number of words from which the text after a colon is a clause, and not a value.
const CLAUSE_WORDS: usize = 4;

/// Returns the index of the first line that is neither blank nor prose.
pub(crate) fn first_other_line(lines: &[&str]) -> Option<usize> {
    let mut is_in_sentence = false;
    lines.iter().position(|line| {
        let line = replace_everywhere(line);
        let line = line.trim();
        let is_other = !is_prose(line, is_in_sentence);
        is_in_sentence = !line.starts_with('#')
            && line.ends_with(|last: char| last.is_alphanumeric() || last == ',');
        is_other
    })
}

/// `is_in_sentence` tells whether the previous line has left a sentence unfinished.
fn is_prose(line: &str, is_in_sentence: bool) -> bool {
    let Some(text) = without_code_spans(line) else { return false };
    let has_call = text.split('(').rev().skip(1).any(|it| it.ends_with(char::is_alphanumeric));
    if has_call || text.ends_with(';') || CODE_MARKS.iter().any(|mark| text.contains(mark)) {
        return false;
    }

    let is_sentence = text.trim_end_matches(['*', '_', ')']).ends_with(['.', '!', '?']);
    if is_sentence || text.starts_with('#') {
        return true;
    }

    // Keywords and most keys start with a small letter, and the other keys have a short value.
    let item = text.trim_start_matches(['-', ' ']);
    let is_keyword = item.starts_with(|first: char| first.is_lowercase() || "\"'@".contains(first));
    match item.split_once(": ") {
        Some((label, _)) if label.starts_with(['*', '`']) => true,
        Some((_, value)) => !is_keyword && value.split_whitespace().count() >= CLAUSE_WORDS,
        None => !is_keyword || is_in_sentence && !item.ends_with(':'),
    }
}

/// Replaces each span between single backticks with one backtick. Returns `None` if one is open.
fn without_code_spans(line: &str) -> Option<String> {
    let is_balanced = line.matches('`').count().is_multiple_of(2) && !line.contains("```");
    let outside = line.split('`').step_by(2).flat_map(|part| ["`", part]).skip(1);
    is_balanced.then(|| outside.collect())
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    fn first_other(text: &str) -> Option<usize> {
        first_other_line(&text.lines().collect::<Vec<_>>())
    }

    #[test]
    fn the_text_of_a_chat_is_prose() {
        for text in [
            "Here is the file:\n\nLet me know!",
            "## A design\n\n**Note**: untested\n- It uses `role A { x = 1 }`\n1. Run it (twice)\n---",
            "Note: the refund is registered first",
            "This line is wrapped, and\ncontinues here\n\nthanks!",
            "\u{feff}这是文件：",
        ] {
            assert_eq!(first_other(text), None, "{text}");
        }
    }

    #[test]
    fn a_line_of_any_input_is_not_prose() {
        for line in [
            "always \"Every order ships.\":",
            "Shipping.shipped == Orders.placed",
            "design 1",
            "steps:",
            "  retries: 2",
            "TimeoutSeconds: 30",
            "Comment: |",
            "- ErrorEquals: [A, B, C, D]",
            "\"Next\": \"Ship\",",
            "Votes: yes, no",
            "at tick 5: crash C",
            "T3: r(x) w(x) r(y) w(y)",
            "\"\"\"Pays for an order.",
            "/* An example.",
            "An open ` backtick.",
        ] {
            assert_eq!(first_other(&["Add this:\n", line].concat()), Some(1), "{line}");
        }
    }
}
