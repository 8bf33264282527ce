//! `coordinator design`: commands for service designs.

use std::{fmt::Display, iter};

use coordinator_core::{
    design::{self, DesignLink, DesignReport, DesignResult},
    lab::nearest,
    report::grouped,
};
use coordinator_design::{PATTERNS, pattern_source};

use crate::{
    answer::{Answer, Problem, Status, json, printable},
    args::design as args,
    base_url::BaseUrl,
    input, lab, output,
};

/// Runs a `design` subcommand.
pub(crate) fn design(command: &args::Design, base: &BaseUrl) -> Result<Answer, Problem> {
    match command {
        args::Design::Check(args) => check(args, base),
        args::Design::New(args) => new(args),
    }
}

/// Fails if a file that was given to another command is a design.
pub(crate) fn refuse_source(name: impl Display, text: &str) -> Result<(), Problem> {
    let mut words = input::header(text);
    if words.next() == Some("design")
        && words.next().is_some_and(|it| it.starts_with(char::is_numeric))
    {
        return Err(Problem::new(format_args!(
            "{name} is a service design: use `coordinator design check`, which also prints a link to a run"
        )));
    }
    Ok(())
}

fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let (name, source) = if args.file.contains(input::ROUTE) {
        let source = input::read(&args.file)?.scenario.design().map(|it| it.source().to_owned());
        let other = || Problem::new("this link has no service design: use `coordinator check`");
        ("link", source.ok_or_else(other)?)
    } else {
        (&*args.file, input::text(&args.file)?)
    };
    let mut report = design::check(&source).map_err(|errors| lab::mistakes(name, &errors))?;
    let found = report.rules.iter_mut().flat_map(|rule| &mut rule.counterexample);
    base.apply(found.flat_map(|it| &mut it.run.link).chain(&mut report.run.link));
    let (verdict, status) = match report.result {
        DesignResult::Holds => ("Pass", Status::Fine),
        DesignResult::Broken => ("Fail", Status::Failed),
        _ => ("Inconclusive", Status::Inconclusive),
    };
    let text = if args.json { json(&report) } else { text(verdict, &report) };
    Ok(Answer { text: printable(&text), note: None, status })
}

fn text(verdict: &str, report: &DesignReport) -> String {
    let mut lines = vec![format!("{verdict}. {}", report.sentence)];
    for rule in &report.rules {
        let result = match rule.result {
            DesignResult::Holds => "holds",
            DesignResult::Broken => "BROKEN",
            _ => "undecided",
        };
        lines.push(format!("  {result:9}  {} (line {})", rule.name, rule.line));
    }
    let found =
        || report.rules.iter().filter_map(|it| Some((&it.name, it.counterexample.as_ref()?)));
    for (_, counterexample) in found() {
        lines.push(format!("\n{}", counterexample.why));
        for (number, step) in (1..).zip(&counterexample.story) {
            let fault = if step.fault { "Fault: " } else { "" };
            let line = step.line.map(|line| format!(" (line {line})")).unwrap_or_default();
            lines.push(format!("{number:3}. {fault}{}{line}", step.sentence));
        }
    }
    lines.extend(report.doubts.iter().map(|it| format!("\n{}", it.sentence)));
    if report.rules.iter().any(|it| it.result == DesignResult::Holds) {
        lines.push(format!(
            "\n{} States searched: {}.",
            report.scope,
            grouped(report.states as u64)
        ));
    }
    for (heading, remarks) in
        [("Notes", &report.notes), ("Compare with your system", &report.reminders)]
    {
        lines.extend((!remarks.is_empty()).then(|| format!("\n{heading}:")));
        lines.extend(remarks.iter().map(|it| format!("  - {}", it.sentence)));
    }
    lines.extend(found().map(|(name, it)| link(&format!("the run that breaks “{name}”"), &it.run)));
    if report.result != DesignResult::Broken {
        lines.push(link("a run without faults", &report.run));
    }
    lines.join("\n") + "\n"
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
        let near = near.map(|it| format!("the nearest name is `{it}`, and ")).unwrap_or_default();
        Problem::new(format_args!(
            "unknown pattern `{given}`; {near}`coordinator design new` lists them all"
        ))
    })?;
    output::create_or_print(args.output.as_deref(), source)
}
