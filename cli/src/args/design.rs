//! The arguments of `coordinator design`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand};
use coordinator_explain::design::SearchLimits;

use super::{heading, numbers};
use crate::{
    answer::Problem,
    help::{Topic, text},
};

/// A subcommand of `design`.
#[derive(Debug, Subcommand)]
pub(crate) enum Design {
    /// Checks the rules of a design.
    #[command(topic(text!("design-check"), "designs"))]
    Check(Check),
    /// Prints a pattern, or one of its usual bugs, to start from.
    #[command(topic(text!("design-new"), "designs"))]
    New(New),
}

#[derive(Debug, Arguments)]
pub(crate) struct Check {
    /// One or more designs: files, links or scenario files with a design, or - for standard input.
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<String>,
    #[command(flatten)]
    pub(crate) flags: CheckFlags,
}

/// The flags of `design check`, which `check` has too.
#[derive(Debug, Arguments)]
pub(crate) struct CheckFlags {
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Fails on a warning. A design has none, so its verdict is the same.
    #[arg(long)]
    pub(crate) strict: bool,
    #[arg(long, value_name = "N", help = states_help())]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::dependent::<u32>("of states from 1 to 4294967295"))]
    states: Option<u32>,
    #[arg(long, value_name = "MB", help = memory_help())]
    #[arg(help_heading = heading::SEARCH, hide_short_help = true)]
    #[arg(value_parser = numbers::dependent::<u32>("of MiB from 1 to 4294967295"))]
    memory: Option<u32>,
}

fn states_help() -> String {
    format!(
        "The limit on the states of each search. The searches of weakened designs share twice this number [default: {}]",
        SearchLimits::default().states
    )
}

fn memory_help() -> String {
    let default = SearchLimits::default().bytes >> 20;
    format!("The memory limit for each search, in MiB [default: {default}]")
}

impl CheckFlags {
    /// Returns the limits of a search. They are validated here, because `check` allows 0 for a protocol.
    pub(crate) fn limits(&self) -> Result<SearchLimits, Problem> {
        let mut limits = SearchLimits::default();
        if self.states.is_some() {
            limits.states = positive("states", "states", self.states)?;
        }
        if self.memory.is_some() {
            limits.bytes = positive("memory", "MiB", self.memory)?.saturating_mul(1 << 20);
        }
        Ok(limits)
    }
}

fn positive(flag: &str, unit: &str, number: Option<u32>) -> Result<usize, Problem> {
    match number {
        Some(number @ 1..) => Ok(number as usize),
        _ => Err(Problem::new(format_args!(
            "invalid value for --{flag}: expected a whole number of {unit} from 1 to {}",
            u32::MAX
        ))),
    }
}

#[derive(Debug, Arguments)]
pub(crate) struct New {
    /// The pattern or bug to print. Omit it to list them.
    pub(crate) pattern: Option<String>,
    /// Writes to this file, which must not exist.
    #[arg(long, value_name = "FILE", requires = "pattern")]
    pub(crate) output: Option<PathBuf>,
}
