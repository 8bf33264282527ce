//! The link to the program in the editor.

use super::{Played, State};
use crate::{
    editor::document::normalised,
    routes::lab::{self, CheckSetup, SourceKind},
};

const WITH_RUN: &str = "The link opens a recording of this run. It contains the program’s source, \
                        and the size and settings of its check.";
const WITHOUT_RUN: &str = "The link opens this program without a run. It contains the program’s source, \
                           and the size and settings of its check.";
const WITHOUT_SOURCE: &str =
    "The link opens a recording of this run. It contains the program’s states, but not its source.";

impl State {
    /// Returns the content of the check form.
    pub(in super::super) fn setup(&self) -> CheckSetup {
        CheckSetup { size: self.size, settings: self.settings.clone() }
    }

    /// Returns the URL of the source in the editor, and a sentence about its content. The URL
    /// includes the run if that is a run of this source, and both fit.
    ///
    /// # Errors
    /// If the source has not loaded, or is too long for a link.
    pub(in super::super) fn share(&self) -> Result<(String, &'static str), &'static str> {
        let (setup, source) = (self.setup(), self.source());
        let of_run = |played: &Played| lab::of_checked_run(&played.state.link(), &setup);
        let run = self.current_run().and_then(of_run);
        let recorded = self.recorded_source().map(|it| normalised(&it.text));
        let has_source = recorded.is_some() && recorded.as_deref() == source.as_deref();

        match (run, source.zip(self.language())) {
            (Some(url), _) if has_source => Ok((url, WITH_RUN)),
            (_, Some((source, language))) => {
                let url = lab::of_source(SourceKind::Program(language), &source, &setup);
                Ok((
                    url.ok_or("This program is too long for a link. Save it as a file instead.")?,
                    WITHOUT_RUN,
                ))
            }
            (Some(url), None) => Ok((url, WITHOUT_SOURCE)),
            (None, None) if self.played.is_some() => {
                Err("This run is too long for a link. Download it as a JSON file instead.")
            }
            (None, None) => Err("The program has not loaded, so there is nothing to share."),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use coordinator_engine::scenario::Link;
    use coordinator_learn::solution::{Language, Slot};
    use coordinator_protocols::protocol::ProtocolFamily;
    use yew::Reducible;

    use super::*;
    use crate::{
        editor::{python::Python, saved::Memory},
        pages::programs::{Content, state::Action},
        routes::{LAB_PAGE, lab::Opened, program::Shared},
    };

    fn chosen() -> CheckSetup {
        CheckSetup::default().with_query("n=2&crashes=0&duplicates=1&goal=blocked&async")
    }

    fn saved(storage: &'static Memory, language: Language) -> State {
        State::new(storage, &Content::Saved(Slot { task: None, language }))
    }

    fn changed(state: State) -> Rc<State> {
        let CheckSetup { size, settings } = chosen();
        let actions = [Action::Type("fixed".into()), Action::Resize(size), Action::Ask(settings)];
        actions.into_iter().fold(Rc::new(state), Reducible::reduce)
    }

    fn link_of(state: &State) -> (Shared, CheckSetup) {
        let url = state.share().unwrap().0;
        let Opened::Shared(shared, setup) = lab::parse(url.trim_start_matches(LAB_PAGE)) else {
            panic!("{url}")
        };
        (shared, setup)
    }

    #[test]
    fn a_link_has_the_source_and_the_setup_and_only_a_copy_can_run() {
        for language in Language::ALL {
            let (own, other) = (Memory::new(), Memory::new());
            let (shared, setup) = link_of(&changed(saved(own, language)));

            let opened = Rc::new(State::new(other, &Content::Shared(shared, setup)));
            let opened = opened.reduce(Action::Python(Python::Ready));
            assert!(opened.is_current("fixed") && opened.is_read_only() && !opened.can_run());
            assert!(other.values.borrow().is_empty());

            let (shared, setup) = link_of(&opened);
            let copied = State::new(other, &Content::Copy(language, shared, setup));
            for state in [copied, saved(own, language), saved(other, language)] {
                assert_eq!((state.source(), state.setup()), (Some("fixed".into()), chosen()));
                assert!(Rc::new(state).reduce(Action::Python(Python::Ready)).can_run());
            }
        }
    }

    #[test]
    fn the_size_in_a_link_is_limited_to_the_largest_that_the_form_allows() {
        for (query, size) in [("n=64", 64), ("n=200", 64), ("n=1000", 64)] {
            let setup = CheckSetup::default().with_query(query);
            let shared = Shared::Source(Language::Python, "fixed".into());
            let copy = Content::Copy(Language::Python, shared.clone(), setup.clone());
            for content in [Content::Shared(shared, setup), copy] {
                assert_eq!(State::new(Memory::new(), &content).setup().size, size, "{query}");
            }
        }
    }

    #[test]
    fn a_link_omits_a_run_that_lacks_the_source_in_the_editor() {
        for source in ["buggy", "fixed"] {
            let mut state = Rc::unwrap_or_clone(changed(saved(Memory::new(), Language::Python)));
            let run = Played::recorded(&Link::parse("2pc-coordinator-crash").unwrap());
            state.played = Some(Played { source: source.into(), ..run });
            assert_eq!(link_of(&state).0, Shared::Source(Language::Python, "fixed".into()));
        }
    }

    #[test]
    fn a_restored_goal_survives_the_first_run_and_belongs_to_one_program() {
        let storage = Memory::new();
        changed(saved(storage, Language::Python));
        let mut reloaded = saved(storage, Language::Python);
        reloaded.set_family(ProtocolFamily::Saga);
        assert_eq!(reloaded.setup(), chosen());
        assert_eq!(saved(storage, Language::JavaScript).setup(), CheckSetup::default());
    }
}
