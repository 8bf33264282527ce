//! `coordinator design`: commands for service designs.

use std::{iter, path::Path};

use coordinator_design::{PATTERNS, pattern_source};
use coordinator_engine::{analysis::verdict::Ruling, program::SetupExt, trace::RuleStatus};
use coordinator_explain::{
    design::{
        self, Caveat, Counterexample, DesignLimit, DesignLink, DesignProgress, DesignReport,
        DesignResult, SearchLimits,
    },
    report::{Played, grouped},
};
use coordinator_lab::{Diagnostic, nearest};

use crate::{
    answer::{Answer, Problem},
    args::{check::Checker, design as args},
    base_url::BaseUrl,
    input, lab, output, progress,
    several::{self, Entry, SkippedFiles},
    verdict::{CheckVerdict, Outcome},
};

/// Runs a `design` subcommand.
pub(crate) fn design(command: &args::Design, base: &BaseUrl) -> Result<Answer, Problem> {
    match command {
        args::Design::Check(args) => check_all(args, base),
        args::Design::New(args) => new(args),
    }
}

/// Returns the values and the status of each rule at the cursor, if the run is of a design.
pub(crate) fn verdict(played: &Played) -> Option<Vec<String>> {
    let (design, run) = (played.trace.setup.design()?, played.trace.design_run()?);

    let mut lines = vec!["Values:".into()];
    for (role, values) in design.roles().iter().zip(run.values(played.cursor)) {
        let values = role.variables.iter().zip(values);
        lines.extend(values.map(|(it, value)| format!("  {}.{} = {value:#}", role.name, it.name)));
    }

    lines.push("Rules in this run:".into());
    for (index, rule) in design.rules().iter().enumerate() {
        let status = match run.status(index, played.cursor) {
            RuleStatus::Holds => "holds",
            RuleStatus::Broken => "BROKEN",
            RuleStatus::Pending => "pending",
        };
        lines.push(format!("  {status:7}  {} (line {})", rule.name, rule.lines.0));
    }

    let open = played.verdict.properties.iter().filter(|it| it.ruling != Ruling::Holds);
    lines.extend(open.map(|it| it.why.clone()));
    Some(lines)
}

/// Reads a design's source from a file of its own, a scenario file or a link. Also returns its name
/// for errors.
fn read(file: &str) -> Result<(&str, String), Problem> {
    if !Path::new(file).exists() && pattern_source(file).is_some() {
        return Err(Problem::new(format_args!(
            "`{file}` is a pattern, not a file: save it with `coordinator design new {file} --output mine.design`"
        )));
    }
    input::design(file)
}

fn check_all(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let args::Check { files, flags } = args;
    if let [file] = &files[..] {
        return Ok(check(file, flags, base)?.into_answer(flags.json));
    }

    // An invalid flag is reported once, not for each file.
    flags.limits()?;
    let entry = |file: &String| Entry::new(file, Checker::Design, check(file, flags, base));
    let entries: Vec<_> = files.iter().map(entry).collect();
    Ok(several::answer(&entries, &SkippedFiles::default(), flags.json))
}

/// Checks the design in a file or a link.
pub(crate) fn check(
    file: &str,
    args: &args::CheckFlags,
    base: &BaseUrl,
) -> Result<Outcome<DesignReport>, Problem> {
    let limits = args.limits()?;
    let (name, source) = read(file)?;
    let mut report = search(&source, limits).map_err(|errors| lab::mistakes(name, &errors))?;

    let of_rules = report.rules.iter_mut().flat_map(|rule| &mut rule.counterexample);
    let of_caveats = report.caveats.iter_mut().flat_map(|caveat| &mut caveat.counterexample);
    let runs = of_rules.chain(of_caveats).map(|counterexample| &mut counterexample.run);
    base.apply(runs.chain([&mut report.run]).flat_map(|run| &mut run.link));

    let verdict = report.verdict(args.strict);
    let text = text(&report, verdict);
    let answer = Answer { text, note: None, status: verdict.status() };
    Ok(Outcome { verdict: Some(verdict), report, answer })
}

/// Checks a design, and shows the progress.
fn search(source: &str, limits: SearchLimits) -> Result<DesignReport, Vec<Diagnostic>> {
    let mut line = progress::Stage::default();
    let mut label = "Searching";
    design::check_with(source, limits, &mut |progress| match progress {
        DesignProgress::Search(size) => {
            line.show(label, (size.states as u64, size.bytes as u64), Vec::new);
        }
        DesignProgress::PassesAsWritten(_) => label = "Searching weakened designs",
    })
}

fn text(report: &DesignReport, verdict: CheckVerdict) -> String {
    let mut lines = vec![verdict.headline(&report.sentence)];
    lines.extend((!report.caveats.is_empty()).then(|| "As written:".into()));
    for rule in &report.rules {
        let result = match rule.result {
            DesignResult::Holds => "holds",
            DesignResult::Broken => "BROKEN",
            DesignResult::Undecided => "undecided",
        };
        lines.push(format!("  {result:9}  {} (line {})", rule.name, rule.line));
    }

    let found =
        || report.rules.iter().filter_map(|it| Some((&it.name, it.counterexample.as_ref()?)));
    for (_, counterexample) in found() {
        lines.push(format!("\n{}", counterexample.why));
        lines.extend(story(counterexample));
        lines.extend(counterexample.diagnosis.clone());
    }

    lines.extend(report.doubts.iter().map(|it| format!("\n{}", it.sentence)));
    lines.extend(report.limit.map(raise));
    lines.extend((1..).zip(&report.caveats).flat_map(|(number, found)| caveat(number, found)));
    if report.rules.iter().any(|it| it.result == DesignResult::Holds) {
        lines.push(format!(
            "\n{} For ways to pass by mistake, see docs/designs.md#passing-by-mistake. \
             States searched: {}.",
            report.scope,
            grouped(report.states as u64)
        ));
    }

    let notes: Vec<_> = report.notes.iter().filter(|note| !note.repeats_caveat).collect();
    let reminders = report.reminders.iter().collect();
    for (heading, remarks) in [("Notes", notes), ("Compare with your system", reminders)] {
        lines.extend((!remarks.is_empty()).then(|| format!("\n{heading}:")));
        lines.extend(remarks.iter().map(|it| format!("  - {}", it.sentence)));
    }

    lines.extend(found().map(|(name, it)| link(&format!("the run that breaks “{name}”"), &it.run)));
    for (number, caveat) in (1..).zip(&report.caveats) {
        let name = format!("the run of problem {number}");
        lines.extend(caveat.counterexample.iter().map(|found| link(&name, &found.run)));
    }
    if report.result != DesignResult::Broken {
        lines.push(link("a run without faults", &report.run));
    }

    lines.join("\n") + "\n"
}

fn story(counterexample: &Counterexample) -> impl Iterator<Item = String> {
    (1..).zip(&counterexample.story).map(|(number, step)| {
        let fault = if step.fault { "Fault: " } else { "" };
        let line = step.line.map_or_default(|line| format!(" (line {line})"));
        format!("{number:3}. {fault}{}{line}", step.sentence)
    })
}

/// Returns the lines that state a caveat, its reason and its remedy.
fn caveat(number: usize, caveat: &Caveat) -> Vec<String> {
    let status = if caveat.undecided { ", undecided" } else { "" };
    let mut heading = vec![format!("\nProblem {number} (line {}{status}):", caveat.line)];
    // The verdict has stated the first caveat, and the sentence of one without a run contains its
    // explanation.
    if number > 1 {
        heading.push(caveat.sentence.clone());
    }
    if caveat.counterexample.is_some() {
        heading.extend(caveat.explanation.clone());
    }

    let mut lines = vec![heading.join(" ")];
    if let Some(counterexample) = &caveat.counterexample {
        lines.extend(story(counterexample));
        lines.push(counterexample.why.clone());
    }
    lines.push(caveat.advice.clone());
    lines.extend(caveat.limit.map(raise));
    lines
}

fn raise(limit: DesignLimit) -> String {
    let flag = if limit == DesignLimit::Memory { "--memory" } else { "--states" };
    format!("To search further, raise {flag}.")
}

fn link(name: &str, run: &DesignLink) -> String {
    match &run.link {
        Some(link) => format!("\nLink to {name}: {link}"),
        None => format!("\nA link to {name} would be too long. --json has it as a scenario file."),
    }
}

/// Returns the id and description of each pattern, followed by those of its bugs.
fn patterns() -> impl Iterator<Item = (&'static str, String)> {
    PATTERNS.iter().flat_map(|pattern| {
        let bugs = pattern.bugs.iter().map(|bug| (bug.id, format!("  Bug: {}", bug.symptom)));
        iter::once((pattern.id, pattern.name.into())).chain(bugs)
    })
}

fn new(args: &args::New) -> Result<Answer, Problem> {
    let ids = || patterns().map(|(id, _)| id);
    let Some(given) = &args.pattern else {
        let width = ids().map(str::len).max().unwrap_or(0);
        let line = |(id, about)| format!("{id:width$}  {about}\n");
        return Ok(Answer::fine(patterns().map(line).collect()));
    };

    let id = given.to_ascii_lowercase();
    let source = pattern_source(&id).ok_or_else(|| {
        let near = ids().find(|it| it.contains(&id)).or_else(|| nearest(&id, ids()));
        let near = near.map_or_default(|it| format!("the nearest name is `{it}`, and "));
        Problem::new(format_args!(
            "unknown pattern `{given}`; {near}`coordinator design new` lists them all"
        ))
    })?;

    output::create_or_print(args.output.as_deref(), source)
}
