//! Finds and installs tools. Each version has its own folder in the cache.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::{Source, Tool, node};
use crate::environment::Environment;
use crate::files::{self, cache, program_in, which};
use crate::npm;
use crate::process::{output_of, run_logged};

/// Marks a conda environment as usable. An environment cannot be moved, so it has no draft folder.
pub(super) const VERIFIED: &str = "verified";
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

    /// Returns whether [`install`](Self::install) has to compile the tool.
    pub(crate) fn is_compiled(&self) -> bool {
        matches!(self.source, Source::Cargo { .. }) && self.in_conda_forge().is_none()
    }

    /// Installs the tool from conda-forge if possible, and otherwise from its own source.
    pub(crate) fn install(&self) -> Result<()> {
        if let Some((micromamba, version)) = self.in_conda_forge() {
            let Err(error) = self.download(&micromamba, version) else { return Ok(()) };
            eprintln!("set-up: {error:#}\nset-up: trying another way to install {}", self.package);
        }

        let folder = self.folder()?;
        let draft = files::draft_of(&folder)?;
        let package = format!("{}@{}", self.package, self.version()?);
        match self.source {
            Source::Cargo { features } => {
                let mut command = cargo_install(self.programs, features, &draft)?;
                run_logged(command.arg(package), self.package)?;
            }
            Source::Npm => run_logged(npm_install(&draft)?.arg(package), self.package)?,
            Source::NodeArchive => {
                node::download(&draft)?;
                self.require_running(&draft)?;
            }
        }
        files::publish(&draft, &folder)
    }

    /// Returns micromamba and the version to download with it, if both exist.
    fn in_conda_forge(&self) -> Option<(PathBuf, &'static str)> {
        which("micromamba").zip(self.prebuilt)
    }

    fn download(&self, micromamba: &Path, version: &str) -> Result<()> {
        let folder = self.conda_folder(version)?;
        conda_create(micromamba, &folder, (self.package, version), &[])?;

        self.require_running(&folder)?;
        fs::write(folder.join(VERIFIED), "")
            .with_context(|| format!("cannot write to {}", folder.display()))
    }

    /// An intact download may still need another C library than this system has.
    fn require_running(&self, folder: &Path) -> Result<()> {
        ensure!(
            self.program_below(folder).is_some_and(|program| self.runs(&program)),
            "the prebuilt {} does not run on this system",
            self.package
        );
        Ok(())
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

/// Replaces a folder with an environment that has one package of conda-forge.
pub(crate) fn conda_create(
    micromamba: &Path,
    folder: &Path,
    (package, version): (&str, &str),
    flags: &[&str],
) -> Result<()> {
    println!("set-up: downloading {package} {version} from conda-forge");
    files::remove(folder)?;

    let mut command = Command::new(micromamba);
    command.args(["create", "--yes", "--override-channels", "--channel", "conda-forge"]);
    command.args(flags).arg("--prefix").arg(folder).arg(format!("{package}=={version}"));
    run_logged(&mut command, &format!("conda-{package}"))
}

/// Compiles only `programs`, and without optimisation, which would take longer than they ever run.
fn cargo_install(programs: &[&str], features: &str, folder: &Path) -> Result<Command> {
    let mut command = Command::new("cargo");
    command
        .args(["install", "--locked", "--no-default-features", "--features", features, "--root"])
        .arg(folder)
        .args(programs.iter().map(|name| format!("--bin={name}")))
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
