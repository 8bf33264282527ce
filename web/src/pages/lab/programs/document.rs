//! The user's program, which is saved after every change.

use std::{cell::RefCell, rc::Rc};

use coordinator_learn::solution::{MAX_SOURCE, Slot, Solution};

#[cfg(not(test))]
use crate::platform::solutions;
use crate::platform::solutions::Unreadable;
#[cfg(test)]
use tests::solutions;

/// The length below which a source is not backed up when it is typed over. Short ones would evict useful backups.
const MIN_BACKUP: usize = 200;

thread_local! {
    /// The documents that storage does not hold in full, at most one per slot. They outlive a change of language or task.
    static NOT_KEPT: RefCell<Vec<Document>> = const { RefCell::new(Vec::new()) };
}

/// A saved program that is open in the editor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Document {
    pub(super) slot: Slot,
    /// The source, or `None` until there is a saved one or the starter has loaded.
    pub(super) source: Option<Rc<str>>,
    /// The user's work. It is empty while the starter is unchanged.
    pub(super) solution: Rc<Solution>,
    pub(super) status: Status,
    /// Whether a save has displaced another tab's source, and the user has not been told yet.
    pub(super) has_conflict: bool,
    /// The solution that this tab last read or saved. A different one in storage was saved by another tab.
    stored: Option<Rc<Solution>>,
}

/// The result of the last attempt to save.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Saved,
    /// Storage is full or unavailable.
    Refused,
    TooLarge,
    /// Storage holds this data, which must not be overwritten.
    Unreadable(Rc<str>),
}

impl Document {
    /// Opens the slot's unsaved document and tries to save it, or else loads the saved one.
    pub(super) fn load(slot: Slot) -> Self {
        if let Some(mut document) =
            NOT_KEPT.with_borrow(|all| all.iter().find(|it| it.slot == slot).cloned())
        {
            if document.status == Status::Saved {
                document.refresh();
            } else {
                document.save();
            }
            return document;
        }
        let (stored, status) = match solutions::load(slot) {
            Ok(stored) => (stored.map(Rc::new), Status::Saved),
            Err(Unreadable(data)) => (None, Status::Unreadable(data.into())),
        };
        let source = stored.as_ref().map(|solution| solution.source.as_str().into());
        Self {
            slot,
            source,
            solution: stored.clone().unwrap_or_default(),
            status,
            has_conflict: false,
            stored,
        }
    }

    /// Adopts what another tab has saved, unless this tab has an unsaved change.
    pub(super) fn refresh(&mut self) {
        let Ok(Some(other)) = solutions::load(self.slot) else { return };
        if self.stored.as_deref() == Some(&other) || self.solution.source != self.stored_source() {
            return;
        }
        let own = Solution { source: other.source.clone(), ..(*self.solution).clone() };
        self.solution = Rc::new(other.with(&own));
        self.source = Some(other.source.as_str().into());
        (self.stored, self.status) = (Some(Rc::new(other)), Status::Saved);
        self.remember();
    }

    /// Returns whether storage holds a backup of `source`.
    pub(super) fn has_saved_backup(&self, source: &str) -> bool {
        self.stored.iter().flat_map(|it| &it.backups).any(|backup| backup.source == source)
    }

    fn stored_source(&self) -> &str {
        self.stored.as_ref().map_or("", |stored| &stored.source)
    }

    /// Saves an edit. One that removes most of the source is backed up, since undo does not survive a reload.
    pub(super) fn edit(&mut self, source: &str) {
        if removes_most(&self.solution.source, source) {
            Rc::make_mut(&mut self.solution).back_up();
        }
        self.set(source);
    }

    /// Backs up the source and replaces it. Returns whether there was anything to back up.
    pub(super) fn replace(&mut self, source: &str) -> bool {
        let source = source.replace("\r\n", "\n");
        let old = &self.solution.source;
        let is_lost = *old != source && !old.trim().is_empty();
        if is_lost {
            Rc::make_mut(&mut self.solution).back_up();
        }
        self.set(&source);
        is_lost
    }

    /// Records that the program has passed its task. The saved source stays, because it may be another tab's.
    pub(super) fn pass(&mut self) {
        Rc::make_mut(&mut self.solution).passed = true;
        if let Ok(Some(stored)) = solutions::load(self.slot) {
            solutions::save(self.slot, &Solution { passed: true, ..stored });
            self.refresh();
            self.remember();
        } else if let Some(source) = self.source.clone() {
            self.set(&source);
        }
    }

    /// Deletes unreadable data, so that the source can be saved again.
    pub(super) fn discard_unreadable(&mut self) {
        if solutions::load(self.slot).is_err() {
            solutions::delete(self.slot);
        }
        self.set(&self.source.clone().unwrap_or_default());
    }

    fn set(&mut self, source: &str) {
        self.source = Some(source.into());
        let solution = Rc::make_mut(&mut self.solution);
        solution.source = source.into();
        solution.edited = solutions::now();
        self.save();
    }

    fn save(&mut self) {
        self.status = self.write();
        self.remember();
    }

    fn write(&mut self) -> Status {
        if self.solution.source.len() > MAX_SOURCE {
            // The next edit that fits overwrites the saved source, however little of it is left.
            if let Some(stored) = self.stored.clone() {
                self.merge((*stored).clone());
            }
            return Status::TooLarge;
        }
        match solutions::load(self.slot) {
            Err(Unreadable(data)) => return Status::Unreadable(data.into()),
            Ok(Some(mut other)) if self.stored.as_deref() != Some(&other) => {
                let is_new = other.source != self.stored_source();
                self.has_conflict |= is_new
                    && other.source != self.solution.source
                    && !other.source.trim().is_empty();
                self.stored = Some(Rc::new(other.clone()));
                if !is_new {
                    other.source.clone_from(&self.solution.source);
                }
                self.merge(other);
            }
            Ok(_) => {}
        }
        // The source matters more than the backups, of which the oldest go first.
        let mut smaller = (*self.solution).clone();
        while !solutions::save(self.slot, &smaller) {
            if smaller.backups.pop().is_none() {
                return Status::Refused;
            }
        }
        self.stored = Some(Rc::new(smaller));
        Status::Saved
    }

    /// Adds another solution to the backups. The editor's source wins even if the other has a later time.
    fn merge(&mut self, other: Solution) {
        let edited = other.edited.min(self.solution.edited);
        self.solution = Rc::new(self.solution.with(&Solution { edited, ..other }));
    }

    /// Keeps the document in memory for as long as storage lacks some of it.
    fn remember(&self) {
        NOT_KEPT.with_borrow_mut(|all| {
            all.retain(|it| it.slot != self.slot);
            if self.status != Status::Saved || self.stored.as_ref() != Some(&self.solution) {
                all.push(Self { has_conflict: false, ..self.clone() });
            }
            solutions::set_unsaved(all.iter().any(|it| it.status != Status::Saved));
        });
    }
}

/// Returns whether an edit keeps less than half of `old`.
fn removes_most(old: &str, new: &str) -> bool {
    let same = |(a, b): &(u8, u8)| a == b;
    let prefix = old.bytes().zip(new.bytes()).take_while(same).count();
    let suffix = old.bytes().rev().zip(new.bytes().rev()).take_while(same).count();
    old.len() >= MIN_BACKUP && prefix + suffix < old.len() / 2
}

#[cfg(test)]
pub(super) mod tests;
