//! Finds the reactions of a program that a correct protocol rarely has.
//!
//! The step that violates a property is often correct code that acts on an earlier mistake.
//! Following messages back from that step misses a mistake that only changed the state of a
//! process.

use alloc::{vec, vec::Vec};

use super::suspects::{Run, is_access};
use crate::{
    analysis::verdict::{Reason, TransactionReason as Store},
    event::Event,
    protocol::{Note, OutcomeStatus, Phase, ProcessId, Purpose, Work, WorkOutcome},
    story::{
        facts::{reaction::Reaction, saga::notes},
        outcome::{self, violating_step},
    },
};

impl Run<'_> {
    /// Returns the irregular reactions before the violation in a program's run, at most one of each
    /// kind.
    pub(super) fn irregular(self) -> Vec<usize> {
        let (setup, violation) = (&self.trace.setup, outcome::violation(self.verdict));
        let Some(property) = violation.filter(|_| setup.has_source()) else { return Vec::new() };
        let end = violating_step(self.trace, self.verdict).map_or(u32::MAX, |(step, _)| step);
        let run = Run {
            reactions: &self.reactions[..self.reactions.partition_point(|it| it.step <= end)],
            ..self
        };

        let found = match &property.reason {
            Reason::Transactions(Store::Cycle(cycle)) => {
                vec![cycle.iter().find_map(|it| run.between_accesses(it.before, it.after, it.key))]
            }
            Reason::Transactions(Store::DirtyRead { reader, key, writer, .. }) => {
                vec![run.between_accesses(*writer, *reader, *key)]
            }
            // The status of a shard covers several transactions, so it may return to undecided.
            _ if !setup.script.transactions.is_empty() => Vec::new(),
            _ => vec![run.after_decision(), run.during_work()],
        };
        found.into_iter().flatten().collect()
    }

    /// Returns the first reaction in which a process that has decided acts as if it had not.
    fn after_decision(self) -> Option<usize> {
        let reopens = |event: &Event| match event {
            Event::Changed { status, .. } => {
                matches!(status.outcome_status, OutcomeStatus::Undecided | OutcomeStatus::InDoubt)
            }
            Event::Wrote { purpose: Purpose::Prepare | Purpose::PreCommit, .. }
            | Event::Sent { vote: Some(WorkOutcome::Done), .. } => true,
            _ => false,
        };

        let mut has_decided = vec![false; self.trace.setup.processes.len()];
        self.reactions.iter().position(|it| {
            let has_decided = &mut has_decided[it.process.index()];
            let is_irregular = *has_decided && !it.is_restart() && it.has(reopens);
            *has_decided &= !it.is_restart();
            for (_, event) in &it.events {
                if let Event::Changed { status, .. } = event {
                    *has_decided = matches!(status.outcome_status, OutcomeStatus::Decided(_));
                }
            }
            is_irregular
        })
    }

    /// Returns the first reaction in which a service acts on a message while its step or
    /// compensation is running.
    fn during_work(self) -> Option<usize> {
        let begins = |event: &Event| matches!(event, Event::WorkBegan { work, .. } if *work != Work::Prepare);
        let acts = |(_, event): (u32, &Event)| {
            !matches!(
                event,
                Event::Sent { phase: Phase::Receipt, .. }
                    | Event::Wrote { purpose: Purpose::Receipt, .. }
            )
        };

        let mut is_busy = vec![false; self.trace.setup.processes.len()];
        self.reactions.iter().position(|it| {
            let is_busy = &mut is_busy[it.process.index()];
            *is_busy &= !it.is_restart() && !matches!(it.input, Event::WorkEnded { .. });
            let is_irregular =
                *is_busy && it.message(self.trace).is_some() && it.effects().any(acts);
            *is_busy |= it.has(begins);
            is_irregular
        })
    }

    /// Returns the reaction in which a shard may have released the lock of `holder` on a key before
    /// `other` used it. That is the holder's last request in between, or else the end of a third
    /// transaction.
    fn between_accesses(self, holder: ProcessId, other: ProcessId, key: u8) -> Option<usize> {
        let uses = |it: &Reaction<'_>, client: ProcessId| {
            notes(it).any(|note| {
                is_access(note, client, key, false) || is_access(note, client, key, true)
            })
        };
        let ended = |it: &Reaction<'_>| {
            notes(it).find_map(|note| match note {
                Note::Ended { transaction, .. } => Some(transaction),
                _ => None,
            })
        };

        let all = self.reactions;
        let last = all.iter().rposition(|it| uses(it, other))?;
        let first = all[..last].iter().position(|it| uses(it, holder))?;
        let between = || (first + 1..=last).filter(|it| all[*it].process == all[last].process);

        // A transaction that has ended is meant to release its locks.
        if between().any(|it| ended(&all[it]) == Some(holder.0)) {
            return None;
        }

        let is_request =
            |it: &usize| all[*it].message(self.trace).is_some_and(|it| it.from == holder);
        between().rfind(is_request).or_else(|| between().rfind(|it| ended(&all[*it]).is_some()))
    }
}
