//! Keeps the content of a document's check form in browser storage.

use coordinator_learn::solution::Slot;

use super::saved::{Location, Storage};
use crate::routes::lab::CheckSetup;

/// The start of each key, which ends with the document's language.
const PREFIX: &str = "coordinator-check-";

/// Returns the key of a document that has a check form. A stage or a task prescribes its checks.
fn key(location: &Location) -> Option<String> {
    match location {
        Location::Lab => Some(format!("{PREFIX}lab")),
        Location::Program(Slot { task: None, language }) => {
            Some(format!("{PREFIX}{}", language.id()))
        }
        _ => None,
    }
}

/// Returns the stored setup of a document, or else the default.
pub(crate) fn read(storage: &dyn Storage, location: &Location) -> CheckSetup {
    let query = key(location).and_then(|key| storage.read(&key));
    CheckSetup::default().with_query(&query.unwrap_or_default())
}

/// Stores the setup of a document. The default needs no entry.
pub(crate) fn write(storage: &dyn Storage, location: &Location, setup: &CheckSetup) {
    if let Some(key) = key(location) {
        storage.write(&key, (*setup != CheckSetup::default()).then(|| setup.query()).as_deref());
    }
}
