//! The file that holds all of a user's work, and its merge into the work of another browser.
//!
//! The file is the progress record, with every other key that holds work in the field `work`.

use std::{cell::RefCell, collections::BTreeSet, rc::Rc};

use coordinator_learn::{
    course::stage_exercise,
    progress::{Record, RecordError},
    solution::Slot,
};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{
    Imported, Storage, UNSAVED,
    location::{Backups, Location, Record as Stored},
    storage::{Entry, Values},
};
use crate::{
    editor::versions::Version,
    platform::{
        keys::{self, Content},
        solutions,
    },
    run::model::recent_runs::MAX_RUNS,
};

/// The maximum number of keys in a file, which is several times as many as the site can write.
const MAX_KEYS: usize = 1_000;

/// Returns the content of a storage, with the documents that this tab has failed to save in it.
pub(crate) fn with_unsaved(storage: &dyn Storage) -> Values {
    let copy = RefCell::new(storage.values());
    for mut document in UNSAVED.with_borrow(Clone::clone) {
        let stored = document.read(&copy);
        document.write(&copy, stored);
    }
    copy.into_inner()
}

/// Returns the file for the content of a storage. Unreadable values are included as they are.
pub(crate) fn export(mut values: Values) -> String {
    values.retain(|key, _| Content::of(key).is_some_and(|it| it != Content::Preference));
    let mut file = json!(Record::default());
    if let Ok(record) = progress(&values) {
        values.remove(keys::PROGRESS.name());
        file = json!(record);
    }
    if !values.is_empty() {
        file["work"] = json!(values);
    }
    file.to_string()
}

fn progress(values: &Values) -> Result<Record, RecordError> {
    values.get(keys::PROGRESS.name()).map_or_else(|| Ok(Record::default()), |it| Record::parse(it))
}

/// The content of a file or a progress link.
pub(crate) struct Backup {
    record: Record,
    work: Values,
}

/// The result of merging a backup into the content of a storage.
#[derive(Debug, Default)]
pub(crate) struct Merged {
    /// The writes that turn the storage into the result. Those that make room come first.
    pub(crate) entries: Vec<Entry>,
    /// The number of documents that have changed, or have gained a version.
    pub(crate) documents: usize,
    /// The number of those that had another text of the user's.
    pub(crate) conflicts: usize,
    /// The other kinds of work that have changed.
    pub(crate) others: BTreeSet<Content>,
    /// The number of homework answers and recent runs for which their lists have no place.
    pub(crate) left_out: usize,
    /// The keys that are unknown, or whose value is unreadable on either side.
    pub(crate) skipped: BTreeSet<String>,
}

impl Backup {
    /// Parses the output of [`export`], or a progress file of an earlier release.
    pub(crate) fn parse(text: &str) -> Result<Self, RecordError> {
        #[derive(Deserialize)]
        struct File {
            #[serde(default)]
            work: Values,
            /// The programs of a progress file.
            #[serde(default)]
            solutions: Map<String, Value>,
            #[serde(flatten)]
            record: Map<String, Value>,
        }

        let File { mut work, solutions, record } = serde_json::from_str(text)?;
        work.extend(solutions.iter().map(|(name, it)| (solutions::key(name), it.to_string())));
        if work.len() > MAX_KEYS {
            return Err(RecordError::TooLarge);
        }
        Ok(Self { record: Record::parse(&Value::Object(record).to_string())?, work })
    }

    /// Parses the record in a link. Opening a link must not change a document.
    pub(crate) fn parse_link(text: &str) -> Result<Self, RecordError> {
        Ok(Self { work: Values::new(), ..Self::parse(text)? })
    }

    /// Merges the backup into `own`. `now` dates the texts that become earlier versions.
    pub(crate) fn merge(&self, own: &Values, now: f64) -> Result<Merged, RecordError> {
        let mut merge = Merge {
            record: progress(own)?,
            own: own.clone().into(),
            imported: self.work.clone().into(),
            both: own.clone().into(),
            now,
            merged: Merged::default(),
        };
        let record = merge.record.with(&self.record)?;
        if record != merge.record {
            merge.both.write(keys::PROGRESS.name(), Some(&record.text()));
        }

        // The document that was open last is written last, so that it is again.
        let last = Location::last_in_lab(&merge.imported);
        let mut locations: Vec<_> =
            last.is_saved(&merge.imported).then_some(last).into_iter().collect();
        for (key, value) in &self.work {
            match Content::of(key).zip(Location::of_key(key)) {
                Some((_, location)) if locations.contains(&location) => {}
                Some((_, location)) => locations.push(location),
                None => merge.add_value(key, value),
            }
        }
        locations.iter().rev().for_each(|location| merge.add_document(location));

        Ok(Merged { entries: difference(own, &merge.both.borrow()), ..merge.merged })
    }
}

/// A merge in progress.
struct Merge {
    /// The progress record in `own`.
    record: Record,
    own: RefCell<Values>,
    imported: RefCell<Values>,
    both: RefCell<Values>,
    now: f64,
    merged: Merged,
}

impl Merge {
    fn add_value(&mut self, key: &str, value: &str) {
        let own = self.both.read(key);
        let (content, key, value) = match Content::of(key) {
            Some(_) if own.as_deref() == Some(value) => return,
            Some(Content::Draft) if own.is_some() => {
                let key = keys::OTHER_TASK_DRAFTS.name();
                (Content::Drafts, key, with_lines(self.both.read(key), value))
            }
            Some(content @ (Content::Draft | Content::Place)) => (content, key, value.into()),
            Some(content @ Content::Drafts) => (content, key, with_lines(own, value)),
            Some(content @ Content::Attempts) => {
                (content, key, self.merge_list(own, value, keys::MAX_ATTEMPTS))
            }
            Some(content @ Content::Runs) => (content, key, self.merge_list(own, value, MAX_RUNS)),
            Some(Content::Progress | Content::Document | Content::Preference) | None => {
                self.merged.skipped.insert(key.into());
                return;
            }
        };

        if self.both.read(key).unwrap_or_default() != value {
            self.both.write(key, Some(&value));
            self.merged.others.insert(content);
        }
    }

    /// Merges lists that have at most `limit` lines, and one for each first word. Their readers
    /// would ignore any other line.
    fn merge_list(&mut self, own: Option<String>, other: &str, limit: usize) -> String {
        let name = |line: &str| line.split(' ').next().unwrap_or_default().to_owned();
        let lines: BTreeSet<&str> = own.iter().flat_map(|it| it.lines()).collect();
        let mut names: BTreeSet<String> = lines.iter().copied().map(name).collect();
        let (added, left_out): (Vec<&str>, Vec<&str>) = other
            .lines()
            .filter(|line| !lines.contains(line))
            .partition(|line| names.len() < limit && names.insert(name(line)));

        self.merged.left_out += left_out.len();
        with_lines(own, &added.join("\n"))
    }

    /// Merges a document. Of two texts, one opens and the other becomes an earlier version.
    fn add_document(&mut self, location: &Location) {
        let [own, imported, both] = [&self.own, &self.imported, &self.both]
            .map(|storage| location.read(storage, &Backups::default()));
        if own.unreadable.is_some() || imported.unreadable.is_some() {
            self.merged.skipped.insert(location.key());
            return;
        }

        let opens_import = self.prefers_import(location, &own, &imported);
        let (open, other) = if opens_import { (&imported, &own) } else { (&own, &imported) };

        let mut versions = both.backups.versions.with_imported(&imported.backups.versions);
        let is_new = |text: &&Rc<str>| is_work(location, text) && open.text.as_ref() != Some(text);
        let replaced = other.text.as_ref().filter(is_new);
        for text in [&own.displaced, &imported.displaced]
            .into_iter()
            .flatten()
            .filter(is_new)
            .chain(replaced)
        {
            if !versions.all().iter().any(|it| *it.text == **text && !it.automatic) {
                versions.add(Version::kept(text, self.now));
            }
        }

        let mut metadata = open.metadata;
        metadata.passed |= other.metadata.passed;
        // The setup follows the text, so that a check gives the same verdict.
        let setup = location.setup_key().filter(|_| opens_import);
        let setup = setup.filter(|key| self.imported.read(key) != self.own.read(key));
        let is_same =
            (&open.text, metadata, &versions) == (&own.text, own.metadata, &*both.backups.versions);
        if is_same && setup.is_none() {
            return;
        }

        let (storage, versions) = (&self.both, Rc::new(versions));
        storage.write_all(&match &open.text {
            Some(text) => location.entries(storage, text, &versions, metadata, &both.backups),
            None => location.backup_entries(storage, &versions, &both.backups),
        });
        if let Some(key) = setup {
            storage.write(&key, self.imported.read(&key).as_deref());
        }
        if matches!(location, Location::Saga | Location::Program(Slot { task: Some(_), .. })) {
            let before = Imported::of(storage, location).unwrap_or(Imported::Free);
            let entry = if open.text == own.text { before } else { Imported::Held };
            entry.store(storage, location);
        }
        // The stages share their backups with a document that may not exist.
        self.merged.documents += usize::from(imported.text.is_some() || !location.is_lab());
        self.merged.conflicts += usize::from(replaced.is_some());
    }

    /// Returns whether the imported text is the one to open.
    fn prefers_import(&self, location: &Location, own: &Stored, imported: &Stored) -> bool {
        let texts = [own, imported].map(|it| it.text.as_ref().filter(|it| is_work(location, it)));
        match (texts, location) {
            ([None, None], _) => own.text.is_none(),
            ([None, Some(_)], _) => true,
            ([Some(_), None], _) => false,
            (_, Location::Program(_)) => imported.metadata.edited > own.metadata.edited,
            (_, Location::Stage(name)) if self.record.has_solved(&stage_exercise(name)) => false,
            // A text that this browser has already replaced is the older one.
            ([_, Some(text)], _) => own.backups.versions.all().iter().all(|it| *it.text != **text),
        }
    }
}

fn is_work(location: &Location, text: &str) -> bool {
    *text != *location.starter() && !location.is_disposable(text)
}

/// Appends the lines of `other` that `own` lacks.
fn with_lines(own: Option<String>, other: &str) -> String {
    let own = own.unwrap_or_default();
    let mut seen: BTreeSet<&str> = own.lines().collect();
    let new: Vec<&str> = other.lines().filter(|line| seen.insert(line)).collect();
    if new.is_empty() {
        return own;
    }
    own.lines().chain(new).flat_map(|line| [line, "\n"]).collect()
}

/// Returns the writes that turn `before` into `after`.
fn difference(before: &Values, after: &Values) -> Vec<Entry> {
    let keys: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    let changed = keys.into_iter().filter(|key| before.get(*key) != after.get(*key));
    let mut entries: Vec<Entry> = changed.map(|it| (it.clone(), after.get(it).cloned())).collect();
    entries
        .sort_by_key(|(key, it)| it.as_ref().map(String::len) > before.get(key).map(String::len));
    entries
}

#[cfg(test)]
mod tests;
