//! Python, and the virtual environments in the cache.
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::files::{self, cache, root};
use crate::process::{output_of, run_logged};

/// A copy of the requirements, written after a successful installation.
const INSTALLED: &str = "installed-from.txt";

/// A virtual environment with pinned packages.
#[derive(PartialEq, Eq)]
pub(crate) struct VirtualEnv {
    /// The packages, as the set-up names them.
    pub(crate) description: &'static str,
    /// The name of its folder in the cache.
    name: &'static str,
    /// The path of its requirements file in the workspace.
    requirements: &'static str,
}

/// The environment for linting Python and for testing the saga kits.
pub(crate) const TESTS: VirtualEnv = VirtualEnv {
    description: "Ruff, mypy, pytest and the Temporal SDK",
    name: "python-tests",
    requirements: "tests/lint/requirements.txt",
};

/// The environment for building the wheel.
pub(crate) const WHEEL: VirtualEnv = VirtualEnv {
    description: "maturin",
    name: "python-wheel",
    requirements: "xtask/wheel/requirements.txt",
};

/// Returns whether Python is 3.9 or newer and can create a virtual environment.
pub(crate) fn is_installed() -> bool {
    let check = "import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 9))";
    output_of(Command::new("python3").args(["-c", check])).is_some()
}

impl VirtualEnv {
    /// Returns whether the pinned packages are in the cache.
    pub(crate) fn is_installed(&self) -> Result<bool> {
        let installed = fs::read(self.folder()?.join(INSTALLED)).ok();
        let wanted = fs::read(root().join(self.requirements))?;
        // The environment links to the system's Python, which an upgrade can remove.
        Ok(self.program("python")?.exists() && installed == Some(wanted))
    }

    /// Installs the packages. A virtual environment cannot be moved, so it has no draft folder.
    pub(crate) fn install(&self) -> Result<()> {
        let (folder, requirements) = (self.folder()?, root().join(self.requirements));
        files::remove(&folder)?;
        run_logged(Command::new("python3").args(["-m", "venv"]).arg(&folder), "python-venv")?;
        let mut pip = Command::new(self.program("python")?);
        run_logged(pip.args(["-m", "pip", "install", "--requirement"]).arg(&requirements), "pip")?;
        fs::copy(requirements, folder.join(INSTALLED))?;
        Ok(())
    }

    /// Returns the folder that contains the environment's programs.
    pub(crate) fn programs(&self) -> Result<PathBuf> {
        Ok(self.folder()?.join(if cfg!(windows) { "Scripts" } else { "bin" }))
    }

    /// Returns the path of one of the environment's programs.
    pub(crate) fn program(&self, name: &str) -> Result<PathBuf> {
        Ok(self.programs()?.join(name).with_extension(std::env::consts::EXE_EXTENSION))
    }

    fn folder(&self) -> Result<PathBuf> {
        Ok(cache()?.join(self.name))
    }
}
