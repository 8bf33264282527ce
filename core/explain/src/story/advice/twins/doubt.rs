//! Finds the processes of a run that wait, and the fact that they lack.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::{shortage::reachable, verdict::Verdict},
    event::Event,
    fault::Fault,
    trace::{Tick, Trace},
};
use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, Note, ProcessSet, ProtocolFamily, Role},
    vocabulary::saga::{Call, SagaMessage},
};

use crate::{compare::ModelLimit, story::facts::mistake};

/// The size of the largest run that is searched. These limits bound the work for one candidate.
const MAX_STEPS: u32 = 2_000;
const MAX_INTERVENTIONS: usize = 16;

/// A fact that some processes do not know at some time.
#[derive(Clone, Copy)]
pub(super) struct Doubt {
    pub(super) observers: ProcessSet,
    pub(super) horizon: Tick,
    pub(super) unknown: Unknown,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unknown {
    /// Whether the transaction has committed.
    Decision,
    /// Whether this step of the saga has taken effect.
    Effect(u8),
}

impl Doubt {
    /// Returns the doubts of a run. The last has the most observers, and so proves the most.
    pub(super) fn all(trace: &Trace) -> Vec<Self> {
        let interventions = &trace.scenario.interventions;
        let loses_log = interventions
            .iter()
            .any(|entry| matches!(entry.fault, Fault::LoseLog(_) | Fault::SetBackLog { .. }));
        let is_sound = trace.setup.is_built_in()
            && mistake::enabled(&trace.scenario).next().is_none()
            && !loses_log;
        if !is_sound || trace.len() > MAX_STEPS || interventions.len() > MAX_INTERVENTIONS {
            return Vec::new();
        }

        let doubts = match trace.scenario.info().family {
            ProtocolFamily::AtomicCommit => Self::of_blocked(trace),
            ProtocolFamily::Saga => Self::of_unanswered_call(trace).map(|doubt| vec![doubt]),
            ProtocolFamily::Transactions | ProtocolFamily::Design => None,
        };
        match doubts {
            Some(doubts) if Verdict::at(trace, trace.len()).violated().is_none() => doubts,
            _ => Vec::new(),
        }
    }

    fn of_blocked(trace: &Trace) -> Option<Vec<Self>> {
        let blocked = trace.blocked_at(trace.len());
        let first =
            blocked.intersection(trace.setup.workers()).into_iter().chain(blocked).next()?;
        if ModelLimit::of(trace).is_some() {
            return None;
        }

        let horizon = trace.at(trace.len());
        let alone = Self { observers: ProcessSet::one(first), horizon, unknown: Unknown::Decision };
        let group = reachable(&trace.setup, &trace.snapshot(trace.len()), first);
        let is_shared = group.len() > 1 && deciders(&trace.events).intersection(group).is_empty();
        Some(if is_shared { vec![alone, Self { observers: group, ..alone }] } else { vec![alone] })
    }

    /// Returns the doubt at the last timeout of the first step in which an attempt gets no reply.
    fn of_unanswered_call(trace: &Trace) -> Option<Self> {
        let observers = trace.setup.with_role(Role::Orchestrator);
        if observers.len() != 1 {
            return None;
        }
        let orchestrator = observers.into_iter().next()?;

        let mut heard = ProcessSet::EMPTY;
        let mut pending = None;
        let mut found = None;
        for step in 0..trace.len() {
            for event in
                trace.events_of(step).iter().filter(|event| event.process() == Some(orchestrator))
            {
                match event {
                    Event::Sent { to, name, .. } => {
                        let sent = trace.setup.saga_message(name).map(|message| (*to, message));
                        if found.is_some() && sent != pending {
                            return found;
                        }
                        pending = sent;
                        heard.remove(*to);
                    }
                    Event::Received { message, .. } => {
                        heard.insert(trace.messages[message.index()].from);
                    }
                    Event::TimedOut { .. } => {
                        if let Some((service, SagaMessage::Command(Call::Step(call)))) = pending
                            && !heard.contains(service)
                        {
                            let horizon = trace.at(step + 1);
                            found =
                                Some(Self { observers, horizon, unknown: Unknown::Effect(call) });
                        }
                    }
                    _ => {}
                }
            }
        }
        found
    }

    /// Returns the number of a run's steps up to the horizon.
    pub(super) fn cursor(self, trace: &Trace) -> u32 {
        bounded(trace.steps.partition_point(|step| step.at <= self.horizon))
    }

    /// Returns whether the fact holds at the horizon of a run, or `None` if no process has decided yet.
    pub(super) fn answer(self, trace: &Trace) -> Option<bool> {
        let mut events = trace.events_until(self.cursor(trace)).iter();
        match self.unknown {
            Unknown::Decision => Some(events.find_map(Event::new_decision)? == Decision::Commit),
            Unknown::Effect(step) => {
                let effect = Note::Applied { saga: 0, step };
                Some(
                    events
                        .any(|event| matches!(event, Event::Noted { note, .. } if *note == effect)),
                )
            }
        }
    }
}

/// Returns the processes that decide in some events.
fn deciders(events: &[Event]) -> ProcessSet {
    events
        .iter()
        .filter(|event| event.new_decision().is_some())
        .filter_map(Event::process)
        .collect()
}
