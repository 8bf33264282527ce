//! The search settings that a protocol starts with.

use coordinator_engine::explore::{Scope, SearchSettings};

use crate::routes::lab::CheckSetup;

/// Returns the settings of a single search before the user has chosen any fault.
pub(crate) fn first_search() -> SearchSettings {
    CheckSetup::default().settings
}

/// Returns the settings of the full check.
pub(crate) fn full_check() -> SearchSettings {
    SearchSettings { scope: Scope::Full, ..first_search() }
}
