//! Checks the released example of each kit, both with the released kit and with the current one.
//!
//! These tests need Python, Node.js and Go, which `cargo xtask test --all` installs. `tests/sagas/saga_code/released` covers the saga kits.

use std::{collections::BTreeSet, fs, path::Path, process::Command};

use serde_json::Value;

use crate::{
    cli::coordinator,
    fixtures::{parse, releases_with},
};

/// Runs a command that must succeed, and returns its standard output.
pub(crate) fn succeed(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|why| panic!("cannot start {command:?}: {why}"));
    let [out, error] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{command:?}: {out}{error}");
    out.into()
}

/// Calls `check` with a copy of each release's `kits/NAME`, first with the released kit and then with the current one.
///
/// Releases often share a program or a kit, so each pair of `program` and a kit is checked only once.
pub(crate) fn with_each_kit(language: &str, name: &str, program: &str, check: impl Fn(&Path)) {
    let (stem, extension) = program.split_once('.').expect("the program has an extension");
    let kit = format!("coordinator.{extension}");
    let read = |folder: &Path, file: &str| fs::read_to_string(folder.join(file)).expect(file);

    let mut checked = BTreeSet::new();
    for release in releases_with(&format!("kits/{name}/{program}")) {
        let folder = release.scratch_copy(&format!("kits/{name}"), &format!("{name}-{stem}"));
        let new = ["program", "new", "2pc", "--language", language, "--output", "current"];
        succeed(coordinator(&folder).args(new));

        for source in [read(&folder, &kit), read(&folder.join("current"), &kit)] {
            fs::write(folder.join(&kit), &source).expect("the folder is writable");
            if checked.insert((read(&folder, program), source)) {
                check(&folder);
            }
        }
    }
}

/// Compiles the crate in a scratch folder, and returns the path of its executable.
pub(crate) fn build_rust(folder: &Path, package: &str) -> String {
    // The tests of the current kit compile the same dependencies in this folder, so the executable needs its own name.
    // Only the default profile shares their build.
    let target = folder.with_file_name("kit-rust-target");
    let name = format!("released-{package}");
    let manifest = fs::read_to_string(folder.join("Cargo.toml")).expect("the kit has a manifest");
    let manifest = manifest
        .replace(&format!("\"{package}\""), &format!("\"{name}\""))
        .replace("[profile.dev]", "[profile.release]");
    fs::write(folder.join("Cargo.toml"), manifest).expect("the folder is writable");

    let lock = Path::new(env!("CARGO_MANIFEST_DIR")).join("../Cargo.lock");
    fs::copy(lock, folder.join("Cargo.lock")).expect("the workspace has a lock file");

    let mut cargo = Command::new(env!("CARGO"));
    succeed(cargo.args(["build", "--offline", "--target-dir"]).arg(&target).current_dir(folder));
    target.join("debug").join(name).display().to_string()
}

/// Checks each release's example. `build` compiles a folder if necessary, and returns the command that starts the program.
fn check_example(language: &str, extension: &str, build: impl Fn(&Path) -> Vec<String>) {
    let example = format!("main.{extension}");
    with_each_kit(language, language, &example, |folder| check_program(folder, &build(folder)));
}

fn check_program(folder: &Path, command: &[String]) {
    for (goal, result) in [("violated", "none"), ("commit", "found")] {
        let flags = "--participants 1 --crashes 1 --recoveries 1 --reply-timeout 600 --json";
        let mut cli = coordinator(folder);
        cli.args(["program", "check", "--goal", goal]).args(flags.split(' '));
        let report: Value = parse(&succeed(cli.arg("--").args(command)));
        assert_eq!(report["result"], result, "{}: {goal}", folder.display());
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_python_program_runs() {
    // `-B` keeps the released kit out of the bytecode cache.
    check_example("python", "py", |_| ["python3", "-B", "main.py"].map(From::from).into());
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_current_python_kit_saves_the_released_types() {
    for release in releases_with("kits/python/values.py") {
        let folder = release.scratch_copy("kits/python", "values");
        let new = ["program", "new", "2pc", "--language", "python", "--output", "current"];
        succeed(coordinator(&folder).args(new));
        fs::copy(folder.join("values.py"), folder.join("current/values.py"))
            .expect("the folder is writable");

        let check = "program check --votes no --goal safety --reply-timeout 600 -- python3";
        succeed(coordinator(&folder).args(check.split(' ')).arg("current/values.py"));
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_javascript_program_runs() {
    check_example("javascript", "mjs", |_| vec!["node".into(), "main.mjs".into()]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_javascript_test_of_a_saga_passes() {
    let test = "test_check.mjs";
    for release in releases_with(&format!("kits/saga-javascript/{test}")) {
        let released = release.scratch_copy("kits/saga-javascript", "saga-test");
        let current = released.join("current");
        succeed(coordinator(&released).args(["saga", "new", "javascript", "--output", "current"]));
        fs::copy(released.join(test), current.join(test)).expect("the folder is writable");

        for folder in [released, current] {
            let mut node = Command::new("node");
            node.env("COORDINATOR", env!("CARGO_BIN_EXE_coordinator"));
            succeed(node.args(["--test", test]).current_dir(folder));
        }
    }
}

/// The step `go` runs the modules with this name.
mod go {
    use super::*;

    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn the_released_go_program_runs() {
        check_example("go", "go", |folder| {
            let arguments = ["build", "-o", "protocol.exe", "main.go", "coordinator.go"];
            succeed(Command::new("go").args(arguments).current_dir(folder));
            vec![folder.join("protocol.exe").display().to_string()]
        });
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_rust_program_runs() {
    check_example("rust", "rs", |folder| vec![build_rust(folder, "protocol")]);
}
