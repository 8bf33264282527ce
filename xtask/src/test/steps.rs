//! The table of steps, and those that take only a few commands.
use std::process::Command;

use anyhow::{Context, Result};

use super::Level::{All, Gate, OnRequest, Playground};
use super::{Level, Step, native, saga_code, site, time_limit};
use crate::environment::Environment;
use crate::files::built;
use crate::native::Build;
use crate::process::run;
use crate::setup::Purpose;
use crate::toolchain::{BARE_METAL, OTHER_SYSTEMS, Toolchain};
use crate::{js, kits, postgres, python};

/// All steps, in the order in which they start. Within a level, the longest chains come first, so that no core is idle
/// at the end.
pub(super) const STEPS: [Step; 38] = [
    step(Playground, "fmt", "the sources are formatted", fmt).needs(&[Purpose::Rustfmt]),
    step(Playground, "tidy", "the sources follow the project's conventions", tidy),
    step(
        Playground,
        "playground",
        "the core, golden runs, links and Play's logic",
        native::playground,
    ),
    step(Playground, "preview", "the quick build of the site", site::build_preview)
        .needs(&[Purpose::Play, Purpose::Lab]),
    step(Playground, "journeys", "one journey through each page", site::journeys)
        .needs(&[Purpose::Pages])
        .after(&["preview"]),
    step(Playground, "browser", "component tests in a headless browser", site::components)
        .needs(&[Purpose::Components]),
    step(Gate, "native", "the quick native tests of every crate", native::quick)
        .replaces(&["playground"]),
    step(Gate, "site-quick", "the quick build of the site, prerendered", site::build_prerendered)
        .needs(&[Purpose::Play, Purpose::Lab])
        .replaces(&["preview"]),
    step(Gate, "js-quick", "the JavaScript package builds, unoptimised", js::build_unoptimised)
        .needs(&[Purpose::Bindings]),
    step(Gate, "programs", "quick tests that run Python or Node.js", native::quick_interpreted)
        .needs(&[Purpose::Interpreters]),
    step(Gate, "e2e-quick", "journeys, stored data and the sandbox", site::gate)
        .needs(&[Purpose::Pages, Purpose::Interpreters])
        .after(&["site-quick", "js-quick"])
        .replaces(&["journeys"]),
    step(Gate, "regression", "the released programs, and past false passes", native::regression)
        .needs(&[Purpose::Programs]),
    step(Gate, "saga-gate", "the saga kits, and sagas with known verdicts", saga_code::gate)
        .needs(&[Purpose::SagaCode]),
    step(Gate, "fixes", "the code of the common mistakes runs, in SQLite", fixes)
        .needs(&[Purpose::Interpreters]),
    step(Gate, "go", "the Go kit", native::go).needs(&[Purpose::Go, Purpose::Programs]),
    step(Gate, "clippy", "Clippy reports no warnings", clippy).needs(&[Purpose::Clippy]),
    step(Gate, "scripts", "the format, lints and types of the other languages", scripts)
        .needs(&[Purpose::Lint, Purpose::Rustfmt, Purpose::Clippy])
        .after(&["js-quick"]),
    step(Gate, "deny", "the licences and sources of the dependencies", deny)
        .needs(&[Purpose::Licences]),
    step(Gate, "no-std", "the core crates need no operating system", no_std)
        .needs(&[Purpose::BareMetal]),
    step(All, "page", "the release site builds within its size budget", site::build_release)
        .needs(&[Purpose::Build]),
    step(All, "e2e-gate", "the main end-to-end tests of the release site", site::release_check)
        .needs(&[Purpose::Pages, Purpose::Interpreters])
        .after(&["page", "js-quick"])
        .replaces(&["preview", "journeys"]),
    step(All, "js", "the optimised JavaScript package builds", js::build)
        .needs(&[Purpose::Build])
        .replaces(&["js-quick"]),
    step(All, "kits", "long tests that run Python or Node.js", native::slow_interpreted)
        .needs(&[Purpose::Programs]),
    step(All, "e2e", "all end-to-end tests of the release site and the package", site::end_to_end)
        .needs(&[Purpose::Pages, Purpose::Interpreters])
        .after(&["page", "js"])
        .replaces(&["e2e-gate"]),
    step(All, "slow", "the long native tests", native::slow),
    step(All, "playground-check", "the tests of the first level compile", native::check_playground),
    step(All, "examples", "the examples in the documentation run", examples),
    step(All, "saga-code", "the saga kits for Python, Temporal and JavaScript", saga_code::all)
        .needs(&[Purpose::SagaCode])
        .replaces(&["saga-gate"]),
    step(All, "rust-tasks", "Clippy accepts every Rust starter and answer", kits::lint_rust_tasks)
        .needs(&[Purpose::Rustfmt, Purpose::Clippy]),
    step(All, "engines", "smoke tests in Firefox and WebKit", site::other_engines)
        .needs(&[Purpose::OtherEngines])
        .after(&["page"]),
    step(All, "systems", "xtask and the CLI type-check for Windows and macOS", other_systems)
        .needs(&[Purpose::OtherSystems]),
    step(
        All,
        "unpacked",
        "the browser steps pass without Git, in paths with spaces",
        site::unpacked,
    )
    .needs(&[Purpose::Play, Purpose::Lab, Purpose::Pages, Purpose::Components])
    .after(&["preview", "browser"]),
    step(All, "tla", "the TLA+ exports, in an independent checker", native::tla),
    step(All, "isolation", "the isolation levels agree with PostgreSQL", isolation)
        .needs(&[Purpose::Sql]),
    step(All, "docs", "the Rust documentation builds, and its links resolve", docs),
    step(All, "sql", "the course's SQL runs in PostgreSQL", sql).needs(&[Purpose::Sql]),
    step(OnRequest, "play", "Play works without the features of the Lab", site::first_part)
        .needs(&[Purpose::Play, Purpose::Pages]),
    step(OnRequest, "sweeps", "the largest searches and samples", native::sweeps)
        .needs(&[Purpose::Programs]),
];

const fn step(
    level: Level,
    name: &'static str,
    what: &'static str,
    run: fn(&Environment) -> Result<()>,
) -> Step {
    Step { name, what, level, needs: &[], after: &[], replaces: &[], run }
}

impl Step {
    const fn needs(self, needs: &'static [Purpose]) -> Self {
        Self { needs, ..self }
    }

    const fn after(self, after: &'static [&'static str]) -> Self {
        Self { after, ..self }
    }

    const fn replaces(self, replaces: &'static [&'static str]) -> Self {
        Self { replaces, ..self }
    }
}

fn fmt(environment: &Environment) -> Result<()> {
    run(environment.own("cargo")?.args(["fmt", "--all", "--check"]))
}

fn tidy(environment: &Environment) -> Result<()> {
    time_limit::run(environment.own("cargo")?.args(["test", "--package=coordinator-tidy"]))
}

fn clippy(environment: &Environment) -> Result<()> {
    let mut cargo = Build::Optimised.cargo(environment, "clippy")?;
    cargo.args(["--features=coordinator-tla/enabled", "--all-targets"]);
    run(cargo.args(["--", "-D", "warnings"]))
}

fn examples(environment: &Environment) -> Result<()> {
    time_limit::run(Build::Optimised.cargo(environment, "test")?.arg("--doc"))
}

fn docs(environment: &Environment) -> Result<()> {
    run(Build::Optimised
        .cargo(environment, "doc")?
        .arg("--no-deps")
        .env("RUSTDOCFLAGS", "-D warnings"))
}

fn deny(environment: &Environment) -> Result<()> {
    let mut deny = environment.command("cargo-deny")?;
    run(deny.args(["--workspace", "check", "licenses", "bans", "sources"]))
}

/// Checks the `no_std` crates against a target with no operating system or standard library.
fn no_std(environment: &Environment) -> Result<()> {
    let packages = ["checker", "core", "design", "input", "workflow"];
    let packages = packages.map(|name| format!("--package=coordinator-{name}"));

    run(check_for(environment, BARE_METAL, "core,alloc")?.args(packages))
}

fn other_systems(environment: &Environment) -> Result<()> {
    for target in OTHER_SYSTEMS {
        let mut cargo = check_for(environment, target, "std,test")?;
        cargo.args(["--locked", "--package=xtask", "--package=coordinator", "--all-targets"]);
        // In the shared folder, `RUSTC_BOOTSTRAP` would make the other steps compile every macro again.
        run(cargo.arg("--target-dir").arg(built().join("systems")))?;
    }
    Ok(())
}

/// Returns `cargo check` for a target. A local toolchain first checks the named crates of the standard library.
fn check_for(environment: &Environment, target: &str, library: &str) -> Result<Command> {
    let toolchain = Toolchain::find(target);
    let mut cargo = match toolchain.with_context(|| format!("there is no Rust for {target}"))? {
        Toolchain::Own => environment.own("cargo")?,
        Toolchain::Local(programs) => {
            let mut cargo = environment.command(programs.join("cargo"))?;
            cargo.env("RUSTC_BOOTSTRAP", "1").arg(format!("-Zbuild-std={library}"));
            cargo
        }
    };
    cargo.args(["check", "--target", target]);
    Ok(cargo)
}

fn scripts(environment: &Environment) -> Result<()> {
    run(environment.command("npm")?.args(["--prefix", "tests/tidy/lint", "test"]))?;
    kits::lint(environment)
}

fn fixes(environment: &Environment) -> Result<()> {
    let mut python = environment.command("python3")?;
    time_limit::run(python.args(["-B", "-m", "unittest", "discover", "tests/oracles/fixes"]))
}

fn sql(environment: &Environment) -> Result<()> {
    with_postgres(environment.command("node")?, "tests/oracles/sql/lessons.test.mjs")?;

    let mut node = environment.command("node")?;
    node.env("FIXES_PYTHON", python::SQL.program("python")?);
    with_postgres(node, "tests/oracles/sql/fixes.test.mjs")
}

fn isolation(environment: &Environment) -> Result<()> {
    run(Build::Optimised.cargo(environment, "build")?.arg("--example=sql-model"))?;

    let mut node = environment.command("node")?;
    node.env("SQL_MODEL", Build::Optimised.program("examples/sql-model"));
    with_postgres(node, "tests/oracles/sql/isolation.test.mjs")
}

fn with_postgres(mut node: Command, tests: &str) -> Result<()> {
    let programs = postgres::programs().context("PostgreSQL is not installed")?;
    node.args(["--test", "--test-reporter=spec", tests]).env(postgres::VARIABLE, programs);
    // A sweep is one test of any length.
    if std::env::var_os("SQL_SWEEP").is_some() {
        run(&mut node)
    } else {
        time_limit::run(&mut node)
    }
}
