//! Combines the searches of a state machine's readings into a verdict.

use coordinator_workflow::{Finding, FindingKind, Role, SearchResult, StateId, Workflow};

use super::{
    MachineReview, ServiceRequirements, Settings,
    questions::{self, Outcome},
};
use crate::{
    Error, FindingReport, Format, MAX_READINGS, Machine, MachineReport, Model, Verdict,
    fix::blame::Evidence, readings::Answers, report::causes, step_functions::PLACEHOLDER_NOTE,
};

/// Returns the workflow of each reading of a saga.
pub(crate) fn readings(machine: &Machine) -> impl Iterator<Item = &Workflow> {
    machine.workflow().into_iter().flat_map(|it| [it].into_iter().chain(it.alternatives()))
}

/// Describes the results of the first readings of a state machine, which may be none.
pub(crate) fn conclude(
    (format, machine): (Format, &Machine),
    settings: Settings,
    results: &[SearchResult],
    answers: &[Answers],
) -> MachineReview {
    let mut review = unsearched(machine);
    let (Some(workflow), Some(first)) = (machine.workflow(), results.first()) else {
        return review;
    };
    let is_defect = |it: &Finding| {
        it.kind.is_defect() || (settings.strict && it.kind == FindingKind::MustAlert)
    };
    let outcome = |(workflow, result): (&Workflow, &SearchResult)| {
        let defects: Vec<Finding> =
            result.findings.iter().filter(|it| is_defect(it)).cloned().collect();
        Outcome::new(workflow, &causes::refine(workflow, &defects))
    };
    let outcomes: Vec<Outcome> = readings(machine).zip(results).map(outcome).collect();
    let is_searched = results.len() == readings(machine).count();
    let is_certain =
        |it: &Finding| is_searched && outcomes.iter().all(|other| other.has(workflow, it));
    let (defects, mut requirements): (Vec<_>, Vec<_>) =
        causes::refine(workflow, &first.findings).into_iter().partition(is_defect);
    requirements.extend(crate::code::findings::awaited_signal(workflow));
    review.findings = defects.into_iter().filter(is_certain).collect();
    review.questions = questions::open(answers, &outcomes, workflow.has_more_alternatives());
    review.services = services(workflow, &requirements);
    review.readings = results.len();
    review.evidence =
        Evidence::new(workflow, (&review.findings, &requirements), (results, answers), is_defect);
    let subject =
        |it: &Finding| it.state.map_or("", |it| causes::original(&workflow.state(it).name)).into();
    review.subjects = review.findings.iter().chain(&requirements).map(subject).collect();

    let describe = |it: &Finding| FindingReport::new(format, workflow, it, machine);
    let report = &mut review.report;
    report.defects = review.findings.iter().map(describe).collect();
    report.requirements = requirements.iter().map(describe).collect();
    report.states = results.iter().map(|it| it.states).fold(0, u32::saturating_add);
    report.bounds.splice(..0, stated_bounds(workflow, settings));
    let is_complete = is_searched && results.iter().all(|it| it.is_complete);
    review.stopped_early = !is_complete;
    let is_open = workflow.has_more_alternatives() || !outcomes.iter().all(Outcome::is_sound);
    let (verdict, summary, headline) = match (report.defects.len(), is_complete) {
        (0, false) => unfinished(workflow),
        (0, true) if is_open => undecided(workflow, review.questions.len(), &outcomes),
        (0, true) => {
            with_crash(workflow, with_placeholder(machine, passed(workflow, &requirements)))
        }
        (defects, _) => {
            let more =
                if is_complete { "" } else { "; the search stopped early, so there may be more" };
            let headline = format!("This saga can end half done in {}", count(defects, "way"));
            (Verdict::Defects, format!("Found {}{more}", count(defects, "defect")), headline)
        }
    };
    (report.verdict, report.summary, review.headline) = (verdict, summary, headline);
    review
}

/// Adds the reasons why some runs of code were not checked. Its search is incomplete, so it has not passed.
pub(crate) fn add_gaps(review: &mut MachineReview, gaps: &[Error]) {
    let Some(first) = gaps.first() else { return };
    review.gaps = gaps.into();
    let report = &mut review.report;
    if report.defects.is_empty() {
        report.summary = format!("Inconclusive: {first}");
        review.headline = "This saga could not be checked completely".into();
    } else {
        let defects = count(report.defects.len(), "defect");
        report.summary = format!("Found {defects}; the check is incomplete, so there may be more");
    }
}

fn unsearched(machine: &Machine) -> MachineReview {
    let (verdict, summary, headline) = match &machine.model {
        Model::Invalid(error) => {
            (Verdict::Invalid, &*error.message, "This definition has an error")
        }
        Model::NotASaga(reason) => (Verdict::NotASaga, &**reason, "This does not look like a saga"),
        Model::Saga(_) => (
            Verdict::Inconclusive,
            "Inconclusive: the saga has not been searched",
            "This saga has not been checked",
        ),
    };
    let report = MachineReport {
        name: machine.name.clone(),
        line: match &machine.model {
            Model::Invalid(error) if error.line != 0 => error.line,
            _ => machine.line,
        },
        verdict,
        summary: summary.into(),
        bounds: machine.notes.clone(),
        assumptions: machine.assumptions.clone(),
        defects: Vec::new(),
        requirements: Vec::new(),
        states: 0,
    };
    MachineReview {
        report,
        headline: headline.into(),
        questions: Vec::new(),
        gaps: Vec::new(),
        services: Vec::new(),
        stopped_early: machine.workflow().is_some(),
        subjects: Vec::new(),
        readings: 0,
        fixes: Vec::new(),
        findings: Vec::new(),
        evidence: Evidence::default(),
    }
}

fn unfinished(workflow: &Workflow) -> (Verdict, String, String) {
    let summary = if workflow.reactions().is_some() {
        "Inconclusive: the search found no defect, but it stopped early or needs runs that were not recorded"
    } else {
        "Inconclusive: the search found no certain defect, but stopped before it had tried every run"
    };
    let headline = "The check stopped before it had tried every run";
    (Verdict::Inconclusive, summary.into(), headline.into())
}

fn undecided(
    workflow: &Workflow,
    questions: usize,
    outcomes: &[Outcome],
) -> (Verdict, String, String) {
    let questions = if questions == 0 {
        "the uncertain assumptions".into()
    } else {
        count(questions, "question")
    };
    let (reason, headline) = if workflow.has_more_alternatives() {
        (
            format!(
                "the definition has more than {MAX_READINGS} readings, so answer {questions} first"
            ),
            "The verdict depends on",
        )
    } else if outcomes.iter().any(Outcome::is_sound) {
        (format!("whether the saga is sound depends on {questions}"), "The verdict depends on")
    } else {
        (
            format!("every reading can end half done, but the defects depend on {questions}"),
            "This saga can end half done, and how depends on",
        )
    };
    (Verdict::Inconclusive, format!("Inconclusive: {reason}"), format!("{headline} {questions}"))
}

fn passed(workflow: &Workflow, requirements: &[Finding]) -> (Verdict, String, String) {
    let alerts = requirements.iter().filter(|it| it.kind == FindingKind::MustAlert);
    let tasks: Vec<_> = alerts.filter_map(|it| workflow.callee(it.state?)).collect();
    let task = match tasks[..] {
        [] => {
            let on_services = requirements.iter().filter(|it| it.kind != FindingKind::MustNotCrash);
            let condition = match on_services.count() {
                0 => String::new(),
                number => format!(", if the services meet {}", count(number, "requirement")),
            };
            let summary = format!("No run within the bounds ends half done{condition}");
            let hands_over = workflow.definition().tasks.iter().any(|it| it.role == Role::Handover);
            let alert = if hands_over { " without an alert" } else { "" };
            return (
                Verdict::Passed,
                summary,
                format!("No run within the bounds ends half done{alert}"),
            );
        }
        [only] => &workflow.task(only).name,
        _ => "a compensation",
    };
    let alert = format!("but someone must be alerted if {task} keeps failing");
    (
        Verdict::Passed,
        format!("No defect within the bounds, {alert}"),
        format!("No defect, {alert}"),
    )
}

/// Adds to the conclusion of a pass that the topic of an alert has yet to be named, if that is so.
fn with_placeholder(
    machine: &Machine,
    (verdict, summary, headline): (Verdict, String, String),
) -> (Verdict, String, String) {
    if machine.notes.iter().all(|it| it != PLACEHOLDER_NOTE) {
        return (verdict, summary, headline);
    }
    let add = |text: String| {
        let conjunction = if text.contains(", but ") { "and" } else { "but" };
        format!("{text}, {conjunction} the alert's topic is still a placeholder")
    };
    (verdict, add(summary), add(headline))
}

/// Adds to the conclusion of a pass that a plain function does not survive a crash, if it is one.
fn with_crash(
    workflow: &Workflow,
    (verdict, summary, headline): (Verdict, String, String),
) -> (Verdict, String, String) {
    if workflow.reactions().is_none_or(|it| it.is_durable) {
        return (verdict, summary, headline);
    }
    let summary =
        format!("{summary}. A plain function does not survive a crash of its own process");
    let headline = match headline.strip_prefix("No defect, ") {
        Some(alert) => format!("No defect unless its process crashes, {alert}"),
        None => format!("{headline}, unless its process crashes"),
    };
    (verdict, summary, headline)
}

fn services(workflow: &Workflow, requirements: &[Finding]) -> Vec<ServiceRequirements> {
    let service_of =
        |state: Option<StateId>| workflow.callee(state?).map(|it| workflow.service_of(it));
    let group = |(index, service): (u8, &String)| {
        let own =
            (0..requirements.len()).filter(|it| service_of(requirements[*it].state) == Some(index));
        ServiceRequirements { service: service.clone(), requirements: own.collect() }
    };
    let crash = requirements.iter().position(|it| it.kind == FindingKind::MustNotCrash);
    let process =
        ServiceRequirements { service: "Your process".into(), requirements: Vec::from_iter(crash) };
    let all = [process].into_iter().chain((0..=u8::MAX).zip(workflow.services()).map(group));
    all.filter(|it| !it.requirements.is_empty()).collect()
}

fn stated_bounds(workflow: &Workflow, Settings { bounds, outage, .. }: Settings) -> Vec<String> {
    let mut stated = vec![
        match bounds.steps {
            0 => "No forward task fails".into(),
            1 => "In each run, at most 1 forward task fails, on any number of attempts".into(),
            steps => format!(
                "In each run, at most {steps} forward tasks fail, on any number of attempts"
            ),
        },
        match bounds.compensations {
            0 => "No compensation fails".into(),
            1 => "At most 1 attempt at a compensation or another recovery task fails".into(),
            attempts => format!(
                "At most {attempts} attempts at compensations and other recovery tasks fail"
            ),
        },
    ];
    if outage && bounds.compensations > 0 {
        stated.push("A failing compensation may instead fail on every attempt".into());
    }
    let definition = workflow.definition();
    stated.extend(definition.deadline.map(|_| "The deadline may pass in addition".into()));
    stated.extend(definition.cancellation.map(|_| "The user may cancel in addition".into()));
    match workflow.reactions() {
        None => stated.push("The orchestrator does not crash".into()),
        Some(reactions) => {
            stated.push(if reactions.is_durable {
                "A crash of a worker only repeats an activity or times it out. The workflow is not terminated, and has no time limit".into()
            } else {
                "The process that runs the function does not crash".into()
            });
            stated.push(
                "The inside of a step is not checked, nor whether its arguments are right".into(),
            );
            stated.push("Only the declared arguments, results and errors were tried".into());
        }
    }
    if !workflow.alternatives().is_empty() {
        let readings = workflow.alternatives().len() + 1;
        stated.push(format!("{readings} readings of the uncertain assumptions were searched"));
    }
    stated
}

pub(crate) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
