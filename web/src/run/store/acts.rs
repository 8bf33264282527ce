//! The store's functions that depend on every protocol and library run.
//!
//! They are called through function pointers, which keeps them out of the first load.

use std::fmt::{self, Debug, Formatter};

use coordinator_core::scenario::Link;

use super::{Action, State};
use crate::routes::Route;

/// The function table. A state without it does not link in these functions.
pub struct Acts {
    /// Applies an action that creates a new run.
    pub(super) apply: fn(&mut State, Action),
    /// See [`State::address`].
    pub(super) address: fn(&State) -> String,
    /// See [`State::code`].
    pub(super) code: fn(&State) -> String,
}

impl Acts {
    /// The functions, which refuse an edit that a recording does not cover.
    pub const ALL: &'static Self = &Self { apply: State::act_if_recorded, address, code };
    /// Like [`Self::ALL`], for a page that checks edits itself because it can record the missing replies.
    pub const UNGUARDED: &'static Self = &Self { apply: State::act, address, code };
}

fn address(state: &State) -> String {
    let run = state.link().address_as(state.run.entry);
    let query = if state.screen.has_query() {
        let settings = state.settings.clone().fitting(state.run.scenario().info());
        state.options.added_to(&settings.query())
    } else {
        String::new()
    };
    Route { screen: state.screen, run, query }.to_string()
}

fn code(state: &State) -> String {
    Link::new(state.run.scenario().clone()).code()
}

/// A state never changes its table, so all values are equal.
impl PartialEq for Acts {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Acts {}

impl Debug for Acts {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str("Acts")
    }
}
