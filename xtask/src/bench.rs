//! `cargo xtask bench`: measures engine speed, page size, time to the first run and playback smoothness against their
//! targets.
pub(crate) mod checker;
pub(crate) mod programs;
pub(crate) mod sagas;

use std::fs;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, bail, ensure};

use crate::browser;
use crate::environment::Environment;
use crate::files::{built, root};
use crate::page;
use crate::process::run;
use crate::setup::{self, Purpose};
use crate::wasm_pack;

/// The tools that build the site and drive it in a browser.
const SITE_TOOLS: [Purpose; 2] = [Purpose::Build, Purpose::Pages];
/// The same, and wasm-pack.
const BROWSER_TOOLS: [Purpose; 3] = [Purpose::Build, Purpose::Pages, Purpose::Components];
/// The words that show that the `speed` benchmark has printed results.
const SPEED: &str = "steps a second";

/// Measures the simulator and a fresh build of the site. A failed part does not stop the later ones.
pub(crate) fn all() -> Result<()> {
    let environment = setup::set_up_all(&BROWSER_TOOLS)?;
    let mut failures = Vec::new();
    let mut carry_on = |part: &str, rerun: &str, result: Result<()>| {
        if let Err(error) = result {
            eprintln!("FAILED: {error:#}");
            failures.push(format!("{part} failed; to run it alone: {rerun}"));
        }
    };

    // The browser's results are printed beside the native ones, so the outputs accumulate.
    let mut speeds = String::new();
    let mut print_speeds = |output: Result<String>| -> Result<()> {
        speeds.push_str(&output?);
        let file = built().join("speed.txt");
        fs::write(&file, &speeds)?;
        run(environment.command("node")?.arg("xtask/bench/steps.mjs").arg(file))
    };

    println!("simulated steps, natively; keep the machine quiet");
    let result = print_speeds(native("speed", SPEED));
    let rerun = format!("cargo {}", native_arguments("speed"));
    carry_on("the native simulation", &rerun, result);

    println!("simulated steps, in the browser");
    let result = print_speeds(in_browser(&environment, "speed", SPEED));
    let rerun = format!("{:?}", browser_command(&environment, "speed")?);
    carry_on("the simulation in the browser", &rerun, result);

    let result = page::build(&environment).and_then(|()| measure_site(&environment, &[]));
    carry_on("the site", "cargo xtask build && cargo xtask bench page [PART...]", result);

    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}

/// Measures the site that is already built. Runs the named parts of `xtask/bench/main.mjs`, or all if there are none.
pub(crate) fn page(parts: &[&str]) -> Result<()> {
    measure_site(&setup::set_up_all(&SITE_TOOLS)?, parts)
}

/// Times each design pattern natively beside the Python reference, and then in a fresh build of the site.
pub(crate) fn designs() -> Result<()> {
    let environment = setup::set_up_all(&[Purpose::Build, Purpose::Pages, Purpose::Programs])?;
    print!("{}", native("design-speed", "all patterns")?);

    page::build(&environment)?;
    measure_site(&environment, &["designs"])
}

/// Takes screenshots of the site in `dist`, for review, the README and the manual.
pub(crate) fn screens() -> Result<()> {
    let environment = setup::set_up_all(&SITE_TOOLS)?;
    let chrome = browser::chrome().context("there is no Chromium")?;
    let readme: &[&str] = &["xtask/readme_picture.mjs", "docs/screenshot.png"];
    let manual: &[&str] = &["xtask/manual_pictures.mjs"];
    for words in [readme, manual, &["xtask/screens.mjs", "all", "target/screens"]] {
        run(environment.command("node")?.args(words).env("CHROME", &chrome))?;
    }
    Ok(())
}

fn measure_site(environment: &Environment, parts: &[&str]) -> Result<()> {
    let chrome = browser::chrome().context("there is no Chromium")?;
    println!("the site in the browser; keep the machine quiet");
    run(environment.command("node")?.arg("xtask/bench/main.mjs").args(parts).env("CHROME", chrome))
}

/// Runs a benchmark natively, optimised as by `cargo install`, and returns its output.
fn native(target: &str, expected: &str) -> Result<String> {
    let mut command = Command::new("cargo");
    output(command.current_dir(root()).args(native_arguments(target).split(' ')), expected)
}

fn native_arguments(target: &str) -> String {
    format!("test --profile bench --package coordinator-tests --bench {target} -- --nocapture")
}

/// Runs a benchmark in the browser, compiled as the site's worker is, and returns its output.
fn in_browser(environment: &Environment, target: &str, expected: &str) -> Result<String> {
    output(&mut browser_command(environment, target)?, expected)
}

fn browser_command(environment: &Environment, target: &str) -> Result<Command> {
    let mut command = wasm_pack::in_chrome(environment, "worker")?;
    command.args(["--bench", target, "--", "--nocapture"]);
    Ok(command)
}

fn output(command: &mut Command, expected: &str) -> Result<String> {
    let output = command.stdin(Stdio::null()).stderr(Stdio::inherit()).output();
    let output = output.with_context(|| format!("cannot run {command:?}"))?;
    let text = String::from_utf8_lossy_owned(output.stdout);
    if !output.status.success() || !text.contains(expected) {
        bail!("{command:?} failed ({}):\n{text}", output.status);
    }
    Ok(text)
}
