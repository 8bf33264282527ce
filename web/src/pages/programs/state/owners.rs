//! Decides which sources may share Python's workers.
//!
//! A link is only ever copied into the program that belongs to no task. Storage does not record
//! where a text came from, so every text that is opened there counts as a stranger's. So does
//! every text of a task that an import has added to.

use std::rc::Rc;

use coordinator_learn::solution::Slot;

use super::{State, Work};
use crate::{
    editor::saved::{Imported, Location},
    platform::runner::Owner,
};

/// The owners of the sources that a view can run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Owners {
    editor: Owner,
    /// A run stays on screen after its source is replaced, and a new fault runs that source again.
    played: Owner,
    /// The editor's source at the start of the latest run, whose result may arrive after an edit.
    run: Option<(Rc<str>, Owner)>,
    /// The same for the latest check, whose findings can be played at any time.
    check: Option<(Rc<str>, Owner)>,
    /// Whether the next change of the text is another program, however similar it is.
    pub(super) is_pasting_over: bool,
}

impl Owners {
    pub(super) fn new() -> Self {
        Self {
            editor: Owner::unique(),
            played: Owner::unique(),
            run: None,
            check: None,
            is_pasting_over: false,
        }
    }

    /// Returns the owner under which a source was sent, or a new one if that is unknown.
    fn of_request(&self, source: &Rc<str>) -> Owner {
        let request = self.run.iter().chain(&self.check).find(|(sent, _)| sent == source);
        request.map_or_else(Owner::unique, |(_, owner)| *owner)
    }
}

impl State {
    /// Returns whether the program belongs to a task that no import has added to.
    fn is_own_task(&self) -> bool {
        self.is_task() && self.own().is_some_and(|it| it.imported().is_none())
    }

    /// Returns the owner under which another task's solution runs as a baseline, or `None` if it is
    /// imported and the user has not run it yet.
    pub(in super::super) fn baseline_owner(&self, slot: Slot) -> Option<Owner> {
        match Imported::of(self.storage, &Location::Program(slot)) {
            None => Some(Owner::TASKS),
            Some(Imported::Free) => Some(Owner::unique()),
            Some(Imported::Held) => None,
        }
    }

    /// Returns the owner of the source in the editor.
    pub(in super::super) fn owner(&self) -> Owner {
        if self.is_own_task() { Owner::TASKS } else { self.owners.editor }
    }

    /// Returns the owner of a source, which is that of the editor or of the run on screen.
    pub(in super::super) fn owner_of(&self, source: &str) -> Owner {
        if self.is_own_task() || self.is_current(source) {
            self.owner()
        } else {
            self.owners.played
        }
    }

    /// Records the owner of a request that is starting.
    pub(super) fn remember_owner(&mut self, work: Work) {
        let request = self.source().map(|source| (source, self.owners.editor));
        match work {
            Work::Run => self.owners.run = request,
            Work::Check => self.owners.check = request,
        }
    }

    /// Updates the owners after an action. Any change of the text but an edit opens a new document.
    pub(super) fn update_owners(&mut self, before: &Self, is_typed: bool) {
        // A deletion that makes a backup may also make room for another program.
        let backups = |state: &Self| state.own().map(|it| it.versions.clone());
        let is_edit = is_typed && !self.owners.is_pasting_over && backups(self) == backups(before);
        if !is_edit && self.source() != before.source() {
            self.owners.editor = Owner::unique();
            self.owners.is_pasting_over = false;
        }

        let Some(played) = &self.played else { return };
        if self.is_current(&played.source) {
            self.owners.played = self.owners.editor;
        } else if before.played.as_ref().is_none_or(|it| it.source != played.source) {
            self.owners.played = self.owners.of_request(&played.source);
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_learn::solution::Language;
    use yew::Reducible as _;

    use super::*;
    use crate::{
        editor::saved::{
            Memory, Storage as _,
            backup::{Backup, export},
        },
        pages::programs::{Content, state::Action},
    };

    #[test]
    fn an_imported_solution_shares_no_worker_and_is_no_baseline_until_it_has_run() {
        let slot = Slot { task: Some(2), language: Language::Python };
        let open = |storage: &'static Memory| Rc::new(State::new(storage, &Content::Saved(slot)));
        let (from, to) = (Memory::new(), Memory::new());
        let own = open(from).reduce(Action::Type("theirs".into()));
        assert_eq!((own.owner(), own.baseline_owner(slot)), (Owner::TASKS, Some(Owner::TASKS)));

        let backup = Backup::parse(&export(from.values())).unwrap();
        assert!(to.write_all(&backup.merge(&to.values(), 0.0).unwrap().entries));
        assert_eq!(open(to).baseline_owner(slot), None);

        let started = open(to).reduce(Action::Start(Work::Check));
        assert_ne!(started.owner(), Owner::TASKS);
        let baseline = started.baseline_owner(slot).unwrap();
        assert!(![Owner::TASKS, started.owner()].contains(&baseline));
    }
}
