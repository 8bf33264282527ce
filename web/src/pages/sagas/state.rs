//! The state of the saga view, and its reducer.

mod action;
mod editing;
mod opening;
mod recording;
mod selection;
#[cfg(test)]
mod tests;

use std::{mem, rc::Rc};

use coordinator_engine::scenario::Link;
use coordinator_learn::solution::Language;
use coordinator_saga::Settings;
use coordinator_worker::messages::{Reply, request};
use coordinator_worker::saga::Input;
use coordinator_workflow::{StateId, Workflow};
use yew::Reducible;

use super::{
    check::{Check, FindingKey},
    played::Played,
    repair::Repair,
};
use crate::{
    editor::{
        document::{Document, DocumentCommand},
        frame::Command,
        python::Python,
        saved::{Draft, Location, SavedDocument, Storage},
    },
    platform::runner::Owner,
    routes,
    run::store::{Action as RunAction, Move, Transport},
};
pub(super) use action::Action;

/// A pane. Narrow screens show one at a time, and wide ones show the run in place of the source and
/// the findings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pane {
    /// The paste box and the examples, which fill the page.
    Start,
    Source,
    Findings,
    Steps,
    Run,
}

impl Pane {
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Start => "Start",
            Self::Source => "Source",
            Self::Findings => "Findings",
            Self::Steps => "Steps",
            Self::Run => "Run",
        }
    }
}

/// Content that takes the place of the findings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Detail {
    Requirements,
    /// The assumptions, the answers and the bounds.
    Scope,
}

/// A link that is shown instead of the user's draft.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Shared {
    pub(super) link: Rc<Link>,
    /// The encoded attachment, if the link has a valid one.
    pub(super) attachment: Option<Rc<str>>,
}

/// A remedy that a notice offers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Offer {
    /// Opens the draft that was replaced.
    Undo(Draft),
    /// Restores the name and the source from before a fix. Any other edit withdraws this offer.
    UndoFix(Draft),
    /// Applies the assumptions of the replaced file, which had the same name.
    Reuse(Rc<str>),
}

/// The state of the view.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct State {
    /// The encoded draft. Its revision also changes with the settings.
    pub(super) document: Document,
    /// The decoded form of the saved text.
    pub(super) draft: Draft,
    /// The number of drafts opened before this one.
    pub(super) opened: u32,
    pub(super) shared: Option<Shared>,
    pub(super) settings: Settings,
    /// The source of the saga that was open before this one, and its settings, which *Undo* restores.
    previous: Option<(Rc<str>, Settings)>,
    pub(super) check: Rc<Check>,
    pub(super) python: Python,
    /// The owner of the open draft, once an import has added to the saga.
    draft_owner: Owner,
    pub(super) played: Option<Played>,
    /// The reason why the selected run is not in the player.
    pub(super) unplayable: Option<Rc<str>>,
    /// Whether the last change was an edit, whose result must not distract from the editor.
    pub(super) is_typing: bool,
    /// The number of requests to select a line in the editor, and the last such line.
    pub(super) jump: (u32, u32),
    pub(super) front: Pane,
    pub(super) detail: Option<Detail>,
    /// The number of actions that have removed the control which caused them.
    pub(super) refocus: u32,
    pub(super) offer: Option<Offer>,
    /// The finding to select again after an edit. It outlasts a syntax error.
    followed: Option<FindingKey>,
    /// The title of the row to open again after an edit, if it is still harmful.
    followed_row: Option<String>,
    /// The run to replay when the result of the last fix arrives.
    repair: Option<Repair>,
}

impl State {
    /// Restores the last visit.
    pub(super) fn load(storage: &'static dyn Storage) -> Self {
        let mut saved = SavedDocument::open(storage, Location::Saga);
        let draft = Draft::from_text(saved.text());
        Self {
            settings: *saved.metadata.settings.get_or_insert_default(),
            front: if draft.is_blank() { Pane::Start } else { Pane::Findings },
            draft,
            opened: 0,
            document: Document::new(saved),
            shared: None,
            previous: None,
            check: Rc::default(),
            python: Python::Unknown,
            draft_owner: Owner::unique(),
            played: None,
            unplayable: None,
            is_typing: false,
            jump: (0, 0),
            detail: None,
            refocus: 0,
            offer: None,
            followed: None,
            followed_row: None,
            repair: None,
        }
    }

    pub(super) fn title(&self) -> String {
        let program = self.shared.as_ref().and_then(|it| it.link.scenario.program.as_ref());
        program.map_or(&*self.draft.name, |it| it.name()).into()
    }

    /// Returns the language of the code to run. While a link is open there is none, so nothing
    /// runs.
    pub(super) fn language(&self) -> Option<Language> {
        if self.shared.is_some() { None } else { self.draft.language() }
    }

    /// Returns the saga to check, unless it is [code](Self::language).
    pub(super) fn input(&self) -> Input {
        let Draft { source, assumptions, .. } = &self.draft;
        let file =
            || Input::File { source: source.to_string(), assumptions: assumptions.to_string() };
        self.shared.as_ref().map_or_else(file, |it| Input::Link {
            code: it.link.code(),
            attachment: it.attachment.as_deref().map(String::from),
        })
    }

    pub(super) fn workflow(&self) -> Option<Rc<Workflow>> {
        self.check.machine()?.workflow.clone()
    }

    /// Returns whether the selected run goes wrong although the check has not reported it.
    pub(super) fn is_run_outside(&self) -> bool {
        self.played.as_ref().is_some_and(Played::is_unreported_violation)
    }

    /// Returns the URL to share and its confirmation, or the reason that there is none.
    pub(super) fn share(&self) -> Result<(String, &'static str), &'static str> {
        let played = match &self.played {
            Some(played) if self.front != Pane::Start => played,
            _ => return Err("There is no run to share yet."),
        };
        let machine = self.check.current();
        let machine = machine
            .ok_or("The run is out of date. Wait for the check to finish, then share it.")?;

        let link = Link { cursor: None, ..played.state.link() };
        let url = routes::saga::of_run(&link, machine.attachment.as_deref());
        let url = url
            .ok_or("This saga is too large for a link. Download the run as a JSON file instead.")?;
        Ok((
            url,
            "The link opens these findings, their advice and your assumptions. \
             It contains the names of steps, services and errors, but not your file.",
        ))
    }

    /// Marks the results as out of date, which starts a check.
    fn revise(&mut self, is_typing: bool) {
        self.document.revise();
        Rc::make_mut(&mut self.check).outdate();
        self.is_typing = is_typing;
    }

    fn hear(&mut self, answer: Reply<request::Saga>) {
        if !Rc::make_mut(&mut self.check).hear(answer) {
            return;
        }
        if let (Some(_), Some(played)) = (&self.shared, &self.played)
            && played.origin.is_none()
        {
            return self.recognise_shared_run();
        }
        self.show_machine();
    }

    fn show(&mut self, pane: Pane) {
        if pane == Pane::Start && self.shared.is_some() {
            self.restart();
        }

        let is_tab = |it| matches!(it, Pane::Source | Pane::Findings | Pane::Steps);
        let before = mem::replace(&mut self.front, pane);
        if !is_tab(before) || !is_tab(pane) {
            self.refocus();
        }

        if let Some(played) = &mut self.played {
            played.apply(RunAction::Transport(Transport::Pause));
            if pane == Pane::Run {
                played.apply(RunAction::Move(Move::Seek(0)));
                played.start(true);
            }
        }
    }

    const fn refocus(&mut self) {
        self.refocus = self.refocus.wrapping_add(1);
    }

    fn show_line(&mut self, line: u32) {
        if line > 0 && self.shared.is_none() {
            self.front = Pane::Source;
            self.jump = (self.jump.0.wrapping_add(1), line);
        }
    }

    fn show_state(&mut self, id: StateId) {
        let workflow = self.workflow();
        let state = workflow.as_ref().and_then(|it| it.definition().states.get(usize::from(id.0)));
        self.show_line(state.map_or(0, |it| it.line));
    }

    fn configure(&mut self, settings: Settings) {
        self.settings = settings;
        if self.shared.is_none() {
            self.document.saved.metadata.settings = Some(settings);
            self.document.saved.save();
        }
        self.revise(false);
    }

    fn apply(&mut self, action: Action) {
        match action {
            Action::Open(content) => self.open(content),
            Action::Replace(draft) => self.replace(&draft),
            Action::Paste(text) => self.paste(&text),
            Action::OpenFiles { definition, assumptions } => {
                self.open_files(definition, assumptions);
            }
            Action::Type(text) => self.edit(&text),
            Action::Assume(task, assumption) => self.assume(|it| it.assume(&task, assumption)),
            Action::Answer(claim, answer) => self.answer(&claim, answer),
            Action::Accept(finding, reason) => self.accept(finding, &reason),
            Action::AcceptCaveat(acceptance, reason) => self.accept_caveat(acceptance, &reason),
            Action::Withdraw(acceptance) => self.withdraw(&acceptance),
            Action::ApplyFix(finding) => self.apply_fix(finding),
            Action::NextFinding => self.next_finding(),
            Action::UndoFix => self.undo_fix(),
            Action::ResetAssumptions => self.open_files(None, Some("".into())),
            Action::Configure(settings) => self.configure(settings),
            Action::RunImported => self.run_imported(),
            Action::Retry => self.revise(false),
            Action::Heard(revision, answer) if revision == self.document.revision() => {
                self.hear(*answer);
            }
            Action::Unrecorded(revision, problem) if revision == self.document.revision() => {
                self.fail(problem);
            }
            Action::Heard(..) | Action::Unrecorded(..) => {}
            Action::Python(python) => self.set_python(python),
            Action::SelectMachine(index) => self.select_machine(index),
            Action::SelectRow(row) => self.select_row(row),
            Action::WatchRow(row) => {
                self.select_row(Some(row));
                self.show(Pane::Run);
            }
            Action::ToggleFold => Rc::make_mut(&mut self.check).is_unfolded ^= true,
            Action::SelectFinding(finding) => self.select(Some(finding)),
            Action::Watch(finding) => {
                self.select(finding);
                self.show(Pane::Run);
            }
            Action::ShowLine(line) => self.show_line(line),
            Action::ShowState(id) => self.show_state(id),
            Action::ShowDetail(detail) => {
                (self.front, self.detail) = (Pane::Findings, detail);
                self.refocus();
            }
            Action::Front(pane) => self.show(pane),
            Action::Frame(command) => self.obey(command),
        }
    }

    fn obey(&mut self, command: Command) {
        match command {
            Command::Run(action) => self.played.iter_mut().for_each(|it| it.apply(action.clone())),
            Command::Show(_) => {}
            Command::Document(command) => {
                if matches!(command, DocumentCommand::Say(_) | DocumentCommand::Hush) {
                    self.offer = None;
                }
                self.document.obey(command);
            }
        }
    }

    /// Applies an action, and checks the saved text again if another tab has edited it.
    fn update(&mut self, action: Action) {
        let before = self.document.saved.text().clone();
        self.apply(action);

        if *self.document.saved.text() != before {
            let old = mem::replace(&mut self.draft, Draft::from_text(self.document.saved.text()));
            if old != self.draft && self.shared.is_none() {
                self.draft_owner = Owner::unique();
                self.settings = self.document.saved.metadata.settings.unwrap_or_default();
                // The results hold the parsed assumptions, which the next change would write over
                // another tab's.
                if old.name != self.draft.name
                    || old.assumptions != self.draft.assumptions
                    || old.is_blank()
                {
                    self.restart();
                }
                self.offer.take_if(|it| matches!(it, Offer::UndoFix(_)));
                self.revise(true);
            }
        }

        // The offer belongs to the notice that a side effect of saving replaces.
        if self.document.saved.notice.is_some() {
            self.offer = None;
        }
        self.document.settle();
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let mut next = (*self).clone();
        next.update(action);
        Rc::new(next)
    }
}

#[cfg(test)]
mod walk_tests;
