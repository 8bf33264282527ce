//! Lists and counts in English sentences.

use alloc::{format, string::String, vec::Vec};

/// Joins items with commas, and with `conjunction` before the last one. No items give an empty
/// string.
///
/// The conjunction includes its spaces and punctuation, as in `", and "`.
pub(crate) fn join(items: &[String], conjunction: &str) -> String {
    match items {
        [rest @ .., last] if !rest.is_empty() => format!("{}{conjunction}{last}", rest.join(", ")),
        _ => items.concat(),
    }
}

/// Joins items as in `a, b and c`.
pub(crate) fn list(items: &[String]) -> String {
    join(items, " and ")
}

/// Joins items as [`list`] does, but omits repetitions.
pub(crate) fn list_distinct(items: impl IntoIterator<Item = impl Into<String>>) -> String {
    let mut distinct: Vec<String> = Vec::new();
    for item in items.into_iter().map(Into::into) {
        if !distinct.contains(&item) {
            distinct.push(item);
        }
    }
    list(&distinct)
}

/// Formats a count with a noun whose plural adds an "s", as in `1 step` and `2 steps`.
pub(crate) fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
