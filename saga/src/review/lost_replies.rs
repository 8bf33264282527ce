//! Creates a caution for each lost reply that the search excuses, unless the user has accepted it.

use coordinator_workflow::{Finding, FindingKind, Search, Workflow};

use super::decisions::{acceptance, covering};
use crate::{
    Acceptance, Caution, CautionKind,
    code::{advice::offer, findings::refine},
    encoding::source_name,
    error::quoted,
};

/// Returns the cautions for the findings of a search. Only recorded code has any.
pub(super) fn cautions(
    workflow: &Workflow,
    search: &Search,
    findings: &[Finding],
    accepted: &[Acceptance],
) -> Vec<Caution> {
    let lost = findings.iter().filter(|finding| finding.kind == FindingKind::MustCheckOutcome);
    let lost: Vec<_> = lost.cloned().collect();
    if lost.is_empty() {
        return Vec::new();
    }

    // An acceptance names the defect that the run would be without its excuse.
    let defects = [search.unexcused(false), search.unexcused(true)].concat();
    let defects: Vec<_> = defects.chunks(1).flat_map(|one| refine(workflow, one)).collect();
    let lost = refine(workflow, &lost);
    lost.iter().filter_map(|reply| caution(workflow, reply, &defects, accepted)).collect()
}

fn caution(
    workflow: &Workflow,
    reply: &Finding,
    defects: &[Finding],
    accepted: &[Acceptance],
) -> Option<Caution> {
    let state = reply.state?;
    let step = workflow.callee(state)?;
    let mut own = defects.iter().filter(|defect| {
        use FindingKind::{NoCompensation, SkippedCompensation, UncaughtError};
        matches!(defect.kind, NoCompensation | SkippedCompensation | UncaughtError)
            && defect.state == reply.state
            && defect.applied.contains(step)
    });
    if own.clone().any(|defect| covering(accepted, workflow, defect).is_some()) {
        return None;
    }

    let acceptance = own.next().map(|defect| acceptance(workflow, defect));
    let name = quoted(source_name(workflow, state));
    let message = format!("{name} can stay applied while the caller gets its error");
    let offer = acceptance.map(|it| offer(workflow, "the caller checks the outcome", &it));
    let fix = format!("Alert a person when {name} fails{}", offer.unwrap_or_default());
    Some(Caution::new(CautionKind::LostReply, reply.line, &message, &fix))
}
