//! `coordinator run`: simulates a run and prints its events, verdict and cost.

use coordinator_engine::{
    analysis::{
        formulas::expected,
        narrate,
        script_warning::ScriptWarning,
        verdict::{Occurrence, Ruling, has_part},
    },
    program::Program,
    scenario::{Link, Scenario, entry_of},
    trace::Trace,
};
use coordinator_explain::{
    compare::ModelLimit,
    report::{self, IsolationReport, Measured, Played, Unplayable},
    story::OneShard,
};
use coordinator_protocols::protocol::{Level, OptionKind};
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args,
    assertions::{self, Assertion},
    base_url::BaseUrl,
    design, input,
};

/// Runs the `run` command.
pub(crate) fn run(args: &args::Run, base: &BaseUrl) -> Result<Answer, Problem> {
    let mut link = input::run_or_protocol(&args.scenario)?.link;
    let scripted = args.script.apply(&args.scenario, &link.scenario)?;
    let mut scenario = args.participants.for_argument(&args.scenario, &scripted)?;
    if !args.faults.with.is_empty() {
        scenario = input::faults::apply(&scenario, &args.faults.with)?;
    }

    // A link's step and check value are valid only for the unmodified run.
    if scenario != link.scenario || !args.faults.with.is_empty() {
        let convention = link.view.convention;
        link = Link::new(scenario);
        link.view.convention = convention;
    }

    judge(link, &args.judging, base)
}

/// Simulates the run in a link and reports its verdict.
pub(crate) fn judge(
    mut link: Link,
    args: &args::Judging,
    base: &BaseUrl,
) -> Result<Answer, Problem> {
    link.view.convention = args.convention.unwrap_or(link.view.convention);
    let played = match args.until {
        Some(until) => judged_after(until, &link)?,
        None => input::play(&link, Played::new)?,
    };

    let cursor = played.cursor;
    let partial = args.until.is_none() && cursor < played.trace.len();
    let assertions = assertions::evaluate(&args.assert, &played)?;

    let mut report = Report {
        run: report::Run::of(&played),
        isolation: IsolationReport::of(&played),
        warnings: ScriptWarning::of_run(&played.trace, cursor),
        one_shard: one_shard(&played, base),
        assertions: (!assertions.is_empty()).then_some(&assertions[..]),
    };
    base.apply([&mut report.run.link]);

    Ok(Answer {
        text: if args.json { json(&report) } else { Words(&played, &assertions).text(base) },
        note: partial.then(|| {
            let all = played.trace.len();
            format!(
                "the link stops at step {cursor} of {all}; use --until {all} to evaluate the whole run"
            )
        }),
        status: Status::failed_if(if assertions.is_empty() {
            played.verdict.violated().is_some()
        } else {
            assertions::any_fails(&assertions)
        }),
    })
}

fn one_shard(played: &Played, base: &BaseUrl) -> Option<OneShard> {
    let mut replay = OneShard::at(&played.trace, played.cursor)?;
    base.apply([&mut replay.link]);
    Some(replay)
}

fn judged_after(until: u32, link: &Link) -> Result<Played, Problem> {
    input::play(link, |link| Played::until(link, until)).map_err(|why| match why {
        Unplayable::Beyond { steps, .. } => {
            Problem::new(format_args!("--until is {until}, but this run has only {steps} steps"))
        }
        why => Problem::new(why),
    })
}

#[derive(Serialize)]
struct Report<'a> {
    #[serde(flatten)]
    run: report::Run<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    isolation: Option<IsolationReport>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<ScriptWarning>,
    #[serde(skip_serializing_if = "Option::is_none")]
    one_shard: Option<OneShard>,
    #[serde(skip_serializing_if = "Option::is_none")]
    assertions: Option<&'a [Assertion]>,
}

/// Returns the protocol of a run, its votes and its non-default settings.
pub(crate) fn settings(trace: &Trace) -> Vec<String> {
    let scenario = &trace.scenario;
    let info = scenario.info();
    let mut lines = Vec::new();

    let variant = info.variant_of(&scenario.options);
    if let Some(program) = scenario.program.as_ref() {
        lines.push(format!("Program: {}", program.name()));
    }

    let participants = trace.setup.workers();
    let votes: Vec<String> = participants
        .into_iter()
        .zip(&scenario.votes)
        .map(|(id, vote)| format!("{} {}", trace.setup.name(id), info.outcome(*vote)))
        .collect();
    lines.push(format!("Protocol: {} ({}); {}", variant.name, variant.id, votes.join(", ")));

    if let Some(workflow) = scenario.program.as_ref().and_then(Program::workflow) {
        let services = (1..).zip(workflow.services());
        let services: Vec<String> = services.map(|(id, name)| format!("s{id} is {name}")).collect();
        lines.push(format!("Services: {}", services.join(", ")));
    }
    lines.extend(prescribed(scenario));

    for (place, option) in info.options.iter().enumerate() {
        let value = scenario.options.get(place);
        if value == option.default {
            continue;
        }
        lines.push(match option.kind {
            OptionKind::Choice(choices) => {
                let choice = choices.get(usize::from(value)).map_or("", |choice| choice.name);
                format!("{}: {choice}", option.name)
            }
            OptionKind::Number { .. } => format!("{}: {value}", option.name),
        });
    }

    lines
}

/// The text format of a run.
struct Words<'a>(&'a Played, &'a [Assertion]);

impl Words<'_> {
    fn text(&self, base: &BaseUrl) -> String {
        let mut lines = self.heading();
        lines.push(String::new());
        lines.extend(self.interventions());
        lines.push(String::new());
        lines.extend(self.steps());
        lines.push(String::new());

        let of_protocol =
            || [self.verdict(), self.script(base), vec![String::new()], self.costs()].concat();
        lines.extend(design::verdict(self.0).unwrap_or_else(of_protocol));

        if !self.1.is_empty() {
            lines.push("\nAssertions:".into());
            lines.extend(self.1.iter().map(Assertion::line));
        }

        lines.push(match self.0.link.shareable() {
            Some(address) => format!("\nLink: {}\n", base.join(&address)),
            None => "\nThe program is too long for a link: share the file instead.\n".into(),
        });
        lines.join("\n")
    }

    /// Returns the run's library name, protocol and non-default settings.
    fn heading(&self) -> Vec<String> {
        let scenario = &self.0.trace.scenario;
        if let Some(design) = scenario.design() {
            return vec![format!("Service design: {}", design.title())];
        }

        let mut lines = Vec::new();
        if let Some(entry) = entry_of(scenario) {
            lines.push(format!("{}: {}", entry.id, entry.title));
            lines.push(format!("Watch for: {}", entry.watch_for));
        }

        lines.extend(settings(&self.0.trace));
        lines
    }

    fn interventions(&self) -> Vec<String> {
        let (setup, scenario) = (&self.0.trace.setup, &self.0.trace.scenario);
        if scenario.is_undisturbed() {
            return vec!["No interventions.".into()];
        }

        let mut lines = vec!["Interventions:".to_string()];
        for (place, it) in (1..).zip(&scenario.interventions) {
            let what = narrate::intervention(setup, scenario.info(), it);
            lines.push(format!("  {place}. {what}"));
        }
        lines
    }

    fn steps(&self) -> Vec<String> {
        let mut lines = vec!["  step  tick".to_string()];
        let shown = self.0.trace.steps.iter().zip(0..self.0.cursor);
        for (step, number) in shown {
            let what = narrate::step(&self.0.trace, number);
            let cause = step
                .intervention
                .map_or_else(String::new, |place| format!("[{}] ", u32::from(place) + 1));
            let line = step.line.map_or_else(String::new, |line| format!("  (line {line})"));
            lines.push(format!("{:6}{:6}  {cause}{what}{line}", number + 1, step.at.0));
        }

        let all = self.0.trace.len();
        lines.push(if self.0.cursor == all {
            narrate::end(&self.0.trace)
        } else {
            format!("Step {} of {all}: the run has not finished.", self.0.cursor)
        });
        lines
    }

    /// Says why processes wait. At a limit of the model, the protocol is not the reason.
    fn blocking(&self) -> String {
        let Played { trace, cursor, verdict, .. } = self.0;
        if *cursor == trace.len() && ModelLimit::of(trace).is_some() {
            let names = trace.setup.names(verdict.blocked);
            return format!(
                "Only a limit of this model, which `coordinator explain` names, keeps {names} waiting."
            );
        }
        verdict.blocked_why.clone()
    }

    fn verdict(&self) -> Vec<String> {
        // Omit processes that never take part in the decision, rather than listing them as
        // undecided.
        let trace = &self.0.trace;
        let snapshot = trace.snapshot(self.0.cursor);
        let made = trace.setup.ids().zip(&self.0.verdict.decisions).zip(self.0.decisions());
        let decisions: Vec<String> = made
            .filter(|((id, made), _)| made.is_some() || has_part(trace, &snapshot, *id))
            .map(|(_, (name, made))| format!("{name} {made}"))
            .collect();
        let decisions =
            if decisions.is_empty() { "none required".into() } else { decisions.join(", ") };

        let mut lines = vec![format!("Decisions: {decisions}"), "Verdict:".into()];
        for property in &self.0.verdict.properties {
            let ruling = match property.ruling {
                Ruling::Violated => "VIOLATED",
                other => other.name(),
            };
            let (id, name, why) = (property.id, property.name, &property.why);
            lines.push(format!("  {ruling:14}  {name} ({id}): {why}"));
        }
        lines.push(self.blocking());

        let Played { trace, cursor, .. } = self.0;
        // `DIRTY` holds if the writer commits later, but the reader has still seen uncommitted
        // data.
        if Level::of(&trace.setup) == Some(Level::NoIsolation) {
            let line =
                |it: &Occurrence| format!("Anomaly ({}): {}", it.anomaly.id(), it.sentence(trace));
            lines.extend(Occurrence::all(trace, *cursor).iter().map(line));
        }

        if let Some(isolation) = IsolationReport::of(self.0) {
            lines.push(format!("{} Not promised:", isolation.promise));
            lines.extend(isolation.unpromised.iter().map(|it| {
                let ruling = if it.holds { "holds" } else { "VIOLATED" };
                format!("  {ruling:14}  {} ({}): {}", it.name, it.id, it.why)
            }));
        }

        lines
    }

    /// Returns the lines that qualify the verdict of a store's script.
    fn script(&self, base: &BaseUrl) -> Vec<String> {
        let replay = one_shard(self.0, base).map(|OneShard { sentence, link }| {
            format!("The anomaly occurs across shards. {sentence}\n  On one database: {link}")
        });
        let warnings = ScriptWarning::of_run(&self.0.trace, self.0.cursor);
        let warnings = warnings.iter().map(|warning| format!("Warning: {}", warning.sentence));
        replay.into_iter().chain(warnings).collect()
    }

    fn costs(&self) -> Vec<String> {
        let convention = self.0.measures.convention;
        let measured = Measured::of(&self.0.measures);
        let mut lines = vec![format!(
            "Costs, using the convention {} ({}): {}.",
            convention.name(),
            convention.id(),
            convention.about()
        )];

        let rows = [
            ("messages", measured.messages),
            ("delays", measured.delays),
            ("forced writes", measured.forced_writes),
            ("write delays", measured.write_delays),
            ("lost", measured.lost),
            ("duplicated", measured.duplicated),
            ("repeated", measured.repeated),
            ("blocked ticks", measured.blocked_ticks),
        ];
        let of_sagas = self
            .0
            .trace
            .scenario
            .info()
            .family
            .info()
            .has_steps
            .then_some(("semantic lock", measured.semantic_lock_ticks));
        let rows = rows.into_iter().chain(of_sagas);
        lines.extend(rows.map(|(name, value)| format!("  {name:14}{value:6}")));

        lines.extend(expected(&self.0.trace, convention).remark.map(String::from));
        lines
    }
}

/// Returns a line with the task errors and choices of a workflow's run, if it has any.
pub(crate) fn prescribed(scenario: &Scenario) -> Option<String> {
    let prescribed = scenario.program.as_ref()?.prescribed();
    (!prescribed.is_empty()).then(|| format!("Task errors and choices: {}", prescribed.join("; ")))
}
