//! Restates the requirements and cautions of a review as the points that only the user can check.

use coordinator_workflow::{Finding, FindingKind, Move, TaskId, Workflow};

use super::ManualCheck;
use crate::{Caution, MachineReview};

/// The kinds of point, with the worst first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    DoubledStep,
    DoubledUndo,
    LeftBehind,
    NeedlessUndo,
    LateRequest,
    Endless,
    Crash,
}

/// Returns one point for each requirement, with the worst first.
pub(crate) fn list(workflow: &Workflow, requirements: &[Finding]) -> Vec<ManualCheck> {
    let check = |(index, finding): (usize, &Finding)| {
        let (rank, fact, harm) = describe(workflow, finding);
        (rank, ManualCheck { fact, harm, line: finding.line, file: None, requirement: Some(index) })
    };
    let mut checks: Vec<_> = requirements.iter().enumerate().map(check).collect();
    checks.sort_by(|(one, _), (other, _)| one.cmp(other));
    checks.into_iter().map(|(_, check)| check).collect()
}

/// Lists the review's cautions after the requests that are sent twice.
pub(crate) fn add_cautions(review: &mut MachineReview) {
    let checks = &mut review.manual_checks;
    checks.retain(|check| check.requirement.is_some());

    let is_repeat = |check: &&ManualCheck| {
        let requirement = check.requirement.and_then(|index| review.requirements.get(index));
        requirement.is_some_and(|finding| finding.kind == FindingKind::MustBeIdempotent)
    };
    let place = checks.iter().take_while(is_repeat).count();
    let check = |Caution { line, file, message, fix, .. }: &Caution| ManualCheck {
        fact: message.clone(),
        harm: fix.clone(),
        line: *line,
        file: file.clone(),
        requirement: None,
    };
    checks.splice(place..place, review.cautions.iter().map(check));
}

/// Corrects the message about an undo that is repeated although it has succeeded, which is not a
/// retry.
pub(crate) fn reword(workflow: &Workflow, mut finding: Finding) -> Finding {
    let Some(task) = repeated_undo(workflow, &finding) else { return finding };
    let start = format!("{} is called again after it has succeeded", workflow.task(task).name);
    match finding.kind {
        FindingKind::MustBeIdempotent => {
            finding.message = format!("{start}, so it must be idempotent");
        }
        FindingKind::NotIdempotent => finding.message = format!("{start}, but is not idempotent"),
        _ => {}
    }
    finding
}

/// Returns the finding's task if it is an undo that the run calls again after its success.
fn repeated_undo(workflow: &Workflow, finding: &Finding) -> Option<TaskId> {
    let task = workflow.callee(finding.state?).filter(|task| !workflow.steps().contains(*task))?;
    let success = Move::Finish { task, failure: None };
    let mut later = finding.run.moves.iter().skip_while(|next| **next != success).skip(1);
    later.any(|next| matches!(next, Move::Finish { task: own, .. } if *own == task)).then_some(task)
}

fn describe(workflow: &Workflow, finding: &Finding) -> (Rank, String, String) {
    let message = finding.message.clone();
    if finding.kind == FindingKind::MustNotCrash {
        let harm = "Nothing then finishes the saga or undoes its steps";
        return (Rank::Crash, "Your process can crash midway".into(), harm.into());
    }
    let Some(task) = finding.state.and_then(|state| workflow.callee(state)) else {
        return (Rank::LeftBehind, message, String::new());
    };

    let name = &workflow.task(task).name;
    let opposites = workflow.names(workflow.opposites(task));
    let is_step = workflow.steps().contains(task);
    let twice = "Unless its service recognises the repeat, it takes effect twice";
    let (rank, fact, harm) = match finding.kind {
        FindingKind::MustBeIdempotent if repeated_undo(workflow, finding).is_some() => {
            (Rank::DoubledUndo, format!("{name} is called again after it has succeeded"), twice)
        }
        FindingKind::MustBeIdempotent => {
            let rank = if is_step { Rank::DoubledStep } else { Rank::DoubledUndo };
            (rank, format!("{name} can be sent twice"), twice)
        }
        FindingKind::MustTolerateNothingToUndo => (
            Rank::NeedlessUndo,
            format!("{name} can run although {opposites} had no effect"),
            "Unless it then does nothing, it reverses something that never happened",
        ),
        FindingKind::MustRejectLateRequest if is_step => (
            Rank::LateRequest,
            format!("{name} can arrive after {opposites}"),
            "Unless its service then rejects it, it stays applied",
        ),
        FindingKind::MustRejectLateRequest => (
            Rank::LateRequest,
            format!("{name} can arrive after {opposites} has run again"),
            "Unless its service then rejects it, it undoes the new request",
        ),
        FindingKind::MustSucceed => (Rank::Endless, message, "Otherwise the saga never ends"),
        FindingKind::MustAlert => (Rank::LeftBehind, message, "Otherwise the saga stays half done"),
        _ => (Rank::LeftBehind, message, ""),
    };
    (rank, fact, harm.into())
}

impl ManualCheck {
    /// The heading of the list.
    pub const HEADING: &str = "Only you can check these";
}
