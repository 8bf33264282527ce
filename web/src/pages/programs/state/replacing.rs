//! Replaces the user's program with a template, a file, an earlier version or a link's source.

use std::rc::Rc;

use coordinator_input::unix_line_ends;

use super::{Content, State};
use crate::editor::saved::Status;

impl State {
    /// Replaces the program with the source of the link that was opened, if there are both.
    pub(super) fn with_linked_source(mut self) -> Self {
        let Some((slot, source)) = self.slot().zip(self.linked_source()) else { return self };
        self.replace(&source);
        if self.document.as_ref().is_some_and(|it| it.has_refused) {
            // The user's program stays, and so it keeps its own setup.
            return Self {
                document: self.document,
                ..Self::new(self.storage, &Content::Saved(slot))
            };
        }
        self.store_setup();
        self
    }

    /// Replaces the source, and reports where the previous one is.
    pub(super) fn replace(&mut self, source: &str) {
        let Some(document) = &mut self.document else { return };
        if document.is_too_large() {
            let words =
                "Your code is too large to back up, so it was not replaced. Shorten it first.";
            self.notice = Some(words.into());
            return;
        }

        self.notice = document.replace(&unix_line_ends(source), document.now()).then(|| {
            Rc::from(if document.status == Status::Saved {
                "Your previous code is saved under Files, in “Earlier versions”."
            } else {
                "Your previous code could not be backed up in this browser. It is under Files, in \
                 “Earlier versions”, until you leave this page."
            })
        });
        self.show_answer(false);
    }
}
