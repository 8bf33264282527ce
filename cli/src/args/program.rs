//! The arguments of the commands for programs in any language.

use std::{ffi::OsString, path::PathBuf};

use clap::{Args as Arguments, Subcommand, ValueEnum, value_parser};
use coordinator_core::{fault::BUDGET_KINDS, job::Options};
use coordinator_program::Language;

use super::{Judging, Participants, search::Settings};

/// A subcommand of `program`.
#[derive(Debug, Subcommand)]
pub(crate) enum Program {
    /// Searches every schedule of a program, or checks a task.
    Check(Check),
    /// Runs a program and shows the source line of each step.
    Run(Run),
    /// Writes a working example, or the starter of a task.
    New(New),
    /// Explains the outcome of a run of a program, with source lines.
    Explain(Explain),
    /// Shows the outcome of crashing a process after each step.
    CrashMap(CrashMap),
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true)]
// The flag is still parsed, so that the command can say why it does not apply.
#[command(mut_arg("symmetry", |symmetry| symmetry.hide(true)))]
pub(crate) struct Check {
    /// Runs the checks of a task of the course or a task file.
    #[arg(long, value_name = "NUMBER|FILE", conflicts_with_all = search_flags())]
    pub(crate) task: Option<String>,
    /// Adds the task's slower checks, which have more participants and faults.
    #[arg(long, requires = "task")]
    pub(crate) thorough: bool,
    /// Prints the long link to the run of a failed task in a terminal too. Redirected output always has it.
    #[arg(long, requires = "task")]
    pub(crate) link: bool,
    #[command(flatten)]
    pub(crate) settings: Settings,
    /// Saves the run found as a scenario file, which must not exist.
    #[arg(long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) launch: Launch,
}

/// Returns the ids of the flags that a task sets by itself.
fn search_flags() -> impl Iterator<Item = &'static str> {
    let flags = "count votes partial-cuts timeouts total-failure timing grain symmetry memory unbounded \
                 no_reduction goal skip expect output script";
    let options = Options::ALL.iter().map(|option| option.id);
    flags.split_whitespace().chain(BUDGET_KINDS.iter().map(|info| info.id)).chain(options)
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true)]
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) participants: Participants,
    /// Injects a fault, written as `trigger: fault`.
    ///
    /// Can be repeated.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    #[command(flatten)]
    pub(crate) judging: Judging,
    #[command(flatten)]
    pub(crate) launch: Launch,
}

#[derive(Debug, Arguments)]
pub(crate) struct Explain {
    /// Starts from a recorded run, given as a link or a file.
    #[arg(long, value_name = "SCENARIO", conflicts_with = "script")]
    pub(crate) run: Option<String>,
    #[command(flatten)]
    pub(crate) participants: Participants,
    /// Injects a fault, written as `trigger: fault`.
    ///
    /// Can be repeated.
    #[arg(long, value_name = "EVENT")]
    pub(crate) with: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    #[command(flatten)]
    pub(crate) launch: Launch,
}

#[derive(Debug, Arguments)]
pub(crate) struct CrashMap {
    #[command(flatten)]
    pub(crate) crash: super::explain::Crash,
    #[command(flatten)]
    pub(crate) run: Explain,
}

/// How to start a program and talk to it.
#[derive(Debug, Arguments)]
pub(crate) struct Launch {
    /// The transactions of a program that is a store.
    ///
    /// Applies if the program's judge is `store`. For example: 'T1: r(x) w(y); T2: r(y) w(x)'.
    #[arg(long, value_name = "SCRIPT")]
    pub(crate) script: Option<String>,
    /// Prints every request and reply on standard error.
    #[arg(long)]
    pub(crate) trace_wire: bool,
    /// Leaves the source out of links and saved runs. They still contain the values of variables.
    #[arg(long)]
    pub(crate) no_source: bool,
    /// The time that the program may take to start.
    #[arg(long, value_name = "SECONDS", default_value = "30", value_parser = value_parser!(u16).range(1..))]
    pub(crate) greeting_timeout: u16,
    /// The time that the program may take for one reply.
    #[arg(long, value_name = "SECONDS", default_value = "2", value_parser = value_parser!(u16).range(1..))]
    pub(crate) reply_timeout: u16,
    /// The command that starts the program, such as `python3 main.py`.
    #[arg(last = true, required = true, value_name = "COMMAND")]
    pub(crate) command: Vec<OsString>,
}

#[derive(Debug, Arguments)]
pub(crate) struct New {
    /// The example to write.
    #[arg(
        value_enum,
        ignore_case = true,
        required_unless_present = "task",
        conflicts_with = "task"
    )]
    pub(crate) example: Option<Example>,
    /// Writes the starter of this task of the course.
    #[arg(long, value_name = "NUMBER")]
    pub(crate) task: Option<u8>,
    /// Writes the task's model answer instead of its starter.
    #[arg(long, requires = "task", conflicts_with = "example")]
    pub(crate) answer: bool,
    /// The language.
    ///
    /// Tasks are available in Python and JavaScript.
    #[arg(long, value_enum, ignore_case = true, default_value = "python")]
    pub(crate) language: LanguageName,
    /// The folder to write to, which is created if necessary.
    #[arg(long, value_name = "FOLDER")]
    pub(crate) output: PathBuf,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Example {
    /// Two-phase commit with recovery.
    #[value(name = "2pc")]
    TwoPhaseCommit,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum LanguageName {
    #[value(alias = "py")]
    Python,
    #[value(alias = "js")]
    Javascript,
    Go,
    Rust,
}

impl From<LanguageName> for Language {
    fn from(name: LanguageName) -> Self {
        match name {
            LanguageName::Python => Self::Python,
            LanguageName::Javascript => Self::JavaScript,
            LanguageName::Go => Self::Go,
            LanguageName::Rust => Self::Rust,
        }
    }
}
