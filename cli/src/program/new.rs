//! `coordinator program new`: writes an example or a task's starter, with its kit.

use std::{fmt::Write, path::Path};

use coordinator_program::{Language, Task};

use crate::{
    answer::{Answer, Problem},
    args::program as args,
    output::create_all,
};

pub(super) fn new(args: &args::New) -> Result<Answer, Problem> {
    let (language, folder) = (Language::from(args.language), &args.output);
    let task = args.task.map(Task::numbered).transpose()?;
    let main = match task {
        None => language.example(),
        Some(_) if !language.has_tasks() => {
            return Err(Problem::new(
                "tasks have starters in Python and JavaScript only: choose one of those, or start from `2pc`",
            ));
        }
        Some(task) if args.answer => task.answer(language),
        Some(task) => task.starter(language),
    };

    let mut files = language.files(main);
    files.extend(task.map(|task| ("README.md".into(), specification(task))));
    create_all(folder, &files)?;

    let mut text = String::new();
    for (name, _) in &files {
        let _ = writeln!(text, "Wrote {}", folder.join(name).display());
    }

    let flags = task
        .map_or_else(|| "--crashes 1 --recoveries 1".into(), |it| format!("--task {}", it.number));
    let command = command(language, folder);
    let _ =
        writeln!(text, "\nTo check the program:\n  coordinator program check {flags} -- {command}");
    Ok(Answer::fine(text))
}

fn specification(task: &Task) -> String {
    let Task { number, title, specification, .. } = task;
    let mut text = format!("# Task {number}: {title}\n\n{}\n\n## Checks\n\n", specification.trim());
    for check in &task.checks {
        let _ = writeln!(text, "- `{}`: {}", check.name, check.say);
    }
    text
}

/// Returns the command that starts the program in a folder.
fn command(language: Language, folder: &Path) -> String {
    let path = |name: &str| {
        let path = folder.join(name).display().to_string();
        let is_plain = path.chars().all(|it| it.is_alphanumeric() || "/\\._-:".contains(it));
        if is_plain { path } else { format!("'{}'", path.replace('\'', r"'\''")) }
    };

    match language {
        Language::Python => format!("python3 {}", path("main.py")),
        Language::JavaScript => format!("node {}", path("main.mjs")),
        Language::Go => format!("go run {} {}", path("main.go"), path("coordinator.go")),
        Language::Rust => format!("cargo run --quiet --manifest-path {}", path("Cargo.toml")),
    }
}
