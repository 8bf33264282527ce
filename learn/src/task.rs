//! A custom task: a run in which a student injects faults to reach a goal.

use coordinator_engine::{scenario::Scenario, simulate::simulate};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::{
    blocks::Break,
    judge::JudgeError,
    run::{self, RunError},
};

/// The points of a task whose author has not chosen any.
pub const USUAL_POINTS: u16 = 1;

/// A custom task. The order of its fields is part of the format of a tour.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    /// The initial run, as a library name or link code.
    pub run: String,
    /// The expression that must hold at the end of the run.
    pub goal: String,
    /// The allowed fault kinds, plus `vote` to allow changing votes. Empty allows everything.
    pub may: Vec<String>,
    /// The points for reaching the goal.
    pub points: u16,
    /// A question that the student answers in words, or an empty string.
    pub question: String,
}

/// The reason why a task cannot be set or solved. Each message suggests a fix.
#[derive(Debug, Error)]
pub enum TaskError {
    /// The run is invalid.
    #[error(transparent)]
    Run(#[from] RunError),
    /// The goal is invalid.
    #[error(transparent)]
    Judge(#[from] JudgeError),
    /// A fault kind is unknown.
    #[error("unknown fault type `{0}`")]
    Kind(String),
    /// The points that were typed are not a whole number.
    #[error("the points must be a whole number, such as 2")]
    Points,
    /// The initial run already reaches the goal.
    #[error(
        "the starting run already reaches this goal, so there is nothing to solve. Change the goal or the run"
    )]
    Solved,
    /// The goal of a new task needs a process in doubt, which a saga never has.
    #[error(
        "a saga can never reach this goal, because its processes are never in doubt or blocked. Ask for a compensation or a violation instead"
    )]
    NeverInDoubt,
}

impl Task {
    /// Converts the task to a block. Its run and goal must be valid, and the run must not already
    /// reach the goal.
    pub fn block(&self) -> Result<(Break, Scenario), TaskError> {
        let start = run::read(&self.run)?;
        let task = Break {
            start: self.run.clone(),
            goal: self.goal.clone(),
            may: (!self.may.is_empty()).then(|| self.may.clone()),
            solution: None,
            after: None,
            wrong: Vec::new(),
            hints: Vec::new(),
        };

        if let Some(unknown) = task.unknown_kinds().next() {
            return Err(TaskError::Kind(unknown.into()));
        }
        if task.judge(&simulate(&start))?.is_solved() {
            return Err(TaskError::Solved);
        }

        Ok((task, start))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_task_has_no_block() {
        let said = |change: fn(&mut Task)| {
            let (run, goal) = ("2pc-commit".into(), "blocked(p1)".into());
            let mut task = Task { run, goal, ..Task::default() };
            change(&mut task);
            task.block().unwrap_err().to_string()
        };
        assert!(said(|task| task.run = "9pc".into()).starts_with("cannot open the run `9pc`"));
        assert!(said(|task| task.goal = "blockd".into()).contains("`blocked`"));
        assert!(said(|task| task.goal = "messages = 4N".into()).contains("already reaches"));
        assert!(said(|task| task.may = vec!["bomb".into()]).contains("unknown fault type `bomb`"));
    }
}
