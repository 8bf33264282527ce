//! Identifies findings across the versions of a file, by the state that they blame.

use std::collections::BTreeSet;

use coordinator_workflow::{Finding, FindingKind, SearchResult, Workflow};

use crate::{MachineReview, encoding::source_name, readings::Answers};

/// The name of a state in the source, if one is blamed, and the kind of problem.
///
/// An edit can turn one way of mishandling a failure into another, so all of those count as
/// `UncaughtError`.
pub(crate) type Blame = (Option<String>, FindingKind);
pub(crate) type Blames = BTreeSet<Blame>;

/// The results of a state machine's searches that fixes need.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Evidence {
    /// The certain defects, in the order of the report.
    pub(crate) defects: Vec<(Blame, Finding)>,
    /// The `MustAlert` requirements, with their indices in the report.
    pub(crate) alerts: Vec<(usize, Blame, Finding)>,
    /// The defects of every reading.
    pub(crate) possible: Blames,
    /// The defects and the `MustAlert` requirements of every reading.
    pub(crate) unresolved: Blames,
    /// The claims of the doubts that have no answer.
    pub(crate) doubts: BTreeSet<String>,
    /// Whether every reading was searched to its end.
    pub(crate) is_complete: bool,
}

impl Evidence {
    /// Collects the certain defects and the requirements of a workflow, and the results of its
    /// readings.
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
    pub(crate) fn findings(&self) -> impl Iterator<Item = (&Blame, &Finding)> {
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

/// Returns whether the remedy for a finding is a handover.
pub(crate) const fn needs_handover(kind: FindingKind) -> bool {
    use FindingKind::{FailedCompensation, MustAlert, SilentOutage};
    matches!(kind, FailedCompensation | SilentOutage | MustAlert)
}

/// Returns the sets of findings to try to remove with one edit, in order. Handovers are first tried
/// all together.
pub(crate) fn groups(review: &MachineReview) -> Vec<Blames> {
    let evidence = &review.evidence;
    if !evidence.is_complete {
        return Vec::new();
    }

    let handovers = evidence.findings().filter(|(_, finding)| needs_handover(finding.kind));
    let handovers: Blames = handovers.map(|(blame, _)| blame.clone()).collect();

    let mut groups = Vec::new();
    for (blame, finding) in evidence.findings() {
        let together = needs_handover(finding.kind).then(|| handovers.clone());
        for group in together.into_iter().chain([Blames::from([blame.clone()])]) {
            if !groups.contains(&group) {
                groups.push(group);
            }
        }
    }
    groups
}

/// Returns a blame and the later ones whose findings need the same kind of remedy, in order.
pub(crate) fn alike<'a>(review: &'a MachineReview, own: &Blame) -> Vec<&'a Blame> {
    let later = review.evidence.findings().skip_while(|(blame, _)| *blame != own);
    let mut later = later.map(|(blame, finding)| (blame, needs_handover(finding.kind))).peekable();
    let kind = later.peek().map(|(blame, is_handover)| (blame.1, *is_handover));

    let mut seen = BTreeSet::new();
    later
        .filter(|(blame, is_handover)| Some((blame.1, *is_handover)) == kind && seen.insert(*blame))
        .map(|(blame, _)| blame)
        .collect()
}
