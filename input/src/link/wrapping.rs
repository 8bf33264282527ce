//! Removes the additions that surround a link or cross its lines.

use alloc::string::String;

use super::{address::ends_with_code, closing::is_punctuation, is_invisible, is_noise};
use crate::unix_line_ends;

/// The brackets, quotes and Markdown emphasis that may surround a link.
const PAIRS: [(char, char); 13] = [
    ('<', '>'),
    ('(', ')'),
    ('[', ']'),
    ('"', '"'),
    ('\'', '\''),
    ('“', '”'),
    ('‘', '’'),
    ('„', '“'),
    ('«', '»'),
    ('`', '`'),
    ('*', '*'),
    ('_', '_'),
    ('~', '~'),
];
/// The maximum number of pairs around a link.
const MAX_PAIRS: usize = 12;
/// The entities that HTML writes for the characters in and around a link. `&amp;` belongs to the
/// query.
const ENTITIES: [(&str, &str); 4] =
    [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'")];

/// Joins the lines of a text, without its fence, its marks of quoted mail, its entities and its
/// invisible characters.
pub(super) fn joined(text: &str) -> String {
    let visible: String = text.chars().filter(|character| !is_invisible(*character)).collect();
    let unfenced = unix_line_ends(unfenced(visible.trim()));
    let text = unfenced.trim();

    let margin = text.chars().take_while(|character| matches!(character, '>' | ' '));
    let depth = margin.filter(|character| *character == '>').count();
    let lines = text.split(['\n', '\u{2028}']).map(|line| unquoted(line, depth).trim());
    // An empty line is not a wrap.
    let joined: String = lines.map(|line| if line.is_empty() { " " } else { line }).collect();

    ENTITIES.iter().fold(joined, |text, (entity, character)| text.replace(entity, character))
}

/// Returns the lines inside a Markdown fence. Prose around it is kept, because it may hold another
/// link.
fn unfenced(text: &str) -> &str {
    let block = text.strip_circumfix("```", "```");
    let parts = block.and_then(|block| block.split_once(['\n', '\r']));
    let is_language = |word: &str| word.chars().all(char::is_alphabetic);
    parts.filter(|(first, _)| is_language(first)).map_or(text, |(_, lines)| lines)
}

/// Removes the marks of quoted mail from a line. `depth` is their number in the first line.
fn unquoted(line: &str, depth: usize) -> &str {
    let mut rest = line;
    for _ in 0..depth {
        let Some(after) = rest.trim_start().strip_prefix('>') else { break };
        rest = after;
    }
    if depth > 0 {
        return rest;
    }

    // The first line may have been copied without its marks. Only a space then tells a mark from
    // the `>` of a goal.
    let margin = line.len() - line.trim_start_matches(['>', ' ']).len();
    line[..margin].rfind(' ').map_or(line, |space| &line[space..])
}

/// Returns the text inside its brackets and quotes, or the target of a Markdown link.
pub(super) fn unwrapped(text: &str) -> &str {
    let mut text = text.trim();
    for _ in 0..MAX_PAIRS {
        let Some(inner) = inside(text) else { break };
        text = inner.trim();
    }
    text
}

fn inside(text: &str) -> Option<&str> {
    let text = text.trim_start_matches(is_noise);
    let sentence = text.trim_end_matches(|last| is_punctuation(last) || is_noise(last));
    if let Some(label) = sentence.strip_circumfix('[', ')') {
        // Only the user knows which of two links is meant.
        let target = label.split_once("](").map(|(_, target)| target);
        return target.filter(|target| !target.contains("]("));
    }

    let (open, close) = PAIRS.into_iter().find(|(open, _)| text.starts_with(*open))?;
    let rest = &text[open.len_utf8()..];
    // A code may end in an underscore of its own.
    if close == '_' && ends_with_code(sentence) {
        return Some(rest);
    }
    let inner = sentence.get(open.len_utf8()..).and_then(|inner| inner.strip_suffix(close));
    Some(inner.unwrap_or(rest))
}
