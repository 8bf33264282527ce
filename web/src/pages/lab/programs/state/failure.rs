//! The line and the run with which the result of a task opens.

use std::rc::Rc;

use super::{Of, State};
use crate::{pages::lab::programs::grading::TaskReport, platform::runner::Error};

/// The place at which a solution fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    /// The line of the broken rule, or else of the cause of the run.
    line: u32,
    /// The digest of the run that opened with the result.
    run: Option<u32>,
}

impl State {
    /// Opens the run of a result, and notes the line at which it fails.
    pub(super) fn show_result(&mut self, judged: &Of<Rc<TaskReport>>) -> Result<(), Error> {
        let report = &judged.value;
        self.failure = None;

        let played = if report.harmless_rule().is_some() {
            self.show_rule();
            self.played.as_ref()
        } else if let Some(link) = report.run() {
            let asked = report.asked_property();
            self.show_found(judged.source.clone(), link, |run| run.explain(asked.as_slice()))?;
            self.played.as_ref()
        } else {
            None
        };

        let run = played.map(|played| &played.state.run);
        let cause = || run.filter(|run| run.goes_wrong())?.explanation().focus()?.line;
        let line = report.failure().and_then(|_| report.rule_line().or_else(cause));
        self.failure = line.map(|line| Failure { line, run: run.map(|run| run.digest) });
        Ok(())
    }

    /// Returns the line at which the source in the editor has failed its checks.
    pub(in super::super) fn failing_line(&self) -> Option<u32> {
        self.judged.as_ref().filter(|judged| self.is_current(&judged.source))?;
        Some(self.failure?.line)
    }

    /// Returns the [failing line](Self::failing_line), unless another run with a cause of its own is on screen.
    pub(in super::super) fn failing_line_of_run(&self) -> Option<u32> {
        let digest = self.current_run()?.state.run.digest;
        self.failing_line()
            .filter(|_| self.failure.is_some_and(|failure| failure.run == Some(digest)))
    }
}
