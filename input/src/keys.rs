//! Finds the top-level keys of JSON or YAML, even if it has a syntax error.

use alloc::vec::Vec;

use crate::spaces::{Lines, quoted_length};

/// Returns the keys without their quotes.
pub(crate) fn top_level(text: &str) -> Vec<&str> {
    let is_content = |line: &&str| {
        let line = line.trim();
        !line.is_empty() && !line.starts_with(['#', '%']) && !line.starts_with("---")
    };
    let lines = text.lines().filter(is_content);
    let Some(first) = lines.clone().next() else { return Vec::new() };
    if first.trim_start().starts_with('{') {
        return in_braces(text.split_once('{').map_or("", |(_, inside)| inside));
    }

    let indentation = &first[..first.len() - first.trim_start().len()];
    let outermost = lines.filter_map(|line| line.strip_prefix(indentation));
    let outermost = outermost.filter(|line| !line.starts_with(char::is_whitespace));
    outermost.filter_map(|line| Some(unquoted(line.split_once(':')?.0))).collect()
}

/// Returns the keys of an object, given the text after its opening brace.
fn in_braces(text: &str) -> Vec<&str> {
    let mut keys = Vec::new();
    let mut depth = 0_usize;
    let mut start = 0;
    let mut place = 0;
    while let Some(character) = text[place..].chars().next() {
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
