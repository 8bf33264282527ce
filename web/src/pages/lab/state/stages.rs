//! Opens a stage and moves on to the next one.

use std::{mem, rc::Rc};

use coordinator_learn::stage::Stage;

use super::{Document, Drawing, OpenStage, Part, State};
use crate::{
    editor::saved::{Location, SavedDocument, Storage},
    routes::lab,
};

impl State {
    /// Restores the last visit, with its stage.
    pub(in crate::pages::lab) fn load(storage: &'static dyn Storage) -> Self {
        let saved = SavedDocument::open_last(storage);
        let stage = match saved.location.clone() {
            Location::Stage(name) => {
                Some(OpenStage { name, stage: None, begins: false, before: None })
            }
            _ => None,
        };
        let mut state = Self { stage, storage: Some(storage), ..Self::new(Document::new(saved)) };
        state.restore_setup();
        state
    }

    /// Applies a loaded stage. It opens the stage's saved solution, or else the source carried over
    /// from the previous stage, or else the starter code.
    pub(super) fn begin(&mut self, name: &str, loaded: Result<Rc<Stage>, String>, now: f64) {
        let Some(open) = self.stage.as_mut().filter(|open| *open.name == *name) else { return };
        let stage = match loaded {
            Ok(stage) => stage,
            Err(why) => {
                self.document.notice = Some(why.into());
                return self.leave_stage();
            }
        };

        let (location, is_carried) = (Location::Stage(name.into()), !mem::take(&mut open.begins));
        let saved = &self.document.saved;
        if saved.location == location {
            self.document.update(|saved| saved.starter = stage.start.as_str().into());
        } else {
            let text = saved.text();
            let is_own = saved.location == Location::Lab && saved.is_work(text);
            open.before = (is_own && **text != *stage.start).then(|| text.clone());
            self.document.update(|saved| saved.move_to(location, &stage.start, is_carried, now));
            self.front = Part::Check;
        }

        open.stage = Some(stage);
        self.replay();
    }

    /// Closes the stage and opens the program outside the stages, or a copy of the solution if
    /// there is none.
    pub(super) fn leave_stage(&mut self) {
        self.open_own_program(true);
    }

    /// Opens the program outside the stages. If there is none and `is_carried` is set, it starts
    /// with the current text.
    pub(super) fn open_own_program(&mut self, is_carried: bool) {
        self.stage = None;
        if matches!(self.drawing, Drawing::WithModel(_)) {
            self.drawing = Drawing::Messages;
        }
        if self.document.saved.location != Location::Lab {
            self.document.update(|saved| {
                saved.move_to(Location::Lab, &Location::Lab.starter(), is_carried, saved.now());
            });
        }
    }

    /// Returns the root-relative URL of the user's document, unless a link is open or a stage is
    /// still loading.
    pub(crate) fn own_address(&self) -> Option<String> {
        match (&self.document.saved.location, &self.stage) {
            _ if self.document.is_read_only() => None,
            (Location::Stage(name), Some(open)) if open.name == *name => Some(lab::of_stage(name)),
            (_, Some(_)) => None,
            (_, None) => Some(lab::own_program()),
        }
    }

    /// Returns the source that the starter code replaced, until the starter code is edited.
    pub(crate) fn text_before_stage(&self) -> Option<&Rc<str>> {
        let is_new = self.open_stage().is_some_and(|stage| *stage.start == **self.document.text());
        if is_new { self.stage.as_ref()?.before.as_ref() } else { None }
    }

    /// Restores the source that the starter code replaced.
    pub(super) fn resume(&mut self, now: f64) {
        if let Some(text) = self.text_before_stage().cloned() {
            self.document.type_in(&text, now);
            self.replay();
        }
    }

    /// Opens the next stage, keeping the source if that stage builds on it.
    pub(super) fn go_on(&mut self) {
        let stage = self.stage.as_ref().and_then(|open| open.stage.as_ref());
        if let Some(next) = stage.and_then(|stage| stage.next.as_ref()) {
            let (name, begins) = (next.name.as_str().into(), !next.goes_on);
            self.stage = Some(OpenStage { name, stage: None, begins, before: None });
        }
    }
}

#[cfg(test)]
mod tests;
