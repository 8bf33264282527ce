//! Keeps the size and the settings of the check with the source that they belong to.

use std::rc::Rc;

use coordinator_engine::{
    explore::Goal,
    scenario::{Link, Scenario},
};
use coordinator_protocols::num::bounded;

use super::{RunState, State};
use crate::{
    editor::{saved::Location, stored_setup},
    routes::lab::CheckSetup,
};

impl State {
    /// Returns the content of the check form.
    pub(crate) fn setup(&self) -> CheckSetup {
        CheckSetup {
            size: bounded(self.checked_run().votes.len()),
            settings: self.settings.clone(),
        }
    }

    /// Fills in the check form for a source that has just been opened, and resizes the run.
    pub(super) fn set_up(&mut self, setup: CheckSetup) {
        self.replay();
        if let Some(run) = self.resized(setup.size) {
            (self.run, self.origin) = (Rc::new(RunState::new(&Link::new(run))), None);
        }
        self.settings = setup.settings;
    }

    /// Fills in the check form for a run from a link, which may be a smaller counterexample.
    pub(super) fn set_up_beside_run(&mut self, setup: CheckSetup) {
        self.origin = self.resized(setup.size).map(|run| run.undisturbed());
        self.settings = setup.settings;
    }

    /// Returns the checked run with the nearest possible size, unless it has that size already.
    fn resized(&self, size: u8) -> Option<Scenario> {
        let (least, most) = self.checked_run().info().participants;
        let size = size.clamp(least, most);
        (size != self.setup().size).then(|| {
            let mut resized = self.clone();
            resized.resize(size);
            resized.run.run.scenario().clone()
        })
    }

    /// Returns the location of the source in the editor, or `None` if it comes from a link.
    fn location(&self) -> Option<&Location> {
        (!self.document.is_read_only()).then_some(&self.document.saved.location)
    }

    /// Fills in the check form of the user's own source.
    pub(super) fn restore_setup(&mut self) {
        if let Some((storage, location)) = self.storage.zip(self.location()) {
            self.set_up(stored_setup::read(storage, location));
        }
    }

    pub(super) fn store_setup(&self) {
        if let Some((storage, location)) = self.storage.zip(self.location()) {
            stored_setup::write(storage, location, &self.setup());
        }
    }

    /// Restores the setup if an action has opened another of the user's sources, and otherwise stores
    /// any change to it.
    pub(super) fn follow_setup(&mut self, before: &Self) {
        if self.location() != before.location() {
            return self.restore_setup();
        }

        let family = |state: &Self| state.run.run.scenario().info().family;
        if self.location().is_some() && family(self) != family(before) {
            self.settings.goal = Goal::Violated;
        }
        if self.setup() != before.setup() {
            self.store_setup();
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_lab::TEMPLATES;
    use yew::Reducible;

    use super::*;
    use crate::{
        editor::saved::Memory,
        pages::lab::{requests::Requests, state::Action},
        routes::{LAB_PAGE, lab},
    };

    fn chosen() -> CheckSetup {
        CheckSetup::default().with_query("n=4&crashes=0&duplicates=1&goal=blocked&async")
    }

    fn after(storage: &'static Memory, actions: impl IntoIterator<Item = Action>) -> Rc<State> {
        actions.into_iter().fold(Rc::new(State::load(storage)), Reducible::reduce)
    }

    fn sender(storage: &'static Memory, text: &str) -> Rc<State> {
        let CheckSetup { size, settings } = chosen();
        let edit = Action::Type(text.into(), 0.0);
        after(storage, [edit, Action::Replay, Action::Resize(size), Action::Ask(settings)])
    }

    fn link_of(state: &State) -> Action {
        Action::Open(lab::parse(state.share().unwrap().0.trim_start_matches(LAB_PAGE)))
    }

    #[test]
    fn a_link_a_copy_and_a_reload_ask_the_checker_what_the_sender_asked() {
        let templates = TEMPLATES.iter().map(|it| format!("{}// Mine\n", it.source));
        for text in templates.chain(["lab 1 oops".into()]) {
            let (own, other) = (Memory::new(), Memory::new());
            let sent = sender(own, &text);
            let opened = after(other, [link_of(&sent)]);
            assert!(other.values.borrow().is_empty());
            let copied = opened.clone().reduce(Action::Adopt(0.0));

            for state in [opened, copied, after(own, []), after(other, [])] {
                assert_eq!((&**state.document.text(), state.setup()), (&*text, chosen()));
                assert_eq!(Requests::new(&state, None), Requests::new(&sent, None));
            }
        }
    }

    #[test]
    fn the_link_of_a_smaller_counterexample_has_the_size_of_the_check() {
        let sent = sender(Memory::new(), TEMPLATES[0].source);
        let found = Link::new(sent.resized(2).unwrap());
        let sent = sent.reduce(Action::ShowFound(found.code()));
        let opened = after(Memory::new(), [link_of(&sent)]);
        assert_eq!((opened.run.run.scenario(), opened.setup()), (&found.scenario, chosen()));
    }

    #[test]
    fn a_link_leaves_the_setup_of_the_readers_program_alone() {
        let storage = Memory::new();
        let plain = link_of(&after(Memory::new(), []));
        let opened = sender(storage, TEMPLATES[1].source).reduce(plain);
        assert_eq!(opened.setup(), CheckSetup::default());
        assert_eq!(opened.reduce(Action::Resize(2)).reduce(Action::PutAway).setup(), chosen());
        assert_eq!(after(storage, []).setup(), chosen());
    }

    #[test]
    fn a_copy_keeps_its_setup_if_storage_is_full() {
        let (sent, full) = (sender(Memory::new(), TEMPLATES[1].source), Memory::new());
        full.quota.set(Some(0));
        assert_eq!(after(full, [link_of(&sent), Action::Adopt(0.0)]).setup(), chosen());
    }
}
