//! The fields of one scene in the task builder.

use coordinator_engine::scenario::{Link, Notes, Scenario, entry_of};
use coordinator_learn::{
    homework::reference,
    run,
    task::{Task, USUAL_POINTS},
    tour::{Content, Scene},
};
use serde::{Deserialize, Serialize};

use crate::routes::compare::{self, Address};

/// A scene as the lecturer made it. Viewers get [`Self::scene`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a checkbox of its own")]
pub(super) struct SceneDraft {
    /// The heading that the lecturer typed. The run's title would often name the solution.
    pub(super) heading: String,
    pub(super) text: String,
    /// A library name, or the link of a run or a comparison.
    pub(super) run: String,
    /// The step at which a scene without a goal starts, if it is not the first.
    start: Option<u32>,
    /// Whether the note before a fault asks the viewer to cause it.
    pub(super) asks: bool,
    /// The goal, without which the fields below have no effect.
    pub(super) goal: String,
    pub(super) may: Vec<String>,
    /// The points as they were typed.
    pub(super) points: String,
    pub(super) question: String,
    /// Whether students start without the run's faults.
    pub(super) omits_faults: bool,
    /// Whether students get the run's title and notes.
    pub(super) includes_notes: bool,
    /// Whether students may delay messages and fire timers, although their actions are limited.
    pub(super) allows_delays: bool,
}

impl SceneDraft {
    /// Creates a scene from the name or the link of a run or a comparison.
    pub(super) fn of(link: &str) -> Self {
        let run = run::link(link).map_or_else(|_| link.into(), |it| reference(&it.scenario));
        Self { run, ..Self::default() }
    }

    /// Creates the draft that gives a scene again.
    pub(super) fn copy_of(Scene { title, text, content }: Scene) -> Self {
        let draft = match content {
            Content::Run { run, asks } => {
                let start = run::link(&run).ok().and_then(|link| link.cursor);
                Self { start, asks, ..Self::of(&run) }
            }
            Content::Comparison(address) => Self::of(&address),
            Content::Task(Task { run, goal, may, points, question }) => Self {
                run,
                goal,
                may,
                points: points.to_string(),
                question,
                includes_notes: true,
                allows_delays: true,
                ..Self::default()
            },
        };
        Self { heading: title, text, ..draft }
    }

    /// Replaces the run. The choices about its faults and notes do not apply to another.
    pub(super) fn set_run(&mut self, name: String) {
        let runs = run::link(&self.run).ok().zip(run::link(&name).ok());
        if !runs.is_some_and(|(before, after)| before.scenario.plays_as(&after.scenario)) {
            (self.omits_faults, self.includes_notes, self.start) = (false, false, None);
        }
        self.run = name;
    }

    /// Changes the text of one of the run's notes, or removes the note if the text is empty.
    pub(super) fn set_note(&mut self, index: usize, text: &str) {
        let Ok(mut draft) = run::link(&self.run).map(|link| link.scenario.draft()) else { return };
        if let Some(note) = draft.notes.list.get_mut(index) {
            note.text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        }
        draft.notes.list.retain(|note| !note.text.is_empty());
        if let Ok(run) = draft.build() {
            self.run = reference(&run);
        }
    }

    pub(super) fn is_comparison(&self) -> bool {
        compare::matches(&self.run)
    }

    pub(super) fn has_goal(&self) -> bool {
        !self.is_comparison() && !self.goal.trim().is_empty()
    }

    /// Returns the points, unless they are not a whole number.
    pub(super) fn points(&self) -> Option<u16> {
        if self.points.trim().is_empty() {
            Some(USUAL_POINTS)
        } else {
            self.points.trim().parse().ok()
        }
    }

    /// Returns the runs that the scene's link contains.
    pub(super) fn runs(&self) -> Vec<Scenario> {
        if self.is_comparison() {
            return Address::parse(&self.run).0.lineup.runs().to_vec();
        }
        run::link(&self.run).map(|link| link.scenario).into_iter().collect()
    }

    /// Returns the scene that the link contains.
    pub(super) fn scene(&self) -> Scene {
        let content = if self.is_comparison() {
            let fragment = self.run.find('#').map_or(&*self.run, |start| &self.run[start..]);
            Content::Comparison(fragment.into())
        } else if self.has_goal() {
            Content::Task(self.task())
        } else {
            let at_start = |link: Link| match self.start {
                None => reference(&link.scenario),
                cursor => Link { cursor, ..Link::new(link.scenario) }.code(),
            };
            let run = run::link(&self.run).map_or_else(|_| self.run.clone(), at_start);
            Content::Run { run, asks: self.asks }
        };
        Scene { title: self.heading.clone(), text: self.text.clone(), content }
    }

    /// Returns the task that students get.
    pub(super) fn task(&self) -> Task {
        let task = Task {
            run: self.run.clone(),
            goal: self.goal.clone(),
            may: self.may.clone(),
            points: self.points().unwrap_or_default(),
            question: self.question.trim().into(),
        };
        let mut task = task.with_delays(self.allows_delays);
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
        run::read(&self.run)
            .is_ok_and(|run| run.notes != Notes::default() && entry_of(&run).is_none())
    }
}

#[cfg(test)]
mod tests {
    use coordinator_engine::scenario::{LIBRARY, Note, Trigger};

    use super::*;

    impl SceneDraft {
        fn with_run(mut self, start: &Scenario) -> Self {
            self.set_run(reference(start));
            self
        }
    }

    fn named(id: &str, title: &str) -> Scenario {
        let mut draft = run::read(id).expect("it is in the library").draft();
        draft.notes.title = title.into();
        draft.build().expect("the title is short")
    }

    #[test]
    fn a_copy_of_a_scene_gives_the_same_scene() {
        let mut noted = named("2pc-commit", "Mine").draft();
        noted.notes.list.push(Note { trigger: Trigger::Step(7), text: "Look.".into() });
        let link = Link { cursor: Some(7), ..Link::new(noted.build().expect("it is valid")) };
        let task =
            Task { run: link.code(), goal: "faults = 1".into(), points: 4, ..Task::default() };
        for content in [
            Content::Run { run: link.code(), asks: true },
            Content::Comparison("#/compare/2pc-abort,3pc?title=A".into()),
            Content::Task(task),
        ] {
            let scene = Scene { title: "A".into(), text: "B".into(), content };
            assert_eq!(SceneDraft::copy_of(scene.clone()).scene(), scene);
        }
    }

    #[test]
    fn the_title_of_a_run_is_not_that_of_its_task() {
        for title in ["", "Crash C before it decides"] {
            let draft = SceneDraft::default().with_run(&named("2pc-coordinator-crash", title));
            let draft = SceneDraft { omits_faults: true, ..draft };
            assert_eq!(draft.heading, "");
            assert_eq!(start_of(&draft).notes, Notes::default());
            assert_eq!(draft.has_notes(), !title.is_empty());
        }
    }

    #[test]
    fn the_notes_of_a_library_run_go_with_its_faults() {
        for entry in LIBRARY.iter().filter(|entry| !entry.scenario().interventions.is_empty()) {
            let draft = SceneDraft {
                omits_faults: true,
                ..SceneDraft::default().with_run(&entry.scenario())
            };
            assert_eq!(start_of(&draft).notes, Notes::default(), "{}", entry.id);
        }
    }

    fn start_of(draft: &SceneDraft) -> Scenario {
        run::read(&draft.task().run).expect("it is a run")
    }

    #[test]
    fn removed_faults_stay_removed_for_the_same_run_only() {
        let crash = named("2pc-coordinator-crash", "");
        let calm = SceneDraft::default().with_run(&named("2pc-commit", ""));
        let draft = SceneDraft { omits_faults: true, ..calm.clone().with_run(&crash) };
        assert_eq!(start_of(&calm.with_run(&crash)), crash);

        let saved = serde_json::to_string(&draft).expect("it serialises");
        let reopened =
            serde_json::from_str::<SceneDraft>(&saved).expect("it was saved").with_run(&crash);
        assert_eq!(start_of(&reopened).interventions, []);
        let other = named("3pc-split-brain", "");
        assert_eq!(start_of(&reopened.with_run(&other)), other);
    }

    #[test]
    fn students_may_delay_only_if_faults_are_not_counted_or_the_author_allows_it() {
        let may_delay = |goal: &str, allows_delays| {
            let scene = SceneDraft::of("2pc-commit");
            let may = SceneDraft { goal: goal.into(), allows_delays, ..scene }.task().may;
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

        let mut draft = SceneDraft::default().with_run(&noted);
        assert!(draft.has_notes());
        assert_eq!(draft.task().run, "2pc-commit");
        draft.includes_notes = true;
        assert_eq!(start_of(&draft.clone().with_run(&noted)), noted);
        assert!(!draft.with_run(&named("2pc-abort", "")).includes_notes);
    }
}
