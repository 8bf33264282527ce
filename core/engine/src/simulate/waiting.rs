//! Records what the processes of a built-in protocol wait for.

use coordinator_protocols::{
    num::bounded,
    protocol::{ProcessId, ProcessSet, WorkOutcome},
};

use super::Simulation;
use crate::{
    event::{Event, MessageId},
    trace::{Tally, TallyKind, Waiting},
};

impl Simulation<'_> {
    /// Records the waits that the last step has changed. Its events begin at `first`.
    pub(super) fn record_waits(&mut self, first: usize) {
        if !self.setup.is_built_in() {
            return;
        }

        let sent = self.trace.dues.len()..self.trace.messages.len();
        self.trace.dues.extend(sent.map(|index| self.scheduler.arrival(MessageId(bounded(index)))));

        // In a run with an order of statements, a client's turn restarts everybody's timers.
        let affected: ProcessSet = if self.scheduler.order.is_some() {
            self.setup.ids().collect()
        } else {
            self.trace.events[first..].iter().filter_map(Event::process).collect()
        };

        for id in affected {
            let previous = self.trace.waiting(id, u32::MAX);
            let waiting = self.waiting(id, previous.tally, first);
            if waiting != previous {
                self.trace.set_waiting(id, waiting);
            }
        }
    }

    fn waiting(&self, id: ProcessId, previous: Option<Tally>, first: usize) -> Waiting {
        let mut waiting = Waiting::default();
        let node = self.world.node(id);
        let Some(running) = &node.running else { return waiting };

        for timer in &running.timers {
            let countdown = self.scheduler.countdown(id, *timer);
            if waiting.timer.is_none_or(|other| countdown.deadline < other.deadline) {
                waiting.timer = Some(countdown);
            }
            waiting.awaits = waiting.awaits.union(running.awaits(&self.setup, id, timer.kind));
        }

        // The state that follows a write is not observable yet, so only the new vote is added.
        waiting.tally = if running.has_unwritten() {
            let votes = previous.filter(|tally| tally.kind == TallyKind::Votes);
            votes.map(|tally| self.with_new_vote(id, tally, first))
        } else {
            running.tally(&self.setup, id, waiting.awaits).map(|tally| tally.after(previous))
        };
        waiting
    }

    /// Adds the vote that the event `first` delivers to a process, if any.
    fn with_new_vote(&self, id: ProcessId, mut tally: Tally, first: usize) -> Tally {
        let Some(Event::Received { message, .. }) = self.trace.events.get(first) else {
            return tally;
        };

        let message = &self.trace.messages[message.index()];
        if message.to == id && message.vote.is_some() && tally.missing.remove(message.from) {
            tally.answered.insert(message.from);
            tally.no.set(message.from, message.vote == Some(WorkOutcome::Refused));
            tally.read_only.set(message.from, message.vote == Some(WorkOutcome::ReadOnly));
        }
        tally
    }
}
