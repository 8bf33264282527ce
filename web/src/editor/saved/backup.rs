//! The file that holds all of a user's work, and its merge into the work of another browser.
//!
//! The file is the progress record, with every other key that holds work in the field `work`.
//!
//! An export includes text that the Lab has failed to save. A program or design that is over the
//! size limit is exported as an earlier version, and so is the unreadable data that kept a text
//! from being saved.
//!
//! An import keeps both sides' drafts of a tour and answers to a task. It leaves out recent runs
//! that do not fit in their list, and unknown or unreadable data. It refuses a file that would give
//! a document more than 2,000 earlier versions, or the browser solutions to more than 20 stages
//! that are not in the course.

mod standing;
mod undo;

use std::{cell::RefCell, collections::BTreeSet, fmt, rc::Rc};

use coordinator_learn::{
    course::Lesson,
    progress::{Record, RecordError},
    solution::Slot,
};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::{
    Imported, SavedDocument, Storage, UNSAVED,
    location::{Backups, Location, Metadata, Record as Stored},
    storage::{Entry, Values},
};
use crate::{
    editor::versions::{Cause, Version},
    platform::{
        keys::{self, Content},
        solutions,
    },
    run::model::recent_runs::MAX_RUNS,
};
use standing::{Side, Starter, prefers_import};
pub(crate) use undo::Undo;

/// The maximum number of keys in a file, which is several times as many as the site can write.
const MAX_KEYS: usize = 1_000;
/// The maximum number of stages that the course does not have, after an import.
const MAX_UNKNOWN_STAGES: usize = 20;
/// The maximum number of earlier versions of one document, after an import.
const MAX_VERSIONS: usize = 2_000;

/// The reason that nothing of a file is imported.
#[derive(Debug)]
pub(crate) enum Refusal {
    Record(RecordError),
    TooManyKeys,
    TooManyStages,
    TooManyVersions,
}

impl From<RecordError> for Refusal {
    fn from(error: RecordError) -> Self {
        Self::Record(error)
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Record(RecordError::Malformed(_)) => {
                f.write_str("it is cut short, or was not saved by this site")
            }
            Self::Record(error) => write!(f, "{error}"),
            Self::TooManyKeys => {
                write!(f, "it has more than {MAX_KEYS} items, so it was not saved by this site")
            }
            Self::TooManyStages => write!(
                f,
                "this browser would have solutions to more than {MAX_UNKNOWN_STAGES} stages \
                 that are not in the course"
            ),
            Self::TooManyVersions => write!(
                f,
                "a document would have more than {MAX_VERSIONS} earlier versions. Delete some \
                 under Files in the Lab, here or in the browser that saved the file"
            ),
        }
    }
}

/// Returns the content of a storage, with the documents that this tab has failed to save in it.
pub(crate) fn with_unsaved(storage: &dyn Storage) -> Values {
    let copy = RefCell::new(storage.values());
    for document in UNSAVED.with_borrow(Clone::clone) {
        write_unsaved(document, &copy);
    }
    copy.into_inner()
}

/// Writes a document to the copy of a storage. Unreadable data that is in its way, and a text that
/// is too large to be saved, become earlier versions, which may have any form and size.
fn write_unsaved(mut document: SavedDocument, copy: &dyn Storage) {
    if !document.has_text() {
        return;
    }

    let now = document.now();
    for (_, data) in take_unreadable(copy, &document.location) {
        document.pending.add(Version::kept(&data, now));
    }
    let stored = document.read(copy);
    if document.is_too_large() {
        let mut versions = (*document.versions).clone();
        versions.add(Version::kept(document.text(), now));
        copy.write_all(&document.location.backup_entries(copy, &versions.into(), &stored.backups));
    } else {
        document.write(copy, stored);
    }
}

/// Removes the unreadable values of a document from a copy of a storage, and returns them with
/// their keys.
fn take_unreadable(copy: &dyn Storage, location: &Location) -> Vec<(String, Rc<str>)> {
    let take = || {
        let (key, data) = location.read(copy, &Backups::default()).unreadable?;
        copy.write(&key, None).then_some((key, data))
    };
    std::iter::from_fn(take).collect()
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

/// Returns the progress record in the content of a storage.
pub(crate) fn progress(values: &Values) -> Result<Record, RecordError> {
    values.get(keys::PROGRESS.name()).map_or_else(|| Ok(Record::default()), |it| Record::parse(it))
}

/// The content of a file or a progress link.
pub(crate) struct Backup {
    record: Record,
    work: Values,
    /// The starters of stages and programs, or `None` for one whose download has failed.
    pub(crate) starters: Vec<(Location, Option<String>)>,
}

/// The result of merging a backup into the content of a storage.
#[derive(Debug, Default)]
pub(crate) struct Merged {
    /// The writes that turn the storage into the result. Those that make room come first.
    pub(crate) entries: Vec<Entry>,
    /// The documents in which the imported text opens.
    pub(crate) opened: Vec<Location>,
    /// The documents that keep their text, and have gained earlier versions.
    pub(crate) kept: Vec<Location>,
    /// The number of documents for which both sides had work of their own.
    pub(crate) conflicts: usize,
    /// The other kinds of work that have changed.
    pub(crate) others: BTreeSet<Content>,
    /// The number of recent runs for which their list has no place.
    pub(crate) left_out: usize,
    /// The keys that are unknown, or whose value is unreadable on either side.
    pub(crate) skipped: BTreeSet<String>,
}

impl Merged {
    /// Returns the number of documents that have changed.
    pub(crate) const fn documents(&self) -> usize {
        self.opened.len() + self.kept.len()
    }
}

impl Backup {
    /// Parses the output of [`export`], or a progress file of an earlier release.
    pub(crate) fn parse(text: &str) -> Result<Self, Refusal> {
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

        let File { mut work, solutions, record } =
            serde_json::from_str(text).map_err(RecordError::from)?;
        work.extend(solutions.iter().map(|(name, it)| (solutions::key(name), it.to_string())));
        if work.len() > MAX_KEYS {
            return Err(Refusal::TooManyKeys);
        }
        Ok(Self {
            record: Record::parse(&Value::Object(record).to_string())?,
            work,
            starters: vec![],
        })
    }

    /// Parses the record in a link. Opening a link must not change a document.
    pub(crate) fn parse_link(text: &str) -> Result<Self, Refusal> {
        Ok(Self { work: Values::new(), ..Self::parse(text)? })
    }

    /// Returns the documents in the backup, beginning with the one that was open last in the Lab.
    pub(crate) fn locations(&self) -> Vec<Location> {
        locations(&self.work.clone().into())
    }

    /// Merges the backup into `own`. `now` dates the texts that become earlier versions.
    pub(crate) fn merge(&self, own: &Values, now: f64) -> Result<Merged, Refusal> {
        let mut merge = Merge {
            starters: &self.starters,
            own: Side { storage: own.clone().into(), record: progress(own)? },
            imported: Side { storage: self.work.clone().into(), record: self.record.clone() },
            both: own.clone().into(),
            now,
            merged: Merged::default(),
        };
        let record = merge.own.record.with(&self.record)?;
        if record != merge.own.record {
            merge.both.write(keys::PROGRESS.name(), Some(&record.text()));
        }

        let (imported, stored) =
            (locations(&merge.imported.storage), locations(&merge.own.storage));
        let is_unknown = |it: &&Location| matches!(it, Location::Stage(name) if Lesson::of_stage(name).is_none());
        let added = imported.iter().filter(is_unknown).filter(|it| !stored.contains(it)).count();
        if added > 0 && added + stored.iter().filter(is_unknown).count() > MAX_UNKNOWN_STAGES {
            return Err(Refusal::TooManyStages);
        }

        for (key, value) in self.work.iter().filter(|(key, _)| location_of(key).is_none()) {
            merge.add_value(key, value);
        }
        // The document that was open last is written last, so that it is again.
        imported.iter().rev().try_for_each(|location| merge.add_document(location))?;

        Ok(Merged { entries: difference(own, &merge.both.borrow()), ..merge.merged })
    }
}

/// A merge in progress.
struct Merge<'a> {
    starters: &'a [(Location, Option<String>)],
    own: Side,
    imported: Side,
    both: RefCell<Values>,
    now: f64,
    merged: Merged,
}

impl<'a> Merge<'a> {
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
            Some(Content::Attempts) => {
                let new = self.new_attempts(value);
                let (list, rest) = merge_list(own, &new, keys::MAX_ATTEMPTS);
                self.add_value(keys::OTHER_TASK_ATTEMPTS.name(), &rest.join("\n"));
                (Content::Attempts, key, list)
            }
            Some(content @ Content::OtherAttempts) => {
                (content, key, with_lines(own, &self.new_attempts(value)))
            }
            Some(content @ Content::Runs) => {
                let (list, rest) = merge_list(own, value, MAX_RUNS);
                self.merged.left_out += rest.len();
                (content, key, list)
            }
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

    /// Returns the answers that this browser has neither open nor set aside.
    fn new_attempts(&self, lines: &str) -> String {
        let lists = [keys::TASK_ATTEMPTS, keys::OTHER_TASK_ATTEMPTS]
            .map(|key| self.both.read(key.name()).unwrap_or_default());
        let known: BTreeSet<&str> = lists.iter().flat_map(|list| list.lines()).collect();
        lines.lines().filter(|line| !known.contains(line)).collect::<Vec<_>>().join("\n")
    }

    fn starter(&self, location: &Location) -> Starter<'a> {
        match self.starters.iter().find(|(of, _)| of == location) {
            Some((_, Some(text))) => Starter::Downloaded(text),
            Some((_, None)) => Starter::Unknown,
            None => Starter::BuiltIn,
        }
    }

    /// Merges a document. Of two texts, one opens and the other becomes an earlier version.
    fn add_document(&mut self, location: &Location) -> Result<(), Refusal> {
        let unreadable = take_unreadable(&self.imported.storage, location);
        self.merged.skipped.extend(unreadable.into_iter().map(|(key, _)| key));
        let [own, mut imported, both] = [&self.own.storage, &self.imported.storage, &self.both]
            .map(|storage| location.read(storage, &Backups::default()));
        if own.unreadable.is_some() {
            self.merged.skipped.insert(location.key());
            return Ok(());
        }
        let starter = self.starter(location);
        if !imported.metadata.passed && imported.text.as_ref().is_some_and(|it| starter.is(it)) {
            (imported.text, imported.metadata) = (None, Metadata::default());
        }

        let opens_import =
            prefers_import(location, starter, [(&self.own, &own), (&self.imported, &imported)]);
        let (open, other) = if opens_import { (&imported, &own) } else { (&own, &imported) };
        let cause = if opens_import { Cause::Import } else { Cause::Outranked };

        let mut versions = both.backups.versions.with_imported(&imported.backups.versions);
        if opens_import {
            versions.copy_pass(&location.key(), &imported.backups.versions);
        }
        let is_new =
            |text: &&Rc<str>| starter.is_work(location, text) && open.text.as_ref() != Some(text);
        let replaced = other.text.as_ref().filter(is_new);
        let displaced = [&own.displaced, &imported.displaced].into_iter().flatten().filter(is_new);
        for text in displaced.chain(replaced) {
            if !versions.all().iter().any(|it| *it.text == **text && !it.automatic) {
                versions.add(Version::replaced(text, self.now, cause));
            }
        }

        if versions.all().len() > MAX_VERSIONS.max(both.backups.versions.all().len()) {
            return Err(Refusal::TooManyVersions);
        }

        let mut metadata = open.metadata;
        metadata.passed |= other.metadata.passed;
        // The setup follows the text, so that a check gives the same verdict.
        let setup = location.setup_key().filter(|_| opens_import);
        let setup =
            setup.filter(|key| self.imported.storage.read(key) != self.own.storage.read(key));
        let is_same =
            (&open.text, metadata, &versions) == (&own.text, own.metadata, &*both.backups.versions);
        if is_same && setup.is_none() {
            return Ok(());
        }

        let (storage, versions) = (&self.both, Rc::new(versions));
        storage.write_all(&match &open.text {
            Some(text) => location.entries(storage, text, &versions, metadata, &both.backups),
            None => location.backup_entries(storage, &versions, &both.backups),
        });
        if let Some(key) = setup {
            storage.write(&key, self.imported.storage.read(&key).as_deref());
        }
        if matches!(location, Location::Saga | Location::Program(Slot { task: Some(_), .. })) {
            let before = Imported::of(storage, location).unwrap_or(Imported::Free);
            let entry = if open.text == own.text { before } else { Imported::Held };
            entry.store(storage, location);
        }
        self.merged.conflicts += usize::from(replaced.is_some());
        self.list(location, &imported, open.text != own.text);
        Ok(())
    }

    /// Lists a document that has changed. The documents are merged in reverse order.
    fn list(&mut self, location: &Location, imported: &Stored, is_opened: bool) {
        // The stages share their backups with a document that may not exist.
        let exists = imported.text.is_some() || !location.is_lab();
        if is_opened {
            self.merged.opened.insert(0, location.clone());
        } else if exists {
            self.merged.kept.insert(0, location.clone());
        }
    }
}

fn location_of(key: &str) -> Option<Location> {
    Content::of(key).and_then(|_| Location::of_key(key))
}

/// Returns the documents in a storage, beginning with the one that was open last in the Lab.
fn locations(storage: &RefCell<Values>) -> Vec<Location> {
    let last = Location::last_in_lab(storage);
    let mut all: Vec<_> = last.is_saved(storage).then_some(last).into_iter().collect();
    for location in storage.keys().iter().filter_map(|key| location_of(key)) {
        if !all.contains(&location) {
            all.push(location);
        }
    }
    all
}

/// Merges lists that have at most `limit` lines, and one for each first word, because their readers
/// would ignore any other line. Returns the result, and the lines of `other` that have no place.
fn merge_list(own: Option<String>, other: &str, limit: usize) -> (String, Vec<&str>) {
    let name = |line: &str| line.split(' ').next().unwrap_or_default().to_owned();
    let lines: BTreeSet<&str> = own.iter().flat_map(|it| it.lines()).collect();
    let mut names: BTreeSet<String> = lines.iter().copied().map(name).collect();
    let (added, rest): (Vec<&str>, Vec<&str>) = other
        .lines()
        .filter(|line| !lines.contains(line))
        .partition(|line| names.len() < limit && names.insert(name(line)));
    (with_lines(own, &added.join("\n")), rest)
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
