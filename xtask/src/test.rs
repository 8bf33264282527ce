//! `cargo xtask test`: runs the quick checks, the whole gate or some of its steps.
mod changed;
mod child;
mod counts;
mod native;
mod saga_code;
mod schedule;
mod site;
mod steps;
mod summary;

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail};

use crate::args;
use crate::environment::Environment;
use crate::process::with_progress;
use crate::setup::{self, Purpose};
use child::Children;
use counts::Counts;
use schedule::Schedule;
use steps::STEPS;

/// One check.
#[derive(Clone, Copy)]
struct Step {
    name: &'static str,
    /// The description shown in the heading.
    what: &'static str,
    tier: Tier,
    /// The tools beyond Cargo. The step is skipped if one of them is missing.
    needs: &'static [Purpose],
    /// The steps whose output this one tests. It does not run unless they have passed.
    after: &'static [&'static str],
    run: fn(&Environment, &Parts) -> Result<()>,
}

/// The first command that includes a step. A step starts once those of the earlier tiers have ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Tier {
    /// `cargo xtask test`.
    Quick,
    /// `cargo xtask test --all`.
    Gate,
    /// Only a command that names the step.
    OnRequest,
}

/// The parts of a step to run, or `None` for all of it. `test/changed.txt` describes their syntax.
type Parts = Option<BTreeSet<String>>;

/// The steps to run, by name.
type Selection = BTreeMap<&'static str, Parts>;

/// How a step ended.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Outcome {
    Passed,
    /// A tool is missing. The text says how to get it.
    Skipped(String),
    Failed,
    /// The named prerequisite failed.
    NotRun(&'static str),
}

/// The result of a step.
#[derive(Clone)]
struct Report {
    name: &'static str,
    outcome: Outcome,
    elapsed: Duration,
    /// The processor time of the step's programs, if the system reports it.
    cpu: Option<Duration>,
    tests: Counts,
}

impl Report {
    /// Returns the report of a step that was not started.
    fn without_run(step: &Step, outcome: Outcome) -> Self {
        Self {
            name: step.name,
            outcome,
            elapsed: Duration::ZERO,
            cpu: None,
            tests: Counts::default(),
        }
    }
}

/// Runs the steps that the arguments select. A failure or a missing tool affects only the steps that depend on it.
pub(crate) fn test(words: &[&str]) -> Result<ExitCode> {
    let start = Instant::now();
    let selection = chosen(words)?;
    let steps: Vec<_> = STEPS.into_iter().filter(|it| selection.contains_key(it.name)).collect();

    // This may ask about `sudo`, so nothing else prints yet.
    let purposes: Vec<_> = steps.iter().flat_map(|step| step.needs).copied().collect();
    let set_up = setup::begin(&purposes)?;

    let children = Children::new(steps.len() == 1)?;
    let schedule = Schedule::new(&steps, |step| lack(step).is_none());
    let run = |step: &Step| match lack(step) {
        Some(advice) => skip(step, advice),
        None => children.run(step, &selection[step.name]),
    };
    let run_all = || {
        thread::scope(|scope| {
            scope.spawn(|| {
                if let Err(error) = set_up.finish() {
                    eprintln!("set-up: {error:#}");
                }
                schedule.end_set_up();
            });
            schedule.run(concurrent_steps(), run)
        })
    };
    let reports = with_progress(|| children.print_progress(), run_all);

    let summary = summary::Summary { reports: &reports, elapsed: start.elapsed(), is_ci: is_ci() };
    println!("\n{summary}");
    Ok(if summary.has_passed() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs one step in this process, given its name and its parts. [`test()`] starts such a process for each step.
pub(crate) fn run_step(name: &str, parts: &[&str]) -> Result<()> {
    let step = STEPS.iter().find(|step| step.name == name);
    let step = step.with_context(|| format!("`{name}` is not a step"))?;
    let parts = (!parts.is_empty()).then(|| parts.iter().map(ToString::to_string).collect());
    (step.run)(&Environment::find()?, &parts)
}

/// Parses `--changed [REVISION]`, or `--all` and the names of steps. No argument selects the quick steps.
fn chosen(words: &[&str]) -> Result<Selection> {
    match words {
        [] => return Ok(up_to(Tier::Quick)),
        ["--changed"] => return changed::select(None),
        ["--changed", revision] if !revision.starts_with('-') => {
            return changed::select(Some(revision));
        }
        _ if words.contains(&"--changed") => {
            bail!("--changed takes one revision at most, and neither --all nor steps")
        }
        _ => {}
    }

    let mut names = words.to_vec();
    let has_all = args::take_flag(&mut names, &["--all"]);
    let mut selection = if has_all { up_to(Tier::Gate) } else { Selection::new() };

    for name in names {
        let step = STEPS.iter().find(|step| step.name == name).with_context(|| {
            let known = STEPS.map(|step| step.name).join(" ");
            format!("`{name}` is not a step; the steps are: {known}")
        })?;
        // Without its prerequisites, a step would test an old build.
        selection.extend([step.name].iter().chain(step.after).map(|name| (*name, None)));
    }
    Ok(selection)
}

fn up_to(tier: Tier) -> Selection {
    STEPS.iter().filter(|step| step.tier <= tier).map(|step| (step.name, None)).collect()
}

/// Returns one line on how to get a tool that the step lacks.
fn lack(step: &Step) -> Option<String> {
    step.needs.iter().find_map(|purpose| setup::lack(*purpose))
}

fn skip(step: &Step, advice: String) -> Report {
    let report = Report::without_run(step, Outcome::Skipped(advice));
    println!("=== {}: {}", step.name, report.outcome);
    report
}

/// Most steps use several cores, but not all the time. More steps at once would mainly wait for Cargo's locks.
fn concurrent_steps() -> usize {
    thread::available_parallelism().map_or(1, usize::from).clamp(2, 4)
}

fn is_ci() -> bool {
    std::env::var("CI").is_ok_and(|value| !matches!(value.as_str(), "" | "0" | "false"))
}

#[cfg(test)]
mod tests;
