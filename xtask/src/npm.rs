//! Installs the locked npm dependencies of a folder in the workspace.
pub(crate) mod lock;

use std::fs;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::root;
use crate::process::run_logged;

/// Flags for every installation. No dependency needs its install script.
pub(crate) const FLAGS: [&str; 3] = ["--ignore-scripts", "--no-audit", "--no-fund"];
const LOCK: &str = "package-lock.json";
/// A copy of the lock file, written after a successful installation.
const INSTALLED: &str = "node_modules/installed-from.json";

/// Returns whether the packages in `folder` match its lock file.
pub(crate) fn is_installed(folder: &str) -> bool {
    let read = |name| fs::read(root().join(folder).join(name));
    matches!((read(LOCK), read(INSTALLED)), (Ok(lock), Ok(installed)) if lock == installed)
}

/// Installs the packages of `folder`.
pub(crate) fn install(folder: &str) -> Result<()> {
    let path = root().join(folder);
    let mut command = Environment::find()?.command("npm")?;
    // Otherwise the user's configuration could leave out the test tools and esbuild's binary.
    command.args(["ci", "--include=dev", "--include=optional"]).args(FLAGS).current_dir(&path);
    run_logged(&mut command, &format!("npm-{}", folder.replace('/', "-")))?;

    fs::copy(path.join(LOCK), path.join(INSTALLED))?;
    Ok(())
}
