//! `cargo xtask bench`: measures engine speed, page size, time to the first run and playback smoothness against their
//! targets.
pub(crate) mod checker;
pub(crate) mod programs;
pub(crate) mod sagas;

use std::fs;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail};

use crate::browser;
use crate::environment::Environment;
use crate::files::root;
use crate::page;
use crate::process::run;
use crate::setup::{self, Purpose};

/// The benchmarks to run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Scope {
    /// The core and a fresh build of the site.
    All,
    /// The existing site in `dist`.
    Page,
}

pub(crate) fn bench(scope: Scope) -> Result<()> {
    let environment = setup::set_up(Purpose::Test)?;
    let mut words = vec![root().join("xtask/bench/main.mjs")];
    if scope == Scope::All {
        page::build(&environment)?;
        let speed = root().join("target/speed.txt");
        println!("simulated steps, natively and in the browser");
        fs::write(&speed, native_speed()? + &browser_speed(&environment)?)?;
        words.push(speed);
    } else if !page::is_built() {
        bail!("the page is not built: `cargo xtask bench` builds it");
    }
    println!("the page in the browser; keep the machine quiet");
    let mut command = environment.command("node")?;
    run(command.args(words).env("CHROME", browser::chrome().context("there is no Chromium")?))
}

/// Times each design pattern natively beside the Python reference, and then in a fresh build of the site.
pub(crate) fn designs() -> Result<()> {
    let environment = setup::set_up(Purpose::Test)?;
    page::build(&environment)?;
    print!("{}", native("design-speed", "all patterns")?);
    let chrome = browser::chrome().context("there is no Chromium")?;
    run(environment.command("node")?.arg("xtask/bench/designs.mjs").env("CHROME", chrome))
}

/// Takes screenshots of the site in `dist`, for review and for the README.
pub(crate) fn screens() -> Result<()> {
    let environment = setup::set_up(Purpose::Test)?;
    let chrome = browser::chrome().context("there is no Chromium")?;
    for words in [["readme", "docs/screenshot.png"], ["all", "target/screens"]] {
        let mut command = environment.command("node")?;
        run(command.arg("xtask/screens.mjs").args(words).env("CHROME", &chrome))?;
    }
    Ok(())
}

fn native_speed() -> Result<String> {
    native("speed", "steps a second")
}

fn browser_speed(environment: &Environment) -> Result<String> {
    in_browser(environment, "speed", "steps a second")
}

/// Runs a benchmark natively in release mode and returns its output.
fn native(target: &str, expected: &str) -> Result<String> {
    let mut command = Command::new("cargo");
    command.current_dir(root()).args(["test", "--release", "--package", "coordinator-tests"]);
    output(command.args(["--bench", target, "--", "--nocapture"]), expected)
}

/// Runs a benchmark in the browser and returns its output.
fn in_browser(environment: &Environment, target: &str, expected: &str) -> Result<String> {
    let mut command = environment.command("wasm-pack")?;
    command.args(["test", "--release", "--headless", "--chrome", "tests/browser"]);
    output(command.args(["--bench", target, "--", "--nocapture"]), expected)
}

fn output(command: &mut Command, expected: &str) -> Result<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::inherit()).output();
    let output = output.with_context(|| format!("cannot run {command:?}"))?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if !output.status.success() || !text.contains(expected) {
        bail!("{command:?} failed ({}):\n{text}", output.status);
    }
    Ok(text)
}
