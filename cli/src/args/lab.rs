//! The arguments of `coordinator lab`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand, ValueEnum};
use coordinator_core::lab::Judge;

use super::{
    ASSERT, EXIT_STATUS, FINE_OR_BAD, Judging, Participants, SURVEY_STATUS,
    search::{CHECK_STATUS, Schedules, Settings},
};

const CHECK: &str = "\
Compiles FILE and searches every schedule within the fault budget. Every combination of votes is searched unless \
--votes lists one. A saga is searched with one failure of local work unless --work-failures is given. Options, \
goals and the verdict table are the same as in `coordinator check`; `state:` takes the states of FILE. If a run is \
found, its steps are printed up to the violation, each with the line of FILE that it executes.

JSON: as `coordinator check`, and warnings (array of {line, column, message}), story (array of {tick, line, \
sentence, events}: the run found, up to the step that reaches the goal), endless (true if that run never finishes \
and story is only its beginning) and unreached (array of {line, column, text}; null without --coverage, or if a run \
was found or a limit ended the search).";

const WRITES: &str = "\
Removes each log write from FILE in turn and searches every schedule again. If removing a forced write violates a \
property, the command also tries `append` in its place. Writes are tested one at a time, so it may be unsafe to remove two \
writes that are each reported as unneeded. Unless a fault other than --work-failures is given, the budget has one \
crash and one recovery. As in `lab check`, the defaults are every combination of votes and, for a saga, one failure \
of local work.

JSON: writes (array of {line, column, write, need, sentence, property, why, link}), states, covered (sentence). \
need is needed, lazy (the process need not wait for it), unneeded, unreached (no schedule reaches it) or unknown (a \
limit ended a search); link opens a run of the changed protocol that violates the property.";

const RUN: &str = "\
Simulates one run and shows the line of FILE that each step executes. EVENT is a line of a scenario file, such as \
'just before C\u{27}s 1st log write: crash C', 'at tick 200: recover C', 'once the 1st YES from p1 to C is in \
flight: drop the 1st YES from p1 to C'.

JSON: as `coordinator run`; each step of story has its line.";

const FMT: &str = "\
Exit status: 0 on success, 1 if --check finds that FILE needs formatting, 2 for invalid input (each error is \
explained on standard error).";

/// A subcommand of `lab`.
#[derive(Debug, Subcommand)]
pub(crate) enum Lab {
    /// Compiles a program, reports errors and warnings, and searches every schedule.
    Check(Check),
    /// Reports which log writes a program needs and which it can do without.
    Writes(Writes),
    /// Runs a program and shows the source line of each step.
    Run(Run),
    /// Formats a program in the standard style.
    Fmt(Fmt),
    /// Prints a template to start from.
    New(New),
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{CHECK}\n\n{CHECK_STATUS}"))]
pub(crate) struct Check {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) settings: Settings,
    /// Also lists the handlers, branches and functions that no schedule reaches. Uses the exact search.
    #[arg(long)]
    pub(crate) coverage: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{WRITES}\n\n{SURVEY_STATUS}"))]
pub(crate) struct Writes {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) schedules: Schedules,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, after_help = format!("{RUN}\n\n{ASSERT}\n\n{EXIT_STATUS}"))]
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) participants: Participants,
    /// Injects a fault, written as `trigger: fault`. Can be repeated.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// A protocol, and the properties it is judged by.
#[derive(Debug, Arguments)]
pub(crate) struct Program {
    /// A Lab source file, or - for standard input.
    pub(crate) file: String,
    /// Checks this set of properties, overriding the `judge` line in FILE.
    #[arg(long, value_enum, ignore_case = true)]
    pub(crate) judge: Option<JudgeName>,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum JudgeName {
    /// The properties of atomic commitment.
    Commit,
    /// The properties of a saga.
    Saga,
}

impl From<JudgeName> for Judge {
    fn from(name: JudgeName) -> Self {
        match name {
            JudgeName::Commit => Self::AtomicCommit,
            JudgeName::Saga => Self::Saga,
        }
    }
}

#[derive(Debug, Arguments)]
#[command(after_help = FMT)]
pub(crate) struct Fmt {
    /// A Lab source file to format in place, or - to format standard input to standard output.
    pub(crate) file: String,
    /// Reports whether FILE needs formatting, without changing it.
    #[arg(long)]
    pub(crate) check: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = FINE_OR_BAD)]
pub(crate) struct New {
    /// The template to print. Omit it to list the templates.
    pub(crate) template: Option<String>,
    /// Writes to this file instead of standard output. The file must not exist.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}
