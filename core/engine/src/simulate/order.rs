//! Holds each client of a store until its turn in the workload's order, like the isolation tester
//! of `PostgreSQL`.
//!
//! A client is held just before it sends the first message of a statement. The turn goes to the
//! first client in the order that is held, so a client that waits keeps its turns, and one that has
//! aborted never takes them.

use alloc::vec::Vec;
use core::iter;

use coordinator_protocols::protocol::{OutcomeStatus, ProcessId, ProcessSet, Script, Setup};

use crate::{
    event::{Event, MessageId, Planned},
    program::SetupExt,
    trace::Trace,
};

/// The statements of a run that have not begun. A transaction's commit counts as its last
/// statement.
#[derive(Clone, Debug)]
pub(super) struct Order {
    /// The transaction of each statement, in the order of their turns.
    pub(super) turns: Vec<u8>,
    /// The clients whose next effect begins a statement.
    pub(super) ready: ProcessSet,
    /// The clients that have decided or crashed.
    ended: ProcessSet,
    /// The clients that retry another transaction.
    retries: ProcessSet,
}

impl Order {
    /// Returns the order that a run requests, if any.
    pub(super) fn of(setup: &Setup) -> Option<Self> {
        let workload = setup.workload()?;
        if workload.order().is_empty() {
            return None;
        }

        let retries = setup.ids().filter(|id| workload.original_of(id.index()).is_some()).collect();
        Some(Self { retries, ..Self::new(&setup.script, workload.order()) })
    }

    /// Completes an order with the statements that it omits: first those of T1, then those of T2,
    /// and so on.
    pub(super) fn new(script: &Script, order: &[u8]) -> Self {
        let mut turns = order.to_vec();
        for (transaction, operations) in (0..).zip(&script.transactions) {
            let listed: usize = order.iter().map(|turn| usize::from(*turn == transaction)).sum();
            // The commit is one more statement.
            let omitted = (operations.len() + 1).saturating_sub(listed);
            turns.extend(iter::repeat_n(transaction, omitted));
        }
        Self {
            turns,
            ready: ProcessSet::EMPTY,
            ended: ProcessSet::EMPTY,
            retries: ProcessSet::EMPTY,
        }
    }

    /// Returns the client that runs the next statement, once the system is quiet.
    pub(super) fn next(&self) -> Option<ProcessId> {
        self.turns.iter().map(|turn| ProcessId(*turn)).find(|client| self.can_run(*client))
    }

    /// Returns whether a client can take a turn. A retry waits until all earlier transactions have
    /// ended, or it would begin during the deadlock that makes it necessary.
    pub(super) fn can_run(&self, client: ProcessId) -> bool {
        let has_ended = |earlier| self.ended.contains(ProcessId(earlier));
        self.ready.contains(client)
            && (!self.retries.contains(client) || (0..client.0).all(has_ended))
    }

    /// Observes a step, and returns the first message of the statement that it begins, if any.
    pub(super) fn observe(&mut self, trace: &Trace, step: u32) -> Option<MessageId> {
        let mut is_prompted = false;
        let mut begun = None;

        for event in trace.events_of(step) {
            match event {
                Event::Began => is_prompted = true,
                // Only a shard's reply completes a statement. A timestamp is part of one.
                Event::Received { message, .. } => {
                    let sender = trace.messages[message.index()].from;
                    is_prompted = trace.setup.workers().contains(sender);
                }
                Event::Planned { process, plan }
                    if is_prompted
                        && matches!(plan[..], [Planned::Send { .. }, ..])
                        && self.turns.contains(&process.0)
                        && !self.ended.contains(*process) =>
                {
                    self.ready.insert(*process);
                }
                Event::Changed { process, status, .. }
                    if matches!(status.outcome_status, OutcomeStatus::Decided(_)) =>
                {
                    self.end(*process);
                }
                Event::Crashed { process, .. } => self.end(*process),
                Event::Sent { message, from, .. } if self.ready.contains(*from) => {
                    self.take_turn(*from);
                    begun = Some(*message);
                }
                _ => {}
            }
        }
        begun
    }

    /// Removes a client's first turn.
    pub(super) fn take_turn(&mut self, client: ProcessId) {
        self.ready.remove(client);
        if let Some(place) = self.turns.iter().position(|turn| *turn == client.0) {
            self.turns.remove(place);
        }
    }

    fn end(&mut self, client: ProcessId) {
        self.ready.remove(client);
        self.ended.insert(client);
    }
}
