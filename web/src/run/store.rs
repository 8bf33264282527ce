//! The page's state and its pure reducer.
//!
//! This module does not use browser APIs. Each edit creates a new scenario, which is simulated from
//! the start.

mod action;
mod acts;
mod detour;
mod early;
mod edit;
mod fault_button;
mod inject;
mod later_faults;
mod lineage;
mod notice;
mod playback;
mod reduce;
mod removal;
mod rule_change;
mod rule_report;
mod rules;
mod stale;
mod state;
mod trail;
mod visit;
mod walk;

use yew::{Callback, MouseEvent, UseReducerDispatcher};

pub use action::{Action, Edit, Move, Pace, Transport, ViewChange};
pub use acts::Acts;
pub(crate) use acts::without_faults;
pub(crate) use detour::Detour;
pub(crate) use fault_button::{FaultButton, MessageFault};
pub(crate) use lineage::Lineage;
pub(crate) use notice::Notice;
pub use playback::Playback;
pub(crate) use playback::Rewind;
pub(crate) use rule_report::RuleReport;
pub(crate) use rules::Rules;
pub(crate) use state::{Dialog, MenuRequest, Problem, Speed};
pub use state::{Selection, State};
pub(crate) use trail::Trail;

/// A dispatcher for actions. It compares by pointer, so it never causes a render.
#[derive(Clone, PartialEq)]
pub enum Dispatch {
    /// Dispatches to the single run of a page or lesson player.
    Page(UseReducerDispatcher<State>),
    /// Dispatches to one run of a comparison.
    Pane(Callback<Action>),
}

impl Dispatch {
    /// Returns a callback that shows a sentence about input that was refused.
    pub(crate) fn complaints(&self) -> Callback<std::rc::Rc<str>> {
        let dispatch = self.clone();
        Callback::from(move |why| dispatch.dispatch(ViewChange::Complain(why)))
    }

    /// Dispatches an action.
    pub(crate) fn dispatch(&self, action: impl Into<Action>) {
        let action = action.into();
        match self {
            Self::Page(state) => state.dispatch(action),
            Self::Pane(run) => run.emit(action),
        }
    }

    /// Returns a click handler that dispatches an action.
    pub(crate) fn on_click(&self, action: impl Into<Action>) -> Callback<MouseEvent> {
        self.click_handler(action.into())
    }

    /// This is not generic, so that the first load has only one copy of it.
    fn click_handler(&self, action: Action) -> Callback<MouseEvent> {
        let dispatch = self.clone();
        Callback::from(move |_| dispatch.dispatch(action.clone()))
    }
}

impl From<UseReducerDispatcher<State>> for Dispatch {
    fn from(state: UseReducerDispatcher<State>) -> Self {
        Self::Page(state)
    }
}

#[cfg(test)]
mod tests;
