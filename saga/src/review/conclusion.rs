//! Combines the searches of a state machine's readings into a verdict.

use coordinator_workflow::{Finding, FindingKind, Role, SearchResult, StateId, Workflow};

use super::{
    AcceptedFinding, MachineReview, ServiceRequirements, Settings,
    blame::Evidence,
    decisions::{self, Decisions, covering},
    questions::{self, Outcome},
};
use crate::{
    Acceptance, Error, FindingReport, Format, MAX_READINGS, Machine, MachineReport, Model, Verdict,
    encoding, error::quoted, formats, importer::Importer,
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
    let (defects, mut requirements): (Vec<_>, Vec<_>) =
        covered.into_iter().chain(others).partition(is_defect);
    requirements.extend(crate::code::findings::awaited_signal(workflow));
    let describe = |it: &Finding| FindingReport::new(importer, workflow, it, machine);
    for defect in defects {
        if let Some(acceptance) = covering(&decisions.accepted, workflow, &defect).cloned() {
            let subject = subject(workflow, &defect);
            review.accepted.push(AcceptedFinding {
                finding: describe(&defect),
                acceptance,
                subject,
            });
        } else if is_certain(&defect) {
            review.defect_tasks.push(decisions::tasks(workflow, &defect));
            review.findings.push(defect);
        }
    }
    // Only an acceptance that the report lists applies to the other readings.
    let listed: Vec<_> = review.accepted.iter().map(|it| it.acceptance.clone()).collect();
    let outcomes = if listed.is_empty() { outcomes } else { outcomes_without(&listed) };
    review.questions = questions::open(answers, &outcomes, workflow.has_more_alternatives());
    questions::add_refusals(&mut review.questions, workflow, &review.findings, answers);
    review.services = services(workflow, &requirements);
    review.readings = results.len();
    review.evidence =
        Evidence::new(workflow, (&review.findings, &requirements), (results, answers), is_defect);
    review.subjects =
        review.findings.iter().chain(&requirements).map(|it| subject(workflow, it)).collect();

    let report = &mut review.report;
    report.defects = review.findings.iter().map(describe).collect();
    report.requirements = requirements.iter().map(describe).collect();
    report.states = results.iter().map(|it| it.states).fold(0, u32::saturating_add);
    report.bounds.splice(..0, stated_bounds(importer, workflow, settings));
    review.stopped_early = !is_searched || results.iter().any(|it| !it.is_complete);
    let pass = Pass::new(machine, workflow, &requirements);
    judge(importer, &mut review, workflow, &outcomes, decisions, &pass);
    review
}

/// Returns the defects of each reading, except the accepted ones.
fn outcomes(
    importer: &dyn Importer,
    machine: &Machine,
    results: &[SearchResult],
    is_defect: impl Fn(&Finding) -> bool,
    accepted: &[Acceptance],
) -> Vec<Outcome> {
    let outcome = |(workflow, result): (&Workflow, &SearchResult)| {
        let (_, mut defects) = refine(importer, workflow, &result.findings, accepted);
        defects.retain(&is_defect);
        Outcome::new(workflow, &defects)
    };
    readings(machine).zip(results).map(outcome).collect()
}

/// Returns the accepted findings and the others, with their precise causes. They are separated before repetitions are
/// dropped, so that a copy of a state which leaves other steps applied cannot hide behind an accepted one.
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

/// Sets the verdict of a review that has its findings and questions.
fn judge(
    importer: &dyn Importer,
    review: &mut MachineReview,
    workflow: &Workflow,
    outcomes: &[Outcome],
    decisions: &Decisions,
    pass: &Pass<'_>,
) {
    let is_complete = !review.stopped_early;
    let accepted = &review.accepted;
    if is_complete {
        let unused = decisions
            .accepted
            .iter()
            .filter(|own| own.kind != FindingKind::MustAlert || pass.unwatched.is_empty())
            .filter(|own| !accepted.iter().any(|it| it.acceptance.covers(own.kind, &own.tasks)));
        review.warnings.extend(unused.map(decisions::unmatched));
    }
    let report = &mut review.report;
    let is_open = workflow.has_more_alternatives() || !outcomes.iter().all(Outcome::is_sound);
    let (verdict, summary, headline) = match (report.defects.len(), is_complete) {
        (0, false) => unfinished(importer, accepted.len()),
        (0, true) if is_open => undecided(workflow, review.questions.len(), outcomes),
        (0, true) => match &decisions.contradiction {
            Some(claim) => (
                Verdict::Inconclusive,
                format!(
                    "Inconclusive: the answer to {} contradicts the task's role",
                    quoted(claim)
                ),
                "An answer contradicts the definition".into(),
            ),
            None => pass.describe(accepted.len()),
        },
        (defects, _) => {
            let more =
                if is_complete { "" } else { "; the search stopped early, so there may be more" };
            let headline = format!("This saga can end half done in {}", count(defects, "way"));
            (Verdict::Defects, format!("Found {}{more}", count(defects, "defect")), headline)
        }
    };
    (report.verdict, report.summary, review.headline) = (verdict, summary, headline);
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

fn unsearched(machine: &Machine, decisions: &Decisions) -> MachineReview {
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
        accepted: Vec::new(),
        warnings: decisions.warnings.clone(),
        defect_tasks: Vec::new(),
        contradicted: decisions.contradiction.is_some(),
        readings: 0,
        fixes: Vec::new(),
        findings: Vec::new(),
        evidence: Evidence::default(),
    }
}

fn unfinished(importer: &dyn Importer, accepted: usize) -> (Verdict, String, String) {
    let reason = if accepted > 0 {
        "the search found only accepted defects, but did not try every run"
    } else {
        importer.unfinished()
    };
    let headline = "The check stopped before it had tried every run";
    (Verdict::Inconclusive, format!("Inconclusive: {reason}"), headline.into())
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

/// Returns the name and the items of the state that a finding is about, or an empty string.
fn subject(workflow: &Workflow, finding: &Finding) -> String {
    let origin = finding.state.map(|it| encoding::origin(workflow, it)).unwrap_or_default();
    origin.items.iter().fold(origin.name, |name, item| format!("{name}[{item}]"))
}

/// The conditions on which a saga passes.
struct Pass<'a> {
    /// The compensations whose outage alerts nobody.
    unwatched: Vec<&'a str>,
    /// The number of requirements on the services.
    requirements: usize,
    hands_over: bool,
    has_placeholder: bool,
    survives_crash: bool,
}

impl<'a> Pass<'a> {
    fn new(machine: &Machine, workflow: &'a Workflow, requirements: &[Finding]) -> Self {
        let alerts = requirements.iter().filter(|it| it.kind == FindingKind::MustAlert);
        let tasks = alerts.filter_map(|it| workflow.callee(it.state?));
        Self {
            unwatched: tasks.map(|it| &*workflow.task(it).name).collect(),
            requirements: requirements
                .iter()
                .filter(|it| it.kind != FindingKind::MustNotCrash)
                .count(),
            hands_over: workflow.definition().tasks.iter().any(|it| it.role == Role::Handover),
            has_placeholder: encoding::has_placeholder(&machine.notes),
            survives_crash: workflow.survives_crash(),
        }
    }

    /// Returns the verdict, the summary and the headline.
    fn describe(&self, accepted: usize) -> (Verdict, String, String) {
        let when = |condition: bool, text: &str| String::from(if condition { text } else { "" });
        let topic = |conjunction: &str| {
            let text = format!(", {conjunction} the alert's topic is still a placeholder");
            when(self.has_placeholder, &text)
        };
        let (summary, headline) = if accepted > 0 {
            let defects = count(accepted, "accepted defect");
            let topic = topic("but");
            (
                format!("Found {defects}, and no other within the bounds{topic}"),
                format!("This saga has {defects}"),
            )
        } else if self.unwatched.is_empty() {
            let start = "No run within the bounds ends half done";
            let condition =
                format!(", if the services meet {}", count(self.requirements, "requirement"));
            let condition = when(self.requirements > 0, &condition);
            let alert = when(self.hands_over, " without an alert");
            let crash = when(!self.survives_crash, ", unless its process crashes");
            let topic = topic("but");
            (format!("{start}{condition}{topic}"), format!("{start}{alert}{topic}{crash}"))
        } else {
            let task = if let [only] = self.unwatched[..] { only } else { "a compensation" };
            let alert =
                format!("but someone must be alerted if {task} keeps failing{}", topic("and"));
            let crash = when(!self.survives_crash, " unless its process crashes");
            (format!("No defect within the bounds, {alert}"), format!("No defect{crash}, {alert}"))
        };
        let crash = ". A plain function does not survive a crash of its own process";
        (Verdict::Passed, summary + &when(!self.survives_crash, crash), headline)
    }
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

pub(crate) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}
