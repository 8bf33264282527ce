//! The stops and the hints of an exercise in which the learner injects faults.

#[cfg(test)]
mod tests;

use coordinator_engine::{
    scenario::{Fault, Intervention, Scenario, Trigger},
    simulate::simulate,
    trace::Trace,
};
use coordinator_learn::{
    blocks::{Break, Hint, Hunt},
    judge, run,
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::model::run::Run;

/// Returns the processes whose log writes and sends need stops of their own, so that the arrow
/// reaches every moment that the solution of `task` needs.
pub(crate) fn watched_in_break(task: &Break) -> ProcessSet {
    let solution = task.solution.as_deref().and_then(|text| run::read(text).ok());
    let (Ok(start), Some(solution)) = (run::read(&task.start), solution) else {
        return ProcessSet::default();
    };
    watched(&start, &solution, &task.goal).collect()
}

/// Like [`watched_in_break`]. The set is the same for every suspect, so it exposes none of them.
pub(crate) fn watched_in_hunt(hunt: &Hunt) -> ProcessSet {
    let mut processes = Vec::new();
    for suspect in &hunt.suspects {
        let solution = suspect.solution.as_deref().and_then(|text| run::read(text).ok());
        if let (Ok(start), Some(solution)) = (hunt.of(suspect), solution) {
            processes.extend(watched(&start, &solution, &hunt.goal));
        }
    }
    processes.into_iter().collect()
}

/// Returns the process concerned by each fault of `solution` that works only between two stops.
fn watched(start: &Scenario, solution: &Scenario, goal: &str) -> impl Iterator<Item = ProcessId> {
    let added = solution.interventions.iter().enumerate();
    let added = added.filter(|(_, intervention)| !start.interventions.contains(intervention));
    added.filter_map(move |(place, intervention)| {
        let process = process_concerned(intervention)?;
        if works_at_a_stop(solution, place, goal) { None } else { Some(process) }
    })
}

const fn process_concerned(intervention: &Intervention) -> Option<ProcessId> {
    match (&intervention.trigger, intervention.fault) {
        (
            &(Trigger::BeforeWrite { process, .. }
            | Trigger::AfterWrite { process, .. }
            | Trigger::AfterSend { process, .. }),
            _,
        )
        | (_, Fault::Crash(process)) => Some(process),
        _ => None,
    }
}

/// Returns whether the goal is still reached if the intervention at `place` moves to the stop
/// before or after its moment.
fn works_at_a_stop(solution: &Scenario, place: usize, goal: &str) -> bool {
    let mut earlier = solution.draft();
    earlier.interventions.truncate(place);
    let (Ok(earlier), Some(cursor)) = (earlier.build(), Run::of(solution).step_of(place)) else {
        return false;
    };

    let timeline = Run::of(&earlier).timeline;
    [timeline.previous_frame(cursor + 1), timeline.next_frame(cursor)].into_iter().any(|stop| {
        let mut moved = solution.draft();
        moved.interventions[place].trigger = Trigger::Step(stop);
        moved.build().is_ok_and(|moved| {
            let trace = simulate(&moved);
            judge::goal(goal, &trace, trace.len()).is_ok_and(|judged| judged.is_solved())
        })
    })
}

/// Returns the hint for a learner's run at `cursor`.
///
/// A failed attempt that the author has not foreseen gets the hint for the start of the exercise,
/// which says nothing about the learner's run.
pub(crate) fn hint(task: &Break, trace: &Trace, cursor: u32) -> Option<Hint> {
    let start = simulate(&run::read(&task.start).ok()?);
    let opening = task.hint(&start, 0).ok()??;
    let foreseen = task.hint(trace, cursor).ok()?;
    let is_changed = !start.scenario.plays_as(&trace.scenario);

    if is_changed && cursor < trace.len() && foreseen.is_none() {
        let nudge = Some("Play to the end to see how your run turns out.".into());
        return Some(Hint { nudge, point: None, act: None, ..opening.clone() });
    }

    let mut hint = foreseen.unwrap_or(opening).clone();
    if is_changed && cursor == trace.len() && hint == *opening {
        hint.act = hint.act.map(|act| format!("Start again. {act}"));
    }
    Some(hint)
}
