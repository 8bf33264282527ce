//! The participants and search settings that a protocol starts with.

use coordinator_core::{
    explore::{Goal, Scope, SearchSettings},
    fault::Budget,
};

/// The initial number of participants: enough for two to disagree about a third.
pub(crate) const PARTICIPANTS: u8 = 3;

/// Returns the settings of a single search before the user has chosen any fault.
pub(crate) fn first_search() -> SearchSettings {
    let budget = Budget { all_votes: true, ..Budget::NONE };
    SearchSettings { budget, goal: Goal::Violated, ..SearchSettings::default() }
}

/// Returns the settings of the full check.
pub(crate) fn full_check() -> SearchSettings {
    SearchSettings { scope: Scope::Full, ..first_search() }
}
