//! Grades a class's answer links against the teacher's task.
//!
//! An answer link contains a copy of its task, which a student can edit. That copy is only compared
//! with the teacher's task, and the run is replayed against the teacher's goal and rules.

mod paste;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use coordinator_engine::{
    scenario::{Draft, Link, LinkError, Notes, Scenario, entry_of},
    simulate::simulate,
    trace::Trace,
};

use crate::{
    blocks::Break,
    judge::{self, Score},
    missed_goal,
    run::{self, RunError},
    task_link::{TaskLink, TaskLinkError},
};
use paste::Target;
pub use paste::{MAX_SUBMISSIONS, Paste, Submission};

/// The headings of the table of results.
pub const COLUMNS: &[&str] = &["Line", "Name", "Result", "Faults", "Details"];

/// The task that a teacher set.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    task: Break,
    start: Scenario,
    title: String,
    code: String,
}

/// The reason why a text is not a teacher's task.
#[derive(Debug, thiserror::Error)]
pub enum AssignmentError {
    /// The text is an answer link, whose task cannot be trusted.
    #[error(
        "this is an answer link, and a student could have changed its task. Paste the link that you sent to the class"
    )]
    Answer,
    /// The text does not contain exactly one link to a task.
    #[error(
        "this is not a link to a task. Paste the one link that you sent to the class. For a challenge of the course, that link is under “Set as homework”"
    )]
    NotATask,
    /// The link is invalid.
    #[error(transparent)]
    Link(#[from] TaskLinkError),
}

/// The result of a submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The run reaches the teacher's goal within the rules.
    Passed,
    /// The run reaches the goal, but without some of the faults that the task starts with.
    NeedsReview,
    /// The run misses the goal or breaks a rule.
    Failed,
    /// The link answers another task.
    OtherTask,
    /// The line has no answer link, or a damaged one.
    Unreadable,
}

impl Mark {
    /// Every mark, best first.
    pub const ALL: &[Self] =
        &[Self::Passed, Self::NeedsReview, Self::Failed, Self::OtherTask, Self::Unreadable];

    /// Returns the word for the table.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Passed => "Passed",
            Self::NeedsReview => "Needs review",
            Self::Failed => "Failed",
            Self::OtherTask => "Different task",
            Self::Unreadable => "Unreadable",
        }
    }
}

/// A graded submission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The one-based line of the pasted text.
    pub line: usize,
    /// The text beside the link.
    pub name: String,
    /// The result.
    pub mark: Mark,
    /// The number of faults that took effect, if the run was replayed.
    pub faults: Option<u32>,
    /// The reason for any result other than a pass, and any remarks.
    pub details: String,
    /// The submitted run, if it was replayed.
    pub run: Option<Scenario>,
}

impl Row {
    /// Returns the text of each of the [`COLUMNS`].
    pub fn cells(&self) -> Vec<String> {
        let faults = self.faults.map_or_default(|count| count.to_string());
        let (name, details) = (self.name.clone(), self.details.clone());
        vec![self.line.to_string(), name, self.mark.label().into(), faults, details]
    }

    /// Adds a sentence that does not affect the result.
    fn remark(&mut self, sentence: &str) {
        self.details = format!("{} {sentence}", self.details).trim_start().into();
    }
}

/// Adds a remark to the rows that have the same run. Their results stay, because a simple task has
/// few solutions.
pub fn remark_on_identical(rows: &mut [Row]) {
    let mut groups = BTreeMap::<String, Vec<&mut Row>>::new();
    for row in rows {
        if let Some(run) = row.run.as_ref().and_then(without_notes) {
            groups.entry(Link::new(run).code()).or_default().push(row);
        }
    }

    for group in groups.into_values().filter(|group| group.len() > 1) {
        let (count, first) = (group.len(), group[0].line);
        let remark = format!("One of {count} identical answers, the first on line {first}.");
        for row in group {
            row.remark(&remark);
        }
    }
}

fn without_notes(run: &Scenario) -> Option<Scenario> {
    Draft { notes: Notes::default(), ..run.draft() }.build().ok()
}

impl Assignment {
    /// Reads the link to a task.
    pub fn parse(link: &str) -> Result<Self, AssignmentError> {
        // A field for one line turns the line breaks of a wrapped link into spaces.
        let words = link.split_whitespace().filter(|word| word.contains(|it| it != '>'));
        let mut links = Paste::read(&words.collect::<Vec<_>>().join("\n")).submissions;
        links.retain(|it| !matches!(it.target, Target::Nothing | Target::Other));
        links.dedup_by(|one, other| one.target == other.target);

        match &links[..] {
            [Submission { target: Target::Task(code), .. }] => Ok(Self::of(code)?),
            [Submission { target: Target::Answer { .. }, .. }] => Err(AssignmentError::Answer),
            _ => Err(AssignmentError::NotATask),
        }
    }

    /// Reads the link code of a task.
    pub(crate) fn of(code: &str) -> Result<Self, TaskLinkError> {
        let link = TaskLink::parse(code)?;
        let (task, start) = link.block()?;
        Ok(Self { task, start, title: link.title, code: code.into() })
    }

    /// Returns whether a link to this run would pass.
    pub(crate) fn passes(&self, run: &Scenario) -> bool {
        let target = Target::Run(Link::new(run.clone()).code());
        self.grade(&Submission { line: 1, name: String::new(), target }).mark == Mark::Passed
    }

    /// Returns the task's title, which may be empty.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Returns the task's link code.
    pub fn code(&self) -> &str {
        &self.code
    }

    /// Describes the goal and the allowed actions.
    pub fn summary(&self) -> String {
        let setup = simulate(&self.start).with_shop_names().setup;
        let goal = judge::expression(&self.task.goal, &self.start);
        let goal = goal.map_or_else(|_| self.task.goal.clone(), |goal| goal.sentence(&setup));
        let offers = self.task.offers().unwrap_or_else(|| "Every action is allowed.".into());
        format!("Goal: {goal}. {offers}")
    }

    /// Grades a submission by replaying its run.
    pub fn grade(&self, submission: &Submission) -> Row {
        let row = |mark, details| Row {
            line: submission.line,
            name: submission.name.clone(),
            mark,
            faults: None,
            details,
            run: None,
        };

        let run = match self.run_of(&submission.target) {
            Ok(run) => run,
            Err((mark, details)) => return row(mark, details),
        };

        let trace = simulate(&run).with_shop_names();
        let (mark, details) = match self.task.judge(&trace) {
            Err(error) => (Mark::Failed, format!("The goal does not apply to this run: {error}.")),
            Ok(judged) if !judged.is_solved() => {
                let facts = missed_goal::instead(&self.task.goal, &trace).unwrap_or_default();
                (Mark::Failed, format!("The goal is not reached: {}.", facts.join("; ")))
            }
            // The player drops the later faults when a student acts before them, so this may be an
            // honest answer.
            Ok(_) if !self.keeps_starting_faults(&trace) => (
                Mark::NeedsReview,
                "The run reaches the goal, but leaves out or prevents a fault that the task starts with."
                    .into(),
            ),
            Ok(_) => (Mark::Passed, String::new()),
        };

        let entry = entry_of(&run).or_else(|| entry_of(&without_notes(&run)?));
        let faults = Some(Score::of(&trace).faults);
        let mut row = Row { faults, run: Some(run), ..row(mark, details) };
        if let Some(entry) = entry {
            row.remark(&format!("This is the library’s run “{}”.", entry.title));
        }
        row
    }

    /// Returns whether a run lists each starting intervention, and whether those that take effect
    /// in the starting run still do.
    fn keeps_starting_faults(&self, answer: &Trace) -> bool {
        let start = simulate(&self.start);
        self.start.interventions.iter().all(|wanted| {
            let effects = |trace: &Trace| {
                let listed = (0..).zip(trace.scenario.interventions.iter());
                let has_happened = |place| trace.refused.iter().all(|it| it.intervention != place);
                listed.filter(|(place, it)| *it == wanted && has_happened(*place)).count()
            };
            answer.scenario.interventions.contains(wanted) && effects(answer) >= effects(&start)
        })
    }

    /// Returns the run to replay, or the mark and the reason for not replaying it.
    fn run_of(&self, target: &Target) -> Result<Scenario, (Mark, String)> {
        let unreadable = |why: &str| (Mark::Unreadable, why.to_owned());
        let damaged = || unreadable("The link is damaged or incomplete. Ask for it again.");

        let code = match target {
            Target::Nothing => return Err(unreadable("This line has no link.")),
            Target::Other => return Err(unreadable("This link is not an answer or a run.")),
            Target::Task(_) => {
                return Err(unreadable(
                    "This link has no answer: it is cut off, or it is only the task.",
                ));
            }
            Target::Answer { task, run } => {
                if let Some(part) = self.difference(&TaskLink::parse(task).map_err(|_| damaged())?)
                {
                    return Err((Mark::OtherTask, format!("This link’s task has {part}.")));
                }
                run
            }
            Target::Run(run) => run,
        };

        let run = run::read(code).map_err(|error| match error {
            RunError::Link(_, LinkError::Protocol(id)) if id == "lab" || id == "program" => {
                unreadable("This link is a run of a program, not an answer to this task. It opens in the Lab.")
            }
            _ => damaged(),
        })?;

        let broken = judge::against_the_rules(self.task.may.as_deref(), &self.start, &run);
        if broken.is_empty() {
            Ok(run)
        } else {
            Err((Mark::Failed, format!("The run breaks the rules. {}", broken.join(" "))))
        }
    }

    /// Names the first part in which another task differs. Titles, instructions and notes do not
    /// count.
    fn difference(&self, other: &TaskLink) -> Option<&'static str> {
        let is_same_run = run::read(&other.run).is_ok_and(|start| {
            let mut draft = start.draft();
            draft.notes.clone_from(&self.start.notes);
            draft == self.start.draft()
        });
        let goal = |text| judge::expression(text, &self.start).ok();
        let may = self.task.may.as_deref().unwrap_or_default();
        let includes = |all: &[String], some: &[String]| some.iter().all(|it| all.contains(it));

        if !is_same_run {
            Some("a different starting run")
        } else if goal(&other.goal) != goal(&self.task.goal) {
            Some("a different goal")
        } else if !includes(may, &other.may) || !includes(&other.may, may) {
            Some("different allowed actions")
        } else {
            None
        }
    }
}

/// Formats the rows and their headings as tab-separated text, in which no cell is a formula.
pub fn spreadsheet(rows: &[Row]) -> String {
    let rows = rows
        .iter()
        .map(|row| row.cells().iter().map(|cell| inert(cell)).collect::<Vec<_>>().join("\t"));
    let lines: Vec<String> = std::iter::once(COLUMNS.join("\t")).chain(rows).collect();
    lines.join("\n")
}

/// Makes a spreadsheet read a cell as text. Some also split pasted text at commas and semicolons.
fn inert(cell: &str) -> String {
    let mut text = String::new();
    let mut is_at_start = true;
    for character in cell.chars().map(|it| if it.is_control() { ' ' } else { it }) {
        if is_at_start && "=+-@\"＝＋－＠".contains(character) {
            text.push('\'');
        }
        is_at_start = matches!(character, ',' | ';') || (is_at_start && character.is_whitespace());
        text.push(character);
    }
    text
}
