//! Display names for a run that models a business process, such as a checkout.
//!
//! Faults, goals, files and digests use process ids such as `s2`, so display names never affect a
//! run.

use alloc::{format, string::String};

/// The display name and verbs for one process in a business example.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryRole {
    pub(crate) process: &'static str,
    pub(crate) name: &'static str,
    /// The past participles of the step and of its compensation.
    pub verbs: (&'static str, &'static str),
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

/// Rewrites a record name with the first matching `(prefix, suffix, ending)` pattern, by stripping
/// the prefix and suffix and appending the ending.
pub(crate) fn reword(name: &str, patterns: &[(&str, &str, &str)]) -> Option<String> {
    patterns.iter().find_map(|(prefix, suffix, ending)| {
        let step = name.strip_circumfix(prefix, suffix)?;
        Some(format!("{step}{ending}"))
    })
}
