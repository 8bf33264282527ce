//! Suggests a change to a saga file for each defect.

use coordinator_workflow::{
    Finding, FindingKind, Interruption, Move, Role, TaskId, TaskSet, Workflow,
};

use crate::assumptions::{list, scalar};

pub(crate) fn fix(workflow: &Workflow, finding: &Finding) -> String {
    let moves = || finding.run.moves.iter().rev();
    let interruption =
        moves().find_map(|it| if let Move::Interrupt(it) = it { Some(*it) } else { None });
    let failed = moves().find_map(|it| match *it {
        Move::Finish { task, failure: Some(_) } if workflow.is_forward(task) => Some(task),
        _ => None,
    });
    let task = finding.state.and_then(|state| workflow.callee(state));
    let name = task.map_or("", |task| &workflow.task(task).name);
    match (finding.kind, task, interruption) {
        (FindingKind::NoTimeout, Some(task), _) => {
            format!("{}, or for every task in `defaults`", set(workflow, task, "timeout: 30s"))
        }
        (FindingKind::NotIdempotent, Some(task), _) => format!(
            "{}, once its service ignores a repeated idempotency key",
            set(workflow, task, "idempotent: true")
        ),
        (FindingKind::NoCompensation, ..) => format!(
            "Set `compensation: {}` on {name}. If it cannot be undone, {}; if it changes nothing, set `effect: false`",
            scalar(&format!("Undo{name}")),
            if workflow.pivots().is_empty() { "set `pivot: true`" } else { "run it after the pivot" }
        ),
        (FindingKind::FailedCompensation, Some(task), _) => set(workflow, task, "retries: forever"),
        (_, _, Some(interruption)) => {
            let (key, example) = match interruption {
                Interruption::Deadline => ("deadline", "after: 10m, "),
                Interruption::Cancellation => ("cancellation", ""),
            };
            format!(
                "Set `compensate: started` on {key}, as in `{key}: {{ {example}compensate: started }}`, \
                 so that the steps in progress are compensated too"
            )
        }
        (FindingKind::UnknownPivot | FindingKind::FailureAfterPivot, ..)
            if let (Some(pivot), Some(failed)) = (workflow.pivots().iter().next(), failed) =>
        {
            after_pivot(workflow, pivot, failed)
        }
        _ => "Set `compensate: started` at the top level, because a step that has not reported success may still \
              have taken effect"
            .into(),
    }
}

/// Describes a setting, with an example for the calls that are usually written as a bare name.
fn set(workflow: &Workflow, task: TaskId, setting: &str) -> String {
    let name = &workflow.task(task).name;
    let key = match workflow.task(task).role {
        Role::Compensation(_) => "compensation",
        Role::Handover => "handover",
        Role::Step { .. } | Role::NoEffect => return format!("Set `{setting}` on {name}"),
    };
    format!("Set `{setting}` on {name}, as in `{key}: {{ name: {}, {setting} }}`", scalar(name))
}

fn after_pivot(workflow: &Workflow, pivot: TaskId, failed: TaskId) -> String {
    // Lanes are numbered like their tasks, and wait only for earlier lanes.
    let lanes = workflow.state(workflow.definition().start).kind.lanes();
    let (mut committed, mut others, mut implied) =
        (TaskSet::one(pivot), TaskSet::EMPTY, TaskSet::EMPTY);
    for (task, lane) in workflow.task_ids().zip(lanes).filter(|(task, _)| *task != pivot) {
        let after: TaskSet = lane.after.iter().copied().map(TaskId).collect();
        if (after & committed).is_empty() {
            others.insert(task);
            implied = implied | after;
        } else {
            committed.insert(task);
        }
    }
    if committed.contains(failed) {
        let setting = set(workflow, failed, "retries: forever");
        return format!(
            "{setting}, or name a task that alerts a person, as in `handover: OpenTicket`"
        );
    }
    let after = list((others - implied).iter().map(|task| &workflow.task(task).name));
    let setting = set(workflow, pivot, &format!("after: {after}"));
    format!("{setting}, so that no other step can fail while the pivot runs")
}
