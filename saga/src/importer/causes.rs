//! Names the causes that a search sees only as a failure, because an importer has modelled them
//! with ordinary states.

use coordinator_workflow::{Event, Finding, FindingKind, Kind, Move, State, Workflow};

use crate::encoding::{
    EngineFailure, engine_failure, gated_reader, origin, starved_at, starved_name, starved_reader,
};

/// Returns the findings with their precise causes, and without those that repeat another for a copy
/// of its state.
pub(crate) fn refine(workflow: &Workflow, findings: &[Finding]) -> Vec<Finding> {
    let has_markers = workflow.definition().states.iter().any(|it| marker(it).is_some());
    let mut refined: Vec<Finding> = Vec::new();
    for finding in findings {
        let cause = || {
            not_awaited(workflow, finding)
                .or_else(|| at_gate(workflow, finding))
                .or_else(|| without_output(workflow, finding))
                .or_else(|| has_markers.then(|| marked(workflow, finding)).flatten())
        };
        let finding = match finding
            .kind
            .is_defect()
            .then(cause)
            .flatten()
            .or_else(|| inflates(workflow, finding))
        {
            Some((kind, message)) => {
                // The step that had no effect tells this defect from a repeated update of the same
                // task.
                let is_void = finding.kind == FindingKind::MustTolerateNothingToUndo;
                let missing = match finding.state.and_then(|state| workflow.callee(state)) {
                    Some(task) if is_void => workflow.opposites(task),
                    _ => finding.missing,
                };
                Finding { kind, message, missing, ..finding.clone() }
            }
            None => finding.clone(),
        };

        let source = |finding: &Finding| finding.state.map(|state| origin(workflow, state));
        let is_same = |other: &Finding| {
            (other.kind, other.line, source(other))
                == (finding.kind, finding.line, source(&finding))
                && (other.kind != FindingKind::NotIdempotent
                    || other.missing.is_empty() == finding.missing.is_empty())
        };
        if !refined.iter().any(is_same) {
            refined.push(finding);
        }
    }
    refined
}

/// Recognises a counter update that can run with nothing to undo. Such an update cannot tolerate
/// that, so the requirement becomes a defect.
fn inflates(workflow: &Workflow, finding: &Finding) -> Option<(FindingKind, String)> {
    if finding.kind != FindingKind::MustTolerateNothingToUndo {
        return None;
    }

    let state = finding.state?;
    let task = workflow.task(workflow.callee(state)?);
    (origin(workflow, state).accumulates && task.idempotent == Some(false)).then(|| {
        let reason = "its update also applies if the step had no effect";
        let message = format!("{} can give back what was never taken: {reason}", task.name);
        (FindingKind::NotIdempotent, message)
    })
}

fn marker(state: &State) -> Option<EngineFailure> {
    engine_failure(state).or_else(|| starved_reader(state).map(|_| EngineFailure::LostInput))
}

/// Recognises a state on the successful path that lacks its input.
fn at_gate(workflow: &Workflow, finding: &Finding) -> Option<(FindingKind, String)> {
    let stay = workflow.stay_applied(finding.applied);
    if finding.kind == FindingKind::NoCompensation && finding.failures == 0 {
        let reader = finding.run.moves.iter().find_map(|it| starved_at(workflow, *it))?;
        let cause = starved_name(reader);
        return Some((finding.kind, format!("{stay}: it has no compensation, and {cause}")));
    }

    let cause = starved_name(gated_reader(workflow, finding.state?)?);
    let consequence = if finding.missing.is_empty() {
        stay
    } else {
        format!("The saga succeeds without {}", workflow.names(finding.missing))
    };
    Some((FindingKind::LostInput, format!("{consequence}: {cause}, so it fails before it starts")))
}

/// Recognises a Seata step whose compensation needs the `Output` that an exception leaves unset.
fn without_output(workflow: &Workflow, finding: &Finding) -> Option<(FindingKind, String)> {
    let (handler, step) = (workflow.state(finding.handler?), workflow.callee(finding.state?)?);
    let is_cause = finding.kind == FindingKind::SkippedCompensation
        && finding.applied.contains(step)
        && matches!(handler.kind, Kind::Pass { .. });
    starved_reader(handler).filter(|_| is_cause)?;

    let (name, stay) = (&workflow.task(step).name, workflow.stay_applied(finding.applied));
    Some((FindingKind::LostInput, format!("{stay}: after {name} fails, {}", handler.name)))
}

fn marked(workflow: &Workflow, finding: &Finding) -> Option<(FindingKind, String)> {
    use FindingKind::{FailedCompensation, SilentOutage, SkippedCompensation, UncompensatedBranch};
    let (name, stay) =
        (&workflow.state(finding.state?).name, workflow.stay_applied(finding.applied));
    let entered =
        |event| if let Event::Entered(it) = event { Some(workflow.state(it)) } else { None };
    let last = finding.run.outcome(workflow).events.into_iter().rev().find_map(entered)?;
    match (marker(last)?, finding.kind) {
        (EngineFailure::HistoryFull, UncompensatedBranch) => Some((
            FindingKind::EndlessLoop,
            format!(
                "{stay}: the loop through {name} has no limit, so it polls until AWS ends the execution"
            ),
        )),
        (
            EngineFailure::LostInput,
            SkippedCompensation | FailedCompensation | SilentOutage | UncompensatedBranch,
        ) => Some((FindingKind::LostInput, format!("{stay}: after {name} fails, {}", last.name))),
        _ => None,
    }
}

/// Recognises a task whose work fails after the task has reported success.
fn not_awaited(workflow: &Workflow, finding: &Finding) -> Option<(FindingKind, String)> {
    let id = workflow.callee(finding.state?)?;
    let task = workflow.task(id);
    let failure = finding.run.moves.iter().rev().find_map(|it| match *it {
        Move::Finish { task: own, failure: Some(index) } if own == id => {
            task.failures.get(usize::from(index))
        }
        _ => None,
    })?;

    // Seata's status `UN` is such a failure too, but comes with its counterpart after the effect.
    let is_alone =
        task.failures.iter().all(|it| it.error.is_some() || it.hangs() || !it.kind.takes_effect());
    let is_unnoticed = failure.error.is_none()
        && !failure.clears
        && failure.kind == coordinator_workflow::FailureKind::Failed;

    let (name, stay) = (&task.name, workflow.stay_applied(finding.applied));
    let consequence = match finding.kind {
        _ if !is_alone || !is_unnoticed => return None,
        FindingKind::IgnoredFailure => format!("The saga succeeds without {name}"),
        FindingKind::FailedCompensation => stay,
        _ => return None,
    };
    Some((
        FindingKind::NotAwaited,
        format!(
            "{consequence}: nothing waits for the work that {name} starts, so its failure goes unnoticed"
        ),
    ))
}
