//! The state of the page and the one pure function that changes it.
//!
//! Nothing here touches the browser: the hooks do. A user's act never changes the past; it makes a
//! new scenario, of which a new run is derived by replay.

mod action;
mod acts;
mod edit;
mod notice;
mod reduce;
mod state;
mod visit;
mod walk;

use yew::{Callback, UseReducerDispatcher};

pub use action::Action;
pub use acts::Acts;
pub use notice::Notice;
pub use state::{Dialog, Invitation, MenuRequest, Problem, Selection, Speed, State};

/// How components act. It compares by pointer, so it never causes a render.
#[derive(Clone, PartialEq)]
pub enum Dispatch {
    /// On the one run of a page, or of a player in a text.
    Page(UseReducerDispatcher<State>),
    /// On one of several runs that are compared.
    Pane(Callback<Action>),
}

impl Dispatch {
    /// Acts.
    pub fn dispatch(&self, action: Action) {
        match self {
            Self::Page(state) => state.dispatch(action),
            Self::Pane(run) => run.emit(action),
        }
    }
}

impl From<UseReducerDispatcher<State>> for Dispatch {
    fn from(state: UseReducerDispatcher<State>) -> Self {
        Self::Page(state)
    }
}

#[cfg(test)]
mod tests;
