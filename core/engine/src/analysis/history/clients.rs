//! Follows the clients: which statement each has sent, which reply it accepted, and why it aborted.

use coordinator_protocols::{
    protocol::{Decision, ProcessId},
    vocabulary::store::StoreMessage,
};

use super::{Failure, Replay, State, Verb, Wait};
use crate::event::{Event, MessageId, Planned};

impl Replay<'_> {
    pub(super) fn at_client(&mut self, client: ProcessId, event: &Event) {
        if let Some(decision) = event.new_decision() {
            return self.decide(client, decision);
        }
        if self.level.is_none() {
            return;
        }

        match event {
            Event::Sent { name, .. } if self.begins_statement(name) => {
                if let Some(index) = self.current(client) {
                    self.begin(client, index);
                }
            }
            Event::Received { message, .. } => {
                let cause = self.cause(client, *message);
                let progress = &mut self.progress[client.index()];
                progress.input = Some(*message);
                progress.cause = Some(cause);
            }
            // A client ignores stale replies. It has accepted this one if it goes on to its next
            // statement.
            Event::Planned { plan, .. } => {
                let goes_on = plan.iter().any(|planned| {
                    matches!(planned, Planned::Send { name, .. } if self.begins_statement(name))
                });
                if goes_on && let Some(reply) = self.progress[client.index()].input {
                    self.accept(client, reply);
                }
            }
            Event::TimedOut { .. } => {
                let cause =
                    if self.is_deadlocked(client) { Failure::Deadlock } else { Failure::Timeout };
                let progress = &mut self.progress[client.index()];
                progress.input = None;
                progress.cause = Some(cause);
            }
            // Without a commit record, the client can only abort when it restarts.
            Event::Crashed { .. } => {
                self.progress[client.index()].input = None;
                self.fail(client, Failure::Crash(client));
            }
            _ => {}
        }
    }

    /// Returns whether a client is in a cycle of waits that has no victim yet. The shards still
    /// show the cycle until the victim's ABORT arrives, but its other clients would then get their
    /// locks by waiting.
    fn is_deadlocked(&self, client: ProcessId) -> bool {
        let is_victim = |wait: &Wait| {
            let failure = self.history.transactions[wait.waiter.index()].failure();
            failure.is_some_and(|(_, failure)| failure == Failure::Deadlock)
        };
        self.history.cycle_through(client).is_some_and(|cycle| !cycle.iter().any(is_victim))
    }

    fn begins_statement(&self, name: &str) -> bool {
        matches!(
            self.trace.setup.store_message(name),
            Some(StoreMessage::Request(_) | StoreMessage::VoteRequest)
        )
    }

    /// Returns the first statement without a result, unless the transaction has ended.
    fn current(&self, client: ProcessId) -> Option<usize> {
        let statements = &self.history.transactions[client.index()].statements;
        let index = statements.iter().position(|it| it.state != State::Done)?;
        if statements[index].ended_in.is_none() { Some(index) } else { None }
    }

    /// Returns why a client would abort on receiving a message.
    fn cause(&self, client: ProcessId, message: MessageId) -> Failure {
        let message = &self.trace.messages[message.index()];
        match self.trace.setup.store_message(&message.name) {
            Some(StoreMessage::Die) => Failure::WaitDie,
            Some(StoreMessage::Conflict) => Failure::ConcurrentUpdate,
            Some(StoreMessage::No)
                if !self.progress[client.index()].crashed.contains(message.from) =>
            {
                Failure::Refused(message.from)
            }
            // Any other reply aborts only if it reveals a restart.
            _ => Failure::Crash(message.from),
        }
    }

    fn accept(&mut self, client: ProcessId, reply: MessageId) {
        let Some(index) = self.current(client) else { return };
        let step = self.step;
        let reading = self.replies.get(&reply).copied();
        let statement = &mut self.statements(client)[index];
        // A timestamp also lets a client go on, but is not the result of a statement.
        if statement.state == State::NotStarted || statement.verb == Verb::Commit {
            return;
        }

        statement.state = State::Done;
        statement.ended_in = Some(step);
        if let Some(reading) = reading {
            statement.value = reading.value;
            statement.read_from = reading.writer;
        }
    }

    pub(super) fn decide(&mut self, client: ProcessId, decision: Decision) {
        let step = self.step;
        let transaction = &mut self.history.transactions[client.index()];
        if transaction.outcome.is_some() {
            return;
        }
        transaction.outcome = Some(decision);

        if decision == Decision::Abort {
            let cause = self.progress[client.index()].cause;
            return self.fail(client, cause.unwrap_or(Failure::Unknown));
        }

        let index = transaction.statements.len() - 1;
        self.begin(client, index);
        let commit = &mut self.statements(client)[index];
        commit.state = State::Done;
        commit.executed_in = Some(step);
        commit.ended_in = Some(step);
    }

    fn fail(&mut self, client: ProcessId, failure: Failure) {
        let Some(index) = self.current(client) else { return };
        let step = self.step;
        let statements = &mut self.statements(client)[index..];
        for statement in statements.iter_mut().filter(|it| it.state != State::Done) {
            statement.state = State::Skipped;
        }
        statements[0].state = State::Failed(failure);
        statements[0].ended_in = Some(step);
    }
}
