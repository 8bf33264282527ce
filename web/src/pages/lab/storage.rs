//! The browser's storage, in which the text and its versions stay between visits.

use super::versions::Versions;
use crate::platform::storage;

/// The text.
const TEXT: &str = "coordinator-lab";
/// What it was before.
const VERSIONS: &str = "coordinator-lab-versions";
/// The stage of Learn that the text is written for.
const STAGE: &str = "coordinator-lab-stage";

/// The text of the last visit, or what another window has written since.
pub(super) fn text() -> Option<String> {
    storage::read(TEXT)
}

/// Keeps the text, at once: a page may be closed at any time. Tells whether the browser lets it.
pub(super) fn keep_text(text: &str) -> bool {
    storage::keep(TEXT, text)
}

/// The versions.
pub(super) fn versions() -> Versions {
    storage::read(VERSIONS).and_then(|list| Versions::from_json(&list)).unwrap_or_default()
}

/// Keeps versions beside those that another window has kept meanwhile.
pub(super) fn keep_versions(versions: &Versions) -> bool {
    let mut all = self::versions();
    all.merge(versions.clone());
    storage::keep(VERSIONS, &all.to_json())
}

/// The stage of Learn that the text is written for, if it is for one.
pub(super) fn stage() -> Option<String> {
    storage::read(STAGE).filter(|name| !name.is_empty())
}

/// Keeps which stage that is.
pub(super) fn keep_stage(name: Option<&str>) {
    // Where nothing can be kept, the page says so of the text.
    storage::keep(STAGE, name.unwrap_or_default());
}
