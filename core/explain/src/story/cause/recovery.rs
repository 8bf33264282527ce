//! Finds how a commit protocol or a store got over a fault that it tolerated.

use coordinator_engine::{
    event::Event,
    fault::Fault,
    program::SetupExt,
    trace::{Fate, MessageView},
};
use coordinator_protocols::{
    protocol::{Level, Phase, ProcessSet},
    vocabulary::paxos::PaxosMessage,
};

use super::{Link, suspects::Run};
use crate::story::{
    facts::{
        events::message_at,
        faults::{fault, stopped},
        reaction::Reaction,
    },
    statement::{
        Statement,
        recovery::{Recovery, Start},
    },
};

/// Returns the reaction that made up for the fault of a step: a restart, an inquiry or a retry.
pub(super) fn of(run: Run<'_>, step: u32) -> Option<Link<'_>> {
    let trace = run.trace;
    let made_up_for = |lost: &MessageView| {
        let is_decision = matches!(lost.phase, Phase::PreCommit | Phase::Decision);
        let is_awaited =
            is_decision || (lost.phase == Phase::Voting && Level::of(&trace.setup).is_none());
        let decides_alone = |own: &Reaction<'_>| {
            let is_later = own.process == lost.to && own.step > step;
            is_awaited && is_later && own.is_timeout() && own.decision.is_some()
        };
        let alike = stopped(trace, step).filter(|other| other.phase == lost.phase);
        let missed: ProcessSet = alike.chain([lost]).map(|message| message.to).collect();
        learned(run, |own| is_decision && missed.contains(own.process))
            .or_else(|| run.reactions.iter().position(decides_alone).map(Link::Reaction))
            .or_else(|| retried(run, lost, step))
    };

    match fault(trace, step)? {
        Fault::Crash(id) => {
            let hears_peer = |own: &Reaction<'_>| {
                trace.setup.leaders().contains(id)
                    && own.step > step
                    && own.message(trace).is_some_and(|answer| answer.from != id)
            };
            let is_restart =
                |own: &Reaction<'_>| own.process == id && own.is_restart() && own.step > step;
            learned(run, |own| own.process == id)
                .or_else(|| learned(run, hears_peer))
                .or_else(|| run.reactions.iter().position(is_restart).map(Link::Reaction))
        }
        Fault::Drop(_) | Fault::Delay { .. } => made_up_for(message_at(trace, step)?),
        Fault::Cut { .. } => made_up_for(stopped(trace, step).next()?),
        _ => None,
    }
}

/// Returns how the first of some processes learned a decision that it had missed, together with
/// those that learned it in the same way.
fn learned(
    Run { trace, reactions, .. }: Run<'_>,
    is_wanted: impl Fn(&Reaction<'_>) -> bool,
) -> Option<Link<'_>> {
    if trace.setup.has_source() {
        return None;
    }

    let mut all = reactions.iter().enumerate().filter_map(|(index, reaction)| {
        let who = reaction.process;
        if !is_wanted(reaction) || !reaction.obeys(trace) {
            return None;
        }

        let decision = reaction.decision?;
        let message = reaction.message(trace)?;
        let has_missed = trace.messages.iter().any(|lost| {
            (lost.to, lost.phase) == (who, Phase::Decision)
                && matches!(lost.fate, Fate::Lost(at, _) if at < reaction.step)
        });

        let is_own_restart = |other: &Reaction<'_>| other.process == who && other.is_restart();
        let restart = reactions[..index].iter().rposition(is_own_restart);
        let restart = restart.map(|at| (at, Start::Restart));
        let (start, resent) = match question(reactions, reaction) {
            Some(at) => (restart.or(Some((at, Start::Timeout))), None),
            None if has_missed && message.again => (restart, Some(&*message.name)),
            None => return None,
        };
        let who = ProcessSet::one(who);
        Some((index, Recovery { who, from: message.from, decision, start, resent }))
    });

    let (index, mut first) = all.next()?;
    let way = |own: &Recovery<'_>| (own.from, own.decision, own.start.map(|(_, start)| start));
    let alike = all.filter(|(_, other)| way(other) == way(&first) && other.resent == first.resent);
    first.who = alike.fold(first.who, |who, (_, other)| who.union(other.who));
    Some(Link::Fact(index, reactions[index].main_step(), Statement::Recovered(first)))
}

/// Returns the index of the restart or the timeout at which a process asked for the decision that
/// it learns in a reaction.
fn question(reactions: &[Reaction<'_>], reaction: &Reaction<'_>) -> Option<usize> {
    let index = reactions[reaction.trigger?].trigger?;
    let question = &reactions[index];
    let asks = |event: &Event| matches!(event, Event::Sent { phase: Phase::Recovery, .. });
    let is_own = question.process == reaction.process && question.has(asks);
    (is_own && (question.is_restart() || question.is_timeout())).then_some(index)
}

/// Returns the first timeout after a step at which either end of a missing message sends something
/// to the other, unless it gives up.
fn retried<'a>(
    Run { trace, reactions, .. }: Run<'a>,
    missing: &MessageView,
    step: u32,
) -> Option<Link<'a>> {
    let ends = (missing.from, missing.to);
    let joins = |event: &Event| matches!(*event, Event::Sent { from, to, .. } if [(from, to), (to, from)].contains(&ends));
    let arrival = if let Fate::Received(at) = missing.fate { at } else { u32::MAX };

    let is_retry = |reaction: &Reaction<'_>| {
        (step..arrival).contains(&reaction.step) && reaction.is_timeout() && reaction.has(joins)
    };
    let index = reactions.iter().position(is_retry)?;

    // The account of Paxos Commit tells of a new ballot itself.
    let begins_ballot = |event: &Event| matches!(event, Event::Sent { name, .. } if matches!(trace.setup.paxos_message(name), Some(PaxosMessage::Query(_))));
    if reactions[index].decision.is_some() || reactions[index].has(begins_ballot) {
        return None;
    }
    Some(Link::Reaction(index))
}
