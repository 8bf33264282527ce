//! Installs the locked npm dependencies of a folder in the workspace, with npm or without Node.js.
mod download;
pub(crate) mod lock;

use std::fs;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::{cache, root, which};
use crate::process::run_logged;
use crate::tools;

/// The folders whose packages every build of the site needs.
pub(crate) const SERVED: [&str; 2] = ["web/editor", "web/runner"];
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

/// Returns whether [`install`] has a way to download packages.
pub(crate) fn has_client() -> bool {
    has_npm() || download::registry().is_some()
}

fn has_npm() -> bool {
    which("npm").is_some() || tools::NODE.programs_folder().is_ok_and(|folder| folder.is_some())
}

/// Installs the packages of `folder`. Prefers npm, which knows the user's proxies and credentials.
pub(crate) fn install(folder: &str) -> Result<()> {
    let path = root().join(folder);
    if let Some(registry) = download::registry().filter(|_| !has_npm()) {
        download::install(&path, &registry, &cache()?.join("npm"))?;
    } else {
        let mut command = Environment::find()?.command("npm")?;
        // Otherwise the user's configuration could leave out the test tools and esbuild's binary.
        command.args(["ci", "--include=dev", "--include=optional"]).args(FLAGS).current_dir(&path);
        run_logged(&mut command, &format!("npm-{}", folder.replace('/', "-")))?;
    }
    fs::copy(path.join(LOCK), path.join(INSTALLED))?;
    Ok(())
}
