//! `cargo xtask test --changed`: selects the checks for the changed files, by the rules in `changed.txt`.
use std::collections::BTreeMap;
use std::process::Command;

use anyhow::{Context, Result};

use super::{STEPS, Selection, Tier, up_to};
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
        println!("\n{}", files.join("\n"));
        let Some(checks) = checks else {
            println!("    everything: no rule in xtask/src/test/changed.txt narrows this down");
            break;
        };
        println!("    {}", checks.join("\n    "));
    }
    println!();
    Ok(selection(&files))
}

/// Returns the untracked files, and the files in which the working tree differs from the merge base with `revision`.
fn files_since(revision: &str) -> Result<Vec<String>> {
    let git = |words: &[&str]| output_of(Command::new("git").current_dir(root()).args(words));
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

/// Returns the steps that any of the files selects, with their prerequisites, so that no step tests an old build.
fn selection(files: &[String]) -> Selection {
    let Some(checks) = files.iter().map(|file| checks_for(file)).collect::<Option<Vec<_>>>() else {
        return up_to(Tier::Gate);
    };
    let mut selection = Selection::from(ALWAYS.map(|name| (name, None)));
    for check in checks.concat() {
        let (name, parts) = check.split_once(": ").unzip();
        let step = STEPS.iter().find(|step| step.name == name.unwrap_or(&check));
        let step = step.expect("the rules name only steps that exist");
        selection.extend(step.after.iter().map(|name| (*name, None)));
        match (selection.entry(step.name).or_insert_with(|| Some([].into())), parts) {
            (Some(selected), Some(parts)) => selected.extend(parts.split(", ").map(str::to_owned)),
            (selected, _) => *selected = None,
        }
    }

    // A rule selects native tests whether they are quick or long, and whichever tools they need.
    if let Some(parts) = selection.get("native").cloned() {
        selection.extend(["programs", "kits", "slow"].map(|name| (name, parts.clone())));
    }
    selection
}

/// Returns the lines of the first rule that matches `path`, with their placeholders filled.
fn checks_for(path: &str) -> Option<Vec<String>> {
    let name = path.rsplit('/').next()?.split('.').next()?;
    let mut lines = RULES.lines().filter(|line| !line.starts_with('#'));
    lines.find(|line| !line.starts_with(' ') && line.split(' ').any(|it| matches(it, path)))?;
    let checks = lines.map_while(|line| line.strip_prefix("    "));
    Some(checks.map(|check| check.replace("{path}", path).replace("{name}", name)).collect())
}

fn matches(pattern: &str, path: &str) -> bool {
    pattern.split_once('*').map_or(pattern == path, |(start, end)| {
        path.strip_prefix(start).is_some_and(|rest| rest.ends_with(end))
    })
}

#[cfg(test)]
mod tests;
