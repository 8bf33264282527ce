//! The arguments of `coordinator design`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand};

use super::FINE_OR_BAD;

const CHECK: &str = "\
Tries every order of steps, with any number of crashes, timeouts and duplicates. Each broken rule is shown with a run \
that has the fewest faults. A link contains the whole of FILE, including its comments.

JSON: title, result (holds, broken or undecided), sentence, states, rules (array of {name, line, result, \
counterexample}), scope, doubts, notes and reminders (arrays of {sentence, line}), run (that of the first \
counterexample, or one without faults). A counterexample is null or {why, story (array of {sentence, line, fault}), \
marks (array of {kind, line, last_line, text}), run}. A run is {link, file}; if the link would be too long, it is null \
and file is the text of a scenario file.

Exit status: 0 if every rule holds, 1 if a rule is broken, 2 for invalid input (explained on standard error), 3 if the \
check is inconclusive.";

/// A subcommand of `design`.
#[derive(Debug, Subcommand)]
pub(crate) enum Design {
    /// Checks the rules of a design.
    Check(Check),
    /// Prints a pattern, or one of its usual bugs, to start from.
    New(New),
}

#[derive(Debug, Arguments)]
#[command(after_help = CHECK)]
pub(crate) struct Check {
    /// A design file, a link or scenario file with a design, or - for standard input.
    pub(crate) file: String,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Debug, Arguments)]
#[command(after_help = FINE_OR_BAD)]
pub(crate) struct New {
    /// The pattern or bug to print. Omit it to list them.
    pub(crate) pattern: Option<String>,
    /// Writes to this file instead of standard output. The file must not exist.
    #[arg(long, value_name = "FILE", requires = "pattern")]
    pub(crate) output: Option<PathBuf>,
}
