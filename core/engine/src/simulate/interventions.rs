//! Tracks the triggers of a scenario's interventions, and applies their faults.

use alloc::vec::Vec;

use coordinator_protocols::{
    num::bounded,
    protocol::{Effect, Erased, ProcessId},
};

use super::{
    Simulation,
    endless::{Loops, Samples},
};
use crate::{
    event::{Event, MessageId},
    fault::ActionError,
    scenario::{Draft, Fault, Intervention, MAX_INTERVENTIONS, MessageRef, Scenario, Trigger},
    trace::{Refused, Tick, Trace, counts},
    world::{Action, World},
};

/// The interventions that have yet to take effect, in the order of the scenario.
#[derive(Clone, Debug)]
pub(super) struct Interventions {
    list: Vec<Intervention>,
    pending: Vec<Pending>,
}

/// An intervention that has yet to take effect.
#[derive(Clone, Debug)]
struct Pending {
    /// The index among the scenario's interventions.
    place: u16,
    /// The number of events so far that match the trigger.
    seen: u16,
}

/// How far each pending trigger has got. The values mean nothing, except that they change whenever a
/// trigger comes closer.
#[derive(PartialEq)]
pub(super) struct TriggerCounts(Vec<usize>);

impl Interventions {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let places = 0..bounded(scenario.interventions.len());
        let pending = places.map(|place| Pending { place, seen: 0 }).collect();
        Self { list: scenario.interventions.clone(), pending }
    }

    fn trigger(&self, pending: usize) -> &Trigger {
        &self.list[usize::from(self.pending[pending].place)].trigger
    }

    /// Removes the first intervention whose trigger has fired. `next` is the time of the earliest
    /// agenda entry, if any.
    pub(super) fn due(
        &mut self,
        step: u32,
        next: Option<Tick>,
        world: &World<Erased>,
    ) -> Option<u16> {
        if self.pending.is_empty() {
            return None;
        }

        let triggered = (0..self.pending.len())
            .filter(|pending| self.is_triggered(*pending, step, next, world));
        let due = triggered.reduce(|first, second| self.earlier(first, second))?;
        Some(self.pending.remove(due).place)
    }

    fn is_triggered(
        &self,
        pending: usize,
        step: u32,
        next: Option<Tick>,
        world: &World<Erased>,
    ) -> bool {
        let seen = self.pending[pending].seen;
        match self.trigger(pending) {
            Trigger::Step(at) => *at <= step,
            Trigger::Tick(at) => next.is_none_or(|next| *at <= next.0),
            Trigger::BeforeWrite { process, nth } => {
                seen + 1 == *nth && writes_next(world, *process)
            }
            Trigger::Received(_) => seen > 0,
            Trigger::Sent(MessageRef { nth, .. })
            | Trigger::AfterWrite { nth, .. }
            | Trigger::AfterSend { nth, .. }
            | Trigger::AfterVote { nth, .. }
            | Trigger::AfterWorkStart { nth, .. }
            | Trigger::AfterWorkEnd { nth, .. }
            | Trigger::AfterTimeout { nth, .. }
            | Trigger::AfterCrash { nth, .. }
            | Trigger::AfterRecovery { nth, .. } => seen >= *nth,
        }
    }

    /// Returns the earlier of two triggered interventions, by time and then by scenario order.
    fn earlier(&self, first: usize, second: usize) -> usize {
        match (self.trigger(first), self.trigger(second)) {
            (Trigger::Tick(one), Trigger::Tick(other)) if other < one => second,
            _ => first,
        }
    }

    /// Returns the latest time that a pending intervention names.
    pub(super) fn last_tick(&self) -> Tick {
        let ticks = (0..self.pending.len()).filter_map(|pending| match self.trigger(pending) {
            Trigger::Tick(at) => Some(Tick(*at)),
            _ => None,
        });
        ticks.max().unwrap_or_default()
    }

    /// Returns whether an intervention waits for a step.
    pub(super) fn await_a_step(&self) -> bool {
        (0..self.pending.len()).any(|pending| matches!(self.trigger(pending), Trigger::Step(_)))
    }

    /// Returns how far the pending triggers have got, or `None` if one needs only time or steps.
    pub(super) fn counts(&self, trace: &Trace) -> Option<TriggerCounts> {
        let mut all = Vec::new();
        for (index, pending) in self.pending.iter().enumerate() {
            all.push(match self.trigger(index) {
                Trigger::Step(_) | Trigger::Tick(_) => return None,
                // This trigger counts only its own message, but every one on its link brings it closer.
                Trigger::Received(named) => {
                    let mut sent = trace.messages.iter();
                    sent.rposition(|message| (message.from, message.to) == (named.from, named.to))
                        .map_or(0, |last| last + 1)
                }
                _ => pending.seen.into(),
            });
        }
        Some(TriggerCounts(all))
    }

    /// Counts an event towards the triggers that it matches.
    pub(super) fn observe(&mut self, trace: &Trace, event: &Event) {
        for pending in &mut self.pending {
            if counts(&self.list[usize::from(pending.place)].trigger, trace, event) {
                pending.seen = pending.seen.saturating_add(1);
            }
        }
    }

    /// Adds the loss of a message that has just been sent, if there is room for another
    /// intervention.
    fn lose(&mut self, message: MessageRef) {
        if self.list.len() < MAX_INTERVENTIONS {
            self.pending.push(Pending { place: bounded(self.list.len()), seen: message.nth });
            self.list.push(Intervention {
                trigger: Trigger::Sent(message),
                fault: Fault::Drop(message),
            });
        }
    }

    /// Returns the scenario with the interventions added during the run.
    pub(super) fn added_to(&self, scenario: &Scenario) -> Scenario {
        let draft = Draft { interventions: self.list.clone(), ..scenario.draft() };
        draft.build().expect("the messages that were lost are those of the run")
    }

    /// Returns the interventions whose triggers never fired.
    pub(super) fn unmet(&self) -> impl Iterator<Item = Refused> + '_ {
        self.pending.iter().map(|pending| Refused {
            intervention: pending.place,
            step: None,
            why: ActionError::Untriggered,
        })
    }
}

fn writes_next(world: &World<Erased>, process: ProcessId) -> bool {
    matches!(world.node(process).next_effect(), Some(Effect::Force(_) | Effect::Append(_)))
}

impl Simulation<'_> {
    /// Applies random losses to the newly sent messages, starting at index `from`.
    pub(super) fn lose_by_chance(&mut self, from: usize) {
        let Some(is_lost) = self.is_lost else {
            return;
        };

        for place in from..self.trace.messages.len() {
            let message = MessageId(bounded(place));
            if self.trace.messages[place].local || !is_lost(message) {
                continue;
            }

            let named = self.trace.labelled(message);
            if self.trace.is_named(message, named) {
                self.interventions.lose(named);
            }
        }
    }

    /// Advances the clock to an intervention, and returns its fault.
    pub(super) fn reach(&mut self, place: u16) -> Fault {
        let intervention = self.interventions.list[usize::from(place)].clone();
        if let Trigger::Tick(at) = intervention.trigger {
            self.scheduler.now = self.scheduler.now.max(Tick(at));
        }
        self.changed_at = self.scheduler.now;
        self.samples = Samples::default();
        self.loops = Loops::default();
        intervention.fault
    }

    /// Applies an intervention, or records why it is impossible.
    pub(super) fn intervene(&mut self, place: u16) {
        let fault = self.reach(place);
        if let Err(why) = self.act(place, &fault) {
            let step = Some(self.trace.len());
            self.trace.refuse(Refused { intervention: place, step, why });
        }
    }

    pub(super) fn act(&mut self, place: u16, fault: &Fault) -> Result<(), ActionError> {
        let action = match fault {
            Fault::Delay { message, ticks } => return self.delay(place, *message, *ticks),
            Fault::Deliver(message) => Action::Deliver(self.find(*message)?),
            Fault::Fire { process, timer } => Action::Fire(*process, *timer),
            Fault::Advance(process) => Action::Advance(*process),
            Fault::Finish(process) => self.finish_of(*process)?,
            Fault::Drop(_)
            | Fault::Duplicate(_)
            | Fault::Crash(_)
            | Fault::Recover(_)
            | Fault::Cut { .. }
            | Fault::Heal
            | Fault::Rival(_)
            | Fault::Flush(_)
            | Fault::Fail { .. }
            | Fault::LoseLog(_)
            | Fault::SetBackLog { .. }
            | Fault::FailWrite(_)
            | Fault::UncertainWrite(_) => {
                Action::Fault(fault.try_map_message(|message| self.find(*message))?)
            }
        };

        self.step(Some(place), &action)
    }

    fn delay(&mut self, place: u16, message: MessageRef, ticks: u32) -> Result<(), ActionError> {
        let message = self.find(message)?;
        if self.world.network().flight(message).is_none() {
            return Err(ActionError::NotInFlight);
        }

        self.trace.open_step(self.scheduler.now, Some(place));
        self.trace.events.push(Event::Delayed { message });
        self.trace.close_step(&mut self.last_of, None);

        self.scheduler.delay(message, ticks);
        Ok(())
    }

    pub(super) fn finish_of(&self, process: ProcessId) -> Result<Action, ActionError> {
        let running = self.world.node(process).running.as_ref();
        let work = running.and_then(|running| running.work.first());
        let work = *work.ok_or(ActionError::NoWork(process))?;
        Ok(Action::Finish(process, work, self.scheduler.work.outcome_of(process, work)))
    }

    pub(super) fn find(&self, message: MessageRef) -> Result<MessageId, ActionError> {
        let missing =
            if message.copy > 0 { ActionError::NoCopy } else { ActionError::NotSent(message) };
        self.trace.message(message).ok_or(missing)
    }
}
