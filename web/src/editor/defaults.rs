//! The participants and check settings that a protocol starts with.

use coordinator_core::{
    explore::{Goal, SearchSettings},
    fault::Budget,
    protocol::ProtocolFamily,
};

/// The initial number of participants: enough for two to disagree about a third.
pub(crate) const PARTICIPANTS: u8 = 3;

/// Returns the settings of the first check of a kind of protocol.
pub(crate) fn first_settings(family: ProtocolFamily) -> SearchSettings {
    let budget = Budget { crashes: 1, recoveries: 1, all_votes: true, ..Budget::NONE };
    let mut settings = SearchSettings { budget, ..SearchSettings::default() };
    reset_for(family, &mut settings);
    settings
}

/// Resets the settings that depend on the kind of protocol. Sagas exist to handle failed steps, so
/// one may fail.
pub(crate) fn reset_for(family: ProtocolFamily, settings: &mut SearchSettings) {
    settings.goal = Goal::Violated;
    settings.budget.work_failures = u8::from(family == ProtocolFamily::Saga);
}
