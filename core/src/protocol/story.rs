//! Display names for a run that models a business process, such as a checkout.
//!
//! Faults, goals, files and digests use process ids such as `s2`, so display names never affect a
//! run.

use alloc::{format, string::String};

use super::{ProcessId, ProcessSet, Setup, process::join_names};

/// The display name and verbs for one process in a business example.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryRole {
    process: &'static str,
    pub(super) name: &'static str,
    pub(crate) verbs: (&'static str, &'static str),
}

impl StoryRole {
    /// Gives the process with the id `process` a display name. `verbs` are the past participles for
    /// its step and its compensation, such as `("charged", "refunded")`.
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
        let service = || self.workflow()?.services().get(id.index().checked_sub(1)?);
        let name = self.story_role(id).map(|role| role.name);
        name.or_else(|| Some(service()?)).unwrap_or_else(|| self.name(id))
    }

    /// Returns the display names of a set as a list, such as `Inventory and Payment`.
    pub fn display_names(&self, set: ProcessSet) -> String {
        join_names(set, &|id| self.display_name(id))
    }

    /// Returns the name of a workflow's step, or else `noun` and the number of the step.
    pub(crate) fn step_label(&self, noun: &str, step: u8) -> String {
        let number = u16::from(step) + 1;
        self.task(step).map_or_else(|| format!("{noun} {number}"), |task| task.name.clone())
    }

    /// Returns whether the protocol is a user's code: a program in any language, or a custom
    /// protocol.
    pub(crate) fn has_source(&self) -> bool {
        self.kind().has_source()
    }

    pub(crate) fn story_role(&self, id: ProcessId) -> Option<StoryRole> {
        let own = self.config.story.iter().find(|role| role.process == self.name(id));
        self.is_shop().then(|| self.shop_role(id)).flatten().or_else(|| own.copied())
    }
}

/// Rewrites a record name with the first matching `(prefix, suffix, ending)` pattern, by stripping
/// the prefix and suffix and appending the ending.
pub(crate) fn reword(name: &str, patterns: &[(&str, &str, &str)]) -> Option<String> {
    patterns.iter().find_map(|(prefix, suffix, ending)| {
        let step = name.strip_prefix(prefix)?.strip_suffix(suffix)?;
        Some(format!("{step}{ending}"))
    })
}
