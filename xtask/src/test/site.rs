//! The steps that build the site and test it in a browser.
use std::fs;
use std::process::Command;

use anyhow::{Context, Result};

use super::{Parts, is_ci, saga_code};
use crate::environment::Environment;
use crate::page::preview::{self, Part, Preview};
use crate::process::run;
use crate::{browser, files, page};

/// The end-to-end file that runs against the quick build. Others cover the same pages of the release build.
const JOURNEYS: &str = "journeys.test.mjs";

pub(super) fn build_preview(environment: &Environment, _: &Parts) -> Result<()> {
    let preview = Preview::open()?;
    files::remove(&preview::folder())?;

    preview::build_pages(|part| preview.build(part, environment, &|_| ()))?;
    preview.assemble(&Part::PAGES.concat(), &preview::folder())
}

pub(super) fn journeys(environment: &Environment, _: &Parts) -> Result<()> {
    run(in_chrome(environment)?.env("SITE", preview::folder()).arg(JOURNEYS))
}

/// Repeats the journeys that need only [`Part::Play`], whose features no other step compiles.
pub(super) fn first_part(environment: &Environment, _: &Parts) -> Result<()> {
    let preview = Preview::open()?;
    preview.build(Part::Play, environment, &|_| ())?;

    let site = preview.folder_of(Part::Play);
    run(in_chrome(environment)?.env("SITE", site).env("ONLY_PLAY", "1").arg(JOURNEYS))
}

pub(super) fn components(environment: &Environment, _: &Parts) -> Result<()> {
    let mut command = environment.command("wasm-pack")?;
    command.args(["test", "--headless", "--chrome"]);
    // Without a driver, wasm-pack downloads one.
    if let Some(driver) = browser::chromedriver() {
        command.arg("--chromedriver").arg(driver);
    }
    run(command.args(["tests/browser", "--profile", preview::PROFILE]))
}

pub(super) fn build_release(environment: &Environment, _: &Parts) -> Result<()> {
    page::build(environment)?;
    run(environment.command("node")?.arg("xtask/bench/budget.mjs"))
}

pub(super) fn end_to_end(environment: &Environment, parts: &Parts) -> Result<()> {
    let files = end_to_end_files(parts)?;
    if files.is_empty() {
        return environment.say("the changed test file was deleted");
    }

    let cli = saga_code::build_cli(environment)?;
    run(in_chrome(environment)?.env("COORDINATOR", cli).args(files))
}

/// Returns the names of the test files that `parts` selects, in order.
pub(super) fn end_to_end_files(parts: &Parts) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(browser::tests_folder())? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if !name.ends_with(".test.mjs") {
            continue;
        }

        let text = fs::read_to_string(entry.path())?;
        let selects = |part: &String| {
            name.starts_with(part) || (part.starts_with('/') && text.contains(part))
        };
        if parts.as_ref().map_or(name != JOURNEYS, |parts| parts.iter().any(selects)) {
            names.push(name);
        }
    }
    names.sort();
    Ok(names)
}

pub(super) fn other_engines(environment: &Environment, _: &Parts) -> Result<()> {
    let mut node = environment.command("node")?;
    node.current_dir(browser::tests_folder()).args(["--test", "--test-reporter=spec"]);
    node.env("FIREFOX", browser::firefox().context("Firefox is not installed")?);
    if is_ci() {
        node.env("REQUIRE_ENGINES", "1");
    }
    run(node.args(["engines/visit.test.mjs", "engines/runner.test.mjs"]))
}

/// Returns the command that runs end-to-end files.
fn in_chrome(environment: &Environment) -> Result<Command> {
    let mut node = environment.command("node")?;
    node.current_dir(browser::tests_folder()).args(["run.mjs", "--test-reporter=spec"]);
    node.env("CHROME", browser::headless().context("Chrome is not installed")?);
    Ok(node)
}
