//! Formats lists for sentences.

/// Joins phrases as in `a, b or c`, or returns `None` if there are none.
pub(crate) fn alternatives(phrases: &[&str]) -> Option<String> {
    Some(match phrases.split_last()? {
        (only, []) => (*only).to_owned(),
        (last, rest) => format!("{} or {last}", rest.join(", ")),
    })
}
