//! Notices that report the result of the last action.

use std::rc::Rc;

use coordinator_engine::{
    analysis::narrate,
    scenario::{LeftOut, Link},
};

use super::State;
use crate::run::model::{fault_label::fault_label, labels, run::Run};

/// The maximum number of dropped faults that a notice names.
const MAX_NAMED: usize = 4;

/// A message about the last action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notice {
    /// The sentence.
    pub(crate) words: Rc<str>,
    /// Whether the notice persists until it is closed or another action occurs.
    pub(crate) stays: bool,
    /// Whether the notice has a button that undoes the action.
    pub(crate) offers_undo: bool,
    /// Whether the notice only says that a press waits for its code, and so ends when that arrives.
    pub(super) awaits_code: bool,
}

impl Notice {
    /// Creates a persistent notice.
    pub(crate) fn that_stays(words: impl Into<Rc<str>>) -> Self {
        Self { words: words.into(), stays: true, offers_undo: false, awaits_code: false }
    }

    /// Returns whether this is a temporary notice with the given text.
    pub(crate) fn goes_with(&self, sentence: &str) -> bool {
        !self.stays && *self.words == *sentence
    }

    /// Creates a temporary notice.
    pub(crate) fn that_goes(words: impl Into<Rc<str>>) -> Self {
        Self { words: words.into(), stays: false, offers_undo: false, awaits_code: false }
    }
}

impl State {
    /// Returns a notice if the run differs from when its link was created, or lacks the linked
    /// step.
    pub(super) fn mismatch(&self, link: &Link) -> Option<Notice> {
        if let Some(words) = self.run.trace.shortening_notice(link) {
            return Some(Notice::that_stays(words));
        }

        let end = self.run.end();
        // The largest cursor means "the end", whatever the length of the run.
        if let Some(step) = link.cursor.filter(|step| *step > end && *step != u32::MAX) {
            let words = format!(
                "The link points to step {step}, but this run ends at step {end}. Showing the last step."
            );
            return Some(Notice::that_stays(words));
        }

        if link.check.is_some_and(|digest| digest != self.run.digest) {
            return Some(Notice::that_stays(
                "This link was created by another version of Coordinator. The run may differ from the one \
                 that the sender saw.",
            ));
        }
        None
    }

    /// Reports why an action was rejected.
    pub(super) fn refuse(&mut self, why: &str) {
        self.menu = None;
        self.notice = Some(Notice::that_stays(why));
    }

    /// Adds a sentence to the notice about the current action.
    pub(super) fn add_notice(&mut self, more: Notice) {
        self.notice = Some(match self.notice.take() {
            Some(first) => Notice {
                words: format!("{} {}", first.words, more.words).into(),
                stays: first.stays || more.stays,
                ..first
            },
            None => more,
        });
    }

    /// Shows a temporary notice.
    pub(super) fn say(&mut self, words: Rc<str>) {
        self.notice = Some(Notice::that_goes(words));
    }
}

/// Describes the faults and transactions that an edit dropped, and the faults that have no effect.
/// Returns `None` if there are none.
pub(super) fn without_effect(old: &Run, run: &Run, left_out: &[LeftOut]) -> Option<Notice> {
    let before = old.scenario();
    let has_lost_script = before.info().script.is_some()
        && run.scenario().info().script.is_none()
        && old.entry.is_none();

    let mut sentences = Vec::new();
    if has_lost_script {
        sentences.push("The store’s transactions are left out.".to_owned());
    }
    sentences.extend(dropped(old, run, left_out));
    if !sentences.is_empty() {
        sentences.push("Use Undo to restore the previous run.".to_owned());
    }
    sentences.extend(labels::without_effect(&run.trace));

    if sentences.is_empty() { None } else { Some(Notice::that_stays(sentences.join(" "))) }
}

/// Names the interventions that an edit dropped, as the chips of the old run name them.
fn dropped(old: &Run, run: &Run, left_out: &[LeftOut]) -> Option<String> {
    // The author of a program needs the reason, such as a timer that no longer exists.
    if run.scenario().program.is_some() {
        return narrate::left_out(&old.scenario().clone().for_page(), run.scenario(), left_out);
    }
    if left_out.is_empty() {
        return None;
    }

    let shown = left_out.iter().take(MAX_NAMED);
    let mut names: Vec<_> =
        shown.map(|dropped| fault_label(&old.trace, &dropped.intervention.fault)).collect();
    if left_out.len() > MAX_NAMED {
        names.push(format!("{} more", left_out.len() - MAX_NAMED));
    }

    let list = names.join("; ");
    Some(format!("Left out, for lack of a counterpart in this run: {list}."))
}
