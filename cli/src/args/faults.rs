//! `--with`, which the commands that play one run share.

use clap::Args as Arguments;

use super::heading;

/// The faults to add to a run.
#[derive(Debug, Arguments)]
pub(crate) struct Faults {
    /// Adds a fault, such as "crash p1 after it votes". Can be repeated.
    #[arg(long, value_name = "EVENT", help_heading = heading::FAULTS)]
    pub(crate) with: Vec<String>,
}
