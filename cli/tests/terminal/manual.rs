//! Runs the command lines in the documentation.

#[cfg(unix)]
mod sessions;
#[cfg(unix)]
mod workflow;

use std::{fs, path::Path, process::Command};

use serde_json::Value;

use crate::heard::program;

/// Commands that take too long to run here. Their flags are still checked.
const SLOW: [&str; 5] = ["batch", "check", "spec", "table", "writes"];

#[test]
fn documented_commands_are_accepted() {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("manual");
    // `program new` refuses to overwrite the files of an earlier run.
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).unwrap();
    let pages = ["../docs/cli.md", "../README.md", "README.md"];
    let text = pages.map(|page| fs::read_to_string(page).unwrap()).concat();
    let lines: Vec<_> = text.lines().filter_map(|it| it.strip_prefix("coordinator ")).collect();
    assert!(lines.len() > 20);
    for line in lines {
        let words = shlex::split(line).expect(line);
        let args = words.iter().take_while(|word| !matches!(word.as_str(), ">" | "|" | "--"));
        let is_slow = words.iter().take(2).any(|word| SLOW.contains(&word.as_str()));
        // Several examples write to the folder `mine`, and none overwrites a file.
        if let [_, command, .., flag, path] = &words[..]
            && (command == "new" && flag == "--output")
            && path == "mine"
        {
            let _ = fs::remove_dir_all(folder.join(path));
        }
        let help = is_slow.then_some("--help");
        let output = program().current_dir(&folder).args(args).args(help).output().unwrap();
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(matches!(output.status.code(), Some(0 | 1)), "{line}: {error}");
        if let [.., redirection, file] = &words[..]
            && redirection == ">"
        {
            fs::write(folder.join(file), output.stdout).unwrap();
        }
    }
}

/// Among several programs, `cargo run` chooses one only if exactly one package names a default.
#[test]
fn the_coordinator_executable_is_the_only_default_target_of_cargo_run() {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1"]);
    let metadata: Value = serde_json::from_slice(&cargo.output().unwrap().stdout).unwrap();

    let packages = metadata["packages"].as_array().unwrap().iter();
    let defaults: Vec<_> = packages.filter_map(|package| package["default_run"].as_str()).collect();
    assert_eq!(defaults, ["coordinator"]);
}
