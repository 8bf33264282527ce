//! The advice for a row to which no finding's advice applies.

use coordinator_workflow::{Move, Role, Run, TaskId, Workflow};

use super::{Harm, replay::Replay};
use crate::encoding::source_name;

/// Returns the advice for a run whose last failure is that of one of these unawaited calls.
pub(super) fn to_await(workflow: &Workflow, run: &Run, unawaited: &[String]) -> Option<String> {
    let name = source_name(workflow, workflow.caller(failed(run).next_back()?));
    unawaited.iter().any(|other| other == name).then(|| {
        format!(
            "Add `await` before {name}, so that the function can handle its failure. If the call is in a \
             `forEach`, also replace that with a `for` loop"
        )
    })
}

/// Returns the advice for the steps that a run leaves behind.
pub(super) fn to_settle(workflow: &Workflow, replay: &Replay, harm: Harm) -> Option<String> {
    if replay.left.is_empty() {
        return None;
    }
    let left = workflow.names(replay.left);
    if harm == Harm::LeftToPerson {
        return Some(format!("Make sure that the person who is alerted settles {left}"));
    }
    let Some(last) = final_step(workflow, replay) else {
        return Some(format!("Undo {left} before the function ends, or alert a person"));
    };

    let name = |task| source_name(workflow, workflow.caller(task));
    let forward = failed(&replay.run).next().map_or_else(
        || "Alert a person on this path".into(),
        |task| format!("Retry {}. If it still fails, alert a person", name(task)),
    );
    Some(format!(
        "{} has completed and has no compensation, so keep the steps before it. {forward}",
        name(last)
    ))
}

/// Returns the last completed step that cannot be undone, if a rollback would go back past it.
fn final_step(workflow: &Workflow, replay: &Replay) -> Option<TaskId> {
    let mut completed = replay.run.moves.iter().filter_map(|&next| match next {
        Move::Finish { task, failure: None } if replay.left.contains(task) => Some(task),
        _ => None,
    });
    let last = completed.rfind(|&task| {
        workflow.opposites(task).is_empty()
            && matches!(workflow.task(task).role, Role::Step { optional: false, .. })
    })?;
    completed.any(|earlier| earlier != last).then_some(last)
}

/// Returns the task of each failed attempt.
fn failed(run: &Run) -> impl DoubleEndedIterator<Item = TaskId> {
    run.moves.iter().filter_map(|&next| match next {
        Move::Finish { task, failure: Some(_) } => Some(task),
        _ => None,
    })
}
