//! URLs of Python and JavaScript programs: `lab.html#/program/<language>` and
//! `lab.html#/program/task/<number>/<language>`.

use std::rc::Rc;

use coordinator_engine::scenario::Link;
use coordinator_learn::solution::{Language, Slot};

use super::{LAB_PAGE, PROGRAM_ROUTE};

/// The URL of the example programs.
pub(crate) const EXAMPLE_DATA: &str = "learn/programs/examples.json";

/// The URL of the module that runs programs.
pub(crate) const RUNNER: &str = "runner/client.js";

/// A program from a link. Its code does not run until the user makes a copy of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Shared {
    /// A recorded run, which may include the source.
    Recording(Rc<Link>),
    /// A source without a run.
    Source(Language, Rc<str>),
}

/// Returns the root-relative URL that opens a saved program.
pub(crate) fn url(slot: Slot) -> String {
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
