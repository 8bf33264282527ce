//! The error for a file that cannot be read.

use coordinator_workflow::Invalid;
use serde::{Deserialize, Serialize};

/// The number of characters of a user's text that a message repeats.
const MAX_QUOTED: usize = 80;

/// A problem in a file. It is displayed as its message, without the position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{message}")]
pub struct Error {
    /// The line, counted from 1, or 0 if it is unknown.
    pub line: u32,
    /// The column in characters, counted from 1, or 0 if it is unknown.
    pub column: u32,
    /// One line of text, without a final full stop.
    pub message: String,
}

impl Error {
    /// Creates an error. Control characters are escaped, because messages repeat the file and are
    /// printed to terminals.
    pub fn new(line: u32, column: u32, message: impl AsRef<str>) -> Self {
        Self { line, column, message: printable(message.as_ref()) }
    }
}

impl From<Invalid> for Error {
    fn from(invalid: Invalid) -> Self {
        Self::new(invalid.line, 0, invalid.message)
    }
}

/// Escapes the characters that would end a line or control a terminal.
pub(crate) fn printable(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    for character in text.chars() {
        if character.is_control() || matches!(character, '\u{2028}' | '\u{2029}') {
            result.extend(character.escape_default());
        } else {
            result.push(character);
        }
    }
    result
}

/// Replaces each direction override or isolate, which can reorder a report, with its code point, as
/// in `U+202E`.
pub(crate) fn with_visible_direction(text: &str) -> String {
    let visible = |character: char| match character {
        '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => {
            format!("U+{:04X}", u32::from(character))
        }
        _ => character.into(),
    };
    text.chars().map(visible).collect()
}

/// Puts a user's text in backticks, and shortens it if it is long.
pub(crate) fn quoted(text: &str) -> String {
    match text.char_indices().nth(MAX_QUOTED) {
        Some((end, _)) => format!("`{}…`", printable(&text[..end])),
        None => format!("`{}`", printable(text)),
    }
}

/// Returns the candidate that is probably meant by a misspelt name.
pub(crate) fn nearest<'a>(
    name: &str,
    candidates: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let (name, length) = (name.to_lowercase(), name.chars().count());
    let limit = (length / 3).clamp(1, 3);
    let similar = candidates
        .into_iter()
        .filter(|it| length <= MAX_QUOTED && it.chars().count().abs_diff(length) <= limit);
    let distances = similar.map(|it| (strsim::osa_distance(&name, &it.to_lowercase()), it));
    let (distance, nearest) = distances.min_by_key(|(distance, _)| *distance)?;
    (distance <= limit).then_some(nearest)
}

/// Returns a suffix such as ``; did you mean `after`?``, or nothing if no candidate is close.
pub(crate) fn suggestion<'a>(name: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    nearest(name, candidates)
        .map_or_else(String::new, |it| format!("; did you mean {}?", quoted(it)))
}
