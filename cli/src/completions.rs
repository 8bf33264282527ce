//! `coordinator completions`: completion scripts for shells.

use clap::CommandFactory;
use clap_complete::{Shell, generate};

use crate::{answer::Answer, args::Args};

/// Returns the completion script for a shell.
pub(crate) fn completions(shell: Shell) -> Answer {
    // Buffered, because `generate` panics if standard output is closed.
    let mut script = Vec::new();
    generate(shell, &mut Args::command(), env!("CARGO_BIN_NAME"), &mut script);
    Answer::fine(String::from_utf8_lossy_owned(script))
}
