//! Replaces the user's program with a template, a file, an earlier version or a link's source.

use coordinator_learn::solution::Slot;

use super::{Content, State};
use crate::editor::saved::{Imported, Location, Status};

impl State {
    /// Replaces the program with the source of the link that was opened, if there are both.
    pub(super) fn with_linked_source(mut self, source: Option<&str>) -> Self {
        let Some((slot, source)) = self.slot().zip(source) else { return self };
        self.replace(source);
        if self.own().is_some_and(|it| it.has_refused || it.is_too_large()) {
            // The user's program stays, and so it keeps its own setup.
            return Self {
                document: self.document,
                ..Self::new(self.storage, &Content::Saved(slot))
            };
        }
        self.store_setup();
        self
    }

    /// Replaces the source with the solution of another task. A copy of imported code is imported
    /// code too.
    pub(super) fn start_from(&mut self, task: u8, source: &str) {
        let Some(slot) = self.slot() else { return };
        let origin = Location::Program(Slot { task: Some(task), ..slot });
        if Imported::of(self.storage, &origin).is_some()
            && !Imported::Held.store(self.storage, &Location::Program(slot))
        {
            let words = "Browser storage is full, so your code was not replaced. To make room, \
                         delete earlier versions under Files.";
            self.document.notice = Some(words.into());
            return;
        }
        self.replace(source);
    }

    /// Replaces the source, and reports where the previous one is.
    pub(super) fn replace(&mut self, source: &str) {
        let Some(own) = self.own() else { return };
        if own.is_too_large() {
            let words =
                "Your code is too large to back up, so it was not replaced. Shorten it first.";
            self.document.notice = Some(words.into());
            return;
        }

        let now = own.now();
        self.document.notice = None;
        if self.document.replace(source, now) {
            let words = if self.document.saved.status == Status::Saved {
                "Your previous code is saved under Files, in “Earlier versions”."
            } else {
                "Your previous code could not be backed up in this browser. It is under Files, in \
                 “Earlier versions”, until you leave this page."
            };
            self.document.notice.get_or_insert_with(|| words.into());
        }
        self.show_answer(false);
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_learn::solution::{Language, MAX_SOURCE};
    use yew::Reducible as _;

    use super::*;
    use crate::editor::document::DocumentCommand;
    use crate::{
        editor::{
            frame::Command,
            saved::{
                Memory, SavedDocument, Storage as _,
                sequences::{Editor, Step, assert_restorable},
            },
        },
        pages::programs::state::Action,
        routes::{lab::CheckSetup, program::Shared},
    };

    const fn slot(task: Option<u8>) -> Slot {
        Slot { task, language: Language::Python }
    }

    fn open(storage: &'static Memory, task: Option<u8>) -> Rc<State> {
        Rc::new(State::new(storage, &Content::Saved(slot(task))))
    }

    #[test]
    fn a_copy_of_an_imported_solution_is_no_baseline_and_shares_no_worker() {
        for is_imported in [false, true] {
            let storage = Memory::new();
            if is_imported {
                Imported::Held.store(storage, &Location::Program(slot(Some(1))));
            }
            let copy = open(storage, Some(2)).reduce(Action::StartFrom(1, "code".into()));
            assert!(copy.is_current("code"));
            assert_eq!(copy.baseline_owner(slot(Some(2))).is_none(), is_imported);
            assert_eq!(copy.owner() != open(storage, Some(3)).owner(), is_imported);
        }
    }

    #[test]
    fn a_refused_copy_stores_no_setup() {
        for length in [100, MAX_SOURCE + 1] {
            let (storage, mine) = (Memory::new(), "x".repeat(length));
            open(storage, None).reduce(Action::Type(mine.clone()));
            storage.quota.set(Some(storage.used() + 100));
            let before = storage.values();

            let shared = Shared::Source(Language::Python, "theirs".repeat(50).into());
            let setup = CheckSetup { size: 2, ..CheckSetup::default() };
            let state = State::new(storage, &Content::Copy(Language::Python, shared, setup));
            assert!(state.is_current(&mine));
            assert_eq!((state.setup(), storage.values()), (CheckSetup::default(), before));
        }
    }

    impl Editor for State {
        const LOCATION: Location = Location::Program(slot(None));

        fn start(storage: &'static Memory) -> Self {
            Self::new(storage, &Content::Saved(slot(None)))
        }

        fn perform(&mut self, storage: &'static Memory, step: Step) {
            let action = match step {
                Step::Type(text) => Action::Type(text),
                Step::Replace(text) => Action::Replace(text),
                Step::Refresh => Command::Document(DocumentCommand::Refresh).into(),
                Step::Adopt(text) => {
                    let shared = Shared::Source(Language::Python, text.into());
                    let copy = Content::Copy(Language::Python, shared, CheckSetup::default());
                    *self = Self::new(storage, &copy);
                    return;
                }
            };
            *self = Rc::unwrap_or_clone(Rc::new(self.clone()).reduce(action));
        }

        fn saved(&self) -> &SavedDocument {
            self.own().unwrap()
        }
    }

    #[test]
    fn each_replaced_document_can_be_restored_after_any_sequence() {
        assert_restorable::<State>();
    }
}
