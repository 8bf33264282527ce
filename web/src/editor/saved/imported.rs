//! Records the tasks and the saga that an import has added to, since a file may be a stranger's.
//!
//! Such a document stays in the list, because its earlier versions may hold imported code. The other
//! programs need no entry: they never start by themselves, and never share a worker.
//!
//! An imported saga in code waits for *Run and check it*, as does each of its earlier versions. An
//! imported solution, or its copy from *Start from my solution*, is the baseline of a later task
//! only once the user has run it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Location, SavedDocument, Storage};
use crate::platform::keys;

/// Whether the text of such a document may run without a request. The names are equally long, so a
/// change fits in a full storage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Imported {
    /// The user has not chosen to run the text.
    Held,
    /// The user has supplied the text, or has chosen to run it.
    Free,
}

impl Imported {
    /// Returns the entry of a document, or `None` if no import has added to it.
    pub(crate) fn of(storage: &dyn Storage, location: &Location) -> Option<Self> {
        entries(storage).get(&location.key()).copied()
    }

    /// Sets the entry of a document. Returns whether it succeeded.
    pub(crate) fn store(self, storage: &dyn Storage, location: &Location) -> bool {
        let mut all = entries(storage);
        all.insert(location.key(), self);
        storage.write(keys::IMPORTED.name(), Some(&serde_json::json!(all).to_string()))
    }
}

fn entries(storage: &dyn Storage) -> BTreeMap<String, Imported> {
    let text = storage.read(keys::IMPORTED.name());
    text.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
}

impl SavedDocument {
    /// Returns the document's entry, or `None` if no import has added to it.
    pub(crate) fn imported(&self) -> Option<Imported> {
        Imported::of(self.storage?, &self.location)
    }

    /// Changes the document's entry, if it has one.
    pub(crate) fn set_imported(&self, entry: Imported) {
        if let Some(storage) = self.storage
            && self.imported().is_some_and(|it| it != entry)
        {
            entry.store(storage, &self.location);
        }
    }
}
