//! The results of both questions for each built-in variant at its default size, computed in advance.
//!
//! The file is in the format of the worker's replies, whose decoder the page has anyway.

#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use coordinator_worker::messages::Checked;

use crate::run::model::preset::Search;

/// Each result, after the [`key`] of its search.
type Results = Vec<(String, Checked)>;

/// If the file cannot be decoded, the page searches instead. A test keeps that from happening.
static RESULTS: LazyLock<Results> =
    LazyLock::new(|| postcard::from_bytes(include_bytes!("stored.postcard")).unwrap_or_default());

/// Returns the result of a search, if exactly this search was run in advance.
pub(super) fn result_of(search: &Search) -> Option<&'static Checked> {
    let wanted = key(search);
    RESULTS.iter().find(|(key, _)| *key == wanted).map(|(_, checked)| checked)
}

fn key(search: &Search) -> String {
    format!("{}?{}", search.link, search.settings.query())
}
