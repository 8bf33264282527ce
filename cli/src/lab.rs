//! `coordinator lab`: commands for programs written in the Lab's language.

pub(crate) mod story;

use std::fmt::{Display, Write};

use coordinator_engine::{
    explore::{
        Budget, Method,
        writes::{Need, Unjudged, WriteSearch},
    },
    program::Program,
    scenario::{Draft, Link, Scenario},
};
use coordinator_explain::{
    job::Lint,
    report::{SearchResult, WriteReport, WritesReport},
};
use coordinator_input::Kind;
use coordinator_lab::{Diagnostic, Span, TEMPLATES, Template, format};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json, warn},
    args::lab as args,
    base_url::BaseUrl,
    input::{self, Decoded, Origin, Pasted},
    output,
    progress::{SLICE, Stage},
    run,
    search::{self, Details},
    verdict::Outcome,
};
use story::Story;

/// Runs a `lab` subcommand.
pub(crate) fn lab(command: &args::Lab, base: &BaseUrl) -> Result<Answer, Problem> {
    match command {
        args::Lab::Check(args) => {
            Ok(check(&args.file, &args.flags, base)?.into_answer(args.flags.json))
        }
        args::Lab::Writes(args) => writes(args, base),
        args::Lab::Run(args) => play(args, base),
        args::Lab::Fmt(args) => fmt(args),
        args::Lab::New(args) => new(args),
    }
}

fn source(file: &str) -> Result<(Decoded, Pasted), Problem> {
    input::source(file, Kind::Lab, |text| Program::parse(text).is_ok())
}

/// Reads a program, reporting each error with its location.
fn read(file: &str, properties: &args::Properties) -> Result<Program, Problem> {
    let (_, source) = source(file)?;
    let program = program(file, source.cleaned())?;
    match properties.judge {
        Some(judge) => program.judged_as(judge.into()).map_err(|errors| mistakes(file, &errors)),
        None => Ok(program),
    }
}

/// Parses a program from its source.
fn program(file: impl Display, text: &str) -> Result<Program, Problem> {
    Program::parse(text).map_err(|errors| mistakes(file, &errors))
}

/// Warns of the settings that a source gives twice. `lab check` lists them with its other warnings
/// instead.
pub(crate) fn warn_of_overrides(file: impl Display, program: &Program) {
    program
        .lab()
        .into_iter()
        .flat_map(coordinator_lab::Program::overridden_settings)
        .for_each(|it| warn(format_args!("{file}:{it}")));
}

/// Reports each error with its file, line and column.
pub(crate) fn mistakes(file: impl Display, errors: &[Diagnostic]) -> Problem {
    Problem::several(errors.iter().map(|error| format!("{file}:{error}")))
}

/// Returns the failure-free run of a protocol at the default size.
fn scenario(program: &Program) -> Result<Scenario, Problem> {
    Draft::of_program(program, input::PARTICIPANTS).build().map_err(Problem::new)
}

/// The report of `lab check`.
#[derive(Serialize)]
pub(crate) struct Checked {
    warnings: Vec<Lint>,
    #[serde(flatten)]
    search: search::Report,
    #[serde(flatten)]
    story: Story,
    /// The unreachable code, if it was requested and the search was exhaustive.
    unreached: Option<Vec<Unreached>>,
    #[serde(skip)]
    coverage: bool,
    /// The steps of the run with an early timeout, if a note has one.
    #[serde(skip)]
    early_timeout: String,
}

/// A part of a protocol that never runs.
#[derive(Serialize)]
struct Unreached {
    line: u32,
    column: u32,
    text: String,
}

/// Checks the Lab program in a file.
pub(crate) fn check(
    file: &str,
    args: &args::CheckFlags,
    base: &BaseUrl,
) -> Result<Outcome<Checked>, Problem> {
    let program = read(file, &args.properties)?;
    let query = args.settings.query(&scenario(&program)?, Origin::Lab)?;
    if args.coverage && query.budget.unbounded {
        return Err(Problem::new(
            "--unbounded cannot tell which statements run: remove --coverage, or use a fault budget",
        ));
    }

    // A reduced search may skip a handler that has no effect, and a proof may count one that no run
    // reaches.
    let method = if args.coverage { Method::Exact } else { args.settings.method() };
    let job = args.settings.job(&query).method(method);
    let (mut search, job) = search::Report::of(&job, search::threads::available(), base)?;
    search.file = Some(file.into());
    let is_whole = search.job.check.search.result == SearchResult::None;

    let unreached = |it: &Span| Unreached {
        line: it.at.line,
        column: it.at.column,
        text: program.text()[it.start as usize..it.end as usize].into(),
    };

    let warnings = search.job.lints.clone();
    let story = job.witness().map_or_default(Story::of);
    let unreached = program
        .lab()
        .filter(|_| args.coverage && is_whole)
        .map(|source| source.unreached(job.reached()).iter().map(unreached).collect());
    let (coverage, early_timeout) = (args.coverage, Story::of_early_timeout(&job));
    let checked = Checked { warnings, search, story, unreached, coverage, early_timeout };

    let verdict = checked.search.verdict(args.settings.strict);
    let text = checked.search.text_with(verdict, checked.details(file));
    let answer = checked.search.answer(text, &args.settings);
    Ok(Outcome { verdict, report: checked, answer })
}

fn writes(args: &args::Writes, base: &BaseUrl) -> Result<Answer, Problem> {
    let program = read(&args.program.file, &args.program.properties)?;
    warn_of_overrides(&args.program.file, &program);
    let mut query = args.schedules.query(&scenario(&program)?, Origin::Lab)?;

    // Work failures alone never make a process read its log, so add a crash and a recovery.
    let other_faults = Budget { work_failures: 0, ..query.budget };
    if !other_faults.can_fail() {
        query.settings.budget = Budget { crashes: 1, recoveries: 1, ..query.budget };
    }

    let mut search = WriteSearch::new(std::slice::from_ref(&query)).map_err(Problem::new)?;
    let stage = Stage::default();
    loop {
        match search.advance(SLICE) {
            Ok(true) => break,
            Ok(false) => {
                let (done, total) = (search.judged(), search.writes().len());
                stage.count("Writes judged", done as u64, total as u64);
            }
            Err(why @ Unjudged::Limit) => return Ok(Answer::inconclusive(why)),
            Err(why) => return Err(Problem::new(why)),
        }
    }

    let mut report = WritesReport::new(&query, &search);
    base.apply(report.writes.iter_mut().flat_map(|write| &mut write.link));
    let text = if args.json { json(&report) } else { told(&report) };
    let is_open = search.writes().iter().any(|(_, need)| *need == Need::Unknown);
    Ok(Answer { text, note: None, status: Status::inconclusive_if(is_open) })
}

/// Formats one line per log write.
fn told(report: &WritesReport) -> String {
    let width = report.writes.iter().map(|it| it.write.chars().count()).max().unwrap_or(0);
    let mut text = String::from("  line\n");
    for WriteReport { line, write, sentence, .. } in &report.writes {
        let _ = writeln!(text, "{line:6}  {write:width$}  {sentence}");
    }
    text + "\n" + &report.covered + "\n"
}

impl Checked {
    fn details(&self, file: &str) -> Details {
        // Each link is as long as the program, so only the JSON has all of them.
        let link = self.search.main_link().map(|link| format!("Run: {link}"));
        Details {
            steps: self.story.text(),
            remarks: vec![self.early_timeout.clone(), self.coverage(file)],
            links: link.unwrap_or_default(),
        }
    }

    fn coverage(&self, file: &str) -> String {
        let mut text = String::new();
        match &self.unreached {
            None if self.coverage => {
                text.push_str(
                    "\nCoverage is available only when every schedule has been searched.\n",
                );
            }
            None => {}
            Some(unreached) if unreached.is_empty() => {
                text.push_str("\nEvery statement runs in some schedule.\n");
            }
            Some(unreached) => {
                text.push_str("\nNever executed in any schedule:\n");
                for Unreached { line, column, text: what } in unreached {
                    let _ = writeln!(text, "{file}:{line}:{column}: {what}");
                }
            }
        }
        text
    }
}

fn play(args: &args::Run, base: &BaseUrl) -> Result<Answer, Problem> {
    let program = read(&args.program.file, &args.program.properties)?;
    warn_of_overrides(&args.program.file, &program);
    let scenario = args.participants.for_run(&scenario(&program)?)?;
    run::judge(Link::new(input::faults::apply(&scenario, &args.faults.with)?), &args.judging, base)
}

fn fmt(args: &args::Fmt) -> Result<Answer, Problem> {
    let (file, source) = source(&args.file)?;
    let formatted = format(source.cleaned()).map_err(|errors| mistakes(&args.file, &errors))?;
    let formatted = source.in_fence(&formatted);
    let differs = formatted != source.original();

    if args.check {
        let note = differs.then(|| format!("`{}` is not formatted", args.file));
        return Ok(Answer { text: String::new(), note, status: Status::failed_if(differs) });
    }

    let formatted = file.with_line_ends(&formatted);
    if args.file == "-" {
        return Ok(Answer::fine(file.with_mark(&formatted)));
    }

    if differs {
        output::edit(&args.file, &file, &formatted)?;
    }
    Ok(Answer::fine(String::new()))
}

fn new(args: &args::New) -> Result<Answer, Problem> {
    let Some(id) = &args.template else {
        let line = |it: &Template| format!("{:20}  {}\n", it.id, it.name);
        return Ok(Answer::fine(TEMPLATES.iter().map(line).collect()));
    };

    let template = TEMPLATES.iter().find(|it| it.id.eq_ignore_ascii_case(id)).ok_or_else(|| {
        let known: Vec<&str> = TEMPLATES.iter().map(|template| template.id).collect();
        Problem::new(format_args!("unknown template `{id}`; expected one of {}", known.join(", ")))
    })?;
    output::create_or_print(args.output.as_deref(), template.source)
}
