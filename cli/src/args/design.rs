//! The arguments of `coordinator design`.

use std::path::PathBuf;

use clap::{Args as Arguments, Subcommand};
use coordinator_core::design::SearchLimits;

/// A subcommand of `design`.
#[derive(Debug, Subcommand)]
pub(crate) enum Design {
    /// Checks the rules of a design.
    Check(Check),
    /// Prints a pattern, or one of its usual bugs, to start from.
    New(New),
}

#[derive(Debug, Arguments)]
#[command(allow_negative_numbers = true)]
pub(crate) struct Check {
    /// One or more designs: files, links or scenario files with a design, or - for standard input.
    #[arg(value_name = "FILE", required = true)]
    pub(crate) files: Vec<String>,
    /// Prints JSON.
    #[arg(long)]
    pub(crate) json: bool,
    /// Fails if a pass has a caveat.
    #[arg(long)]
    pub(crate) strict: bool,
    /// The limit on the states of each search. The searches for caveats share twice this number.
    #[arg(long, value_name = "N", default_value_t = SearchLimits::default().states, value_parser = positive)]
    states: usize,
    /// The memory limit for each search, in MiB.
    #[arg(long, value_name = "MB", default_value_t = SearchLimits::default().bytes >> 20, value_parser = positive)]
    memory: usize,
}

impl Check {
    pub(crate) fn limits(&self) -> SearchLimits {
        let mut limits = SearchLimits::default();
        limits.states = self.states;
        limits.bytes = self.memory.saturating_mul(1 << 20);
        limits
    }
}

fn positive(text: &str) -> Result<usize, String> {
    match text.parse::<u32>() {
        Ok(number @ 1..) => Ok(number as usize),
        _ => Err(format!("expected a whole number from 1 to {}", u32::MAX)),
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
