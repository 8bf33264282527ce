//! Replays a defect's failures in another reading, to see whether that reading avoids the harm.

use coordinator_workflow::{
    Event, Finding, Injection, Move, Run, Script, StateId, TaskId, Workflow,
};

/// Returns whether the failures of a defect of `own` spare all of its steps in `other`. The kinds
/// of findings cannot show this, because readings blame the same harm on different states.
pub(super) fn is_removed(defect: &Finding, own: &Workflow, other: &Workflow) -> bool {
    let is_missing = !defect.missing.is_empty();
    let steps = if is_missing { defect.missing } else { defect.applied };
    let is_harmed = |reading: &Workflow| {
        let moves = script(&defect.run, own, reading)?.run(reading).ok()?.moves;
        let ending = Run { moves, ..defect.run }.outcome(reading).half_done;
        Some(ending.is_some_and(|ending| {
            let harmed = if is_missing { ending.missing } else { ending.applied };
            steps
                .iter()
                .filter_map(|step| namesake(step, own, reading))
                .any(|step| harmed.contains(step))
        }))
    };

    // A script loses the order of parallel tasks, so it counts only if it reproduces the harm.
    steps.is_empty() || (is_harmed(own) == Some(true) && is_harmed(other) == Some(false))
}

fn namesake(task: TaskId, own: &Workflow, other: &Workflow) -> Option<TaskId> {
    other.task_ids().find(|id| other.task(*id).name == own.task(task).name)
}

/// Translates the failures and choices of a run to another reading.
fn script(run: &Run, own: &Workflow, other: &Workflow) -> Option<Script> {
    let mut script = Script::default();
    for (index, next) in run.moves.iter().enumerate() {
        match *next {
            Move::Finish { task, failure } => {
                let given = failure.and_then(|at| own.task(task).failures.get(usize::from(at)));
                let Some(task) = namesake(task, own, other) else { continue };
                // An answer can change the meaning of an error, so its name counts most.
                let nearest = given.and_then(|given| {
                    (0..=u8::MAX).zip(&other.task(task).failures).min_by_key(|(_, failure)| {
                        (failure.error != given.error, failure.kind != given.kind)
                    })
                });
                let failure = nearest.map(|(at, _)| at);
                script.failures.push(Injection { task, failure, times: Some(1) });
            }
            Move::Choose { state, branch } => {
                let states = &other.definition().states;
                let at = states.iter().position(|choice| choice.name == own.state(state).name)?;
                script.choices.push((StateId(at.try_into().ok()?), branch));
            }
            Move::Interrupt(interruption) => {
                let before = Run { moves: run.moves[..index].to_vec(), ..*run }.outcome(own);
                let during = before.events.iter().rev().find_map(|event| match event {
                    Event::Called(task) => namesake(*task, own, other),
                    _ => None,
                });
                script.interrupt = Some((interruption, during?));
            }
        }
    }
    Some(script)
}
