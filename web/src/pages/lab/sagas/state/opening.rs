//! Opens URLs, drafts and files, and reports what they replace.

use std::{mem, rc::Rc};

use coordinator_saga::TEMPLATES;

use super::{Offer, Pane, State};
use crate::{
    pages::lab::{
        sagas::played::{Played, covering_bounds},
        saved::Draft,
    },
    routes::saga::Content,
};

impl State {
    pub(in super::super) fn open(&mut self, content: Content) {
        match content {
            Content::Saved if self.shared.is_none() => {}
            Content::Saved => self.restart(),
            Content::Template(id) => {
                if let Some(template) = TEMPLATES.iter().find(|it| it.id == id) {
                    return self.replace(&Draft::of_template(template));
                }
                self.restart();
                self.notice = Some(
                    format!(
                        "There is no saga template called “{id}”. Choose one from the Files menu."
                    )
                    .into(),
                );
            }
            Content::Run(link) => {
                self.restart();
                self.played = Some(Played::of_link(&link));
                self.bounds = covering_bounds(&link.scenario);
                self.shared = Some(link);
            }
        }
    }

    /// Opens a draft. If it replaces a definition of the user's, a notice offers to undo that.
    pub(super) fn replace(&mut self, draft: &Draft) {
        let has_backup = self.saved.replace(&draft.to_text(), self.saved.now());
        // Replacing a draft with itself is no edit, so another tab's text may have been adopted instead.
        let previous = mem::replace(&mut self.draft, Draft::from_text(self.saved.text()));
        let is_other = previous.name != draft.name || previous.source != draft.source;
        self.opened = self.opened.wrapping_add(1);
        self.restart();
        if is_other && has_backup {
            let name = &previous.name;
            let words = format!("Replaced {name}. Its text is under Files, Earlier versions.");
            (self.notice, self.offer) = (Some(words.into()), Some(Offer::Undo(previous)));
        }
    }

    pub(super) fn open_files(&mut self, definition: Option<Draft>, assumptions: Option<Rc<str>>) {
        let open = &self.draft;
        let shows_assumptions = definition.is_none();
        let draft = definition.unwrap_or_else(|| open.clone());
        // A new copy of the open file keeps its assumptions.
        let keeps =
            assumptions.is_none() && draft.name == open.name && !open.assumptions.is_empty();
        let assumptions =
            if keeps { open.assumptions.clone() } else { assumptions.unwrap_or_default() };
        self.replace(&Draft { assumptions, ..draft });
        self.shows_assumptions = shows_assumptions;
        if keeps {
            let replaced = self.notice.as_deref().unwrap_or_default();
            let words = format!("{replaced} Kept your assumptions for this file name.");
            (self.notice, self.offer) = (Some(words.trim_start().into()), Some(Offer::Reset));
        }
    }

    /// Discards the results, because another saga has been opened.
    pub(super) fn restart(&mut self) {
        (self.check, self.bounds) =
            (self.check.next().into(), self.saved.metadata.bounds.unwrap_or_default());
        (self.shared, self.played, self.unplayable, self.followed) = (None, None, None, None);
        (self.notice, self.offer) = (None, None);
        (self.is_typing, self.shows_assumptions, self.front) = (false, false, Pane::Findings);
    }
}
