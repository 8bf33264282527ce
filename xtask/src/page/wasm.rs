//! Compiles the site's WebAssembly modules and generates their JavaScript bindings.
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use anyhow::Result;

use crate::environment::Environment;
use crate::files::built;
use crate::toolchain::WASM;

/// Returns the command that compiles the binaries of some packages for the browser.
pub(super) fn compile(
    environment: &Environment,
    profile: &str,
    packages: &[&str],
) -> Result<Command> {
    let mut command = environment.command("cargo")?;
    command.args(["build", "--locked", "--bins", "--target", WASM, "--profile", profile]);
    command.args(packages.iter().map(|package| format!("--package={package}")));
    Ok(command)
}

/// Returns the path of a compiled binary.
pub(super) fn compiled(profile: &str, name: &str) -> PathBuf {
    built().join(WASM).join(profile).join(format!("{name}.wasm"))
}

/// Returns the command that turns `NAME.wasm` into `NAME.js` and `NAME_bg.wasm` in a folder.
pub(super) fn bindgen(environment: &Environment, module: &Path, folder: &Path) -> Result<Command> {
    let mut command = environment.command("wasm-bindgen")?;
    command.args(["--target=web", "--no-typescript", "--out-dir"]).arg(folder).arg(module);
    Ok(command)
}

/// Writes `NAME_loader.js`, which starts a module. The content security policy forbids inline scripts.
pub(super) fn write_loader(name: &str, folder: &Path) -> Result<()> {
    let script = format!("import init from './{name}.js';\nawait init();\n");
    Ok(fs::write(folder.join(format!("{name}_loader.js")), script)?)
}

/// Runs a single-threaded tool on several modules at once.
pub(super) fn in_parallel<T: Sync>(
    modules: &[T],
    tool: impl Fn(&T) -> Result<()> + Sync,
) -> Result<()> {
    modules.chunks(thread::available_parallelism()?.get()).try_for_each(|batch| {
        thread::scope(|scope| {
            let jobs: Vec<_> = batch.iter().map(|module| scope.spawn(|| tool(module))).collect();
            jobs.into_iter().try_for_each(|job| job.join().expect("errors are returned"))
        })
    })
}
