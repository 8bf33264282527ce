//! The arguments of `coordinator lab`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand, ValueEnum};
use coordinator_lab::Judge;

use super::{
    Faults, Judging, Participants,
    search::{Schedules, Settings},
};
use crate::help::{Topic, text};

/// A subcommand of `lab`.
#[derive(Debug, Subcommand)]
pub(crate) enum Lab {
    /// Compiles a program and searches every schedule.
    #[command(topic(text!("lab-check"), "cli#write-your-own-protocol"))]
    Check(Check),
    /// Reports which log writes a program needs.
    #[command(topic(text!("lab-writes"), "cli#write-your-own-protocol"))]
    Writes(Writes),
    /// Runs a program and shows the source line of each step.
    #[command(topic(text!("lab-run"), "cli#write-your-own-protocol"))]
    Run(Run),
    /// Formats a program in the standard style.
    #[command(topic(text!("lab-fmt"), "cli#write-your-own-protocol"))]
    Fmt(Fmt),
    /// Prints a template to start from.
    #[command(topic(text!("lab-new"), "cli#write-your-own-protocol"))]
    New(New),
}

#[derive(Debug, Arguments)]
pub(crate) struct Check {
    /// A Lab source file, or - for standard input.
    pub(crate) file: String,
    #[command(flatten)]
    pub(crate) flags: CheckFlags,
}

/// The flags of `lab check`, which `check` has too.
#[derive(Debug, Arguments)]
pub(crate) struct CheckFlags {
    #[command(flatten)]
    pub(crate) properties: Properties,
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
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) program: Program,
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) faults: Faults,
    #[command(flatten)]
    pub(crate) judging: Judging,
}

/// A protocol, and the properties it is judged by.
#[derive(Debug, Arguments)]
pub(crate) struct Program {
    /// A Lab source file, or - for standard input.
    pub(crate) file: String,
    #[command(flatten)]
    pub(crate) properties: Properties,
}

/// The properties by which a program is judged.
#[derive(Debug, Arguments)]
pub(crate) struct Properties {
    /// Checks this set of properties, overriding the program's `judge` line.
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
pub(crate) struct Fmt {
    /// A Lab source file to format in place, or - for standard input.
    pub(crate) file: String,
    /// Reports whether FILE needs formatting, without changing it.
    #[arg(long)]
    pub(crate) check: bool,
}

#[derive(Debug, Arguments)]
pub(crate) struct New {
    /// The template to print. Omit it to list the templates.
    pub(crate) template: Option<String>,
    /// Writes to this file, which must not exist.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}
