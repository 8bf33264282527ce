//! Runs the recorded command lines.

use std::{fs::File, path::Path, process::Command};

use serde::Deserialize;
use serde_json::Value;

use crate::{
    fixtures::{parse, releases_with},
    subset::missing,
};

/// A line of `commands.jsonl`.
#[derive(Deserialize)]
struct Recorded {
    args: Vec<String>,
    stdin: Option<String>,
    status: i32,
    json: Option<Value>,
}

impl Recorded {
    /// Returns whether the command starts a user's program.
    fn needs_interpreter(&self) -> bool {
        self.args.iter().any(|word| word == "--")
    }
}

/// Returns a command that starts the CLI in a folder.
pub(crate) fn coordinator(folder: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_coordinator"));
    command.current_dir(folder).env_remove("COORDINATOR_BASE_URL");
    command
}

/// Runs a command and describes how its result differs from the recorded one.
fn difference(folder: &Path, recorded: &Recorded) -> Option<String> {
    let mut command = coordinator(folder);
    if let Some(name) = &recorded.stdin {
        command.stdin(File::open(folder.join(name)).expect(name));
    }
    let output = command.args(&recorded.args).output().expect("the CLI starts");
    if output.status.code() != Some(recorded.status) {
        let error = String::from_utf8_lossy(&output.stderr);
        return Some(format!("{}, but was {}. {error}", output.status, recorded.status));
    }
    let names_file = |word: &str| matches!(word, "--output" | "--report");
    let file = recorded.args.iter().skip_while(|word| !names_file(word)).nth(1);
    if file.is_some_and(|name| !folder.join(name).exists()) {
        return Some("no file was written".into());
    }
    missing(recorded.json.as_ref()?, &parse(&String::from_utf8_lossy(&output.stdout)))
}

/// Runs the selected commands in order, since one may read a file that an earlier one wrote.
fn replay(test: &str, is_selected: impl Fn(&Recorded) -> bool) {
    let mut failures = Vec::new();
    for release in releases_with("commands.jsonl") {
        let folder = release.scratch_copy("", test);
        for recorded in release.rows("commands.jsonl").into_iter().filter(&is_selected) {
            if let Some(difference) = difference(&folder, &recorded) {
                failures.push(format!("{}: {}: {difference}", release.0, recorded.args.join(" ")));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn released_commands_keep_their_exit_status_and_json() {
    replay("commands", |it| !it.needs_interpreter());
}

#[test]
#[ignore = "long: `cargo xtask test --all` runs it"]
fn released_program_commands_keep_their_exit_status_and_json() {
    replay("programs", Recorded::needs_interpreter);
}
