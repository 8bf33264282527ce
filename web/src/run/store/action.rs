//! The actions that the reducer accepts.

use std::rc::Rc;

use coordinator_core::{
    explore::SearchSettings,
    protocol::{Convention, ProcessId, WorkOutcome},
    scenario::{Fault, LeftOut, Link, Scenario, Trigger},
};

use super::{
    Acts, FaultButton,
    state::{Dialog, MenuRequest, Problem, Selection},
};
use crate::routes::Screen;

/// What may be done on the page.
#[derive(Clone, Debug)]
pub enum Action {
    /// Brings a screen to the front.
    Go(Screen),
    /// Enables the acts that make a new run.
    Enable(&'static Acts),
    /// Asks something else of every schedule.
    Ask(SearchSettings),
    /// Opens a run.
    Open {
        /// Which, and where in it.
        link: Box<Link>,
        /// Whether it plays at once.
        play: bool,
    },
    /// Something could not be opened; the run stays.
    CannotOpen(Problem),
    /// Plays the same with other choices, in which some interventions have no place.
    Edit(Box<Scenario>, Rc<[LeftOut]>),
    /// Lets something happen now, at the cursor. What was done by hand from here on is dropped.
    Intervene(Fault),
    /// Moves to a step and injects a fault there.
    InjectAt {
        /// The step.
        cursor: u32,
        /// The fault.
        fault: Fault,
        /// Whether playback resumes afterwards.
        play: bool,
    },
    /// Lets something happen when its trigger comes, such as before the next write.
    Plan(Trigger, Fault),
    /// Changes the vote of a participant that has not cast it yet.
    SetVote(ProcessId, WorkOutcome),
    /// Plays the same with fewer interventions, if it is still the run that they were left out of.
    Shrunk {
        /// That run.
        of: Box<Scenario>,
        /// The smaller one.
        to: Box<Scenario>,
        /// A sentence about it.
        words: Rc<str>,
    },
    /// Takes out an intervention, by its place in the scenario.
    Remove(usize),
    /// Goes to a cursor.
    Seek(u32),
    /// Goes one event back.
    StepBack,
    /// Goes one event on.
    StepOn,
    /// Goes to the next key event.
    NextMarker,
    /// Goes to the previous key event.
    PrevMarker,
    /// Goes to the step with which the next phase begins, else to the end.
    NextPhase,
    /// Goes to the step with which this phase began, or the one before it.
    PrevPhase,
    /// Goes to the next note of the run's author, else to the end.
    NextNote,
    /// Goes to the previous note, else to the beginning.
    PrevNote,
    /// Goes to the beginning.
    Home,
    /// Goes to the end.
    End,
    /// Plays; from the beginning if the cursor is at the end.
    Play,
    /// Stops playing.
    Pause,
    /// Plays or stops.
    TogglePlay,
    /// The playing run advances by a number of steps.
    Tick(u32),
    /// Plays faster.
    Faster,
    /// Plays slower.
    Slower,
    /// Plays at one of [`Speed::PERCENT`](super::Speed::PERCENT), by its place.
    SetSpeed(u8),
    /// Goes to the beginning, so that it can be undone.
    Restart,
    /// Takes the last act back.
    Undo,
    /// Does it again.
    Redo,
    /// Goes on with what this tab had before it was loaded again, as [`State::visit`](super::State::visit) wrote it.
    Resume(Rc<str>),
    /// Goes to a branch that was left.
    Switch(u32),
    /// Selects something.
    Select(Selection),
    /// Shows the causal past of a process, or no more.
    ShowPast(Option<ProcessId>),
    /// The same for the selected process, else for the one that acted last.
    TogglePast,
    /// Goes from one end of a message to the other: of the selected one, else of the one that the last step is about.
    Follow,
    /// Opens a menu of acts.
    OpenMenu(MenuRequest),
    /// Opens the menu of a fault button.
    OpenFaultMenu(FaultButton, MenuRequest),
    /// Closes the menu.
    CloseMenu,
    /// Closes what is open, else deselects.
    Dismiss,
    /// Counts costs in another convention.
    Count(Convention),
    /// Opens a dialog about the run, or closes it.
    ShowDialog(Option<Dialog>),
    /// Brings a panel to the front.
    ShowPanel(u8),
    /// Says a sentence about an act that happened outside of the store.
    Say(Rc<str>),
    /// Says why such an act failed.
    Complain(Rc<str>),
    /// Stops saying it, if it is still said and was said in passing.
    Forget(Rc<str>),
}
