//! Saves the open program, its earlier versions and one solution per stage in `localStorage`.

use std::{ops::Deref, rc::Rc};

use coordinator_learn::stage::Stage;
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
/// The storage key of the open stage. The value is empty if there is none.
const STAGE: &str = "coordinator-lab-stage";

/// Each solution has its own key, so that tabs on different stages never overwrite each other.
fn solution_key(stage: &str) -> String {
    format!("coordinator-lab-solution-{stage}")
}

/// A [`State`] that saves itself while an action is dispatched. An effect might not run before the page is closed.
#[derive(Clone, PartialEq)]
pub(super) struct Autosaved {
    state: Rc<State>,
    /// The text that this tab last read or wrote. Any other stored text comes from another tab.
    stored: Option<Rc<str>>,
    /// The key and source of the solution that this tab last read or wrote.
    solution: Option<(String, Rc<str>)>,
    /// The stage being loaded, if it continues from the source in the editor.
    carried_to: Option<Rc<str>>,
    /// Whether a replaced program has yet to be written to the version list.
    has_unsaved_versions: bool,
    is_saved: bool,
}

impl Autosaved {
    /// Restores the last visit, then opens the page's URL.
    pub(super) fn load() -> Self {
        let stored = storage::read(TEXT).map(Rc::from);
        let document = Document::new(stored.as_deref(), stored_versions());
        let name = storage::read(STAGE).filter(|name| !name.is_empty());
        let solution = name.as_deref().map(solution_key).zip(stored.clone());
        // Earlier releases saved only the open program and its stage.
        if let Some((key, source)) = &solution
            && storage::read(key).is_none()
        {
            storage::keep(key, source);
        }
        let stage = name.map(|name| OpenStage {
            name: name.into(),
            stage: None,
            begins: false,
            before: None,
        });
        let state = Rc::new(State { stage, ..State::new(document) });
        let state = state.reduce(Action::Open(routes::lab::parse(&page::fragment())));
        Self {
            state,
            stored,
            solution,
            carried_to: None,
            has_unsaved_versions: false,
            is_saved: true,
        }
    }

    /// Returns `false` if the browser refused the last write.
    pub(super) const fn is_saved(&self) -> bool {
        self.is_saved
    }

    /// Applies an action, restoring the saved solution if it opens a stage.
    fn apply(&mut self, action: Action) {
        if let Action::Begin(name, Ok(stage), now) = &action
            && self.stage.as_ref().is_some_and(|open| open.begins && open.name == *name)
        {
            self.restore(name, stage, *now);
        }
        let is_next = matches!(action, Action::GoOn);
        self.state = self.state.clone().reduce(action);
        // The next stage may already have a solution, which the source in the editor must not replace.
        if is_next
            && let Some(open) = &mut Rc::make_mut(&mut self.state).stage
            && open.stage.is_none()
            && !open.begins
        {
            open.begins = true;
            self.carried_to = Some(open.name.clone());
        }
    }

    /// Loads a stage's saved solution, or else the source carried over from the previous stage, or else its starter code.
    fn restore(&mut self, name: &str, stage: &Stage, now: f64) {
        let current = self.document.to_save().clone();
        let is_solution = self
            .solution
            .as_ref()
            .is_some_and(|(key, _)| storage::read(key).as_deref() == Some(&*current));
        let is_carried = self.carried_to.take().is_some_and(|to| *to == *name);
        let saved = storage::read(&solution_key(name));
        let source = match &saved {
            Some(saved) if *saved != stage.start => saved.as_str(),
            _ if is_carried => &current,
            _ if is_solution => &stage.start,
            // `Action::Begin` loads the starter code and offers to keep the program that it replaces.
            _ => return,
        };
        let state = Rc::make_mut(&mut self.state);
        // Saved solutions stay out of the version list, where they would evict the user's other programs.
        if !is_solution && *source != *current {
            state.document.keep(&current, now);
        }
        state.begin_with(source);
        self.solution = saved.map(|saved| (solution_key(name), saved.into()));
    }

    /// Saves the solution of the open stage, if any. Returns whether it succeeded.
    fn save_solution(&mut self) -> bool {
        let (source, stage) = text_and_stage(&self.state);
        if stage.is_empty() {
            return true;
        }
        let (key, source) = (solution_key(stage), source.clone());
        let known = self.solution.as_ref().filter(|(known, _)| *known == key).map(|(_, it)| &**it);
        let other = storage::read(&key).filter(|it| **it != *source && known != Some(it));
        if other.is_some_and(|other| !self.save_version(&other)) || !storage::keep(&key, &source) {
            return false;
        }
        self.solution = Some((key, source));
        true
    }

    /// Saves another tab's source as a version. Returns whether it succeeded.
    fn save_version(&mut self, source: &str) -> bool {
        Rc::make_mut(&mut self.state).document.keep(source, js_sys::Date::now());
        self.save_versions()
    }

    /// Always writes both, so that storage does not pair this tab's text with another tab's stage.
    fn save_text_and_stage(&mut self, is_edit: bool) {
        if let Some(other) = storage::read(TEXT).filter(|text| self.stored.as_deref() != Some(text))
        {
            // Only an edit replaces another tab's text, and only once that text is saved elsewhere.
            if !is_edit {
                return;
            }
            let solution =
                storage::read(STAGE).and_then(|stage| storage::read(&solution_key(&stage)));
            self.is_saved = solution.as_ref() == Some(&other) || self.save_version(&other);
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
        let mut next = (*self).clone();
        next.apply(action);
        if Rc::ptr_eq(&next.state, &self.state) {
            return self;
        }
        // A replaced program must reach the version list before its stored copy is overwritten.
        if self.has_unsaved_versions || next.document.versions != self.document.versions {
            next.has_unsaved_versions = !next.save_versions();
        }
        if next.has_unsaved_versions {
            next.is_saved = false;
        } else if self.has_unsaved_versions || text_and_stage(&next) != text_and_stage(&self) {
            let is_saved = next.save_solution();
            next.save_text_and_stage(next.document.to_save() != self.document.to_save());
            next.is_saved &= is_saved;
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
