//! The state of the design view.

use std::rc::Rc;

use coordinator_core::{
    design::{Counterexample, DesignReport},
    lab::Diagnostic,
    scenario::{Link, Scenario},
};
use coordinator_design::{Bug, Design, Pattern, find_pattern};
use coordinator_worker::{
    design,
    messages::{Reply, Unread},
};
use yew::Reducible;

use crate::{
    pages::lab::{
        frame::Command,
        saved::{Location, SavedDocument, Storage},
        state::Part,
        versions::name_of,
    },
    platform::worker::Answer,
    routes::{self, design::Content},
    run::store::{Action as RunAction, State as RunState},
};

/// The reason that a text was not replaced.
pub(super) const TOO_LARGE: &str =
    "Your design is too large to back up, so it was not replaced. Shorten it first.";

/// The status of the check of the editor's text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Check {
    Invalid(Rc<[Diagnostic]>),
    Pending,
    /// The search reached an error at this line.
    Halted(u32, String),
    /// The worker failed.
    Failed(String),
    Done(Rc<DesignReport>),
}

#[derive(Clone)]
pub(super) struct State {
    pub(super) saved: SavedDocument,
    /// The read-only source from a link, which is shown instead of the saved one.
    pub(super) linked: Option<Rc<str>>,
    pub(super) text: Rc<str>,
    pub(super) check: Check,
    /// The broken rule whose story is shown.
    pub(super) rule: Option<usize>,
    /// The run of that story, or else the one without faults.
    expected: Option<Scenario>,
    pub(super) run: Option<Rc<RunState>>,
    pub(super) front: Part,
    pub(super) notice: Option<Rc<str>>,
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
    /// The worker has answered about this source.
    Heard(Rc<str>, Box<Answer>),
    Retry,
    /// Shows the story and run of a broken rule, or the run without faults.
    Select(Option<usize>),
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        Self::Frame(command)
    }
}

impl State {
    /// Opens the content of a URL. This writes nothing, and each pattern is a document of its own.
    pub(super) fn open(storage: &'static dyn Storage, content: &Content, may_play: bool) -> Self {
        let (mut pattern, mut notice, mut run) = (None, None, None);
        match content {
            Content::Saved => {}
            Content::Run(link) => run = Some(Rc::new(RunState::new(link))),
            Content::Pattern(id) => {
                pattern = find_pattern(id).map(|(it, bug)| bug.map_or(it.id, |it| it.id));
                let unknown =
                    format!("There is no pattern called “{id}”. Choose one under Patterns.");
                notice = pattern.is_none().then(|| unknown.into());
            }
        }
        let saved = SavedDocument::open(storage, Location::Design(pattern));
        let linked = run.as_ref().and_then(|it| it.run.scenario().design());
        let linked = linked.map(|it| Rc::from(it.source()));
        let text = unix(linked.as_ref().unwrap_or_else(|| saved.text()));
        let front = if *content == Content::Saved { Part::Editor } else { Part::Run };
        Self {
            check: parse(&text),
            saved,
            linked,
            text,
            rule: None,
            expected: None,
            run,
            front,
            notice,
            is_edited: false,
            may_play,
        }
    }

    pub(super) fn title(&self) -> String {
        name_of(&self.text, "design").unwrap_or("Untitled").into()
    }

    /// Returns the pattern that the document started as, and its bug unless it is the fix.
    pub(super) fn pattern(&self) -> Option<(&'static Pattern, Option<&'static Bug>)> {
        let Location::Design(id) = self.saved.location else { return None };
        find_pattern(id?)
    }

    pub(super) fn report(&self) -> Option<&DesignReport> {
        if let Check::Done(report) = &self.check { Some(report) } else { None }
    }

    pub(super) fn counterexample(&self) -> Option<&Counterexample> {
        self.report()?.rules.get(self.rule?)?.counterexample.as_ref()
    }

    /// Returns the run, if it is one of the text in the editor.
    pub(super) fn current_run(&self) -> Option<&RunState> {
        let run = self.run.as_deref()?;
        (*run.run.scenario().design()?.source() == *self.text).then_some(run)
    }

    /// Returns whether the run is not the one that the verdict describes.
    pub(super) fn has_other_run(&self) -> bool {
        self.report().is_some()
            && self
                .current_run()
                .is_some_and(|it| Some(it.run.scenario()) != self.expected.as_ref())
    }

    /// Returns whether the run is neither at one of its ends nor stopped where the selected rule breaks.
    pub(super) fn is_midway(&self) -> bool {
        self.current_run().is_some_and(|it| {
            let broken = self.rule.and_then(|rule| it.run.trace.design_run()?.broken_at(rule));
            (1..it.run.end()).contains(&it.cursor) && (it.playing || broken != Some(it.cursor))
        })
    }

    pub(super) fn share(&self) -> Result<(String, &'static str), &'static str> {
        let run = self.current_run().ok_or(match self.check {
            Check::Pending => {
                "The design is still being checked. Share it when the verdict appears."
            }
            Check::Invalid(_) | Check::Halted(..) => {
                "A design with an error has no link. Fix it, or save a file under Files."
            }
            Check::Failed(_) | Check::Done(_) => {
                "There is no run to link to. Save a file under Files."
            }
        })?;
        let url = routes::lab::of(&run.link())
            .ok_or("The design is too long for a link. Save a file under Files.")?;
        Ok((url, "The link opens this design and its run. To embed the run, share it from Play."))
    }

    fn hear(&mut self, answer: Answer) {
        self.check = match answer {
            Ok(Reply::Design { json }) => match serde_json::from_str::<design::Answer>(&json) {
                Ok(Ok(report)) => Check::Done(report.into()),
                Ok(Err((line, message))) => Check::Halted(line, message),
                Err(_) => Check::Failed(Unread::Garbled.to_string()),
            },
            Ok(Reply::Failed(why)) | Err(why) => Check::Failed(why),
            Ok(_) => Check::Failed(Unread::Garbled.to_string()),
        };
        let Some(report) = self.report() else { return };
        // A run from a link stays, and selects the rule whose story it is.
        let kept = self.current_run().cloned();
        let own = kept.as_ref().map(|it| it.run.scenario());
        let broken = report
            .rules
            .iter()
            .enumerate()
            .filter_map(|(nth, it)| Some((nth, it.counterexample.as_ref()?)));
        let rule = broken
            .min_by_key(|(_, it)| own.is_some() && it.run.scenario().as_ref() != own)
            .map(|it| it.0);
        self.select(rule, rule.is_none() || self.pattern().is_some() && !self.is_edited);
        if let Some(kept) = kept {
            self.run = Some(kept.into());
        }
    }

    /// Opens the run of a rule. Unless it plays, it shows the moment that the verdict describes.
    fn select(&mut self, rule: Option<usize>, play: bool) {
        let Check::Done(report) = self.check.clone() else { return };
        self.rule = rule;
        self.expected = self.counterexample().map_or(&report.run, |it| &it.run).scenario();
        let speed = self.run.as_ref().map(|it| it.speed).unwrap_or_default();
        self.run = self.expected.clone().map(|scenario| {
            let state = RunState { speed, ..RunState::new(&Link::new(scenario)) };
            let broken = rule.and_then(|rule| state.run.trace.design_run()?.broken_at(rule));
            let end = RunAction::Seek(broken.unwrap_or_else(|| state.run.end()));
            Rc::new(state).reduce(if play && self.may_play { RunAction::Play } else { end })
        });
    }

    fn act(&mut self, action: RunAction) {
        self.run = self.run.take().map(|run| run.reduce(action));
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = Rc::unwrap_or_clone(self);
        match action {
            Action::Frame(Command::Run(action)) => next.act(action),
            Action::Frame(Command::Show(_)) => next.front = Part::Run,
            Action::Frame(Command::Say(words)) => next.notice = Some(words),
            Action::Frame(Command::Hush) => next.notice = None,
            Action::Frame(Command::Refresh) => next.saved.refresh(),
            Action::Front(part) => next.front = part,
            Action::Type(text) => {
                next.saved.edit(&text, next.saved.now());
                next.is_edited = true;
            }
            Action::Replace(_) if next.saved.is_too_large() => next.notice = Some(TOO_LARGE.into()),
            Action::Replace(text) => {
                let has_backup = next.saved.replace(&unix(&text), next.saved.now());
                next.notice = has_backup
                    .then(|| "Your previous text is under Files, in “Earlier versions”.".into());
                next.is_edited = false;
            }
            Action::Heard(text, answer) if text == next.text => next.hear(*answer),
            Action::Heard(..) => {}
            Action::Retry => next.check = parse(&next.text),
            Action::Select(rule) => {
                next.select(rule, false);
                next.is_edited = false;
            }
        }
        next.notice = next.saved.notice.take().map(Rc::from).or(next.notice);
        let text = unix(next.linked.as_ref().unwrap_or_else(|| next.saved.text()));
        if text != next.text {
            (next.check, next.rule, next.expected) = (parse(&text), None, None);
            next.text = text;
            next.act(RunAction::Pause);
        }
        next.into()
    }
}

fn parse(text: &str) -> Check {
    Design::parse(text).map_or_else(|errors| Check::Invalid(errors.into()), |_| Check::Pending)
}

/// Returns a text as the editor and the parser see it.
fn unix(text: &str) -> Rc<str> {
    text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n").into()
}

#[cfg(test)]
mod tests {
    use coordinator_worker::{JobQueue, messages::Request};

    use super::*;
    use crate::pages::lab::saved::Memory;

    #[test]
    fn a_verdict_belongs_to_one_text() {
        let state = Rc::new(State::open(Memory::new(), &Content::Saved, true));
        let request = Request::Design { source: state.text.to_string() };
        let (_, reply) = JobQueue::default().hear(1, request, 0.0).unwrap();
        let heard = Action::Heard(state.text.clone(), Ok(reply).into());
        let checked = state.reduce(heard.clone());
        assert!(checked.counterexample().is_some() && checked.share().is_ok());
        let edit = Action::Type(format!("{}// Mine\n", checked.text));
        let edited = checked.reduce(edit).reduce(heard);
        assert_eq!(edited.check, Check::Pending);
        assert!(edited.share().is_err());
    }
}
