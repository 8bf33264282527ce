//! The timestamp service (PD 2.3), which numbers the starts and commits of transactions from 1.

use alloc::{vec, vec::Vec};

use super::{Message, Out, Record, Wait};
use crate::{
    num::bounded,
    protocol::{Fact, FactValue, Input, OutcomeStatus, ProcessId, ProcessSet, Status},
    vocabulary::store::Point,
};

/// The requests that have been answered, in order. A timestamp is the position of its request.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Timestamps(Vec<(ProcessId, Point)>);

impl Timestamps {
    pub(super) fn boot(log: &[Record]) -> Self {
        let issued = log.iter().filter_map(|record| match *record {
            Record::Issued(client, point) => Some((client, point)),
            _ => None,
        });
        Self(issued.collect())
    }

    /// Logs a timestamp before sending it, so that timestamps also increase across restarts. A
    /// repeated request gets the same one, which bounds the state.
    pub(super) fn step(&mut self, input: &Input<Message, Wait>, out: &mut Out) {
        let &Input::Message { from, message: Message::TimestampRequest(point) } = input else {
            return;
        };

        if let Some(place) = self.0.iter().position(|issued| *issued == (from, point)) {
            return out
                .repeat(ProcessSet::one(from), &Message::Timestamp(point, bounded(place + 1)));
        }

        self.0.push((from, point));
        out.force(Record::Issued(from, point));
        out.send(from, Message::Timestamp(point, bounded(self.0.len())));
    }

    pub(super) fn status(&self) -> Status {
        let facts = vec![Fact::new("last timestamp", FactValue::Number(bounded(self.0.len())))];
        let outcome_status = OutcomeStatus::NotInvolved;
        Status { state: "IDLE".into(), outcome_status, locks: false, facts }
    }
}
