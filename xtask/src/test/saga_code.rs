//! The steps that run the tests of the saga kits against the CLI.
use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};

use super::time_limit;
use crate::environment::Environment;
use crate::files::root;
use crate::native::Build;
use crate::process::{self, in_parallel};
use crate::{kits, python};

/// Each subfolder with `test_*.py` or `*.test.mjs` files is a suite.
const SUITES: &str = "tests/sagas/saga_code";
/// The files of the gate: the sagas with known verdicts, and the rules on results and branches.
const GATE: [&str; 8] = [
    "test_attempts.py",
    "test_branches.py",
    "test_cases.py",
    "test_released.py",
    "test_untried.py",
    "branches.test.mjs",
    "results.test.mjs",
    "untried.test.mjs",
];

pub(super) fn gate(environment: &Environment) -> Result<()> {
    run(environment, |name| GATE.contains(&name))
}

pub(super) fn all(environment: &Environment) -> Result<()> {
    run(environment, |_| true)
}

fn run(environment: &Environment, is_selected: fn(&str) -> bool) -> Result<()> {
    let folders: Vec<_> =
        entries(&root().join(SUITES))?.into_iter().filter(|it| it.is_dir()).collect();
    build_cli(environment)?;
    // One suite at a time keeps the log readable. Each check already starts two processes.
    in_parallel(1, &folders, |folder| run_suite(environment, folder, is_selected))
}

/// Builds the CLI with its tests, so that it compiles nothing after the step `native`, and returns its path.
pub(super) fn build_cli(environment: &Environment) -> Result<PathBuf> {
    process::run(
        Build::Optimised.cargo(environment, "test")?.args(["--test=terminal", "--no-run"]),
    )?;
    Ok(cli())
}

fn cli() -> PathBuf {
    Build::Optimised.program("coordinator")
}

fn run_suite(
    environment: &Environment,
    folder: &Path,
    is_selected: fn(&str) -> bool,
) -> Result<()> {
    let files = entries(folder)?;
    let named = |start: &str, end: &str| -> Vec<&PathBuf> {
        let matches = |name: &str| name.starts_with(start) && name.ends_with(end);
        files
            .iter()
            .filter(|file| file.file_name().and_then(|name| name.to_str()).is_some_and(matches))
            .collect()
    };
    let (mut python_tests, mut node_tests) = (named("test_", ".py"), named("", ".test.mjs"));
    ensure!(
        !python_tests.is_empty() || !node_tests.is_empty() || folder.ends_with("__pycache__"),
        "{} has no test_*.py or *.test.mjs file",
        folder.display()
    );

    for tests in [&mut python_tests, &mut node_tests] {
        tests.retain(|file| {
            file.file_name().and_then(|name| name.to_str()).is_some_and(is_selected)
        });
    }
    if !python_tests.is_empty() {
        let mut python = with_cli(environment.own(python::TESTS.program("python")?)?)?;
        python.args(["-m", "unittest", "--verbose"]).current_dir(folder);
        time_limit::run(python.args(python_tests.iter().filter_map(|file| file.file_stem())))?;
    }
    if !node_tests.is_empty() {
        let mut node = with_cli(environment.command("node")?)?;
        time_limit::run(node.args(["--test", "--test-reporter=spec"]).args(node_tests))?;
    }
    Ok(())
}

/// Gives a command the path of the CLI, and a `python3` that has the Temporal SDK.
fn with_cli(mut command: Command) -> Result<Command> {
    let path = kits::path()?;
    let folders = [python::TESTS.programs()?].into_iter().chain(env::split_paths(&path));
    command.env("COORDINATOR", cli()).env("PATH", env::join_paths(folders)?);
    Ok(command)
}

fn entries(folder: &Path) -> Result<Vec<PathBuf>> {
    let paths = fs::read_dir(folder)?.map(|entry| Ok(entry?.path()));
    let mut paths = paths.collect::<Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}
