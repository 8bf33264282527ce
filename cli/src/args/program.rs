//! The arguments of the commands for programs in any language.

use std::{ffi::OsString, path::PathBuf};

use clap::{Args as Arguments, Command, Id, Subcommand, ValueEnum};
use coordinator_program::{Language, Task};

use super::{Faults, Judging, Participants, heading, numbers, search::Settings};
use crate::help::{Topic, text};

/// A subcommand of `program`.
#[derive(Debug, Subcommand)]
pub(crate) enum Program {
    /// Searches every schedule of a program, or checks a task.
    #[command(topic(text!("program-check"), "programs"))]
    Check(Check),
    /// Runs a program and shows the source line of each step.
    #[command(topic(text!("program-run"), "programs"))]
    Run(Run),
    /// Writes a working example, or the starter of a task.
    #[command(topic(text!("program-new"), "programs"))]
    New(New),
    /// Explains the outcome of a run of a program, with source lines.
    #[command(topic(text!("program-explain"), "programs"))]
    Explain(Explain),
    /// Shows the outcome of crashing a process after each step.
    #[command(topic(text!("program-crash-map"), "programs"))]
    CrashMap(CrashMap),
}

impl Program {
    /// Returns the flags that start the program, if the subcommand runs one.
    pub(crate) const fn launch(&self) -> Option<&Launch> {
        match self {
            Self::Check(args) => Some(&args.launch),
            Self::Run(args) => Some(&args.launch),
            Self::Explain(args) => Some(&args.launch),
            Self::CrashMap(args) => Some(&args.run.launch),
            Self::New(_) => None,
        }
    }
}

#[derive(Debug, Arguments)]
// The flag is still parsed, so that the command can say why it does not apply.
#[command(mut_arg("symmetry", |symmetry| symmetry.hide(true)))]
pub(crate) struct Check {
    /// Runs the checks of a task of the course or a task file.
    #[arg(long, value_name = "NUMBER|FILE", conflicts_with_all = search_flags())]
    pub(crate) task: Option<String>,
    /// Adds the task's slower checks, which have more participants and faults.
    #[arg(long, requires = "task", hide_short_help = true)]
    pub(crate) thorough: bool,
    /// Prints the long links to a task's runs in a terminal too. Redirected output always has them.
    #[arg(long, requires = "task", hide_short_help = true)]
    pub(crate) link: bool,
    /// Writes the task's result as a web page with diagrams and links, replacing FILE.
    #[arg(long, value_name = "FILE", requires = "task", conflicts_with = "link")]
    #[arg(hide_short_help = true)]
    pub(crate) report: Option<PathBuf>,
    /// Grades each folder or file in FOLDER against the task, in place of COMMAND.
    #[arg(long, value_name = "FOLDER", requires = "task", hide_short_help = true)]
    #[arg(conflicts_with_all = ["command", "before_dashes", "link", "report", "trace_wire"])]
    pub(crate) submissions: Option<PathBuf>,
    /// The time that the check of one submission may take.
    #[arg(long, value_name = "SECONDS", default_value = "600", requires = "submissions")]
    #[arg(hide_short_help = true, value_parser = numbers::seconds())]
    pub(crate) submission_timeout: u16,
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
fn search_flags() -> Vec<Id> {
    let search = Settings::augment_args(Command::new("search"));
    let ids = search.get_arguments().map(|flag| flag.get_id().clone());
    ids.filter(|id| id != "strict").chain(["output", "script"].map(Id::from)).collect()
}

#[derive(Debug, Arguments)]
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) participants: Participants,
    #[command(flatten)]
    pub(crate) faults: Faults,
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
    #[command(flatten)]
    pub(crate) faults: Faults,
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
    #[arg(long, value_name = "SCRIPT", help_heading = heading::SCENARIO)]
    pub(crate) script: Option<String>,
    /// Prints every request and reply on standard error.
    #[arg(long, help_heading = heading::PROGRAM, hide_short_help = true)]
    pub(crate) trace_wire: bool,
    /// Leaves the source out of links and saved runs. They still contain the values of variables.
    #[arg(long, help_heading = heading::PROGRAM, hide_short_help = true)]
    pub(crate) no_source: bool,
    /// The time that the program may take to start.
    #[arg(long, value_name = "SECONDS", default_value = "30")]
    #[arg(help_heading = heading::PROGRAM, hide_short_help = true)]
    #[arg(value_parser = numbers::seconds())]
    pub(crate) greeting_timeout: u16,
    /// The time that the program may take for one reply.
    #[arg(long, value_name = "SECONDS", default_value = "2")]
    #[arg(help_heading = heading::PROGRAM, hide_short_help = true)]
    #[arg(value_parser = numbers::seconds())]
    pub(crate) reply_timeout: u16,
    // These are parsed so that the error can show the command line with `--`.
    #[arg(value_name = "ARGUMENT", hide = true, conflicts_with = "command")]
    pub(crate) before_dashes: Vec<String>,
    /// The command that starts the program, such as `node main.mjs`.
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
    #[arg(value_parser = task_number)]
    pub(crate) task: Option<u8>,
    /// Writes the task's model answer instead of its starter.
    #[arg(long, requires = "task", conflicts_with = "example")]
    pub(crate) answer: bool,
    /// The language.
    ///
    /// Tasks are available in Python, JavaScript and Rust.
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

/// Parses the number of a task. The command checks that the task exists.
fn task_number(text: &str) -> Result<u8, String> {
    text.parse().map_err(|_| format!("expected a task's number from 1 to {}", Task::all().len()))
}
