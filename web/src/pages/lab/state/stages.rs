//! Opens a stage and moves on to the next one.

use std::rc::Rc;

use coordinator_core::lab::TEMPLATES;
use coordinator_learn::stage::Stage;

use super::{Document, OpenStage, Part, State};

impl State {
    /// Starts the stage that is loading with `source` instead of its starter code.
    pub(in crate::pages::lab) fn begin_with(&mut self, source: &str) {
        if let Some(open) = &mut self.stage {
            open.begins = false;
            self.document = Document::new(Some(source), (*self.document.versions).clone());
            self.front = Part::Check;
        }
    }

    /// Applies a loaded stage, saving the previous source as a version.
    pub(super) fn begin(&mut self, name: &str, came: Result<Rc<Stage>, String>, now: f64) {
        let Some(open) = self.stage.as_mut().filter(|open| *open.name == *name) else { return };
        match came {
            Ok(stage) => {
                if core::mem::take(&mut open.begins) {
                    let before = &self.document.text;
                    let is_own = !TEMPLATES.iter().any(|template| *template.source == **before);
                    open.before = (is_own && **before != *stage.start).then(|| before.clone());
                    self.document.read(&stage.start);
                    self.document.adopt(now);
                    self.front = Part::Check;
                }
                open.stage = Some(stage);
                self.replay();
            }
            Err(why) => {
                self.stage = None;
                self.notice = Some(why.into());
            }
        }
    }

    /// Returns the source that the starter code replaced, until the starter code is edited.
    pub fn text_before_stage(&self) -> Option<&Rc<str>> {
        let is_new = self.open_stage().is_some_and(|stage| *stage.start == *self.document.text);
        self.stage.as_ref().filter(|_| is_new)?.before.as_ref()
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
