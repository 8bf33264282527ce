//! Notices that report the result of the last action.

use std::rc::Rc;

use coordinator_core::{
    analysis::narrate,
    scenario::{LeftOut, Link, Scenario},
};

use super::State;
use crate::run::model::run::Run;

/// A message about the last action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// The sentence.
    pub words: Rc<str>,
    /// Whether the notice persists until it is closed or another action occurs.
    pub stays: bool,
}

impl Notice {
    /// Creates a persistent notice.
    pub fn that_stays(words: impl Into<Rc<str>>) -> Self {
        Self { words: words.into(), stays: true }
    }

    /// Returns whether this is a temporary notice with the given text.
    pub fn goes_with(&self, sentence: &str) -> bool {
        !self.stays && *self.words == *sentence
    }

    /// Creates a temporary notice.
    pub fn that_goes(words: impl Into<Rc<str>>) -> Self {
        Self { words: words.into(), stays: false }
    }
}

impl State {
    /// Returns a notice if the run differs from when its link was created, or lacks the linked step.
    pub(super) fn mismatch(&self, link: &Link) -> Option<Notice> {
        let end = self.run.end();
        // The largest cursor means "the end", whatever the length of the run.
        if let Some(step) = link.cursor.filter(|step| *step > end && *step != u32::MAX) {
            let words = format!(
                "The link points to step {step}, but this run ends at step {end}. Showing the last step."
            );
            return Some(Notice::that_stays(words));
        }

        let check = link.check?;
        (check != self.run.digest).then(|| {
            Notice::that_stays(
                "This link was created by another version of Coordinator. The run may differ from the one \
                 that the sender saw.",
            )
        })
    }

    /// Reports why an action was rejected.
    pub(super) fn refuse(&mut self, why: &str) {
        self.menu = None;
        self.notice = Some(Notice::that_stays(why));
    }

    /// Shows a temporary notice.
    pub(super) fn say(&mut self, words: Rc<str>) {
        self.notice = Some(Notice::that_goes(words));
    }
}

/// Describes the faults that an edit dropped or that have no effect. Returns `None` if all take effect.
pub(super) fn without_effect(before: &Scenario, run: &Run, left_out: &[LeftOut]) -> Option<Notice> {
    let left = narrate::left_out(before, run.scenario(), left_out);
    let left = left.map(|words| words + " Use Undo to restore the previous run.");
    let words: Vec<String> = left.into_iter().chain(narrate::without_effect(&run.trace)).collect();
    (!words.is_empty()).then(|| Notice::that_stays(words.join(" ")))
}
