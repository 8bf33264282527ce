//! Keeps a user's text from being read as Markdown.

use crate::error::printable;

/// Escapes text for use anywhere in a line, including its start and a cell of a table.
pub(super) fn text(text: &str) -> String {
    let text = printable(text);
    let text = text.trim_start();
    let is_word = |it: Option<char>| it.is_some_and(char::is_alphanumeric);
    let mut escaped = String::with_capacity(text.len());
    for (offset, character) in text.char_indices() {
        let (before, after) = (&text[..offset], &text[offset + character.len_utf8()..]);
        let is_list_number = || offset > 0 && before.bytes().all(|it| it.is_ascii_digit());
        let is_special = match character {
            '_' => !is_word(before.chars().next_back()) || !is_word(after.chars().next()),
            '-' | '+' | '=' => offset == 0,
            ')' => is_list_number(),
            '.' => is_list_number() || before.ends_with("www"),
            ':' => after.starts_with("//"),
            _ => "\\`*[]<>&|#~$@".contains(character),
        };
        escaped.extend(is_special.then_some('\\'));
        escaped.push(character);
    }
    escaped
}

/// Like [`text`], but keeps the code in backticks as code. It is not for tables, where `|` ends a
/// cell even in code.
pub(super) fn prose(sentence: &str) -> String {
    let parts: Vec<&str> = sentence.split('`').collect();
    if parts.len().is_multiple_of(2) || sentence.contains("``") {
        return text(sentence);
    }
    let part = |(index, part): (usize, &&str)| match index % 2 {
        0 if index > 0 && part.starts_with(' ') => format!(" {}", text(part)),
        0 => text(part),
        _ => format!("`{}`", printable(part)),
    };
    parts.iter().enumerate().map(part).collect()
}

/// Returns a fenced code block whose fence is longer than any in the code.
pub(super) fn code_block(language: &str, code: &str) -> String {
    let longest = code.split(|it| it != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(longest.max(2) + 1);
    let lines: Vec<&str> = code.lines().collect();
    format!("{fence}{language}\n{}\n{fence}", lines.join("\n"))
}
