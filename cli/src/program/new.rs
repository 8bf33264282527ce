//! `coordinator program new`: writes an example or a task's starter, with its kit.

use std::{fmt::Write, path::Path};

use coordinator_program::{Language, Task};

use super::rust;
use crate::{
    answer::{Answer, Problem},
    args::program as args,
    output::create_all,
    shell::{PYTHON, file_argument},
};

pub(super) fn new(args: &args::New) -> Result<Answer, Problem> {
    let (language, folder) = (Language::from(args.language), &args.output);
    let task = args.task.map(Task::numbered).transpose()?;
    let main = match task {
        None => language.example(),
        Some(_) if !language.has_tasks() => {
            return Err(Problem::new(
                "tasks have starters in Python, JavaScript and Rust only: choose one of those, or start from `2pc`",
            ));
        }
        Some(task) if args.answer => task.answer(language),
        Some(task) => task.starter(language),
    };

    let mut files = language.files(main);
    let rust_task = if language == Language::Rust { task } else { None };
    if let Some(task) = rust_task {
        files.retain(|(name, _)| name != "Cargo.toml");
        files.extend(rust::crate_files(task));
    }
    files.extend(task.map(|task| ("README.md".into(), readme(task, language))));
    create_all(folder, &files)?;

    let mut text = String::new();
    for (name, _) in &files {
        let _ = writeln!(text, "Wrote {}", folder.join(name).display());
    }

    let flags = task.map_or_default(|it| format!(" --task {}", it.number));
    let command = match rust_task {
        Some(_) => {
            format!("cargo test --manifest-path {}", file_argument(folder.join("Cargo.toml")))
        }
        None => format!("coordinator program check{flags} -- {}", command(language, folder)),
    };
    let _ = writeln!(text, "\nTo check the program:\n  {command}");
    Ok(Answer::fine(text))
}

fn readme(task: &Task, language: Language) -> String {
    let Task { number, title, .. } = task;
    let specification = match language {
        Language::Rust => rust::specification(task),
        _ => language.respell(&task.specification),
    };

    let mut text = format!("# Task {number}: {title}\n\n{}\n\n## Checks\n\n", specification.trim());
    for check in &task.checks {
        let _ = writeln!(text, "- `{}`: {}", check.name, check.say);
    }
    format!("{text}\n## Commands\n\n{}", commands(task, language))
}

/// Describes the commands that check a solution from its own folder.
fn commands(task: &Task, language: Language) -> String {
    let is_rust = language == Language::Rust;
    let own = if is_rust { "cargo run --quiet".into() } else { command(language, Path::new("")) };
    let check = format!("coordinator program check --task {} -- {own}", task.number);

    let mut text = if is_rust {
        format!(
            "Run `cargo test` in this folder, with Rust {} or later. It builds the program and runs the grader,\n\
             `coordinator`, which must be on your `PATH`. The grader writes a web page with a diagram of the run, and prints\n\
             its path. `cargo test -- --ignored` adds slower checks. To compile the dependencies only once for all tasks, set\n\
             `CARGO_TARGET_DIR` to the absolute path of a folder.\n\n\
             To pass other flags to the grader, run it yourself:\n\n\
             ```sh\ncargo build\n{check}\n```\n",
            rust::VERSION
        )
    } else {
        format!(
            "Run this in the folder of this file. Before `--`, `--thorough` adds slower checks, and `--report grade.html`\n\
             writes a web page with a diagram of the run.\n\n```sh\n{check}\n```\n"
        )
    };

    if let Some(number) = task.baseline {
        let folder = format!("../task{number}");
        let build = format!("cargo build\ncargo build --manifest-path {folder}/Cargo.toml\n");
        let _ = write!(
            text,
            "\nBy default, the checks compare your program with the built-in two-phase commit. To use your solution to task {number}\n\
             instead, add its command after a second `--`:\n\n```sh\n{}{check} -- {}\n```\n",
            if is_rust { &build } else { "" },
            command(language, Path::new(&folder)),
        );
    }
    text
}

/// Returns the command that starts the program in a folder.
fn command(language: Language, folder: &Path) -> String {
    let path = |name: &str| file_argument(folder.join(name));
    match language {
        Language::Python => format!("{PYTHON} {}", path("main.py")),
        Language::JavaScript => format!("node {}", path("main.mjs")),
        Language::Go => format!("go run {} {}", path("main.go"), path("coordinator.go")),
        Language::Rust => format!("cargo run --quiet --manifest-path {}", path("Cargo.toml")),
    }
}
