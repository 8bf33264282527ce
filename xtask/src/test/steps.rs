//! The checks themselves.
use std::fs;
use std::process::Command;

use anyhow::{Context, Result, bail};

use super::{Lane, Needs, Parts, Run, Step, Verdict, is_ci, native, saga_code};
use crate::browser;
use crate::environment::Environment;
use crate::files::built;
use crate::js;
use crate::kits;
use crate::page;
use crate::postgres;
use crate::process::{output_of, run};
use crate::setup::Purpose;
use crate::toolchain::{BARE_METAL, BareMetal};

/// All steps. Within a lane, those that need no set-up come first, because they run during it.
pub(super) const STEPS: [Step; 17] = [
    step("fmt", "the sources are formatted", Needs::Cargo, Lane::Native, fmt),
    step("tidy", "the sources follow the project's conventions", Needs::Cargo, Lane::Native, tidy),
    step("clippy", "Clippy reports no warnings", Needs::Cargo, Lane::Native, clippy),
    step("examples", "the examples in the documentation run", Needs::Cargo, Lane::Native, examples),
    step(
        "docs",
        "the documentation builds and its links resolve",
        Needs::Cargo,
        Lane::Native,
        docs,
    ),
    step(
        "deny",
        "licences and sources of the dependencies",
        Needs::Only(Purpose::Licences),
        Lane::Native,
        deny,
    ),
    step(
        "native",
        "all native tests, including the slow ones",
        Needs::Only(Purpose::Programs),
        Lane::Native,
        native::run,
    ),
    step(
        "saga-code",
        "the kits check sagas in Python, Temporal and JavaScript",
        Needs::Only(Purpose::SagaCode),
        Lane::Native,
        saga_code::run,
    ),
    step(
        "sql",
        "the lessons' SQL examples run in PostgreSQL",
        Needs::Only(Purpose::Sql),
        Lane::Wasm,
        sql,
    ),
    step("no-std", "the core crates need no operating system", Needs::SetUp, Lane::Wasm, no_std),
    step("browser", "component tests in a headless browser", Needs::SetUp, Lane::Wasm, in_browser),
    // It comes last in its lane, because it waits for the native build.
    step(
        "isolation",
        "the isolation levels and the SQL export agree with PostgreSQL",
        Needs::Only(Purpose::Isolation),
        Lane::Wasm,
        isolation,
    ),
    step(
        "page",
        "the release site builds within its size budget",
        Needs::SetUp,
        Lane::Page,
        build_page,
    ),
    step("js", "the JavaScript package builds", Needs::SetUp, Lane::Page, javascript),
    Step {
        after: &["js"],
        ..step(
            "scripts",
            "JavaScript, Python and the kits pass their linters and type checks",
            Needs::Only(Purpose::Lint),
            Lane::Page,
            scripts,
        )
    },
    Step {
        after: &["page", "js"],
        ..step(
            "e2e",
            "the built page and the engine, end to end",
            Needs::SetUp,
            Lane::Page,
            end_to_end,
        )
    },
    Step {
        after: &["page"],
        ..step(
            "engines",
            "smoke tests in Firefox and WebKit",
            Needs::Only(Purpose::OtherEngines),
            Lane::Page,
            other_engines,
        )
    },
];

const fn step(name: &'static str, what: &'static str, needs: Needs, lane: Lane, run: Run) -> Step {
    Step { name, what, needs, lane, after: &[], run }
}

fn fmt(environment: &Environment, _: &Parts) -> Result<Verdict> {
    if !cargo_has("fmt") {
        return Ok(Verdict::Skipped("rustfmt is not installed: `rustup component add rustfmt`"));
    }
    cargo(environment, &["fmt", "--all", "--check"])
}

fn deny(environment: &Environment, _: &Parts) -> Result<Verdict> {
    run(environment.command("cargo-deny")?.args([
        "--workspace",
        "check",
        "licenses",
        "bans",
        "sources",
    ]))?;
    Ok(Verdict::Passed)
}

fn sql(environment: &Environment, _: &Parts) -> Result<Verdict> {
    with_postgres(environment.command("node")?, "tests/sql/lessons.test.mjs")
}

fn isolation(environment: &Environment, _: &Parts) -> Result<Verdict> {
    // These are the packages and features of the `native` step, so the two share one build of the core.
    let packages = ["build", "--workspace", "--exclude=coordinator-core", SECOND_ENGINE];
    run(environment.own("cargo")?.args(packages).arg("--example=sql-model"))?;
    let mut node = environment.command("node")?;
    node.env("SQL_MODEL", built().join("debug/examples/sql-model"));
    with_postgres(node, "tests/sql/isolation.test.mjs")
}

fn with_postgres(mut node: Command, tests: &str) -> Result<Verdict> {
    let Some(programs) = postgres::programs() else {
        return Ok(Verdict::Skipped("PostgreSQL was not found; see docs/install.md"));
    };
    run(node.args(["--test", "--test-reporter=spec", tests]).env(postgres::VARIABLE, programs))?;
    Ok(Verdict::Passed)
}

fn scripts(environment: &Environment, _: &Parts) -> Result<Verdict> {
    if !js::is_built() {
        bail!("the type check needs the declarations in js/pkg: run the step `js` first");
    }
    run(environment.command("npm")?.args(["--prefix", "tests/lint", "test"]))?;
    kits::lint(environment)?;
    Ok(Verdict::Passed)
}

/// The flag that enables the CLI's stateright engine for tests. User builds omit it.
pub(crate) const SECOND_ENGINE: &str = "--features=coordinator/stateright";

fn tidy(environment: &Environment, _: &Parts) -> Result<Verdict> {
    cargo(environment, &["test", "--package=coordinator-tidy"])
}

fn clippy(environment: &Environment, _: &Parts) -> Result<Verdict> {
    if !cargo_has("clippy") {
        return Ok(Verdict::Skipped("clippy is not installed: `rustup component add clippy`"));
    }
    let words = ["clippy", "--workspace", "--all-targets", SECOND_ENGINE, "--", "-D", "warnings"];
    cargo(environment, &words)
}

fn examples(environment: &Environment, _: &Parts) -> Result<Verdict> {
    cargo(environment, &["test", "--workspace", "--doc"])
}

fn docs(environment: &Environment, _: &Parts) -> Result<Verdict> {
    let mut command = environment.own("cargo")?;
    run(command.args(["doc", "--workspace", "--no-deps"]).env("RUSTDOCFLAGS", "-D warnings"))?;
    Ok(Verdict::Passed)
}

/// Checks the `no_std` crates against a target with no operating system or standard library.
fn no_std(environment: &Environment, _: &Parts) -> Result<Verdict> {
    let check = [
        "check",
        "--package=coordinator-checker",
        "--package=coordinator-core",
        "--package=coordinator-design",
        "--package=coordinator-workflow",
        "--target",
        BARE_METAL,
    ];
    match BareMetal::find().context("there is no Rust for bare metal")? {
        BareMetal::Own => cargo(environment, &check),
        BareMetal::Debian(programs) => {
            let mut command = environment.command(programs.join("cargo"))?;
            run(command.args(check).arg("-Zbuild-std=core,alloc").env("RUSTC_BOOTSTRAP", "1"))?;
            Ok(Verdict::Passed)
        }
    }
}

fn in_browser(environment: &Environment, _: &Parts) -> Result<Verdict> {
    let mut command = environment.command("wasm-pack")?;
    command.args(["test", "--headless", "--chrome", "--chromedriver"]);
    command.arg(browser::chromedriver().context("chromedriver is not installed")?);
    command.arg("tests/browser");
    // These tests simulate only a few runs, so optimisation would take longer than it saves.
    for package in ["checker", "core", "design", "lab", "tests", "workflow"] {
        command
            .arg("--config")
            .arg(format!("profile.dev.package.coordinator-{package}.opt-level=0"));
    }
    run(&mut command)?;
    Ok(Verdict::Passed)
}

fn build_page(environment: &Environment, _: &Parts) -> Result<Verdict> {
    page::build(environment)?;
    run(environment.command("node")?.arg("xtask/bench/budget.mjs"))?;
    Ok(Verdict::Passed)
}

fn javascript(environment: &Environment, _: &Parts) -> Result<Verdict> {
    js::build(environment)?;
    Ok(Verdict::Passed)
}

fn end_to_end(environment: &Environment, parts: &Parts) -> Result<Verdict> {
    if !page::is_built() {
        bail!("the page is not built: run the step `page` first");
    }
    if !js::is_built() {
        bail!("the JavaScript package is not built: run the step `js` first");
    }
    let files = end_to_end_files(parts)?;
    if files.is_empty() {
        return Ok(Verdict::Skipped("the changed test file was deleted"));
    }
    let chrome = browser::headless().context("there is no Chromium")?;
    // The test that needs the CLI runs last, so that the others do not wait for the native build.
    let (last, first): (Vec<_>, Vec<_>) =
        files.into_iter().partition(|it| it == "saga-paste.test.mjs");
    if !first.is_empty() {
        // Three files keep two cores busy, because tests often wait for the browser.
        run(node_tests(environment)?
            .env("CHROME", &chrome)
            .arg("--test-concurrency=3")
            .args(first))?;
    }
    if !last.is_empty() {
        let cli = saga_code::build_cli(environment)?;
        run(node_tests(environment)?.env("CHROME", &chrome).env("COORDINATOR", cli).args(last))?;
    }
    Ok(Verdict::Passed)
}

/// Returns the names of the test files that `parts` selects, in order.
pub(super) fn end_to_end_files(parts: &Parts) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for entry in fs::read_dir(browser::tests_folder())? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.ends_with(".test.mjs") {
            let text = fs::read_to_string(entry.path())?;
            let selects =
                |it: &String| name.starts_with(it) || (it.starts_with('/') && text.contains(it));
            if parts.as_ref().is_none_or(|parts| parts.iter().any(selects)) {
                names.push(name);
            }
        }
    }
    names.sort();
    Ok(names)
}

fn other_engines(environment: &Environment, _: &Parts) -> Result<Verdict> {
    if !browser::missing_engine_packages().is_empty() {
        return Ok(Verdict::Skipped("Firefox, WebKitGTK or Xvfb is missing; see docs/install.md"));
    }
    let mut command = node_tests(environment)?;
    command.env("FIREFOX", browser::firefox().context("Firefox is not installed")?);
    if is_ci() {
        command.env("REQUIRE_ENGINES", "1");
    }
    run(command.args(["engines/visit.test.mjs", "engines/runner.test.mjs"]))?;
    Ok(Verdict::Passed)
}

fn node_tests(environment: &Environment) -> Result<Command> {
    let mut command = environment.command("node")?;
    command.current_dir(browser::tests_folder()).args(["--test", "--test-reporter=spec"]);
    Ok(command)
}

/// Runs the user's own Cargo, even if wasm builds use a different one.
fn cargo(environment: &Environment, words: &[&str]) -> Result<Verdict> {
    run(environment.own("cargo")?.args(words))?;
    Ok(Verdict::Passed)
}

/// Returns whether an optional Cargo subcommand is installed.
fn cargo_has(subcommand: &str) -> bool {
    output_of(Command::new("cargo").args([subcommand, "--version"])).is_some()
}
