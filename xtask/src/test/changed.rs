//! `cargo xtask test --changed`: selects the checks for the changed files, by the rules in `changed.txt`.
use std::collections::BTreeMap;
use std::process::Command;

use anyhow::{Context, Result};

use super::{Selection, chosen};
use crate::files::root;
use crate::process::output_of;

const RULES: &str = include_str!("changed.txt");
/// The steps that take seconds and read every file.
const ALWAYS: [&str; 2] = ["fmt", "tidy"];

/// Selects the checks for the files that differ from the merge base with `revision`, and prints the reasons.
///
/// The default revision is `main`, or the previous commit if nothing differs from `main`.
pub(super) fn select(revision: Option<&str>) -> Result<Selection> {
    let mut base = revision.unwrap_or("main");
    if revision.is_none() && files_since(base)?.is_empty() {
        base = "HEAD~";
    }

    let files = files_since(base)?;
    println!("files changed since {base}: {}", files.len());

    let mut reasons = BTreeMap::<_, Vec<&str>>::new();
    for file in &files {
        reasons.entry(checks_for(file)).or_default().push(file);
    }
    for (checks, files) in &reasons {
        println!("\n{}\n    {checks}", files.join("\n"));
    }
    println!();
    selection(&files)
}

/// Returns the untracked files, and the files in which the working tree differs from the merge base with `revision`.
fn files_since(revision: &str) -> Result<Vec<String>> {
    // Without `--git-dir`, Git would use any repository that contains an unpacked archive.
    let git = |words: &[&str]| {
        output_of(Command::new("git").current_dir(root()).arg("--git-dir=.git").args(words))
    };
    let diff = ["diff", "-z", "--name-only", "--no-renames", "--merge-base", "--end-of-options"];
    let listing = git(&[&diff[..], &[revision, "--"]].concat()).zip(git(&[
        "ls-files",
        "-z",
        "--others",
        "--exclude-standard",
    ]));
    let (tracked, untracked) = listing.with_context(|| {
        format!("git cannot compare with `{revision}`: name a commit, as in `--changed HEAD`")
    })?;
    Ok((tracked + &untracked).split_terminator('\0').map(str::to_owned).collect())
}

/// Returns the steps that any of the files selects.
fn selection(files: &[String]) -> Result<Selection> {
    let words = files.iter().flat_map(|file| checks_for(file).split(' '));
    chosen(&words.chain(ALWAYS).collect::<Vec<_>>())
}

/// Returns the arguments of the first rule that matches `path`.
fn checks_for(path: &str) -> &'static str {
    let rule = rules().find(|(starts, _)| starts.split(' ').any(|start| path.starts_with(start)));
    rule.map_or("--all", |(_, checks)| checks)
}

fn rules() -> impl Iterator<Item = (&'static str, &'static str)> {
    RULES.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(": "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::{Level, up_to};

    fn of(files: &[&str]) -> Selection {
        selection(&files.iter().map(ToString::to_string).collect::<Vec<_>>()).unwrap()
    }

    #[test]
    fn an_unknown_path_selects_everything() {
        for path in ["new/file", "core/src/lib.rs", "Cargo.toml", "tests/stored_data/main.rs"] {
            assert_eq!(of(&["README.md", path]), up_to(Level::All), "{path}");
        }
    }

    #[test]
    fn tests_of_the_site_select_its_build() {
        assert!(of(&["web/src/app.css"]).is_superset(&["e2e", "js", "page"].into()));
        assert_eq!(of(&["docs/cli.md"]), ["examples", "fmt", "native", "programs", "tidy"].into());
    }

    #[test]
    fn the_rules_name_only_paths_and_steps_that_exist() {
        for start in rules().flat_map(|(starts, _)| starts.split(' ')) {
            assert!(root().join(start).exists(), "{start}");
            assert!(of(&[start]).len() > ALWAYS.len(), "{start}");
        }
    }
}
