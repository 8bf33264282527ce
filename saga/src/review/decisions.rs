//! Compares a user's answers and acceptances with a state machine.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use coordinator_workflow::{Finding, FindingKind, Search, SearchResult, TaskSet, Workflow};

use super::{MachineReview, Question};
use crate::{
    Acceptance, Assumptions, Document, FindingReport, Format, Machine, Model, TaskRole,
    caveat::Reliance,
    code::advice::offer,
    encoding::source_name,
    error::{printable, quoted, suggestion},
    formats::{self, Asked},
    importer::Importer,
    premise::{ALARM, Premise},
    readings::{Answers, Doubt},
};

/// The maximum number of warnings about unused answers, and of those about unknown state machines.
const MAX_WARNINGS: usize = 20;

/// The inputs of a conclusion, other than the model and its searches.
#[derive(Default)]
pub(crate) struct Decisions {
    /// The answers that lead to each reading.
    pub(super) answers: Vec<Answers>,
    pub(super) accepted: Vec<Acceptance>,
    /// The acceptances that name a field, and so are about caveats.
    pub(super) accepted_reads: Vec<Acceptance>,
    pub(super) reliance: Reliance,
    /// The premises that have no answer.
    pub(super) premises: Vec<Question>,
    /// A premise that the user has denied, and that calls for a change.
    pub(super) denied: Option<Premise>,
    pub(super) has_alarm: Option<bool>,
    pub(super) is_saga: Option<bool>,
    pub(super) warnings: Vec<String>,
    pub(super) source_warnings: Vec<crate::Error>,
    /// The first claim whose answer contradicts the model.
    pub(super) contradiction: Option<String>,
    /// The failures that a declaration rules out, as a clause for the summary of a pass.
    pub(super) waivers: Option<String>,
}

impl Decisions {
    pub(super) fn new(
        document: &Document,
        machine: &Machine,
        saved: &Assumptions,
        (answers, claims, source_warnings, reliance): Asked,
    ) -> Self {
        let names = || document.machines.iter().map(|machine| &*machine.name);
        let keys: BTreeSet<_> = saved.answers.keys().chain(saved.accepted.keys()).collect();
        let unknown = keys.into_iter().filter(|name| names().all(|known| known != *name));
        let warnings = unknown.take(MAX_WARNINGS).map(|name| {
            let hint = suggestion(name, names());
            let name = quoted(name);
            format!("The answers and acceptances for {name} are not used: the file has no such state machine{hint}")
        });

        let acceptances = saved.acceptances(&machine.name).iter().cloned();
        let (accepted_reads, accepted) = acceptances.partition(|it| it.field.is_some());
        let (premises, denied) = reliance.premises.settle(saved, &machine.name);
        let mut decisions = Self {
            answers,
            accepted,
            accepted_reads,
            reliance,
            premises,
            denied,
            has_alarm: saved.answer(&machine.name, ALARM),
            // Only Step Functions also runs workflows that are not meant as sagas.
            is_saga: match document.format {
                Format::StepFunctions => saved.answer(&machine.name, Question::IS_SAGA),
                Format::Saga | Format::Seata | Format::Code => Some(true),
            },
            warnings: warnings.collect(),
            source_warnings,
            ..Self::default()
        };
        if saved.answers.contains_key(&machine.name) && !matches!(machine.model, Model::Invalid(_))
        {
            decisions.compare(machine, saved, &claims);
        }
        decisions
    }

    /// Returns the decisions about a model that has no definition, and so is certainly a saga.
    pub(super) fn of_model() -> Self {
        Self { is_saga: Some(true), ..Self::default() }
    }

    /// Returns the result of a search. A finding shows only one of its runs, so once it is
    /// accepted, the runs that affect other steps or have other causes become findings of their
    /// own.
    pub(super) fn result(
        &self,
        format: Format,
        workflow: &Workflow,
        search: &Search,
    ) -> SearchResult {
        let mut result = search.result();
        if self.accepted.is_empty() {
            return result;
        }

        let importer = formats::importer(format, workflow);
        let refine = |finding: &Finding| {
            importer
                .refine(workflow, std::slice::from_ref(finding))
                .pop()
                .unwrap_or_else(|| finding.clone())
        };
        let acceptance = |finding: &Finding| covering(&self.accepted, workflow, &refine(finding));
        restore_accepted(&mut result.findings, search, acceptance);
        let mut listed: Vec<_> = result.findings.iter().map(refine).collect();

        let open = result.findings.iter().zip(&listed);
        let open: Vec<_> = open
            .filter(|(_, refined)| covering(&self.accepted, workflow, refined).is_none())
            .collect();
        if open.len() == listed.len() {
            return result;
        }

        let mut variants = search.variants();
        variants.retain(|variant| !open.iter().any(|(shown, _)| stands_for(shown, variant)));
        // A variant is dropped if earlier ones cover its steps, so defects and larger variants come
        // first.
        variants.sort_by_key(|variant| (!variant.kind.is_defect(), Reverse(steps(variant).len())));
        for variant in variants {
            let refined = refine(&variant);
            if !is_repetition(workflow, &refined, &listed) {
                listed.push(refined);
                result.findings.push(variant);
            }
        }
        result
    }

    /// Describes a finding. The advice for an open outage in code names the entry that accepts it.
    pub(super) fn describe(
        &self,
        importer: &dyn Importer,
        workflow: &Workflow,
        finding: &Finding,
        machine: &Machine,
    ) -> FindingReport {
        let mut report = FindingReport::new(importer, workflow, finding, machine);
        if finding.kind == FindingKind::MustAlert
            && covering(&self.accepted, workflow, finding).is_none()
        {
            let condition = "someone watches for this error";
            report.fix += &offer(workflow, condition, &acceptance(workflow, finding));
        }
        report
    }

    /// Adds the doubts about the data, and warns of the acceptances that match none.
    pub(super) fn add_caveats(&self, review: &mut MachineReview) {
        (review.caveats, review.accepted_caveats) = self.reliance.settle(&self.accepted_reads);
        review.assumed_fields = self.reliance.assumption();

        let used = || review.accepted_caveats.iter().filter_map(|it| it.acceptance.as_ref());
        for unused in self.accepted_reads.iter().filter(|own| used().all(|it| it != *own)) {
            let identity = printable(&unused.identity());
            review.warnings.push(format!(
                "The acceptance `{identity}` matches no caveat: correct or remove it"
            ));
        }
    }

    /// Warns of the acceptances that a complete search has not needed, and that a strict one would
    /// not need either.
    pub(super) fn warn_of_unused(&self, review: &mut MachineReview) {
        if review.stopped_early {
            return;
        }

        let used: Vec<_> = review.used_acceptances().cloned().collect();
        let unused = self
            .accepted
            .iter()
            .filter(|own| !used.iter().any(|acceptance| acceptance.covers(own.kind, &own.tasks)));

        let warning = |identity| {
            format!("The acceptance `{identity}` matches no defect: correct or remove it")
        };
        review.warnings.extend(unused.map(|acceptance| printable(&warning(acceptance.identity()))));
    }

    fn compare(&mut self, machine: &Machine, saved: &Assumptions, claims: &BTreeSet<String>) {
        let facts = facts(machine);
        let mut unused = Vec::new();
        for (claim, answer) in
            saved.answers(&machine.name).filter(|&(claim, _)| !claims.contains(claim))
        {
            match facts.get(claim) {
                None if self.reliance.premises.knows(claim) => {}
                None => unused.push(claim),
                Some(fact) if *fact == answer => {}
                Some(_) => {
                    self.contradiction.get_or_insert_with(|| claim.into());
                    self.warnings.push(format!("The answer to {} contradicts the task's role: remove the answer, or correct the role", quoted(claim)));
                }
            }
        }

        for claim in unused.into_iter().take(MAX_WARNINGS).map(quoted) {
            let known = claims
                .iter()
                .chain(facts.iter().filter(|(_, is_true)| **is_true).map(|(fact, _)| fact));
            let nearest = known
                .map(|other| quoted(other))
                .min_by_key(|other| strsim::osa_distance(other, &claim));
            let hint = nearest.map_or_default(|other| format!("; the nearest claim is {other}"));
            self.warnings.push(format!("The answer to {claim} matches no question{hint}"));
        }
    }
}

/// Adds the accepted defects of code that a requirement now excuses, so that their acceptances keep
/// their effect.
fn restore_accepted<'a>(
    findings: &mut Vec<Finding>,
    search: &Search,
    acceptance: impl Fn(&Finding) -> Option<&'a Acceptance>,
) {
    for are_variants in [false, true] {
        for old in search.unexcused(are_variants) {
            let Some(own) = acceptance(&old) else { continue };
            if findings.iter().any(|finding| acceptance(finding) == Some(own)) {
                continue;
            }

            // The accepted run stood for the others with its cause. Those that it does not cover
            // return as variants.
            let is_replaced = |finding: &Finding| {
                !are_variants
                    && (finding.kind, finding.state) == (old.kind, old.state)
                    && acceptance(finding).is_none()
            };
            findings.retain(|finding| !is_replaced(finding));
            let place = findings.iter().position(|finding| {
                !finding.kind.is_defect()
                    || (finding.failures, finding.line) > (old.failures, old.line)
            });
            findings.insert(place.unwrap_or(findings.len()), old);
        }
    }
}

/// Returns whether a finding that is shown and not accepted makes a variant redundant.
fn stands_for(shown: &Finding, variant: &Finding) -> bool {
    use FindingKind::{FailedCompensation, MustAlert, SilentOutage};
    shown.state == variant.state
        && (shown.kind == variant.kind
            || matches!(
                (shown.kind, variant.kind),
                (FailedCompensation, SilentOutage | MustAlert) | (SilentOutage, MustAlert)
            ))
}

/// Returns whether a variant adds nothing to the listed findings.
fn is_repetition(workflow: &Workflow, variant: &Finding, listed: &[Finding]) -> bool {
    let own = tasks(workflow, variant);
    let alike = listed.iter().filter(|finding| match variant.kind {
        FindingKind::MustAlert => stands_for(finding, variant),
        kind => {
            (finding.kind, finding.state, finding.handler) == (kind, variant.state, variant.handler)
        }
    });
    alike.fold(steps(variant), |rest, finding| rest - steps(finding)).is_empty()
        || listed
            .iter()
            .any(|finding| finding.kind == variant.kind && tasks(workflow, finding) == own)
}

/// Returns the steps that a saga completes without, or else those that stay applied.
fn steps(finding: &Finding) -> TaskSet {
    if finding.missing.is_empty() { finding.applied } else { finding.missing }
}

/// Returns the truth of each claim that the roles settle.
fn facts(machine: &Machine) -> BTreeMap<String, bool> {
    let mut facts = BTreeMap::new();
    let undoes = |task: &str, step: &str| Doubt::undoes((task, 0), step, true).claim;
    let Some(workflow) = machine.workflow() else { return facts };

    if machine.assumptions.is_empty() {
        let name = |task| &*workflow.task(task).name;
        for step in workflow.steps().iter() {
            facts.insert(Doubt::effect((name(step), 0)).claim, true);
            facts.extend(
                workflow.opposites(step).iter().map(|task| (undoes(name(task), name(step)), true)),
            );
        }
    }

    let rows = || machine.assumptions.iter().filter(|row| !row.is_uncertain());
    for row in rows() {
        let role = row.assumption.role;
        if role == TaskRole::Handover {
            facts.insert(Doubt::alerts((&row.task, 0)).claim, true);
        } else if role != TaskRole::Compensation {
            facts.insert(Doubt::effect((&row.task, 0)).claim, role.is_step());
        }
        for step in rows().filter(|step| step.assumption.role.is_step()) {
            facts.insert(undoes(&row.task, &step.task), row.assumption.undoes.contains(&step.task));
        }
    }
    facts
}

/// Returns the [tasks](Acceptance::tasks) that identify a defect.
pub(super) fn tasks(workflow: &Workflow, finding: &Finding) -> Vec<String> {
    let blamed = finding.state.map(|state| source_name(workflow, state));
    let others: BTreeSet<_> = steps(finding)
        .iter()
        .map(|step| source_name(workflow, workflow.caller(step)))
        .filter(|name| Some(*name) != blamed || finding.kind != FindingKind::NoCompensation)
        .collect();
    blamed.into_iter().chain(others).map(String::from).collect()
}

/// Returns the acceptance that would cover a defect, without a reason.
pub(super) fn acceptance(workflow: &Workflow, finding: &Finding) -> Acceptance {
    let (kind, tasks) = (finding.kind, tasks(workflow, finding));
    Acceptance { kind, tasks, caveat: None, field: None, reason: String::new() }
}

/// Returns the acceptance that covers a defect.
pub(super) fn covering<'a>(
    all: &'a [Acceptance],
    workflow: &Workflow,
    finding: &Finding,
) -> Option<&'a Acceptance> {
    let tasks = tasks(workflow, finding);
    all.iter()
        .find(|acceptance| acceptance.is_specific() && acceptance.covers(finding.kind, &tasks))
}
