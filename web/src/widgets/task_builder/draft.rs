//! The task builder's draft of a tour. All tabs share it, because a lecturer adds runs from several.

use coordinator_learn::{
    run,
    task::TaskError,
    tour::{Tour, TourError},
};
use serde::{Deserialize, Serialize};

use super::scene_draft::SceneDraft;
use crate::platform::{keys, page, set_aside, storage};

/// More than any tour that fits in a file.
const MAX_BYTES: usize = 512_000;

/// The fields of the form.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Draft {
    pub(super) title: String,
    pub(super) scenes: Vec<SceneDraft>,
}

/// The draft of a single task, which releases up to 0.2.0 have stored.
#[derive(Deserialize)]
struct TaskDraft {
    title: String,
    task: SceneDraft,
    #[serde(default)]
    omits_faults: bool,
    #[serde(default)]
    includes_notes: bool,
    #[serde(default)]
    allows_delays: bool,
}

impl Draft {
    fn parse(text: &str) -> Option<Self> {
        if let Ok(draft) = serde_json::from_str(text) {
            return Some(draft);
        }
        let TaskDraft { title, task: mut scene, omits_faults, includes_notes, allows_delays } =
            serde_json::from_str(text).ok()?;
        (scene.omits_faults, scene.includes_notes) = (omits_faults, includes_notes);
        scene.allows_delays = allows_delays;
        Some(Self { title, scenes: vec![scene] })
    }

    /// Returns the saved draft, or an empty one.
    pub(super) fn saved() -> Self {
        let saved = storage::read(keys::TASK_DRAFT).and_then(|text| Self::parse(&text));
        let mut draft = saved.unwrap_or_default();

        // Releases up to 0.2.0 have also stored a draft for each tab.
        let name = keys::TASK_DRAFT.name();
        if let Some(of_tab) = storage::read_in_tab(name).and_then(|text| Self::parse(&text))
            && draft.replace(of_tab)
            && draft.save()
        {
            storage::keep_in_tab(name, "");
        }
        draft
    }

    /// Applies the URL of the builder's own page, which may have a run to add or a tour to copy.
    /// Returns whether the result is saved.
    pub(super) fn follow_address(&mut self) -> bool {
        let fragment = page::fragment();
        let code = fragment.trim_start_matches('#');
        if run::link(code).is_ok() {
            self.scenes.push(SceneDraft::of(code));
        } else if let Ok(Tour { title, scenes }) = Tour::parse(code) {
            let scenes = scenes.into_iter().map(SceneDraft::copy_of).collect();
            if !self.replace(Self { title, scenes }) {
                return false;
            }
        } else {
            // The fragment may also be an anchor, such as the skip link's.
            return true;
        }

        let is_saved = self.save();
        if is_saved {
            // Otherwise a reload would do the same again.
            page::write_address("#");
        }
        is_saved
    }

    /// Returns the code of the tour.
    pub(super) fn code(&self) -> Result<String, TourError> {
        match self.scenes.iter().position(|scene| scene.has_goal() && scene.points().is_none()) {
            Some(index) => Err(TourError::Scene(index + 1, TaskError::Points)),
            None => self.tour().new_code(),
        }
    }

    fn tour(&self) -> Tour {
        Tour {
            title: self.title.clone(),
            scenes: self.scenes.iter().map(SceneDraft::scene).collect(),
        }
    }

    fn text(&self) -> String {
        serde_json::to_string(self).expect("every key is a string")
    }

    /// Saves the draft, and returns whether that succeeded.
    pub(super) fn save(&self) -> bool {
        let text = self.text();
        text.len() <= MAX_BYTES && storage::keep_work(keys::TASK_DRAFT, &text)
    }

    /// Sets this draft aside and opens another, unless there is no room for this one.
    pub(super) fn replace(&mut self, other: Self) -> bool {
        let is_kept = *self == Self::default()
            || *self == other
            || set_aside::add(keys::OTHER_TASK_DRAFTS, &self.text());
        if is_kept {
            *self = other;
        }
        is_kept
    }

    /// Returns whether another draft has been set aside.
    pub(super) fn has_other() -> bool {
        set_aside::has_any(keys::OTHER_TASK_DRAFTS, "")
    }

    /// Sets this draft aside, and opens the one that has waited longest.
    pub(super) fn switch(&mut self) {
        self.open_next((*self != Self::default()).then(|| self.text()).as_deref());
    }

    /// Deletes this draft, and opens the one that has waited longest.
    pub(super) fn delete(&mut self) {
        self.open_next(None);
    }

    fn open_next(&mut self, kept: Option<&str>) {
        let next = set_aside::exchange(keys::OTHER_TASK_DRAFTS, "", kept);
        if let Some(next) = next.and_then(|text| Self::parse(&text)) {
            *self = next;
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_learn::task::Task;

    use super::*;

    #[test]
    fn the_draft_of_a_single_task_is_a_tour_of_one_scene() {
        let line = r#"{"title":"Week 3","task":{"run":"2pc-coordinator-crash","goal":"violated","may":["drop"],"text":"Break it."},"omits_faults":true}"#;
        let draft = Draft::parse(line).expect("it is a draft");
        let (run, goal) = ("2pc-commit".into(), "violated".into());
        let task = Task { run, goal, may: vec!["drop".into()], points: 1, ..Task::default() };

        assert_eq!(keys::OTHER_TASK_DRAFTS.name(), "coordinator-task-drafts");
        assert_eq!(draft.tour(), Tour::of_task("Week 3", "Break it.".into(), task));
        assert_eq!(Draft::parse(&draft.text()), Some(draft));
    }

    #[test]
    fn points_that_are_no_whole_number_give_no_link() {
        for (points, is_valid) in [("", true), (" 12", true), ("2.5", false), ("-1", false)] {
            let mut scene = SceneDraft::of("2pc-commit");
            (scene.goal, scene.points) = ("down".into(), points.into());
            assert_eq!(Draft { scenes: vec![scene], ..Draft::default() }.code().is_ok(), is_valid);
        }
    }
}
