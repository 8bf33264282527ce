//! The state, actions and reducer of the view for programs.

use std::rc::Rc;

use coordinator_engine::{
    explore::{Goal, SearchSettings},
    program::ProgramSource,
    scenario::{FIRST, Scenario},
};
use coordinator_explain::report::CaseReport;
use coordinator_learn::{
    program_task::ProgramTask,
    solution::{Language, Slot},
};
use coordinator_program::Checklist;
use coordinator_protocols::protocol::ProtocolFamily;
use coordinator_worker::messages::Checked;
use yew::Reducible;

use super::{Content, grading::TaskReport, material::Material};
use crate::{
    editor::{
        document::Document,
        frame::Command,
        part::Part,
        python::Python,
        saved::{Imported, Location, SavedDocument, Storage},
        stored_setup,
    },
    platform::runner::{Error, Progress},
    routes::{Screen, program::Shared},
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
mod replacing;
mod sharing;
mod tab;
#[cfg(test)]
mod tests;

/// The maximum number of printed lines that are shown.
pub(super) const MAX_OUTPUT: usize = 500;

/// The state of the view.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct State {
    storage: &'static dyn Storage,
    /// The user's program. While a link is open there is none, and the link's source is shown.
    pub(super) document: Document,
    /// The language of a link that has no run.
    linked_language: Option<Language>,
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
    /// The kind of protocol that the goal was chosen for. It is unknown for a restored goal, until
    /// the program has run.
    family: Option<ProtocolFamily>,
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
    /// Does the same with the solution of another task, which is given by its number.
    StartFrom(u8, Rc<str>),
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

/// Returns the run whose protocol gives the check form its words and its limits.
pub(super) fn described_run(played: Option<&Played>) -> Scenario {
    played.map_or_else(|| FIRST.scenario(), |it| it.state.run.scenario().clone())
}

impl State {
    /// Loads the saved program, and replaces it if the content is a copy.
    pub(super) fn new(storage: &'static dyn Storage, content: &Content) -> Self {
        let (slot, shared, setup) = match content {
            Content::Saved(slot) => {
                (Some(*slot), None, stored_setup::read(storage, &Location::Program(*slot)))
            }
            Content::Shared(shared, setup) => (None, Some(shared), setup.clone()),
            Content::Copy(language, shared, setup) => {
                (Some(Slot { task: None, language: *language }), Some(shared), setup.clone())
            }
        };

        let (played, linked_language, linked) = match shared {
            Some(Shared::Recording(link)) => {
                let source = link.scenario.program.as_ref().and_then(|program| program.source());
                (Some(Played::recorded(link)), None, source.map(|it| &*it.text))
            }
            Some(Shared::Source(language, text)) => (None, Some(*language), Some(&**text)),
            None => (None, None, None),
        };

        let document = open_document(storage, slot, linked);
        let front = match slot {
            None if played.is_some() => Part::Run,
            // A new task begins with its specification.
            Some(slot) if slot.task.is_some() && !document.saved.has_text() => Part::Check,
            _ => Part::Editor,
        };

        let usual = (setup.settings.goal == Goal::Violated).then_some(ProtocolFamily::AtomicCommit);
        let family = played.as_ref().map(Played::family).or(usual);
        let (least, most) = described_run(played.as_ref()).info().participants;

        let state = Self {
            storage,
            document,
            linked_language,
            owners: Owners::new(),
            material: None,
            shows_answer: false,
            uses_own_baseline: true,
            settings: setup.settings,
            size: setup.size.clamp(least, most),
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
        };
        state.with_linked_source(linked)
    }

    /// Returns the user's saved program, unless a link is open.
    pub(super) fn own(&self) -> Option<&SavedDocument> {
        self.slot().map(|_| &self.document.saved)
    }

    fn store_setup(&self) {
        if let Some(document) = self.own() {
            stored_setup::write(self.storage, &document.location, &self.setup());
        }
    }

    pub(super) fn slot(&self) -> Option<Slot> {
        let Location::Program(slot) = self.document.saved.location else { return None };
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
            Some(Ok(Material::Task { checklist, .. })) => Some(checklist),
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
        self.slot().map(|slot| slot.language).or(self.linked_language).or_else(recorded)
    }

    /// Returns the source in the editor, unless it has not loaded or a link lacks it.
    pub(super) fn source(&self) -> Option<Rc<str>> {
        let is_typed = self.document.editable().is_some_and(SavedDocument::has_text);
        let may_be_empty = is_typed || self.linked_language.is_some();
        Some(self.document.text().clone()).filter(|text| may_be_empty || !text.is_empty())
    }

    /// Returns whether the editor shows `source`.
    pub(super) fn is_current(&self, source: &str) -> bool {
        **self.document.text() == *source
    }

    pub(super) const fn is_read_only(&self) -> bool {
        self.document.is_read_only()
    }

    /// Returns whether the source may be sent to the runner. That of a link may not.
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
            (None, None, Some(played)) => format!("{} (recorded)", played.state.run.name()),
            (None, None, None) => {
                format!("{} (shared)", self.language().map_or("", Language::name))
            }
        }
    }

    /// Resets a goal that was chosen for another kind of protocol.
    fn set_family(&mut self, family: ProtocolFamily) {
        if self.family.replace(family).is_some_and(|before| before != family) {
            self.settings.goal = Goal::Violated;
        }
    }

    fn load(&mut self, material: Result<Material, String>) {
        match (&material, self.slot()) {
            (Ok(material), Some(slot)) => {
                self.document.update(|it| it.starter = material.starter(slot.language).into());
            }
            (Err(why), Some(_)) if self.document.saved.has_text() => {
                self.document.notice = Some(why.as_str().into());
            }
            _ => {}
        }
        self.material = Some(material);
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

    fn obey(&mut self, command: Command) {
        match command {
            Command::Run(action) => self.act(action),
            Command::Show(Screen::Play) => self.show_tab(Tab::Run),
            Command::Show(_) => self.show_tab(Tab::Rules),
            Command::Document(command) => self.document.obey(command),
        }
    }

    fn start(&mut self, work: Work) {
        self.remember_owner(work);
        if let Some(document) = self.document.editable() {
            document.set_imported(Imported::Free);
        }
        self.running = Some((work, Progress::default()));
        (self.error, self.unfinished, self.document.notice) = (None, None, None);
        self.output = Rc::default();
        if work == Work::Check {
            (self.checked, self.wanted) = (None, None);
            self.is_superseded = true;
            self.show_tab(Tab::Rules);
        }
    }
}

/// Opens the program in a slot or, without one, the source of a link.
fn open_document(
    storage: &'static dyn Storage,
    slot: Option<Slot>,
    linked: Option<&str>,
) -> Document {
    if let Some(slot) = slot {
        return Document::new(SavedDocument::open(storage, Location::Program(slot)));
    }
    let mut document = Document::new(SavedDocument::unsaved());
    document.read(linked.unwrap_or_default());
    document
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = (*self).clone();
        let is_typed = matches!(action, Action::Type(_));
        match action {
            Action::Loaded(material) => next.load(material),
            Action::Type(text) => next.document.type_in(&text, next.document.saved.now()),
            Action::PasteOver => next.owners.is_pasting_over = true,
            Action::Replace(source) => next.replace(&source),
            Action::StartFrom(task, source) => next.start_from(task, &source),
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
                next.document.notice = next.judge(&judged).err().map(|error| error.message.into());
            }
            Action::Stop => {
                next.unfinished = next.running.take().map(|(work, _)| work);
                next.wanted = None;
            }
            Action::Play(Of { source, value }) => {
                next.show_tab(Tab::Run);
                next.document.notice =
                    next.play(source, &value).err().map(|error| error.message.into());
            }
            Action::Front(part) => next.front = part,
            Action::Frame(command) => next.obey(command),
        }

        next.update_owners(&self, is_typed);
        if next.setup() != self.setup() {
            next.store_setup();
        }
        next.document.settle();
        if next == *self { self } else { Rc::new(next) }
    }
}

#[cfg(test)]
mod walk_tests;
