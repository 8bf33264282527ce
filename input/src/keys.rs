//! Finds the top-level keys of JSON or YAML, even if it has a syntax error.

use alloc::vec::Vec;

use crate::spaces::{Lines, quoted_length};

/// Returns the keys without their quotes.
pub(crate) fn top_level(text: &str) -> Vec<&str> {
    if let Some(inside) = after_opening_brace(text) {
        return in_braces(inside);
    }

    let is_content = |line: &&str| {
        let line = line.trim();
        !line.is_empty() && !line.starts_with(['#', '%']) && !line.starts_with("---")
    };
    let lines = text.lines().filter(is_content);
    let Some(first) = lines.clone().next() else { return Vec::new() };

    let indentation = &first[..first.len() - first.trim_start().len()];
    let outermost = lines.filter_map(|line| line.strip_prefix(indentation));
    let outermost = outermost.filter(|line| !line.starts_with(char::is_whitespace));
    outermost.filter_map(|line| Some(unquoted(line.split_once(':')?.0))).collect()
}

/// Returns the rest of a text that starts with `{`, perhaps after comments or YAML's `---`.
pub(crate) fn after_opening_brace(text: &str) -> Option<&str> {
    let mut rest = text.trim_start();
    while let Some(length) = comment_length(rest).or_else(|| rest.starts_with("---").then_some(3)) {
        rest = rest[length..].trim_start();
    }
    rest.strip_prefix('{')
}

/// Returns the length of the comment that a text starts with. Seata's JSON may have those of Java.
fn comment_length(text: &str) -> Option<usize> {
    if let Some(inside) = text.strip_prefix("/*") {
        return Some(inside.find("*/").map_or(text.len(), |end| end + 4));
    }
    let is_comment = text.starts_with('#') || text.starts_with("//");
    is_comment.then(|| text.find(['\n', '\r']).unwrap_or(text.len()))
}

/// Returns the keys of an object, given the text after its opening brace.
fn in_braces(text: &str) -> Vec<&str> {
    let mut keys = Vec::new();
    let mut depth = 0_usize;
    let mut start = 0;
    let mut place = 0;
    while let Some(character) = text[place..].chars().next() {
        // Anywhere else, these characters may be part of an address without quotes.
        let is_separate = !text[..place].ends_with(|it: char| it.is_alphanumeric() || it == ':');
        if is_separate && let Some(length) = comment_length(&text[place..]) {
            let is_before_key = text[start..place].trim_end().is_empty();
            place += length;
            start = if is_before_key { place } else { start };
            continue;
        }

        let length = match character {
            '"' => quoted_length(&text[place..], "\"", Lines::One),
            _ => character.len_utf8(),
        };
        match character {
            '{' | '[' => depth += 1,
            '}' | ']' => depth = depth.saturating_sub(1),
            ':' if depth == 0 => keys.push(unquoted(&text[start..place])),
            _ => {}
        }
        place += length;
        if matches!(character, ',' | ':' | '\n') {
            start = place;
        }
    }
    keys
}

fn unquoted(key: &str) -> &str {
    key.trim().trim_matches(['"', '\''])
}
