//! Saves the user's work in the browser, under the same rules in every view of the Lab.
//!
//! - **Backups.** A replaced text and a task's last passing solution are kept until the user deletes
//!   them. A large deletion makes a snapshot, and only snapshots rotate. Stored text is overwritten
//!   only together with its backup.
//! - **Full storage.** The snapshots of all documents are deleted to make room. If that is not
//!   enough, a replacement is refused.
//! - **Other tabs.** A tab adopts the text that another tab saves, unless it has an unsaved edit.
//!   Only an edit overwrites another tab's text, which becomes a backup.
//! - **Failures.** Unreadable data is never overwritten. Unsaved work stays in memory when another
//!   document is opened, and the browser asks before it leaves the page.

pub(crate) mod backup;
mod deletions;
mod draft;
mod examples;
mod imported;
mod location;
mod roles;
#[cfg(test)]
pub(crate) mod sequences;
mod storage;
#[cfg(test)]
mod tests;

use std::{cell::RefCell, rc::Rc};

use super::versions::{Cause, Version, Versions};
use deletions::Deletions;
pub(crate) use draft::{Draft, MAX_FAILURES};
pub(crate) use examples::{EXERCISES, examples};
pub(crate) use imported::Imported;
pub(crate) use location::Location;
use location::{Backups, Metadata, Record};
#[cfg(test)]
pub(crate) use storage::Memory;
pub(crate) use storage::{Browser, Storage, Values};

const CONFLICT: &str = "This document was also changed in another tab. \
                        That version is under Files, in “Earlier versions”.";
const EVICTED: &str =
    "Browser storage is full, so the automatic snapshots were deleted to save your work.";

thread_local! {
    /// The documents that storage does not hold in full, in order of use. There is at most one per
    /// location.
    static UNSAVED: RefCell<Vec<SavedDocument>> = const { RefCell::new(Vec::new()) };
}

/// A text and its backups. Every change is saved at once, because the page may close before an
/// effect runs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SavedDocument {
    /// `None` for a document that exists only in memory.
    storage: Option<&'static dyn Storage>,
    pub(crate) location: Location,
    /// The text of a new document. It can always be restored, so it is never backed up.
    pub(crate) starter: Rc<str>,
    text: Option<Rc<str>>,
    /// The text that this tab last read or wrote. Any other stored text comes from another tab.
    base: Option<Rc<str>>,
    pub(crate) metadata: Metadata,
    /// The backups, including those that are not in storage.
    pub(crate) versions: Rc<Versions>,
    /// The backups that this tab last read, so that an edit does not parse them again.
    cache: Backups,
    /// The backups that must be stored with the next write.
    pending: Versions,
    /// Whether the last change was a replacement that was refused for lack of room.
    pub(crate) has_refused: bool,
    /// Whether this tab has moved to another document, which has taken over the unsaved work as
    /// backups.
    is_left: bool,
    deletions: Deletions,
    pub(crate) status: Status,
    /// A side effect of saving, which the view takes and shows.
    pub(crate) notice: Option<&'static str>,
}

/// A change of the backups that every view supports.
#[derive(Clone, Debug)]
pub(crate) enum BackupChange {
    /// Keeps the current text, which a paste is about to replace.
    Keep,
    /// Deletes the backup that has this text.
    Delete(Rc<str>),
}

/// The result of the last attempt to save.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Saved,
    /// Storage is full or unavailable.
    Refused,
    TooLarge,
    /// Storage holds this data, which must not be overwritten.
    Unreadable(Rc<str>),
}

impl SavedDocument {
    /// Creates a document in the Lab's language that is never stored.
    #[cfg(test)]
    pub(crate) fn in_memory(text: Option<&str>, versions: Versions) -> Self {
        let mut document = Self::unsaved();
        document.show(text.map(Rc::from));
        Self { versions: versions.into(), status: Status::Refused, ..document }
    }

    /// Creates a document that has no text of the user's, and is never stored.
    pub(crate) fn unsaved() -> Self {
        Self::load(None, Location::Lab)
    }

    /// Opens a document. If this tab has failed to save it, it tries again.
    pub(crate) fn open(storage: &'static dyn Storage, location: Location) -> Self {
        Self::load(Some(storage), location)
    }

    /// Opens the program or stage in the Lab's language that was open last.
    pub(crate) fn open_last(storage: &'static dyn Storage) -> Self {
        let unsaved = UNSAVED.with_borrow(|all| {
            let last = all
                .iter()
                .rfind(|it| it.location.is_lab() && it.status != Status::Saved && !it.is_left);
            last.map(|it| it.location.clone())
        });
        Self::open(storage, unsaved.unwrap_or_else(|| Location::last_in_lab(storage)))
    }

    fn load(storage: Option<&'static dyn Storage>, location: Location) -> Self {
        let is_same = |it: &&Self| storage.is_some() && it.location == location;
        let unsaved = UNSAVED.with_borrow(|all| all.iter().find(is_same).cloned());
        let mut document = unsaved.unwrap_or_else(|| Self {
            storage,
            starter: location.starter(),
            location,
            text: None,
            base: None,
            metadata: Metadata::default(),
            versions: Rc::default(),
            cache: Backups::default(),
            pending: Versions::default(),
            has_refused: false,
            is_left: false,
            deletions: Deletions::new("".into()),
            status: Status::Saved,
            notice: None,
        });

        document.is_left = false;
        if document.status == Status::Refused {
            document.save();
        } else {
            document.refresh();
        }
        document
    }

    /// Returns the user's text, or else the starter.
    pub(crate) fn text(&self) -> &Rc<str> {
        self.text.as_ref().unwrap_or(&self.starter)
    }

    /// Returns `false` for a new document that has not been changed.
    pub(crate) const fn has_text(&self) -> bool {
        self.text.is_some()
    }

    /// Returns whether the text is too large to be saved or backed up.
    pub(crate) fn is_too_large(&self) -> bool {
        !self.location.fits(self.text())
    }

    /// Returns the current time, in milliseconds since the Unix epoch.
    pub(crate) fn now(&self) -> f64 {
        self.storage.map_or(0.0, Storage::now)
    }

    /// Saves an edit of the source. A large deletion is backed up, since undo does not survive a
    /// reload.
    pub(crate) fn edit(&mut self, source: &str, now: f64) {
        let (text, source) = (self.text().clone(), source.into());
        let before = self.location.source(&text);
        if let Some(lost) = self.deletions.edit(&before, &source) {
            self.add_version(Version::snapshot(&self.location.with_source(&text, lost), now));
        }
        if deletions::is_replacement(&before, &source) {
            self.back_up(&text, now, Cause::Edit);
        }
        self.set(self.location.with_source(&text, source));
    }

    /// Saves a change that deletes nothing worth a backup.
    pub(crate) fn set(&mut self, text: Rc<str>) {
        self.text = Some(text);
        self.save();
    }

    /// Backs up the text and replaces it, unless storage has no room for both. Returns whether it
    /// made a backup.
    pub(crate) fn replace(&mut self, text: &str, now: f64) -> bool {
        let before = self.clone();
        let cause = if !self.is_work(text) {
            Cause::Template
        } else if self.versions.all().iter().any(|it| it.text == text) {
            Cause::Version
        } else {
            Cause::Text
        };
        let has_backup = **before.text() != *text && self.back_up(before.text(), now, cause);
        self.show(Some(text.into()));
        self.save();

        // A storage without any key is blocked, and no deletion would make room in it.
        let is_full = self.status == Status::Refused
            && self.storage.is_some_and(|storage| !storage.keys().is_empty());
        self.has_refused = has_backup && is_full;
        if self.has_refused {
            *self = Self { has_refused: true, ..before };
            self.remember();
        }
        has_backup && !is_full
    }

    /// Records that `source` has passed the document's task or stage.
    pub(crate) fn pass(&mut self, source: &str) {
        let passes = [self.location.key()].into();
        self.add_version(Version { passes, ..Version::snapshot(source, self.now()) });
        self.metadata.passed = true;
        self.save();
    }

    /// Backs up the text, which an edit is about to replace.
    pub(crate) fn keep(&mut self, cause: Cause) {
        if self.back_up(&self.text().clone(), self.now(), cause) {
            self.save();
        }
    }

    pub(crate) fn change_backups(&mut self, change: &BackupChange) {
        match change {
            BackupChange::Keep => self.keep(Cause::Paste),
            BackupChange::Delete(text) => self.delete_backup(text),
        }
    }

    /// Deletes a backup in a write of its own, because the text may fit only afterwards.
    fn delete_backup(&mut self, text: &str) {
        let Some(storage) = self.storage else { return };
        let is_deleted = |version: &Version| version.text == text;
        self.pending = self.pending.without(is_deleted);
        let stored = self.read(storage);
        if stored.unreadable.is_none() {
            let rest = stored.backups.versions.without(is_deleted).into();
            storage.write_all(&self.location.backup_entries(storage, &rest, &stored.backups));
        }

        self.has_refused = false;
        if self.status == Status::Refused { self.save() } else { self.refresh() }
    }

    /// Opens `location`, which must share this document's backups. If it has no saved text other
    /// than `starter`, it starts with the current text if `is_carried` is set, and with `starter`
    /// otherwise.
    pub(crate) fn move_to(
        &mut self,
        location: Location,
        starter: &str,
        is_carried: bool,
        now: f64,
    ) {
        self.refresh();
        let mut next = Self { starter: starter.into(), ..Self::load(self.storage, location) };
        if is_carried && *next.text() == next.starter {
            next.show(Some(self.text().clone()));
        }

        // A saved text has its own key, so it needs no backup.
        if self.status != Status::Saved {
            self.back_up(&self.text().clone(), now, Cause::Text);
        }
        self.is_left = true;
        self.remember();

        next.pending = Versions::join(&[&self.pending, &next.pending]);
        next.versions = Versions::join(&[&self.versions, &next.versions]).into();

        // Leaving a stage is not an edit, so the document that another tab has saved since is still
        // the one to reopen.
        let is_superseded = next.location == Location::Lab
            && self.status == Status::Saved
            && self.storage.is_some_and(|it| Location::last_in_lab(it) != self.location);
        *self = next;
        if is_superseded { self.remember() } else { self.save() }
    }

    /// Keeps a text with the next write. Returns `false` if it holds no work of the user's.
    fn back_up(&mut self, text: &str, now: f64, cause: Cause) -> bool {
        self.add_version(Version::replaced(text, now, cause))
    }

    fn add_version(&mut self, mut version: Version) -> bool {
        // An oversized text cannot be stored, so the last one that was stored takes its place.
        if !self.location.fits(&version.text) {
            version.text = self.base.as_deref().unwrap_or_default().into();
        }
        let is_work = self.is_work(&version.text);
        if is_work {
            self.pending.add(version.clone());
            Rc::make_mut(&mut self.versions).add(version);
        }
        is_work
    }

    /// Adopts what other tabs have saved. It does not retry a refused write, which would wake them
    /// in turn.
    pub(crate) fn refresh(&mut self) {
        let Some(storage) = self.storage else { return };
        match self.read(storage).unreadable {
            Some((_, data)) => self.status = Status::Unreadable(data),
            None if matches!(self.status, Status::Unreadable(_)) => return self.save(),
            None => {}
        }
        self.remember();
    }

    /// Deletes the stored data if it is unreadable. The next [`Self::refresh`] saves the document.
    pub(crate) fn delete_unreadable(&self) {
        if let Some(storage) = self.storage
            && let Some((key, _)) = self.location.read(storage, &self.cache).unreadable
        {
            storage.write(&key, None);
        }
    }

    /// Saves the document. Without an edit of its own, it first adopts the stored text.
    pub(crate) fn save(&mut self) {
        let Some(storage) = self.storage else {
            self.status = Status::Refused;
            return;
        };
        let stored = self.read(storage);
        self.status = self.write(storage, stored);
        self.remember();
    }

    /// Returns whether a text holds anything that the user has written.
    pub(crate) fn is_work(&self, text: &str) -> bool {
        *text != *self.starter && !self.location.is_disposable(text)
    }

    fn show(&mut self, text: Option<Rc<str>>) {
        self.text = text;
        self.deletions = Deletions::new(self.location.source(self.text()));
    }

    /// Reads the stored record, and merges every part that does not conflict with an edit in this
    /// tab.
    fn read(&mut self, storage: &dyn Storage) -> Record {
        let stored = self.location.read(storage, &self.cache);
        // A text that has vanished from storage stays open, unless a backup has it.
        let is_kept = |text: &str| stored.backups.versions.all().iter().any(|it| it.text == text);
        if self.text == self.base
            && stored.text != self.base
            && (stored.text.is_some() || is_kept(self.text()))
        {
            self.base.clone_from(&stored.text);
            self.show(stored.text.clone());
            self.metadata.settings = stored.metadata.settings;
        }

        self.metadata = self.metadata.merged(stored.metadata);
        self.cache = stored.backups.clone();

        // While there is nothing to add, the list is shared with the cache, and a write leaves it
        // alone.
        let versions = &stored.backups.versions;
        self.versions = match self.pending.all() {
            [] => versions.clone(),
            _ => Versions::join(&[&self.pending, versions]).into(),
        };

        stored
    }

    fn write(&mut self, storage: &dyn Storage, stored: Record) -> Status {
        let (text, now) = (self.text().clone(), self.now());
        if let Some((_, data)) = stored.unreadable {
            return Status::Unreadable(data);
        }
        if self.is_too_large() {
            return Status::TooLarge;
        }

        if let Some(displaced) = stored.displaced.filter(|it| *it != text) {
            self.back_up(&displaced, now, Cause::Tab);
        }
        if stored.text.as_ref() != Some(&text) {
            self.metadata.edited = now;
            if let Some(other) = stored.text.filter(|it| self.base.as_ref() != Some(it)) {
                self.notice = self.back_up(&other, now, Cause::Tab).then_some(CONFLICT);
                self.base = Some(other);
            }
        }

        let entries =
            |versions| self.location.entries(storage, &text, versions, self.metadata, &self.cache);
        if !storage.write_all(&entries(&self.versions)) {
            let kept = stored.backups.versions.without(Version::is_snapshot);
            let fewer = Rc::new(Versions::join(&[&self.pending, &kept]));
            if !storage.write_all(&[location::without_snapshots(storage), entries(&fewer)].concat())
            {
                return Status::Refused;
            }
            (self.versions, self.notice) = (fewer, Some(EVICTED));
        }

        self.has_refused = false;
        (self.text, self.base, self.pending) =
            (Some(text.clone()), Some(text), Versions::default());
        Status::Saved
    }

    /// Keeps the document in memory for as long as storage lacks some of it.
    fn remember(&self) {
        let Some(storage) = self.storage else { return };
        let is_at_risk = |it: &Self| {
            let is_unsaved = it.status != Status::Saved
                && (!it.pending.all().is_empty() || (it.text != it.base && it.is_work(it.text())));
            !it.is_left && is_unsaved
        };

        UNSAVED.with_borrow_mut(|all| {
            all.retain(|it| it.location != self.location);
            if self.status != Status::Saved {
                all.push(Self { notice: None, ..self.clone() });
            }
            storage.set_unsaved(all.iter().any(is_at_risk));
        });
    }
}
