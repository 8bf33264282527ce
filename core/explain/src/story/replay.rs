//! Replays a run without some of its interventions, and keeps the others on their targets.
//!
//! "The 1st message" or "the 2nd log write" can mean something else once a fault is gone. Messages
//! are therefore identified by name, and a trigger that counts events is aimed again at the event
//! that it meant. An intervention whose target does not exist in the replay has no effect there.

pub(super) mod variation;

use alloc::{string::String, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    event::{Event, Planned},
    fault::Nature,
    scenario::{Draft, Fault, Intervention, Link, Notes, Scenario, Trigger},
    simulate::{anchored, simulate_patiently, simulate_to_end, step_of},
    trace::{Trace, after, counts},
};
use coordinator_protocols::protocol::{ProcessId, Work};

use super::{
    facts::{
        events::message_at,
        faults::{Taken, by_name, left_down},
    },
    outcome,
};

/// The maximum number of simulations for one replay.
const MAX_ATTEMPTS: usize = 6;

/// The limit on the work of all replays together.
const MAX_WORK: u64 = 2_000_000;

/// The interventions that took effect in a run, and the remaining budget for replays.
pub(super) struct Replayer<'a> {
    trace: &'a Trace,
    pins: Vec<Pin<'a>>,
    budget: u64,
}

#[derive(Clone)]
struct Pin<'a> {
    /// The step in which the intervention took effect.
    step: u32,
    intervention: Intervention,
    /// The event that a counting trigger means, and the number of equal events before it.
    moment: Option<(Mark<'a>, usize)>,
    /// Whether the intervention is left out of the next attempt, which looks for its moment.
    is_paused: bool,
    is_aimed: bool,
}

/// Identifies an event across runs.
type Mark<'a> = (ProcessId, Kind<'a>);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind<'a> {
    Sent(ProcessId, &'a str),
    Received(ProcessId, &'a str),
    Wrote(&'a str),
    Began(Work),
    Ended(Work),
    TimedOut(u8),
    Crashed,
    Recovered,
}

impl<'a> Replayer<'a> {
    pub(super) fn of(trace: &'a Trace) -> Self {
        // A trigger that names an event, unlike a step number, keeps its meaning when other faults
        // are removed.
        let scenario = anchored(&trace.scenario);
        let pin = |Taken { index, step }| {
            let intervention = by_name(trace, &scenario.interventions[usize::from(index)]);
            let moment = moment(trace, step, &intervention);
            Pin { step, intervention, moment, is_paused: false, is_aimed: false }
        };
        let pins = Taken::in_scenario_order(trace).into_iter().map(pin).collect();
        Self { trace, pins, budget: MAX_WORK }
    }

    /// Replays the run without the interventions of these steps. Returns `None` if the budget is
    /// spent, or if another intervention cannot be kept on its target.
    pub(super) fn without(&mut self, steps: &[u32]) -> Option<Trace> {
        let mut pins = self.pins.clone();
        pins.retain(|pin| !steps.contains(&pin.step));

        for _ in 0..MAX_ATTEMPTS {
            let active = pins.iter().filter(|pin| !pin.is_paused);
            let draft = redrafted(self.trace, active.map(|pin| pin.intervention.clone()));
            let replay = self.simulate(draft, simulate_to_end)?;
            if self.settle(&mut pins, &replay)? {
                return Some(replay);
            }
        }
        None
    }

    /// Replays the whole run, and then applies some repairs.
    pub(super) fn with_repairs(&mut self, repairs: &[Fault]) -> Option<Trace> {
        let trigger = Trigger::Step(self.trace.len());
        let added =
            repairs.iter().map(|fault| Intervention { trigger: trigger.clone(), fault: *fault });
        let own = self.pins.iter().map(|pin| pin.intervention.clone());

        self.simulate(redrafted(self.trace, own.chain(added)), simulate_patiently)
    }

    fn simulate(&mut self, draft: Draft, run: fn(&Scenario) -> (Trace, u64)) -> Option<Trace> {
        if self.budget == 0 {
            return None;
        }

        let (replay, work) = run(&draft.build().ok()?);
        self.budget = self.budget.saturating_sub(work);
        Some(replay.named_like(self.trace))
    }

    /// Returns whether every intervention is on its target, and otherwise corrects the earliest one
    /// that is not.
    fn settle(&self, pins: &mut [Pin<'a>], replay: &Trace) -> Option<bool> {
        let mut place = 0;
        let mut order: Vec<(usize, Option<u32>)> = Vec::new();
        for (index, pin) in pins.iter().enumerate() {
            // A paused intervention is not in the replay's scenario, so it has no place there.
            if pin.is_paused {
                order.push((index, None));
            } else {
                order.push((index, step_of(replay, place)));
                place += 1;
            }
        }
        order.sort_by_key(|(index, _)| pins[*index].step);

        for (index, step) in order {
            let pin = &mut pins[index];
            let was_due = self.trace.steps[pin.step as usize].is_idle_timeout;
            match step {
                // A timeout that has become early would stand in for the fault that made it due.
                Some(step) if was_due && !replay.steps[step as usize].is_idle_timeout => {
                    (pin.is_paused, pin.is_aimed) = (true, true);
                }
                Some(step) if self.hits(pin, replay, step) => continue,
                Some(_) if pin.is_aimed => return None,
                Some(_) => pin.is_paused = true,
                None if pin.is_aimed => continue,
                None => {
                    let Some(trigger) = self.aim(pin, replay) else { continue };
                    pin.intervention.trigger = trigger;
                    pin.is_paused = false;
                    pin.is_aimed = true;
                }
            }
            return Some(false);
        }
        Some(true)
    }

    /// Returns whether an intervention that took effect in a step of a replay had its original
    /// target.
    fn hits(&self, pin: &Pin<'_>, replay: &Trace, step: u32) -> bool {
        if is_message_fault(&pin.intervention) {
            return message_name(self.trace, pin.step) == message_name(replay, step);
        }

        let there = || moment(replay, step, &pin.intervention).map(|(mark, _)| mark);
        pin.moment.is_none_or(|(mark, _)| there() == Some(mark))
    }

    /// Returns a trigger for an intervention that had no effect, if its target exists in the
    /// replay.
    fn aim(&self, pin: &Pin<'_>, replay: &Trace) -> Option<Trigger> {
        let Intervention { trigger, fault } = &pin.intervention;
        let then = Trigger::Tick(self.trace.at(pin.step + 1).0);
        let aimed = match *fault {
            Fault::Drop(message) | Fault::Duplicate(message) | Fault::Delay { message, .. } => {
                let name = &*replay.messages[replay.message(message)?.index()].name;
                if message.copy != 0 || message_name(self.trace, pin.step) != Some(name) {
                    return None;
                }
                Trigger::Sent(message)
            }
            Fault::Recover(id) if left_down(replay).contains(id) => then,
            Fault::Heal if !replay.snapshot(u32::MAX).cuts.is_empty() => then,
            Fault::Recover(_) | Fault::Heal => return None,
            _ => {
                let (wanted, earlier) = pin.moment?;
                let is_wanted =
                    |index: &usize| mark(replay, &replay.events[*index]) == Some(wanted);
                match after(replay, (0..replay.events.len()).filter(is_wanted).nth(earlier)?)? {
                    Trigger::AfterWrite { process, nth }
                        if matches!(trigger, Trigger::BeforeWrite { .. }) =>
                    {
                        Trigger::BeforeWrite { process, nth }
                    }
                    other => other,
                }
            }
        };

        (pin.is_paused || aimed != *trigger).then_some(aimed)
    }
}

/// Returns the scenario of a run with other interventions, and without its notes.
pub(super) fn redrafted(trace: &Trace, interventions: impl Iterator<Item = Intervention>) -> Draft {
    let interventions = interventions.collect();
    Draft { interventions, notes: Notes::default(), ..trace.scenario.draft() }
}

const fn is_message_fault(intervention: &Intervention) -> bool {
    matches!(intervention.fault, Fault::Drop(_) | Fault::Duplicate(_) | Fault::Delay { .. })
}

fn message_name(trace: &Trace, step: u32) -> Option<&str> {
    Some(&message_at(trace, step)?.name)
}

/// Returns the event that triggered the fault of a step, unless its trigger is a time or its target
/// is a message.
fn moment<'a>(
    trace: &'a Trace,
    step: u32,
    intervention: &Intervention,
) -> Option<(Mark<'a>, usize)> {
    let Intervention { trigger, fault } = intervention;
    let is_fault = !matches!(fault.kind().info().nature, Nature::Order | Nature::Repair);
    if is_message_fault(intervention) || !(is_fault || matches!(fault, Fault::Fire { .. })) {
        return None;
    }

    let before = trace.events_until(step);
    let mut backwards = before.iter().rev();
    let (wanted, own) = match *trigger {
        Trigger::Tick(_) | Trigger::Sent(_) | Trigger::Received(_) => return None,
        Trigger::BeforeWrite { process, .. } => {
            let left = trace.snapshot(step).processes.swap_remove(process.index()).plan.len();
            let plan = backwards.find_map(|event| match event {
                Event::Planned { process: id, plan } if *id == process => Some(plan),
                _ => None,
            })?;
            let Planned::Write { name, .. } = plan.get(plan.len().checked_sub(left)?)? else {
                return None;
            };
            ((process, Kind::Wrote(name)), 0)
        }
        Trigger::Step(_) => {
            let id = *fault.process()?;
            let mut marks = backwards.filter_map(|event| mark(trace, event));
            (marks.find(|(process, _)| *process == id)?, 1)
        }
        _ => (mark(trace, backwards.find(|event| counts(trigger, trace, event))?)?, 1),
    };

    let equal = before.iter().filter(|event| mark(trace, event) == Some(wanted)).count();
    Some((wanted, equal - own))
}

fn mark<'a>(trace: &'a Trace, event: &'a Event) -> Option<Mark<'a>> {
    let kind = match event {
        Event::Sent { to, name, .. } => Kind::Sent(*to, name),
        Event::Received { message, .. } => {
            let message = &trace.messages[message.index()];
            Kind::Received(message.from, &message.name)
        }
        Event::Wrote { name, .. } => Kind::Wrote(name),
        Event::WorkBegan { work, .. } => Kind::Began(*work),
        Event::WorkEnded { work, .. } => Kind::Ended(*work),
        Event::TimedOut { timer, .. } => Kind::TimedOut(timer.kind),
        Event::Crashed { .. } => Kind::Crashed,
        Event::Recovered { .. } => Kind::Recovered,
        _ => return None,
    };
    Some((event.process()?, kind))
}

/// Returns the scenario of a replay, with the interventions as the original run has them if that is the same run. Those are
/// the ones that the user wrote, and the library may have a name for the result.
pub(crate) fn as_written(original: &Trace, replay: &Trace) -> Scenario {
    let interventions = original.scenario.interventions.clone();
    let is_same = |scenario: &Scenario| {
        let (trace, _) = simulate_to_end(scenario);
        trace.refused.is_empty()
            && trace.events == replay.events
            && trace.digest() == replay.digest()
    };
    let written = Draft { interventions, ..replay.scenario.draft() }.build().ok();
    written.filter(is_same).unwrap_or_else(|| replay.scenario.clone())
}

/// Returns the link to a scenario whose run is `trace`.
pub(super) fn link(scenario: &Scenario, trace: &Trace) -> String {
    Link { check: Some(trace.digest()), ..Link::new(scenario.clone()) }.address()
}

/// Returns whether a replay without the faults of these steps has the run's violation again.
pub(super) fn recurs_without(trace: &Trace, verdict: &Verdict, steps: &[u32]) -> bool {
    Replayer::of(trace).without(steps).is_some_and(|replay| violates_again(verdict, &replay))
}

/// Returns whether a replay violates the same property as a run, whatever else it violates.
pub(super) fn violates_again(verdict: &Verdict, replay: &Trace) -> bool {
    outcome::violation(verdict).is_some_and(|violated| {
        let asked = Verdict::asking(replay, replay.len(), &[violated.id]);
        asked.property(violated.id).is_some_and(|property| property.ruling == Ruling::Violated)
    })
}
