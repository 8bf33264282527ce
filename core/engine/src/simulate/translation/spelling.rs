//! Gives equal runs the same interventions, so that they translate equally.

use coordinator_protocols::protocol::Role;

use crate::{
    scenario::{Draft, Fault, Scenario, Trigger},
    simulate::anchor::{MAX_REPLAYED_STEPS, anchored, cost, labelled, own_event, played, step_of},
    trace::Trace,
};

/// The maximum number of replays that respelling one intervention takes.
const REPLAYS: u64 = 4;

/// Returns the run from which a scenario's interventions are translated. Its messages have labels,
/// and its triggers, other than ticks, depend only on the steps in which they fired. A translation
/// therefore does not depend on how a trigger is written.
///
/// A user's protocol keeps its event triggers, because its author may rename any message. So does a
/// run that is too long for the replay budget.
pub fn canonical(trace: &Trace) -> Trace {
    let count = trace.scenario.interventions.len();
    let is_affordable = cost(trace) * REPLAYS * count as u64 <= MAX_REPLAYED_STEPS;
    let by_step = if trace.setup.is_built_in() && is_affordable { by_step(trace) } else { None };
    let Some(by_step) = by_step else { return played(&anchored(&trace.scenario)) };

    let run = played(&anchored(&by_step));
    (0..count).fold(run, |run, place| before_write(&run, place).unwrap_or(run))
}

/// Simulates a draft, and returns its run if that has the events and times of `trace`.
pub(super) fn same_run(trace: &Trace, draft: Draft) -> Option<Trace> {
    let replay = played(&draft.build().ok()?);
    let is_on_time = replay.steps.iter().zip(&trace.steps).all(|(one, other)| one.at == other.at);
    if is_on_time && replay.events == trace.events { Some(replay) } else { None }
}

/// Labels every message, and replaces each event trigger that fired with its step.
fn by_step(trace: &Trace) -> Option<Scenario> {
    let mut draft = trace.scenario.draft();
    for (place, intervention) in draft.interventions.iter_mut().enumerate() {
        let Some(step) = step_of(trace, place) else { continue };
        intervention.fault = labelled(trace, &intervention.fault);
        if !matches!(intervention.trigger, Trigger::Tick(_)) {
            intervention.trigger = Trigger::Step(step);
        }
    }
    Some(same_run(trace, draft)?.scenario)
}

/// Ties an intervention that falls between a coordinator's input and its log write to that write.
/// Which reply ends a round depends on the participants and their votes, but the write does not.
fn before_write(trace: &Trace, place: usize) -> Option<Trace> {
    let receiver = match trace.scenario.interventions[place].trigger {
        Trigger::AfterVote { process, .. } => process,
        Trigger::Received(message) => message.to,
        _ => return None,
    };
    if !trace.setup.with_role(Role::Coordinator).contains(receiver) {
        return None;
    }

    let mut draft = trace.scenario.draft();
    draft.interventions[place].trigger =
        own_event(trace, step_of(trace, place)?, &Fault::FailWrite(receiver))?;
    same_run(trace, draft)
}
