//! The arguments of `coordinator saga`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand, ValueHint};

use super::{folders::Folders, heading, numbers, search::MEMORY};
use crate::help::{Topic, text};

/// The default of both bounds on failures.
const FAILURES: u8 = 1;
/// The maximum of both bounds on failures.
const MAX_FAILURES: u8 = 100;

const CHECK_USAGE: &str = "\
coordinator saga check [OPTIONS] <FILE>...
       coordinator saga check [OPTIONS] --exec -- <COMMAND>...";

/// A subcommand of `saga`.
#[derive(Debug, Subcommand)]
pub(crate) enum Saga {
    /// Finds the failures that leave a saga half done.
    #[command(topic(text!("saga-check"), "sagas#run-the-check"))]
    Check(Check),
    /// Prints or applies the edits that fix a saga.
    #[command(topic(text!("saga-fix"), "sagas#fixes"))]
    Fix(Fix),
    /// Plays one run of a saga, with the failures that you choose.
    #[command(topic(text!("saga-run"), "cli#play-a-run"))]
    Run(Run),
    /// Prints or writes a template to start from.
    #[command(topic(text!("saga-new"), "sagas#choose-an-input"))]
    New(New),
}

/// A file of definitions, and how to read it.
#[derive(Debug, Arguments)]
pub(crate) struct Source {
    /// A saga definition, or - for standard input.
    ///
    /// It may be a saga file, a Step Functions definition or template, or a Seata definition.
    pub(crate) file: String,
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// A template that deploys FILE, whose time limits apply as in `saga check FILE PATH`. Can be repeated.
    #[arg(long = "template", value_name = "PATH")]
    #[arg(help_heading = heading::DEFINITION, hide_short_help = true)]
    pub(crate) templates: Vec<String>,
}

/// The part of a file to read, and the assumptions about it.
#[derive(Debug, Arguments)]
pub(crate) struct Selection {
    /// Uses only this state machine of FILE.
    #[arg(long, value_name = "NAME", help_heading = heading::DEFINITION, hide_short_help = true)]
    pub(crate) machine: Option<String>,
    /// The file of assumptions about the tasks. Defaults to FILE.assumptions.yaml, if it exists.
    #[arg(long, value_name = "PATH", help_heading = heading::DEFINITION, hide_short_help = true)]
    pub(crate) assumptions: Option<String>,
}

/// The bounds of a search, and how it judges an outage.
#[derive(Debug, Arguments)]
pub(crate) struct Bounds {
    /// The forward tasks that may fail.
    ///
    /// A forward task does the work of the saga, which a compensation undoes. Each may fail on any number of attempts.
    #[arg(long, value_name = "N", default_value_t = FAILURES)]
    #[arg(value_parser = numbers::within("tasks", 0..=MAX_FAILURES))]
    pub(crate) step_failures: u8,
    /// The attempts to compensate that may fail.
    #[arg(long, value_name = "N", default_value_t = FAILURES)]
    #[arg(value_parser = numbers::within("attempts", 0..=MAX_FAILURES))]
    pub(crate) compensation_failures: u8,
    /// The memory limit for each search, in MiB.
    ///
    /// The default is 2048.
    #[arg(long, value_name = "MB")]
    #[arg(hide_short_help = true)]
    #[arg(value_parser = numbers::memory())]
    memory: Option<u32>,
    /// Leaves out the runs in which a compensation fails on every attempt.
    #[arg(long, hide_short_help = true)]
    pub(crate) no_outage: bool,
    /// Fails if a pass has a caveat.
    ///
    /// Makes it a defect if a compensation keeps failing and the saga alerts no one. Code also fails if it has a
    /// caution: a line whose safety only you can confirm.
    #[arg(long)]
    pub(crate) strict: bool,
}

impl Bounds {
    /// Returns the memory limit, in MiB.
    pub(crate) fn memory(&self) -> u32 {
        self.memory.unwrap_or(MEMORY)
    }

    /// Returns the flags that differ from their defaults.
    pub(crate) fn flags(&self) -> impl Iterator<Item = String> + use<> {
        let Self {
            step_failures: steps,
            compensation_failures: compensations,
            no_outage,
            strict,
            ..
        } = *self;
        let memory = self.memory();

        let flags = [
            (steps != FAILURES).then(|| format!("--step-failures {steps}")),
            (compensations != FAILURES).then(|| format!("--compensation-failures {compensations}")),
            (memory != MEMORY).then(|| format!("--memory {memory}")),
            no_outage.then(|| "--no-outage".into()),
            strict.then(|| "--strict".into()),
        ];
        flags.into_iter().flatten()
    }
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true, override_usage = CHECK_USAGE)]
pub(crate) struct Check {
    /// Saga definitions, folders of them, or - for standard input.
    ///
    /// Each may be a saga file, a Step Functions definition or template, or a Seata definition.
    #[arg(value_name = "FILE", required_unless_present_any = ["exec", "command"])]
    pub(crate) paths: Vec<String>,
    /// With --exec, the command to run, such as `node main.mjs`.
    ///
    /// Without --exec, these are more files.
    #[arg(last = true, value_name = "COMMAND", value_hint = ValueHint::CommandWithArguments)]
    pub(crate) command: Vec<String>,
    /// Checks a saga in code, by running COMMAND.
    #[arg(long, conflicts_with_all = ["machine", "assumptions", "save_assumptions", "exclude"])]
    #[arg(help_heading = heading::CODE)]
    pub(crate) exec: bool,
    /// The time that COMMAND may take.
    #[arg(long, value_name = "SECONDS", default_value = "300", requires = "exec")]
    #[arg(help_heading = heading::CODE, hide_short_help = true)]
    #[arg(value_parser = numbers::seconds())]
    pub(crate) exec_timeout: u16,
    #[command(flatten)]
    pub(crate) folders: Folders,
    #[command(flatten)]
    pub(crate) flags: CheckFlags,
}

/// The flags of `saga check` for a definition, which `check` has too.
#[derive(Debug, Arguments)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct CheckFlags {
    #[command(flatten)]
    pub(crate) selection: Selection,
    /// Saves the assumptions and questions for editing.
    ///
    /// Writes the inferred assumptions and the open questions to the file of assumptions, which must not exist.
    #[arg(long, help_heading = heading::DEFINITION)]
    pub(crate) save_assumptions: bool,
    /// Skips the workflows in a folder that are not sagas.
    ///
    /// Skips and lists those that have at most one effect, no compensation and no assumptions file, and those that you
    /// have said are not sagas.
    #[arg(long, conflicts_with = "exec", help_heading = heading::DEFINITION)]
    pub(crate) only_sagas: bool,
    /// Prints every finding, diff, assumption and bound in full.
    #[arg(long)]
    pub(crate) verbose: bool,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Prints SARIF 2.1.0, for code review tools.
    #[arg(long, conflicts_with = "json")]
    pub(crate) sarif: bool,
    #[command(flatten, next_help_heading = heading::BOUNDS)]
    pub(crate) bounds: Bounds,
}

#[derive(Debug, Arguments)]
pub(crate) struct Fix {
    #[command(flatten)]
    pub(crate) source: Source,
    /// Applies the diff to FILE instead of printing it.
    #[arg(long)]
    pub(crate) write: bool,
    #[command(flatten, next_help_heading = heading::BOUNDS)]
    pub(crate) bounds: Bounds,
}

#[derive(Debug, Arguments)]
pub(crate) struct Run {
    #[command(flatten)]
    pub(crate) source: Source,
    /// Makes a task fail. Can be repeated.
    #[arg(long, value_name = "FAILURE", help_heading = heading::FAILURES)]
    pub(crate) fail: Vec<String>,
    /// Takes the branch that leads to a state.
    ///
    /// Repeat it for further choices or visits.
    #[arg(long, value_name = "CHOICE=STATE", help_heading = heading::FAILURES)]
    pub(crate) choose: Vec<String>,
    /// Makes the user cancel while this task is in progress.
    #[arg(long, value_name = "TASK", help_heading = heading::FAILURES, hide_short_help = true)]
    pub(crate) cancel_during: Option<String>,
    /// Makes the deadline pass while this task is in progress.
    #[arg(long, value_name = "TASK", conflicts_with = "cancel_during")]
    #[arg(help_heading = heading::FAILURES, hide_short_help = true)]
    pub(crate) deadline_during: Option<String>,
    /// Plays a numbered finding of `saga check`.
    ///
    /// Pass the same bounds as to the check.
    #[arg(long, value_name = "N")]
    #[arg(conflicts_with_all = ["fail", "choose", "cancel_during", "deadline_during"])]
    #[arg(help_heading = heading::FAILURES)]
    #[arg(value_parser = numbers::dependent::<u32>("from 1 to the number of findings"))]
    pub(crate) finding: Option<u32>,
    /// Saves the run as a scenario file, which must not exist.
    ///
    /// `export`, `compare` and `run` accept that file.
    #[arg(long, value_name = "PATH")]
    pub(crate) output: Option<PathBuf>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    #[command(flatten, next_help_heading = heading::BOUNDS_OF_FINDING)]
    pub(crate) bounds: Bounds,
}

#[derive(Debug, Arguments)]
pub(crate) struct New {
    /// The template to print. Omit it to list the templates.
    ///
    /// With --output, the default is the first template.
    pub(crate) template: Option<String>,
    /// Writes to this new file or, for code, to this folder.
    #[arg(long, value_name = "PATH")]
    pub(crate) output: Option<PathBuf>,
}
