//! Combines the searches of a state machine's readings into a verdict.

mod open;
mod verdict;

use coordinator_workflow::{Finding, FindingKind, SearchResult, StateId, Workflow};
pub(crate) use open::withhold_pass;
pub(crate) use verdict::{Conclusion, Coverage};
use verdict::{Pass, Undecided};

use super::{
    AcceptedFinding, MachineReview, ServiceRequirements, Settings,
    blame::Evidence,
    decisions::{self, Decisions, covering},
    questions::{self, Outcome},
    table::manual,
};
use crate::{
    Acceptance, Error, FindingReport, Format, Machine, Model, Verdict,
    code::findings::is_on_people, formats, importer::Importer,
};

/// Returns the workflow of each reading of a saga.
pub(crate) fn readings(machine: &Machine) -> impl Iterator<Item = &Workflow> {
    machine.workflow().into_iter().flat_map(|it| [it].into_iter().chain(it.alternatives()))
}

/// Describes the results of the first readings of a state machine, which may be none.
pub(crate) fn conclude(
    origin: (Format, &Machine),
    settings: Settings,
    results: &[SearchResult],
    decisions: &Decisions,
) -> MachineReview {
    let mut review = assess(origin, settings, results, decisions);
    if review.verdict == Verdict::Passed && !settings.strict {
        // The requirements cannot tell, because they include accepted outages and omit those of
        // other readings.
        let strict = assess(origin, Settings { strict: true, ..settings }, results, decisions);
        review.has_unwatched_outage = strict.verdict != Verdict::Passed;
    }
    review
}

fn assess(
    (format, machine): (Format, &Machine),
    settings: Settings,
    results: &[SearchResult],
    decisions: &Decisions,
) -> MachineReview {
    let mut review = unsearched(machine, decisions);
    let answers = &decisions.answers[..];
    let (Some(workflow), Some(first)) = (machine.workflow(), results.first()) else {
        return review;
    };

    let importer = formats::importer(format, workflow);
    let is_defect = |it: &Finding| {
        it.kind.is_defect() || (settings.strict && it.kind == FindingKind::MustAlert)
    };
    let outcomes_without = |it: &[_]| outcomes(importer, machine, results, is_defect, it);
    let outcomes = outcomes_without(&[]);
    let is_searched = results.len() == readings(machine).count();
    let is_certain =
        |it: &Finding| is_searched && questions::is_common(workflow, it, &outcomes, answers);

    let (covered, others) = refine(importer, workflow, &first.findings, &decisions.accepted);
    let found = covered.into_iter().chain(others).map(|found| manual::reword(workflow, found));
    let (defects, mut requirements): (Vec<_>, Vec<_>) = found.partition(is_defect);
    requirements.extend(crate::code::findings::awaited_signal(workflow));
    requirements.sort_by_key(is_listed_last);

    let describe = |it: &Finding| decisions.describe(importer, workflow, it, machine);
    let mut certain = Vec::new();
    for defect in defects {
        if let Some(acceptance) = covering(&decisions.accepted, workflow, &defect).cloned() {
            review.accepted.push(AcceptedFinding { finding: describe(&defect), acceptance });
        } else if is_certain(&defect) {
            let tasks = decisions::tasks(workflow, &defect);
            review.defects.push(FindingReport { tasks, ..describe(&defect) });
            certain.push(defect);
        }
    }

    // Only an acceptance that the report lists applies to the other readings.
    let listed: Vec<_> = review.accepted.iter().map(|it| it.acceptance.clone()).collect();
    let outcomes = if listed.is_empty() { outcomes } else { outcomes_without(&listed) };
    review.questions = questions::open(answers, &outcomes, workflow.has_more_alternatives());
    questions::add_refusals(&mut review.questions, workflow, &certain, answers, &outcomes);

    review.services = services(workflow, &requirements);
    review.manual_checks = manual::list(workflow, &requirements);
    review.readings = results.len();
    review.evidence =
        Evidence::new(workflow, (&certain, &requirements), (results, answers), is_defect);

    review.requirements = requirements.iter().map(describe).collect();
    review.states = results.iter().map(|it| it.states).fold(0, u32::saturating_add);
    review.bounds.splice(..0, stated_bounds(importer, workflow, settings));
    review.stopped_early = !is_searched || results.iter().any(|it| !it.is_complete);

    let outages = requirements.iter().filter(|it| it.kind == FindingKind::MustAlert);
    review.accepted_outages =
        outages.filter_map(|it| covering(&decisions.accepted, workflow, it)).cloned().collect();

    let pass = Pass::new(workflow, &requirements, decisions.waivers.as_deref());
    review.omits_handover = format == Format::Saga && !pass.hands_over;
    decisions.add_caveats(&mut review);
    decisions.warn_of_unused(&mut review);
    judge(importer, &review, workflow, &outcomes, decisions, settings, pass).write(&mut review);
    review
}

/// Returns whether a requirement is on people or alerts, and so comes after those on services.
fn is_listed_last(requirement: &Finding) -> bool {
    is_on_people(requirement.kind) || requirement.kind == FindingKind::MustDeliverAlert
}

/// Returns the defects of each reading, except the accepted ones.
fn outcomes<'a>(
    importer: &dyn Importer,
    machine: &'a Machine,
    results: &[SearchResult],
    is_defect: impl Fn(&Finding) -> bool,
    accepted: &[Acceptance],
) -> Vec<Outcome<'a>> {
    let outcome = |(workflow, result): (&'a Workflow, &SearchResult)| {
        let (_, mut defects) = refine(importer, workflow, &result.findings, accepted);
        defects.retain(&is_defect);
        Outcome::new(workflow, defects)
    };
    readings(machine).zip(results).map(outcome).collect()
}

/// Returns the accepted findings and the others, with their precise causes. They are separated
/// before repetitions are dropped. Otherwise, an accepted finding could hide that of a copy of its
/// state which leaves other steps applied.
fn refine(
    importer: &dyn Importer,
    workflow: &Workflow,
    findings: &[Finding],
    accepted: &[Acceptance],
) -> (Vec<Finding>, Vec<Finding>) {
    let is_accepted = |finding: &Finding| {
        !accepted.is_empty()
            && importer
                .refine(workflow, std::slice::from_ref(finding))
                .iter()
                .all(|it| covering(accepted, workflow, it).is_some())
    };
    let (covered, others): (Vec<_>, Vec<_>) = findings.iter().cloned().partition(is_accepted);
    let covered = covered.chunks(1).flat_map(|it| importer.refine(workflow, it));
    (covered.collect(), importer.refine(workflow, &others))
}

/// Returns the conclusion of a review that has its findings and questions.
fn judge<'a>(
    importer: &'a dyn Importer,
    review: &MachineReview,
    workflow: &Workflow,
    outcomes: &[Outcome<'_>],
    decisions: &'a Decisions,
    settings: Settings,
    pass: Pass<'a>,
) -> Conclusion<'a> {
    let defects = review.defects.len();
    let accepted = review.accepted.len();
    let undecided = |reason| Conclusion::Undecided { reason, questions: review.questions.len() };
    if defects > 0 {
        Conclusion::of_defects(review, Coverage::of(review))
    } else if review.stopped_early {
        Conclusion::Unfinished { importer, accepted }
    } else if workflow.has_more_alternatives() {
        undecided(Undecided::TooManyReadings)
    } else if !outcomes.iter().any(Outcome::is_sound) {
        undecided(Undecided::NoneSound)
    } else if !outcomes.iter().all(Outcome::is_sound) {
        undecided(Undecided::SomeSound)
    } else if let Some(claim) = &decisions.contradiction {
        Conclusion::Contradicted { claim }
    } else if settings.bounds.steps == 0 {
        Conclusion::WithoutFailures
    } else {
        Conclusion::Passed { pass, accepted }
    }
}

/// Adds the reasons why some runs of code were not checked. Its search is incomplete, so it has not
/// passed.
pub(crate) fn add_gaps(review: &mut MachineReview, gaps: &[Error]) {
    let Some(first) = gaps.first() else { return };
    review.gaps = gaps.into();
    let conclusion = match review.defects.len() {
        0 => Conclusion::Gap(first),
        _ if review.has_guessed_roles => Conclusion::Gap(first),
        _ => Conclusion::of_defects(review, Coverage::Gaps),
    };
    conclusion.write(review);
}

pub(super) fn unsearched(machine: &Machine, decisions: &Decisions) -> MachineReview {
    let conclusion = match &machine.model {
        Model::Invalid(error) => Conclusion::Invalid(error),
        Model::NotASaga(reason) => Conclusion::NotASaga(reason),
        Model::Saga(_) => Conclusion::Unsearched,
    };
    let (summary, headline) = conclusion.describe();
    MachineReview {
        name: machine.name.clone(),
        line: match &machine.model {
            Model::Invalid(error) if error.line != 0 => error.line,
            _ => machine.line,
        },
        verdict: conclusion.verdict(),
        summary,
        bounds: machine.notes.clone(),
        assumptions: machine.assumptions.clone(),
        defects: Vec::new(),
        requirements: Vec::new(),
        states: 0,
        headline,
        questions: Vec::new(),
        gaps: Vec::new(),
        cautions: Vec::new(),
        snippets: Vec::new(),
        assumed_outcomes: Vec::new(),
        caveats: Vec::new(),
        accepted_caveats: Vec::new(),
        assumed_fields: None,
        has_unwatched_outage: false,
        services: Vec::new(),
        stopped_early: machine.workflow().is_some(),
        accepted: Vec::new(),
        warnings: decisions.warnings.clone(),
        source_warnings: decisions.source_warnings.clone(),
        contradicted: decisions.contradiction.is_some(),
        has_guessed_roles: false,
        rests_on_caveats: false,
        rests_on_questions: false,
        omits_handover: false,
        accepted_outages: Vec::new(),
        readings: 0,
        table: None,
        manual_checks: Vec::new(),
        fixes: Vec::new(),
        evidence: Evidence::default(),
    }
}

fn services(workflow: &Workflow, requirements: &[Finding]) -> Vec<ServiceRequirements> {
    let service_of =
        |state: Option<StateId>| workflow.callee(state?).map(|it| workflow.service_of(it));
    let group = |(index, service): (u8, &String)| {
        let own = (0..requirements.len()).filter(|it| {
            service_of(requirements[*it].state) == Some(index)
                && !is_on_people(requirements[*it].kind)
        });
        ServiceRequirements { service: service.clone(), requirements: own.collect() }
    };

    let others = [
        ("Your process", FindingKind::MustNotCrash),
        ("The caller", FindingKind::MustCheckOutcome),
        ("The person who is alerted", FindingKind::MustFinishRollback),
    ];
    let others = others.map(|(name, kind)| ServiceRequirements {
        service: name.into(),
        requirements: (0..requirements.len()).filter(|it| requirements[*it].kind == kind).collect(),
    });
    let all = others.into_iter().chain((0..=u8::MAX).zip(workflow.services()).map(group));
    all.filter(|it| !it.requirements.is_empty()).collect()
}

fn stated_bounds(
    importer: &dyn Importer,
    workflow: &Workflow,
    Settings { bounds, outage, .. }: Settings,
) -> Vec<String> {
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

    if bounds.steps > 0 && workflow.has_further_failures() {
        stated.push(format!(
            "One more may fail for each fallback that a run has called, up to {}. A fallback is a step or a request that only a failure reaches",
            Workflow::MAX_FURTHER_FAILURES
        ));
    }
    if outage && bounds.compensations > 0 {
        stated.push("A failing compensation may instead fail on every attempt".into());
    }

    let definition = workflow.definition();
    stated.extend(definition.deadline.map(|_| "The deadline may pass in addition".into()));
    stated.extend(definition.cancellation.map(|_| "The user may cancel in addition".into()));
    stated.extend(importer.limits(workflow).into_iter().map(String::from));
    if !workflow.alternatives().is_empty() {
        let readings = workflow.alternatives().len() + 1;
        stated.push(format!("{readings} readings of the uncertain assumptions were searched"));
    }
    stated
}
