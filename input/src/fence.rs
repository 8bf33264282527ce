//! Removes a Markdown fence from around a text.

use alloc::{borrow::Cow, vec::Vec};

use crate::spaces::is_blank;

/// Empties the two lines of a code fence that surrounds the whole text.
pub(crate) fn without_fence(text: &str) -> Cow<'_, str> {
    let start = text.trim_start_matches(is_blank);
    let Some(mark) = start.chars().next().filter(|first| matches!(first, '`' | '~')) else {
        return Cow::Borrowed(text);
    };
    let info = start.trim_start_matches(mark);
    let length = start.len() - info.len();
    let is_closing = |line: &str| {
        let line = line.trim_matches(is_blank);
        line.len() >= length && line.chars().all(|character| character == mark)
    };

    // Text after the first closing fence may be prose or a second block, and only the user knows which part is meant.
    let lines: Vec<&str> = text.split_inclusive(['\n', '\r']).collect();
    let has_text = |line: &&str| !line.chars().all(is_blank);
    let first = lines.iter().position(has_text).unwrap_or_default();
    let closing = (first + 1..lines.len()).find(|place| is_closing(lines[*place]));
    if length < 3 || closing != lines.iter().rposition(has_text) {
        return Cow::Borrowed(text);
    }

    let kept = lines.iter().enumerate().map(|(place, line)| {
        let is_fence = place == first || Some(place) == closing;
        if is_fence { &line[line.trim_end_matches(['\n', '\r']).len()..] } else { *line }
    });
    Cow::Owned(kept.collect())
}
