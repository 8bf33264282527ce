//! Changes the keys of a saga file.

use coordinator_workflow::{FindingKind, Interruption, Role, TaskId, Workflow};

use super::{ALERT, Remedy, TIMEOUT, key, remedy};
use crate::{
    edit::{Case, Change},
    yaml::{
        Node,
        tree::{list, literal, map, string},
    },
};

/// Changes a saga file for a finding. Only the first attempt sets a timeout in `defaults`, or
/// retries a compensation.
pub(crate) fn edit(root: &mut Node, case: &Case<'_>) -> Option<Change> {
    let workflow = case.workflow;
    let name = |task| &*workflow.task(task).name;
    match remedy(workflow, case.finding) {
        Remedy::Timeout(task) => {
            // A default without a line comes from the same edit.
            let default = root.get("defaults").and_then(|it| it.get("timeout"));
            let is_general = case.attempt == 0 && default.is_none_or(|it| it.line == 0);
            let (place, subject) = if is_general {
                (section(root, "defaults", map([]))?, "every task")
            } else {
                (call(root, workflow, task)?, name(task))
            };
            place.set("timeout", string(TIMEOUT));
            let step = format!("Replace `{TIMEOUT}` with the timeout that your orchestrator uses");
            Some(Change::new(format!("Give {subject} a timeout")).leaving(step))
        }
        // Only a change to the service makes it idempotent.
        Remedy::Idempotence(_) => None,
        Remedy::Compensation(task) => declare_compensation(root, case, task),
        // Unlimited retries would never end during an outage, so they are only advice.
        Remedy::Completion(task) | Remedy::Handover(task) => hand_over(root, case, task),
        Remedy::Retries(task) => {
            call(root, workflow, task)?.set("retries", literal("3"));
            Some(Change::new(format!("Retry {}", name(task))))
        }
        Remedy::CompensateStarted(None) => {
            section(root, "compensate", string("started"))?;
            root.set("compensate", string("started"));
            Some(Change::new("Also compensate the steps that have not reported success"))
        }
        Remedy::CompensateStarted(Some(interruption)) => {
            let stop = root.get_mut(key(interruption))?;
            if stop.as_mapping().is_none() {
                let limit =
                    (interruption == Interruption::Deadline).then(|| ("after", stop.clone()));
                *stop = map(limit);
            }
            stop.set("compensate", string("started"));
            Some(Change::new(format!(
                "Compensate every started step after the {}",
                key(interruption)
            )))
        }
        Remedy::Order(pivot, steps) => {
            call(root, workflow, pivot)?
                .set("after", list(steps.iter().map(|it| string(name(it)))));
            Some(Change::new(format!("Start {} only after {}", name(pivot), workflow.names(steps))))
        }
    }
}

fn declare_compensation(root: &mut Node, case: &Case<'_>, task: TaskId) -> Option<Change> {
    let name = &case.workflow.task(task).name;
    let undo = unused(case.workflow, &format!("Undo{name}"))?;
    call(root, case.workflow, task)?.set("compensation", string(&undo));

    if case.is_one_of_many {
        return Some(Change::new("Declare missing compensations").leaving(
            "Implement the new compensations, which the check now assumes to exist. \
             If a step cannot be undone, make it the pivot instead",
        ));
    }
    let step = format!(
        "Implement {undo}, which the check now assumes to exist. If {name} cannot be undone, make it the pivot instead"
    );
    Some(Change::new(format!("Declare a compensation for {name}")).leaving(step))
}

fn hand_over(root: &mut Node, case: &Case<'_>, task: TaskId) -> Option<Change> {
    let (workflow, name) = (case.workflow, &case.workflow.task(task).name);
    let has_retries = !workflow.state(workflow.caller(task)).kind.retriers().is_empty();
    if case.attempt == 0 && case.finding.kind == FindingKind::FailedCompensation && !has_retries {
        call(root, workflow, task)?.set("retries", literal("3"));
    }

    let alert = unused(workflow, ALERT)?;
    section(root, "handover", string(&alert))?;
    let change = if workflow.is_forward(task) {
        Change::new("Alert an operator if the saga fails once its pivot may have taken effect")
    } else {
        Change::handover(case, name)
    };

    Some(
        change.leaving(format!(
            "Implement {alert}, which must tell a person who can finish the saga"
        )),
    )
}

/// Returns the value of a top-level key. A missing key is added before `steps`, with the value
/// `empty`.
fn section<'a>(root: &'a mut Node, key: &str, empty: Node) -> Option<&'a mut Node> {
    if root.get(key).is_none() {
        let steps = root.as_mapping()?.iter().position(|it| it.key == "steps")?;
        root.insert(steps, key, empty);
    }
    root.get_mut(key)
}

/// Returns the settings of a task. A bare name becomes a mapping.
fn call<'a>(root: &'a mut Node, workflow: &Workflow, task: TaskId) -> Option<&'a mut Node> {
    let step = |root: &'a mut Node, task| root.get_mut("steps")?.get_mut(&workflow.task(task).name);
    let call = match &workflow.task(task).role {
        Role::Handover => root.get_mut("handover")?,
        Role::Compensation(steps) => step(root, *steps.first()?)?.get_mut("compensation")?,
        Role::Step { .. } | Role::NoEffect => return step(root, task),
    };
    if call.as_mapping().is_none() {
        *call = map([("name", call.clone())]);
    }
    Some(call)
}

/// Returns a name that no task has.
fn unused(workflow: &Workflow, stem: &str) -> Option<String> {
    let mut names = (1..=Workflow::MAX_TASKS + 1)
        .map(|it| if it == 1 { stem.into() } else { format!("{stem}{it}") });
    names.find(|name| workflow.definition().tasks.iter().all(|it| it.name != *name))
}
