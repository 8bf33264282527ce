//! Adds the sources to the site, so that a visitor can install the command line without knowing of a repository.
use std::fs;
use std::path::Path;
use std::process::Command;

use anyhow::Result;

use super::source;
use crate::files::{self, root};
use crate::process::{output_of, run_quietly};
use crate::stamp::{self, Inputs};

/// The file's name in the root of the site.
pub(super) const NAME: &str = "coordinator-source.tar.gz";
/// The folder that it unpacks to.
const TOP: &str = "coordinator";

/// Writes the archive into `site`. `work` is a folder for intermediate files.
pub(super) fn write(work: &Path, site: &Path) -> Result<()> {
    let archive = work.join(NAME);
    let git = |arguments: &[&str]| {
        let mut command = Command::new("git");
        command.current_dir(root()).args(arguments);
        command
    };
    // Without its own `.git`, the workspace may lie inside an unrelated repository.
    let is_checkout = root().join(".git").exists();
    if let Some(commit) = output_of(&mut git(&["rev-parse", "HEAD"])).filter(|_| is_checkout) {
        // Only committed files, so that a private file in the checkout is never published.
        stamp::update(&archive, &archive, &Inputs::new().value(&commit), || {
            let mut command = git(&["archive", &format!("--prefix={TOP}/"), "--output"]);
            run_quietly(command.arg(&archive).arg(&commit))
        })?;
    } else {
        pack_tree(work)?;
    }
    fs::copy(archive, site.join(NAME))?;
    Ok(())
}

/// Archives a workspace that is not a Git checkout, such as an unpacked archive.
fn pack_tree(work: &Path) -> Result<()> {
    let ignored = source(".gitignore")?;
    let mut skipped: Vec<&str> = ignored.lines().filter_map(|it| it.rsplit('/').next()).collect();
    let target = files::built();
    skipped.extend([".git"].into_iter().chain(target.file_name().and_then(|it| it.to_str())));
    let copy = work.join(TOP);
    files::remove(&copy)?;
    files::copy(root(), &copy, &skipped)?;
    run_quietly(Command::new("tar").current_dir(work).args(["-czf", NAME, TOP]))?;
    files::remove(&copy)
}
