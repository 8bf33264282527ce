//! Finds the faults behind a client's timeout or wait.

use alloc::vec::Vec;

use crate::{
    analysis::history::Failure,
    event::{Event, Loss},
    protocol::Phase,
    story::{
        beats::act::{Act, Kind},
        facts::{
            events::message_at,
            faults::{last_crash, stopped},
        },
        outcome::store::Store,
    },
    trace::{Fate, MessageView, Trace},
};

impl Store<'_> {
    /// Returns the steps of the faults that stopped the messages that an act waited for.
    pub(in crate::story::cause) fn obstacles(&self, act: Act) -> Vec<u32> {
        match act.kind {
            Kind::Fails(Failure::Timeout) => [self.unanswered(act), self.unreleased(act)].concat(),
            Kind::Waits { is_deadlock: false, .. } => self.unreleased(act),
            _ => Vec::new(),
        }
    }

    /// Returns the faults that stopped a statement's requests or their replies before a timeout.
    fn unanswered(&self, Act { step, place, .. }: Act) -> Vec<u32> {
        let trace = self.trace;
        let start = self.statement(place).sent_in.unwrap_or_default();
        let exchange = trace.messages.iter().filter(|message| {
            (start..step).contains(&message.sent_in)
                && matches!(message.phase, Phase::Forward | Phase::Voting)
        });
        let has_arrived =
            |message: &MessageView| matches!(message.fate, Fate::Received(at) if at < step);

        let obstacle = |request: &MessageView| {
            let mut replies =
                exchange.clone().filter(|reply| (reply.from, reply.to) == (request.to, place.0));
            if replies.clone().any(has_arrived) {
                return None;
            }
            // Without a reply, the server may have crashed while it handled the request.
            let crash = last_crash(trace, request.to, step)
                .filter(|crash| matches!(request.fate, Fate::Received(at) if at < *crash));
            let cause = replies.next().map_or(crash, |reply| stopper(trace, reply, step));
            cause.or_else(|| stopper(trace, request, step))
        };
        exchange.clone().filter(|request| request.from == place.0).filter_map(obstacle).collect()
    }

    /// Returns the faults that kept the decisions of a statement's blockers from its shard.
    fn unreleased(&self, Act { place, .. }: Act) -> Vec<u32> {
        let statement = self.statement(place);
        let shard = statement.key.and_then(|key| self.history.row(key)).map(|row| row.shard);
        let end = statement.executed_in.into_iter().chain(statement.ended_in).min();
        let decisions = self.trace.messages.iter().filter(|message| {
            message.phase == Phase::Decision
                && statement.waited_for.contains(message.from)
                && Some(message.to) == shard
        });
        decisions
            .filter_map(|sent| stopper(self.trace, sent, end.unwrap_or(self.trace.len())))
            .collect()
    }
}

/// Returns the step of the fault that lost or delayed a message before the step `end`.
fn stopper(trace: &Trace, message: &MessageView, end: u32) -> Option<u32> {
    match message.fate {
        Fate::Lost(at, Loss::Dropped) if at < end => Some(at),
        Fate::Lost(at, _) if at < end => (0..at)
            .find(|step| stopped(trace, *step).any(|lost| lost == message))
            .or_else(|| last_crash(trace, message.to, at)),
        _ => (message.sent_in..end).find(|step| {
            trace.events_of(*step).iter().any(|event| matches!(event, Event::Delayed { .. }))
                && message_at(trace, *step) == Some(message)
        }),
    }
}
