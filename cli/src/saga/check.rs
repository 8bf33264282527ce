//! `coordinator saga check`: searches the failures of each saga in some files and folders, or in
//! code.

mod code;
mod json;
mod save;
pub(super) mod several;

use std::{fs, path::Path};

use coordinator_engine::simulate::workflow_scenario;
use coordinator_saga::{Checker, Document, Review, SarifLog, Settings, suggest_fixes};

use super::{
    files, link,
    source::{Failure, Source, errors, search},
    text::Text,
};
use crate::{
    answer::{Answer, Problem, Status, tell},
    args::saga as args,
    base_url::BaseUrl,
    verdict::CheckVerdict,
};

pub(super) const MEMORY_ADVICE: &str =
    "a search reached its memory limit: raise --memory, or allow fewer failures";

/// A file that was checked.
pub(super) struct Checked<'a> {
    source: Source<'a>,
    pub(super) review: Review,
    pub(super) verdict: CheckVerdict,
    reached_memory_limit: bool,
}

/// A path, and the result of checking it.
pub(super) type Outcome<'a> = (&'a str, Result<Checked<'a>, Failure>);

pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    if args.exec {
        return code::check(args, base);
    }
    let paths = [&args.paths[..], &args.command].concat();
    args.folders.require_folder(paths.iter().any(|path| files::is_folder(path)))?;
    if let [file] = &paths[..]
        && !files::is_folder(file)
    {
        return one(file, &args.flags, base);
    }

    let (found, skipped_files) = files::find(&paths, args)?;
    several::check(&found, &skipped_files, &args.flags, base)
}

/// Checks the definitions in one file.
pub(crate) fn one(file: &str, args: &args::CheckFlags, base: &BaseUrl) -> Result<Answer, Problem> {
    let checked = match check_file(file, args, base) {
        Ok(checked) => checked,
        Err(failure) => return invalid(file, failure, args),
    };

    let mut notes = Vec::new();
    if args.save_assumptions
        && let Some(path) = &checked.source.saved_in
    {
        notes.push(format!("saved the assumptions in `{path}`"));
    }
    if checked.reached_memory_limit {
        notes.push(MEMORY_ADVICE.into());
    }
    let note = (!notes.is_empty()).then(|| notes.join("; "));

    let verdict = checked.verdict;
    let text = if args.json {
        json::one(&checked.review, verdict)
    } else if args.sarif {
        sarif(&[(file, Ok(checked))])
    } else {
        text(&checked, args).with_verdict(&checked.review, verdict)
    };
    Ok(Answer { text, note, status: verdict.status() })
}

/// Reports why a single file was not checked. SARIF also records an error that has a place in a
/// file.
fn invalid(file: &str, failure: Failure, args: &args::CheckFlags) -> Result<Answer, Problem> {
    if !args.sarif || matches!(failure, Failure::Unreadable(_)) {
        return Err(failure.into());
    }
    tell(&failure.problem().to_string());
    Ok(Answer { text: sarif(&[(file, Err(failure))]), note: None, status: Status::BadInput })
}

fn check_file<'a>(
    file: &'a str,
    args: &'a args::CheckFlags,
    base: &BaseUrl,
) -> Result<Checked<'a>, Failure> {
    let source = if args.save_assumptions {
        save::assumptions(file, &args.selection, Settings::from(&args.bounds))?
    } else {
        Source::new(file, &args.selection)?
    };
    Ok(Pending::new(source, Vec::new(), args)?.finish(args, base))
}

/// A file whose check has not ended.
struct Pending<'a> {
    source: Source<'a>,
    checker: Checker,
    /// The state machines that are skipped, or checked in another file.
    omitted: Vec<String>,
}

impl<'a> Pending<'a> {
    fn new(
        source: Source<'a>,
        omitted: Vec<String>,
        args: &args::CheckFlags,
    ) -> Result<Self, Failure> {
        let checker = source.checker(Settings::from(&args.bounds))?;
        Ok(Self { source, checker, omitted })
    }

    fn is_empty(&self) -> bool {
        self.checker.document().machines.iter().all(|it| self.omitted.contains(&it.name))
    }

    /// Completes the check, and prints the errors of the invalid state machines.
    fn finish(self, args: &args::CheckFlags, base: &BaseUrl) -> Checked<'a> {
        let Self { source, mut checker, omitted } = self;
        let mut review = search(&mut checker);

        // SARIF has no place for a diff that code review tools would show.
        if !args.sarif {
            suggest_fixes(&source.text, &source.saved, Settings::from(&args.bounds), &mut review);
        }

        let mut document = checker.document().clone();
        document.machines.retain(|it| !omitted.contains(&it.name));
        review.machines.retain(|it| !omitted.contains(&it.name));
        add_links(&mut review, &document, base);

        errors(source.file, &document).for_each(|error| tell(&error.to_string()));
        let verdict = review.check_verdict(args.bounds.strict);
        Checked { source, review, verdict, reached_memory_limit: checker.reached_memory_limit() }
    }
}

fn add_links(review: &mut Review, document: &Document, base: &BaseUrl) {
    for (review, machine) in review.machines.iter_mut().zip(&document.machines) {
        let Some(workflow) = machine.workflow() else { continue };
        let accepted = review.accepted.iter_mut().map(|it| &mut it.finding);
        for finding in review.defects.iter_mut().chain(&mut review.requirements).chain(accepted) {
            let scenario = workflow_scenario(workflow, &finding.run).ok();
            finding.link = scenario.and_then(|scenario| link(scenario, base));
        }
    }
}

fn text<'a>(checked: &'a Checked<'_>, args: &args::CheckFlags) -> Text<'a> {
    Text::new(&checked.source, &args.selection, &args.bounds).verbose(args.verbose)
}

fn sarif(outcomes: &[Outcome<'_>]) -> String {
    sarif_log(outcomes).finish()
}

fn sarif_log(outcomes: &[Outcome<'_>]) -> SarifLog {
    let mut log = SarifLog::default();
    for (path, outcome) in outcomes {
        match outcome {
            Ok(checked) => log.add_review(&resolved(path), &checked.source.text, &checked.review),
            Err(Failure::Invalid { file, text, error }) => {
                log.add_error(&resolved(file), text.as_deref(), error);
            }
            Err(failure) => log.add_error(&resolved(path), None, &failure.error()),
        }
    }
    log
}

/// Follows the symbolic links of a relative path, since GitHub shows no result for a link. A link
/// that leads out of the current folder stays, because its target may not be in the repository.
fn resolved(path: &str) -> String {
    let inside = || {
        let (file, folder) = (fs::canonicalize(path).ok()?, fs::canonicalize(".").ok()?);
        Some(file.strip_prefix(folder).ok()?.to_str()?.to_owned())
    };
    Path::new(path).is_relative().then(inside).flatten().unwrap_or_else(|| path.into())
}

pub(super) fn verdict_of((_, outcome): &Outcome<'_>) -> CheckVerdict {
    outcome.as_ref().map_or(CheckVerdict::Error, |checked| checked.verdict)
}
