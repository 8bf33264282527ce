//! Changes that a report suggests, in the words of each front end.

use alloc::{format, string::String};

use coordinator_engine::scenario::Audience;

/// A change of the settings of a check.
#[derive(Clone, Copy)]
pub(super) enum Advice {
    /// Check this many participants.
    Size(usize),
}

impl Advice {
    /// Returns the advice as an imperative phrase.
    pub(super) fn words(self, audience: Audience) -> String {
        match (self, audience) {
            (Self::Size(count), Audience::Terminal) => format!("use `--participants {count}`"),
            (Self::Size(count), Audience::Page) => format!("set N to {count}"),
        }
    }
}
