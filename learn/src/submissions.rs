//! Grades a class's hand-ins and answer links against the teacher's assignment.
//!
//! A student can edit their copy of a tour. That copy, or its checksum, is only compared with the
//! teacher's, and each run is replayed against the teacher's goal and rules.

mod class;
mod grader;
mod paste;
mod spreadsheet;
#[cfg(test)]
mod tests;

use crate::{
    hand_in::HandIn,
    task::Task,
    tour::{Address, Content, Tour, TourError},
};
pub use grader::{Graded, Grader, Replay};
use paste::Target;
pub use paste::{MAX_SUBMISSIONS, Paste, Submission};

const DAMAGED: &str = "The link is damaged or incomplete. Ask for it again.";
const NO_RUN: &str = "No run was handed in.";

/// A tour with goals, as its teacher set it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The title, which may be empty.
    pub title: String,
    /// The code of the tour.
    pub code: String,
    /// The scenes that have a goal, in order.
    pub parts: Vec<Part>,
    checksum: u32,
}

/// A scene of an assignment that has a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The index of the scene.
    pub scene: usize,
    /// The task.
    pub task: Task,
    /// The grader of the task.
    pub grader: Grader,
}

/// The reason why a text is not a teacher's assignment.
#[derive(Debug, thiserror::Error)]
pub enum AssignmentError {
    /// The text is a student's link, whose task cannot be trusted.
    #[error(
        "this is an answer link, and a student could have changed its task. Paste the link that you sent to the class"
    )]
    Answer,
    /// The text does not contain exactly one link to a tour.
    #[error(
        "this is not a link to a task or a tour. Paste the one link that you sent to the class. For a challenge of the course, that link is under “Set as homework”"
    )]
    NotATask,
    /// There is nothing to grade.
    #[error("no scene of this tour has a goal, so there is nothing to grade")]
    NoGoal,
    /// The link is invalid.
    #[error(transparent)]
    Link(#[from] TourError),
}

/// The result of a task, or of all the tasks of a student.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The run reaches the teacher's goal within the rules.
    Passed,
    /// Some tasks have passed, and the others have failed.
    Partial,
    /// The grader cannot know the result, for example because the run reaches the goal without
    /// some of the faults that the task starts with.
    NeedsReview,
    /// The run misses the goal or breaks a rule.
    Failed,
    /// The link answers another task.
    OtherTask,
    /// The line has no answer link, or a damaged one.
    Unreadable,
    /// A student on the list of the class has handed in nothing.
    Missing,
}

impl Mark {
    /// Every mark, best first.
    pub const ALL: &[Self] = &[
        Self::Passed,
        Self::Partial,
        Self::NeedsReview,
        Self::Failed,
        Self::OtherTask,
        Self::Unreadable,
        Self::Missing,
    ];

    /// Returns the word for the table.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Passed => "Passed",
            Self::Partial => "Partly passed",
            Self::NeedsReview => "Needs review",
            Self::Failed => "Failed",
            Self::OtherTask => "Different task",
            Self::Unreadable => "Unreadable",
            Self::Missing => "Missing",
        }
    }
}

/// The results of a student.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The one-based line of the pasted text. A missing student has none.
    pub line: Option<usize>,
    /// The name in the hand-in, or else the text beside the link.
    pub name: String,
    /// The result for each [`Part`].
    pub results: Vec<Graded>,
    /// The sentences that concern no single task.
    remarks: String,
    /// For a hand-in, whose name is certain to be one, the other words beside its link.
    label: Option<Vec<String>>,
}

impl Row {
    /// Returns the result of all tasks together.
    pub fn mark(&self) -> Mark {
        let all = |mark| self.results.iter().all(|it| it.mark == mark);
        let is_decided = |it: &Graded| matches!(it.mark, Mark::Passed | Mark::Failed);
        let otherwise =
            if self.results.iter().all(is_decided) { Mark::Partial } else { Mark::NeedsReview };
        Mark::ALL.iter().copied().find(|mark| all(*mark)).unwrap_or(otherwise)
    }

    fn remark(&mut self, sentence: &str) {
        add_sentence(&mut self.remarks, sentence);
    }
}

fn add_sentence(text: &mut String, sentence: &str) {
    *text = format!("{text} {sentence}").trim().into();
}

impl Part {
    /// Returns the points for a result, or `None` if the teacher has to decide them.
    pub const fn points(&self, result: &Graded) -> Option<u16> {
        match result.mark {
            Mark::Passed => Some(self.task.points),
            Mark::Failed => Some(0),
            _ => None,
        }
    }

    /// Grades the run of a hand-in, which is empty if the student has made none.
    pub fn grade(&self, run: &str) -> Graded {
        if run.is_empty() {
            Graded::without_run(Mark::Failed, NO_RUN)
        } else {
            self.grader.grade(run)
        }
    }
}

impl Assignment {
    /// Reads the link to a tour.
    pub fn parse(link: &str) -> Result<Self, AssignmentError> {
        // A field for one line turns the line breaks of a wrapped link into spaces.
        let words = link.split_whitespace().filter(|word| word.contains(|it| it != '>'));
        let mut links = Paste::read(&words.collect::<Vec<_>>().join("\n")).submissions;
        links.retain(|it| !matches!(it.target, Target::Nothing | Target::Other));
        links.dedup_by(|one, other| one.target == other.target);

        match &links[..] {
            [Submission { target: Target::Tour(fragment), .. }] => match Address::parse(fragment) {
                Address { answer: None, tour, .. } => Self::of(tour),
                Address { answer: Some(_), .. } => Err(AssignmentError::Answer),
            },
            [Submission { target: Target::HandIn(_), .. }] => Err(AssignmentError::Answer),
            _ => Err(AssignmentError::NotATask),
        }
    }

    /// Reads the code of a tour.
    pub fn of(code: &str) -> Result<Self, AssignmentError> {
        let tour = Tour::parse(code)?;
        let part = |(scene, task): (usize, &Task)| {
            let grader = Grader::new(task).map_err(|error| TourError::Scene(scene + 1, error))?;
            Ok(Part { scene, task: task.clone(), grader })
        };
        let parts = tour.tasks().map(part).collect::<Result<Vec<_>, TourError>>()?;
        if parts.is_empty() {
            return Err(AssignmentError::NoGoal);
        }
        Ok(Self { checksum: tour.checksum(), title: tour.title, code: code.into(), parts })
    }

    /// Returns the sum of a student's points, unless the teacher has to decide some of them.
    pub fn total(&self, row: &Row) -> Option<u32> {
        let results = self.parts.iter().zip(&row.results);
        results.map(|(part, result)| part.points(result).map(u32::from)).sum()
    }

    /// Returns the reasons for a student's results, and all remarks.
    pub fn details(&self, row: &Row) -> String {
        let mut details = row.remarks.clone();
        for (part, result) in self.parts.iter().zip(&row.results) {
            if self.parts.len() > 1 && !result.details.is_empty() {
                add_sentence(&mut details, &format!("Scene {}:", part.scene + 1));
            }
            add_sentence(&mut details, &result.details);
        }
        details
    }

    /// Grades a submission by replaying its runs.
    pub fn grade(&self, submission: &Submission) -> Row {
        let unreadable = |why: &str| Err((Mark::Unreadable, why.to_owned()));
        let results = match &submission.target {
            Target::Nothing => unreadable("This line has no link."),
            Target::Other => unreadable("This link is not an answer or a run."),
            Target::HandIn(code) => match HandIn::parse(code) {
                Some(hand_in) => return self.grade_hand_in(submission, &hand_in),
                None => unreadable(DAMAGED),
            },
            Target::Tour(fragment) => self.grade_answer(Address::parse(fragment)),
            Target::Run(run) => match &self.parts[..] {
                [only] => Ok(vec![only.grader.grade(run)]),
                _ => unreadable("This link is a single run. Ask for the link under “Hand in”."),
            },
        };
        self.row(Some(submission.line), &submission.name, results)
    }

    /// Creates a row from the results of the tasks, or from one mark for all and its reason.
    fn row(
        &self,
        line: Option<usize>,
        name: &str,
        results: Result<Vec<Graded>, (Mark, String)>,
    ) -> Row {
        let (results, remarks) = match results {
            Ok(results) => (results, String::new()),
            Err((mark, why)) => (vec![Graded::without_run(mark, ""); self.parts.len()], why),
        };
        Row { line, name: name.into(), results, remarks, label: None }
    }

    fn grade_hand_in(&self, submission: &Submission, hand_in: &HandIn) -> Row {
        let HandIn { checksum, name, answers } = hand_in;
        let results = if *checksum == self.checksum && answers.len() == self.parts.len() {
            let answers = self.parts.iter().zip(answers);
            Ok(answers
                .map(|(part, it)| Graded { written: it.written.clone(), ..part.grade(&it.run) })
                .collect())
        } else {
            let why = "This hand-in is for a tour with other runs, goals or allowed actions.";
            Err((Mark::OtherTask, why.into()))
        };

        let mut row = self.row(Some(submission.line), name.trim(), results);
        // These words can tell two students of one name apart, or show that a link is somebody else's.
        let label = class::other_words(&submission.name, name);
        if !label.is_empty() {
            row.remark(&format!("The text beside the link is “{}”.", submission.name));
        }
        row.label = Some(label);
        row
    }

    /// Grades the address of a scene, which has the answer to that scene only.
    fn grade_answer(&self, address: Address<'_>) -> Result<Vec<Graded>, (Mark, String)> {
        let unreadable = |why: &str| (Mark::Unreadable, why.to_owned());
        let no_answer = "This link has no answer: it is cut off, or it is only the task.";
        let run = address.answer.ok_or_else(|| unreadable(no_answer))?;
        let copy = Tour::parse(address.tour).map_err(|_| unreadable(DAMAGED))?;
        let Some(Content::Task(task)) = copy.scenes.get(address.scene).map(|it| &it.content) else {
            return Err(unreadable(DAMAGED));
        };

        let [only] = &self.parts[..] else {
            return Err(unreadable(
                "This link has one scene’s run. Ask for the link under “Hand in”.",
            ));
        };
        match only.grader.difference(task) {
            Some(part) => Err((Mark::OtherTask, format!("This link’s task has {part}."))),
            None => Ok(vec![only.grader.grade(run)]),
        }
    }
}
