//! Finds a participant that ignored an early abort, and held its locks for longer because of it.

use coordinator_engine::{event::Event, trace::Trace};
use coordinator_protocols::protocol::{
    Decision, OutcomeStatus, Phase, ProcessId, ProtocolFamily, Status,
};

use super::{Link, suspects::Run};
use crate::story::{facts::reaction::Reaction, statement::Statement};

/// Returns the statement about the first such participant.
pub(super) fn of(Run { trace, reactions, .. }: Run<'_>) -> Option<Link<'_>> {
    if trace.scenario.info().family != ProtocolFamily::AtomicCommit {
        return None;
    }

    reactions.iter().enumerate().find_map(|(index, reaction)| {
        let message = reaction.message(trace).filter(|_| ignores_early_abort(trace, reaction))?;
        let (who, step) = (reaction.process, reaction.step);
        let held = (step..trace.len()).find(|step| has_locks(trace, who, step + 1))?;
        let release = (held..trace.len()).find(|step| !has_locks(trace, who, step + 1));
        let ticks = release.map(|release| trace.at(release + 1).0 - trace.at(held + 1).0);

        let statement =
            Statement::IgnoredAbort { who, name: &message.name, from: message.from, ticks };
        (ticks != Some(0)).then_some(Link::Fact(index, step, statement))
    })
}

/// Returns whether a participant that has yet to vote does nothing about an announced abort.
fn ignores_early_abort(trace: &Trace, reaction: &Reaction<'_>) -> bool {
    let Some(message) = reaction.message(trace) else { return false };
    let who = reaction.process;
    let has_voted = || {
        let mut earlier = trace.messages.iter().take_while(|sent| sent.sent_in < reaction.step);
        earlier.any(|sent| sent.from == who && sent.vote.is_some())
    };
    // A user's message need not say which decision it announces, so the sender's state does.
    let decision = |id: ProcessId| match last_status(trace, id, reaction.step)?.outcome_status {
        OutcomeStatus::Decided(decision) => Some(decision),
        _ => None,
    };

    message.phase == Phase::Decision
        && trace.setup.workers().contains(who)
        && reaction.is_idle()
        && !has_voted()
        && (decision(message.from), decision(who)) == (Some(Decision::Abort), None)
}

fn last_status(trace: &Trace, id: ProcessId, cursor: u32) -> Option<&Status> {
    trace.events_until(cursor).iter().rev().find_map(|event| match event {
        Event::Changed { process, status, .. } if *process == id => Some(status),
        _ => None,
    })
}

fn has_locks(trace: &Trace, id: ProcessId, cursor: u32) -> bool {
    last_status(trace, id, cursor).is_some_and(|status| status.locks)
}
