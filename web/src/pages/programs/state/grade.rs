//! The result of a task's last check, and the broken line that is open.

use std::rc::Rc;

use coordinator_program::{BrokenRule, LineStatus, MarkedLine};

use super::{Of, State, Work};
use crate::{
    editor::{part::Part, saved::SavedDocument},
    pages::programs::grading::TaskReport,
    platform::runner::Error,
};

impl State {
    /// Shows a result, and records a pass of the user's own code.
    pub(super) fn judge(&mut self, judged: &Of<Rc<TaskReport>>) -> Result<(), Error> {
        let is_answer = self.is_model_answer(&judged.source);
        if is_answer && !self.shows_answer {
            return Ok(());
        }

        if judged.value.passed() && !is_answer && self.own().is_some() {
            self.document.update(|saved| saved.pass(&judged.source));
        }

        // The marks follow the failure, whose run the user may already be watching.
        let adds_only_marks = !self.is_superseded
            && self.report().is_some_and(|early| early.failure() == judged.value.failure());
        self.judged = Some(judged.clone());
        self.is_superseded = false;
        if judged.value.is_marked {
            self.chosen_line = self.open_line().map(|open| open.line.id.clone());
        }
        if adds_only_marks {
            return Ok(());
        }

        self.show_result(judged)
    }

    /// Returns whether `source` is the model answer and differs from the user's code.
    fn is_model_answer(&self, source: &Rc<str>) -> bool {
        let answer = self.task().zip(self.language()).map(|(task, it)| task.answer.get(it));
        let own = self.own().map(SavedDocument::text);
        answer == Some(&**source) && own != Some(source)
    }

    /// Switches the editor between the model answer and the user's code. The answer's marks are
    /// discarded when it closes, because they would look like the user's own.
    pub(super) fn show_answer(&mut self, is_shown: bool) {
        let is_closing = self.shows_answer && !is_shown;
        if is_closing && self.judged.as_ref().is_some_and(|it| self.is_model_answer(&it.source)) {
            self.judged = None;
        }
        let answer = self.task().cloned().zip(self.language()).filter(|_| is_shown);
        self.shows_answer = answer.is_some();
        match answer {
            Some((task, language)) => self.document.read(task.answer.get(language)),
            None if is_closing => self.document.put_away(),
            None => {}
        }
        self.front = Part::Editor;
    }

    /// Returns the last result, which may be of another source.
    pub(in super::super) fn report(&self) -> Option<&Rc<TaskReport>> {
        self.judged.as_ref().map(|judged| &judged.value)
    }

    /// Returns the last result, unless the source has changed or another check has started since.
    pub(in super::super) fn current_report(&self) -> Option<&Rc<TaskReport>> {
        let judged = self.judged.as_ref()?;
        (!self.is_superseded && self.is_current(&judged.source)).then_some(&judged.value)
    }

    pub(in super::super) fn has_stale_marks(&self) -> bool {
        self.judged.is_some() && self.current_report().is_none()
    }

    /// Returns the broken line that shows its reason: the one that was open, as long as it is
    /// broken, or else the topmost. The topmost is not known while the lines are being marked.
    pub(in super::super) fn open_line(&self) -> Option<&MarkedLine> {
        let report = self.report()?;
        let broken = || report.lines.iter().filter(|mark| mark.status == LineStatus::Broken);
        let is_marking = !report.is_marked && self.progress(Work::Check).is_some();

        let chosen = broken().find(|mark| Some(&mark.line.id) == self.chosen_line.as_ref());
        chosen.or_else(|| broken().next().filter(|_| !is_marking))
    }

    /// Returns the rule of the open line, or the rule of a failure that has no line.
    pub(in super::super) fn open_rule(&self) -> Option<&BrokenRule> {
        let report = self.report()?;
        let has_line = self.checklist().is_some() && report.first_line().is_some();
        let of_line = self.open_line().filter(|_| self.checklist().is_some());
        let of_line = of_line.and_then(|open| open.broken_rule.as_ref());
        of_line.or_else(|| report.broken_rule.as_ref().filter(|_| !has_line))
    }
}
