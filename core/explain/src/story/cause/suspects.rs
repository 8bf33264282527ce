//! Ranks the reactions of a run by how much they say about its outcome.

use alloc::{collections::BTreeSet, vec, vec::Vec};

use coordinator_engine::{
    analysis::verdict::{
        AtomicCommitReason as Commit, Place, Reason, SagaReason, Termination::Never,
        TransactionReason as Store, Unfinished, Verdict,
    },
    event::Event,
    program::SetupExt,
    trace::Trace,
};
use coordinator_protocols::protocol::{
    Decision, Note, OutcomeStatus, Phase, ProcessId, ProcessSet, ProtocolFamily, Role, WorkOutcome,
};

use crate::story::{
    facts::{
        events::{is_access, is_parked},
        reaction::Reaction,
        saga::{is_built_in, notes, service},
    },
    outcome::{self, violating_step},
};

/// The indices of the reactions that may explain an outcome. Each list has the most telling one
/// first.
#[derive(Default)]
pub(super) struct Suspects {
    /// The reactions that fix the outcome, or at which progress stopped.
    pub(super) decisive: Vec<usize>,
    /// The restarts that precede them.
    pub(super) restarts: Vec<usize>,
    /// The reactions that led directly to them, and the timeouts and refusals before those.
    pub(super) near: Vec<usize>,
    /// The other reactions in their causal past that are worth a statement if there is room.
    pub(super) far: Vec<usize>,
    /// Their whole causal past, in the order of the run.
    pub(super) past: Vec<usize>,
}

/// The run to search for suspects.
#[derive(Clone, Copy)]
pub(super) struct Run<'a> {
    pub(super) trace: &'a Trace,
    pub(super) verdict: &'a Verdict,
    pub(super) reactions: &'a [Reaction<'a>],
}

impl Run<'_> {
    /// Ranks the reactions. `calm` is the run without faults, if this one has any.
    pub(super) fn suspects(self, calm: Option<&Trace>) -> Suspects {
        let waiting = self.waiting();
        let ends = match violating_step(self.trace, self.verdict) {
            Some((step, _)) => self.violating(step),
            None if waiting.is_empty() => self.deciding(),
            None => self.stalled(waiting),
        };
        let past = self.past(&ends, !waiting.is_empty());

        let of_past = |is_match: &dyn Fn(&Reaction<'_>) -> bool| -> Vec<usize> {
            past.iter().rev().copied().filter(|index| is_match(&self.reactions[*index])).collect()
        };
        let triggers = |of: &[usize]| -> Vec<usize> {
            of.iter().filter_map(|index| self.trigger(*index)).collect()
        };
        let decisive: Vec<usize> = ends.iter().map(|index| self.origin(*index)).collect();

        let usual: Option<BTreeSet<_>> =
            calm.map(|calm| calm.events.iter().filter_map(key).collect());
        let is_new = |event: &Event| {
            key(event).zip(usual.as_ref()).is_some_and(|(key, all)| !all.contains(&key))
        };

        // A blocked run needs no account of how its processes were asked to vote.
        let is_blocked = !waiting.is_empty() && self.verdict.violated().is_none();
        let direct = if is_blocked {
            Vec::new()
        } else if half_undone(self).is_some() {
            triggers(&decisive[..decisive.len().min(1)])
        } else {
            triggers(&decisive)
        };
        let mut near = [of_past(&|reaction| reaction.has(is_refusal)), direct.clone()].concat();
        near.extend(of_past(&|reaction| reaction.is_timeout() && !reaction.is_idle()).first());

        let silence = decisive.iter().flat_map(|index| self.before_timeout(*index)).collect();
        let mut far =
            [ends, silence, triggers(&direct), of_past(&|reaction| reaction.has(is_new))].concat();
        if self.trace.setup.has_source() {
            // An earlier handler may have left the process in the wrong state.
            far.extend(decisive.iter().chain(&direct).filter_map(|index| self.entry(*index)));
        }

        Suspects { decisive, restarts: of_past(&|reaction| reaction.is_restart()), near, far, past }
    }

    /// Explains a reaction in which a program's process reverses a decision that it discarded
    /// without a crash. Returns the first decision, the reaction that discarded it, and the next
    /// one that changed the state.
    pub(super) fn reversal(self, last: usize) -> Vec<usize> {
        let Reaction { process, decision, .. } = self.reactions[last];
        if decision.is_none() || !self.trace.setup.has_source() {
            return Vec::new();
        }

        let own = (0..last).filter(|index| self.reactions[*index].process == process);
        let first = own.clone().rfind(|index| self.reactions[*index].decision.is_some());
        let Some(first) = first else { return Vec::new() };

        let changes = own.filter(|index| *index > first && self.reactions[*index].changes_state());
        let steps: Vec<usize> = [first].into_iter().chain(changes.take(2)).collect();

        let discards = |event: &Event| {
            matches!(event, Event::Changed { was: OutcomeStatus::Decided(_), status, .. }
                if !matches!(status.outcome_status, OutcomeStatus::Decided(_)))
        };
        let is_reversal = steps.get(1).is_some_and(|index| self.reactions[*index].has(discards))
            && steps.iter().all(|index| !self.reactions[*index].is_restart());
        if is_reversal { steps } else { Vec::new() }
    }

    /// Returns the processes that are blocked, or that never meet an obligation.
    pub(super) fn waiting(self) -> ProcessSet {
        let setup = &self.trace.setup;
        let Some(property) = outcome::violation(self.verdict) else { return self.verdict.blocked };
        match property.reason.termination() {
            Some(Never(
                Unfinished::Undecided(who)
                | Unfinished::KeepsLocks(who)
                | Unfinished::AwaitsAcknowledgements(who),
            )) => who,
            Some(Never(Unfinished::Reserved(step))) => {
                service(self.trace, step).into_iter().collect()
            }
            Some(_) => setup.leaders(),
            None if violating_step(self.trace, self.verdict).is_none() => setup.leaders(),
            None => ProcessSet::EMPTY,
        }
    }

    /// Returns whether a reaction of a blocked run votes YES. A shard's vote does not count if the
    /// shard later learns the outcome.
    pub(super) fn is_open_vote(self, reaction: &Reaction<'_>) -> bool {
        !self.verdict.blocked.is_empty()
            && self.verdict.violated().is_none()
            && reaction.has(is_first_yes)
            && !votes_on_ended(self.trace, reaction)
    }

    /// Returns the reactions in which a process of a built-in commit protocol decides by itself.
    /// A leader of Paxos Commit only learns what the acceptors chose.
    pub(super) fn own_decisions(self) -> Vec<usize> {
        let Self { trace, reactions, .. } = self;
        if !self.is_built_in_commit() {
            return Vec::new();
        }

        let is_own = |reaction: &Reaction<'_>| {
            let learns = !trace.setup.acceptors().is_empty() && reaction.message(trace).is_some();
            reaction.decision.is_some() && !reaction.obeys(trace) && !learns
        };
        let presumption = self.presumption();
        self.indices()
            .filter(|&index| is_own(&reactions[index]) || presumption == Some(index))
            .collect()
    }

    /// Returns the answer in which a coordinator that has never decided presumes the outcome: the
    /// first one that is obeyed, or else the first.
    pub(super) fn presumption(self) -> Option<usize> {
        let Self { trace, reactions, .. } = self;
        let decides = |reaction: &Reaction<'_>| {
            reaction.decision.is_some() && trace.setup.leaders().contains(reaction.process)
        };
        if !self.is_built_in_commit() || reactions.iter().any(decides) {
            return None;
        }

        let obeyed = reactions.iter().filter(|reaction| reaction.obeys(trace));
        let mut answers = obeyed.filter_map(|reaction| reaction.trigger).chain(self.indices());
        answers.find(|index| reactions[*index].presumed(trace).is_some())
    }

    fn is_built_in_commit(self) -> bool {
        let is_commit = self.trace.scenario.info().family == ProtocolFamily::AtomicCommit;
        is_commit && self.trace.setup.is_built_in()
    }

    fn indices(self) -> impl DoubleEndedIterator<Item = usize> + Clone + use<> {
        0..self.reactions.len()
    }

    /// Returns the reaction that a step belongs to.
    pub(super) fn at(self, step: u32) -> Option<usize> {
        let process = self.trace.events_of(step).iter().find_map(Event::process)?;
        self.reactions
            .iter()
            .rposition(|reaction| reaction.process == process && reaction.step <= step)
    }

    /// Returns the reaction that caused the input of another. The start of local work is skipped
    /// unless it has a line.
    fn trigger(self, index: usize) -> Option<usize> {
        let trigger = self.reactions[index].trigger?;
        let cause = &self.reactions[trigger];
        let only_works = cause.effects().all(|(_, event)| matches!(event, Event::WorkBegan { .. }));
        if only_works && cause.handler.is_none() { cause.trigger } else { Some(trigger) }
    }

    /// Returns the reaction that put a process in the state in which it takes an input.
    fn entry(self, index: usize) -> Option<usize> {
        let id = self.reactions[index].process;
        self.reactions[..index]
            .iter()
            .rposition(|reaction| reaction.process == id && reaction.changes_state())
    }

    /// Returns the reactions that may be why a program's timer fired: the last input that got no
    /// reply, and the request.
    fn before_timeout(self, index: usize) -> Vec<usize> {
        if !self.reactions[index].is_timeout() || !self.trace.setup.has_source() {
            return Vec::new();
        }

        let is_unanswered = |reaction: &Reaction<'_>| {
            reaction.trigger.is_some()
                && !reaction.has(|event| matches!(event, Event::Planned { .. }))
        };
        let unanswered = self.reactions[..index].iter().rposition(is_unanswered);
        [unanswered, self.entry(index), unanswered.and_then(|input| self.entry(input))]
            .into_iter()
            .flatten()
            .collect()
    }

    /// Follows an announced decision back to the reaction that made it.
    fn origin(self, mut index: usize) -> usize {
        while let reaction = &self.reactions[index]
            && reaction.obeys(self.trace)
            && let Some(trigger) = reaction.trigger
        {
            index = trigger;
        }
        index
    }

    /// Returns the reactions in the causal past of `ends`. For a stalled run it also returns the
    /// restarts, because a reaction that never happened has no causal past.
    fn past(self, ends: &[usize], is_stalled: bool) -> Vec<usize> {
        let mut past: BTreeSet<u32> = ends.iter().map(|end| self.reactions[*end].step).collect();
        for step in (0..self.trace.len()).rev() {
            if past.contains(&step) {
                past.extend(&self.trace.steps[step as usize].causes);
            }
        }

        let is_sound = self.trace.setup.is_built_in() && self.verdict.violated().is_none();
        let is_past = |reaction: &Reaction<'_>| {
            past.contains(&reaction.step) || (is_stalled && reaction.is_restart() && !is_sound)
        };
        self.indices().filter(|index| is_past(&self.reactions[*index])).collect()
    }

    /// Returns the reaction that violates a safety property in `step`, and those that the evidence
    /// names.
    fn violating(self, step: u32) -> Vec<usize> {
        let last_note = |is_match: &dyn Fn(Note) -> bool| last_note(self.trace, step, is_match);
        let access = |by, key, writes| last_note(&|note| is_access(note, by, key, writes));

        let steps = match outcome::violation(self.verdict).map(|property| &property.reason) {
            Some(
                Reason::AtomicCommit(Commit::Diverged { commit, abort })
                | Reason::Transactions(Store::Diverged { commit, abort, .. }),
            ) => vec![Some(step), Some(commit.1.min(abort.1))],
            Some(reason) if let Some(cycle) = reason.cycle() => cycle
                .iter()
                .flat_map(|conflict| {
                    [
                        access(conflict.before, conflict.key, conflict.wrote_before),
                        access(conflict.after, conflict.key, conflict.wrote_after),
                    ]
                })
                .take(3)
                .collect(),
            Some(reason) if let Some((reader, key, writer)) = reason.dirty_read() => {
                vec![access(reader, key, false), access(writer, key, true)]
            }
            Some(Reason::Saga(SagaReason::HalfDone(half_done))) => {
                let Place { saga, step: at, .. } = half_done.place;
                vec![Some(step), last_note(&|note| note == Note::Applied { saga, step: at })]
            }
            Some(&Reason::Saga(SagaReason::OutOfOrder { place: Place { saga, .. }, later })) => {
                let effect = Note::Applied { saga, step: later };
                let is_later =
                    |reaction: &&Reaction<'_>| notes(reaction).any(|note| note == effect);
                // The mistake is to ask for the compensation, so begin with that request.
                let request = self
                    .at(step)
                    .and_then(|index| self.reactions[self.reactions[index].trigger?].trigger);
                let applied = self.reactions.iter().find(is_later);
                vec![
                    request.map(|index| self.reactions[index].step),
                    Some(step),
                    applied.map(|reaction| reaction.step),
                ]
            }
            Some(&Reason::Saga(SagaReason::Interference {
                lost_update: Some((.., at)), ..
            })) => {
                vec![Some(step), Some(at)]
            }
            Some(&Reason::Saga(SagaReason::Late(Place { saga, step: at, .. }))) => {
                let cancels =
                    [Note::Settled { saga, step: at }, Note::Compensated { saga, step: at }];
                vec![Some(step), last_note(&|note| cancels.contains(&note))]
            }
            _ => vec![Some(step)],
        };

        steps.into_iter().flatten().filter_map(|step| self.at(step)).collect()
    }

    /// Returns the reactions that decide each transaction or saga, or else the last one that has an
    /// effect.
    fn deciding(self) -> Vec<usize> {
        let ends = self.indices().filter(|index| {
            self.reactions[*index].decision.is_some() || self.reactions[*index].has(is_parked)
        });
        let leaders = self.trace.setup.leaders();
        let of_leaders =
            ends.clone().filter(|index| leaders.contains(self.reactions[*index].process));

        let count = outcome::decisions(self.trace, self.verdict).len();
        let mut found: Vec<usize> = of_leaders.take(count).chain(ends.take(1)).collect();
        if found.is_empty() {
            found.extend(
                self.indices().rfind(|index| self.reactions[*index].effects().next().is_some()),
            );
        }
        found
    }

    /// Returns the last input of a service that ignores it and never begins its step, which is
    /// where a saga stops.
    fn idle_service(self) -> Option<usize> {
        self.trace.setup.with_role(Role::Service).into_iter().find_map(|id| {
            let mut own = self.indices().filter(|index| self.reactions[*index].process == id);
            let works = |index: usize| {
                self.reactions[index].has(|event| matches!(event, Event::WorkBegan { .. }))
            };
            let last = own
                .clone()
                .next_back()
                .filter(|index| is_ignored(self.trace, &self.reactions[*index]))?;
            (!own.any(works)).then_some(last)
        })
    }

    /// Returns the vote with which a built-in protocol's wait began, and the decision that it misses.
    fn in_doubt(self, waiting: ProcessSet, vote: Option<usize>) -> Vec<usize> {
        let is_single = self.trace.setup.script.transactions.is_empty();
        // A shard may be in doubt about several transactions. Its wait began with the first.
        let first = self.reactions.iter().position(|reaction| {
            !is_single && waiting.contains(reaction.process) && self.is_open_vote(reaction)
        });
        let is_awaited = |id| {
            let asks = |event: &Event| matches!(*event, Event::Sent { to, .. } if to == id);
            is_single || first.is_some_and(|index| self.reactions[index].has(asks))
        };
        let decision = self.reactions.iter().position(|reaction| {
            is_awaited(reaction.process)
                && reaction.decision.is_some()
                && self.trace.setup.leaders().contains(reaction.process)
        });
        [first.or(vote), decision].into_iter().flatten().collect()
    }

    /// Returns the last input that was ignored, the decision that the waiting processes miss, and
    /// the last progress of one of them and of the others.
    fn stalled(self, waiting: ProcessSet) -> Vec<usize> {
        let last =
            |is_match: &dyn Fn(&Reaction<'_>) -> bool| self.reactions.iter().rposition(is_match);
        let doubts = |event: &Event| match event {
            Event::Changed { status, was, .. } => {
                (*was, status.outcome_status) == (OutcomeStatus::Undecided, OutcomeStatus::InDoubt)
            }
            _ => is_first_yes(event),
        };

        let vote = last(&|reaction| {
            waiting.contains(reaction.process)
                && !reaction.is_restart()
                && reaction.has(doubts)
                && !votes_on_ended(self.trace, reaction)
        });
        let is_ignored = |reaction: &Reaction<'_>| is_ignored(self.trace, reaction);
        let ignored = last(&is_ignored);

        if self.trace.setup.is_built_in() && self.verdict.violated().is_none() {
            return self.in_doubt(waiting, vote);
        }

        if let Some(index) = self.idle_service() {
            let answer = self.trigger(index);
            return [Some(index), answer, answer.and_then(|answer| self.trigger(answer))]
                .into_iter()
                .flatten()
                .collect();
        }

        let acts = |reaction: &Reaction<'_>| !reaction.is_idle() && !reaction.is_restart();
        let own = last(&|reaction| waiting.contains(reaction.process) && acts(reaction));
        let moves = |reaction: &Reaction<'_>| acts(reaction) && reaction.changes_state();
        let other = last(&|reaction| {
            !waiting.contains(reaction.process)
                && moves(reaction)
                && *reaction.input != Event::Began
        });

        // An input may be ignored because its process is in the wrong state.
        let entered = ignored.and_then(|index| self.entry(index));
        let timeout = last(&|reaction| reaction.is_timeout() && is_ignored(reaction));
        let is_noted = |reaction: &Reaction<'_>| {
            reaction.is_idle() && reaction.trigger.is_some() && !is_ignored(reaction)
        };
        // A built-in process that only notes a message is counting replies, as it should.
        let noted = if self.trace.setup.is_built_in() {
            None
        } else {
            last(&|reaction| waiting.contains(reaction.process) && is_noted(reaction))
                .filter(|index| own.is_none_or(|own| self.entry(*index) >= self.entry(own)))
        };

        let request = ignored.and_then(|index| self.first_request(index));
        [ignored, timeout, own, entered, noted, other, request].into_iter().flatten().collect()
    }
}

/// Returns whether a shard votes on a transaction whose outcome it later learns.
fn votes_on_ended(trace: &Trace, reaction: &Reaction<'_>) -> bool {
    let has_ended = |client: ProcessId| {
        trace.events.iter().any(|event| {
            matches!(event, Event::Noted { note: Note::Ended { transaction, .. }, .. } if *transaction == client.0)
                && event.process() == Some(reaction.process)
        })
    };
    reaction.has(|event| matches!(event, Event::Sent { vote: Some(_), to, .. } if has_ended(*to)))
}

/// Returns the last step, up to `end`, with a matching note.
fn last_note(trace: &Trace, end: u32, is_match: &dyn Fn(Note) -> bool) -> Option<u32> {
    let has = |event: &Event| matches!(event, Event::Noted { note, .. } if is_match(*note));
    (0..=end).rfind(|step| trace.events_of(*step).iter().any(has))
}

/// Returns whether a message, a timeout or unsuccessful work had no effect on its process. A
/// receipt does not count.
fn is_ignored(trace: &Trace, reaction: &Reaction<'_>) -> bool {
    let is_input = reaction.is_timeout()
        || is_refusal(reaction.input)
        || reaction.message(trace).is_some_and(|message| message.phase != Phase::Receipt);
    is_input && reaction.is_idle() && !reaction.has(|event| matches!(event, Event::Changed { .. }))
}

pub(super) const fn is_first_yes(event: &Event) -> bool {
    matches!(event, Event::Sent { vote: Some(WorkOutcome::Done), again: false, .. })
}

const fn is_refusal(event: &Event) -> bool {
    matches!(
        event,
        Event::WorkEnded { outcome: WorkOutcome::Refused | WorkOutcome::Failed, .. }
            | Event::Noted { note: Note::Refused { .. }, .. }
    )
}

/// Identifies a send or a decision across runs.
fn key(event: &Event) -> Option<(ProcessId, Option<ProcessId>, &str)> {
    match event {
        Event::Sent { from, to, name, .. } => Some((*from, Some(*to), name)),
        _ => Some((event.process()?, None, event.new_decision()?.name())),
    }
}

/// Returns the built-in saga whose incomplete rollback is the violation, if any.
pub(super) fn half_undone(run: Run<'_>) -> Option<u8> {
    if !is_built_in(run.trace) {
        return None;
    }
    match outcome::violation(run.verdict)?.reason {
        Reason::Saga(SagaReason::HalfDone(half_done)) if half_done.decision == Decision::Abort => {
            Some(half_done.place.saga)
        }
        _ => None,
    }
}
