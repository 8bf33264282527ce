//! Runs the programs in `tests/kits`, each with its released kit and with the current one.
//!
//! `tests/sagas/saga_code/released` does the same for the saga kits.

use std::{fs, path::Path};

use super::{Project, ROOT};
use crate::heard::say;

fn check_with_both_kits(language: &'static str, extension: &str) {
    let released = Path::new(ROOT).join("tests/kits").join(language);
    let (program, kit) = (format!("main.{extension}"), format!("coordinator.{extension}"));

    for (test, files) in [("current", &[&program][..]), ("released", &[&program, &kit])] {
        let project = Project::new(language, test);
        for name in files {
            fs::copy(released.join(name), project.folder.join(name)).unwrap();
        }

        let command = project.build();
        for (goal, result) in [("violated", "none"), ("commit", "found")] {
            let flags = "--participants 1 --crashes 1 --recoveries 1 --reply-timeout 600 --json --";
            let mut words = vec!["program", "check", "--goal", goal];
            words.extend(flags.split(' ').chain(command.iter().map(String::as_str)));
            assert_eq!(say(&words).json()["result"], result, "{goal} with the {test} kit");
        }
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_python_program_is_safe_and_can_commit() {
    check_with_both_kits("python", "py");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_javascript_program_is_safe_and_can_commit() {
    check_with_both_kits("javascript", "mjs");
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_rust_program_is_safe_and_can_commit() {
    check_with_both_kits("rust", "rs");
}

/// The step `go` runs the modules with this name.
mod go {
    #[test]
    #[ignore = "long: `cargo xtask test --all` runs it"]
    fn the_go_program_is_safe_and_can_commit() {
        super::check_with_both_kits("go", "go");
    }
}
