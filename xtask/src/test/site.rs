//! The steps that build the site and test it in a browser.
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};

use super::{is_ci, saga_code, time_limit};
use crate::environment::Environment;
use crate::page::preview::{self, Part, Preview};
use crate::process::run;
use crate::setup::{self, Purpose};
use crate::tools::firefox;
use crate::{browser, files, js, page, wasm_pack};

/// The end-to-end file that visits every page.
const JOURNEYS: &str = "journeys.test.mjs";
/// The end-to-end file that needs the prerendered view.
const FIRST_VISIT: &str = "first-visit.test.mjs";
/// The end-to-end files that load the JavaScript package.
const WITH_PACKAGE: [&str; 2] = ["stored-data.test.mjs", "javascript.test.mjs"];
/// The end-to-end files of the gate, which run against the quick build.
const GATE: [&str; 5] = [
    JOURNEYS,
    FIRST_VISIT,
    // Stored data
    "stored-data.test.mjs",
    "lab-work.test.mjs",
    // The sandbox
    "runner-isolation.test.mjs",
];
/// The files that the release check runs in addition to those of the gate.
const RELEASE_CHECK: [&str; 24] = [
    "touching.test.mjs",
    "input.test.mjs",
    "stage-layout.test.mjs",
    "still-stage.test.mjs",
    "waiting.test.mjs",
    "twins.test.mjs",
    "rules.test.mjs",
    "rule-chips.test.mjs",
    "history.test.mjs",
    "challenges.test.mjs",
    "safety.test.mjs",
    "compare-faults.test.mjs",
    "tutorial.test.mjs",
    "task-checklist.test.mjs",
    "tour.test.mjs",
    "assignment.test.mjs",
    // The user's work
    "backup.test.mjs",
    "lab-sharing.test.mjs",
    "typed-text.test.mjs",
    // Lazy loading and offline use
    "downloads.test.mjs",
    "design-loading.test.mjs",
    "early-presses.test.mjs",
    "learn-early.test.mjs",
    "offline.test.mjs",
];

pub(super) fn build_preview(environment: &Environment) -> Result<()> {
    Preview::open()?.build_site(environment, &preview::folder())
}

pub(super) fn build_prerendered(environment: &Environment) -> Result<()> {
    Preview::open()?.prerendered().build_site(environment, &prerendered_folder())
}

/// Returns the folder of the gate's site, which `serve` does not replace.
fn prerendered_folder() -> PathBuf {
    files::built().join("prerendered-site")
}

/// `cargo xtask e2e`: updates the quick build, and runs end-to-end files against it.
pub(crate) fn run_files(words: &[&str]) -> Result<()> {
    let (options, names): (Vec<&str>, Vec<_>) = words.iter().partition(|it| it.starts_with("--"));
    ensure!(!names.is_empty(), "name a file in tests/e2e, as in `cargo xtask e2e {JOURNEYS}`");

    let path = |name: &&str| browser::tests_folder().join(name.trim_start_matches("tests/e2e/"));
    let paths: Vec<_> = names.iter().map(path).collect();
    for path in &paths {
        ensure!(path.is_file(), "there is no {}: give a name such as {JOURNEYS}", path.display());
    }

    let is_named = |name: &str| paths.iter().any(|path| path.ends_with(name));
    if WITH_PACKAGE.into_iter().any(is_named) {
        js::build_unoptimised(&setup::set_up(Purpose::Bindings)?)?;
    }

    let environment = setup::set_up_all(&[Purpose::Play, Purpose::Lab, Purpose::Pages])?;
    let site = if is_named(FIRST_VISIT) {
        build_prerendered(&environment)?;
        prerendered_folder()
    } else {
        build_preview(&environment)?;
        preview::folder()
    };
    run(in_chrome(&environment)?.env("SITE", site).args(options).args(paths))
}

pub(super) fn journeys(environment: &Environment) -> Result<()> {
    run(in_chrome(environment)?.env("SITE", preview::folder()).arg(JOURNEYS))
}

/// Repeats the journeys that need only [`Part::Play`], whose features no other step compiles.
pub(super) fn first_part(environment: &Environment) -> Result<()> {
    let preview = Preview::open()?;
    preview.build(Part::Play, environment, &|_| ())?;

    let site = preview.folder_of(Part::Play);
    run(in_chrome(environment)?.env("SITE", site).env("ONLY_PLAY", "1").arg(JOURNEYS))
}

pub(super) fn components(environment: &Environment) -> Result<()> {
    if wasm_pack::falls_back_to_firefox() {
        return run(&mut wasm_pack::in_firefox(environment, preview::PROFILE)?);
    }
    run(&mut wasm_pack::in_chrome(environment, preview::PROFILE)?)
}

/// Repeats `preview`, `journeys` and `browser` without Git and with spaces in their paths, from the compiled output.
pub(super) fn unpacked(environment: &Environment) -> Result<()> {
    // The lock keeps other builds from replacing that output.
    let preview = Preview::open()?;
    preview::build_pages(|part| preview.build(part, environment, &|_| ()))?;

    let mut node = environment.command("node")?;
    node.args(["--test", "--test-reporter=spec", "tests/e2e/unpacked/steps.test.mjs"]);
    node.env("XTASK", std::env::current_exe()?);
    node.env("BUILT", files::built()).env("TOOL_CACHE", files::cache()?);
    if !wasm_pack::falls_back_to_firefox() {
        node.env("DRIVEN_CHROME", browser::chrome().context("Chrome is not installed")?);
    }
    time_limit::run(&mut node)
}

pub(super) fn build_release(environment: &Environment) -> Result<()> {
    page::build(environment)?;
    run(environment.command("node")?.arg("xtask/bench/budget.mjs"))
}

pub(super) fn gate(environment: &Environment) -> Result<()> {
    run(in_chrome(environment)?.env("SITE", prerendered_folder()).args(GATE))
}

pub(super) fn release_check(environment: &Environment) -> Result<()> {
    run(in_chrome(environment)?.args(GATE).args(RELEASE_CHECK))
}

pub(super) fn end_to_end(environment: &Environment) -> Result<()> {
    let cli = saga_code::build_cli(environment)?;
    run(in_chrome(environment)?.env("COORDINATOR", cli))
}

pub(super) fn other_engines(environment: &Environment) -> Result<()> {
    let mut node = environment.command("node")?;
    node.current_dir(browser::tests_folder()).args(["--test", "--test-reporter=spec"]);
    node.env("FIREFOX", browser::firefox().context("Firefox is not installed")?);
    match firefox::oldest() {
        Ok(program) => {
            node.env("OLDEST_FIREFOX", program);
        }
        // A failed download must not leave the README's claim untested in a step that passes.
        Err(error) if files::which("micromamba").is_some() => return Err(error),
        Err(error) => environment.say(&format!("The oldest Firefox is skipped: {error:#}"))?,
    }
    if is_ci() {
        node.env("REQUIRE_ENGINES", "1");
    }
    time_limit::run(node.args(["engines/visit.test.mjs", "engines/runner.test.mjs"]))
}

/// Returns the command that runs end-to-end files.
fn in_chrome(environment: &Environment) -> Result<Command> {
    let mut node = environment.command("node")?;
    node.current_dir(browser::tests_folder()).args(["run.mjs", "--test-reporter=spec"]);
    node.env("CHROME", browser::headless().context("Chrome is not installed")?);
    Ok(node)
}
