//! The interpreters, compilers and linters for the kits and tasks in `program`.
#[path = "../../program/src/task/markers.rs"]
mod markers;

use std::ffi::OsString;
use std::fs;
use std::process::Command;

use anyhow::{Error, Result, ensure};

use crate::environment::Environment;
use crate::files::{self, built, root};
use crate::process::{output_of, run};
use crate::{python, tools};

const BROWSER_HOST: &str = "web/runner/sandbox/host.py";
const BYTECODE: &str = "web/runner/bytecode/library.py";
/// The folder for generated starters and answers. The configuration in `tests/tidy/lint` also names it.
const GENERATED: &str = "target/tasks";
/// The generated Rust programs that the gate compiles: those of tasks 2 and 4.
const GATE_PROGRAMS: [&str; 4] =
    ["two-phase-without-log", "two-phase-recovery", "saga-starter", "saga-in-order"];
const GO_FILES: [&str; 2] = ["program/kits/go/2pc.go", "program/kits/go/coordinator.go"];

/// Returns whether Go is 1.19 or newer.
pub(crate) fn has_go() -> bool {
    let tags = ["list", "-f", "{{context.ReleaseTags}}", "errors"];
    output_of(Command::new("go").args(tags)).is_some_and(|tags| tags.contains("go1.19"))
}

/// Returns the user's PATH with the cached Node.js and `python3`, if any. It does not change the Rust toolchain.
pub(crate) fn path() -> Result<OsString> {
    let users = std::env::var_os("PATH").unwrap_or_default();
    let cached = tools::NODE.programs_folder()?.into_iter().chain(python::alias_folder());
    Ok(std::env::join_paths(cached.chain(std::env::split_paths(&users)))?)
}

/// Lints and type-checks the Python and Rust files, and the generated starters and answers in every
/// language. `npm test` in `tests/tidy/lint` covers the other JavaScript files.
pub(crate) fn lint(environment: &Environment) -> Result<()> {
    lint_generated(environment)?;
    lint_python(environment)?;
    lint_rust(environment, |name| GATE_PROGRAMS.contains(&name))
}

/// Lints every Rust starter and answer.
pub(crate) fn lint_rust_tasks(environment: &Environment) -> Result<()> {
    lint_rust(environment, |_| true)
}

/// Lints the Go kit.
pub(crate) fn lint_go(environment: &Environment) -> Result<()> {
    // gofmt succeeds even if it lists unformatted files.
    let unformatted = output_of(Command::new("gofmt").current_dir(root()).arg("-l").args(GO_FILES));
    let is_formatted = unformatted.is_some_and(|files| files.trim().is_empty());
    ensure!(is_formatted, "the Go kit is not formatted: run `gofmt -w program/kits/go`");

    run(environment.own("go")?.arg("vet").args(GO_FILES))
}

fn lint_python(environment: &Environment) -> Result<()> {
    ruff(
        environment,
        &[
            "program",
            "tests/oracles/designs",
            "tests/oracles/fixes",
            "tests/sagas/saga_code",
            "xtask",
            BROWSER_HOST,
            BYTECODE,
        ],
    )?;
    mypy(environment, &["tests/oracles/designs"])?;
    // Separate runs, because both folders have a module called `saga`.
    mypy(environment, &["program/tasks"])?;
    mypy(environment, &["--exclude=saga", "program/kits"])?;
    // The saga kit needs Python 3.11.
    mypy(environment, &["--python-version=3.11", "program/kits"])?;
    // These run only in Pyodide, and need a newer Python than the kit does.
    mypy(environment, &["--python-version=3.12", BROWSER_HOST, BYTECODE])
}

fn ruff(environment: &Environment, words: &[&str]) -> Result<()> {
    let mut ruff = environment.own(python::TESTS.program("ruff")?)?;
    run(ruff.args(["check", "--config", "tests/tidy/lint/ruff.toml"]).args(words))
}

fn mypy(environment: &Environment, words: &[&str]) -> Result<()> {
    let mut mypy = environment.own(python::TESTS.program("mypy")?)?;
    run(mypy.args(["--config-file", "tests/tidy/lint/mypy.ini"]).args(words))
}

/// Generates the starters and answers, and checks them as learners receive them.
fn lint_generated(environment: &Environment) -> Result<()> {
    let folder = root().join(GENERATED);
    files::remove(&folder)?;
    fs::create_dir_all(&folder)?;
    for (name, text) in generated(&["py", "mjs"])? {
        fs::write(folder.join(name), text)?;
    }
    run(environment.command("npm")?.args(["--prefix", "tests/tidy/lint", "run", "tasks"]))?;
    ruff(environment, &["--no-respect-gitignore", GENERATED])?;
    // A separate run, because some generated modules have the same name as their source.
    mypy(environment, &[GENERATED])
}

/// Returns the file name and text of each starter and answer that has one of these extensions.
fn generated(extensions: &[&str]) -> Result<Vec<(String, String)>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(root().join("program/tasks"))? {
        let path = entry?.path();
        if path.extension().is_some_and(|it| extensions.iter().any(|wanted| it == *wanted)) {
            let expanded = markers::expand(&path.to_string_lossy(), &fs::read_to_string(&path)?);
            files.extend(expanded.map_err(Error::msg)?);
        }
    }
    Ok(files)
}

/// Checks the Rust kit in a package like the one that `coordinator program new` writes. The package
/// also has each starter and answer, so that all share one build of serde. Rustfmt checks all of
/// them, and Clippy the example and those whose names are selected.
fn lint_rust(environment: &Environment, is_selected: fn(&str) -> bool) -> Result<()> {
    let (kit, package) = (root().join("program/kits/rust"), built().join("xtask/rust-kit"));
    // Two steps call this, each from its own process.
    let _lock = files::lock(&package, "another step is checking the Rust kit")?;

    files::remove(&package.join("src"))?;
    fs::copy(kit.join("2pc.rs"), package.join("main.rs"))?;
    fs::copy(kit.join("coordinator.rs"), package.join("coordinator.rs"))?;
    fs::copy(kit.join("Cargo.toml.txt"), package.join("Cargo.toml"))?;
    for name in ["Cargo.lock", "rustfmt.toml"] {
        fs::copy(root().join(name), package.join(name))?;
    }

    let mut rustfmt = environment.own("rustfmt")?;
    rustfmt.args(["--check", "--edition=2024"]).arg(package.join("main.rs"));
    let mut clippy = environment.own("cargo")?;
    clippy.current_dir(&package).env("CARGO_TARGET_DIR", package.join("target"));
    clippy.args(["clippy", "--bin=protocol"]);

    for (file, text) in generated(&["rs"])? {
        let name = file.trim_end_matches(".rs");
        let folder = package.join("src/bin").join(name);
        fs::create_dir_all(&folder)?;
        fs::write(folder.join("main.rs"), text)?;
        fs::copy(kit.join("coordinator.rs"), folder.join("coordinator.rs"))?;

        rustfmt.arg(folder.join("main.rs"));
        clippy.args(is_selected(name).then(|| format!("--bin={name}")));
    }

    run(&mut rustfmt)?;
    run(clippy.args(["--", "-D", "warnings", "-D", "clippy::pedantic"]))
}
