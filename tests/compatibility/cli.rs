//! Runs the recorded command lines.

use std::{
    fs::{self, File},
    path::Path,
    process::Command,
};

use serde::Deserialize;
use serde_json::Value;

use crate::{
    fixtures::{RELEASES, Release, parse},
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

/// Runs a command and describes how its result differs from the recorded one.
fn difference(release: &Release, recorded: &Recorded) -> Option<String> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_coordinator"));
    command.current_dir(release.path(""));
    let mut file = None;
    match &recorded.args[..] {
        [args @ .., flag, name] if flag == "--output" => {
            let name = format!("compatibility_{}_{name}", std::process::id());
            let path = file.insert(Path::new(env!("CARGO_TARGET_TMPDIR")).join(name));
            command.args(args).arg(flag).arg(path)
        }
        args => command.args(args),
    };
    if let Some(name) = &recorded.stdin {
        command.stdin(File::open(release.path(name)).expect(name));
    }
    let output = command.output().expect("the CLI starts");
    if output.status.code() != Some(recorded.status) {
        let error = String::from_utf8_lossy(&output.stderr);
        return Some(format!("{}, but was {}. {error}", output.status, recorded.status));
    }
    if file.is_some_and(|path| fs::remove_file(path).is_err()) {
        return Some("no file was written".into());
    }
    missing(recorded.json.as_ref()?, &parse(&String::from_utf8_lossy(&output.stdout)))
}

#[test]
fn released_commands_keep_their_exit_status_and_json() {
    let mut failures = Vec::new();
    for release in RELEASES {
        for recorded in release.rows::<Recorded>("commands.jsonl") {
            if let Some(difference) = difference(&release, &recorded) {
                failures.push(format!("{}: {}: {difference}", release.0, recorded.args.join(" ")));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
