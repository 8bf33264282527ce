//! `coordinator compare`: compares runs side by side.

mod additions;

use coordinator_engine::{
    analysis::verdict::Verdict,
    registry::ProtocolId,
    scenario::{Draft, Link, Scenario},
    simulate::{is_recorded, simulate},
    trace::Trace,
};
use coordinator_explain::{
    compare::{MOST_RUNS, Side, Under, annotated_measures, as_variant, unequal_tests},
    fault_sentences::with_faults,
    report::{Comparison, NOT_RECORDED, Played},
};
use coordinator_protocols::protocol::WorkOutcome;
use serde::Serialize;

use crate::{
    answer::{Answer, Problem, Status, json},
    args,
    base_url::BaseUrl,
    input,
};
use additions::Additions;

/// An argument to compare.
enum Operand<'a> {
    /// A run.
    Run(Scenario),
    /// A variant id that has not yet been converted to a run.
    Variant(&'a str),
}

/// Compares runs.
pub(crate) fn compare(args: &args::Compare, base: &BaseUrl) -> Result<Answer, Problem> {
    let count = args.runs.len();
    if !(2..=MOST_RUNS).contains(&count) {
        return Err(Problem::new(format_args!(
            "expected 2 to {MOST_RUNS} runs to compare, found {count}"
        )));
    }

    let operands = args.runs.iter().map(|it| operand(it)).collect::<Result<Vec<_>, _>>()?;
    let read = |text| comparable(&input::read(text)?);
    let faults_of = args.faults_of.as_deref().map(read).transpose()?;

    let first = operands.iter().find_map(|operand| match operand {
        Operand::Run(scenario) => Some(scenario),
        Operand::Variant(_) => None,
    });
    let model = match faults_of.as_ref().or(first) {
        Some(run) => run.clone(),
        None => input::protocol(&args.runs[0])?,
    };

    // Without `--faults-of`, every run after the first keeps its own faults.
    let first_run = operands.iter().position(|operand| matches!(operand, Operand::Run(_)));
    let has_shared_faults = |place: &usize| {
        faults_of.is_some()
            || first_run == Some(*place)
            || matches!(operands[*place], Operand::Variant(_))
    };
    let sharing: Vec<usize> = (0..count).filter(has_shared_faults).collect();

    let run = |(operand, text): (Operand<'_>, &String)| {
        let under = match (operand, &faults_of) {
            (Operand::Run(scenario), None) => Ok(Under::its_own(scenario)),
            (Operand::Run(scenario), Some(faults)) => Under::new(faults, &scenario),
            (Operand::Variant(id), _) => Under::new(&model, &variant_like(&model, id)),
        };
        under.map_err(|why| in_run(text, &Problem::new(why)))
    };
    let runs: Vec<_> = operands.into_iter().zip(&args.runs).map(run).collect::<Result<_, _>>()?;

    let (settings, events) = additions::split(&args.faults.with, &runs);
    let model = with_faults(&model, &settings).unwrap_or(model);
    let set = |(place, (run, name)): (usize, (Under, &String))| {
        let run = additions::with_lines(run, &settings).map_err(|why| in_run(name, &why))?;
        let is_model = faults_of.is_none() && first_run == Some(place);
        if settings.is_empty() || is_model || !sharing.contains(&place) {
            return Ok(run);
        }
        // A setting can give a shared fault the place that it lacked.
        Under::new(&model, &run.scenario).map_err(|why| in_run(name, &Problem::new(why)))
    };
    let runs = runs.into_iter().zip(&args.runs).enumerate().map(set).collect::<Result<_, _>>()?;

    let (additions, runs) = Additions::apply(&events, runs, &args.runs)?;
    if !runs.iter().all(|under| is_recorded(&under.scenario)) {
        return Err(Problem::new(NOT_RECORDED));
    }
    let runs: Vec<_> = runs.into_iter().map(simulated).collect();
    let differences = differences(model, &additions, &runs, &sharing);
    Ok(answer(&runs, differences, args, base))
}

fn answer(
    runs: &[(Under, Trace)],
    differences: Vec<Option<String>>,
    args: &args::Compare,
    base: &BaseUrl,
) -> Answer {
    let mut report = Comparison::new(runs, args.convention);
    base.apply(report.runs.iter_mut().map(|run| &mut run.link));

    let violated =
        runs.iter().any(|(_, trace)| Verdict::at(trace, trace.len()).violated().is_some());
    let text = if args.json {
        json(&with_differences(&report, differences))
    } else {
        let traces: Vec<_> = runs.iter().map(|(_, trace)| trace).collect();
        report.measures =
            annotated_measures(&traces, args.convention).into_iter().map(Into::into).collect();
        words(&without_unfair_outcomes(report, differences))
            + &sizes(&traces)
            + &initiators(&traces)
    };
    Answer { text, note: None, status: Status::failed_if(violated) }
}

/// Names the run that a problem concerns.
fn in_run(name: &str, why: &Problem) -> Problem {
    Problem::new(format_args!("`{name}`: {}", why.text()))
}

fn simulated(under: Under) -> (Under, Trace) {
    let trace = simulate(&under.scenario);
    (under, trace)
}

/// Returns a variant with the settings of `model`, at the nearest size that the variant allows.
fn variant_like(model: &Scenario, id: &str) -> Draft {
    let mut choices = as_variant(model, id).unwrap_or_else(|| model.draft());
    let info = choices.info();
    let (least, greatest) = info.participants;
    let sizes = (least..=greatest).filter(|size| (info.check)(&choices.options, *size).is_ok());
    if let Some(size) = sizes.map(usize::from).min_by_key(|it| it.abs_diff(choices.votes.len())) {
        choices.votes.resize(size, WorkOutcome::Done);
    }
    choices
}

/// Returns the reason why each run is not the same test. `sharing` has the indexes of the runs that
/// got the faults of `model`.
fn differences(
    model: Scenario,
    additions: &Additions,
    runs: &[(Under, Trace)],
    sharing: &[usize],
) -> Vec<Option<String>> {
    let source = simulated(additions.applied_to_model(model));
    let compared = sharing.iter().map(|place| &runs[*place]).chain([&source]);
    let sides: Vec<_> =
        compared.map(|(under, trace)| Side { trace, faults: &under.faults }).collect();

    let mut differences = additions.differences(runs);
    for (place, why) in sharing.iter().zip(unequal_tests(&sides, sharing.len())) {
        differences[*place] = why.or_else(|| differences[*place].take());
    }
    differences
}

/// Returns a line for each run that has another number of participants than the first.
fn sizes(traces: &[&Trace]) -> String {
    let first = traces[0].scenario.votes.len();
    let sizes = (1..).zip(traces.iter().map(|trace| trace.scenario.votes.len()));
    let lines = sizes.filter(|(_, size)| *size != first).map(|(number, size)| {
        format!("Run {number} has N = {size}, not {first}, which changes its costs.\n")
    });
    lines.collect::<Vec<_>>().concat()
}

/// Returns a line for each run that a participant starts.
fn initiators(traces: &[&Trace]) -> String {
    let started = (1..).zip(traces).filter(|(_, trace)| trace.scenario.participant_starts());
    let lines = started.map(|(number, _)| {
        format!("A participant starts run {number}, which changes its costs.\n")
    });
    lines.collect::<Vec<_>>().concat()
}

fn operand(text: &str) -> Result<Operand<'_>, Problem> {
    match ProtocolId::variant(text) {
        Some(_) => Ok(Operand::Variant(text)),
        None => comparable(&input::run_or_protocol(text)?.link).map(Operand::Run),
    }
}

/// Reads a run, or creates the failure-free run of a variant.
pub(crate) fn run_or_variant(text: &str) -> Result<Scenario, Problem> {
    match operand(text)? {
        Operand::Run(scenario) => Ok(scenario),
        Operand::Variant(id) => input::protocol(id),
    }
}

fn comparable(link: &Link) -> Result<Scenario, Problem> {
    link.scenario.capabilities().can_compare().map_err(Problem::new)?;
    Ok(input::play(link, Played::whole)?.trace.scenario)
}

/// Returns the JSON of a report, with the reason why each run is not the same test, or null.
fn with_differences(report: &Comparison, differences: Vec<Option<String>>) -> impl Serialize {
    #[derive(Serialize)]
    struct Run<R> {
        #[serde(flatten)]
        run: R,
        not_same_test: Option<String>,
    }
    #[derive(Serialize)]
    struct Report<R, M> {
        runs: Vec<Run<R>>,
        measures: M,
    }

    let Comparison { runs, measures } = report;
    let runs = runs.iter().zip(differences).map(|(run, not_same_test)| Run { run, not_same_test });
    Report { runs: runs.collect(), measures }
}

/// Replaces the outcome of each run that is not the same test with the reason.
fn without_unfair_outcomes(mut report: Comparison, differences: Vec<Option<String>>) -> Comparison {
    report.measures.sort_by_key(|row| row.id != "outcome");

    let outcome = &mut report.measures[0];
    for (value, why) in outcome.values.iter_mut().zip(differences) {
        if let Some(why) = why {
            value.text = format!("Not the same test: {why}");
            outcome.differs = true;
        }
    }
    report
}

fn words(report: &Comparison) -> String {
    let mut lines = Vec::new();
    for (number, run) in (1..).zip(&report.runs) {
        lines.push(format!("{number}. {} ({})", run.name, run.protocol));
        lines.extend(run.faults.iter().map(|fault| match (fault.step, &fault.why) {
            (Some(step), _) => format!("   step {step}, {}", fault.words),
            (None, why) => {
                let why = why.as_deref().unwrap_or_default();
                format!("   does not happen: {} ({why})", fault.words)
            }
        }));
        lines.push(format!("   {}", run.link));
    }

    let (differ, same): (Vec<_>, Vec<_>) = report.measures.iter().partition(|it| it.differs);
    let name = report.measures.iter().map(|it| it.name.len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..report.runs.len())
        .map(|run| {
            let values = differ.iter().map(|it| it.values[run].text.chars().count());
            values.chain([report.runs[run].protocol.len() + 3]).max().unwrap_or(0)
        })
        .collect();
    let row = |name_of: &str, values: &[String]| {
        let cells = values.iter().zip(&widths).map(|(value, width)| format!("  {value:width$}"));
        format!("  {name_of:name$}{}", cells.collect::<String>()).trim_end().to_owned()
    };

    if !differ.is_empty() {
        let heads =
            (1..).zip(&report.runs).map(|(number, run)| format!("{number}. {}", run.protocol));
        lines.push("\nDifferent:".into());
        lines.push(row("", &heads.collect::<Vec<_>>()));
        lines.extend(differ.iter().map(|it| {
            let values: Vec<String> = it.values.iter().map(|value| value.text.clone()).collect();
            row(it.name, &values)
        }));
    }

    if !same.is_empty() {
        lines.push("\nThe same in every run:".into());
        lines.extend(same.iter().map(|it| row(it.name, &[it.values[0].text.clone()])));
    }

    lines.join("\n") + "\n"
}
