//! The finding that a plain function does not survive a crash of its own process.

use alloc::{format, vec::Vec};

use super::{Finding, FindingKind};
use crate::{Event, Interruption, Move, Run, Script, TaskSet, Workflow};

/// Returns the finding for code that is not durable. Its run crashes during the second step, or
/// else the first.
pub(crate) fn finding(workflow: &Workflow) -> Option<Finding> {
    if workflow.survives_crash() {
        return None;
    }

    let usual = Script::default().run(workflow).ok()?.outcome(workflow);
    let steps = usual.events.iter().filter_map(|event| match *event {
        Event::Called(task) if workflow.steps().contains(task) => Some(task),
        _ => None,
    });
    let interrupt = Some((Interruption::Deadline, steps.take(2).last()?));
    let run = Script { interrupt, ..Script::default() }.run(workflow).ok()?;

    // If the last request is lost, the saga is half done whatever the number of its steps.
    let lost = Run { loses_late_requests: true, ..run.clone() };
    let run = if lost.outcome(workflow).applied.is_empty() { run } else { lost };
    let applied = run.outcome(workflow).applied;
    let has_crashed = run.moves.contains(&Move::Interrupt(Interruption::Deadline));
    let stay = workflow.stay_applied(applied);

    (has_crashed && !applied.is_empty()).then(|| Finding {
        kind: FindingKind::MustNotCrash,
        state: None,
        line: 0,
        message: format!("A plain function does not survive a crash of its own process: {stay}"),
        errors: Vec::new(),
        handler: None,
        applied,
        missing: TaskSet::EMPTY,
        failures: 1,
        run,
    })
}
