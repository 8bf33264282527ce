//! Checks the released example of each kit, both with the released kit and with the current one.
//!
//! These tests need Python, Node.js and Go, which `cargo xtask test` installs.

use std::{fs, path::Path, process::Command};

use serde_json::Value;

use crate::{
    cli::coordinator,
    fixtures::{FE747E2B, parse},
};

/// Runs a command that must succeed, and returns its standard output.
fn succeed(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|why| panic!("cannot start {command:?}: {why}"));
    let [out, error] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{command:?}: {out}{error}");
    out.into()
}

/// Checks an example. `build` compiles the folder if necessary, and returns the command that starts the program.
fn check_example(language: &str, kit: &str, build: impl Fn(&Path) -> Vec<String>) {
    let folder = FE747E2B.scratch_copy(&format!("kits/{language}"), language);
    let check = || {
        let command = build(&folder);
        for (goal, result) in [("violated", "none"), ("commit", "found")] {
            let flags = "--participants 1 --crashes 1 --recoveries 1 --reply-timeout 600 --json";
            let mut cli = coordinator(&folder);
            cli.args(["program", "check", "--goal", goal]).args(flags.split(' '));
            let report: Value = parse(&succeed(cli.arg("--").args(&command)));
            assert_eq!(report["result"], result, "{language}: {goal}");
        }
    };
    check();

    let new = ["program", "new", "2pc", "--language", language, "--output", "current"];
    succeed(coordinator(&folder).args(new));
    let read = |path: &Path| fs::read_to_string(path.join(kit)).expect(kit);
    let current = read(&folder.join("current"));
    if current != read(&folder) {
        fs::write(folder.join(kit), current).expect(kit);
        check();
    }
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn the_released_python_program_runs() {
    // `-B` keeps the released kit out of the bytecode cache.
    check_example("python", "coordinator.py", |_| {
        ["python3", "-B", "main.py"].map(From::from).into()
    });
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn the_released_javascript_program_runs() {
    check_example("javascript", "coordinator.mjs", |_| vec!["node".into(), "main.mjs".into()]);
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn the_released_go_program_runs() {
    check_example("go", "coordinator.go", |folder| {
        let arguments = ["build", "-o", "protocol.exe", "main.go", "coordinator.go"];
        succeed(Command::new("go").args(arguments).current_dir(folder));
        vec![folder.join("protocol.exe").display().to_string()]
    });
}

#[test]
#[ignore = "long: `cargo xtask test` runs it"]
fn the_released_rust_program_runs() {
    check_example("rust", "coordinator.rs", |folder| {
        // The tests of the current kit compile the same dependencies in this folder, so the executable needs its own name.
        let target = folder.with_file_name("kit-rust-target");
        let manifest =
            FE747E2B.text("kits/rust/Cargo.toml").replace("\"protocol\"", "\"released\"");
        fs::write(folder.join("Cargo.toml"), manifest).expect("the folder is writable");
        let lock = Path::new(env!("CARGO_MANIFEST_DIR")).join("../Cargo.lock");
        fs::copy(lock, folder.join("Cargo.lock")).expect("the workspace has a lock file");
        let mut cargo = Command::new(env!("CARGO"));
        succeed(
            cargo.args(["build", "--offline", "--target-dir"]).arg(&target).current_dir(folder),
        );
        vec![target.join("debug/released").display().to_string()]
    });
}
