//! The steps that run native tests. All but the first share one build, and differ in the tests that they select.
mod selection;
mod target;

use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};

use super::time_limit::LIMIT;
use crate::environment::Environment;
use crate::kits;
use crate::native::Build;
use crate::process::{self, in_parallel};
use selection::{Group, INTERPRETED, List, PROPERTIES, REGRESSION};
use target::{Settings, Target, Test};

/// The targets of the first level, within [`Build::Quick`].
const PLAYGROUND: [&str; 6] = [
    "--lib",
    "--test=scenarios",
    "--test=links",
    "--test=conformance",
    "--test=explanations",
    "--test=properties",
];
/// Running one target at a time would leave cores idle while its longest test finishes.
const CONCURRENT_TARGETS: usize = 2;
/// The targets that start first, so that none of them runs alone at the end.
const LONGEST: [&str; 3] =
    ["cli --test=terminal", "tests --test=conformance", "tests --test=mutation"];
/// The target that the step `tidy` runs, without waiting for this build.
const TIDY: &str = "tests/tidy --test=tidy";

const USUAL: Settings = Settings { cases: None, limit: LIMIT };
const FEW_CASES: Settings = Settings { cases: Some("16"), ..USUAL };
const SWEEP: Settings = Settings { cases: Some("3000"), limit: Duration::from_hours(6) };

pub(super) fn playground(environment: &Environment) -> Result<()> {
    let targets = Target::compile(Build::Quick.cargo(environment, "test")?.args(PLAYGROUND))?;
    run(&targets, &[], FEW_CASES, |test| Group::of(test) == Group::Quick)
}

/// Type-checks the first level. The other levels replace that step with a build that lacks `cfg(playground)`.
pub(super) fn check_playground(environment: &Environment) -> Result<()> {
    // `--lib` would check the libraries without their unit tests.
    process::run(Build::Quick.cargo(environment, "check")?.arg("--tests"))
}

pub(super) fn quick(environment: &Environment) -> Result<()> {
    run_group(environment, Group::Quick)
}

pub(super) fn quick_interpreted(environment: &Environment) -> Result<()> {
    run_group(environment, Group::QuickInterpreted)
}

pub(super) fn regression(environment: &Environment) -> Result<()> {
    run_group(environment, Group::Regression)
}

pub(super) fn slow(environment: &Environment) -> Result<()> {
    run_group(environment, Group::Slow)
}

pub(super) fn slow_interpreted(environment: &Environment) -> Result<()> {
    run_group(environment, Group::SlowInterpreted)
}

pub(super) fn go(environment: &Environment) -> Result<()> {
    kits::lint_go(environment)?;
    run_group(environment, Group::Go)
}

pub(super) fn tla(environment: &Environment) -> Result<()> {
    let mut cargo = Build::Optimised.cargo(environment, "test")?;
    cargo.args(["--features=coordinator-tla/enabled", "--test=tla"]);
    run(&Target::compile(&mut cargo)?, &[], USUAL, |_| true)
}

pub(super) fn sweeps(environment: &Environment) -> Result<()> {
    run(&compile_all(environment)?, &[PROPERTIES], SWEEP, |test| {
        Group::of(test) == Group::Sweep || test.is_in(PROPERTIES)
    })
}

fn run_group(environment: &Environment, group: Group) -> Result<()> {
    let lists = [INTERPRETED, REGRESSION];
    run(&compile_all(environment)?, &lists, USUAL, |test| Group::of(test) == group)
}

/// Runs the selected tests of the targets, after checking that the lists are up to date.
fn run(
    targets: &[Target],
    lists: &[&List],
    settings: Settings,
    is_selected: impl Fn(&Test<'_>) -> bool,
) -> Result<()> {
    let mut tests = Vec::new();
    for target in targets {
        tests.extend(target.tests()?);
    }
    lists.iter().try_for_each(|list| selection::require_matches(list, &tests))?;

    tests.retain(is_selected);
    ensure!(!tests.is_empty(), "the step selects no test");
    println!("Running {} tests", tests.len());

    in_parallel(CONCURRENT_TARGETS, targets, |target| {
        let own = tests.iter().filter(|test| test.target == target.name);
        target.run(&own.map(|test| test.name.clone()).collect::<Vec<_>>(), settings)
    })
}

/// The crates of the core that have unit tests.
const CORE: [&str; 3] = ["protocols", "engine", "explain"];
/// The integration tests of those crates.
const CORE_INTEGRATION: [&str; 1] = ["--test=explanations"];

fn compile_all(environment: &Environment) -> Result<Vec<Target>> {
    let mut cargo = Build::Optimised.cargo(environment, "test")?;
    cargo.args(CORE.map(|name| format!("--exclude=coordinator-{name}")));
    let mut targets = Target::compile(cargo.arg("--tests"))?;
    let mut cargo = Build::Optimised.cargo(environment, "test")?;
    targets.extend(Target::compile(cargo.args(CORE_INTEGRATION))?);
    targets.extend(Target::compile(&mut core_tests(environment)?)?);

    targets.retain(|target| target.name != TIDY);
    targets.sort_by_key(|target| !LONGEST.contains(&target.name.as_str()));
    Ok(targets)
}

/// Selects the core's unit tests. Optimising the core again for them would take far longer than they run.
fn core_tests(environment: &Environment) -> Result<Command> {
    let mut cargo = environment.own("cargo")?;
    cargo.args(["test", "--locked", "--lib", "--all-features"]);
    cargo.args(CORE.map(|name| format!("--package=coordinator-{name}")));
    for package in CORE.into_iter().chain(["checker", "design", "lab", "workflow"]) {
        cargo.arg(format!("--config=profile.dev.package.coordinator-{package}.opt-level=0"));
    }
    Ok(cargo)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::files::root;

    #[test]
    fn every_integration_test_of_the_core_is_compiled() {
        let folders = CORE.map(|name| root().join("core").join(name).join("tests"));
        let entries =
            folders.iter().filter(|it| it.exists()).flat_map(|it| fs::read_dir(it).unwrap());
        let flag =
            |entry: fs::DirEntry| format!("--test={}", entry.path().file_stem().unwrap().display());

        let flags: Vec<_> = entries.map(|entry| flag(entry.unwrap())).collect();
        assert_eq!(flags, CORE_INTEGRATION);
    }
}
