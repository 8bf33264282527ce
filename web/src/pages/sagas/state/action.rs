//! The actions of the saga view.

use std::rc::Rc;

use coordinator_saga::{Acceptance, Assumption, Settings};
use coordinator_worker::messages::{Reply, request};
use coordinator_workflow::StateId;

use super::{Detail, Pane};
use crate::{
    editor::{document::Revision, frame::Command, python::Python, saved::Draft},
    pages::sagas::check::Problem,
    routes::saga::Content,
};

/// An action on the view's state.
#[derive(Clone, Debug)]
pub(in super::super) enum Action {
    /// Opens the content of a URL.
    Open(Content),
    /// Opens a template or an earlier version.
    Replace(Draft),
    /// Checks code that may come from an import.
    RunImported,
    /// Opens a text that has no file name.
    Paste(Rc<str>),
    /// Opens a definition, the text of an assumptions file, or both.
    OpenFiles {
        definition: Option<Draft>,
        assumptions: Option<Rc<str>>,
    },
    /// Applies an edit in the editor.
    Type(String),
    /// Changes the assumption about a task.
    Assume(String, Assumption),
    /// Goes back to the inferred assumptions.
    ResetAssumptions,
    /// Saves the answer to the question with this claim, or removes it.
    Answer(String, Option<bool>),
    /// Accepts the defect at this position, for a reason.
    Accept(usize, String),
    /// Accepts a caveat, for a reason.
    AcceptCaveat(Acceptance, String),
    Withdraw(Acceptance),
    /// Applies the edit that removes a finding.
    ApplyFix(usize),
    UndoFix,
    /// Leaves the repaired run for the first finding.
    NextFinding,
    Configure(Settings),
    /// Checks the same input again.
    Retry,
    /// Takes the worker's reply about a revision.
    Heard(Revision, Box<Reply<request::Saga>>),
    /// Takes the reason why the code of a revision could not be recorded.
    Unrecorded(Revision, Problem),
    Python(Python),
    SelectMachine(usize),
    SelectFinding(usize),
    /// Opens a row of the failure table, or closes the open one.
    SelectRow(Option<usize>),
    WatchRow(usize),
    /// Shows or hides the further rows of the failure table.
    ToggleFold,
    /// Plays the run of a finding, or else the run without failures.
    Watch(Option<usize>),
    ShowLine(u32),
    ShowState(StateId),
    ShowDetail(Option<Detail>),
    Front(Pane),
    Frame(Command),
}

impl From<Command> for Action {
    fn from(command: Command) -> Self {
        Self::Frame(command)
    }
}
