//! `cargo xtask release record`: writes the fixtures that keep later releases compatible with one release.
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

/// The manual whose table has the commit of each release.
const TABLE: &str = "docs/compatibility.md";
const FIXTURES: &str = "tests/compatibility";
/// The crates that `record/rust.mjs` reads.
const CRATES: [&str; 11] = [
    "checker", "core", "lab", "workflow", "design", "saga", "input", "program", "learn", "worker",
    "web",
];

/// Records a release, given `VERSION [--built CHECKOUT]`.
pub(crate) fn record(words: &[&str]) -> Result<()> {
    let (version, given) = match words {
        [version] => (version, None),
        [version, "--built", checkout] => (version, Some(path::absolute(checkout)?)),
        _ => bail!("expected `cargo xtask release record VERSION [--built CHECKOUT]`"),
    };
    let manual = fs::read_to_string(root().join(TABLE))?;
    let commit = commit_of(version, &manual)?;
    let fixtures = root().join(FIXTURES).join(commit);
    for name in ["commands.txt", "client.mjs"] {
        ensure!(
            fixtures.join(name).exists(),
            "write {FIXTURES}/{commit}/{name} first; see {FIXTURES}/README.md"
        );
    }

    let environment = setup::set_up_all(&[Purpose::Build, Purpose::Pages, Purpose::SagaCode])?;
    let work = built().join("releases").join(commit);
    let checkout = given.clone().map_or_else(|| check_out(commit, &work), Ok)?;
    require_unchanged(&checkout, commit)?;
    if given.is_none() {
        build(&environment, &checkout)?;
    }
    let cli = checkout.join("target/debug/coordinator");
    let cli = cli.with_extension(std::env::consts::EXE_EXTENSION);
    let (site, module) = (checkout.join("dist"), checkout.join("js/pkg"));
    for output in [&cli, &site, &module] {
        ensure!(output.exists(), "{} is missing: leave out --built to build it", output.display());
    }

    let script = |name: &str, inputs: &[&Path]| {
        println!("release: running record/{name}.mjs");
        let mut node = environment.command("node")?;
        run(node.arg(format!("{FIXTURES}/record/{name}.mjs")).args(inputs).arg(&fixtures))
    };
    script("cli", &[&cli, &checkout, &python::TESTS.programs()?])?;
    script("javascript", &[&module])?;
    script("rust", &[&document(&environment, &checkout, &work.join("api"))?])?;
    script("site", &[&site])?;
    println!("release: {version} is recorded in {FIXTURES}/{commit}");
    Ok(())
}

/// Returns the version and the commit in each row of the table, oldest first.
fn releases(manual: &str) -> impl Iterator<Item = (&str, &str)> {
    manual.lines().filter_map(|line| {
        let (version, rest) = line.strip_prefix("| ")?.split_once(" | `")?;
        let (commit, _) = rest.split_once('`')?;
        let is_version = version.split('.').all(|part| part.parse::<u32>().is_ok());
        (is_version && commit.chars().all(|it| it.is_ascii_hexdigit())).then_some((version, commit))
    })
}

/// Returns the commit of the newest release. The recorders follow its interfaces, so they cannot record an older one.
fn commit_of<'a>(version: &str, manual: &'a str) -> Result<&'a str> {
    let is_listed = releases(manual).any(|(listed, _)| listed == version);
    ensure!(is_listed, "the table in {TABLE} has no commit for `{version}`: add it there first");
    let (newest, commit) = releases(manual).last().expect("the table has a row");
    ensure!(
        version == newest,
        "the fixtures of {version} are frozen; only {newest} can be recorded"
    );
    Ok(commit)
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

fn cargo(environment: &Environment, checkout: &Path, target: &Path) -> Result<Command> {
    let mut cargo = environment.command("cargo")?;
    cargo.current_dir(checkout).env("CARGO_TARGET_DIR", target);
    Ok(cargo)
}

/// Builds the CLI, the site and the JavaScript module.
fn build(environment: &Environment, checkout: &Path) -> Result<()> {
    let cli = "build --locked --workspace --features=coordinator/stateright --bin=coordinator";
    for words in [cli, "xtask build", "xtask js"] {
        run(cargo(environment, checkout, &checkout.join("target"))?.args(words.split(' ')))?;
    }
    Ok(())
}

/// Writes the Rust API as JSON, and returns its folder.
fn document(environment: &Environment, checkout: &Path, target: &Path) -> Result<PathBuf> {
    let mut cargo = cargo(environment, checkout, target)?;
    cargo.args(["doc", "--locked", "--lib", "--no-deps"]);
    cargo.arg("--features=coordinator-core/reference-model");
    // An earlier release lacks the newer crates, and has the worker outside `web`.
    let parents = [checkout.to_owned(), checkout.join("web")];
    let crates =
        CRATES.iter().filter(|name| parents.iter().any(|parent| parent.join(name).is_dir()));
    cargo.args(crates.map(|name| format!("--package=coordinator-{name}")));
    // The JSON output is unstable.
    cargo.env("RUSTC_BOOTSTRAP", "1");
    cargo.env("RUSTDOCFLAGS", "-Z unstable-options --output-format json --document-hidden-items");
    run(&mut cargo)?;
    Ok(target.join("doc"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_newest_release_with_a_commit_can_be_recorded() {
        let manual =
            "| Release | `Commit` |\n| 0.1.1 | `a1` | x |\n| 0.1.2 | `b2` | y |\n| 0.1.3 | | z |";
        assert_eq!(commit_of("0.1.2", manual).unwrap(), "b2");
        for (version, why) in [("0.1.1", "frozen"), ("0.1.3", "no commit"), ("b2", "no commit")] {
            assert!(commit_of(version, manual).unwrap_err().to_string().contains(why), "{version}");
        }
    }

    #[test]
    fn the_table_lists_exactly_the_releases_that_have_fixtures() {
        let manual = fs::read_to_string(root().join(TABLE)).unwrap();
        let folder = root().join(FIXTURES);
        let mut listed: Vec<_> = releases(&manual).map(|(_, commit)| folder.join(commit)).collect();
        let entries = fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path());
        let mut recorded: Vec<_> = entries.filter(|it| it.join("client.mjs").exists()).collect();
        listed.sort();
        recorded.sort();
        assert_eq!(listed, recorded);
    }
}
