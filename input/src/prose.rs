//! Tells the prose around a fenced block from lines that may belong to the input.
//!
//! Dropping a rule or a setting could turn a failure into a pass, so a doubtful line is not prose.

use alloc::{string::String, vec::Vec};

use crate::spaces::replace_everywhere;

/// The texts that occur in code and data, but in prose only between backticks.
const CODE_MARKS: [&str; 16] = [
    "{", "}", "=", "<", " >", "\":", "\"\"\"", "'''", "/*", "//", " #", "\\", "```", "~~~", ": [",
    ": |",
];
/// The labels of a remark. Any other word before a colon may be a key.
const LABELS: [&str; 4] = ["note", "tip", "warning", "important"];

/// Returns the index of the first line that is neither blank nor prose.
pub(crate) fn first_other_line(lines: &[&str]) -> Option<usize> {
    let lines: Vec<String> =
        lines.iter().map(|line| replace_everywhere(line).trim().into()).collect();

    (0..lines.len()).find(|&index| {
        let previous = index.checked_sub(1).map_or("", |before| &lines[before]);
        let next = lines.get(index + 1).map_or("", String::as_str);
        !is_prose(&lines[index], previous, next)
    })
}

fn is_prose(line: &str, previous: &str, next: &str) -> bool {
    // A heading is safe to drop: the formats that could accept such a line read it as a comment.
    if line.starts_with('#') || !line.contains(char::is_alphanumeric) && !has_code(line) {
        return true;
    }
    let Some(text) = without_code_spans(line).filter(|text| !has_code(text)) else { return false };
    if ends_sentence(&text) {
        return true;
    }

    // Keywords and most keys start with a small letter, but their readers accept capitals too.
    let item =
        text.trim_start_matches(|first: char| first.is_ascii_digit() || "-*. ".contains(first));
    let is_capitalised =
        !item.starts_with(|first: char| first.is_lowercase() || "\"'@".contains(first));
    let is_list_item = item.len() < text.len() && item.contains(' ');
    let is_wrapped = next.starts_with(char::is_lowercase);
    let continues = previous.ends_with(|last: char| last.is_alphanumeric() || last == ',');

    match item.split_once(": ") {
        Some((label, _)) => {
            label.ends_with(['*', '`']) || LABELS.iter().any(|it| label.eq_ignore_ascii_case(it))
        }
        None if item.ends_with(':') => is_capitalised || continues && item.contains(' '),
        None => is_capitalised && is_list_item || is_wrapped && (is_capitalised || continues),
    }
}

/// Returns whether a text has a call, or a mark that only code and data have.
pub(crate) fn has_code(text: &str) -> bool {
    let text = text.replace("://", "");
    let has_call = text.split('(').rev().skip(1).any(|it| it.ends_with(char::is_alphanumeric));
    has_call || text.ends_with(';') || CODE_MARKS.iter().any(|mark| text.contains(mark))
}

/// Returns whether a line ends with sentence punctuation, including that of other scripts, or with
/// an emoji.
fn ends_sentence(text: &str) -> bool {
    let is_end = |last: char| ".!?".contains(last) || !last.is_ascii() && !last.is_alphanumeric();
    text.trim_end_matches(['*', '_', ')']).ends_with(is_end)
}

/// Replaces each span between single backticks with one backtick. Returns `None` if one is open.
fn without_code_spans(line: &str) -> Option<String> {
    let is_balanced = line.matches('`').count().is_multiple_of(2) && !line.contains("```");
    let outside = line.split('`').step_by(2).flat_map(|part| ["`", part]).skip(1);
    is_balanced.then(|| outside.collect())
}

#[cfg(test)]
mod tests {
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
            "This line is wrapped, and\ncontinues here.\n\nthanks!",
            "See https://example.org/a for more.\n\nHope this helps 🙂",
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
            "always \"N stays zero\": A.n < 1 // Must hold.",
            "// One more rule\nalways \"Zero\":A.n < 1",
            "Crash C",
            "At tick 2: crash C, crash p1",
            "Votes: yes, yes, yes, no",
            "Order: T1 T2 T1 T2",
            "TimeoutSeconds: 30 # the whole saga",
            "retries: 2 # Twice.",
            "Crash C\nrecover C",
            "- ShipOrder",
        ] {
            assert!(
                first_other(&["Add this:\n", line].concat()).is_some_and(|at| at > 0),
                "{line}"
            );
        }
    }
}
