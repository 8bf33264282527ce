//! Compares what the observers see in two runs.

use alloc::{borrow::Cow, vec::Vec};

use coordinator_engine::{
    event::{Event, MessageId},
    trace::{Tick, Trace},
};
use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::doubt::Doubt;

/// The events of each observer up to the horizon.
pub(super) struct Views(Vec<Vec<Sighting>>);

struct Sighting {
    step: u32,
    at: Tick,
    seen: Seen,
}

/// An event without the id of its message, which differs between runs.
#[derive(PartialEq)]
enum Seen {
    Received(ProcessId, Cow<'static, str>),
    Sent(ProcessId, Cow<'static, str>),
    Other(Event),
}

/// The first thing by which an observer could tell two runs apart.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Clue {
    /// Only the second run delivers this message, in this step.
    Extra(u32, MessageId),
    Other,
}

impl Views {
    pub(super) fn of(trace: &Trace, doubt: Doubt) -> Self {
        let mut views: Vec<_> = trace.setup.ids().map(|_| Vec::new()).collect();
        for step in 0..doubt.cursor(trace) {
            for event in trace.events_of(step) {
                let Some(id) = event.process().filter(|id| doubt.observers.contains(*id)) else {
                    continue;
                };
                let seen = match event {
                    Event::Received { message, .. } => {
                        let message = &trace.messages[message.index()];
                        Seen::Received(message.from, message.name.clone())
                    }
                    Event::Sent { to, name, .. } => Seen::Sent(*to, name.clone()),
                    other => Seen::Other(other.clone()),
                };
                views[id.index()].push(Sighting { step, at: trace.at(step + 1), seen });
            }
        }
        Self(views)
    }

    /// Returns the first difference from another run, or `None` if every observer sees the same.
    pub(super) fn clue(&self, other: &Trace, doubt: Doubt) -> Option<Clue> {
        let first_difference = |(own, theirs): (&Vec<Sighting>, Vec<Sighting>)| {
            let pairs = own.iter().zip(&theirs);
            let same = pairs
                .take_while(|(own, theirs)| (own.at, &own.seen) == (theirs.at, &theirs.seen))
                .count();
            let (expected, actual) = (own.get(same), theirs.get(same));
            let at = expected.into_iter().chain(actual).map(|sighting| sighting.at).min()?;

            let extra = actual
                .filter(|actual| actual.at == at && matches!(actual.seen, Seen::Received(..)));
            let clue = extra.and_then(|extra| {
                Some(Clue::Extra(extra.step, other.events_of(extra.step).first()?.message()?))
            });
            Some((at, clue.unwrap_or(Clue::Other)))
        };

        let differences = self.0.iter().zip(Self::of(other, doubt).0).filter_map(first_difference);
        differences.min().map(|(_, clue)| clue)
    }

    /// Returns the processes from which an observer receives a message at or after a tick.
    pub(super) fn heard_since(&self, tick: Tick) -> ProcessSet {
        let sender = |sighting: &Sighting| match sighting.seen {
            Seen::Received(from, _) if sighting.at >= tick => Some(from),
            _ => None,
        };
        self.0.iter().flatten().filter_map(sender).collect()
    }
}
