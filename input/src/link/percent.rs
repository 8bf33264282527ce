//! Percent-encoding, as defined in RFC 3986.

use alloc::{string::String, vec::Vec};

/// The number of times that a link may have been encoded.
pub(super) const MAX_ENCODINGS: usize = 3;
/// The length of an escape, such as `%2F`.
const ESCAPE: usize = 3;

/// Decodes a text once. A text whose escapes are not UTF-8 is returned unchanged.
pub(super) fn decoded(text: &str) -> String {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.as_bytes();
    while let Some(&first) = rest.first() {
        let (byte, length) = escape(rest).map_or((first, 1), |byte| (byte, ESCAPE));
        bytes.push(byte);
        rest = &rest[length..];
    }
    String::from_utf8(bytes).unwrap_or_else(|_| text.into())
}

/// Decodes a text in which no `%` has a meaning of its own.
pub(super) fn fully_decoded(text: &str) -> String {
    (0..MAX_ENCODINGS).fold(text.into(), |text: String, _| decoded(&text))
}

/// Returns the byte that an escape at the start of `text` stands for.
fn escape(text: &[u8]) -> Option<u8> {
    let [b'%', high, low, ..] = *text else { return None };
    let digit = |byte: u8| char::from(byte).to_digit(16);
    u8::try_from(digit(high)? * 16 + digit(low)?).ok()
}

/// Splits off the last character of a text, which may be encoded.
pub(super) fn split_last(text: &str) -> Option<(&str, char)> {
    let encoded = (1..=char::MAX.len_utf8()).find_map(|escapes| {
        let (before, end) = text.split_at_checked(text.len().checked_sub(escapes * ESCAPE)?)?;
        Some((before, end.starts_with('%').then(|| decoded(end).parse().ok())??))
    });
    encoded.or_else(|| text.char_indices().next_back().map(|(at, last)| (&text[..at], last)))
}
