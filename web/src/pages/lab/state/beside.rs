//! Keeps the model answer's run in sync with the user's run.

use coordinator_lab::TEMPLATES;

use super::{Drawing, State};
use crate::{
    pages::lab::model_run::{Model, ModelRun},
    run::store::{Action as RunAction, Move},
};

impl State {
    /// Returns the reference solution: the stage's answer, or else the template that the source is
    /// based on.
    pub(crate) fn model(&self) -> Option<Model<'_>> {
        let model = if let Some(stage) = self.open_stage() {
            Model { name: "the model answer", text: &stage.answer }
        } else {
            let name = self.parsed.program.as_ref()?.name();
            let template = TEMPLATES.iter().find(|template| template.name == name)?;
            Model { name: "the template", text: template.source }
        };
        (*model.text != **self.document.text()).then_some(model)
    }

    /// Shows the model answer's run alongside the user's.
    pub(super) fn draw_model(&mut self) {
        let beside = self.model().and_then(|model| ModelRun::new(&self.run.run, model));
        self.drawing = beside.map_or(Drawing::Messages, |it| Drawing::WithModel(Box::new(it)));
    }

    /// Moves the cursors of both runs together.
    pub(super) fn in_both(&mut self, walk: impl FnOnce(&mut ModelRun)) {
        if let Drawing::WithModel(both) = &mut self.drawing {
            walk(both);
            let cursor = both.cursors[0];
            self.act(RunAction::Move(Move::Seek(cursor)));
        }
    }

    /// Synchronises the model answer's run with the user's.
    pub(super) fn keep_beside(&mut self) {
        if matches!(&self.drawing, Drawing::WithModel(both) if !both.is_beside(&self.run.run)) {
            self.draw_model();
        }
        if let Drawing::WithModel(both) = &mut self.drawing {
            both.follow(0, self.run.cursor);
        }
    }
}
