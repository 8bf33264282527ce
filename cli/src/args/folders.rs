//! The flags of the commands that search folders.

use std::path::PathBuf;

use clap::Args as Arguments;

use crate::answer::Problem;

#[derive(Debug, Arguments)]
pub(crate) struct Folders {
    /// Leaves a file or a folder out of the search of folders. Can be repeated.
    ///
    /// PATH starts at the current folder, and is not a pattern. A file or a folder that is given as an input is
    /// still checked.
    #[arg(long, value_name = "PATH", hide_short_help = true)]
    pub(crate) exclude: Vec<PathBuf>,
}

impl Folders {
    /// Fails if the flags would be ignored, because no argument is a folder.
    pub(crate) fn require_folder(&self, has_folder: bool) -> Result<(), Problem> {
        if has_folder || self.exclude.is_empty() {
            return Ok(());
        }
        Err(Problem::new(
            "--exclude applies to the search of a folder, but no input is one: remove it",
        ))
    }
}
