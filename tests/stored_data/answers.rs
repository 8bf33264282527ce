//! Grades each release's model answers, both with the released kit and with the current one.
//!
//! These tests need Python and Node.js. The gate leaves them out, because grading a task takes several searches.

use std::{fs, path::Path};

use crate::{
    cli::coordinator,
    kits::{build_rust, succeed, with_each_kit},
};

/// The judges whose answers are recorded in every language of the course, with the numbers of their tasks.
const TASKS: [(&str, &str); 2] = [("saga", "13"), ("store", "5")];

fn assert_solves(task: &str, folder: &Path, command: &[&str]) {
    let check = "program check --greeting-timeout 600 --reply-timeout 600 --task";
    succeed(coordinator(folder).args(check.split(' ')).args([task, "--"]).args(command));
}

fn grade_scripts(language: &str, extension: &str, interpreter: &[&str]) {
    for (judge, task) in TASKS {
        let answer = format!("{judge}.{extension}");
        with_each_kit(language, language, &answer, |folder| {
            assert_solves(task, folder, &[interpreter, &[&answer]].concat());
        });
    }
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_python_answers_solve_their_tasks() {
    // `-B` keeps the released kit out of the bytecode cache.
    grade_scripts("python", "py", &["python3", "-B"]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_javascript_answers_solve_their_tasks() {
    grade_scripts("javascript", "mjs", &["node"]);
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn the_released_typed_rust_answers_solve_their_tasks() {
    // The example of two-phase commit is untyped, so Rust also has an answer for that judge.
    for (judge, task) in [("commit", "2")].into_iter().chain(TASKS) {
        with_each_kit("rust", &format!("rust-{judge}"), "main.rs", |folder| {
            assert_solves(task, folder, &[&build_rust(folder, &format!("task{task}"))]);
        });
    }

    // This solution of task 1 borrows the crate of task 2. A test of its own would race for that executable.
    with_each_kit("rust", "rust-commit", "newtype.rs", |folder| {
        fs::copy(folder.join("newtype.rs"), folder.join("main.rs"))
            .expect("the folder is writable");
        assert_solves("1", folder, &[&build_rust(folder, "task2")]);
    });
}
