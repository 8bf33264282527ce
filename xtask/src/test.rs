//! `cargo xtask test`: runs every check, with independent ones in parallel.
mod changed;
mod native;
mod saga_code;
mod steps;
mod times;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::process::ExitCode;
use std::sync::LazyLock;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, bail};

use crate::environment::Environment;
use crate::files::built;
use crate::setup::{self, Purpose, shown};
pub(crate) use steps::SECOND_ENGINE;
use steps::STEPS;

/// One check.
#[derive(Clone, Copy)]
struct Step {
    name: &'static str,
    /// The description shown in the heading.
    what: &'static str,
    needs: Needs,
    lane: Lane,
    /// The prerequisite steps. This step does not run if one of them fails.
    after: &'static [&'static str],
    run: Run,
}

type Run = fn(&Environment, &Parts) -> Result<Verdict>;

/// The parts of a step to run, or `None` for all of it. `test/changed.txt` describes their syntax.
type Parts = Option<BTreeSet<String>>;

/// The steps to run, by name.
type Selection = BTreeMap<&'static str, Parts>;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Needs {
    /// Only a Rust installation.
    Cargo,
    /// The tools, the browser and the wasm toolchain.
    SetUp,
    /// Only the tools of this purpose.
    Only(Purpose),
}

impl Needs {
    fn purpose(self) -> Option<Purpose> {
        match self {
            Self::Cargo => None,
            Self::SetUp => Some(Purpose::Test),
            Self::Only(purpose) => Some(purpose),
        }
    }
}

/// A sequence of steps. Lanes run in parallel. Steps in one lane share a target folder, so Cargo's lock would serialise
/// them anyway.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lane {
    /// Native builds.
    Native,
    /// Debug builds for the browser.
    Wasm,
    /// The release build of the site and the steps that use it.
    Page,
}

/// The step name used for the set-up.
const SET_UP: &str = "the set-up";

const LANES: [Lane; 3] = [Lane::Page, Lane::Native, Lane::Wasm];

/// The result of a step that did not fail.
enum Verdict {
    Passed,
    /// An optional requirement is missing.
    Skipped(&'static str),
}

/// How a step ended.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    Passed,
    Skipped(&'static str),
    Failed,
    /// The named prerequisite failed.
    NotRun(&'static str),
}

struct Done {
    name: &'static str,
    outcome: Outcome,
    took: Duration,
}

/// Runs the steps that the arguments select. A failure skips only the steps that depend on it.
pub(crate) fn test(words: &[&str]) -> Result<ExitCode> {
    let selection = chosen(words)?;
    let steps: Vec<_> = STEPS.into_iter().filter(|it| selection.contains_key(it.name)).collect();
    let start = Instant::now();
    let purposes: Vec<_> = steps.iter().filter_map(|step| step.needs.purpose()).collect();
    // The steps that need only Cargo do not wait for the set-up.
    let (plain, set_up) = (Environment::plain(), LazyLock::new(|| set_up(&purposes)));
    let lacks = |purpose| set_up.1.contains(&purpose);
    let runner = if steps.len() == 1 { run_in_sight } else { run_logged };
    let run = |step: &Step| {
        let environment = if step.needs == Needs::Cargo { &plain } else { &set_up.0 };
        runner(step, environment, &selection[step.name])
    };
    let mut done = thread::scope(|scope| {
        let lanes = LANES.map(|lane| {
            let steps = of(lane, &steps);
            scope.spawn(move || run_lane(&steps, lacks, run))
        });
        let joined = lanes.into_iter().map(|lane| lane.join().expect("a step returns its failure"));
        joined.flatten().collect::<Vec<_>>()
    });
    done.sort_by_key(|done| STEPS.iter().position(|step| step.name == done.name));
    println!("\n{}{}", times::slowest(), summary(&done));
    println!("in all {}", shown(start.elapsed()));
    let passed = done.iter().all(|done| !done.outcome.is_bad());
    Ok(if passed { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs the set-up. Returns the environment and the purposes whose tools are still missing.
fn set_up(purposes: &[Purpose]) -> (Environment, Vec<Purpose>) {
    match times::timed(SET_UP, || setup::set_up_all(purposes)) {
        Ok(environment) => return (environment, Vec::new()),
        Err(error) => eprintln!("\nerror: {error:#}\n"),
    }
    match Environment::find() {
        Ok(found) => (found, purposes.iter().copied().filter(|it| !setup::is_ready(*it)).collect()),
        Err(_) => (Environment::plain(), purposes.to_vec()),
    }
}

/// Parses `--changed [REVISION]`, or the names of steps. No name selects every step.
fn chosen(names: &[&str]) -> Result<Selection> {
    match names {
        ["--changed"] => return changed::select(None),
        ["--changed", revision] => return changed::select(Some(revision)),
        _ if names.contains(&"--changed") => {
            bail!("--changed takes one revision at most, and no steps")
        }
        _ => {}
    }
    let known = STEPS.map(|step| step.name);
    if let Some(unknown) = names.iter().find(|name| !known.contains(name)) {
        bail!("`{unknown}` is not a step; the steps are: {}", known.join(" "));
    }
    let chosen = known.into_iter().filter(|name| names.is_empty() || names.contains(name));
    Ok(chosen.map(|name| (name, None)).collect())
}

fn of(lane: Lane, steps: &[Step]) -> Vec<Step> {
    steps.iter().copied().filter(|step| step.lane == lane).collect()
}

/// Runs steps in order, except those that lack their tools or whose prerequisite failed.
fn run_lane(
    steps: &[Step],
    lacks: impl Fn(Purpose) -> bool,
    run: impl Fn(&Step) -> Outcome,
) -> Vec<Done> {
    let mut failed = Vec::new();
    let mut done = Vec::new();
    for step in steps {
        let lacks_tools = step.needs.purpose().is_some_and(&lacks);
        let start = Instant::now();
        let outcome = match step.after.iter().copied().find(|name| failed.contains(name)) {
            _ if lacks_tools => Outcome::NotRun(SET_UP),
            Some(failed) => Outcome::NotRun(failed),
            None => run(step),
        };
        if outcome.is_bad() {
            failed.push(step.name);
        }
        done.push(Done { name: step.name, outcome, took: start.elapsed() });
    }
    done
}

/// Runs a step with its output on the terminal.
fn run_in_sight(step: &Step, environment: &Environment, parts: &Parts) -> Outcome {
    println!("\n=== {}: {}", step.name, step.what);
    ended((step.run)(environment, parts)).unwrap_or_else(|error| {
        eprintln!("error: {error:#}");
        Outcome::Failed
    })
}

/// Runs a step whose output goes to a file, and is shown if it fails.
fn run_logged(step: &Step, environment: &Environment, parts: &Parts) -> Outcome {
    let start = Instant::now();
    let log = built().join("xtask").join(format!("{}.txt", step.name));
    println!("=== {}: {}", step.name, step.what);
    let run = || {
        let environment = environment.logging_to(&log)?;
        // The native tests use the time that the site's tests spend waiting. Earlier steps keep their priority, because
        // they hold a lock of Cargo's that the site's build needs.
        let environment =
            if step.name == "native" { environment.giving_way() } else { environment };
        ended((step.run)(&environment, parts))
    };
    let outcome = run().unwrap_or_else(|error| {
        let said = std::fs::read(&log).unwrap_or_default();
        println!("\n{}", String::from_utf8_lossy(&said));
        println!("=== {}: this is in {} too\nerror: {error:#}\n", step.name, log.display());
        Outcome::Failed
    });
    println!("=== {}: {outcome}, {}", step.name, shown(start.elapsed()));
    outcome
}

fn ended(result: Result<Verdict>) -> Result<Outcome> {
    Ok(match result? {
        Verdict::Passed => Outcome::Passed,
        Verdict::Skipped(why) if is_ci() => bail!("a step cannot be skipped when CI is set: {why}"),
        Verdict::Skipped(why) => Outcome::Skipped(why),
    })
}

fn is_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| !matches!(value.as_str(), "" | "0" | "false"))
}

impl Outcome {
    fn is_bad(&self) -> bool {
        matches!(self, Self::Failed | Self::NotRun(_))
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Passed => f.write_str("passed"),
            Self::Skipped(why) => write!(f, "skipped: {why}"),
            Self::Failed => f.write_str("FAILED"),
            Self::NotRun(failed) => write!(f, "NOT RUN, since {failed} failed"),
        }
    }
}

/// Returns the table of steps, the steps to rerun and the totals.
fn summary(done: &[Done]) -> String {
    use std::fmt::Write;
    let mut text = format!("{:<12} {:>13}  Result\n", "Step", "Elapsed");
    for Done { name, outcome, took } in done {
        let _ = writeln!(text, "{name:<12} {:>13}  {outcome}", shown(*took));
    }
    let bad: Vec<&str> = done.iter().filter(|it| it.outcome.is_bad()).map(|it| it.name).collect();
    if !bad.is_empty() {
        let _ = writeln!(text, "\nto rerun the failed steps: cargo xtask test {}", bad.join(" "));
    }
    let passed = done.iter().filter(|it| it.outcome == Outcome::Passed).count();
    let skipped = done.len() - passed - bad.len();
    let _ = write!(text, "\n{passed} passed, {skipped} skipped, {} failed", bad.len());
    text
}

#[cfg(test)]
mod tests;
