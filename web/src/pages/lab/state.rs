//! The Lab's state, actions and reducer.

use std::rc::Rc;

use coordinator_engine::{
    analysis::narrate,
    explore::SearchSettings,
    program::Program,
    scenario::{Draft, Invalid, Link, Scenario},
    simulate::{Edited, edited},
};
use coordinator_lab::TEMPLATES;
use coordinator_learn::stage::Stage;
use yew::Reducible;

use super::{model_run::ModelRun, parsed::Parsed};
pub(crate) use crate::editor::part::Part;
use crate::{
    editor::{
        defaults::first_search,
        document::{Document, DocumentCommand},
        frame::Command,
        saved::{SavedDocument, Storage},
        shown_at::shown_at,
    },
    routes::lab::{self, CheckSetup, Opened, SourceKind},
    run::{
        model::system::Change,
        store::{Action as RunAction, Acts, Edit, Move, State as RunState},
    },
};

const WITH_RUN: &str = "The link opens this program and its run. It contains the source, and the size and \
                        settings of the check.";
const WITHOUT_RUN: &str = "The link opens this program without a run. It contains the source, and the size \
                           and settings of the check.";

/// The state of the Lab.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct State {
    /// The source and its earlier versions.
    pub(crate) document: Document,
    pub(crate) parsed: Parsed,
    /// Whether the last change of the source was a replacement, which the editor can undo.
    pub(crate) is_replaced: bool,
    /// The run of the last valid source, with its cursor.
    pub(crate) run: Rc<RunState>,
    /// The run that a counterexample has replaced, without its faults. Checks continue from it,
    /// because a counterexample may have fewer participants, or a fault that is assumed away later.
    pub(crate) origin: Option<Scenario>,
    /// The settings of the single search.
    pub(crate) settings: SearchSettings,
    /// The stage that the user is working on.
    pub(crate) stage: Option<OpenStage>,
    /// The visible pane on narrow screens.
    pub(crate) front: Part,
    /// The selected diagram.
    pub(crate) drawing: Drawing,
    /// The storage of the size and the settings, or `None` if they are not stored.
    storage: Option<&'static dyn Storage>,
}

/// A stage of Learn that is open.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OpenStage {
    /// The file name of its page.
    pub(crate) name: Rc<str>,
    /// The stage's definition, once loaded.
    pub(crate) stage: Option<Rc<Stage>>,
    /// Whether the starter code has yet to replace the user's source.
    pub(crate) begins: bool,
    /// The source that the starter code replaced.
    pub(crate) before: Option<Rc<str>>,
}

/// A diagram of the run.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Drawing {
    /// The story, or the messages between processes.
    #[default]
    Messages,
    /// The states of each role.
    States,
    /// The sequence diagrams of both the user's run and the model answer's.
    WithModel(Box<ModelRun>),
}

/// An action in the Lab. Timestamps are milliseconds since the Unix epoch.
#[derive(Clone, Debug)]
pub(crate) enum Action {
    /// Updates the source after an edit.
    Type(String, f64),
    /// Keeps the source as a version, and replaces it.
    Replace(Rc<str>, f64),
    Document(DocumentCommand),
    /// Keeps the source as the last passing solution of the open stage.
    Pass,
    /// Opens the content of a URL.
    Open(Opened),
    /// Makes the linked program the user's own.
    Adopt(f64),
    /// Closes the linked program and restores the user's own.
    PutAway,
    /// Delivers the named stage's definition, or the error from loading it.
    Begin(Rc<str>, Result<Rc<Stage>, String>, f64),
    /// Restores the source that the starter code replaced.
    Resume(f64),
    /// Opens the next stage.
    GoOn,
    /// Closes the stage and opens the program outside the stages.
    LeaveStage,
    /// Adopts what other tabs have saved, then simulates the program if it has no errors.
    Replay,
    /// Applies an action to the run.
    Run(RunAction),
    /// Changes the settings of the single search.
    Ask(SearchSettings),
    /// Changes the number of participants of the run, and so of the check.
    Resize(u8),
    /// Shows the run that a search has found, by its link.
    ShowFound(String),
    /// Brings a part to the front.
    Front(Part),
    /// Selects a diagram.
    Draw(Drawing),
    /// Shows the model answer's run alongside the user's.
    DrawModel,
    /// Moves to the first difference between the two runs.
    ShowParting,
    /// Goes to a cursor of the model's run.
    SeekModel(u32),
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        match command {
            Command::Run(action) => Self::Run(action),
            Command::Show(screen) => Self::Front(Part::of(screen)),
            Command::Document(DocumentCommand::Refresh) => Self::Replay,
            Command::Document(command) => Self::Document(command),
        }
    }
}

impl State {
    /// Creates the state. If the source has errors, the run uses a valid earlier version or the
    /// first template.
    pub(crate) fn new(document: Document) -> Self {
        let parsed = Parsed::of(&document);
        let mut versions = document.saved.versions.all().iter();
        let program = parsed
            .program
            .clone()
            .or_else(|| versions.find_map(|version| Program::parse(&version.text).ok()))
            .unwrap_or_else(first_program);
        let run = Rc::new(RunState::new(&Link::new(first_run(&program))));
        Self {
            document,
            parsed,
            is_replaced: false,
            run,
            origin: None,
            settings: first_search(),
            stage: None,
            front: Part::default(),
            drawing: Drawing::default(),
            storage: None,
        }
    }

    /// Returns whether the run matches the current source.
    pub(crate) fn is_followed(&self) -> bool {
        let played = &self.run.run.scenario().program;
        self.parsed.program.is_some() && *played == self.parsed.program
    }

    /// Returns the run to send with a check.
    pub(crate) fn checked_run(&self) -> &Scenario {
        self.origin.as_ref().unwrap_or_else(|| self.run.run.scenario())
    }

    /// Returns the definition of the stage that the current source belongs to.
    pub(crate) fn open_stage(&self) -> Option<&Rc<Stage>> {
        if self.document.is_read_only() {
            return None;
        }
        self.stage.as_ref()?.stage.as_ref()
    }

    /// Returns the one-based line last executed before the cursor.
    pub(crate) fn acting_line(&self) -> Option<u32> {
        if !self.is_followed() {
            return None;
        }
        let steps = self.run.run.trace.steps.iter().take(self.run.cursor as usize);
        steps.rev().find_map(|step| step.line)
    }

    /// Returns the root-relative URL of the source in the editor, and a sentence about its content.
    /// The URL includes the run if the source is valid, and both fit.
    ///
    /// # Errors
    /// If the source is too long.
    pub(crate) fn share(&self) -> Result<(String, &'static str), &'static str> {
        let mut now = self.clone();
        now.replay();
        let setup = now.setup();
        if now.is_followed()
            && let Some(url) = lab::of_checked_run(&now.run.link(), &setup)
        {
            return Ok((url, WITH_RUN));
        }

        let url = lab::of_source(SourceKind::Protocol, now.document.text(), &setup);
        Ok((
            url.ok_or("This program is too long for a link. Save it as a file instead.")?,
            WITHOUT_RUN,
        ))
    }

    /// Simulates the current source if it is valid, preserving votes, faults and the cursor where
    /// possible.
    fn replay(&mut self) {
        self.parsed.follow(&self.document);
        if self.is_followed() {
            return;
        }
        let Some(program) = self.parsed.program.clone() else { return };

        self.origin = self.origin.take().map(|origin| {
            with_program(&origin, &program).map_or_else(|_| first_run(&program), |(run, _)| run)
        });

        let before = &self.run;
        let (scenario, lost) = with_program(before.run.scenario(), &program)
            .unwrap_or_else(|_| (first_run(&program), None));

        let mut run = RunState::new(&Link::new(scenario));
        run.speed = before.speed;
        let at_end = before.cursor == before.run.end();
        run.cursor = if at_end { run.run.end() } else { before.cursor.min(run.run.end()) };
        run.furthest = run.cursor;

        self.run = Rc::new(run);
        if let Some(words) = lost {
            self.document.notice = Some(words.into());
        }
    }

    fn act(&mut self, action: RunAction) {
        self.run = self.run.clone().reduce(action);
    }

    fn resize(&mut self, size: u8) {
        if let Some(origin) = self.origin.take() {
            self.act(RunAction::Edit(Edit::Open {
                link: Box::new(Link::new(origin)),
                play: false,
            }));
        }
        if let Some(action) = (Acts::ALL.change)(&self.run.run, Change::Participants(size)) {
            self.act(action);
        }
    }

    /// Closes the program of a link, with the votes and the faults of its run.
    fn put_away(&mut self) {
        if self.document.is_read_only() {
            self.document.put_away();
            self.parsed.follow(&self.document);
            let program = self.parsed.program.clone().unwrap_or_else(first_program);
            self.run = Rc::new(RunState::new(&Link::new(first_run(&program))));
            self.origin = None;
        }
    }

    fn open(&mut self, opened: Opened) {
        match opened {
            Opened::Nothing => self.put_away(),
            Opened::Own => {
                self.put_away();
                self.open_own_program(false);
            }
            Opened::Text(text, setup) => {
                self.document.read(&text);
                self.parsed.follow(&self.document);
                self.set_up(setup);
            }
            Opened::Run(link, setup) => {
                if let Some(program) = &link.scenario.program {
                    self.document.read(program.text());
                    self.parsed.follow(&self.document);
                    self.run = Rc::new(RunState::new(&link));
                    self.origin = None;
                    self.set_up_beside_run(setup);
                }
            }
            Opened::Stage(name) => {
                self.put_away();
                // A link to the open stage must not restart it.
                if self.stage.as_ref().is_none_or(|open| open.name != name) {
                    self.stage = Some(OpenStage { name, stage: None, begins: true, before: None });
                }
            }
            // Another view opens these.
            Opened::Choice
            | Opened::Program(_)
            | Opened::Shared(..)
            | Opened::Saga(_)
            | Opened::Design(_) => {}
            Opened::Unreadable(why) => self.document.notice = Some(why.into()),
        }

        self.replay();
    }

    /// Opens a witness at the step that shows the search's goal.
    fn show_found(&mut self, link: &str) {
        let Ok(link) = Link::parse(link) else { return };
        if self.parsed.program.is_none() || link.scenario.program != self.parsed.program {
            self.document.notice = Some(
                "You have edited the program since the checker found this run. Run the check again.".into(),
            );
            return;
        }

        self.origin = Some(self.checked_run().undisturbed());
        let cursor = link.cursor;
        self.act(RunAction::Edit(Edit::Open { link: Box::new(link), play: false }));
        self.run.run.explain(&self.settings.goal.properties(self.run.run.scenario()));
        let cursor = cursor.unwrap_or_else(|| shown_at(&self.run.run));
        // Passing the end first shows the conclusion, even if the goal is reached earlier.
        self.act(RunAction::Move(Move::End));
        self.act(RunAction::Move(Move::Seek(cursor)));
    }
}

fn first_program() -> Program {
    Program::parse(TEMPLATES[0].source).expect("a template has no errors")
}

/// Returns the failure-free run of a program.
fn first_run(program: &Program) -> Scenario {
    let run = Draft::of_program(program, CheckSetup::default().size).build();
    run.expect("every program takes three participants that vote YES")
}

/// Returns the scenario with a different program, and a message about anything that was dropped.
fn with_program(run: &Scenario, program: &Program) -> Result<(Scenario, Option<String>), Invalid> {
    let Edited { draft, left_out } = edited(run, |draft| with_votes_of(draft, program));
    let after = draft.build()?;
    let lost = narrate::left_out(&run.clone().for_page(), &after, &left_out);
    Ok((after, lost))
}

/// Replaces the draft's program. Unsupported votes become the program's first vote.
pub(super) fn with_votes_of(draft: &mut Draft, program: &Program) {
    let outcomes = program.info().outcomes;
    draft.program = Some(program.clone());
    for vote in &mut draft.votes {
        if !outcomes.iter().any(|known| known.outcome == *vote) {
            *vote = outcomes[0].outcome;
        }
    }
}

impl Reducible for State {
    type Action = Action;

    fn reduce(self: Rc<Self>, action: Action) -> Rc<Self> {
        let is_replacement = matches!(action, Action::Replace(..));
        let mut next = (*self).clone();
        let is_adopted = matches!(action, Action::Adopt(_));
        match action {
            Action::Type(text, now) => next.document.type_in(&text, now),
            Action::Replace(text, now) => _ = next.document.replace(&text, now),
            Action::Document(command) => next.document.obey(command),
            Action::Pass => next.document.update(|it| it.pass(&it.text().clone())),
            Action::Open(opened) => next.open(opened),
            Action::Adopt(now) => {
                // A shared program must not replace the solution of the stage that was open.
                next.leave_stage();
                next.document.adopt(now);
            }
            Action::PutAway => next.open(Opened::Nothing),
            Action::Begin(name, came, now) => next.begin(&name, came, now),
            Action::Resume(now) => next.resume(now),
            Action::GoOn => next.go_on(),
            Action::LeaveStage => next.leave_stage(),
            Action::Replay => {
                next.document.update(SavedDocument::refresh);
                next.replay();
            }
            Action::Run(action) => next.act(action),
            Action::Ask(settings) => next.settings = settings,
            Action::Resize(size) => next.resize(size),
            Action::ShowFound(link) => next.show_found(&link),
            Action::Front(part) => next.front = part,
            Action::Draw(drawing) => next.drawing = drawing,
            Action::DrawModel => {
                next.draw_model();
                next.in_both(ModelRun::go_to_parting);
            }
            Action::ShowParting => next.in_both(ModelRun::go_to_parting),
            Action::SeekModel(cursor) => next.in_both(|both| both.follow(1, cursor)),
        }

        next.parsed.follow(&next.document);
        if is_adopted {
            next.store_setup();
        } else {
            next.follow_setup(&self);
        }
        next.keep_beside();
        next.document.settle();
        if next.document.text() != self.document.text() {
            next.is_replaced = is_replacement;
        }
        if next == *self { self } else { Rc::new(next) }
    }
}

mod beside;
mod setup;
mod stages;
#[cfg(test)]
mod tests;

#[cfg(test)]
mod walk_tests;
