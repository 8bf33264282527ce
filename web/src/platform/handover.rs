//! Carries a text from the page that received it to the view that opens it.

use super::storage;

/// The key in session storage. Its value is the URL of the view, the name and the text, separated
/// by NUL.
const KEY: &str = "coordinator-handover";

/// Leaves a text, and the name of its file, for the view at a root-relative URL. Returns whether it
/// was stored.
pub(crate) fn give(url: &str, name: &str, text: &str) -> bool {
    let value = format!("{url}\0{name}\0{text}");
    storage::keep_in_tab(KEY, &value);
    storage::read_in_tab(KEY) == Some(value)
}

/// Returns the name and the text that were left for the view at `url`. A text for another view is
/// discarded.
#[cfg(feature = "course")]
pub(crate) fn take(url: &str) -> Option<(String, String)> {
    let value = storage::read_in_tab(KEY).filter(|value| !value.is_empty())?;
    storage::keep_in_tab(KEY, "");
    let (name, text) = value.strip_prefix(url)?.strip_prefix('\0')?.split_once('\0')?;
    Some((name.into(), text.into()))
}
