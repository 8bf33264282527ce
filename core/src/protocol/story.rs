//! Display names for a run that models a business process, such as a checkout.
//!
//! Faults, goals, files and digests use process ids such as `s2`, so a story never affects a run.

use alloc::string::String;

use super::{ProcessId, ProcessSet, Setup, process::join_names};

/// The part that one process plays in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryRole {
    process: &'static str,
    name: &'static str,
    pub(crate) verbs: (&'static str, &'static str),
}

impl StoryRole {
    /// Gives the process with the id `process` a display name. `verbs` are the past participles for its step and its
    /// compensation, such as `("charged", "refunded")`.
    pub const fn new(
        process: &'static str,
        name: &'static str,
        verbs: (&'static str, &'static str),
    ) -> Self {
        Self { process, name, verbs }
    }
}

impl Setup {
    /// Returns the name to show for a process, such as `Payment`. Defaults to [`Setup::name`].
    pub fn display_name(&self, id: ProcessId) -> &str {
        self.story_role(id).map_or_else(|| self.name(id), |role| role.name)
    }

    /// Returns the display names of a set as a list, such as `Inventory and Payment`.
    pub fn display_names(&self, set: ProcessSet) -> String {
        join_names(set, &|id| self.display_name(id))
    }

    pub(crate) fn story_role(&self, id: ProcessId) -> Option<&'static StoryRole> {
        self.config.story.iter().find(|role| role.process == self.name(id))
    }
}
