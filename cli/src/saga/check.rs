//! `coordinator saga check`: searches the failures of each saga in some files and folders, or in code.

mod code;
mod json;
mod save;

use std::path::Path;

use coordinator_core::simulate::workflow_scenario;
use coordinator_saga::{Document, Review, SarifLog, Settings, Verdict, suggest_fixes};

use super::{
    files::{self, Found},
    link,
    source::{Failure, Source, errors, search},
    text::{Text, summary},
};
use crate::{
    answer::{Answer, Problem, Status, tell},
    args::saga as args,
    base_url::BaseUrl,
};

pub(super) const MEMORY_ADVICE: &str =
    "a search reached its memory limit: raise --memory, or allow fewer failures";

/// A file that was checked.
pub(super) struct Checked<'a> {
    source: Source<'a>,
    pub(super) review: Review,
    reached_memory_limit: bool,
}

/// A path, and the result of checking it.
pub(super) type Outcome<'a> = (&'a str, Result<Checked<'a>, Failure>);

pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    if args.exec {
        return code::check(args, base);
    }
    let paths = [&args.paths[..], &args.command].concat();
    match &paths[..] {
        [file] if file == "-" || !Path::new(file).is_dir() => one(file, args, base),
        _ => several(&paths, args, base),
    }
}

fn one(file: &str, args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let checked = match check_file(file, &[], args, base) {
        Ok(checked) => checked,
        Err(failure) => return invalid(file, failure, args),
    };
    let saved = checked.source.saved_in.iter().filter(|_| args.save_assumptions);
    let notes = saved.map(|path| format!("saved the assumptions in `{path}`"));
    let notes: Vec<_> =
        notes.chain(checked.reached_memory_limit.then(|| MEMORY_ADVICE.into())).collect();
    let note = (!notes.is_empty()).then(|| notes.join("; "));
    let status = status(&checked.review);
    let text = if args.json {
        json::one(&checked.review)
    } else if args.sarif {
        sarif(&[(file, Ok(checked))])
    } else {
        text(&checked, args)
    };
    Ok(Answer { text, note, status })
}

/// Reports why a single file was not checked. SARIF also records an error that has a place in a file.
fn invalid(file: &str, failure: Failure, args: &args::Check) -> Result<Answer, Problem> {
    if !args.sarif || matches!(failure, Failure::Unreadable(_)) {
        return Err(failure.into());
    }
    tell(&failure.problem().to_string());
    Ok(Answer { text: sarif(&[(file, Err(failure))]), note: None, status: Status::BadInput })
}

fn several(paths: &[String], args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let for_one_file = [
        (args.selection.machine.is_some(), "--machine"),
        (args.selection.assumptions.is_some(), "--assumptions"),
        (args.save_assumptions, "--save-assumptions"),
    ];
    if let Some((_, flag)) = for_one_file.into_iter().find(|it| it.0) {
        return Err(Problem::new(format_args!("{flag} needs one file, not several or a folder")));
    }
    let found = files::find(paths)?;
    let mut outcomes: Vec<Outcome<'_>> = Vec::new();
    for Found { path, elsewhere, problem } in &found {
        let outcome = match problem {
            Some(problem) => Err(super::problem(problem).into()),
            None => check_file(path, elsewhere, args, base),
        };
        match &outcome {
            Ok(checked) if checked.review.machines.is_empty() => continue,
            Ok(_) => {}
            Err(failure) => tell(&failure.problem().to_string()),
        }
        outcomes.push((path, outcome));
    }
    if outcomes.is_empty() {
        return Err(Problem::new(
            "found only templates that refer to each other, and no definition",
        ));
    }
    let checked = || outcomes.iter().filter_map(|it| it.1.as_ref().ok());
    let text = if args.json {
        json::several(&outcomes)
    } else if args.sarif {
        sarif(&outcomes)
    } else {
        summary::around(&outcomes, checked().map(|it| text(it, args)))
    };
    let note = checked().any(|it| it.reached_memory_limit).then(|| MEMORY_ADVICE.into());
    Ok(Answer { text, note, status: most_serious(outcomes.iter().map(status_of)) })
}

/// Checks a file, apart from the state machines that are checked `elsewhere`, and prints the errors of the invalid ones.
fn check_file<'a>(
    file: &'a str,
    elsewhere: &[String],
    args: &'a args::Check,
    base: &BaseUrl,
) -> Result<Checked<'a>, Failure> {
    let settings = Settings::from(&args.bounds);
    let source = if args.save_assumptions {
        save::assumptions(file, &args.selection, settings)?
    } else {
        Source::new(file, &args.selection)?
    };
    let mut checker = source.checker(settings)?;
    let mut review = search(&mut checker);
    // SARIF has no place for a diff that code review tools would show.
    if !args.sarif {
        suggest_fixes(&source.text, &source.saved, settings, &mut review);
    }
    let mut document = checker.document().clone();
    document.machines.retain(|it| !elsewhere.contains(&it.name));
    review.machines.retain(|it| !elsewhere.contains(&it.report.name));
    add_links(&mut review, &document, base);
    errors(file, &document).for_each(|error| tell(&error.to_string()));
    Ok(Checked { source, review, reached_memory_limit: checker.reached_memory_limit() })
}

fn add_links(review: &mut Review, document: &Document, base: &BaseUrl) {
    for (review, machine) in review.machines.iter_mut().zip(&document.machines) {
        let (Some(workflow), report) = (machine.workflow(), &mut review.report) else { continue };
        for finding in report.defects.iter_mut().chain(&mut report.requirements) {
            let scenario = workflow_scenario(workflow, &finding.run).ok();
            finding.link = scenario.and_then(|scenario| link(scenario, base));
        }
    }
}

fn text(Checked { source, review, .. }: &Checked<'_>, args: &args::Check) -> String {
    Text::new(source, &args.selection, &args.bounds).review(review)
}

fn sarif(outcomes: &[Outcome<'_>]) -> String {
    let mut log = SarifLog::default();
    for (path, outcome) in outcomes {
        match outcome {
            Ok(checked) => log.add_review(path, &checked.source.text, &checked.review),
            Err(Failure::Invalid { file, text, error }) => {
                log.add_error(file, text.as_deref(), error);
            }
            Err(failure) => log.add_error(path, None, &failure.error()),
        }
    }
    log.finish()
}

/// Returns the most serious status of any state machine. A file passes only if all of them do.
pub(super) fn status(review: &Review) -> Status {
    most_serious(review.machines.iter().map(|it| match it.report.verdict {
        Verdict::Passed => Status::Fine,
        Verdict::Defects => Status::Failed,
        Verdict::Inconclusive | Verdict::NotASaga => Status::Inconclusive,
        Verdict::Invalid => Status::BadInput,
    }))
}

pub(super) fn status_of((_, outcome): &Outcome<'_>) -> Status {
    outcome.as_ref().map_or(Status::BadInput, |it| status(&it.review))
}

fn most_serious(statuses: impl Iterator<Item = Status>) -> Status {
    let rank = |status: &Status| match status {
        Status::Fine => 0,
        Status::Inconclusive => 1,
        Status::Failed => 2,
        Status::BadInput => 3,
    };
    statuses.max_by_key(rank).unwrap_or(Status::BadInput)
}
