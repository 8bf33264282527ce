//! The state of the design view.

use std::rc::Rc;

use coordinator_design::{Bug, Pattern, find_pattern};
use coordinator_engine::scenario::{Link, Scenario};
use coordinator_explain::design::{Counterexample, DesignReport, DesignResult};
use coordinator_worker::messages::{Reply, request};
use yew::Reducible;

use super::{
    check::{Check, Progress},
    hints::{Hint, Hints},
};
use crate::{
    editor::{
        document::{Document, Revision},
        frame::Command,
        part::Part,
        saved::{Location, SavedDocument, Storage},
        versions::name_of,
    },
    routes::{
        design::Content,
        lab::{self, CheckSetup, SourceKind},
    },
    run::store::{Action as RunAction, Move, State as RunState, Transport},
};

/// The reason that a text was not replaced.
pub(super) const TOO_LARGE: &str =
    "Your design is too large to back up, so it was not replaced. Shorten it first.";
const SHARED_RUN: &str = "The link opens this design and its run, and contains the source. To embed the \
                          run, share it from Play.";
const SHARED_SOURCE: &str = "The link opens this design and checks it. It contains the source.";
const SHARED_AS_WRITTEN: &str = "The link opens this design as written, and checks it. It contains the source. A \
                                 download contains the run of the weakened design. To link to that run, share it from Play.";

/// The part of a report that has a story, by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Subject {
    Rule(usize),
    Caveat(usize),
}

impl Subject {
    /// Returns the subjects that have a counterexample: the broken rules, and then the caveats.
    fn all(report: &DesignReport) -> impl Iterator<Item = Self> {
        let rules = (0..report.rules.len()).map(Self::Rule);
        let caveats = (0..report.caveats.len()).map(Self::Caveat);
        rules.chain(caveats).filter(|subject| subject.counterexample(report).is_some())
    }

    fn counterexample(self, report: &DesignReport) -> Option<&Counterexample> {
        match self {
            Self::Rule(index) => report.rules.get(index)?.counterexample.as_ref(),
            Self::Caveat(index) => report.caveats.get(index)?.counterexample.as_ref(),
        }
    }
}

#[derive(Clone)]
pub(super) struct State {
    pub(super) document: Document,
    pub(super) check: Check,
    /// The broken rule or caveat whose story is shown.
    pub(super) subject: Option<Subject>,
    /// The run of that story, or else the one without faults.
    expected: Option<Scenario>,
    pub(super) run: Option<Rc<RunState>>,
    pub(super) hints: Hints,
    pub(super) front: Part,
    /// Whether the user has typed since a document or rule was chosen.
    pub(super) is_edited: bool,
    may_play: bool,
}

#[derive(Clone)]
pub(super) enum Action {
    Frame(Command),
    Front(Part),
    Type(String),
    /// Backs up the text and replaces it.
    Replace(Rc<str>),
    /// The worker has answered about this revision.
    Heard(Revision, Box<Reply<request::Design>>),
    /// The check of this revision has turned out to be long.
    Lasts(Revision),
    Stop,
    Retry,
    /// Shows the story and run of a subject, or the run without faults.
    Select(Option<Subject>),
    NextHint,
    HideHint,
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        Self::Frame(command)
    }
}

impl State {
    /// Opens the content of a URL. This writes nothing, and each pattern is a document of its own.
    pub(super) fn open(storage: &'static dyn Storage, content: &Content, may_play: bool) -> Self {
        let (mut pattern, mut notice, mut run, mut linked) = (None, None, None, None);
        match content {
            Content::Saved => {}
            Content::Run(link) => {
                linked = source_of(&link.scenario).map(Rc::from);
                run = Some(Rc::new(RunState::new(link)));
            }
            Content::Source(source) => linked = Some(source.clone()),
            Content::Pattern(id) => {
                pattern =
                    find_pattern(id).map(|(pattern, bug)| bug.map_or(pattern.id, |bug| bug.id));
                let unknown =
                    format!("There is no pattern called “{id}”. Choose one under Patterns.");
                notice = pattern.is_none().then(|| unknown.into());
            }
        }

        let mut document = Document::new(SavedDocument::open(storage, Location::Design(pattern)));
        document.notice = notice;
        if let Some(source) = linked {
            document.read(&source);
        }

        let front = if matches!(content, Content::Saved | Content::Source(_)) {
            Part::Editor
        } else {
            Part::Run
        };

        Self {
            check: Check::of(document.text()),
            document,
            subject: None,
            expected: None,
            run,
            hints: Hints::default(),
            front,
            is_edited: false,
            may_play,
        }
    }

    pub(super) fn title(&self) -> String {
        name_of(self.document.text(), "design").unwrap_or("Untitled").into()
    }

    /// Returns the pattern that the document started as, and its bug unless it is the fix.
    pub(super) fn pattern(&self) -> Option<(&'static Pattern, Option<&'static Bug>)> {
        let Location::Design(id) = self.document.saved.location else { return None };
        find_pattern(id?)
    }

    pub(super) fn report(&self) -> Option<&DesignReport> {
        if let Check::Done(report) = &self.check { Some(report) } else { None }
    }

    /// Returns whether the final report is a pass.
    pub(super) fn passes(&self) -> bool {
        self.report().is_some_and(|report| report.result == DesignResult::Holds)
    }

    pub(super) fn counterexample(&self) -> Option<&Counterexample> {
        self.subject?.counterexample(self.report()?)
    }

    /// Returns the diagnosis of the selected rule. A caveat has its advice instead.
    pub(super) fn diagnosis(&self) -> Option<&str> {
        let Some(Subject::Rule(_)) = self.subject else { return None };
        self.counterexample()?.diagnosis.as_deref()
    }

    /// Returns the bug that the document is an exercise for.
    pub(super) fn bug(&self) -> Option<&'static Bug> {
        self.pattern()?.1
    }

    pub(super) fn is_changed(&self) -> bool {
        *self.document.text() != self.document.saved.starter
    }

    pub(super) fn next_hint(&self) -> Option<Hint> {
        Some(self.hints.next(self.bug()?, self.diagnosis(), self.is_changed()))
    }

    /// Returns the run, if it is one of the text in the editor, or of the selected caveat's
    /// weakening of that text.
    pub(super) fn current_run(&self) -> Option<&RunState> {
        let run = self.run.as_deref()?;
        let source = source_of(run.run.scenario())?;
        (*source == **self.document.text()
            || self.expected.as_ref().and_then(source_of) == Some(source))
        .then_some(run)
    }

    /// Returns the source of the current run, if it is a weakened design. That source is never
    /// edited or saved.
    pub(super) fn weakened(&self) -> Option<&str> {
        source_of(self.current_run()?.run.scenario())
            .filter(|source| **source != **self.document.text())
    }

    /// Returns whether the lines that the current run names are those of the editor.
    pub(super) fn has_same_lines(&self) -> bool {
        self.weakened()
            .is_none_or(|source| source.lines().count() == self.document.text().lines().count())
    }

    /// Returns whether the run is not the one that the verdict describes.
    pub(super) fn has_other_run(&self) -> bool {
        self.report().is_some()
            && self
                .current_run()
                .is_some_and(|it| Some(it.run.scenario()) != self.expected.as_ref())
    }

    /// Returns whether the run is neither at one of its ends nor stopped where the selected rule
    /// breaks.
    pub(super) fn is_midway(&self) -> bool {
        self.current_run().is_some_and(|run| {
            (1..run.run.end()).contains(&run.cursor)
                && (run.is_playing() || self.broken_at(run) != Some(run.cursor))
        })
    }

    /// Returns the cursor at which the subject's rule breaks.
    fn broken_at(&self, run: &RunState) -> Option<u32> {
        let run = run.run.trace.design_run()?;
        match self.subject? {
            Subject::Rule(rule) => run.broken_at(rule),
            Subject::Caveat(_) => run.broken_at(run.rule()?),
        }
    }

    /// Returns a link to the editor's text, even while a weakened design plays. The text holds the
    /// size and the faults of its check.
    pub(super) fn share(&self) -> Result<(String, &'static str), &'static str> {
        let shared = if self.weakened().is_some() {
            let scenario = self.report().and_then(|report| report.run.scenario());
            scenario.map(|scenario| (Link::new(scenario), SHARED_AS_WRITTEN))
        } else {
            self.current_run().map(|run| (run.link(), SHARED_RUN))
        };
        let of_run = shared.and_then(|(link, about)| Some((lab::of(&link)?, about)));
        let of_source =
            || lab::of_source(SourceKind::Design, self.document.text(), &CheckSetup::default());
        of_run
            .or_else(|| Some((of_source()?, SHARED_SOURCE)))
            .ok_or("The design is too long for a link. Save a file under Files.")
    }

    fn hear(&mut self, answer: Reply<request::Design>) {
        // A reply can be on its way when the check is stopped.
        let Check::Pending(progress) = &self.check else { return };
        self.check = progress.clone().after(answer);
        let Check::Done(report) = self.check.clone() else { return };

        // A run from a link stays, and selects the subject whose story it is. A link to the start
        // of the run without faults shares only the design, so it shows the first caveat.
        let is_calm = |run: &RunState| report.run.scenario().as_ref() == Some(run.run.scenario());
        let first = Subject::all(&report).next();
        let has_caveat = matches!(first, Some(Subject::Caveat(_)));
        let kept = self
            .current_run()
            .filter(|run| !(has_caveat && run.cursor == 0 && is_calm(run)))
            .cloned();
        let subject = match &kept {
            Some(run) if has_caveat && is_calm(run) => None,
            Some(run) => {
                let scenario = |subject: &Subject| subject.counterexample(&report)?.run.scenario();
                Subject::all(&report)
                    .find(|subject| scenario(subject).as_ref() == Some(run.run.scenario()))
                    .or(first)
            }
            None => first,
        };

        self.select(
            subject,
            subject.is_none() || (has_caveat || self.pattern().is_some()) && !self.is_edited,
        );
        if let Some(kept) = kept {
            self.run = Some(kept.into());
        }
    }

    /// Opens the run of a subject. Unless it plays, it shows the moment that the verdict describes.
    fn select(&mut self, subject: Option<Subject>, play: bool) {
        let Check::Done(report) = self.check.clone() else { return };
        self.subject = subject;
        self.expected = self.counterexample().map_or(&report.run, |found| &found.run).scenario();

        let speed = self.run.as_ref().map_or_default(|run| run.speed);
        self.run = self.expected.clone().map(|scenario| {
            let state = RunState { speed, ..RunState::new(&Link::new(scenario)) };
            let end = RunAction::Move(Move::Seek(
                self.broken_at(&state).unwrap_or_else(|| state.run.end()),
            ));
            Rc::new(state).reduce(if play && self.may_play {
                RunAction::Transport(Transport::Play)
            } else {
                end
            })
        });

        let diagnosis = self.diagnosis().map(String::from);
        self.hints.follow(diagnosis.as_deref());
    }

    fn act(&mut self, action: RunAction) {
        self.run = self.run.take().map(|run| run.reduce(action));
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let revision = self.document.revision();
        let mut next = Rc::unwrap_or_clone(self);
        match action {
            Action::Frame(Command::Run(action)) => next.act(action),
            Action::Frame(Command::Show(_)) => next.front = Part::Run,
            Action::Frame(Command::Document(command)) => next.document.obey(command),
            Action::Front(part) => next.front = part,
            Action::Type(text) => {
                next.document.type_in(&text, next.document.saved.now());
                next.is_edited = true;
            }
            Action::Replace(_) if next.document.saved.is_too_large() => {
                next.document.notice = Some(TOO_LARGE.into());
            }
            Action::Replace(text) => {
                next.document.notice = None;
                if next.document.replace(&text, next.document.saved.now()) {
                    let words = "Your previous text is under Files, in “Earlier versions”.";
                    next.document.notice = Some(words.into());
                }
                next.is_edited = false;
            }
            Action::Heard(about, answer) if about == revision => next.hear(*answer),
            Action::Lasts(about) if about == revision => next.check.prolong(),
            Action::Heard(..) | Action::Lasts(_) => {}
            Action::Stop => next.check.stop(),
            Action::Retry => {
                next.check = Check::Pending(Progress { is_long: true, ..Progress::default() });
            }
            Action::Select(subject) => {
                next.select(subject, matches!(subject, Some(Subject::Caveat(_))));
                next.is_edited = false;
            }
            Action::HideHint => next.hints.shown = None,
            Action::NextHint => {
                if let Some(hint) = next.next_hint() {
                    next.hints.show(hint);
                }
            }
        }
        next.document.settle();
        if next.document.revision() != revision {
            next.check = Check::of(next.document.text());
            (next.subject, next.expected) = (None, None);
            next.act(RunAction::Transport(Transport::Pause));
        }
        next.into()
    }
}

fn source_of(scenario: &Scenario) -> Option<&str> {
    Some(scenario.design()?.source())
}

#[cfg(test)]
mod sequence_tests;
#[cfg(test)]
mod sharing_tests;
#[cfg(test)]
mod tests;

#[cfg(test)]
mod walk_tests;
