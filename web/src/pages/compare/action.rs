//! The actions of the Compare page.

use coordinator_core::compare::Lock;

use crate::{routes::compare::settings::Settings, run::store::Action as RunAction};

/// What can be done.
#[derive(Clone, Debug)]
pub enum Action {
    /// Does something in one of the runs; what changes it is done in all.
    In(usize, RunAction),
    /// Goes through all runs, plays them, or takes back what was done, as the same action does in one. To seek is to show
    /// a row of cursors.
    All(RunAction),
    /// Opens an address.
    Open(String),
    /// Plays another variant at a place.
    Choose(usize, &'static str),
    /// Adds a run.
    Add,
    /// Leaves a run out.
    Remove(usize),
    /// Locks the cursors by something else.
    Lock(Lock),
    /// Shows the diagrams, or the stages.
    Diagram(bool),
    /// Asks for many runs of each.
    Batch(Settings),
    /// Brings a run to the front.
    Front(usize),
    /// Calls the comparison so.
    Title(String),
}
