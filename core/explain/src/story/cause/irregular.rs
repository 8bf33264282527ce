//! Finds the reactions of a program that a correct protocol rarely has.
//!
//! The step that violates a property is often correct code that acts on an earlier mistake.
//! Following messages back from that step misses a mistake that only changed the state of a
//! process.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{AtomicCommitReason as Commit, Reason, Verdict},
    event::Event,
    program::{Program, SetupExt},
};
use coordinator_protocols::protocol::{
    Note, OutcomeStatus, Phase, ProcessId, PropertyId, Purpose, UserProgram, Work, WorkOutcome,
};

use super::suspects::{Run, is_first_yes};
use crate::story::{
    facts::{events::is_access, reaction::Reaction, saga::notes},
    outcome::{self, violating_step},
};

impl Run<'_> {
    /// Returns the irregular reactions before the violation in a program's run, at most one of each
    /// kind.
    pub(super) fn irregular(self) -> Vec<usize> {
        let setup = &self.trace.setup;
        if !setup.has_source() {
            return Vec::new();
        }
        let Some(property) = outcome::violation(self.verdict) else { return Vec::new() };
        let end = violating_step(self.trace, self.verdict).map_or(u32::MAX, |(step, _)| step);
        let count = self.reactions.partition_point(|reaction| reaction.step <= end);
        let run = Run { reactions: &self.reactions[..count], ..self };

        let found = match &property.reason {
            reason if let Some(cycle) = reason.cycle() => {
                let mut releases = cycle
                    .iter()
                    .filter_map(|edge| run.between_accesses(edge.before, edge.after, edge.key));
                vec![releases.next()]
            }
            reason if let Some((reader, key, writer)) = reason.dirty_read() => {
                vec![run.between_accesses(writer, reader, key)]
            }
            // The status of a shard covers several transactions, so it may return to undecided.
            _ if !setup.script.transactions.is_empty() => Vec::new(),
            _ => {
                let (refusal, success) = run.withdrawn_refusal().unzip();
                vec![
                    run.forgetting(),
                    run.after_decision(),
                    run.unheeded_decision(),
                    run.during_work(),
                    refusal,
                    success,
                ]
            }
        };
        found.into_iter().flatten().collect()
    }

    /// Returns the reaction in which a program's process forgot its decision too early, if processes
    /// then decided differently. The answer that splits them is a correct presumption.
    pub(super) fn forgetting(self) -> Option<usize> {
        let reason = &outcome::violation(self.verdict)?.reason;
        let Reason::AtomicCommit(Commit::Diverged { commit, abort }) = *reason else { return None };
        if !self.trace.setup.has_source() {
            return None;
        }

        // The verdict of this explanation may lack the violations that nobody asked about.
        let at_split = Verdict::at(self.trace, commit.1.max(abort.1) + 1);
        match at_split.property(PropertyId::Forgetting)?.reason {
            Reason::AtomicCommit(Commit::ForgottenInDoubt { step, .. }) => self.at(step),
            _ => None,
        }
    }

    /// Returns the reaction in which a program's process chose to send the message that another
    /// reaction receives. The retries of an endless run do not show why it was sent.
    pub(super) fn first_request(self, index: usize) -> Option<usize> {
        let received = self.reactions[index].message(self.trace)?;
        let first = self.reactions.iter().position(|reaction| {
            reaction.process == received.from
                && reaction
                    .sent(self.trace)
                    .any(|sent| sent.to == received.to && sent.name == received.name)
        })?;
        (self.trace.setup.has_source() && !self.reactions[first].is_timeout()).then_some(first)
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
        self.reactions.iter().position(|reaction| {
            let has_decided = &mut has_decided[reaction.process.index()];
            let is_irregular = *has_decided && !reaction.is_restart() && reaction.has(reopens);
            *has_decided &= !reaction.is_restart();
            for (_, event) in &reaction.events {
                if let Event::Changed { status, .. } = event {
                    *has_decided = matches!(status.outcome_status, OutcomeStatus::Decided(_));
                }
            }
            is_irregular
        })
    }

    /// Returns the first reaction in which a process receives the decision without adopting it, if
    /// that process votes YES for the first time afterwards.
    fn unheeded_decision(self) -> Option<usize> {
        let all = self.reactions;
        let votes = all.iter().enumerate().filter(|(_, reaction)| reaction.has(is_first_yes));
        let unheeded = votes.filter_map(|(index, vote)| {
            all[..index].iter().position(|reaction| {
                reaction.process == vote.process
                    && reaction.decision.is_none()
                    && reaction.message(self.trace).is_some_and(|it| it.phase == Phase::Decision)
            })
        });
        unheeded.min()
    }

    /// Returns the reactions in which a service reports that it refuses its step, and later executes
    /// that step after all. A retriable step is meant to do that.
    fn withdrawn_refusal(self) -> Option<(usize, usize)> {
        let retriable = self.trace.scenario.program.as_ref().map_or(0, Program::retriable_steps);
        let ended = |reaction: &Reaction<'_>, wanted| match *reaction.input {
            Event::WorkEnded { process, work: Work::Step(step), outcome } if outcome == wanted => {
                Some((process, step))
            }
            _ => None,
        };

        self.reactions.iter().enumerate().find_map(|(index, refusal)| {
            let work @ (_, step) = ended(refusal, WorkOutcome::Refused)?;
            refusal.sent(self.trace).next()?;
            let is_success = |later| ended(later, WorkOutcome::Done) == Some(work);
            let distance = self.reactions[index..].iter().position(is_success)?;
            let is_retriable = retriable.checked_shr(step.into()).is_some_and(|it| it & 1 == 1);
            (!is_retriable).then_some((index, index + distance))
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
        self.reactions.iter().position(|reaction| {
            let is_busy = &mut is_busy[reaction.process.index()];
            *is_busy &=
                !reaction.is_restart() && !matches!(reaction.input, Event::WorkEnded { .. });
            let is_irregular =
                *is_busy && reaction.message(self.trace).is_some() && reaction.effects().any(acts);
            *is_busy |= reaction.has(begins);
            is_irregular
        })
    }

    /// Returns the reaction in which a shard may have released the lock of `holder` on a key before
    /// `other` used it. That is the holder's last request in between, or else the end of a third
    /// transaction.
    fn between_accesses(self, holder: ProcessId, other: ProcessId, key: u8) -> Option<usize> {
        let uses = |reaction: &Reaction<'_>, client: ProcessId| {
            notes(reaction).any(|note| {
                is_access(note, client, key, false) || is_access(note, client, key, true)
            })
        };
        let ended = |reaction: &Reaction<'_>| {
            notes(reaction).find_map(|note| match note {
                Note::Ended { transaction, .. } => Some(transaction),
                _ => None,
            })
        };

        let all = self.reactions;
        let last = all.iter().rposition(|reaction| uses(reaction, other))?;
        let first = all[..last].iter().position(|reaction| uses(reaction, holder))?;
        let between =
            || (first + 1..=last).filter(|index| all[*index].process == all[last].process);

        // A transaction that has ended is meant to release its locks.
        if between().any(|index| ended(&all[index]) == Some(holder.0)) {
            return None;
        }

        let is_request = |index: &usize| {
            all[*index].message(self.trace).is_some_and(|message| message.from == holder)
        };
        between()
            .rfind(is_request)
            .or_else(|| between().rfind(|index| ended(&all[*index]).is_some()))
    }
}
