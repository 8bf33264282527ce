//! `coordinator program check --task`: runs the checks of a task.

mod caller;
mod checklist;
mod page;
mod runs;
mod text;

use std::path::Path;

use coordinator_engine::{scenario::Link, simulate::simulate};
use coordinator_explain::story::Explanation;
use coordinator_program::{CheckOutcome, CheckResult, Error, Job, Task, TaskOutcome, TaskReport};
use serde::Serialize;

use super::{Connection, rust};
use crate::{
    answer::{Answer, Problem, warn},
    args::program as args,
    base_url::BaseUrl,
    input, output,
    progress::Stage,
    verdict::{self, CheckVerdict},
};
use caller::Caller;
use text::Text;

#[derive(Serialize)]
struct Graded {
    task: TaskReport,
    explanation: Option<Explanation>,
}

/// Checks a program against the task with this number or file name.
///
/// An error leaves the web page unfinished, until it is passed to [`record_error`].
pub(super) fn check(name: &str, args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let caller = Caller::new(args)?;
    if let Some(path) = &caller.page {
        // An old pass must not outlive an interrupted check. If this fails, the last write warns.
        let _ = output::write(path, &page::unfinished());
    }

    let answer = grade(name, args, base, &caller)?;
    // Only a check that stopped at a limit has a note, which takes the place of its report.
    if let (Some(path), Some(reason)) = (&caller.page, &answer.note) {
        write_page(path, &page::ungraded(CheckVerdict::Inconclusive, reason));
    }
    Ok(answer)
}

/// Replaces the web page of a task's check, if it has one, with the error that ended the command.
pub(crate) fn record_error(args: &args::Check, problem: &Problem) {
    if args.task.is_some()
        && let Ok(Caller { page: Some(path), .. }) = Caller::new(args)
    {
        write_page(&path, &page::ungraded(CheckVerdict::Error, &problem.text()));
    }
}

/// Returns the task with this number or file name.
pub(super) fn named(name: &str) -> Result<Task, Problem> {
    match name.parse() {
        Ok(number) => Ok(Task::numbered(number)?.clone()),
        Err(_) => input::task(name),
    }
}

fn grade(
    name: &str,
    args: &args::Check,
    base: &BaseUrl,
    caller: &Caller,
) -> Result<Answer, Problem> {
    let task = named(name)?;
    let is_of_course = Task::all().contains(&task);
    let task = if args.thorough { task.thorough()? } else { task };

    // In any other task, a second `--` belongs to the command.
    let commands = &args.launch.command;
    let has_baseline = task.checks.iter().any(|check| check.baseline);
    let split = if has_baseline { commands.iter().position(|word| word == "--") } else { None };
    let (own, baseline) =
        split.map_or((&commands[..], None), |at| (&commands[..at], Some(&commands[at + 1..])));

    Connection::with(&args.launch, own, |connection| {
        let mut report = run(connection, &task, false)?;
        let source = connection.session.program().source();
        if let Some(source) = source.filter(|source| source.language == "rust") {
            rust::respell(&mut report, &source.text);
        }

        if let Some(command) = baseline {
            let connection = Connection::start(&args.launch, command)?;
            let other = match run(&connection, &task, true) {
                Err(why) if connection.session.is_at_limit() => {
                    return Ok(Answer::inconclusive(why));
                }
                other => other?,
            };
            report.add_baseline(other, "the second program");
        }

        base.apply(report.outcome.checks.iter_mut().flat_map(|check| &mut check.link));
        base.apply(report.broken_rule.iter_mut().flat_map(|rule| &mut rule.link));
        let broken = report.lines.iter_mut().flat_map(|line| &mut line.broken_rule);
        base.apply(broken.flat_map(|rule| &mut rule.link));

        let verdict = report.verdict().strict_if(args.settings.strict);
        let graded = Graded { explanation: explanation(&report.outcome), task: report };
        let text =
            Text { task: &task, graded: &graded, source: source.map(|source| &*source.text) };
        let mut printed = text.render(verdict);
        if is_of_course && graded.task.outcome.passed {
            printed += &caller.next_steps(task.number, source.map(|source| &*source.language));
        }
        printed += &ending(&text, &printed, caller);

        let text = if args.json { verdict::json(verdict, &graded) } else { printed };
        Ok(Answer { text, note: None, status: verdict.status() })
    })
}

/// Writes the web page if there is to be one, and returns the lines that say what to open.
fn ending(text: &Text<'_>, printed: &str, caller: &Caller) -> String {
    let Some(path) = &caller.page else { return runs::links(text) };

    if !write_page(path, &page::render(text, printed)) {
        return String::new();
    }
    format!("\nOpen this page in a browser:\n  {}\n", path.display())
}

/// Replaces the web page, and returns whether it could. The grade stands even if it could not.
fn write_page(path: &Path, html: &str) -> bool {
    output::write(path, html).inspect_err(|problem| warn(problem.text())).is_ok()
}

fn run(connection: &Connection<'_>, task: &Task, is_baseline: bool) -> Result<TaskReport, Error> {
    let mut job = Job::of_task(&connection.session, task, is_baseline);
    let stage = Stage::default();
    while let Some(progress) = job.advance()? {
        let done = progress.check.unwrap_or_default();
        stage.count("Checks finished", done as u64, task.checks.len() as u64);
    }
    job.finish_task(&connection.replies_again()?)
}

fn failed_check(outcome: &TaskOutcome) -> Option<&CheckOutcome> {
    outcome.checks.iter().find(|it| it.result == CheckResult::Failed)
}

/// Explains the counterexample of the failed check. A run that only costs too much or breaks a rule
/// is not a counterexample.
fn explanation(outcome: &TaskOutcome) -> Option<Explanation> {
    let does_harm = |it: &&CheckOutcome| {
        !it.breaks_only_a_rule() && !matches!(it.because.as_deref(), Some("cost" | "silence"))
    };
    let failed = failed_check(outcome).filter(does_harm)?;
    let trace = simulate(&Link::parse(failed.link.as_ref()?).ok()?.scenario);
    Some(Explanation::about(&trace, failed.asked_property().as_slice()))
}
