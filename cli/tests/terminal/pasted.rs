//! Files that were copied from a web page or a chat.
#![cfg(test)] // Lets Clippy accept `unwrap` in helpers.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use crate::{
    dispatch::{SAGA, assert_alike, design, piped},
    heard::{Heard, command, program},
};

const STATE_MACHINE: &str = "\
StartAt: ChargeCard
States:
  ChargeCard:
    Type: Task
    Resource: arn:aws:states:::lambda:invoke
    Catch: [{ ErrorEquals: [States.ALL], Next: RefundCard }]
    Next: ShipOrder
  RefundCard: { Type: Task, Resource: 'arn:aws:states:::lambda:invoke', Next: Failed }
  Failed: { Type: Fail }
  ShipOrder: { Type: Task, Resource: 'arn:aws:states:::lambda:invoke', End: true }
";

/// Adds a fence, a zero-width space, and non-breaking spaces in the indentation.
fn pasted(text: &str) -> String {
    format!("```text\n\u{200b}{}\n```\n", text.trim_end().replace("\n  ", "\n\u{a0} "))
}

fn folder(test: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("pasted-{test}"));
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    folder
}

fn run_in(folder: &Path, line: &str) -> Heard {
    program().current_dir(folder).args(line.split(' ')).output().unwrap().into()
}

#[test]
fn every_reader_accepts_pasted_text_and_keeps_its_line_numbers() {
    let lab = command("lab new 2pc").out;
    for (line, text) in [
        ("run -", &*command("export 2pc-commit --format json").out),
        ("run -", "protocol: 2pc\nat tick 5: crash C\n"),
        ("lab run - --until 0", &lab),
        ("explain -", &lab),
        ("saga check - --sarif", STATE_MACHINE),
        ("check - --json", SAGA),
    ] {
        let (heard, expected) = (piped(line, &pasted(text)), piped(line, &format!("\n{text}")));
        assert_ne!(expected.status, 2, "{line}: {}", expected.err);
        let without_links = |heard: &Heard| -> Vec<String> {
            heard.out.lines().filter(|line| !line.contains("#/")).map(String::from).collect()
        };
        assert_eq!(heard.status, expected.status, "{line}: {}", heard.err);
        assert_eq!(without_links(&heard), without_links(&expected), "{line}");
    }
    let design = design();
    assert_alike(
        &piped("check -", &pasted(&design)),
        &piped("design check -", &format!("\n{design}")),
    );
    piped("run -", &pasted("protocol: 2pc\ncrash q")).is_refused_with(&["line 3"]);
}

#[test]
fn a_folder_and_its_assumptions_are_cleaned() {
    let folder = folder("folder");
    fs::write(folder.join("a.yaml"), pasted(STATE_MACHINE)).unwrap();
    run_in(&folder, "saga check a.yaml --save-assumptions").exits(1);
    let assumptions = folder.join("a.yaml.assumptions.yaml");
    fs::write(&assumptions, pasted(&fs::read_to_string(&assumptions).unwrap())).unwrap();
    fs::write(folder.join("b.yaml"), SAGA.replace(' ', "\u{a0}")).unwrap();
    let report = run_in(&folder, "saga check . --json").exits(1).json();
    assert_eq!(report["files"].as_array().unwrap().len(), 2);
}

#[test]
fn a_fix_changes_only_its_edit_and_its_diff_applies() {
    let folder = folder("fix");
    let path = folder.join("a.yaml");
    let original = format!("\u{feff}{}", pasted(STATE_MACHINE).replacen('\n', "\r\n", 3));
    fs::write(&path, &original).unwrap();
    fs::write(folder.join("fix.diff"), run_in(&folder, "saga fix a.yaml").exits(1).out).unwrap();
    let status = run_in(&folder, "saga fix a.yaml --write").status;
    let written = fs::read_to_string(&path).unwrap();
    run_in(&folder, "saga check a.yaml").exits(status);

    assert!(written != original && written.ends_with("\n```\n"), "{written}");
    let untouched = &original[..original.find("Resource").unwrap()];
    assert!(written.starts_with(untouched), "{written:?}");
    assert_eq!(written.matches('\u{a0}').count(), original.matches('\u{a0}').count());

    fs::write(&path, &original).unwrap();
    let mut git = Command::new("git");
    // Inside a repository, the paths of a diff would start at its root.
    git.env("GIT_CEILING_DIRECTORIES", folder.parent().unwrap()).current_dir(&folder);
    assert!(git.args(["apply", "fix.diff"]).output().unwrap().status.success());
    assert_eq!(fs::read_to_string(&path).unwrap(), written);
}

#[test]
fn formatting_keeps_the_fence() {
    let source = command("lab new 2pc").out;
    let formatted = piped("lab fmt -", &pasted(&source)).exits(0).out;
    assert_eq!(formatted, format!("```text\n{source}```\n"));
    piped("lab fmt - --check", &formatted).exits(0);
}
