//! Reports the events of a built-in choreography: who saved, published and heard each of them.

use alloc::{string::String, vec::Vec};

use coordinator_protocols::{
    protocol::{ProcessId, ProcessSet, Role, Setup},
    vocabulary::saga::{Answer, Call, SagaMessage, SagaRecord, ids},
};

use super::{makes, option};
use crate::{
    event::{Event, Planned},
    snapshot::Snapshot,
    trace::{Fate, Trace},
};

/// The events of a choreography at one point in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choreography {
    /// Whether services save their events in an outbox.
    pub has_outbox: bool,
    /// Whether every event passes through the bus.
    pub is_through_bus: bool,
    /// The events so far, oldest first.
    pub events: Vec<SagaEvent>,
    /// The names of the events that must still happen for the saga to complete. Empty once it has
    /// begun to roll back.
    pub ahead: Vec<String>,
}

/// An event that a service has published, or owes because it has saved the change that the event
/// reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SagaEvent {
    /// The name to show.
    pub label: String,
    /// The service that publishes the event.
    pub source: ProcessId,
    /// The subscriber that continues the chain. Of several, it is one for which the event is
    /// forgotten, if any.
    pub target: ProcessId,
    /// Whether the event reports that a step is done, rather than a part of a rollback.
    pub is_forward: bool,
    /// The number of times that the source has sent the event to its target.
    pub sends: u32,
    /// Whether the source has sent the event to any subscriber.
    pub is_published: bool,
    /// The subscribers that have received the event.
    pub heard_by: ProcessSet,
    /// The number of times that the target has received the event.
    pub arrivals: u32,
    /// Whether the event is in its source's outbox.
    pub is_in_outbox: bool,
    /// The state of the event's delivery to its target.
    pub delivery: Delivery,
}

/// The delivery state of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The event has not been sent yet.
    Unsent,
    /// The event is on its way.
    Sent,
    /// The target has received the event.
    Delivered,
    /// Every copy so far was lost.
    Lost,
    /// The event has not arrived, and its source has no record that it must send it.
    Forgotten,
}

type Id = (Call, Answer);

impl Choreography {
    /// Returns the events at a cursor, or `None` unless a built-in choreography runs. `snapshot`
    /// must be the one at `cursor`.
    pub fn at(trace: &Trace, cursor: u32, snapshot: &Snapshot) -> Option<Self> {
        let setup = &trace.setup;
        if !setup.is_built_in() {
            return None;
        }

        let bus = setup.with_role(Role::Bus).into_iter().next()?;
        let reader = Reader {
            trace,
            cursor,
            snapshot,
            bus,
            has_outbox: !makes(&trace.scenario, ids::NO_OUTBOX),
            is_through_bus: option(&trace.scenario, ids::DELIVERY) != 0,
            is_fanned_out: option(&trace.scenario, ids::FAILURE) != 0,
        };

        let mut known: Vec<Id> = Vec::new();
        for id in trace.events_until(cursor).iter().filter_map(|event| reader.announced(event)) {
            if !known.contains(&id) {
                known.push(id);
            }
        }

        let mut events: Vec<_> = known.iter().map(|id| reader.event(*id)).collect();
        excuse_replaced(&mut events);

        // A cancellation starts no rollback if its step has already been executed.
        let goes_on =
            known.iter().all(|id| matches!(id, (Call::Step(_), Answer::Done | Answer::Cancelled)));
        let ahead = (0..setup.participants)
            .map(|step| (Call::Step(step), Answer::Done))
            .filter(|id| goes_on && !known.contains(id));

        let Reader { has_outbox, is_through_bus, .. } = reader;
        let ahead = ahead.map(|id| label(setup, id)).collect();
        Some(Self { has_outbox, is_through_bus, events, ahead })
    }
}

/// Marks a forgotten event as merely lost if its cancellation gets through, because the target then
/// does not need it.
fn excuse_replaced(events: &mut [SagaEvent]) {
    let mut rest = events;
    while let [event, later @ ..] = rest {
        let replaces = |it: &SagaEvent| {
            (it.source, it.target) == (event.source, event.target)
                && matches!(it.delivery, Delivery::Sent | Delivery::Delivered)
        };
        if event.delivery == Delivery::Forgotten && later.iter().any(replaces) {
            event.delivery = Delivery::Lost;
        }
        rest = later;
    }
}

fn label(setup: &Setup, (call, answer): Id) -> String {
    SagaMessage::Event(call, answer).label(setup)
}

struct Reader<'a> {
    trace: &'a Trace,
    cursor: u32,
    snapshot: &'a Snapshot,
    bus: ProcessId,
    has_outbox: bool,
    is_through_bus: bool,
    is_fanned_out: bool,
}

impl Reader<'_> {
    /// Returns the event that a message carries.
    fn carried(&self, message: &str) -> Option<Id> {
        match self.trace.setup.saga_message(message)? {
            SagaMessage::Event(call, answer) => Some((call, answer)),
            _ => None,
        }
    }

    /// Returns the event that reports the change in a record.
    fn reported(&self, record: &str) -> Option<Id> {
        let (record, call) = self.trace.setup.saga_record(record)?;
        let is_done = record == SagaRecord::EffectAndEvent;
        Some((call, if is_done { Answer::Done } else { Answer::Failed }))
    }

    fn announced(&self, event: &Event) -> Option<Id> {
        match event {
            Event::Wrote { name, .. } => self.reported(name),
            Event::Sent { name, .. } => self.carried(name),
            _ => None,
        }
    }

    /// Returns the source and the target of an event.
    fn ends(&self, id: Id) -> (ProcessId, ProcessId) {
        let service = |step: Option<u8>| {
            let mut services = self.trace.setup.workers().into_iter();
            step.and_then(|step| services.nth(step.into())).unwrap_or(self.bus)
        };
        let (source, target) = match id {
            (Call::Step(step), Answer::Done) => (Some(step), step.checked_add(1)),
            (Call::Step(step), Answer::Cancelled) => (step.checked_sub(1), Some(step)),
            (Call::Compensation(step), _) if self.is_fanned_out => (Some(step), None),
            (Call::Step(step) | Call::Compensation(step), _) => (Some(step), step.checked_sub(1)),
            (Call::Unlock, _) => (None, None),
        };
        (service(source), service(target))
    }

    fn event(&self, id: Id) -> SagaEvent {
        let (source, target) = self.ends(id);
        let nearest = self.event_for(id, source, target);
        let is_for_all = self.is_fanned_out && matches!(id, (Call::Step(_), Answer::Failed));
        if !is_for_all || self.has_outbox || nearest.delivery == Delivery::Forgotten {
            return nearest;
        }

        let others = self.trace.setup.ids().filter(|it| it.index() < target.index());
        let mut others = others.map(|other| self.event_for(id, source, other));
        others.find(|it| it.delivery == Delivery::Forgotten).unwrap_or(nearest)
    }

    /// Returns an event as one of its subscribers sees it.
    fn event_for(&self, id: Id, source: ProcessId, target: ProcessId) -> SagaEvent {
        let first_hop = if self.is_through_bus { self.bus } else { target };
        let mut sends = 0;
        let mut arrivals = 0;
        let mut heard_by = ProcessSet::EMPTY;
        let mut is_in_flight = false;
        let mut is_published = false;
        let sent = self.trace.messages.iter().take_while(|message| message.sent_in < self.cursor);
        for message in sent.filter(|message| self.carried(&message.name) == Some(id)) {
            is_published = true;
            sends += u32::from((message.from, message.to, message.copy) == (source, first_hop, 0));
            match message.fate {
                Fate::Received(step) if step < self.cursor => {
                    heard_by.insert(message.to);
                    arrivals += u32::from(message.to == target);
                }
                Fate::Lost(step, _) if step < self.cursor => {}
                _ => is_in_flight |= [first_hop, target].contains(&message.to),
            }
        }

        let is_in_outbox = self.has_outbox && self.unconfirmed(source) == Some(id);
        let delivery = match sends {
            _ if arrivals > 0 => Delivery::Delivered,
            _ if is_in_flight || self.will_send(self.bus, id) => Delivery::Sent,
            _ if !is_in_outbox && self.has_forgotten(source, id) => Delivery::Forgotten,
            0 => Delivery::Unsent,
            _ => Delivery::Lost,
        };

        let label = label(&self.trace.setup, id);
        let is_forward = matches!(id, (Call::Step(_), Answer::Done));
        SagaEvent {
            label,
            source,
            target,
            is_forward,
            sends,
            is_published,
            heard_by,
            arrivals,
            is_in_outbox,
            delivery,
        }
    }

    fn will_send(&self, process: ProcessId, id: Id) -> bool {
        let mut plan = self.snapshot.processes[process.index()].plan.iter();
        plan.any(|it| matches!(it, Planned::Send { name, .. } if self.carried(name) == Some(id)))
    }

    /// Returns the last event in a service's log, unless a receipt follows it.
    fn unconfirmed(&self, service: ProcessId) -> Option<Id> {
        self.reported(&self.snapshot.processes[service.index()].log.last()?.name)
    }

    /// Returns whether a service has restarted since it last dealt with an event, and still has the
    /// change in its log. Without the change, it would execute the step again and then publish the
    /// event.
    fn has_forgotten(&self, source: ProcessId, id: Id) -> bool {
        let own = self
            .trace
            .events_until(self.cursor)
            .iter()
            .filter(|event| event.process() == Some(source));
        let mut since = own.rev().take_while(|event| self.announced(event) != Some(id));
        let mut log = self.snapshot.processes[source.index()].log.iter();

        since.any(|event| matches!(event, Event::Recovered { .. }))
            && log.any(|entry| self.reported(&entry.name) == Some(id))
            && !self.has_outbox
    }
}
