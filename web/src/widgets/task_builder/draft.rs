//! The task builder's draft. Each tab keeps its own, and a new tab starts with the one edited last.

use std::ops::Not;

use coordinator_engine::scenario::{Notes, Scenario, entry_of};
use coordinator_learn::{homework::reference, run, task_link::TaskLink};
use serde::{Deserialize, Serialize};

use crate::platform::{keys, page, set_aside, storage};

/// Far more than any task that fits in a link.
const MAX_BYTES: usize = 64_000;

/// The fields of the form.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Draft {
    /// The title that the lecturer typed. That of the run would often name the solution.
    pub(super) title: String,
    /// The task with its run as the lecturer made it. Students get [`Self::for_students`].
    pub(super) task: TaskLink,
    /// Whether students start without the run's faults.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) omits_faults: bool,
    /// Whether students get the run's title and notes.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) includes_notes: bool,
    /// Whether students may delay messages and fire timers, although their actions are limited.
    #[serde(default, skip_serializing_if = "Not::not")]
    pub(super) allows_delays: bool,
}

impl Draft {
    /// Returns the saved draft, or an empty one.
    pub(super) fn saved() -> Self {
        let saved = storage::read_in_tab(keys::TASK_DRAFT.name())
            .or_else(|| storage::read(keys::TASK_DRAFT));
        saved.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_else(|| Self {
            task: TaskLink { run: "2pc-commit".into(), ..TaskLink::default() },
            ..Self::default()
        })
    }

    /// Like [`Self::set_run`], for a run that has been read.
    pub(super) fn with_run(mut self, start: &Scenario) -> Self {
        self.set_run(reference(start));
        self
    }

    /// Replaces the starting run. The choices about its faults and notes do not apply to another.
    pub(super) fn set_run(&mut self, name: String) {
        let runs = run::read(&self.task.run).ok().zip(run::read(&name).ok());
        if !runs.is_some_and(|(before, after)| before.plays_as(&after)) {
            (self.omits_faults, self.includes_notes) = (false, false);
        }
        self.task.run = name;
    }

    /// Returns the task that the link contains.
    pub(super) fn for_students(&self) -> TaskLink {
        let mut task = self.task.clone().with_delays(self.allows_delays);
        task.title.clone_from(&self.title);
        let Ok(given) = run::read(&task.run) else { return task };

        let mut start = given.draft();
        if self.omits_faults {
            start.interventions.clear();
        }
        // A library run keeps its notes, and so its short name, unless they describe removed faults.
        let is_library_run = entry_of(&given).is_some() && !self.omits_faults;
        if !self.includes_notes && !is_library_run {
            start.notes = Notes::default();
        }
        // A valid run stays valid without its faults and notes.
        if let Ok(start) = start.build()
            && start != given
        {
            task.run = reference(&start);
        }
        task
    }

    /// Returns whether the starting run has a title or notes that are not the library's.
    pub(super) fn has_notes(&self) -> bool {
        run::read(&self.task.run)
            .is_ok_and(|run| run.notes != Notes::default() && entry_of(&run).is_none())
    }

    /// Returns the draft for the builder's own page. A run in the URL replaces the draft's run.
    pub(super) fn open() -> Self {
        let mut draft = Self::saved();
        // The fragment may also be an anchor, such as the skip link's.
        if let Some(Ok(run)) = page::fragment().strip_prefix('#').map(run::read) {
            draft = draft.with_run(&run);
            if draft.save() {
                // Otherwise a reload would undo later changes to the run.
                page::write_address("#");
            }
        }
        draft
    }

    /// Saves the draft, and returns whether that succeeded.
    pub(super) fn save(&self) -> bool {
        let Ok(text) = serde_json::to_string(self) else { return false };
        if text.len() > MAX_BYTES {
            return false;
        }

        storage::keep_in_tab(keys::TASK_DRAFT.name(), &text);
        storage::keep_work(keys::TASK_DRAFT, &text)
    }

    /// Returns whether an import has set another draft aside.
    pub(super) fn has_other() -> bool {
        set_aside::has_any(keys::OTHER_TASK_DRAFTS, "")
    }

    /// Sets this draft aside, and opens the one that has waited longest.
    pub(super) fn switch(&mut self) {
        if let Ok(text) = serde_json::to_string(self) {
            self.open_next(Some(&text));
        }
    }

    /// Deletes this draft, and opens the one that has waited longest.
    pub(super) fn delete(&mut self) {
        self.open_next(None);
    }

    fn open_next(&mut self, kept: Option<&str>) {
        let next = set_aside::exchange(keys::OTHER_TASK_DRAFTS, "", kept);
        if let Some(next) = next.and_then(|text| serde_json::from_str(&text).ok()) {
            *self = next;
        }
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{LIBRARY, Note, Trigger};

    use super::*;

    fn named(id: &str, title: &str) -> Scenario {
        let mut draft = run::read(id).expect("it is in the library").draft();
        draft.notes.title = title.into();
        draft.build().expect("the title is short")
    }

    #[test]
    fn a_draft_that_was_set_aside_is_read() {
        let line = r#"{"title":"Week 3","task":{"run":"2pc-commit","goal":"violated","may":[],"text":"Break it."},"omits_faults":true}"#;
        let draft = Draft {
            title: "Week 3".into(),
            omits_faults: true,
            task: TaskLink {
                run: "2pc-commit".into(),
                goal: "violated".into(),
                text: "Break it.".into(),
                ..TaskLink::default()
            },
            ..Draft::default()
        };
        assert_eq!(keys::OTHER_TASK_DRAFTS.name(), "coordinator-task-drafts");
        assert!(serde_json::from_str::<Draft>(line).unwrap() == draft);
    }

    #[test]
    fn the_title_of_a_run_is_not_that_of_its_task() {
        for title in ["", "Crash C before it decides"] {
            let draft = Draft::default().with_run(&named("2pc-coordinator-crash", title));
            let draft = Draft { omits_faults: true, ..draft };
            assert_eq!(draft.for_students().title, "");
            assert_eq!(start_of(&draft).notes, Notes::default());
            assert_eq!(draft.has_notes(), !title.is_empty());
        }
    }

    #[test]
    fn a_typed_title_stays_with_another_run() {
        let draft = Draft { title: "Week 3".into(), ..Draft::default() };
        assert_eq!(draft.with_run(&named("2pc-abort", "Why")).for_students().title, "Week 3");
    }

    #[test]
    fn the_notes_of_a_library_run_go_with_its_faults() {
        for entry in LIBRARY.iter().filter(|entry| !entry.scenario().interventions.is_empty()) {
            let draft =
                Draft { omits_faults: true, ..Draft::default().with_run(&entry.scenario()) };
            assert_eq!(start_of(&draft).notes, Notes::default(), "{}", entry.id);
        }
    }

    fn start_of(draft: &Draft) -> Scenario {
        run::read(&draft.for_students().run).expect("it is a run")
    }

    #[test]
    fn removed_faults_stay_removed_for_the_same_run_only() {
        let crash = named("2pc-coordinator-crash", "");
        let calm = Draft::default().with_run(&named("2pc-commit", ""));
        let draft = Draft { omits_faults: true, ..calm.clone().with_run(&crash) };
        assert_eq!(start_of(&calm.with_run(&crash)), crash);

        let saved = serde_json::to_string(&draft).expect("it serialises");
        let reopened =
            serde_json::from_str::<Draft>(&saved).expect("it was saved").with_run(&crash);
        assert_eq!(start_of(&reopened).interventions, []);
        let other = named("3pc-split-brain", "");
        assert_eq!(start_of(&reopened.with_run(&other)), other);
    }

    #[test]
    fn students_may_delay_only_if_faults_are_not_counted_or_the_author_allows_it() {
        let may_delay = |goal: &str, allows_delays| {
            let task =
                TaskLink { run: "2pc-commit".into(), goal: goal.into(), ..TaskLink::default() };
            let may = Draft { task, allows_delays, ..Draft::default() }.for_students().may;
            may.is_empty() || may.contains(&"delay".into())
        };
        assert!(!may_delay("down and faults <= 1", false));
        assert!(may_delay("down and faults <= 1", true) && may_delay("down", false));
    }

    #[test]
    fn students_get_the_notes_only_if_they_are_chosen() {
        let mut noted = named("2pc-commit", "The solution").draft();
        noted.notes.list.push(Note { trigger: Trigger::Step(7), text: "Crash C here.".into() });
        let noted = noted.build().expect("it is valid");

        let mut draft = Draft::default().with_run(&noted);
        assert!(draft.has_notes());
        assert_eq!(draft.for_students().run, "2pc-commit");
        draft.includes_notes = true;
        assert_eq!(start_of(&draft.clone().with_run(&noted)), noted);
        assert!(!draft.with_run(&named("2pc-abort", "")).includes_notes);
    }
}
