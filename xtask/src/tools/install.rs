//! Finds and installs tools. Each version has its own folder in the cache.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use super::{Source, Tool};
use crate::environment::Environment;
use crate::files::{self, cache, program_in, which};
use crate::npm;
use crate::process::{output_of, run_logged};

/// Marks a conda environment as usable. An environment cannot be moved, so it has no draft folder.
const VERIFIED: &str = "verified";
/// The folders in which Cargo, npm and conda (the last two on Windows) put programs.
const PROGRAM_FOLDERS: [&str; 4] = ["bin", "node_modules/.bin", "Library/bin", ""];

impl Tool {
    /// Returns whether the cache or the user's PATH has a usable version.
    pub(crate) fn is_installed(&self) -> Result<bool> {
        if self.programs_folder()?.is_some() {
            return Ok(true);
        }
        let programs: Option<Vec<_>> = self.programs.iter().map(|name| which(name)).collect();
        Ok(programs.is_some_and(|programs| self.runs(&programs[0])))
    }

    /// Returns the folder to add to the PATH, if the tool is in the cache.
    pub(crate) fn programs_folder(&self) -> Result<Option<PathBuf>> {
        let prebuilt = self.prebuilt.map(|version| self.conda_folder(version)).transpose()?;
        let verified = prebuilt.filter(|folder| folder.join(VERIFIED).exists());
        let mut folders = verified.into_iter().chain([self.folder()?]);
        Ok(folders.find_map(|folder| Some(self.program_below(&folder)?.parent()?.to_owned())))
    }

    /// Downloads the tool from conda-forge. Does nothing without micromamba or a prebuilt version.
    pub(crate) fn download(&self) -> Result<()> {
        let (Some(version), Some(micromamba)) = (self.prebuilt, which("micromamba")) else {
            return Ok(());
        };
        println!("set-up: downloading {} {version} from conda-forge", self.package);
        let folder = self.conda_folder(version)?;
        files::remove(&folder)?;
        let mut command = Command::new(micromamba);
        command.args(["create", "--yes", "--override-channels", "--channel", "conda-forge"]);
        command.arg("--prefix").arg(&folder).arg(format!("{}=={version}", self.package));
        // micromamba checks the package's checksum; running the program checks that it works here.
        run_logged(&mut command, &format!("conda-{}", self.package))?;
        ensure!(
            self.program_below(&folder).is_some_and(|program| self.runs(&program)),
            "the prebuilt {} does not run on this system",
            self.package
        );
        fs::write(folder.join(VERIFIED), "")
            .with_context(|| format!("cannot write to {}", folder.display()))
    }

    /// Installs the pinned version with Cargo or npm.
    pub(crate) fn install(&self) -> Result<()> {
        let folder = self.folder()?;
        let draft = files::draft_of(&folder)?;
        let mut command = match self.source {
            Source::Cargo { features } => cargo_install(features, &draft)?,
            Source::Npm => npm_install(&draft)?,
            Source::System => bail!("install {} with your package manager", self.package),
        };
        run_logged(command.arg(format!("{}@{}", self.package, self.version()?)), self.package)?;
        files::publish(&draft, &folder)
    }

    fn folder(&self) -> Result<PathBuf> {
        Ok(cache()?.join(format!("{}-{}", self.package, self.version()?)))
    }

    fn conda_folder(&self, version: &str) -> Result<PathBuf> {
        Ok(cache()?.join(format!("{}-{version}-conda", self.package)))
    }

    fn program_below(&self, folder: &Path) -> Option<PathBuf> {
        PROGRAM_FOLDERS.iter().find_map(|inner| program_in(&folder.join(inner), self.programs[0]))
    }

    fn runs(&self, program: &Path) -> bool {
        output_of(Command::new(program).arg("--version")).is_some_and(|text| self.accepts(&text))
    }
}

/// Compiles without optimisation, which would take longer than the tools ever run.
fn cargo_install(features: &str, folder: &Path) -> Result<Command> {
    let mut command = Command::new("cargo");
    command
        .args(["install", "--locked", "--no-default-features", "--features", features, "--root"])
        .arg(folder)
        .current_dir(cache()?)
        .env("CARGO_TARGET_DIR", cache()?.join("build/tools"))
        .env("CARGO_PROFILE_RELEASE_LTO", "off")
        .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
        .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16")
        .env("CARGO_PROFILE_RELEASE_DEBUG", "0")
        .env("CARGO_PROFILE_RELEASE_STRIP", "true");
    Ok(command)
}

fn npm_install(folder: &Path) -> Result<Command> {
    let mut command = Environment::find()?.command("npm")?;
    command.arg("install").args(npm::FLAGS).arg("--prefix").arg(folder);
    Ok(command)
}
