//! The state, actions and reducer of the view for programs.

use std::{mem, rc::Rc};

use coordinator_core::{
    explore::{Goal, SearchSettings},
    program::ProgramSource,
    protocol::ProtocolFamily,
    report::CaseReport,
    scenario::Scenario,
};
use coordinator_input::unix_line_ends;
use coordinator_learn::{
    program_task::ProgramTask,
    solution::{Language, Slot},
};
use coordinator_program::Checklist;
use coordinator_worker::messages::Checked;
use yew::Reducible;

use super::{Content, grading::TaskReport, material::Material};
use crate::{
    editor::{
        defaults::{PARTICIPANTS, first_search},
        frame::Command,
        part::Part,
        python::Python,
        saved::{Location, SavedDocument, Status, Storage},
    },
    platform::runner::{Error, Progress},
    routes::Screen,
    run::store::State as RunState,
};
use failure::Failure;
use owners::Owners;
pub(super) use played::{Played, parse};
pub(super) use tab::Tab;

mod failure;
mod grade;
mod owners;
mod played;
mod tab;
#[cfg(test)]
mod tests;

/// The maximum number of printed lines that are shown.
pub(super) const MAX_OUTPUT: usize = 500;

/// The state of the view.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct State {
    /// The user's program, or `None` if a recording is open.
    pub(super) document: Option<SavedDocument>,
    owners: Owners,
    /// The task or example, or `None` while it loads.
    pub(super) material: Option<Result<Material, String>>,
    /// Whether the editor shows the model answer. The user's program is unaffected.
    pub(super) shows_answer: bool,
    /// Whether the baseline checks run on the user's earlier solution, if there is one.
    pub(super) uses_own_baseline: bool,
    pub(super) played: Option<Played>,
    /// An edited run that needs replies that the recording lacks.
    pub(super) wanted: Option<Rc<RunState>>,
    /// The settings of the single search.
    pub(super) settings: SearchSettings,
    /// The number of participants of a new run or check.
    pub(super) size: u8,
    /// The kind of protocol that their goal was chosen for.
    pub(super) family: ProtocolFamily,
    pub(super) python: Python,
    /// The request that the runner is working on.
    pub(super) running: Option<(Work, Progress)>,
    /// The work that was last stopped or failed.
    pub(super) unfinished: Option<Work>,
    pub(super) checked: Option<Of<Rc<CheckResult>>>,
    pub(super) judged: Option<Of<Rc<TaskReport>>>,
    /// Whether a check has started since that result.
    pub(super) is_superseded: bool,
    /// The id of the broken line that the user has opened in place of the first failure.
    pub(super) chosen_line: Option<String>,
    /// The place at which the judged source fails.
    failure: Option<Failure>,
    pub(super) error: Option<Of<Error>>,
    /// The lines that the last request printed.
    pub(super) output: Rc<Vec<String>>,
    pub(super) front: Part,
    pub(super) tab: Tab,
    pub(super) notice: Option<Rc<str>>,
}

/// A value and the source that produced it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Of<T> {
    pub(super) source: Rc<str>,
    pub(super) value: T,
}

/// A kind of request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Work {
    Run,
    Check,
}

/// A finished model check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CheckResult {
    pub(super) settings: SearchSettings,
    pub(super) size: u8,
    pub(super) checked: Checked,
    pub(super) cases: Vec<CaseReport>,
}

/// The result of a request.
#[derive(Clone, Debug)]
pub(super) enum Finished {
    /// The link of a new run, and the scenario whose votes and faults it should repeat.
    Run(String, Option<Rc<Scenario>>),
    /// The link of the [wanted](State::wanted) run.
    Edit(String),
    Check(Rc<CheckResult>),
    Task(Rc<TaskReport>),
}

/// An action in the view.
#[derive(Clone, Debug)]
pub(super) enum Action {
    Loaded(Result<Material, String>),
    /// Updates the source after an edit.
    Type(String),
    /// Announces that the next edit replaces the whole source.
    PasteOver,
    /// Replaces the source, and backs up the previous one.
    Replace(Rc<str>),
    ShowAnswer(bool),
    /// Opens the run of a broken rule, given as a link, at its handler.
    ShowRule(String),
    /// Shows the reason of the broken line with this id.
    OpenLine(String),
    ShowTab(Tab),
    /// Shows or hides the cause of the run in which a task fails.
    ToggleCause,
    UseOwnBaseline(bool),
    Python(Python),
    Ask(SearchSettings),
    Resize(u8),
    Start(Work),
    Progress(Progress),
    Print(String),
    /// Delivers the result of a request for a source.
    Finish(Rc<str>, Result<Finished, Error>),
    /// Delivers the failure of a task whose lines are still being marked.
    FailEarly(Of<Rc<TaskReport>>),
    Stop,
    /// Plays a run that a check found in a source.
    Play(Of<String>),
    Front(Part),
    Frame(Command),
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        Self::Frame(command)
    }
}

impl State {
    /// Loads the saved program, and replaces it if the content is a copy.
    pub(super) fn new(storage: &'static dyn Storage, content: &Content) -> Self {
        let (slot, link) = match content {
            Content::Saved(slot) => (Some(*slot), None),
            Content::Recording(link) => (None, Some(link)),
            Content::Copy(language, link) => {
                (Some(Slot { task: None, language: *language }), Some(link))
            }
        };

        let played = link.map(|link| Played::recorded(link));
        let document = slot.map(|slot| SavedDocument::open(storage, Location::Program(slot)));
        let front = match &document {
            None => Part::Run,
            // A new task begins with its specification.
            Some(it) if slot.is_some_and(|slot| slot.task.is_some()) && !it.has_text() => {
                Part::Check
            }
            Some(_) => Part::Editor,
        };
        let family = played.as_ref().map_or(ProtocolFamily::AtomicCommit, Played::family);

        let mut state = Self {
            document,
            owners: Owners::new(),
            material: None,
            shows_answer: false,
            uses_own_baseline: true,
            settings: first_search(),
            size: played.as_ref().map_or(PARTICIPANTS, Played::size),
            family,
            front,
            played,
            wanted: None,
            python: Python::Unknown,
            running: None,
            unfinished: None,
            checked: None,
            judged: None,
            is_superseded: false,
            chosen_line: None,
            tab: Tab::Rules,
            failure: None,
            error: None,
            output: Rc::default(),
            notice: None,
        };

        if let Some(played) = state.played.clone() {
            state.replace(&played.source);
        }
        state
    }

    pub(super) fn slot(&self) -> Option<Slot> {
        let Location::Program(slot) = self.document.as_ref()?.location else { return None };
        Some(slot)
    }

    pub(super) const fn task(&self) -> Option<&Rc<ProgramTask>> {
        match &self.material {
            Some(Ok(Material::Task { task, .. })) => Some(task),
            _ => None,
        }
    }

    pub(super) fn checklist(&self) -> Option<&Checklist> {
        match &self.material {
            Some(Ok(Material::Task { checklist, .. })) => checklist.as_deref(),
            _ => None,
        }
    }

    /// Returns whether the program belongs to a task, which may not have loaded.
    pub(super) fn is_task(&self) -> bool {
        self.slot().is_some_and(|slot| slot.task.is_some())
    }

    /// Returns whether the editor has to wait for the task, without which it cannot fold the
    /// supplied code.
    pub(super) fn is_loading_task(&self) -> bool {
        self.material.is_none() && self.is_task()
    }

    /// Returns the source file in the recording of the current run.
    pub(super) fn recorded_source(&self) -> Option<&ProgramSource> {
        self.played.as_ref()?.state.run.scenario().program.as_ref()?.source()
    }

    /// Returns the language, unless it is one that cannot run in the browser.
    pub(super) fn language(&self) -> Option<Language> {
        let recorded = || Language::of(&self.recorded_source()?.language);
        self.slot().map(|slot| slot.language).or_else(recorded)
    }

    /// Returns the source in the editor.
    pub(super) fn source(&self) -> Option<Rc<str>> {
        match (&self.document, self.task()) {
            (Some(_), Some(task)) if self.shows_answer => {
                Some(task.answer.get(self.language()?).into())
            }
            (Some(document), _) => {
                Some(document.text().clone()).filter(|it| document.has_text() || !it.is_empty())
            }
            (None, _) => {
                self.recorded_source().and(self.played.as_ref()).map(|it| it.source.clone())
            }
        }
    }

    /// Returns whether the editor shows `source`.
    pub(super) fn is_current(&self, source: &str) -> bool {
        self.source().unwrap_or_default().as_ref() == source
    }

    pub(super) const fn is_read_only(&self) -> bool {
        self.document.is_none() || self.shows_answer
    }

    /// Returns whether the source may be sent to the runner. That of a recording may not.
    pub(super) fn can_run(&self) -> bool {
        let has_engine =
            |slot: Slot| slot.language != Language::Python || self.python == Python::Ready;
        self.slot().is_some_and(has_engine) && self.source().is_some()
    }

    /// Returns the progress of the current request if it is of this kind.
    pub(super) fn progress(&self, work: Work) -> Option<Progress> {
        self.running.filter(|(running, _)| *running == work).map(|(_, progress)| progress)
    }

    pub(super) fn title(&self) -> String {
        match (self.task(), self.slot(), &self.played) {
            (Some(task), ..) => format!("Task {}: {}", task.number, task.title),
            (None, Some(Slot { task: Some(number), .. }), _) => format!("Task {number}"),
            (None, Some(slot), _) => slot.language.name().into(),
            (None, None, played) => {
                format!("{} (recorded)", played.as_ref().map_or("", |it| it.state.run.name()))
            }
        }
    }

    /// Resets a goal that was chosen for another kind of protocol.
    fn set_family(&mut self, family: ProtocolFamily) {
        if mem::replace(&mut self.family, family) != family {
            self.settings.goal = Goal::Violated;
        }
    }

    fn load(&mut self, material: Result<Material, String>) {
        match (&material, self.language(), &mut self.document) {
            (Ok(material), Some(language), Some(document)) => {
                document.starter = material.starter(language).into();
            }
            (Err(why), _, Some(document)) if document.has_text() => {
                self.notice = Some(why.as_str().into());
            }
            _ => {}
        }
        self.material = Some(material);
    }

    /// Replaces the source, and reports where the previous one is.
    fn replace(&mut self, source: &str) {
        let Some(document) = &mut self.document else { return };
        if document.is_too_large() {
            let words =
                "Your code is too large to back up, so it was not replaced. Shorten it first.";
            self.notice = Some(words.into());
            return;
        }

        self.notice = document.replace(&unix_line_ends(source), document.now()).then(|| {
            Rc::from(if document.status == Status::Saved {
                "Your previous code is saved under Files, in “Earlier versions”."
            } else {
                "Your previous code could not be backed up in this browser. It is under Files, in \
                 “Earlier versions”, until you leave this page."
            })
        });
        self.show_answer(false);
    }

    fn finish(&mut self, source: Rc<str>, result: Result<Finished, Error>) {
        let work = self.running.take().map(|(work, _)| work);
        let wanted = self.wanted.take();
        let shown = result.and_then(|finished| match finished {
            Finished::Run(link, like) => self.show_run(source.clone(), &link, like.as_deref()),
            Finished::Edit(link) => self.complete_edit(wanted.as_deref(), &link),
            Finished::Check(value) => {
                let report = value.checked.report.clone();
                self.checked = Some(Of { source: source.clone(), value });
                let Some(link) = &report.link else { return Ok(()) };
                self.show_found(source.clone(), link, |run| {
                    run.explain(&report.asked_properties(run.scenario()));
                })
            }
            Finished::Task(value) => self.judge(&Of { source: source.clone(), value }),
        });

        if let Err(value) = shown {
            if value.needs_python {
                self.python = Python::Unknown;
            }
            self.error = Some(Of { source, value });
            self.unfinished = work;
            self.front = Part::Editor;
        }
    }

    fn start(&mut self, work: Work) {
        self.remember_owner(work);
        self.running = Some((work, Progress::default()));
        (self.error, self.unfinished, self.notice) = (None, None, None);
        self.output = Rc::default();
        if work == Work::Check {
            (self.checked, self.wanted) = (None, None);
            self.is_superseded = true;
            self.show_tab(Tab::Rules);
        }
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = (*self).clone();
        let is_typed = matches!(action, Action::Type(_));
        match action {
            Action::Loaded(material) => next.load(material),
            Action::Type(_) if next.is_read_only() => {}
            Action::Type(text) => next.document.iter_mut().for_each(|it| it.edit(&text, it.now())),
            Action::PasteOver => next.owners.is_pasting_over = true,
            Action::Replace(source) => next.replace(&source),
            Action::ShowAnswer(shown) => next.show_answer(shown),
            Action::ShowRule(link) => next.watch_rule(&link),
            Action::OpenLine(id) => next.chosen_line = Some(id),
            Action::ShowTab(tab) => next.show_tab(tab),
            Action::ToggleCause => next.toggle_cause(),
            Action::UseOwnBaseline(is_used) => next.uses_own_baseline = is_used,
            Action::Python(python) => {
                next.error.take_if(|it| it.value.needs_python && python == Python::Ready);
                next.python = python;
            }
            Action::Ask(settings) => next.settings = settings,
            Action::Resize(size) => {
                next.size = size;
                // A recording has no replies for another size, so the program has to run again.
                next.played.take_if(|played| played.size() != size);
            }
            Action::Start(work) => next.start(work),
            Action::Progress(progress) => {
                next.running = next.running.map(|(work, _)| (work, progress));
            }
            Action::Print(line) if next.output.len() < MAX_OUTPUT => {
                Rc::make_mut(&mut next.output).push(line);
            }
            Action::Print(_) => return self,
            Action::Finish(source, result) => next.finish(source, result),
            Action::FailEarly(judged) => {
                next.notice = next.judge(&judged).err().map(|error| error.message.into());
            }
            Action::Stop => {
                next.unfinished = next.running.take().map(|(work, _)| work);
                next.wanted = None;
            }
            Action::Play(Of { source, value }) => {
                next.show_tab(Tab::Run);
                next.notice = next.play(source, &value).err().map(|error| error.message.into());
            }
            Action::Front(part) => next.front = part,
            Action::Frame(Command::Run(action)) => next.act(action),
            Action::Frame(Command::Show(Screen::Play)) => next.show_tab(Tab::Run),
            Action::Frame(Command::Show(_)) => next.show_tab(Tab::Rules),
            Action::Frame(Command::Say(words)) => next.notice = Some(words),
            Action::Frame(Command::Hush) => next.notice = None,
            Action::Frame(Command::Refresh) => {
                next.document.iter_mut().for_each(SavedDocument::refresh);
            }
        }

        next.update_owners(&self, is_typed);
        let notice = next.document.as_mut().and_then(|it| it.notice.take());
        next.notice = notice.map(Rc::from).or(next.notice);
        if next == *self { self } else { Rc::new(next) }
    }
}
