//! Removes the characters that a sentence leaves at the end of a link.

use super::{is_noise, percent::split_last};

/// Returns whether a character ends a sentence or a clause.
pub(super) const fn is_punctuation(character: char) -> bool {
    matches!(character, '.' | ',' | ';' | ':' | '!' | '?' | '。' | '，')
}

/// Returns whether a character can follow a link in a sentence. `-` and `_` are excluded because a
/// code may end in them, and `~` because it precedes the answer to a task.
fn is_closing(character: char) -> bool {
    is_punctuation(character)
        || is_noise(character)
        || character.is_whitespace()
        || ")]>\"'”“’»`*/".contains(character)
}

/// Removes the closing characters at the end of a text, which may be encoded, and also those that
/// `is_extra` selects. Stops at an ellipsis.
pub(super) fn trimmed(mut text: &str, is_extra: fn(char) -> bool) -> &str {
    while let Some((before, last)) = split_last(text) {
        if !is_closing(last) && !is_extra(last) || text.ends_with("...") {
            break;
        }
        text = before;
    }
    text
}

/// Like [`trimmed`], but keeps the closing parentheses that match an opening one in the expression.
pub(super) fn trimmed_expression(text: &str) -> &str {
    let kept = trimmed(text, |_| false);
    let count = |sign, escape| kept.matches(sign).count() + kept.matches(escape).count();
    let open = count('(', "%28").saturating_sub(count(')', "%29"));

    let end = &text[kept.len()..];
    let closers = end.char_indices().filter_map(|(at, _)| {
        let closer = [")", "%29"].into_iter().find(|closer| end[at..].starts_with(closer))?;
        Some(at + closer.len())
    });
    let own = closers.take(open).last().unwrap_or(0);
    &text[..kept.len() + own]
}
