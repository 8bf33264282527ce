//! Decides which sources may share Python's workers.
//!
//! A link is only ever copied into the program that belongs to no task. Storage does not record
//! where a text came from, so every text that is opened there counts as a stranger's.

use super::State;
use crate::platform::runner::Owner;

/// The owners of the two sources that a view can run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Owners {
    editor: Owner,
    /// A run stays on screen after its source is replaced, and a new fault runs that source again.
    played: Owner,
}

impl Owners {
    pub(super) fn new() -> Self {
        Self { editor: Owner::unique(), played: Owner::unique() }
    }
}

impl State {
    /// Returns the owner of the source in the editor.
    pub(in super::super) fn owner(&self) -> Owner {
        if self.is_task() { Owner::TASKS } else { self.owners.editor }
    }

    /// Returns the owner of a source, which is that of the editor or of the run on screen.
    pub(in super::super) fn owner_of(&self, source: &str) -> Owner {
        if self.is_task() || self.is_current(source) { self.owner() } else { self.owners.played }
    }

    /// Updates the owners after an action. Any change of the text but an edit opens a new document.
    pub(super) fn update_owners(&mut self, before: &Self, is_edit: bool) {
        if !is_edit && self.source() != before.source() {
            self.owners.editor = Owner::unique();
        }

        let Some(played) = &self.played else { return };
        if self.is_current(&played.source) {
            self.owners.played = self.owners.editor;
        } else if before.played.as_ref().is_none_or(|it| it.source != played.source) {
            self.owners.played = Owner::unique();
        }
    }
}
