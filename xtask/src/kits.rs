//! The interpreters, compilers and linters for the kits and tasks in `program`.
#[path = "../../program/src/task/markers.rs"]
mod markers;

use std::ffi::OsString;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Error, Result, ensure};

use crate::environment::Environment;
use crate::files::{self, built, cache, root};
use crate::process::{output_of, run, run_logged};
use crate::tools;

const REQUIREMENTS: &str = "tests/lint/requirements.txt";
/// A copy of the requirements, written after a successful installation.
const INSTALLED: &str = "installed-from.txt";
const BROWSER_HOST: &str = "web/runner/sandbox/host.py";
/// The folder for generated starters and answers. The configuration in `tests/lint` also names it.
const GENERATED: &str = "target/tasks";
const GO_FILES: [&str; 2] = ["program/kits/go/2pc.go", "program/kits/go/coordinator.go"];

/// Returns whether Python is 3.9 or newer and can create a virtual environment.
pub(crate) fn has_python() -> bool {
    let check = "import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 9))";
    output_of(Command::new("python3").args(["-c", check])).is_some()
}

/// Returns whether Go is 1.19 or newer.
pub(crate) fn has_go() -> bool {
    let tags = ["list", "-f", "{{context.ReleaseTags}}", "errors"];
    output_of(Command::new("go").args(tags)).is_some_and(|tags| tags.contains("go1.19"))
}

/// Returns whether the pinned versions of Ruff and mypy are in the cache.
pub(crate) fn has_linters() -> Result<bool> {
    let installed = fs::read(linters()?.join(INSTALLED)).ok();
    // The environment links to the system's Python, which an upgrade can remove.
    Ok(linter("python")?.exists() && installed == Some(fs::read(root().join(REQUIREMENTS))?))
}

/// Installs Ruff and mypy. A virtual environment cannot be moved, so it has no draft folder.
pub(crate) fn install_linters() -> Result<()> {
    let (folder, requirements) = (linters()?, root().join(REQUIREMENTS));
    files::remove(&folder)?;
    run_logged(Command::new("python3").args(["-m", "venv"]).arg(&folder), "python-venv")?;
    let mut pip = Command::new(linter("python")?);
    run_logged(pip.args(["-m", "pip", "install", "--requirement"]).arg(&requirements), "pip")?;
    fs::copy(requirements, folder.join(INSTALLED))?;
    Ok(())
}

fn linters() -> Result<PathBuf> {
    Ok(cache()?.join("python-linters"))
}

fn linter(name: &str) -> Result<PathBuf> {
    let program = if cfg!(windows) { format!("Scripts/{name}.exe") } else { format!("bin/{name}") };
    Ok(linters()?.join(program))
}

/// Returns the user's PATH with the cached Node.js, if any. It does not change the Rust toolchain.
pub(crate) fn path() -> Result<OsString> {
    let users = std::env::var_os("PATH").unwrap_or_default();
    let node = tools::NODE.programs_folder()?;
    Ok(std::env::join_paths(node.into_iter().chain(std::env::split_paths(&users)))?)
}

/// Lints and type-checks the Python, Go and Rust files, and the generated starters and answers in both
/// languages. `npm test` in `tests/lint` covers the other JavaScript files.
pub(crate) fn lint(environment: &Environment) -> Result<()> {
    lint_generated(environment)?;
    let ruff = ["check", "--config", "tests/lint/ruff.toml", "program", BROWSER_HOST];
    run(environment.own(linter("ruff")?)?.args(ruff))?;
    let mypy = ["--config-file", "tests/lint/mypy.ini", "program/kits", "program/tasks"];
    run(environment.own(linter("mypy")?)?.args(mypy))?;
    // It runs only in Pyodide, and needs a newer Python than the kit does.
    let mypy = ["--config-file", "tests/lint/mypy.ini", "--python-version=3.12", BROWSER_HOST];
    run(environment.own(linter("mypy")?)?.args(mypy))?;

    // gofmt succeeds even if it lists unformatted files.
    let unformatted = output_of(Command::new("gofmt").current_dir(root()).arg("-l").args(GO_FILES));
    let is_formatted = unformatted.is_some_and(|files| files.trim().is_empty());
    ensure!(is_formatted, "the Go kit is not formatted: run `gofmt -w program/kits/go`");
    run(environment.own("go")?.arg("vet").args(GO_FILES))?;
    lint_rust(environment)
}

/// Generates the starters and answers, and checks them as learners receive them.
fn lint_generated(environment: &Environment) -> Result<()> {
    let folder = root().join(GENERATED);
    files::remove(&folder)?;
    fs::create_dir_all(&folder)?;
    for entry in fs::read_dir(root().join("program/tasks"))? {
        let path = entry?.path();
        if path.extension().is_some_and(|it| it == "py" || it == "mjs") {
            let generated = markers::expand(&path.to_string_lossy(), &fs::read_to_string(&path)?);
            for (name, text) in generated.map_err(Error::msg)? {
                fs::write(folder.join(name), text)?;
            }
        }
    }
    run(environment.command("npm")?.args(["--prefix", "tests/lint", "run", "tasks"]))?;
    let ruff = ["check", "--config", "tests/lint/ruff.toml", "--no-respect-gitignore", GENERATED];
    run(environment.own(linter("ruff")?)?.args(ruff))?;
    // A separate run, because some generated modules have the same name as their source.
    run(environment.own(linter("mypy")?)?.args(["--config-file", "tests/lint/mypy.ini", GENERATED]))
}

/// Checks the Rust kit in a package like the one that `coordinator program new` writes.
fn lint_rust(environment: &Environment) -> Result<()> {
    let (kit, package) = (root().join("program/kits/rust"), built().join("xtask/rust-kit"));
    run(environment.own("rustfmt")?.args(["--check", "--edition=2024"]).arg(kit.join("2pc.rs")))?;
    fs::create_dir_all(&package)?;
    fs::copy(kit.join("2pc.rs"), package.join("main.rs"))?;
    fs::copy(kit.join("coordinator.rs"), package.join("coordinator.rs"))?;
    fs::copy(kit.join("Cargo.toml.txt"), package.join("Cargo.toml"))?;
    fs::copy(root().join("Cargo.lock"), package.join("Cargo.lock"))?;
    let mut clippy = environment.own("cargo")?;
    clippy.current_dir(&package).env("CARGO_TARGET_DIR", package.join("target"));
    run(clippy.args(["clippy", "--", "-D", "warnings", "-D", "clippy::pedantic"]))
}
