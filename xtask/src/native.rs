//! The one native build, which the generators, the CLI and the tests share.
use std::env::consts::EXE_EXTENSION;
use std::path::PathBuf;
use std::process::Command;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::built;
use crate::process::run;

/// Returns a Cargo command that selects every package, and the CLI's stateright engine, which user builds omit.
///
/// Another selection would give the dependencies other features, and compile the core again.
pub(crate) fn cargo(environment: &Environment, subcommand: &str) -> Result<Command> {
    let mut cargo = environment.own("cargo")?;
    cargo.args([subcommand, "--locked", "--workspace", "--features=coordinator/stateright"]);
    Ok(cargo)
}

/// Compiles the named binaries.
pub(crate) fn build(environment: &Environment, names: &[&str]) -> Result<()> {
    run(cargo(environment, "build")?.args(names.iter().map(|name| format!("--bin={name}"))))
}

/// Returns the path of a compiled binary.
pub(crate) fn program(name: &str) -> PathBuf {
    built().join("debug").join(name).with_extension(EXE_EXTENSION)
}
