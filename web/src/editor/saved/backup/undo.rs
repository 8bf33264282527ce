//! Reverts the last import or reset.

use std::{cell::RefCell, collections::BTreeMap, rc::Rc};

use coordinator_learn::progress::{Change, Record, RecordError};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{
    Backups, Cause, Entry, Imported, Location, Storage, Values, Version, difference, keys,
    locations, progress, solutions, take_unreadable,
};

/// The progress before and after a change, and the earlier state of each document that it changed.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Undo {
    before: Record,
    after: Record,
    /// The documents by their keys. Earlier releases have only programs, in the two records.
    #[serde(default)]
    documents: BTreeMap<String, Earlier>,
}

/// A document before the change.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Earlier {
    /// Its text, the time of its last edit and its setup, by their keys.
    values: Values,
    imported: Option<Imported>,
    /// Whether it had passed after the change. If not, a pass is the user's, and stays.
    passed_after: bool,
}

impl Undo {
    /// Returns what reverts a storage to `before`, unless its progress and its texts are unchanged.
    pub(crate) fn between(before: &Values, after: &Values) -> Option<Self> {
        let storages = [before, after].map(|values| RefCell::new(values.clone()));
        let mut documents = BTreeMap::new();
        for location in storages.iter().flat_map(locations) {
            let [old, new] = storages.each_ref().map(|it| location.read(it, &Backups::default()));
            if old.text == new.text {
                continue;
            }

            let keys =
                [location.key(), location.time_key()].into_iter().chain(location.setup_key());
            let mut values: Values =
                keys.filter_map(|key| Some((key.clone(), before.get(&key)?.clone()))).collect();
            // The text may be only under the key of the source that was saved last.
            if let Some(text) = old.text.filter(|_| location.is_lab()) {
                values.insert(location.key(), text.to_string());
            }

            let imported = Imported::of(&storages[0], &location);
            let earlier = Earlier { values, imported, passed_after: new.metadata.passed };
            documents.insert(location.key(), earlier);
        }

        let (before, after) = (progress(before).ok()?, progress(after).ok()?);
        (before != after || !documents.is_empty()).then_some(Self { before, after, documents })
    }

    /// Returns the last import or reset, if it can be undone.
    pub(crate) fn load(storage: &dyn Storage) -> Option<Self> {
        let Self { before, after, mut documents } =
            serde_json::from_str(&storage.read(keys::LAST_CHANGE.name())?).ok()?;

        for (name, program) in before.solutions() {
            let key = solutions::key(name);
            documents
                .entry(key.clone())
                .or_default()
                .values
                .insert(key, json!(program).to_string());
        }
        for (name, program) in after.solutions() {
            documents.entry(solutions::key(name)).or_default().passed_after = program.passed;
        }

        let [before, after] = [before, after].map(|it| it.with_solutions(BTreeMap::new()));
        Some(Self { before, after, documents })
    }

    /// Saves this as the last change, and returns whether it succeeded.
    pub(crate) fn store(&self, storage: &dyn Storage) -> bool {
        storage.write(keys::LAST_CHANGE.name(), Some(&json!(self).to_string()))
    }

    /// Returns the writes that revert the change, and the documents that they restore. Progress that
    /// was made since stays, and a text that is replaced becomes an earlier version.
    pub(crate) fn revert(
        self,
        values: &Values,
        now: f64,
    ) -> Result<(Vec<Entry>, Vec<Location>), RecordError> {
        let copy = RefCell::new(values.clone());
        copy.write(keys::LAST_CHANGE.name(), None);
        let record = Change::new(self.before, self.after).undone(&progress(values)?)?;
        copy.write(keys::PROGRESS.name(), Some(&record.text()));

        let mut restored = Vec::new();
        for (key, earlier) in self.documents {
            if let Some(location) = Location::of_key(&key) {
                earlier.restore(&copy, &location, now);
                restored.push(location);
            }
        }
        Ok((difference(values, &copy.borrow()), restored))
    }
}

impl Earlier {
    fn restore(self, copy: &dyn Storage, location: &Location, now: f64) {
        let unreadable = take_unreadable(copy, location).into_iter().map(|(_, data)| data);
        let saved = RefCell::new(self.values);
        let (old, open) =
            (location.read(&saved, &Backups::default()), location.read(copy, &Backups::default()));

        let mut versions = open.backups.versions.with_imported(&old.backups.versions);
        for text in unreadable.chain(open.displaced).chain(open.text) {
            if old.text.as_ref() != Some(&text) && !location.is_disposable(&text) {
                versions.add(Version::replaced(&text, now, Cause::Undo));
            }
        }

        let (versions, mut metadata) = (Rc::new(versions), old.metadata);
        metadata.passed |= open.metadata.passed && !self.passed_after;
        if let Some(text) = &old.text {
            copy.write_all(&location.entries(copy, text, &versions, metadata, &open.backups));
        } else {
            copy.write_all(&location.backup_entries(copy, &versions, &open.backups));
            copy.write_all(&location.removal_entries(copy));
        }

        if let Some(key) = location.setup_key() {
            copy.write(&key, saved.read(&key).as_deref());
        }
        if Imported::of(copy, location).is_some() {
            self.imported.unwrap_or(Imported::Free).store(copy, location);
        }
    }
}
