//! The outline of the course, which links each lesson to its programming task in every language.

use std::collections::BTreeMap;

use crate::{
    progress::{PASSED_PROGRAMS, Record},
    solution::{Language, Slot, TASKS},
};

/// A task of the course. A test of the site generator compares these entries with the pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Lesson {
    /// The number of the task, from 1.
    pub number: u8,
    /// The name of its page in `learn/course/tasks`.
    pub page: &'static str,
    /// Whether the task is on the fast track, a shorter route through the course.
    pub is_fast: bool,
    /// The stages that set the task in the Lab's language. Each starts from an answer to the one
    /// before, so passing the last completes the task.
    pub stages: &'static [&'static str],
    /// Optional stages that go beyond the task.
    pub extra_stages: &'static [&'static str],
}

const fn optional(number: u8, page: &'static str) -> Lesson {
    Lesson { number, page, is_fast: false, stages: &[], extra_stages: &[] }
}

const fn fast(number: u8, page: &'static str) -> Lesson {
    Lesson { is_fast: true, ..optional(number, page) }
}

static LESSONS: [Lesson; TASKS as usize] = [
    Lesson { stages: &["collect-votes"], ..fast(1, "two-phase-commit") },
    Lesson {
        stages: &["survive-a-participant", "survive-the-coordinator"],
        extra_stages: &["ask-each-other", "presume-abort"],
        ..fast(2, "coordinator-failure")
    },
    optional(3, "three-phase-commit"),
    fast(4, "saga"),
    optional(5, "transactional-store"),
    optional(6, "three-phase-commit-in-full"),
    optional(7, "unblocking"),
    optional(8, "partition"),
    optional(9, "two-or-three-phases"),
    fast(10, "paxos-commit"),
    fast(11, "saga-with-compensation"),
    optional(12, "choreography"),
    optional(13, "orchestration"),
    Lesson { stages: &["write-a-saga"], ..fast(14, "idempotency") },
    optional(15, "checkout"),
];

impl Lesson {
    /// Returns the tasks in order.
    pub fn all() -> &'static [Self] {
        &LESSONS
    }

    /// Returns the task with this number.
    pub fn numbered(number: u8) -> Option<Self> {
        LESSONS.iter().copied().find(|lesson| lesson.number == number)
    }

    /// Returns the task whose page has this name.
    pub fn of_page(page: &str) -> Option<Self> {
        LESSONS.iter().copied().find(|lesson| lesson.page == page)
    }

    /// Returns the task that a stage belongs to.
    pub fn of_stage(stage: &str) -> Option<Self> {
        LESSONS.iter().copied().find(|lesson| lesson.all_stages().any(|it| it == stage))
    }

    /// Returns the task's stages, followed by the optional ones.
    pub fn all_stages(self) -> impl Iterator<Item = &'static str> {
        self.stages.iter().chain(self.extra_stages).copied()
    }

    /// Returns the task that follows for a learner who takes the fast track. After a task that is
    /// not on it, and after its end, that is the next task by number.
    pub fn next(self) -> Option<Self> {
        let mut later = LESSONS.iter().copied().filter(|lesson| lesson.number > self.number);
        later.find(|it| self.is_fast && it.is_fast).or_else(|| Self::numbered(self.number + 1))
    }

    /// Returns whether the task's code has passed in any language. The record must include its
    /// solutions.
    pub fn is_implemented(self, record: &Record) -> bool {
        let has_passed = |language| {
            let slot = Slot { task: Some(self.number), language };
            record.solutions().get(&slot.name()).is_some_and(|solution| solution.passed)
        };
        Language::ALL.into_iter().any(has_passed)
            || self.stages.last().is_some_and(|stage| record.has_solved(&stage_exercise(stage)))
            || self.is_marked(record)
    }

    /// Returns whether the record says that the task has passed elsewhere: in a terminal, or in the
    /// browser that a link came from.
    pub fn is_marked(self, record: &Record) -> bool {
        record.has_solved(&self.pass_marker())
    }

    /// Adds or removes [that mark](Self::is_marked). A full record accepts no new one.
    pub fn set_marked(self, record: &mut Record, is_marked: bool) {
        if is_marked {
            record.solve(&self.pass_marker());
        } else {
            record.unsolve(&self.pass_marker());
        }
    }

    /// Returns the entry that stands for passed code in a record without solutions.
    fn pass_marker(self) -> String {
        format!("{PASSED_PROGRAMS}{}#passed", self.page)
    }
}

/// Returns the name under which a record stores a passed stage.
pub fn stage_exercise(stage: &str) -> String {
    format!("stages/{stage}#write-1")
}

/// Removes a record's programs, which are too large for a link, but still records which of them
/// passed.
pub fn without_programs(record: &Record) -> Record {
    let mut small = record.clone().with_solutions(BTreeMap::new());
    for lesson in &LESSONS {
        if lesson.is_implemented(record) && !lesson.is_implemented(&small) {
            lesson.set_marked(&mut small, true);
        }
    }
    small
}

#[cfg(test)]
mod tests {
    use std::iter;

    use super::*;
    use crate::solution::Solution;

    fn implemented(record: &Record) -> Vec<u8> {
        LESSONS.iter().filter(|it| it.is_implemented(record)).map(|it| it.number).collect()
    }

    #[test]
    fn passed_code_counts_in_every_language_and_survives_a_link() {
        let solutions =
            [("task/1/python", true), ("task/3/javascript", true), ("task/4/python", false)].map(
                |(name, passed)| (name.to_owned(), Solution { passed, ..Solution::default() }),
            );
        let mut record = Record::default().with_solutions(solutions.into());
        record.solve("stages/write-a-saga#write-1");
        record.solve("stages/survive-a-participant#write-1");
        record.solve("stages/presume-abort#write-1");
        assert_eq!(implemented(&record), [1, 3, 14]);

        let linked = Record::parse(&without_programs(&record).text()).unwrap();
        assert_eq!(implemented(&linked), [1, 3, 14]);
        assert_eq!(linked.solved_on("tasks/two-phase-commit"), 0);
    }

    #[test]
    fn a_mark_is_one_entry_of_version_1_and_can_be_removed() {
        let before = r#"{"version":1,"solved":["tasks/saga#break-2"],"challenges":{"a":"shown"}}"#;
        let mut record = Record::parse(before).unwrap();
        LESSONS[3].set_marked(&mut record, true);
        assert_eq!(implemented(&record), [4]);
        assert_eq!(record.text(), before.replace('[', r#"["programs/saga#passed","#));

        LESSONS[3].set_marked(&mut record, false);
        assert_eq!(record.text(), before);
    }

    #[test]
    fn the_next_task_joins_the_fast_track() {
        let route = |from| -> Vec<u8> {
            iter::successors(Lesson::numbered(from), |it| it.next()).map(|it| it.number).collect()
        };
        assert_eq!(route(1), [1, 2, 4, 10, 11, 14, 15]);
        assert_eq!(route(7), [7, 8, 9, 10, 11, 14, 15]);
    }
}
