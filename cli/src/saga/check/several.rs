//! `saga check` with several files or a folder.

use coordinator_saga::{Format, Machine, Model, Question, TaskRole, without_rollback};
use serde::Serialize;

use super::{
    Checked, MEMORY_ADVICE, Outcome, Pending, json, resolved, sarif_log, text, verdict_of,
};
use crate::{
    answer::{Answer, Problem, note, print, tell},
    args::{check::Checker, saga as args},
    base_url::BaseUrl,
    progress,
    saga::{
        files::Found,
        problem,
        source::{Failure, SLICE, Source},
        text::{plain, summary},
    },
    several::{Entry, SkippedFiles},
    verdict::{self, CheckVerdict},
};

/// The number of states beyond which a file is checked after the others. A time would make the
/// output vary.
const QUICK_STATES: u32 = 50_000;
const NOTHING_CHECKED: &str = "no saga was checked, because --only-sagas has skipped every workflow: \
    name a file, or remove that flag";
const ONLY_TEMPLATES: &str = "found only templates that refer to each other, and no definition";

/// A state machine that `--only-sagas` leaves out.
#[derive(Serialize)]
pub(in crate::saga) struct Skipped<'a> {
    pub(in crate::saga) file: &'a str,
    pub(in crate::saga) name: String,
    pub(in crate::saga) line: u32,
}

/// Checks every definition, even if some are invalid.
pub(crate) fn check(
    found: &[Found],
    skipped_files: &SkippedFiles,
    args: &args::CheckFlags,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    reject_flags_for_one_file(args)?;
    if found.iter().all(|file| file.problem.is_some()) {
        let problems = found.iter().filter_map(|file| file.problem.clone());
        let messages = problems.chain(skipped_files.messages());
        return Err(Problem::several(messages.map(|message| plain(&message))));
    }

    let mut outcomes = Vec::new();
    let mut skipped = Vec::new();
    let mut slow = Vec::new();
    for file in progress::counting(found) {
        match open(file, args, &mut skipped) {
            Ok(pending) if pending.is_empty() => {}
            Ok(mut pending) => {
                if ends_quickly(&mut pending) {
                    outcomes.push((&*file.path, Ok(pending.finish(args, base))));
                } else {
                    // The search is dropped, so that only one takes memory at a time.
                    slow.push((pending.source, pending.omitted));
                }
            }
            Err(failure) => {
                tell(&failure.problem().to_string());
                outcomes.push((&*file.path, Err(failure)));
            }
        }
    }

    let mut printed = 0;
    for (source, omitted) in slow {
        if !args.json && !args.sarif {
            reports(&outcomes[printed..], args)
                .try_for_each(|it| print(&base.present(&(it + "\n"))))?;
            printed = outcomes.len();
        }

        let file = source.file;
        note(format_args!(
            "{} Now checking `{}`, which takes longer",
            summary::totals(&outcomes),
            plain(file)
        ));
        outcomes.push((file, Pending::new(source, omitted, args).map(|it| it.finish(args, base))));
    }

    if outcomes.is_empty() && skipped.is_empty() {
        return Err(Problem::new(ONLY_TEMPLATES));
    }

    let unprinted = reports(&outcomes[printed..], args).collect();
    outcomes.sort_by_cached_key(|(path, _)| found.iter().position(|it| it.path == *path));
    Ok(answer(&outcomes, unprinted, &skipped, skipped_files, args))
}

/// Checks the definitions among inputs of other kinds, to which none of the flags for sagas
/// applies.
pub(crate) fn entries(
    found: &[Found],
    args: &args::CheckFlags,
    base: &BaseUrl,
) -> Result<Vec<Entry>, Problem> {
    let mut entries = Vec::new();
    for file in progress::counting(found) {
        match open(file, args, &mut Vec::new()) {
            Ok(pending) if pending.is_empty() => {}
            Ok(pending) => {
                let checked = pending.finish(args, base);
                entries.push(Entry::new(&file.path, Checker::Saga, Ok(outcome(&checked, args))));
            }
            Err(failure) => {
                entries.push(Entry::refused(&file.path, Some(Checker::Saga), &failure.problem()));
            }
        }
    }

    if entries.is_empty() { Err(Problem::new(ONLY_TEMPLATES)) } else { Ok(entries) }
}

fn outcome<'a>(
    checked: &'a Checked<'_>,
    args: &args::CheckFlags,
) -> verdict::Outcome<json::Report<'a>> {
    let answer = Answer {
        text: text(checked, args).with_verdict(&checked.review, checked.verdict),
        note: checked.reached_memory_limit.then(|| MEMORY_ADVICE.into()),
        status: checked.verdict.status(),
    };
    verdict::Outcome {
        verdict: Some(checked.verdict),
        report: json::report(&checked.review),
        answer,
    }
}

fn reject_flags_for_one_file(args: &args::CheckFlags) -> Result<(), Problem> {
    let flags = [
        (args.selection.machine.is_some(), "--machine"),
        (args.selection.assumptions.is_some(), "--assumptions"),
        (args.save_assumptions, "--save-assumptions"),
    ];
    match flags.into_iter().find(|it| it.0) {
        Some((_, flag)) => {
            Err(Problem::new(format_args!("{flag} needs one file, not several or a folder")))
        }
        None => Ok(()),
    }
}

/// Reads a file, and adds the state machines that `--only-sagas` leaves out to `skipped`.
fn open<'a>(
    file: &'a Found,
    args: &'a args::CheckFlags,
    skipped: &mut Vec<Skipped<'a>>,
) -> Result<Pending<'a>, Failure> {
    if let Some(reason) = &file.problem {
        return Err(problem(reason).into());
    }

    let mut source = Source::new(&file.path, &args.selection)?;
    source.deploy(&file.express_in)?;
    let mut pending = Pending::new(source, file.elsewhere.clone(), args)?;
    let document = pending.checker.document();
    if !args.only_sagas || file.is_named || document.format != Format::StepFunctions {
        return Ok(pending);
    }

    let is_declared = has_assumptions(&pending.source, &document.machines);
    let ordinary = without_rollback(&pending.source.text);
    for machine @ Machine { name, line, .. } in &document.machines {
        let answer = pending.source.saved.answer(name, Question::IS_SAGA);
        let is_kept = match answer {
            Some(is_saga) => is_saga || matches!(machine.model, Model::Invalid(_)),
            None => is_declared || !ordinary.contains(name) || may_have_defects(machine),
        };

        if !is_kept {
            pending.omitted.push(name.clone());
            skipped.push(Skipped { file: &file.path, name: name.clone(), line: *line });
        }
    }
    Ok(pending)
}

/// Returns whether a file has assumptions. Saying only which of its workflows are sagas does not
/// declare the others.
fn has_assumptions(source: &Source<'_>, machines: &[Machine]) -> bool {
    let mut rest = source.saved.clone();
    for machine in machines {
        rest.set_answer(&machine.name, Question::IS_SAGA, None);
    }
    source.saved_in.is_some() && (rest == source.saved || !rest.is_empty())
}

/// Returns whether a workflow is checked, or has a compensation although it is not.
fn may_have_defects(machine: &Machine) -> bool {
    !matches!(machine.model, Model::NotASaga(_))
        || machine.assumptions.iter().any(|it| it.assumption.role == TaskRole::Compensation)
}

fn ends_quickly(Pending { checker, .. }: &mut Pending<'_>) -> bool {
    while checker.states() <= QUICK_STATES {
        if checker.advance(SLICE) {
            return true;
        }
    }
    false
}

/// Returns the text of each file, starting with those that have defects.
fn reports(outcomes: &[Outcome<'_>], args: &args::CheckFlags) -> impl Iterator<Item = String> {
    let mut checked: Vec<_> = outcomes.iter().filter_map(|it| it.1.as_ref().ok()).collect();
    checked.sort_by_key(|file| {
        let machines = || file.review.machines.iter();
        (machines().all(|it| it.defects.is_empty()), machines().all(|it| it.questions.is_empty()))
    });
    checked
        .into_iter()
        .map(|file| text(file, args).review(&file.review))
        .filter(|it| !it.is_empty())
}

fn answer(
    outcomes: &[Outcome<'_>],
    reports: Vec<String>,
    skipped: &[Skipped<'_>],
    skipped_files: &SkippedFiles,
    args: &args::CheckFlags,
) -> Answer {
    let worst = outcomes.iter().map(verdict_of).max();
    let verdict = worst.map_or(CheckVerdict::Inconclusive, |it| it.max(skipped_files.verdict()));

    let text = if args.json {
        json::several(outcomes, verdict, args.only_sagas.then_some(skipped), skipped_files)
    } else if args.sarif {
        // A result for each of these workflows would become an alert.
        tell(&summary::skipped(skipped));
        tell(&skipped_files.text());

        let mut log = sarif_log(outcomes);
        for (path, sentence) in skipped_files.sentences() {
            log.add_skipped_file(&resolved(path), &sentence);
        }
        log.finish()
    } else {
        let reports = [skipped_files.text()].into_iter().chain(reports);
        summary::around(outcomes, verdict, reports.chain([summary::skipped(skipped)]))
    };

    if outcomes.is_empty() {
        return Answer { text, ..Answer::inconclusive(NOTHING_CHECKED) };
    }
    let is_limited = outcomes
        .iter()
        .any(|(_, outcome)| outcome.as_ref().is_ok_and(|checked| checked.reached_memory_limit));
    Answer { text, note: is_limited.then(|| MEMORY_ADVICE.into()), status: verdict.status() }
}
