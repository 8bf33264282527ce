//! Keeps the content of a document's check form in browser storage.

use super::saved::{Location, Storage};
use crate::routes::lab::CheckSetup;

/// Returns the stored setup of a document, or else the default.
pub(crate) fn read(storage: &dyn Storage, location: &Location) -> CheckSetup {
    let query = location.setup_key().and_then(|key| storage.read(&key));
    CheckSetup::default().with_query(&query.unwrap_or_default())
}

/// Stores the setup of a document. The default needs no entry.
pub(crate) fn write(storage: &dyn Storage, location: &Location, setup: &CheckSetup) {
    if let Some(key) = location.setup_key() {
        storage.write(&key, (*setup != CheckSetup::default()).then(|| setup.query()).as_deref());
    }
}
