//! The steps that build the site and test it in a browser.
use std::process::Command;

use anyhow::{Context, Result};

use super::{is_ci, saga_code, time_limit};
use crate::environment::Environment;
use crate::page::preview::{self, Part, Preview};
use crate::process::run;
use crate::tools::firefox;
use crate::{browser, files, page, wasm_pack};

/// The end-to-end file that visits every page. It is the only one that also runs against the quick build.
const JOURNEYS: &str = "journeys.test.mjs";
/// The end-to-end files of the gate.
const GATE: [&str; 23] = [
    JOURNEYS,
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
    // Stored data
    "compatibility.test.mjs",
    "lab-work.test.mjs",
    // Lazy loading
    "first-visit.test.mjs",
    "downloads.test.mjs",
    "design-loading.test.mjs",
    "learn-early.test.mjs",
    // Offline use and the sandbox
    "offline.test.mjs",
    "runner-isolation.test.mjs",
];

pub(super) fn build_preview(environment: &Environment) -> Result<()> {
    let preview = Preview::open()?;
    files::remove(&preview::folder())?;

    preview::build_pages(|part| preview.build(part, environment, &|_| ()))?;
    preview.assemble(&Part::PAGES.concat(), &preview::folder())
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
    let cli = saga_code::build_cli(environment)?;
    run(in_chrome(environment)?.env("COORDINATOR", cli).args(GATE))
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
