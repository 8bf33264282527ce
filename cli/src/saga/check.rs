//! `coordinator saga check`: searches the failures of each saga in a file.

use std::path::Path;

use coordinator_core::{
    simulate::workflow_scenario,
    workflow::{Bounds, Search},
};
use coordinator_saga::{
    Assumptions, Document, Machine, MachineReport, Model, Report, Verdict, sarif,
};

use super::{
    link, problem,
    source::{Source, located},
    text::Text,
};
use crate::{
    answer::{Answer, Problem, Status, json, tell},
    args::saga as args,
    base_url::BaseUrl,
    output::create,
    progress,
};

/// The number of moves that a search follows between updates of the progress line.
const SLICE: u32 = 10_000;

/// Like [`coordinator_saga::check`], but shows the progress on a terminal.
fn search(document: &Document, bounds: Bounds) -> Report {
    let mut line = progress::on_terminal();
    let report = |machine: &Machine| {
        let result = machine.workflow().map(|workflow| {
            let mut search = Search::new(workflow.clone(), bounds);
            while !search.advance(SLICE) {
                line.show("Searching", (search.states().into(), search.bytes()), Vec::new);
            }
            search.result()
        });
        MachineReport::new(document.format, machine, bounds, result.as_ref())
    };
    Report { format: document.format, machines: document.machines.iter().map(report).collect() }
}

pub(super) fn check(args: &args::Check, base: &BaseUrl) -> Result<Answer, Problem> {
    let file = args.source.file.as_str();
    let source = if args.save_assumptions {
        Source::without_assumptions(&args.source)?
    } else {
        Source::new(&args.source)?
    };
    let whole = match source.parse() {
        Ok(document) => document,
        Err(error) if args.sarif => {
            tell(&located(file, &error).to_string());
            let text = sarif(&[(file, Err(&error))]);
            return Ok(Answer { text, note: None, status: Status::BadInput });
        }
        Err(error) => return Err(located(file, &error)),
    };
    let document = source.select(whole.clone())?;
    let saved =
        args.save_assumptions.then(|| save_assumptions(&source, &whole, file)).transpose()?;
    let mut report = search(&document, (&args.bounds).into());
    add_links(&mut report, &document, base);
    for machine in &document.machines {
        if let Model::Invalid(error) = &machine.model {
            tell(&located(file, error).to_string());
        }
    }
    let text = if args.json {
        json(&report)
    } else if args.sarif {
        sarif(&[(file, Ok(&report))])
    } else {
        let assumptions = saved.as_deref().or(source.saved_in.as_deref());
        Text { file, assumptions }.report(&report)
    };
    let is_cut_off = report.machines.iter().any(|it| it.verdict == Verdict::Inconclusive);
    let advice = "a search reached its memory limit: raise --memory, or allow fewer failures";
    let note = saved.map(|path| format!("saved the assumptions in `{path}`"));
    let note = note.or_else(|| is_cut_off.then(|| advice.into()));
    Ok(Answer { text, note, status: status(&report) })
}

/// Writes the assumptions about every state machine to a new file, and returns its path.
fn save_assumptions(
    source: &Source<'_>,
    document: &Document,
    file: &str,
) -> Result<String, Problem> {
    let assumptions = Assumptions::of(document);
    if assumptions.is_empty() {
        let error = document.machines.iter().find_map(|machine| match &machine.model {
            Model::Invalid(error) => Some(located(file, error)),
            Model::Saga(_) | Model::NotASaga(_) => None,
        });
        return Err(error.unwrap_or_else(|| {
            problem(format_args!("`{file}` needs no assumptions: remove --save-assumptions"))
        }));
    }
    let path = source.assumptions_path().filter(|path| path != "-");
    let path = path.ok_or_else(|| Problem::new("use --assumptions to name the file to write"))?;
    if Path::new(&path).exists() {
        return Err(problem(format_args!(
            "`{path}` already exists: edit it and remove --save-assumptions, or delete it to start again"
        )));
    }
    create(Path::new(&path), &assumptions.to_yaml())?;
    Ok(path)
}

fn add_links(report: &mut Report, document: &Document, base: &BaseUrl) {
    for (report, machine) in report.machines.iter_mut().zip(&document.machines) {
        let Some(workflow) = machine.workflow() else { continue };
        for finding in report.defects.iter_mut().chain(&mut report.requirements) {
            let scenario = workflow_scenario(workflow, &finding.run).ok();
            finding.link = scenario.and_then(|scenario| link(scenario, base));
        }
    }
}

/// Returns the most serious status of any state machine. A file passes only if all of them do.
fn status(report: &Report) -> Status {
    let any = |verdict| report.machines.iter().any(|it| it.verdict == verdict);
    if any(Verdict::Invalid) {
        Status::BadInput
    } else if any(Verdict::Defects) {
        Status::Failed
    } else {
        Status::inconclusive_if(report.machines.iter().any(|it| it.verdict != Verdict::Passed))
    }
}
