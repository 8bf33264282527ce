//! The programming tasks, as the site generator writes them for the Lab.

use serde::{Deserialize, Serialize};

use crate::solution::Language;

/// The exercise of a task's "Implement it" section.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProgramTask {
    /// The number of the task.
    pub number: u8,
    /// The name of its page in `learn/course/tasks`.
    pub page: String,
    /// The title of the exercise.
    pub title: String,
    /// The reference of the API that the task introduces, as HTML. It may be empty.
    pub api: String,
    /// Whether any check crashes a process.
    pub has_crashes: bool,
    /// The task whose solution can serve as the starter.
    pub continues: Option<u8>,
    /// The task whose solution the baseline checks run on.
    pub baseline: Option<u8>,
    /// The checks, in the order in which they run.
    pub checks: Vec<TaskCheck>,
    /// The code to start from.
    pub starter: Sources,
    /// The model answer.
    pub answer: Sources,
}

/// A check of a [`ProgramTask`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskCheck {
    /// A short ID.
    pub name: String,
    /// The requirement, as plain text with code in backticks.
    pub say: String,
    /// Whether it runs on the solution of the baseline task.
    pub baseline: bool,
}

/// One program in each language.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sources {
    /// The Python source.
    pub python: String,
    /// The JavaScript source.
    pub javascript: String,
}

impl Sources {
    /// Returns the source in a language.
    pub fn get(&self, language: Language) -> &str {
        match language {
            Language::Python => &self.python,
            Language::JavaScript => &self.javascript,
        }
    }
}
