//! Serialises the history for session storage, with runs encoded as links.

use coordinator_engine::scenario::Scenario;
use serde::{Deserialize, Deserializer, Serialize};

use super::History;
use crate::run::model::packed::{pack, unpack};

/// The maximum serialised size, which fits a few thousand runs without long notes.
const MAX_BYTES: usize = 500_000;

/// The session state that accompanies the open run.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Visit {
    /// The undo history and branches. The current branch holds the open run.
    pub(crate) history: History,
    /// The indices of the manually added interventions.
    pub(crate) by_hand: Vec<u16>,
    /// The furthest cursor viewed.
    pub(crate) furthest: u32,
    /// The link codes of the runs that the user has made one from another. A stored session may end
    /// before this field.
    #[serde(deserialize_with = "or_empty")]
    pub(crate) lineage: Vec<String>,
}

#[expect(clippy::unnecessary_wraps, reason = "serde requires this signature")]
fn or_empty<'a, D: Deserializer<'a>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    Ok(Vec::deserialize(deserializer).unwrap_or_default())
}

impl Visit {
    /// Serialises the session for [`Self::of_text`], dropping the oldest history if it is too
    /// large.
    pub(crate) fn into_text(mut self) -> String {
        loop {
            let text = pack(&self);
            if text.len() <= MAX_BYTES || !self.history.forget_some() {
                return text;
            }
        }
    }

    /// Parses a saved session. Returns `None` if it is invalid.
    pub(crate) fn of_text(text: &str) -> Option<Self> {
        unpack(text)
    }
}

impl History {
    /// Resumes with `scenario`, also returning whether it was the open run. Returns `None` if no
    /// run was open.
    pub(crate) fn resumed(mut self, scenario: &Scenario, cursor: u32) -> Option<(Self, bool)> {
        let last = self.find(self.current)?.clone();
        let is_same = last.scenario == *scenario;
        if !is_same {
            self.remember(&last.scenario, last.cursor);
            self.open(scenario, cursor);
        }
        Some((self, is_same))
    }

    /// Drops the older half of the undo stack, or else the redo stack, or else all other branches.
    /// Returns whether anything was dropped.
    fn forget_some(&mut self) -> bool {
        if !self.past.is_empty() {
            self.past = self.past.split_off(self.past.len().div_ceil(2));
        } else if !self.future.is_empty() {
            self.future.clear();
        } else if self.branches.len() > 1 {
            let current = self.current;
            self.branches.retain(|branch| branch.id == current);
        } else {
            return false;
        }
        true
    }
}

/// Serialises a run as its link code.
pub(super) mod as_code {
    use coordinator_engine::scenario::{Link, Scenario};
    use serde::{Deserialize as _, Deserializer, Serializer, de::Error as _};

    pub(in super::super) fn serialize<S: Serializer>(
        scenario: &Scenario,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&Link::new(scenario.clone()).code())
    }

    pub(in super::super) fn deserialize<'a, D: Deserializer<'a>>(
        deserializer: D,
    ) -> Result<Scenario, D::Error> {
        let code = String::deserialize(deserializer)?;
        crate::routes::link::parse(&code).map(|link| link.scenario).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Note, Trigger, entry};

    use super::*;

    fn run(name: &str) -> Scenario {
        entry(name).expect("it is in the library").scenario()
    }

    /// A run was opened, changed, left at step 5 for a branch, and the last act was undone.
    fn visited() -> (History, Scenario, u32) {
        let [first, second, third] = ["2pc-commit", "2pc-abort", "2pc-partition"].map(run);
        let mut history = History::new(first.clone(), 0);
        history.remember(&first, 7);
        history.remember(&second, 5);
        history.branch(Some(5), third.clone(), 6);
        let back = history.undo(&third, 9).expect("there is something to undo");
        history.leave(&back.scenario, back.cursor);
        (history, back.scenario, back.cursor)
    }

    fn kept(history: &History) -> String {
        Visit { history: history.clone(), by_hand: vec![], furthest: 0, lineage: vec![] }
            .into_text()
    }

    fn resumed(text: &str, scenario: &Scenario, cursor: u32) -> Option<(History, bool)> {
        Visit::of_text(text)?.history.resumed(scenario, cursor)
    }

    #[test]
    fn undo_redo_and_branches_outlive_a_reload() {
        let (history, scenario, cursor) = visited();
        assert_eq!(resumed(&kept(&history), &scenario, cursor), Some((history, true)));
    }

    #[test]
    fn a_run_that_is_opened_by_its_address_comes_after_what_was_there() {
        let (history, scenario, cursor) = visited();
        let other = run("3pc-commit");
        let (mut resumed, is_same) = resumed(&kept(&history), &other, 0).expect("it can be read");
        assert!(!is_same);
        assert_eq!(resumed.branches().len(), history.branches().len() + 1);
        let back = resumed.undo(&other, 0).map(|entry| (entry.scenario, entry.cursor));
        assert_eq!(back, Some((scenario, cursor)));
    }

    #[test]
    fn a_session_that_was_stored_without_a_lineage_is_read() {
        let history = visited().0;
        let text = pack(&(&history, vec![1_u16], 7_u32));
        let expected = Visit { history, by_hand: vec![1], furthest: 7, lineage: vec![] };
        assert_eq!(Visit::of_text(&text), Some(expected));
    }

    #[test]
    fn what_cannot_be_read_is_left_out() {
        let text = kept(&visited().0);
        let half: String = text.chars().take(text.chars().count() / 2).collect();
        for broken in ["", "{}", &half] {
            assert_eq!(Visit::of_text(broken), None);
        }
    }

    #[test]
    fn of_a_visit_that_is_too_long_the_last_acts_can_be_undone() {
        let much = |step| Note { trigger: Trigger::Step(step), text: "x".repeat(300) };
        let told = |seed| {
            let mut draft = run("2pc-commit").draft();
            (draft.seed, draft.notes.list) = (seed, (0..39).map(much).collect());
            draft.build().expect("it is valid")
        };
        let mut history = History::new(told(0), 0);
        (0..100).for_each(|seed| history.remember(&told(seed), 0));
        history.leave(&told(100), 0);
        let text = kept(&history);
        assert!(text.len() <= MAX_BYTES, "{}", text.len());
        let (mut history, _) = resumed(&text, &told(100), 0).expect("it can be read");
        assert_eq!(history.undo(&told(100), 0).map(|entry| entry.scenario), Some(told(99)));

        (101..150).for_each(|seed| history.branch(None, told(seed), 0));
        assert!(kept(&history).len() <= MAX_BYTES, "branches are as long as what can be undone");
    }
}
