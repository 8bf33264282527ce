//! The task builder's draft. Each tab keeps its own, and a new tab starts with the one edited last.

use std::ops::Not;

use coordinator_engine::scenario::{Notes, Scenario, entry_of};
use coordinator_learn::{
    homework::reference,
    run,
    task_link::{MAX_TITLE, TaskLink},
};
use serde::{Deserialize, Serialize};

use crate::platform::{keys, page, set_aside, storage};

/// Far more than any task that fits in a link.
const MAX_BYTES: usize = 64_000;

/// The fields of the form.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Draft {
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

    /// Replaces the starting run, and takes its title. A title that the user typed is replaced only
    /// by the title that they gave to a different run.
    pub(super) fn with_run(mut self, start: &Scenario) -> Self {
        let name = reference(start);
        let is_same = self.task.run == name;
        if !self.has_typed_title() || !(is_same || start.notes.title.is_empty()) {
            self.title = title_of(start);
        }

        self.set_run(name);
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
        if !self.includes_notes && entry_of(&given).is_none() {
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

    /// Returns whether the starting run has notes that are not the library's.
    pub(super) fn has_notes(&self) -> bool {
        run::read(&self.task.run)
            .is_ok_and(|run| !run.notes.list.is_empty() && entry_of(&run).is_none())
    }

    fn has_typed_title(&self) -> bool {
        !self.title.is_empty()
            && !run::read(&self.task.run).is_ok_and(|before| title_of(&before) == self.title)
    }

    /// Returns the draft for the builder's own page. A run in the URL replaces the draft's run, but
    /// not a typed title.
    pub(super) fn open() -> Self {
        let mut draft = Self::saved();
        // The fragment may also be an anchor, such as the skip link's.
        if let Some(Ok(run)) = page::fragment().strip_prefix('#').map(run::read) {
            let typed = draft.has_typed_title().then(|| draft.title.clone());
            draft = draft.with_run(&run);
            draft.title = typed.unwrap_or(draft.title);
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

/// Returns the title that a run's author or the library gave it, which may be empty.
fn title_of(run: &Scenario) -> String {
    let title = match &*run.notes.title {
        "" => entry_of(run).map_or("", |entry| entry.title),
        title => title,
    };
    title.chars().take(MAX_TITLE).collect()
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{Note, Trigger};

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
    fn a_task_takes_the_title_of_its_run() {
        let draft = Draft::default().with_run(&named("2pc-commit", "Why it blocks"));
        assert_eq!(draft.title, "Why it blocks");
        let library = named("2pc-abort", "");
        assert_eq!(Some(&*draft.with_run(&library).title), entry_of(&library).map(|it| it.title));
    }

    #[test]
    fn a_typed_title_yields_only_to_the_title_of_another_run() {
        let start = named("2pc-coordinator-crash", "Why it blocks");
        let mut draft = Draft { title: "Week 3".into(), ..Draft::default().with_run(&start) };
        let title_with = |draft: &Draft, run: &Scenario| draft.clone().with_run(run).title;
        assert_eq!(title_with(&draft, &start), "Week 3");
        draft.omits_faults = true;
        assert_eq!(title_with(&draft, &start), "Week 3");
        assert_eq!(title_with(&draft, &named("2pc-abort", "")), "Week 3");
        assert_eq!(title_with(&draft, &named("2pc-abort", "Week 4")), "Week 4");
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
