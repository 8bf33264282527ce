//! URLs of Python and JavaScript programs: `lab.html#/program/<language>` and
//! `lab.html#/program/task/<number>/<language>`.

use coordinator_learn::solution::Slot;

use super::{LAB_PAGE, PROGRAM_ROUTE};

/// The URL of the example programs.
pub(crate) const EXAMPLE_DATA: &str = "learn/programs/examples.json";

/// The URL of the module that runs programs.
pub(crate) const RUNNER: &str = "runner/client.js";

/// Returns the root-relative URL that opens a saved program.
pub fn url(slot: Slot) -> String {
    format!("{LAB_PAGE}{PROGRAM_ROUTE}{}", slot.name())
}

/// Returns the URL of a task's definition.
pub(crate) fn task_data(number: u8) -> String {
    format!("learn/programs/{number}.json")
}

/// Returns the URL of the section that sets the programming task, given the URL of its lesson.
pub(crate) fn implement_it(lesson: &str) -> String {
    format!("{lesson}#implement-it")
}

/// Returns the URL of the recap, given the URL of its lesson.
pub(crate) fn recap(lesson: &str) -> String {
    format!("{lesson}#recap")
}
