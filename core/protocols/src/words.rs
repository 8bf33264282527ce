//! Lists and counts in English sentences.

use alloc::{format, string::String, vec::Vec};

/// Joins items as in `a, b and c`. No items give an empty string.
pub fn list(items: &[impl AsRef<str>]) -> String {
    joined(items, "and")
}

/// Joins items as in `a, b or c`.
pub fn alternatives(items: &[impl AsRef<str>]) -> String {
    joined(items, "or")
}

fn joined(items: &[impl AsRef<str>], conjunction: &str) -> String {
    let items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    match items.split_last() {
        Some((last, others @ [_, ..])) => format!("{} {conjunction} {last}", others.join(", ")),
        _ => items.concat(),
    }
}

/// Words how often something happens, as in `twice` and `3 times`.
pub fn times(count: impl Into<u32>) -> String {
    match count.into() {
        1 => "once".into(),
        2 => "twice".into(),
        count => format!("{count} times"),
    }
}

/// Formats a count with a noun whose plural adds an "s", as in `1 step` and `2 steps`.
pub fn counted(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}
