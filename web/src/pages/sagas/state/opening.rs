//! Opens URLs, drafts and files, and reports what they replace.

use std::{iter, mem, rc::Rc};

use coordinator_engine::scenario::Link;
use coordinator_saga::{Attachment, Settings};

use super::{Detail, Offer, Pane, Shared, State};
use crate::{
    editor::saved::{Draft, EXERCISES, Imported, examples},
    pages::sagas::played::{Played, covering},
    platform::runner::Owner,
    routes::saga::Content,
    run::model::labels,
};

impl State {
    pub(in super::super) fn open(&mut self, content: Content) {
        match content {
            Content::Saved if self.shared.is_none() => {}
            Content::Saved => self.restart(),
            Content::Template(id) => {
                if let Some(template) = examples().chain(EXERCISES).find(|it| it.id == id) {
                    return self.replace(&Draft::of_template(template));
                }
                self.restart();
                self.document.notice = Some(
                    format!("There is no example called “{id}”. Choose one from the Files menu.")
                        .into(),
                );
            }
            Content::Run(link, attachment) => self.open_link(link, attachment),
        }
    }

    /// Opens the findings of a link, or its run if it names a step. A damaged attachment is
    /// reported and left out.
    fn open_link(&mut self, link: Rc<Link>, mut attachment: Option<Rc<str>>) {
        self.restart();

        let mut settings = Settings::default();
        match attachment.as_deref().map(Attachment::decode) {
            Some(Ok(decoded)) => settings = decoded.settings(),
            Some(Err(why)) => {
                (self.document.notice, attachment) =
                    (Some(labels::sentence(&why.message).into()), None);
            }
            None => {}
        }

        self.played = Some(Played::of_link(&link));
        self.settings = covering(settings, &link.scenario);
        self.front = if link.cursor.is_some() { Pane::Run } else { Pane::Findings };
        self.document.read(&link.code());
        self.shared = Some(Shared { link, attachment });
    }

    /// Opens an example or an earlier version, which may come from an import.
    pub(super) fn replace(&mut self, draft: &Draft) {
        self.replace_with(draft, draft.is_example());
    }

    /// Opens a draft, with the default settings if it has another source. If it replaces a
    /// definition of the user's, a notice offers to undo that. `is_trusted` says that its source
    /// does not come from storage.
    fn replace_with(&mut self, draft: &Draft, is_trusted: bool) {
        let settings = self.document.saved.metadata.settings;
        if draft.source.trim() != self.draft.source.trim() {
            self.switch_settings(&draft.source);
        }
        let has_backup = self.document.saved.replace(&draft.to_text(), self.document.saved.now());
        if self.document.saved.has_refused {
            self.document.saved.metadata.settings = settings;
        }

        // Replacing a draft with itself is no edit, so another tab's text may have been adopted
        // instead.
        let previous = mem::replace(&mut self.draft, Draft::from_text(self.document.saved.text()));
        let is_other = previous.name != draft.name || previous.source != draft.source;

        if is_trusted && self.draft.source == draft.source {
            self.document.saved.set_imported(Imported::Free);
        } else if self.draft.source != previous.source {
            self.document.saved.set_imported(Imported::Held);
        }

        self.opened = self.opened.wrapping_add(1);
        self.restart();
        self.front = Pane::Findings;
        self.refocus();

        if is_other && has_backup {
            let name = &previous.name;
            let words = format!("Replaced {name}. Its text is under Files, Earlier versions.");
            (self.document.notice, self.offer) = (Some(words.into()), Some(Offer::Undo(previous)));
        }
    }

    /// Opens a text. One that the user has checked before gets its name and assumptions back.
    pub(super) fn paste(&mut self, text: &str) {
        let pasted = Draft::unnamed(text);
        let known = self.with_same_source(&pasted);
        self.replace_with(
            &Draft { source: pasted.source.clone(), ..known.unwrap_or(pasted) },
            true,
        );
    }

    /// Returns the open draft or else the latest backup, if it has the source of `draft`.
    pub(super) fn with_same_source(&self, draft: &Draft) -> Option<Draft> {
        let earlier =
            self.document.saved.versions.all().iter().map(|it| Draft::from_text(&it.text));
        iter::once(self.draft.clone())
            .chain(earlier)
            .find(|it| it.source.trim() == draft.source.trim())
    }

    pub(super) fn open_files(&mut self, definition: Option<Draft>, assumptions: Option<Rc<str>>) {
        let open = &self.draft;
        let detail = definition.is_none().then_some(Detail::Scope);
        let is_trusted = definition.is_some();
        let draft = definition.unwrap_or_else(|| open.clone());

        // Assumptions may be opened before their definition.
        let waiting = (open.is_blank() && !open.assumptions.is_empty()).then(|| open.clone());
        let known = || waiting.or_else(|| self.with_same_source(&draft)).map(|it| it.assumptions);
        let assumptions = assumptions.or_else(known);

        // Only the user knows whether a file with the same name is a new copy of the same saga.
        let is_namesake = assumptions.is_none() && draft.name == open.name;
        let reusable = Some(open.assumptions.clone()).filter(|it| is_namesake && !it.is_empty());

        let assumptions = assumptions.unwrap_or_default();
        self.replace_with(&Draft { assumptions, ..draft }, is_trusted);
        self.detail = detail;
        if let Some(text) = reusable.filter(|_| !self.document.saved.has_refused) {
            let replaced = self.document.notice.as_deref().unwrap_or_default();
            let words = format!("{replaced} If this is the same saga, you can use its answers.");
            (self.document.notice, self.offer) =
                (Some(words.trim_start().into()), Some(Offer::Reuse(text)));
        }
    }

    /// Discards the results, because another saga has been opened.
    pub(super) fn restart(&mut self) {
        (self.check, self.settings) =
            (Rc::default(), self.document.saved.metadata.settings.unwrap_or_default());
        (self.shared, self.played, self.unplayable, self.followed) = (None, None, None, None);
        (self.document.notice, self.offer, self.followed_row) = (None, None, None);
        self.document.put_away();
        self.document.revise();
        (self.is_typing, self.detail, self.draft_owner) = (false, None, Owner::unique());
        self.front = if self.draft.is_blank() { Pane::Start } else { Pane::Findings };
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::editor::document::DocumentCommand;
    use crate::{
        editor::{
            frame::Command,
            saved::{
                Location, Memory, SavedDocument, Storage as _,
                backup::{Backup, export},
                sequences::{Editor, Step, assert_restorable},
            },
        },
        pages::sagas::state::Action,
    };

    #[test]
    fn imported_code_runs_only_on_request_and_shares_no_worker() {
        let (from, to) = (Memory::new(), Memory::new());
        let theirs = Draft::new("main.py", "import coordinator_saga");
        let mut state = State::load(to);
        state.update(Action::Paste("mine".into()));
        assert_eq!((state.is_held(), state.owner()), (false, Owner::SAGAS));
        State::load(from).update(Action::Replace(theirs.clone()));

        let backup = Backup::parse(&export(from.values())).unwrap();
        assert!(to.write_all(&backup.merge(&to.values(), 0.0).unwrap().entries));
        state.update(Command::Document(DocumentCommand::Refresh).into());
        assert_eq!(state.draft, theirs);
        for action in [Action::Retry, Action::ResetAssumptions, Action::Type("import os".into())] {
            state.update(action);
            assert!(state.is_held() && State::load(to).is_held());
        }

        let mut owners = vec![Owner::SAGAS, state.owner()];
        for (action, is_held) in
            [(Action::Paste("new".into()), false), (Action::Replace(theirs), true)]
        {
            state.update(action);
            assert_eq!(state.is_held(), is_held);
            assert!(!owners.contains(&state.owner()));
            owners.push(state.owner());
        }
        state.update(Action::RunImported);
        assert!(!State::load(to).is_held());
    }

    #[test]
    fn a_saga_that_is_pasted_again_keeps_its_answers_and_another_gets_none() {
        let mut state = State::load(Memory::new());
        let mine = Draft { assumptions: "version: 1".into(), ..Draft::new("a.json", "{}") };
        state.update(Action::Replace(mine.clone()));
        state.update(Action::Paste("{}".into()));
        assert_eq!(state.draft, mine);

        state.update(Action::Paste("{ \"other\": 1 }".into()));
        assert_eq!(&*state.draft.assumptions, "");
        state.update(Action::Paste("{}\n".into()));
        assert_eq!(state.draft.assumptions, mine.assumptions);
    }

    const FIRST: &str = "version: 1\nsteps:\n  Reserve: { compensation: Release }\n";
    const SECOND: &str = "version: 1\nsteps:\n  Pay: { compensation: Refund }\n";

    /// Opens a saga that has a name, an answer and a bound of its own.
    fn with_choices(storage: &'static Memory) -> State {
        let (mut state, mut settings) = (State::load(storage), Settings::default());
        settings.bounds.steps = 0;
        let draft = Draft { assumptions: "# Yes".into(), ..Draft::new("template.yaml", FIRST) };
        state.update(Action::Replace(draft));
        state.update(Action::Configure(settings));
        state
    }

    #[test]
    fn another_saga_inherits_neither_answers_nor_bounds_in_any_tab() {
        let definition = Some(Draft::new("template.yaml", SECOND));
        let file = Action::OpenFiles { definition, assumptions: None };
        let typed = |text: &str| Action::Type(text.into());
        for (actions, name) in [
            (vec![Action::Paste(SECOND.into())], "saga.yaml"),
            (vec![Action::Replace(Draft::new("b.yaml", SECOND))], "b.yaml"),
            (vec![file.clone()], "template.yaml"),
            (vec![typed(""), file], "template.yaml"),
            (vec![typed(""), typed(SECOND)], "saga.yaml"),
            (vec![typed("v"), typed(SECOND)], "saga.yaml"),
        ] {
            let storage = Memory::new();
            let (mut state, mut idle) = (with_choices(storage), State::load(storage));
            for action in actions.clone() {
                state.update(action);
            }
            idle.update(Command::Document(DocumentCommand::Refresh).into());

            for tab in [state, idle, State::load(storage)] {
                let expected = (Draft::new(name, SECOND), Settings::default());
                assert_eq!((tab.draft, tab.settings), expected, "{actions:?}");
            }
        }
    }

    #[test]
    fn an_undone_replacement_or_deletion_restores_the_settings() {
        let own = with_choices(Memory::new());
        let typed = |text: &str| Action::Type(text.into());
        for actions in [
            [Action::Paste(SECOND.into()), Action::Replace(own.draft.clone())],
            [typed(""), typed(&own.draft.source)],
        ] {
            let mut state = with_choices(Memory::new());
            for action in actions {
                state.update(action);
            }
            assert_eq!((&state.draft, state.settings), (&own.draft, own.settings));
        }
    }

    #[test]
    fn clearing_a_short_source_keeps_its_assumptions_in_a_version() {
        let mut state = State::load(Memory::new());
        state
            .update(Action::OpenFiles { definition: None, assumptions: Some("version: 1".into()) });
        for text in ["v", "ve", "v"] {
            state.update(Action::Type(text.into()));
        }
        let mut versions = state.document.saved.versions.all().iter();
        assert!(versions.any(|it| &*Draft::from_text(&it.text).assumptions == "version: 1"));
    }

    #[test]
    fn an_edit_keeps_the_choices_and_an_undone_deletion_restores_the_answers() {
        let mut state = with_choices(Memory::new());
        let (draft, settings) = (state.draft.clone(), state.settings);
        for source in [SECOND, FIRST] {
            state.update(Action::Type(source.into()));
        }
        state.update(Action::Paste(FIRST.into()));
        assert_eq!((&state.draft, state.settings), (&draft, settings));

        for source in ["", FIRST] {
            state.update(Action::Type(source.into()));
        }
        assert_eq!(state.draft, draft);
    }

    impl Editor for State {
        const LOCATION: Location = Location::Saga;

        fn start(storage: &'static Memory) -> Self {
            Self::load(storage)
        }

        fn perform(&mut self, _: &'static Memory, step: Step) {
            self.update(match step {
                Step::Type(text) => Action::Type(text.as_str().into()),
                Step::Replace(text) => Action::Replace(Draft::from_text(&text)),
                Step::Adopt(text) => Action::Paste(text.as_str().into()),
                Step::Refresh => Command::Document(DocumentCommand::Refresh).into(),
            });
        }

        fn saved(&self) -> &SavedDocument {
            &self.document.saved
        }
    }

    #[test]
    fn each_replaced_document_can_be_restored_after_any_sequence() {
        assert_restorable::<State>();
    }
}
