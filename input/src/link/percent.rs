//! Percent-encoding, as defined in RFC 3986.

use alloc::string::String;

use percent_encoding::percent_decode_str;

/// The number of times that a link may have been encoded.
pub(super) const MAX_ENCODINGS: usize = 3;
/// The length of an escape, such as `%2F`.
const ESCAPE: usize = 3;

/// Decodes a text once. A text whose escapes are not UTF-8 is returned unchanged.
pub(super) fn decoded(text: &str) -> String {
    percent_decode_str(text).decode_utf8().map_or_else(|_| text.into(), String::from)
}

/// Decodes a text in which no `%` has a meaning of its own.
pub(super) fn fully_decoded(text: &str) -> String {
    (0..MAX_ENCODINGS).fold(text.into(), |text: String, _| decoded(&text))
}

/// Splits off the last character of a text, which may be encoded.
pub(super) fn split_last(text: &str) -> Option<(&str, char)> {
    let encoded = (1..=char::MAX.len_utf8()).find_map(|escapes| {
        let (before, end) = text.split_at_checked(text.len().checked_sub(escapes * ESCAPE)?)?;
        Some((before, end.starts_with('%').then(|| decoded(end).parse().ok())??))
    });
    encoded.or_else(|| text.char_indices().next_back().map(|(at, last)| (&text[..at], last)))
}
