//! The actions of the Compare page.

use coordinator_explain::compare::Lock;

use crate::{routes::compare::settings::Settings, run::store::Action as RunAction};

/// An action on the Compare page.
#[derive(Clone, Debug)]
pub(crate) enum Action {
    /// Applies an action to one run. Edits propagate to all runs.
    In(usize, RunAction),
    /// Applies a navigation, playback or undo action to all runs. Seeking selects a row of cursors.
    All(RunAction),
    /// Opens a URL.
    Open(String),
    /// Changes the variant of the run at an index.
    Choose(usize, &'static str),
    /// Adds a run.
    Add,
    /// Removes a run.
    Remove(usize),
    /// Removes the fault at an index of the shared list.
    RemoveFault(usize),
    /// Changes the number of participants of every run.
    Resize(u8),
    /// Changes how the cursors are synchronised.
    Lock(Lock),
    /// Switches between sequence diagrams and network views.
    Diagram(bool),
    /// Requests a batch of runs for each protocol.
    Batch(Settings),
    /// Brings a run to the front.
    Front(usize),
    /// Sets the title.
    Title(String),
}
