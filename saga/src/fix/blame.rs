//! Identifies findings across the versions of a file, by the state that they blame.

use std::collections::BTreeSet;

use coordinator_workflow::{Finding, FindingKind, SearchResult, StateId, Workflow};

use crate::{MachineReview, readings::Answers, report::causes::original};

/// The name of a state in the source, if one is blamed, and the kind of problem.
///
/// An edit can turn one way of mishandling a failure into another, so all of those count as `UncaughtError`.
pub(super) type Blame = (Option<String>, FindingKind);
pub(super) type Blames = BTreeSet<Blame>;

/// The results of a state machine's searches that fixes need.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Evidence {
    /// The certain defects, in the order of the report.
    pub(super) defects: Vec<(Blame, Finding)>,
    /// The `MustAlert` requirements, with their indices in the report.
    pub(super) alerts: Vec<(usize, Blame, Finding)>,
    /// The defects of every reading.
    pub(super) possible: Blames,
    /// The defects and the `MustAlert` requirements of every reading.
    pub(super) unresolved: Blames,
    /// The claims of the doubts that have no answer.
    pub(super) doubts: BTreeSet<String>,
    /// Whether every reading was searched to its end.
    pub(super) is_complete: bool,
}

impl Evidence {
    /// Collects the certain defects and the requirements of a workflow, and the results of its readings.
    pub(crate) fn new(
        workflow: &Workflow,
        (defects, requirements): (&[Finding], &[Finding]),
        (results, answers): (&[SearchResult], &[Answers]),
        is_defect: impl Fn(&Finding) -> bool,
    ) -> Self {
        let is_alert = |it: &Finding| it.kind == FindingKind::MustAlert;
        let alerts = requirements.iter().enumerate().filter(|(_, it)| is_alert(it));
        let mut evidence = Self {
            defects: defects.iter().map(|it| (blame(workflow, it), it.clone())).collect(),
            alerts: alerts.map(|(index, it)| (index, blame(workflow, it), it.clone())).collect(),
            doubts: answers.iter().flatten().map(|(doubt, _)| doubt.claim.clone()).collect(),
            is_complete: results.len() > workflow.alternatives().len()
                && results.iter().all(|it| it.is_complete),
            ..Self::default()
        };
        for (reading, result) in [workflow].into_iter().chain(workflow.alternatives()).zip(results)
        {
            for finding in result.findings.iter().filter(|it| is_defect(it) || is_alert(it)) {
                evidence.unresolved.insert(blame(reading, finding));
                evidence.possible.extend(is_defect(finding).then(|| blame(reading, finding)));
            }
        }
        evidence
    }

    /// Returns the findings that an edit may remove.
    pub(super) fn findings(&self) -> impl Iterator<Item = (&Blame, &Finding)> {
        let defects = self.defects.iter().map(|(blame, finding)| (blame, finding));
        defects.chain(self.alerts.iter().map(|(_, blame, finding)| (blame, finding)))
    }
}

fn blame(workflow: &Workflow, finding: &Finding) -> Blame {
    use FindingKind::{NoCompensation, NoTimeout, NotIdempotent, UncaughtError};
    let is_distinct = finding.state.is_none()
        || matches!(finding.kind, NoCompensation | NoTimeout | NotIdempotent);
    let name = finding.state.map(|it| source_name(workflow, it).into());
    (name, if is_distinct { finding.kind } else { UncaughtError })
}

/// Returns the name of a state in the source, without the number of its copy or of its item.
pub(crate) fn source_name(workflow: &Workflow, id: StateId) -> &str {
    let state = workflow.state(id);
    let name = without_items(&state.name);
    // A name in the source can also end in a number in brackets.
    let mut others = workflow.definition().states.iter().filter(|it| it.line == state.line);
    let shorter = original(name);
    let is_copy = shorter != name && others.any(|it| without_items(&it.name) == shorter);
    if is_copy { shorter } else { name }
}

fn without_items(mut name: &str) -> &str {
    while let Some(shorter) = name.strip_suffix("[1]").or_else(|| name.strip_suffix("[2]")) {
        name = shorter;
    }
    name
}

/// Returns whether the remedy for a finding is a handover.
pub(super) const fn needs_handover(finding: &Finding) -> bool {
    use FindingKind::{FailedCompensation, MustAlert, SilentOutage};
    matches!(finding.kind, FailedCompensation | SilentOutage | MustAlert)
}

/// Returns the sets of findings to try to remove with one edit, in order. Handovers are first tried all together.
pub(super) fn groups(review: &MachineReview) -> Vec<Blames> {
    let evidence = &review.evidence;
    let findings = || evidence.findings().filter(|_| evidence.is_complete);
    let handovers = findings().filter(|(_, it)| needs_handover(it));
    let handovers: Blames = handovers.map(|(blame, _)| blame.clone()).collect();
    let mut groups = Vec::new();
    for (blame, finding) in findings() {
        let together = needs_handover(finding).then(|| handovers.clone());
        for group in together.into_iter().chain([Blames::from([blame.clone()])]) {
            if !groups.contains(&group) {
                groups.push(group);
            }
        }
    }
    groups
}
