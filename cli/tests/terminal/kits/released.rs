//! Runs the programs in `tests/kits` with the current kits.
//!
//! `tests/sagas/saga_code/released` does the same for the saga kits.

use std::{fs, path::Path};

use super::{Project, ROOT};
use crate::heard::say;

fn check(language: &'static str, extension: &str) {
    let program = format!("main.{extension}");
    let released = Path::new(ROOT).join("tests/kits").join(language).join(&program);
    let project = Project::new(language, "released");
    fs::copy(released, project.folder.join(program)).unwrap();

    let command = project.build();
    for (goal, result) in [("violated", "none"), ("commit", "found")] {
        let flags = "--participants 1 --crashes 1 --recoveries 1 --reply-timeout 600 --json --";
        let mut words = vec!["program", "check", "--goal", goal];
        words.extend(flags.split(' ').chain(command.iter().map(String::as_str)));
        assert_eq!(say(&words).json()["result"], result, "{goal}");
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_python_program_is_safe_and_can_commit() {
    check("python", "py");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_javascript_program_is_safe_and_can_commit() {
    check("javascript", "mjs");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_program_is_safe_and_can_commit() {
    check("rust", "rs");
}

/// The step `go` runs the modules with this name.
mod go {
    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn the_go_program_is_safe_and_can_commit() {
        super::check("go", "go");
    }
}
