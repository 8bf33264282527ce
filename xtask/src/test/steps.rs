//! The table of steps, and those that take only a few commands.
use std::process::Command;

use anyhow::{Context, Result};

use super::Tier::{Gate, OnRequest, Quick};
use super::{Parts, Step, Tier, native, saga_code, site};
use crate::environment::Environment;
use crate::process::run;
use crate::setup::Purpose;
use crate::toolchain::{BARE_METAL, Toolchain};
use crate::{js, kits, native as workspace, postgres};

/// All steps, in the order in which they start. Within the gate, the longest chains come first, so that no core is idle
/// at the end.
pub(super) const STEPS: [Step; 26] = [
    step(Quick, "fmt", "the sources are formatted", fmt).needs(&[Purpose::Rustfmt]),
    step(Quick, "tidy", "the sources follow the project's conventions", tidy),
    step(Quick, "native", "the quick native tests of every crate", native::quick),
    step(Quick, "preview", "the quick build of the site", site::build_preview)
        .needs(&[Purpose::Play, Purpose::Lab]),
    step(Quick, "journeys", "one journey through each page", site::journeys)
        .needs(&[Purpose::Pages])
        .after(&["preview"]),
    step(Quick, "browser", "component tests in a headless browser", site::components)
        .needs(&[Purpose::Components]),
    step(Quick, "programs", "quick tests that run Python or Node.js", native::quick_interpreted)
        .needs(&[Purpose::Interpreters]),
    step(Gate, "page", "the release site builds within its size budget", site::build_release)
        .needs(&[Purpose::Build]),
    step(Gate, "kits", "long tests that run Python or Node.js", native::slow_interpreted)
        .needs(&[Purpose::Programs]),
    step(Gate, "slow", "the long native tests", native::slow),
    step(Gate, "js", "the JavaScript package builds", javascript).needs(&[Purpose::Build]),
    step(Gate, "e2e", "the release site and the JavaScript package, end to end", site::end_to_end)
        .needs(&[Purpose::Pages, Purpose::Interpreters])
        .after(&["page", "js"]),
    step(Gate, "saga-code", "the saga kits for Python, Temporal and JavaScript", saga_code::run)
        .needs(&[Purpose::SagaCode]),
    step(Gate, "clippy", "Clippy reports no warnings", clippy).needs(&[Purpose::Clippy]),
    step(Gate, "scripts", "the linters and type checkers of the other languages", scripts)
        .needs(&[Purpose::Lint, Purpose::Rustfmt, Purpose::Clippy])
        .after(&["js"]),
    step(Gate, "engines", "smoke tests in Firefox and WebKit", site::other_engines)
        .needs(&[Purpose::OtherEngines])
        .after(&["page"]),
    step(Gate, "tla", "the TLA+ exports, in an independent checker", native::tla),
    step(Gate, "isolation", "the isolation levels agree with PostgreSQL", isolation)
        .needs(&[Purpose::Isolation]),
    step(Gate, "go", "the Go kit", native::go).needs(&[Purpose::Go, Purpose::Programs]),
    step(Gate, "docs", "the Rust documentation builds, and its links resolve", docs),
    step(Gate, "no-std", "the core crates need no operating system", no_std)
        .needs(&[Purpose::BareMetal]),
    step(Gate, "examples", "the examples in the documentation run", examples),
    step(Gate, "sql", "the lessons' SQL examples run in PostgreSQL", sql).needs(&[Purpose::Sql]),
    step(Gate, "deny", "the licences and sources of the dependencies", deny)
        .needs(&[Purpose::Licences]),
    step(OnRequest, "play", "Play works without the features of the Lab", site::first_part)
        .needs(&[Purpose::Play, Purpose::Pages]),
    step(OnRequest, "sweeps", "the largest searches and samples", native::sweeps)
        .needs(&[Purpose::Programs]),
];

const fn step(
    tier: Tier,
    name: &'static str,
    what: &'static str,
    run: fn(&Environment, &Parts) -> Result<()>,
) -> Step {
    Step { name, what, tier, needs: &[], after: &[], run }
}

impl Step {
    const fn needs(self, needs: &'static [Purpose]) -> Self {
        Self { needs, ..self }
    }

    const fn after(self, after: &'static [&'static str]) -> Self {
        Self { after, ..self }
    }
}

fn fmt(environment: &Environment, _: &Parts) -> Result<()> {
    run(environment.own("cargo")?.args(["fmt", "--all", "--check"]))
}

fn tidy(environment: &Environment, _: &Parts) -> Result<()> {
    run(environment.own("cargo")?.args(["test", "--package=coordinator-tidy"]))
}

fn clippy(environment: &Environment, _: &Parts) -> Result<()> {
    let mut cargo = workspace::cargo(environment, "clippy")?;
    cargo.args(["--features=coordinator-tla/enabled", "--all-targets"]);
    run(cargo.args(["--", "-D", "warnings"]))
}

fn examples(environment: &Environment, _: &Parts) -> Result<()> {
    run(workspace::cargo(environment, "test")?.arg("--doc"))
}

fn docs(environment: &Environment, _: &Parts) -> Result<()> {
    run(workspace::cargo(environment, "doc")?.arg("--no-deps").env("RUSTDOCFLAGS", "-D warnings"))
}

fn deny(environment: &Environment, _: &Parts) -> Result<()> {
    let mut deny = environment.command("cargo-deny")?;
    run(deny.args(["--workspace", "check", "licenses", "bans", "sources"]))
}

/// Checks the `no_std` crates against a target with no operating system or standard library.
fn no_std(environment: &Environment, _: &Parts) -> Result<()> {
    let packages = ["checker", "core", "design", "input", "workflow"];
    let packages = packages.map(|name| format!("--package=coordinator-{name}"));

    let check = |mut cargo: Command, more: &[&str]| {
        run(cargo.args(["check", "--target", BARE_METAL]).args(&packages).args(more))
    };
    match Toolchain::find(BARE_METAL).context("there is no Rust for bare metal")? {
        Toolchain::Own => check(environment.own("cargo")?, &[]),
        Toolchain::Local(programs) => {
            let mut cargo = environment.command(programs.join("cargo"))?;
            cargo.env("RUSTC_BOOTSTRAP", "1");
            check(cargo, &["-Zbuild-std=core,alloc"])
        }
    }
}

fn javascript(environment: &Environment, _: &Parts) -> Result<()> {
    js::build(environment)
}

fn scripts(environment: &Environment, _: &Parts) -> Result<()> {
    run(environment.command("npm")?.args(["--prefix", "tests/tidy/lint", "test"]))?;
    kits::lint(environment)
}

fn sql(environment: &Environment, _: &Parts) -> Result<()> {
    with_postgres(environment.command("node")?, "tests/oracles/sql/lessons.test.mjs")
}

fn isolation(environment: &Environment, _: &Parts) -> Result<()> {
    run(workspace::cargo(environment, "build")?.arg("--example=sql-model"))?;

    let mut node = environment.command("node")?;
    node.env("SQL_MODEL", workspace::program("examples/sql-model"));
    with_postgres(node, "tests/oracles/sql/isolation.test.mjs")
}

fn with_postgres(mut node: Command, tests: &str) -> Result<()> {
    let programs = postgres::programs().context("PostgreSQL is not installed")?;
    run(node.args(["--test", "--test-reporter=spec", tests]).env(postgres::VARIABLE, programs))
}
