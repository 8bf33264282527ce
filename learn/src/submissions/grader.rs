//! Grades one run against one task, by replaying it.

use coordinator_engine::{
    scenario::{Draft, Link, LinkError, Notes, Scenario, entry_of},
    simulate::simulate,
    trace::Trace,
};

use super::{DAMAGED, Mark, add_sentence};
use crate::{
    blocks::Break,
    judge::{self, Score},
    missed_goal,
    run::{self, RunError},
    task::{Task, TaskError},
};

/// The goal and the rules of a task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Grader {
    task: Break,
    start: Scenario,
}

/// The result of one task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Graded {
    /// The result.
    pub mark: Mark,
    /// The reason for any result other than a pass, and any remarks.
    pub details: String,
    /// The submitted run, if it was replayed.
    pub replay: Option<Replay>,
    /// The answer to the task's question.
    pub written: String,
}

/// A run that has been replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replay {
    /// The run.
    pub run: Scenario,
    /// The number of faults that took effect.
    pub faults: u32,
    /// The hash of its events, which is the same however its faults are spelt.
    pub(super) digest: u32,
}

impl Graded {
    pub(super) fn without_run(mark: Mark, details: &str) -> Self {
        Self { mark, details: details.into(), replay: None, written: String::new() }
    }

    /// Adds a sentence that does not affect the result.
    pub(super) fn remark(&mut self, sentence: &str) {
        add_sentence(&mut self.details, sentence);
    }
}

fn without_notes(run: &Scenario) -> Option<Scenario> {
    Draft { notes: Notes::default(), ..run.draft() }.build().ok()
}

impl Grader {
    /// Creates the grader of a valid task.
    pub fn new(task: &Task) -> Result<Self, TaskError> {
        let (task, start) = task.block()?;
        Ok(Self { task, start })
    }

    /// Returns whether a link to this run would pass.
    pub(crate) fn passes(&self, run: &Scenario) -> bool {
        self.grade(&Link::new(run.clone()).code()).mark == Mark::Passed
    }

    /// Describes the goal and the allowed actions.
    pub fn summary(&self) -> String {
        let setup = simulate(&self.start).with_shop_names().setup;
        let goal = judge::expression(&self.task.goal, &self.start);
        let goal = goal.map_or_else(|_| self.task.goal.clone(), |goal| goal.sentence(&setup));
        let offers = self.task.offers().unwrap_or_else(|| "Every action is allowed.".into());
        format!("Goal: {goal}. {offers}")
    }

    /// Grades the run with this link code.
    pub fn grade(&self, code: &str) -> Graded {
        let run = match self.run_of(code) {
            Ok(run) => run,
            Err((mark, details)) => return Graded::without_run(mark, &details),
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

        let mut graded = Graded::without_run(mark, &details);
        if let Some(entry) = entry_of(&run).or_else(|| entry_of(&without_notes(&run)?)) {
            graded.remark(&format!("This is the library’s run “{}”.", entry.title));
        }
        let replay = Replay { run, faults: Score::of(&trace).faults, digest: trace.digest() };
        Graded { replay: Some(replay), ..graded }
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
    fn run_of(&self, code: &str) -> Result<Scenario, (Mark, String)> {
        let run = run::read(code).map_err(|error| {
            let why = match error {
                RunError::Link(_, LinkError::Protocol(id)) if id == "lab" || id == "program" => {
                    "This link is a run of a program, not an answer to this task. It opens in the Lab."
                }
                _ => DAMAGED,
            };
            (Mark::Unreadable, why.to_owned())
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
    pub(super) fn difference(&self, other: &Task) -> Option<&'static str> {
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
