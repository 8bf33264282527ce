//! The line and the run with which the result of a task opens.

use std::rc::Rc;

use coordinator_program::BrokenRule;

use super::{Of, Played, State, Tab, parse};
use crate::{
    editor::shown_at::shown_at,
    pages::programs::grading::TaskReport,
    platform::{media::reduced_motion, runner::Error},
    run::store::{Action as RunAction, Move, Playback, Transport},
};

/// The place at which a solution fails.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    /// The line of the broken rule, or else of the cause of the run.
    line: Option<u32>,
    /// The [positions](position) at which the runs of the result and of its rule have opened.
    opened: Vec<(u32, u32)>,
    /// The digest of the run that breaks the rule, once it has been opened.
    run_of_rule: Option<u32>,
    /// The outcome of the failing run, if the rule is broken in that same run.
    harm: Option<String>,
    /// Whether the user has asked for the cause of the run.
    shows_cause: bool,
}

impl State {
    /// Opens the run of a result, and notes the line at which it fails.
    pub(super) fn show_result(&mut self, judged: &Of<Rc<TaskReport>>) -> Result<(), Error> {
        let report = &judged.value;
        self.failure = None;

        let played = if let Some(rule) = report.harmless_rule() {
            self.show_rule(rule.link.as_deref());
            self.played.as_ref()
        } else if let Some(link) = report.run() {
            let asked = report.asked_property();
            self.show_found(judged.source.clone(), link, |run| run.explain(asked.as_slice()))?;
            self.played.as_ref()
        } else {
            None
        };

        let run = played.map(|played| &played.state.run).filter(|run| run.goes_wrong());
        let line = report.rule_line().or_else(|| run?.explanation().focus()?.line);

        let of_rule = report.broken_rule.as_ref().and_then(|it| parse(it.link.as_ref()?).ok());
        let shared = played.map(|played| &played.state.run);
        let shared = shared.filter(|run| of_rule.is_some_and(|it| it.scenario == *run.scenario()));
        let harm =
            shared.filter(|run| run.goes_wrong()).map(|run| run.explanation().outcome.clone());
        let run_of_rule = shared.map(|run| run.digest);

        let opened = played.map(position).into_iter().collect();
        let failure = Failure { line, opened, run_of_rule, harm, shows_cause: false };
        self.failure = report.failure().map(|_| failure);
        Ok(())
    }

    /// Shows the run of a broken rule at its handler, and plays on to the harm. If no harm follows, it
    /// plays up to the handler instead.
    pub(super) fn watch_rule(&mut self, link: &str) {
        self.show_tab(Tab::Run);
        self.show_rule(Some(link));
        let Some((played, judged)) = self.played.as_mut().zip(self.judged.as_ref()) else { return };
        played.state.run.explain(judged.value.asked_property().as_slice());

        if let Some(failure) = &mut self.failure {
            failure.run_of_rule = Some(played.state.run.digest);
            if !failure.opened.contains(&position(played)) {
                failure.opened.push(position(played));
            }
        }

        if reduced_motion() {
            return;
        }
        let (run, handler) = (&played.state.run, played.state.cursor);
        if run.goes_wrong() && handler < shown_at(run) {
            played.apply(RunAction::Transport(Transport::Play));
        } else {
            played.apply(RunAction::Move(Move::Home));
            Rc::make_mut(&mut played.state).playback = Playback::Playing { until: Some(handler) };
        }
    }

    pub(super) fn toggle_cause(&mut self) {
        let Some((failure, played)) = self.failure.as_mut().zip(self.played.as_mut()) else {
            return;
        };
        failure.shows_cause = !failure.shows_cause;
        if failure.shows_cause && !played.state.shows_outcome() {
            played.apply(RunAction::Move(Move::End));
        }
    }

    /// Returns how the run of the task's broken rule goes wrong, if it does.
    pub(in super::super) fn harm(&self) -> Option<&str> {
        self.failure.as_ref()?.harm.as_deref()
    }

    /// Returns the failure that the run on screen shows, if any.
    fn failure_of_run(&self) -> Option<&Failure> {
        let played = self.played.as_ref()?;
        self.judged.as_ref().filter(|judged| judged.source == played.source)?;
        let is_shown = |(digest, _): &(u32, u32)| *digest == played.state.run.digest;
        self.failure.as_ref().filter(|failure| failure.opened.iter().any(is_shown))
    }

    /// Returns the rule that the run on screen was opened to show.
    pub(in super::super) fn rule_of_run(&self) -> Option<&BrokenRule> {
        let is_shown =
            self.failure_of_run()?.run_of_rule? == self.played.as_ref()?.state.run.digest;
        self.report()?.broken_rule.as_ref().filter(|_| is_shown)
    }

    /// Returns whether the result of the task tells what is wrong with the run on screen.
    pub(in super::super) fn shows_failing_run(&self) -> bool {
        self.failure_of_run().is_some()
    }

    /// Returns whether the run's own conclusion and source marks are hidden, because they would
    /// repeat the result.
    pub(in super::super) fn hides_cause(&self) -> bool {
        self.failure_of_run().is_some_and(|failure| !failure.shows_cause)
    }

    /// Returns whether the run is still at the step at which it opened to show a failing line.
    pub(in super::super) fn is_at_failure(&self) -> bool {
        let shown = self.failure_of_run().zip(self.played.as_ref());
        shown.is_some_and(|(failure, played)| {
            failure.line.is_some() && failure.opened.contains(&position(played))
        })
    }

    /// Returns the rule that the editor marks: that of the run on screen, or else the open one.
    pub(in super::super) fn marked_rule(&self) -> Option<&BrokenRule> {
        self.rule_of_run().filter(|_| self.follows_run()).or_else(|| self.open_rule())
    }

    /// Returns the line at which the source in the editor has failed its checks.
    pub(in super::super) fn failing_line(&self) -> Option<u32> {
        self.current_report()?;
        match self.marked_rule() {
            Some(rule) => rule.line,
            None if self.report()?.broken_rule.is_some() => None,
            None => self.failure.as_ref()?.line,
        }
    }

    /// Returns the [failing line](Self::failing_line), unless another run with a cause of its own
    /// is on screen.
    pub(in super::super) fn failing_line_on_screen(&self) -> Option<u32> {
        if self.shows_failing_run() || !self.follows_run() { self.failing_line() } else { None }
    }
}

/// Returns the digest and the cursor of a run.
fn position(played: &Played) -> (u32, u32) {
    (played.state.run.digest, played.state.cursor)
}
