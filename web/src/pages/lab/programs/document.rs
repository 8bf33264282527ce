//! The user's program, which is saved after every change.

use std::rc::Rc;

use coordinator_learn::solution::{MAX_SOURCE, Slot, Solution};

use crate::platform::solutions::{self, Unreadable};

/// The length below which a source is not backed up when it is typed over. Short ones would evict useful backups.
const MIN_BACKUP: usize = 200;

/// A saved program that is open in the editor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Document {
    pub(super) slot: Slot,
    /// The source, or `None` until there is a saved one or the starter has loaded.
    pub(super) source: Option<Rc<str>>,
    /// The user's work. It is empty while the starter is unchanged.
    pub(super) solution: Rc<Solution>,
    pub(super) status: Status,
    /// What this tab last read or wrote. Anything else in storage comes from another tab.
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
    pub(super) fn load(slot: Slot) -> Self {
        let (stored, status) = match solutions::load(slot) {
            Ok(stored) => (stored.map(Rc::new), Status::Saved),
            Err(Unreadable(data)) => (None, Status::Unreadable(data.into())),
        };
        let source = stored.as_ref().map(|solution| solution.source.as_str().into());
        Self { slot, source, solution: stored.clone().unwrap_or_default(), status, stored }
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

    /// Records that the program has passed its task.
    pub(super) fn pass(&mut self) {
        Rc::make_mut(&mut self.solution).passed = true;
        if let Some(source) = self.source.clone() {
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
        solution.edited = now();
        self.status = self.save();
    }

    fn save(&mut self) -> Status {
        if self.solution.source.len() > MAX_SOURCE {
            // The next edit that fits overwrites the saved source, however little of it is left.
            if let Some(stored) = &self.stored {
                self.solution = Rc::new(self.solution.with(stored));
            }
            return Status::TooLarge;
        }
        match solutions::load(self.slot) {
            Err(Unreadable(data)) => return Status::Unreadable(data.into()),
            Ok(Some(other)) if self.stored.as_deref() != Some(&other) => {
                // The editor's source wins even if the other has a later time.
                let edited = other.edited.min(self.solution.edited);
                self.solution = Rc::new(self.solution.with(&Solution { edited, ..other }));
            }
            Ok(_) => {}
        }
        if !solutions::save(self.slot, &self.solution) {
            return Status::Refused;
        }
        self.stored = Some(self.solution.clone());
        Status::Saved
    }
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the time is positive")]
fn now() -> u64 {
    js_sys::Date::now() as u64
}

/// Returns whether an edit keeps less than half of `old`.
fn removes_most(old: &str, new: &str) -> bool {
    let same = |(a, b): &(u8, u8)| a == b;
    let prefix = old.bytes().zip(new.bytes()).take_while(same).count();
    let suffix = old.bytes().rev().zip(new.bytes().rev()).take_while(same).count();
    old.len() >= MIN_BACKUP && prefix + suffix < old.len() / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_large_deletion_needs_a_backup() {
        let old = "self.send(src, \"YES\")\n".repeat(20);
        assert!(removes_most(&old, "") && removes_most(&old, "x"));
        assert!(!removes_most(&old, &format!("#{old}")) && !removes_most(&old, &old[..300]));
        assert!(!removes_most("short", ""));
    }
}
