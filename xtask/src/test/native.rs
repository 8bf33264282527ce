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
/// The tests that run Python or Node.js, as a target and a part of their names.
const INTERPRETED: [(&str, &str); 13] = [
    ("--test=terminal", "program::"),
    ("--test=terminal", "kits::"),
    ("--test=terminal", "saga::code::"),
    ("--test=terminal", "manual::sessions::"),
    ("--test=compatibility", "kits::"),
    ("--test=compatibility", "released_program_commands"),
    ("--test=mutation", "live::"),
    ("--test=mutation", "programs::"),
    ("--test=mutation", "python"),
    ("--test=workflows", "designs::"),
    ("--test=oracles", "reference::"),
    ("--test=mutants", "executed::"),
    ("--test=differential", ""),
];
/// A part of the names of the tests that need Go.
const GO: &str = "::go::";
/// A part of the names of the tests that the gate leaves out.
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

/// The tests that share their tools. Each test is in exactly one group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Group {
    Rust,
    Interpreted,
    Go,
    Sweep,
}

impl Group {
    fn of(target: &Target, test: &str) -> Self {
        let is_listed = |(flag, part): &(&str, &str)| *flag == target.flag && test.contains(part);
        if test.contains(SWEEP) {
            Self::Sweep
        } else if test.contains(GO) {
            Self::Go
        } else if INTERPRETED.iter().any(is_listed) {
            Self::Interpreted
        } else {
            Self::Rust
        }
    }
}

/// A target, and the arguments that select some of its tests.
struct Job<'a> {
    target: &'a Target,
    filters: Vec<String>,
}

/// Runs the quick tests that need only Rust, and searches the proofs of the pages among the parts.
pub(super) fn quick(environment: &Environment, parts: &Parts) -> Result<()> {
    // A deleted page has no proofs.
    let pages = parts.iter().flatten().filter(|it| !is_target(it) && root().join(it).exists());
    for page in pages {
        native::build(environment, &["coordinator-site"])?;
        let mut site = environment.own(native::program("coordinator-site"))?;
        run(site.args(["check", "--search", page]))?;
    }

    run_tests(environment, parts, Group::Rust, |_| ())
}

pub(super) fn quick_interpreted(environment: &Environment, parts: &Parts) -> Result<()> {
    run_tests(environment, parts, Group::Interpreted, |_| ())
}

pub(super) fn slow(environment: &Environment, parts: &Parts) -> Result<()> {
    run_tests(environment, parts, Group::Rust, only_ignored)
}

pub(super) fn slow_interpreted(environment: &Environment, parts: &Parts) -> Result<()> {
    run_tests(environment, parts, Group::Interpreted, only_ignored)
}

pub(super) fn go(environment: &Environment, _: &Parts) -> Result<()> {
    kits::lint_go(environment)?;
    run_tests(environment, &None, Group::Go, with_ignored)
}

pub(super) fn tla(environment: &Environment, _: &Parts) -> Result<()> {
    let mut cargo = native::cargo(environment, "test")?;
    run(cargo.args(["--features=coordinator-tla/enabled", "--test=tla", "--", "--include-ignored"]))
}

pub(super) fn sweeps(environment: &Environment, _: &Parts) -> Result<()> {
    run_tests(environment, &None, Group::Sweep, with_ignored)?;

    let properties = ["--test=properties", "--test=lab properties::"].map(str::to_owned);
    run_tests(environment, &Some(properties.into()), Group::Rust, |command| {
        with_ignored(command.env("COORDINATOR_CASES", SWEEP_CASES));
    })
}

fn only_ignored(command: &mut Command) {
    command.arg("--ignored");
}

fn with_ignored(command: &mut Command) {
    command.arg("--include-ignored");
}

fn is_target(part: &str) -> bool {
    part.starts_with("--")
}

/// Compiles the targets among the parts, and runs their tests of one group with the settings that `configure` adds.
fn run_tests(
    environment: &Environment,
    parts: &Parts,
    group: Group,
    configure: fn(&mut Command),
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
        jobs.extend(jobs_of(part, &targets, group)?);
    }

    let finished = AtomicUsize::new(0);
    in_parallel(CONCURRENT_TARGETS, &jobs, |job| {
        let name = job.target.name();
        environment.say(&format!("Running {name}"))?;

        // The output is captured, so that that of concurrent targets does not interleave.
        let mut command = job.target.command(&job.filters)?;
        configure(&mut command);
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

/// Returns the jobs for the tests of a group that a part selects. The part must select a test of some group.
fn jobs_of<'a>(part: &str, targets: &'a [Target], group: Group) -> Result<Vec<Job<'a>>> {
    let mut words = part.split(' ');
    let flag = words.next().context("a part is empty")?;
    let filters: Vec<String> = words.map(str::to_owned).collect();
    let is_selected =
        |target: &&Target| target.flag == flag || (flag == ALL && target.flag != TIDY);

    let mut jobs = Vec::new();
    let mut has_tests = false;
    for target in targets.iter().filter(is_selected) {
        let tests = target.tests(&filters)?;
        has_tests |= !tests.is_empty();

        let (ours, others): (Vec<_>, Vec<_>) =
            tests.into_iter().partition(|test| Group::of(target, test) == group);
        if ours.is_empty() {
            continue;
        }

        // Tests are named only if necessary, because the length of a command line is limited.
        let by_name = [vec!["--exact".to_owned()], ours].concat();
        jobs.push(Job {
            target,
            filters: if others.is_empty() { filters.clone() } else { by_name },
        });
    }

    // A filter that names a renamed test would otherwise pass.
    ensure!(has_tests, "`{part}` selects no test: correct it in xtask/src/test");
    Ok(jobs)
}

impl Target {
    /// Returns the command that runs tests as Cargo would. Cargo has passed its `[env]` table to this process.
    fn command(&self, filters: &[String]) -> Result<Command> {
        let mut command = Command::new(&self.program);
        command.args(filters).current_dir(&self.folder).stdin(Stdio::null());
        command.env("CARGO_MANIFEST_DIR", &self.folder).env("PATH", kits::path()?);
        Ok(command)
    }

    /// Returns the names of the tests that match the filters, including the ignored ones.
    fn tests(&self, filters: &[String]) -> Result<Vec<String>> {
        let list = output_of(self.command(filters)?.arg("--list"));
        let list = list.with_context(|| format!("cannot list the tests of {}", self.name()))?;
        Ok(list.lines().filter_map(|line| line.strip_suffix(": test")).map(str::to_owned).collect())
    }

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

    /// Returns this test program as a target.
    fn own_target(flag: &str) -> Target {
        let program = std::env::current_exe().unwrap();
        Target { flag: flag.to_owned(), program, folder: root().join("xtask") }
    }

    #[test]
    fn a_part_must_select_a_test() {
        let targets = [own_target("--bin=xtask")];
        let selects = |part| jobs_of(part, &targets, Group::Rust).is_ok();

        assert!(selects("--tests") && selects("--bin=xtask a_part_must_select"));
        assert!(!selects("--bin=xtask renamed::") && !selects("--lib"));
    }

    #[test]
    fn the_groups_divide_the_tests_of_a_target() {
        // Under this flag, the tests with `python` in their name, such as the next one, count as interpreted.
        let targets = [own_target("--test=mutation")];
        let tests_of = |group| -> Vec<String> {
            let jobs = jobs_of(ALL, &targets, group).unwrap();
            jobs.iter().flat_map(|job| job.target.tests(&job.filters).unwrap()).collect()
        };

        let groups = [Group::Rust, Group::Interpreted, Group::Go, Group::Sweep].map(tests_of);
        assert!(groups[1].iter().all(|name| name.contains("python")) && !groups[1].is_empty());

        let mut together = groups.concat();
        together.sort();
        assert_eq!(together, targets[0].tests(&[]).unwrap());
    }

    #[test]
    fn sweeps_and_go_take_precedence_over_python() {
        let group = |test| Group::of(&own_target("--test=terminal"), test);
        let tests = ["run::a", "kits::a", "kits::go::a", "program::large_sweep_of_a"];
        assert_eq!(tests.map(group), [Group::Rust, Group::Interpreted, Group::Go, Group::Sweep]);
    }
}
