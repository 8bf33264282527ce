//! `coordinator rules`: prints the rule sheet of a protocol, and the lines that fire in a run.

mod choices;

use std::collections::BTreeMap;

use coordinator_engine::{
    scenario::{Link, Scenario},
    trace::Trace,
};
use coordinator_explain::{
    report::Played,
    rule_sheet::{RuleFiring, RuleFirings, RuleHeading, RuleLine, RuleSheet},
};
use coordinator_protocols::protocol::{ProcessId, Setup, WorkOutcome};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, json, wrapped},
    args::explain::Rules,
    help::MAX_WIDTH,
    input::{self, Origin},
    run,
};

/// The column at which the actions begin.
const ACTIONS: usize = 38;

const CHOICES_HINT: &str = "A marked rule (*) can be changed. Add --choices to list the changes, and the --with that makes each.";

/// Runs the `rules` command.
pub(crate) fn rules(args: &Rules) -> Result<Answer, Problem> {
    let input = input::run_or_protocol(&args.scenario)?;
    let mut scenario = args.participants.for_argument(&args.scenario, &input.link.scenario)?;
    if !args.faults.with.is_empty() {
        scenario = input::faults::apply(&scenario, &args.faults.with)?;
    }
    let sheet = RuleSheet::of(&scenario).ok_or_else(|| no_sheet(&scenario))?;
    let is_run = input.origin != Origin::Protocol
        || !scenario.interventions.is_empty()
        || scenario.votes.iter().any(|vote| *vote != WorkOutcome::Done);

    // A link's step and check value are valid only for the unmodified run.
    let link = if scenario == input.link.scenario { input.link } else { Link::new(scenario) };
    let trace = input::play(&link, Played::whole)?.effective()?.trace.with_shop_names();
    let firings = if is_run { RuleFirings::of(&trace) } else { None };
    let firings = firings.as_ref().map(RuleFirings::occurrences);

    let with_firings = |rule| Line {
        rule,
        fired: firings.as_ref().map(|firings| Fired::of(rule, firings, &trace)),
    };
    let roles = sheet.roles.iter();
    let report = Report {
        protocol: trace.scenario.info().variant_of(&trace.scenario.options).id,
        short_names: checkouts(&trace.setup),
        assumption: &sheet.assumption,
        roles: roles
            .map(|role| Role {
                heading: &role.heading,
                lines: role.lines.iter().map(with_firings).collect(),
            })
            .collect(),
        legend: RuleSheet::LEGEND,
    };

    Ok(Answer::fine(if args.json {
        json(&report)
    } else if args.choices {
        format!("{}\n{}", run::settings(&trace).join("\n"), choices::text(&sheet))
    } else {
        report.text(run::settings(&trace))
    }))
}

fn no_sheet(scenario: &Scenario) -> Problem {
    let subject = if scenario.design().is_some() {
        "a service design"
    } else if scenario.program.as_ref().is_some_and(|program| program.workflow().is_some()) {
        "your own saga"
    } else if scenario.capabilities().has_source() {
        "your own protocol"
    } else {
        "the key-value store"
    };
    Problem::new(format_args!(
        "{subject} has no rule sheet: give a built-in commit protocol or saga, such as `2pc` or \
         `saga-orchestrated`, or use `coordinator explain` to describe this run"
    ))
}

/// Returns the short name of each Checkout, which is the only process that a sheet names.
fn checkouts(setup: &Setup) -> BTreeMap<&str, &str> {
    let names = setup.leaders().into_iter().map(|id| (setup.display_name(id), setup.name(id)));
    names.filter(|(display_name, _)| display_name.starts_with("Checkout")).collect()
}

#[derive(Serialize)]
struct Report<'a> {
    protocol: &'a str,
    short_names: BTreeMap<&'a str, &'a str>,
    assumption: &'a str,
    roles: Vec<Role<'a>>,
    legend: &'a str,
}

#[derive(Serialize)]
struct Role<'a> {
    heading: &'a str,
    lines: Vec<Line<'a>>,
}

#[derive(Serialize)]
struct Line<'a> {
    #[serde(flatten)]
    rule: &'a RuleLine,
    /// The processes that applied the rule, or `None` if the input is not a run.
    #[serde(skip_serializing_if = "Option::is_none")]
    fired: Option<Vec<Fired<'a>>>,
}

/// The applications of one rule by one process.
#[derive(Serialize)]
struct Fired<'a> {
    process: &'a str,
    times: u32,
    /// The steps, counted from 1, of the crashes that prevented some of the rule's effects.
    cut_short: Vec<u32>,
}

impl<'a> Fired<'a> {
    fn of(rule: &RuleLine, firings: &[RuleFiring], trace: &'a Trace) -> Vec<Self> {
        let mut by_process = BTreeMap::<ProcessId, Self>::new();
        for firing in firings {
            if firing.line != rule.id {
                continue;
            }

            let process = trace.setup.name(firing.process);
            let never = Self { process, times: 0, cut_short: Vec::new() };
            let fired = by_process.entry(firing.process).or_insert(never);
            fired.times += 1;
            fired.cut_short.extend(firing.cut_short.map(|step| step + 1));
        }
        by_process.into_values().collect()
    }
}

impl Report<'_> {
    fn text(&self, mut rows: Vec<String>) -> String {
        for (display_name, short_name) in &self.short_names {
            rows.push(format!("{display_name} has the short name {short_name}."));
        }
        rows.push(format!("\n{}", wrapped(self.assumption, MAX_WIDTH).trim_end()));

        for role in &self.roles {
            rows.push(format!("\n{}", role.heading));
            for section in role.lines.chunk_by(|one, other| one.rule.heading == other.rule.heading)
            {
                if let Some(RuleHeading { name, note, .. }) = &section[0].rule.heading {
                    rows.push(format!("\n  {name}{note}"));
                }
                rows.extend(section.iter().flat_map(Line::rows));
            }
        }

        format!("{}\n\n{}\n{CHOICES_HINT}\n", rows.join("\n"), wrapped(self.legend, MAX_WIDTH))
    }
}

impl Line<'_> {
    /// Lays the rule out in two columns, with its notes below the action.
    fn rows(&self) -> Vec<String> {
        let mark = if self.rule.is_mistake {
            '✗'
        } else if self.rule.choices.is_empty() {
            ' '
        } else {
            '*'
        };
        let text = &self.rule.text;
        let warning = self.rule.warning.map(|warning| format!("[Warning: {}]", warning.text));
        let notes = self.correction().into_iter().chain(warning).chain(self.firings());
        let paragraphs = [text.then.clone()].into_iter().chain(notes);
        let right: String =
            paragraphs.map(|paragraph| wrapped(&paragraph, MAX_WIDTH - ACTIONS)).collect();

        // The later rows of a condition are indented, so that each rule's first row stands out.
        let condition = wrapped(&text.condition, ACTIONS - 8);
        let left = condition.lines().enumerate().map(|(place, part)| match place {
            0 => format!("  {mark} {part}"),
            _ => format!("      {part}"),
        });

        let (mut left, mut right) = (left.fuse(), right.lines());
        let mut rows = Vec::new();
        while let parts @ ((Some(_), _) | (_, Some(_))) = (left.next(), right.next()) {
            let (left, right) = (parts.0.unwrap_or_default(), parts.1.unwrap_or_default());
            rows.push(format!("{left:ACTIONS$}{right}").trim_end().into());
        }
        rows
    }

    fn correction(&self) -> Option<String> {
        let correct = self.rule.correct.as_ref()?;
        let label = if self.rule.is_mistake { "MISTAKE. Correct" } else { "Without the mistake" };
        if correct.when == self.rule.text.when {
            return Some(format!("[{label}: {}]", correct.then));
        }
        Some(format!("[{label}: {}. {}]", correct.when, correct.then))
    }

    /// Says who applied the rule how often, and which crashes interrupted it.
    fn firings(&self) -> Vec<String> {
        let mut by_times = BTreeMap::<u32, Vec<&str>>::new();
        let mut crashes = Vec::new();
        for Fired { process, times, cut_short } in self.fired.iter().flatten() {
            by_times.entry(*times).or_default().push(process);
            let crash = |step| format!("[Cut short: {process} crashed at step {step}]");
            crashes.extend(cut_short.iter().map(crash));
        }

        let count = |(times, processes): (u32, Vec<&str>)| match (times, &processes[..]) {
            (1, [process]) => format!("[Fired once in {process}]"),
            (1, _) => format!("[Fired once in each of {}]", processes.join(", ")),
            (_, [process]) => format!("[Fired {times} times in {process}]"),
            _ => format!("[Fired {times} times in each of {}]", processes.join(", ")),
        };
        by_times.into_iter().map(count).chain(crashes).collect()
    }
}
