//! `coordinator saga run`: plays one run of a saga.

use std::fmt::Write;

use coordinator_engine::simulate::workflow_scenario;
use coordinator_saga::Review;
use coordinator_workflow::{Ending, Event, Run, TaskSet, Workflow};
use serde::Serialize;

use super::{
    link, problem, script,
    source::{Source, only_workflow, search},
    text::plain,
};
use crate::{
    answer::{Answer, Problem, Status, json},
    args::saga as args,
    base_url::BaseUrl,
    lab::story::Story,
    output::create,
};

#[derive(Serialize)]
struct Report<'a> {
    machine: &'a str,
    failures: Vec<String>,
    visited: Vec<&'a str>,
    ending: &'static str,
    half_done: bool,
    handed_over: bool,
    applied: Vec<&'a str>,
    missing: Vec<&'a str>,
    repeated: Vec<&'a str>,
    notes: &'a [String],
    #[serde(flatten)]
    story: Story,
    link: Option<String>,
}

pub(super) fn run(args: &args::Run, base: &BaseUrl) -> Result<Answer, Problem> {
    let file = &args.source.file;
    let mut checker = Source::with_templates(&args.source)?.checker((&args.bounds).into())?;
    let document = checker.document().clone();
    let mut workflow = only_workflow(file, &document)?;

    let run = match args.finding {
        Some(number) => finding(number, search(&mut checker))?,
        None => script::run(args, document.format, &mut workflow)?,
    };

    let mut report = Report::new(&workflow, &run, &document.machines[0].notes);
    let mut note = None;
    match (workflow_scenario(&workflow, &run), &args.output) {
        (Ok(scenario), output) => {
            if let Some(path) = output {
                create(path, &scenario.to_json())?;
            }
            report.story = Story::until(&scenario, None, None);
            report.link = link(scenario, base);
        }
        (Err(why), Some(_)) => return Err(problem(format_args!("cannot save the run: {why}"))),
        (Err(why), None) => note = Some(format!("cannot show the steps of the run: {why}")),
    }

    let text = if args.json { json(&report) } else { report.text() };
    let has_ended = matches!(report.ending, "succeeded" | "failed");
    let is_wrong = report.half_done || !report.repeated.is_empty() || !has_ended;
    Ok(Answer { text, note, status: Status::failed_if(is_wrong) })
}

/// Returns the run of a finding. Findings are numbered from 1, as `saga check` prints them.
fn finding(number: u32, review: Review) -> Result<Run, Problem> {
    let machines = review.machines.into_iter();
    let findings: Vec<_> =
        machines.flat_map(|it| it.defects.into_iter().chain(it.requirements)).collect();
    let count = findings.len();
    let finding = (1..).zip(findings).find(|it| it.0 == number);
    finding.map(|it| it.1.run).ok_or_else(|| {
        problem(match count {
            0 => format!("--finding is {number}, but the check has no findings"),
            _ => format!("--finding is {number}, but the findings are numbered from 1 to {count}"),
        })
    })
}

impl<'a> Report<'a> {
    fn new(workflow: &'a Workflow, run: &Run, notes: &'a [String]) -> Self {
        let outcome = run.outcome(workflow);
        let names = |tasks: TaskSet| tasks.iter().map(|it| &*workflow.task(it).name).collect();
        let entered = outcome.events.iter().filter_map(|event| match event {
            Event::Entered(state) => Some(workflow.state(*state)),
            _ => None,
        });

        Self {
            machine: &workflow.definition().name,
            failures: run.describe(workflow),
            visited: entered.filter(|it| it.line != 0).map(|it| &*it.name).collect(),
            ending: match outcome.ending {
                Some(Ending::Succeeded) => "succeeded",
                Some(Ending::Failed) => "failed",
                Some(Ending::Endless) => "loops-forever",
                None => "waits-forever",
            },
            half_done: outcome.half_done.is_some(),
            handed_over: outcome.is_handed_over,
            applied: names(outcome.applied),
            missing: names(outcome.half_done.map_or_default(|it| it.missing)),
            repeated: names(outcome.repeated),
            notes,
            story: Story::default(),
            link: None,
        }
    }

    fn text(&self) -> String {
        let mut text = format!("Saga: {}\n", self.machine);
        if self.failures.is_empty() {
            text.push_str("No failures.\n");
        } else {
            let _ = writeln!(text, "Failures and choices:\n  {}", self.failures.join("\n  "));
        }

        text += &self.story.text();
        let _ = writeln!(text, "\nVisited: {}", self.visited.join(", "));

        let lists = [
            ("In effect", &self.applied),
            ("Missing", &self.missing),
            ("Took effect twice", &self.repeated),
        ];
        for (label, names) in lists.into_iter().filter(|it| !it.1.is_empty()) {
            let _ = writeln!(text, "{label}: {}", names.join(", "));
        }
        let _ = writeln!(text, "The execution {}{}.", self.ending.replace('-', " "), self.result());

        if !self.notes.is_empty() {
            text.push_str("\nNotes:\n");
        }

        let notes = self.notes.iter().map(|note| format!("  {}.\n", plain(note)));
        let lines = text.lines().map(|line| plain(line) + "\n").chain(notes);
        let link = match &self.link {
            Some(link) => format!("\nLink: {link}\n"),
            None => String::new(),
        };
        lines.chain([link]).collect()
    }

    fn result(&self) -> &'static str {
        if self.half_done {
            ", and the saga is HALF DONE"
        } else if self.handed_over {
            " after handing the saga over to a person"
        } else if self.applied.is_empty() {
            ", and no step is in effect"
        } else {
            ""
        }
    }
}
