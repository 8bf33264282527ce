//! Saves the Lab's text, its stage and its earlier versions in `localStorage`.

use std::{ops::Deref, rc::Rc};

use yew::Reducible;

use super::{
    document::Document,
    state::{Action, OpenStage, State},
    versions::Versions,
};
use crate::{
    platform::{page, storage},
    routes,
};

const TEXT: &str = "coordinator-lab";
const VERSIONS: &str = "coordinator-lab-versions";
/// The stage of Learn that the text is written for; empty if there is none.
const STAGE: &str = "coordinator-lab-stage";

/// A [`State`] that saves itself while an action is dispatched. An effect might not run before the page is closed.
#[derive(Clone, PartialEq)]
pub(super) struct Autosaved {
    state: Rc<State>,
    /// The text that this tab last read or wrote. Any other stored text comes from another tab.
    stored: Option<Rc<str>>,
    is_saved: bool,
}

impl Autosaved {
    /// Restores the last visit, then opens the page's URL.
    pub(super) fn load() -> Self {
        let stored = storage::read(TEXT).map(Rc::from);
        let document = Document::new(stored.as_deref(), stored_versions());
        let name = storage::read(STAGE).filter(|name| !name.is_empty());
        let stage = name.map(|name| OpenStage {
            name: name.into(),
            stage: None,
            begins: false,
            before: None,
        });
        let state = Rc::new(State { stage, ..State::new(document) });
        let state = state.reduce(Action::Open(routes::lab::parse(&page::fragment())));
        Self { state, stored, is_saved: true }
    }

    /// Returns `false` if the browser refused the last write.
    pub(super) const fn is_saved(&self) -> bool {
        self.is_saved
    }

    /// Always writes both, so that storage does not pair this tab's text with another tab's stage.
    fn save_text_and_stage(&mut self, is_edit: bool) {
        if let Some(other) = storage::read(TEXT).filter(|text| self.stored.as_deref() != Some(text))
        {
            // Only an edit replaces another tab's text, and only once that text is saved as a version.
            if !is_edit {
                return;
            }
            self.state = self.state.clone().reduce(Action::Keep(other.into(), js_sys::Date::now()));
            self.is_saved = self.save_versions();
            if !self.is_saved {
                return;
            }
        }
        let (text, stage) = text_and_stage(&self.state);
        self.is_saved = storage::keep(TEXT, text);
        if self.is_saved {
            self.stored = Some(text.clone());
            if !storage::keep(STAGE, stage) {
                storage::forget(STAGE);
            }
        }
    }

    /// Merges this tab's versions with those that other tabs have saved. Returns whether it succeeded.
    fn save_versions(&self) -> bool {
        let mut all = stored_versions();
        all.merge((*self.document.versions).clone());
        storage::keep(VERSIONS, &all.to_json())
    }
}

impl Deref for Autosaved {
    type Target = State;

    fn deref(&self) -> &State {
        &self.state
    }
}

impl Reducible for Autosaved {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let state = self.state.clone().reduce(action);
        if Rc::ptr_eq(&state, &self.state) {
            return self;
        }
        let mut next = Self { state, ..(*self).clone() };
        if text_and_stage(&next) != text_and_stage(&self) {
            next.save_text_and_stage(next.document.to_save() != self.document.to_save());
        }
        if next.document.versions != self.document.versions {
            next.is_saved &= next.save_versions();
        }
        Rc::new(next)
    }
}

/// Returns the values to store. A stage counts only once its starting text has been loaded.
fn text_and_stage(state: &State) -> (&Rc<str>, &str) {
    let stage = state.stage.as_ref().filter(|open| !open.begins);
    (state.document.to_save(), stage.map_or("", |open| &open.name))
}

fn stored_versions() -> Versions {
    storage::read(VERSIONS).and_then(|list| Versions::from_json(&list)).unwrap_or_default()
}
