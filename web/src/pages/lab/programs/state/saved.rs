//! Changes that displace the user's code, and their notices.

use std::{mem, rc::Rc};

use super::State;
use crate::pages::lab::{programs::document::Status, state::Part};

impl State {
    /// Replaces the source, and says what became of the previous one.
    pub(super) fn replace(&mut self, source: &str) {
        let Some(document) = &mut self.document else { return };
        if document.status == Status::TooLarge {
            self.notice = Some(
                "Your code is too large to back up, so it was not replaced. Shorten it first."
                    .into(),
            );
            return;
        }
        let starter = self.material.as_ref().and_then(|material| material.as_ref().ok());
        // The starter can always be restored, so it need not displace a backup.
        if starter.is_some_and(|it| it.starter(document.slot.language) == document.solution.source)
        {
            Rc::make_mut(&mut document.solution).source.clear();
        }
        self.shows_answer = false;
        self.front = Part::Editor;
        let previous = document.solution.source.clone();
        self.notice = document.replace(source).then(|| {
            Rc::from(if document.has_saved_backup(&previous) {
                "Your previous code is saved under Files, in “Earlier versions”."
            } else {
                "Your previous code could not be backed up in this browser. It is under Files, in “Earlier versions”, until you leave this page."
            })
        });
    }

    /// Tells the user if a save has displaced another tab's source.
    pub(super) fn report_conflict(&mut self) {
        if self.document.as_mut().is_some_and(|it| mem::take(&mut it.has_conflict)) {
            self.notice = Some(
                "This program was also changed in another tab. That version is under Files, in “Earlier versions”.".into(),
            );
        }
    }
}
