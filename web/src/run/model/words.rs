//! Lists in English sentences. For counts, see [`count`](super::labels::count).

/// Joins items as in `a, b or c`, with `conjunction` before the last one. No items give an empty
/// string.
pub(crate) fn listed(items: &[impl AsRef<str>], conjunction: &str) -> String {
    let items: Vec<&str> = items.iter().map(AsRef::as_ref).collect();
    match items.split_last() {
        Some((last, others @ [_, ..])) => format!("{} {conjunction} {last}", others.join(", ")),
        _ => items.concat(),
    }
}
