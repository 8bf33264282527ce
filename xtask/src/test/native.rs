//! The steps that run native tests. They share one build, and differ in the tests that they select.
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Context, Result, ensure};
use tinyjson::JsonValue;

use super::Parts;
use crate::environment::Environment;
use crate::files::root;
use crate::process::{in_parallel, output_of, run};
use crate::{kits, native};

/// Running one target at a time would leave cores idle while its longest test finishes.
const CONCURRENT_TARGETS: usize = 2;
/// The targets that start first, so that none of them runs alone at the end.
const LONGEST: [&str; 3] = ["--test=terminal", "--test=conformance", "--test=mutation"];
/// The targets and filters of the quick tests that run Python or Node.js.
const INTERPRETED: [(&str, &str); 4] = [
    ("--test=terminal", "program::"),
    ("--test=terminal", "saga::code::"),
    ("--test=mutation", "live::"),
    ("--test=workflows", "designs::"),
];
/// The filter for the tests that need Go.
const GO: &str = "::go::";
/// The filter for the tests that the gate leaves out.
const SWEEP: &str = "large_sweep";
/// The number of random cases per property test in a sweep.
const SWEEP_CASES: &str = "3000";
/// The flag that selects every target.
const ALL: &str = "--tests";
/// The target that the step `tidy` runs, without waiting for this build.
const TIDY: &str = "--test=tidy";

/// A compiled test target.
#[derive(Debug, PartialEq, Eq)]
struct Target {
    /// The flag that selects it in Cargo, such as `--test=links`. Every library has `--lib`.
    flag: String,
    program: PathBuf,
    /// The folder of its package.
    folder: PathBuf,
}

/// A target, and the filters that a part of `changed.txt` gives it.
struct Job<'a> {
    target: &'a Target,
    filters: Vec<&'a str>,
}

/// Runs the tests that are not ignored, and searches the proofs of the pages among the parts. Without parts, it leaves
/// the tests that need an interpreter to [`interpreted`].
pub(super) fn quick(environment: &Environment, parts: &Parts) -> Result<()> {
    // A deleted page has no proofs.
    let pages = parts.iter().flatten().filter(|it| !is_target(it) && root().join(it).exists());
    for page in pages {
        native::build(environment, &["coordinator-site"])?;
        let mut site = environment.own(native::program("coordinator-site"))?;
        run(site.args(["check", "--search", page]))?;
    }

    let skip_interpreted = |command: &mut Command, target: &Target| {
        let skipped =
            INTERPRETED.iter().filter(|(flag, _)| parts.is_none() && *flag == target.flag);
        command.args(skipped.flat_map(|(_, filter)| ["--skip", filter]));
    };
    run_tests(environment, parts, skip_interpreted)
}

pub(super) fn interpreted(environment: &Environment, _: &Parts) -> Result<()> {
    let parts = INTERPRETED.map(|(flag, filter)| format!("{flag} {filter}"));
    run_tests(environment, &Some(parts.into()), with(&[]))
}

/// Runs the tests that are ignored because they are long.
pub(super) fn slow(environment: &Environment, parts: &Parts) -> Result<()> {
    run_tests(environment, parts, with(&["--ignored", "--skip", SWEEP, "--skip", GO]))
}

pub(super) fn go(environment: &Environment, _: &Parts) -> Result<()> {
    kits::lint_go(environment)?;
    let parts = ["--test=terminal", "--test=compatibility"].map(|flag| format!("{flag} {GO}"));
    run_tests(environment, &Some(parts.into()), with(&["--ignored"]))
}

pub(super) fn tla(environment: &Environment, _: &Parts) -> Result<()> {
    let mut cargo = native::cargo(environment, "test")?;
    run(cargo.args(["--features=coordinator-tla/enabled", "--test=tla", "--", "--include-ignored"]))
}

pub(super) fn sweeps(environment: &Environment, _: &Parts) -> Result<()> {
    run_tests(environment, &None, with(&["--ignored", SWEEP]))?;

    let properties = ["--test=properties", "--test=lab properties::"].map(str::to_owned);
    run_tests(environment, &Some(properties.into()), |command, _| {
        command.arg("--include-ignored").env("COORDINATOR_CASES", SWEEP_CASES);
    })
}

/// Returns a function that gives every target the same arguments.
fn with(arguments: &[&str]) -> impl Fn(&mut Command, &Target) {
    move |command, _| {
        command.args(arguments);
    }
}

fn is_target(part: &str) -> bool {
    part.starts_with("--")
}

/// Compiles the targets among the parts, and runs each with the settings that `configure` adds.
fn run_tests(
    environment: &Environment,
    parts: &Parts,
    configure: impl Fn(&mut Command, &Target) + Sync,
) -> Result<()> {
    let parts: Vec<&str> = match parts {
        Some(parts) => parts.iter().map(String::as_str).filter(|it| is_target(it)).collect(),
        None => vec![ALL],
    };
    if parts.is_empty() {
        return Ok(());
    }

    let targets = compile(environment, &parts)?;
    let mut jobs = Vec::new();
    for part in parts {
        jobs.extend(jobs_of(part, &targets)?);
    }

    let finished = AtomicUsize::new(0);
    in_parallel(CONCURRENT_TARGETS, &jobs, |job| {
        let name = job.target.name();
        environment.say(&format!("Running {name}"))?;

        // The output is captured, so that that of concurrent targets does not interleave.
        let mut command = job.command()?;
        configure(&mut command, job.target);
        let output = command.output()?;
        let text = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();

        let count = format!("{} of {}", finished.fetch_add(1, Ordering::Relaxed) + 1, jobs.len());
        environment.say(&format!("{}\nFinished {name} ({count})", text.trim_end()))?;

        ensure!(output.status.success(), "tests failed in {name}");
        Ok(())
    })
}

/// Compiles the targets that the parts name. They then run without Cargo, whose lock other steps need.
fn compile(environment: &Environment, parts: &[&str]) -> Result<Vec<Target>> {
    let mut flags: Vec<_> = parts.iter().filter_map(|part| part.split(' ').next()).collect();
    flags.dedup();

    let mut cargo = native::cargo(environment, "test")?;
    let mut targets = targets_of(cargo.arg("--exclude=coordinator-core").args(&flags))?;
    if flags.iter().any(|flag| [ALL, "--lib"].contains(flag)) {
        targets.extend(targets_of(&mut core_tests(environment)?)?);
    }

    targets.sort_by_key(|target| !LONGEST.contains(&target.flag.as_str()));
    Ok(targets)
}

/// Selects the core's own tests, which are all unit tests. Optimising the core again for them would take far longer
/// than they run.
fn core_tests(environment: &Environment) -> Result<Command> {
    let mut cargo = environment.own("cargo")?;
    cargo.args(["test", "--locked", "--package=coordinator-core", "--lib", "--all-features"]);
    for package in ["checker", "core", "design", "lab", "workflow"] {
        cargo.arg(format!("--config=profile.dev.package.coordinator-{package}.opt-level=0"));
    }
    Ok(cargo)
}

fn targets_of(cargo: &mut Command) -> Result<Vec<Target>> {
    cargo.args(["--no-run", "--message-format=json-render-diagnostics"]);
    let output = cargo.stdout(Stdio::piped()).spawn()?.wait_with_output()?;
    ensure!(output.status.success(), "the tests do not compile");

    Ok(str::from_utf8(&output.stdout)?.lines().filter_map(Target::in_message).collect())
}

/// Returns the jobs of a part, which must select at least one test.
fn jobs_of<'a>(part: &'a str, targets: &'a [Target]) -> Result<Vec<Job<'a>>> {
    let mut words = part.split(' ');
    let flag = words.next().context("a part is empty")?;
    let filters: Vec<&str> = words.collect();

    let is_selected =
        |target: &&Target| target.flag == flag || (flag == ALL && target.flag != TIDY);
    let jobs = targets.iter().filter(is_selected);
    let jobs: Vec<_> = jobs.map(|target| Job { target, filters: filters.clone() }).collect();

    // A filter that names a renamed test would otherwise pass.
    ensure!(
        jobs.iter().any(Job::has_tests),
        "`{part}` selects no test: correct it in xtask/src/test/changed.txt"
    );
    Ok(jobs)
}

impl Job<'_> {
    /// Returns the command that runs the tests as Cargo would. Cargo has passed its `[env]` table to this process.
    fn command(&self) -> Result<Command> {
        let Target { program, folder, .. } = self.target;
        let mut command = Command::new(program);
        command.args(&self.filters).current_dir(folder).stdin(Stdio::null());
        command.env("CARGO_MANIFEST_DIR", folder).env("PATH", kits::path()?);
        Ok(command)
    }

    fn has_tests(&self) -> bool {
        let list = self.command().ok().and_then(|mut command| output_of(command.arg("--list")));
        list.is_some_and(|list| list.lines().any(|line| line.ends_with(": test")))
    }
}

impl Target {
    /// Returns the target, if Cargo's message reports that its tests were compiled.
    fn in_message(message: &str) -> Option<Self> {
        let message: JsonValue = message.parse().ok()?;
        if !*message.get::<HashMap<_, _>>()?.get("profile")?["test"].get::<bool>()? {
            return None;
        }

        let kind = message["target"]["kind"][0].get::<String>()?;
        let name = message["target"]["name"].get::<String>()?;
        let has_name = ["bin", "test", "example", "bench"].contains(&kind.as_str());
        Some(Self {
            flag: if has_name { format!("--{kind}={name}") } else { "--lib".to_owned() },
            program: message["executable"].get::<String>()?.into(),
            folder: Path::new(message["manifest_path"].get::<String>()?).parent()?.to_owned(),
        })
    }

    /// Returns the package's folder and the flag, such as `core --lib`.
    fn name(&self) -> String {
        let folder = self.folder.strip_prefix(root()).unwrap_or(&self.folder);
        format!("{} {}", folder.display(), self.flag)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn target(kind: &str, is_test: bool) -> Option<Target> {
        Target::in_message(&format!(
            r#"{{"target":{{"kind":["{kind}"],"name":"a"}},"profile":{{"test":{is_test}}},
                "executable":"deps/a-1","manifest_path":"core/Cargo.toml"}}"#
        ))
    }

    #[test]
    fn every_kind_of_compiled_test_is_a_target() {
        let names = ["test", "bin", "lib", "cdylib"].map(|kind| target(kind, true).unwrap().name());
        assert_eq!(names, ["core --test=a", "core --bin=a", "core --lib", "core --lib"]);
        assert_eq!(target("bin", false), None);
        assert_eq!(Target::in_message(r#"{"reason":"build-finished","success":true}"#), None);
    }

    #[test]
    fn a_part_must_select_a_test() {
        let program = std::env::current_exe().unwrap();
        let targets = [Target { flag: "--bin=xtask".to_owned(), program, folder: root().into() }];
        let selects = |part| jobs_of(part, &targets).is_ok();

        assert!(selects("--tests") && selects("--bin=xtask a_part_must_select"));
        assert!(!selects("--bin=xtask renamed::") && !selects("--lib"));
    }
}
