//! `cargo xtask release record`: records the data that one release stores, so that tests can open it later.
use std::ffi::OsStr;
use std::fs;
use std::path::{self, Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result, bail, ensure};

use crate::environment::Environment;
use crate::files::{self, built, root};
use crate::process::{output_of, run};
use crate::python;
use crate::setup::{self, Purpose};

/// The folder that has a directory for each release.
const STORED_DATA: &str = "tests/stored_data";
/// The last file that a recording writes.
const SITE_DATA: &str = "site.json";

/// Records a release, given `COMMIT [--built CHECKOUT]`.
pub(crate) fn record(words: &[&str]) -> Result<()> {
    let (commit, given) = match *words {
        [commit] => (commit, None),
        [commit, "--built", checkout] => (commit, Some(path::absolute(checkout)?)),
        _ => bail!("expected `cargo xtask release record COMMIT [--built CHECKOUT]`"),
    };
    let folder = unrecorded_folder(commit)?;

    let environment = setup::set_up_all(&[Purpose::Build, Purpose::Pages, Purpose::SagaCode])?;
    let work = built().join("releases").join(commit);
    let checkout = given.clone().map_or_else(|| check_out(commit, &work), Ok)?;
    require_unchanged(&checkout, commit)?;
    if given.is_none() {
        build(&environment, &checkout)?;
    }
    let cli = checkout.join("target/debug/coordinator");
    let cli = cli.with_extension(std::env::consts::EXE_EXTENSION);
    let site = checkout.join("dist");
    for output in [&cli, &site] {
        ensure!(output.exists(), "{} is missing: leave out --built to build it", output.display());
    }

    fs::create_dir_all(&folder)?;
    let script = |name: &str, inputs: &[&Path]| {
        println!("release: running record/{name}.mjs");
        let mut node = environment.command("node")?;
        run(node.arg(format!("{STORED_DATA}/record/{name}.mjs")).args(inputs).arg(&folder))
    };
    script("files", &[&cli, &checkout, &python::TESTS.programs()?])?;
    script("site", &[&site])?;
    println!("release: recorded {STORED_DATA}/{commit}; continue with {STORED_DATA}/README.md");
    Ok(())
}

/// Returns the directory for the data of a commit, unless it is already recorded.
fn unrecorded_folder(commit: &str) -> Result<PathBuf> {
    let is_hash = commit.len() >= 7 && commit.chars().all(|it| it.is_ascii_hexdigit());
    ensure!(is_hash, "`{commit}` is not a commit: give at least 7 digits of its hash");

    let folder = root().join(STORED_DATA).join(commit);
    ensure!(
        !folder.join(SITE_DATA).exists(),
        "{STORED_DATA}/{commit} is already recorded, and a release's data must not change"
    );
    Ok(folder)
}

fn git(folder: &Path, words: impl IntoIterator<Item: AsRef<OsStr>>) -> Command {
    let mut git = Command::new("git");
    git.current_dir(folder).args(words);
    git
}

/// Returns a checkout of `commit` in `work`, and creates it if necessary.
fn check_out(commit: &str, work: &Path) -> Result<PathBuf> {
    let checkout = work.join("checkout");
    if !checkout.exists() {
        // Unlike a worktree, a clone leaves nothing behind in the repository when `target` is deleted.
        let draft = files::draft_of(&checkout)?;
        run(git(root(), ["clone", "--quiet", "--shared", "--no-checkout", "."]).arg(&draft))?;
        run(&mut git(&draft, ["checkout", "--quiet", "--detach", commit]))?;
        files::publish(&draft, &checkout)?;
    }
    Ok(checkout)
}

fn require_unchanged(checkout: &Path, commit: &str) -> Result<()> {
    let shown = checkout.display();
    let head = output_of(&mut git(checkout, ["rev-parse", "HEAD"]))
        .with_context(|| format!("{shown} is not a Git checkout"))?;
    ensure!(head.starts_with(commit), "{shown} is at {head}, but the release is {commit}");
    let changes = output_of(&mut git(checkout, ["status", "--porcelain"]))
        .with_context(|| format!("cannot get the status of {shown}"))?;
    ensure!(changes.is_empty(), "{shown} differs from the release:\n{changes}");
    Ok(())
}

/// Builds the CLI and the site.
fn build(environment: &Environment, checkout: &Path) -> Result<()> {
    for words in ["build --locked --bin=coordinator", "xtask build"] {
        let mut cargo = environment.command("cargo")?;
        cargo.current_dir(checkout).env("CARGO_TARGET_DIR", checkout.join("target"));
        run(cargo.args(words.split(' ')))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_commit_without_data_can_be_recorded() {
        assert!(unrecorded_folder("0123abcd").unwrap().ends_with("0123abcd"));
        for (commit, why) in
            [("e5ffda5", "already recorded"), ("0.2.0", "not a commit"), ("abc", "not a commit")]
        {
            assert!(unrecorded_folder(commit).unwrap_err().to_string().contains(why), "{commit}");
        }
    }
}
