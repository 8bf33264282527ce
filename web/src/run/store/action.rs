//! The actions that the reducer accepts.

use std::rc::Rc;

use coordinator_engine::{
    explore::SearchSettings,
    scenario::{Fault, LeftOut, Link, Scenario, Trigger},
    simulate::Turn,
};
use coordinator_explain::{rule_sheet::RuleChoice, story::Twins};
use coordinator_protocols::protocol::{Convention, ProcessId, WorkOutcome};

use super::{
    Acts, FaultButton,
    state::{Dialog, MenuRequest, Problem, Selection},
};
use crate::routes::{Screen, twin::TwinPlace};

/// An action on the playground's state. Each kind has its own handler, which must cover all of it.
#[derive(Clone, Debug)]
pub enum Action {
    /// May replace the run.
    Edit(Edit),
    /// Moves the cursor, and pauses.
    Move(Move),
    /// Starts, stops or advances playback.
    Transport(Transport),
    /// Changes the speed of playback.
    Pace(Pace),
    /// Changes what is selected or open, a setting or the notice.
    View(ViewChange),
}

/// An action that may replace the run.
#[derive(Clone, Debug)]
pub enum Edit {
    /// Opens a run.
    Open {
        /// The run and its cursor.
        link: Box<Link>,
        /// Whether playback starts immediately.
        play: bool,
    },
    /// Like [`Self::Open`], for a run that the user has made from the current one.
    OpenOwn {
        /// The run and its cursor.
        link: Box<Link>,
        /// Whether playback starts immediately.
        play: bool,
    },
    /// Like [`Self::Open`], but keeps the user's run for [`Self::Return`].
    Detour {
        /// The run and its cursor.
        link: Box<Link>,
        /// Whether playback starts immediately.
        play: bool,
        /// The pair that the run belongs to, if it is a twin.
        twins: Option<Rc<Twins>>,
    },
    /// Returns from a detour to the user's run.
    Return,
    /// Follows the opening of a URL. If that has led straight back to the previous run, as Forward
    /// does after Back, *Undo* skips the round trip.
    Retrace,
    /// Replaces the scenario with an edited one, listing the interventions that no longer apply.
    Change(Box<Scenario>, Rc<[LeftOut]>),
    /// Like [`Self::Change`], but opens the scenario as a new run, at its start.
    Replace(Box<Scenario>, Rc<[LeftOut]>),
    /// Replays the user's faults under another rule, and rewinds to the first difference.
    ChangeRule {
        /// The choice, from the sheet of the current run.
        choice: Rc<RuleChoice>,
        /// Whether the user has removed the chip of a mistake, rather than chosen a text.
        is_removal: bool,
        /// Whether a notice repeats the verdict, because the report is off the screen.
        tells_verdict: bool,
    },
    /// Lengthens a run whose simulation stopped early.
    Continue {
        /// Whether playback starts at the old end.
        play: bool,
    },
    /// Injects a fault at the cursor. If the run is over and the fault would change nothing, it
    /// rewinds first.
    Intervene(Fault),
    /// Moves to a step and injects a fault there.
    InjectAt {
        /// The step.
        cursor: u32,
        /// The fault.
        fault: Fault,
        /// Whether playback starts afterwards even if the run was paused.
        play: bool,
    },
    /// Schedules a fault for a trigger, such as before the next write.
    Plan(Trigger, Fault),
    /// Changes the vote of a participant, and rewinds to that vote if it has been cast.
    SetVote(ProcessId, WorkOutcome),
    /// Switches to the run in which a chosen client runs the next statement, and pauses after that
    /// statement.
    TakeTurn {
        /// The run and the steps of the statement.
        turn: Box<Turn>,
        /// Whether the statement is played rather than skipped.
        play: bool,
    },
    /// Replaces the run with its minimised version, unless the run has changed in the meantime.
    Shrunk {
        /// The original run.
        of: Box<Scenario>,
        /// The minimised run.
        to: Box<Scenario>,
        /// The notice to show.
        words: Rc<str>,
    },
    /// Removes the intervention at an index.
    Remove(usize),
    /// Undoes the last action.
    Undo,
    /// Redoes the last undone action.
    Redo,
    /// Restores the session saved by `State::visit` before a reload.
    Resume(Rc<str>),
    /// Switches to a branch.
    Switch(u32),
}

/// The destination of the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    /// Goes to a cursor.
    Seek(u32),
    /// Goes to the previous event.
    StepBack,
    /// Goes to the next event.
    StepOn,
    /// Goes to the next key event.
    NextMarker,
    /// Goes to the previous key event.
    PrevMarker,
    /// Goes to the next stop of playback.
    NextPhase,
    /// Goes to the previous stop of playback.
    PrevPhase,
    /// Goes to the next note of the run's author, else to the end.
    NextNote,
    /// Goes to the previous note, else to the beginning.
    PrevNote,
    /// Goes to the beginning.
    Home,
    /// Goes to the end.
    End,
    /// Goes to the beginning, as an action that can be undone.
    Restart,
    /// Jumps to the other end of the selected message, or else of the last step's message.
    Follow,
}

/// An input of [`Playback`](super::Playback).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transport {
    /// Plays; from the beginning if the cursor is at the end.
    Play,
    /// Stops playing.
    Pause,
    /// Freezes the picture at a cursor while the user chooses a fault.
    Hold(u32),
    /// Resumes the playback that [`Self::Hold`] interrupted, unless a menu is open.
    Release,
    /// Toggles playback.
    Toggle,
    /// Advances playback by a number of steps.
    Tick(u32),
}

/// A change of speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// Plays faster.
    Faster,
    /// Plays slower.
    Slower,
    /// Selects a speed by its index in `Speed::PERCENT`.
    Set(u8),
}

/// An action that leaves the run and its cursor alone.
#[derive(Clone, Debug)]
pub enum ViewChange {
    /// Switches to a screen.
    Go(Screen),
    /// Enables the actions that create a new run.
    Enable(&'static Acts),
    /// Changes the model check settings.
    Ask(SearchSettings),
    /// Asks for a twin of the run, which must be searched for, or ends that request.
    AskTwin(Option<TwinPlace>),
    /// Reports a failure to open a link or file, keeping the current run.
    CannotOpen(Problem),
    /// Marks the latest fault or repair as the page's suggestion, which solves no challenge.
    Disown,
    /// Changes the selection.
    Select(Selection),
    /// Shows the causal past of a process, or hides it if `None`.
    ShowPast(Option<ProcessId>),
    /// Toggles the causal past of the selected process, or else of the one that acted last.
    TogglePast,
    /// Opens an action menu.
    OpenMenu(MenuRequest),
    /// Opens the menu of a fault button.
    OpenFaultMenu(FaultButton, MenuRequest),
    /// Closes the menu, and resumes the playback that it interrupted.
    CloseMenu,
    /// Closes the topmost item, or else clears the selection.
    Dismiss,
    /// Counts costs in another convention.
    Count(Convention),
    /// Opens a dialog about the run, or closes it.
    ShowDialog(Option<Dialog>),
    /// Shows the details that have this number in links.
    ShowPanel(u8),
    /// Shows a notice about an operation outside the store.
    Say(Rc<str>),
    /// Shows a persistent notice about the last change of the run, with a button that undoes it.
    OfferUndo(Rc<str>),
    /// Shows an error from an operation outside the store.
    Complain(Rc<str>),
    /// Dismisses this temporary notice, if it is still shown.
    Forget(Rc<str>),
}

impl From<Edit> for Action {
    fn from(action: Edit) -> Self {
        Self::Edit(action)
    }
}

impl From<Move> for Action {
    fn from(action: Move) -> Self {
        Self::Move(action)
    }
}

impl From<Transport> for Action {
    fn from(action: Transport) -> Self {
        Self::Transport(action)
    }
}

impl From<Pace> for Action {
    fn from(action: Pace) -> Self {
        Self::Pace(action)
    }
}

impl From<ViewChange> for Action {
    fn from(action: ViewChange) -> Self {
        Self::View(action)
    }
}
