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
    /// The specification, as HTML.
    pub specification: String,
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

/// The parts of a task's specification, as HTML.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Specification<'a> {
    /// The first paragraph, which states what the program must achieve.
    pub goal: &'a str,
    /// The rules that the program must follow.
    pub rules: &'a str,
    /// The API reference, which follows the only heading. It is empty if there is no heading.
    pub api: &'a str,
}

impl ProgramTask {
    /// Splits the specification into its goal, rules and API reference.
    pub fn parts(&self) -> Specification<'_> {
        const PARAGRAPH_END: &str = "</p>";
        let html = self.specification.as_str();
        let (text, heading) = html.split_once("<h2").unwrap_or((html, ""));
        let api = heading.split_once("</h2>").map_or("", |(_, api)| api);
        let goal_end = text.find(PARAGRAPH_END).map_or(0, |at| at + PARAGRAPH_END.len());
        let (goal, rules) = text.split_at(goal_end);
        Specification { goal, rules, api }
    }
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
