//! Changes the source and the assumptions of the open draft.

use std::rc::Rc;

use coordinator_saga::{Acceptance, Settings};

use super::{Offer, State};
use crate::{
    editor::{saved::Draft, versions::Cause},
    pages::sagas::{check::Check, repair::Repair},
};

/// Returns whether a source is empty, or has only the character that was typed over it.
fn is_cleared(source: &str) -> bool {
    source.trim().chars().count() <= 1
}

impl State {
    /// Applies an edit in the editor. Clearing the source ends its saga, and undoing that brings
    /// back its name and its assumptions.
    pub(super) fn edit(&mut self, source: &str) {
        let typed = Draft::unnamed(source);
        let other = match [&*self.draft.source, source].map(is_cleared) {
            [false, true] => Some(typed),
            [true, false] if self.draft.assumptions.is_empty() => self.with_same_source(&typed),
            _ => None,
        };

        if let Some(other) = other {
            let front = self.front;
            if !self.draft.assumptions.is_empty() {
                self.document.saved.keep(Cause::Edit);
            }
            self.switch_settings(source);
            self.document.saved.edit(source, self.document.saved.now());
            self.draft = Draft { source: source.into(), ..other };
            self.document.saved.set(self.draft.to_text());
            self.restart();
            self.front = front;
        } else {
            self.set_source(self.draft.name_after(source), source);
        }
        self.revise(true);
    }

    /// Gives another saga the default settings, or its own if it was open before the present one.
    pub(super) fn switch_settings(&mut self, source: &str) {
        let own = self.previous.as_ref().filter(|(previous, _)| previous.trim() == source.trim());
        let next = own.map_or_else(Settings::default, |(_, settings)| *settings);
        let present = self.document.saved.metadata.settings.replace(next).unwrap_or_default();
        if !is_cleared(&self.draft.source) {
            self.previous = Some((self.draft.source.clone(), present));
        }
    }

    fn set_source(&mut self, name: Rc<str>, source: &str) {
        self.document.saved.edit(source, self.document.saved.now());
        if name != self.draft.name {
            self.document.saved.set(
                Draft { name: name.clone(), ..Draft::from_text(self.document.saved.text()) }
                    .to_text(),
            );
        }
        (self.draft.name, self.draft.source) = (name, source.into());
        self.offer.take_if(|it| matches!(it, Offer::UndoFix(_)));
    }

    /// Applies the fix of a finding, unless the result that offers it is out of date.
    pub(super) fn apply_fix(&mut self, finding: usize) {
        // Another tab may have changed the source.
        self.document.saved.refresh();
        let before = Draft::from_text(self.document.saved.text());
        if self.shared.is_some() || before != self.draft {
            return;
        }
        let Some(machine) = self.check.current() else { return };
        let Some(fix) = machine.fix(finding).cloned() else { return };
        let Some(source) = fix.apply(&before.source) else { return };

        let run = machine.findings().nth(finding).map(|finding| finding.run.clone());
        self.document.saved.keep(Cause::Fix);
        self.set_source(before.name_after(&source), &source);
        self.revise(false);
        let revision = self.document.revision();
        self.repair =
            self.workflow().zip(run).map(|(workflow, run)| Repair { revision, workflow, run });

        self.refocus();
        let remaining = fix.remaining.map(|it| format!(" Left for you to do: {it}."));
        let words = format!("Applied: {}.{}", fix.title, remaining.unwrap_or_default());
        self.document.notice = Some(words.replace('`', "").into());
        (self.offer, self.followed) = (Some(Offer::UndoFix(before)), None);
    }

    pub(super) fn undo_fix(&mut self) {
        if let Some(Offer::UndoFix(before)) = self.offer.take()
            && self.shared.is_none()
        {
            self.set_source(before.name, &before.source);
            self.revise(false);
            self.refocus();
            (self.document.notice, self.followed) = (None, None);
        }
    }

    /// Saves the assumptions file that `change` returns.
    pub(super) fn assume(&mut self, change: impl FnOnce(&mut Check) -> Option<String>) {
        if self.shared.is_none()
            && let Some(text) = change(Rc::make_mut(&mut self.check))
        {
            self.draft.assumptions = text.into();
            self.document.saved.set(self.draft.to_text());
            self.revise(false);
        }
    }

    /// Accepts a defect, unless its result is out of date or the reason is blank.
    pub(super) fn accept(&mut self, finding: usize, reason: &str) {
        let reason = reason.trim();
        if reason.is_empty() {
            return;
        }
        let Some(machine) = self.check.current() else { return };
        let Some(acceptance) = machine.review.acceptance(finding, reason) else { return };

        self.assume(|check| check.save(|saved, name| saved.accept(name, acceptance)));
        self.followed = None;
        self.refocus();
    }

    /// Accepts a caveat, unless the reason is blank.
    pub(super) fn accept_caveat(&mut self, mut acceptance: Acceptance, reason: &str) {
        acceptance.reason = reason.trim().into();
        if !acceptance.reason.is_empty() {
            self.assume(|check| check.save(|saved, name| saved.accept(name, acceptance)));
            self.refocus();
        }
    }

    pub(super) fn withdraw(&mut self, acceptance: &Acceptance) {
        self.assume(|check| check.save(|saved, name| saved.revoke(name, acceptance)));
        self.followed = None;
        self.refocus();
    }

    pub(super) fn answer(&mut self, claim: &str, answer: Option<bool>) {
        self.assume(|check| check.save(|saved, name| saved.set_answer(name, claim, answer)));
        // Only the control of a saved answer outlasts the change.
        if self.detail.is_none() || answer.is_none() {
            self.refocus();
        }
    }
}
