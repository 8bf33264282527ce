//! Finds the faults behind the timeouts, retries and waits that a cause tells of.

use alloc::vec::Vec;

use coordinator_engine::{
    analysis::history::Failure,
    event::{Event, Loss},
    fault::Fault,
    simulate::{ForcedTimeout, forced_timeouts},
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::protocol::{Level, Phase, ProcessId};

use super::{Placed, Subject, faults::MAX_TOLD, suspects::Run};
use crate::story::{
    beats::act::{Act, Kind},
    facts::{
        events::{crashed, inbox, message_at},
        faults::{fault, is_cut_off, last_crash, unblocked},
        reaction::Reaction,
    },
    outcome::store::Store,
    statement::{Statement, saga::Fact, store::Reason},
};

/// A fault that kept a process waiting.
pub(super) struct Hindrance<'a> {
    pub(super) step: u32,
    /// The request or reply that it stopped. There is none if a process crashed before replying.
    pub(super) message: Option<&'a MessageView>,
}

/// Returns the faults behind the chosen timeouts of a built-in protocol, and those
/// that kept the decision from a blocked process. `told` has the steps of the faults told so far.
pub(super) fn hindrances<'a>(
    run @ Run { trace, verdict, .. }: Run<'a>,
    chosen: &[(Subject, Placed<'a>)],
    told: &[u32],
) -> Vec<Hindrance<'a>> {
    let mut all = Vec::new();
    if !trace.setup.is_built_in() {
        return all;
    }

    let freed = unblocked(trace).map_or_default(|(who, ..)| who);
    for id in verdict.blocked.union(freed).into_iter().filter(|_| verdict.violated().is_none()) {
        all.extend(
            awaited_decision(trace, id).and_then(|sent| stopper(trace, sent, trace.len(), told)),
        );
    }

    for (subject, placed) in chosen {
        let index = match (*subject, &placed.statement) {
            (Subject::Reaction(index), _) => Some(index),
            (_, Statement::Store(fact)) => {
                let Reason::Act(act) = fact.reason else { continue };
                all.extend(unreleased(fact.store, act, told));
                run.at(act.step).filter(|_| act.kind == Kind::Fails(Failure::Timeout))
            }
            _ => None,
        };
        let Some(index) = index else { continue };
        for timeout in timeouts(run, index, placed) {
            for peer in trace.waiting(timeout.process, timeout.step).awaits {
                all.extend(delay(trace, timeout, peer, told));
                all.extend(silencer(trace, (timeout.process, timeout.step), peer, told));
            }
        }
    }
    all
}

/// Returns the steps of the faults that silenced a process which a forced timeout awaited.
pub(super) fn behind_forced_timeouts(trace: &Trace) -> Vec<u32> {
    let mut steps = Vec::new();
    for ForcedTimeout { step, process, awaited } in forced_timeouts(trace) {
        let now = trace.snapshot(step);
        for peer in awaited {
            steps.extend(silencer(trace, (process, step), peer, &[]).map(|found| found.step));
            steps.extend(last_crash(trace, peer, step).filter(|_| !now.processes[peer.index()].up));
            steps.extend(cuts_between(trace, peer, process, step).last());
        }
    }
    steps
}

/// Returns the steps of the partitions that keep the messages of `from` away from `to` at the step
/// `end`, the latest first.
fn cuts_between(
    trace: &Trace,
    from: ProcessId,
    to: ProcessId,
    end: u32,
) -> impl Iterator<Item = u32> {
    let crosses = move |event: &Event| matches!(event, Event::Cut { from: senders, to: receivers } if senders.contains(from) && receivers.contains(to));
    let unhealed =
        (0..end).rev().take_while(|step| !trace.events_of(*step).contains(&Event::Healed));
    unhealed.filter(move |step| trace.events_of(*step).iter().any(crosses))
}

/// Returns the first decision sent to a blocked process. A shard serves several clients, and does
/// not wait for those whose decision it has.
fn awaited_decision(trace: &Trace, id: ProcessId) -> Option<&MessageView> {
    let end = unblocked(trace).map_or_else(|| trace.len(), |(.., repair)| repair);
    let is_known = |client| {
        Level::of(&trace.setup).is_some()
            && inbox(trace, id, end)
                .any(|sent| sent.from == client && sent.phase == Phase::Decision)
    };
    trace
        .messages
        .iter()
        .find(|sent| sent.to == id && sent.phase == Phase::Decision && !is_known(sent.from))
}

/// Returns the fault that kept a lock from a statement by stopping its holder's decision.
fn unreleased<'a>(store: &Store<'a>, act: Act, told: &[u32]) -> Option<Hindrance<'a>> {
    if !matches!(act.kind, Kind::Waits { is_deadlock: false, .. } | Kind::Fails(Failure::Timeout)) {
        return None;
    }

    let trace = store.trace;
    let statement = store.statement(act.place);
    let shard = store.history.row(statement.key?)?.shard;
    let end = statement.ended_in.unwrap_or_else(|| trace.len());
    let mut decisions = trace.messages.iter().filter(|sent| {
        sent.phase == Phase::Decision
            && sent.to == shard
            && statement.waited_for.contains(sent.from)
    });
    decisions.find_map(|sent| match sent.fate {
        // A delay prolongs the wait, although the decision arrives.
        Fate::Received(at) => stopper(trace, sent, end.min(at), told),
        _ => stopper(trace, sent, end, told),
    })
}

/// Returns the timeouts that the statement about a reaction stands for.
fn timeouts<'a>(run: Run<'a>, index: usize, placed: &Placed<'_>) -> Vec<&'a Reaction<'a>> {
    let is_told = |at: usize, other: &Reaction<'_>| match placed.statement {
        Statement::Saga(Fact::Retried { who, name, .. }) => {
            other.process == who
                && other.sent(run.trace).any(|sent| sent.again && sent.name == name)
        }
        Statement::Reacted { who, .. } if run.reactions[index].is_timeout() => {
            let mut later =
                run.reactions[at + 1..].iter().take_while(|next| next.step <= placed.step);
            who.contains(other.process)
                && other.step <= placed.step
                && !later.any(|next| next.process == other.process && next.is_timeout())
        }
        Statement::Recovered(recovery) => recovery.start.is_some_and(|(start, _)| start == at),
        _ => at == index,
    };
    let all = run.reactions.iter().enumerate();
    let told = all.filter(|(at, other)| other.is_timeout() && is_told(*at, other));
    told.map(|(_, timeout)| timeout).take(MAX_TOLD).collect()
}

/// Returns the delay that still holds back a message between a process and a peer at a timeout,
/// unless an equal message has arrived.
fn delay<'a>(
    trace: &'a Trace,
    timeout: &Reaction<'_>,
    peer: ProcessId,
    told: &[u32],
) -> Option<Hindrance<'a>> {
    let links = [(timeout.process, peer), (peer, timeout.process)];
    let is_held = |sent: &&MessageView| {
        links.contains(&(sent.from, sent.to))
            && sent.sent_in < timeout.step
            && sent.fate.step().is_none_or(|at| at > timeout.step)
            && !inbox(trace, sent.to, timeout.step)
                .any(|other| (other.from, &other.name) == (sent.from, &sent.name))
    };
    trace.messages.iter().filter(is_held).find_map(|held| stopper(trace, held, timeout.step, told))
}

/// Returns the fault that broke off the exchange with a peer before a timeout: one that stopped its
/// last message, or the first crash of the peer after that message.
fn silencer<'a>(
    trace: &'a Trace,
    (process, timeout): (ProcessId, u32),
    peer: ProcessId,
    told: &[u32],
) -> Option<Hindrance<'a>> {
    let links = [(process, peer), (peer, process)];
    // A shard's inquiry does not replace its lost vote.
    let is_inquiry = |sent: &MessageView| {
        Level::of(&trace.setup).is_some() && sent.from == peer && sent.phase == Phase::Recovery
    };
    let last = trace.messages.iter().filter(|sent| !is_inquiry(sent)).rfind(|sent| {
        sent.sent_in < timeout && sent.copy == 0 && links.contains(&(sent.from, sent.to))
    })?;
    if !matches!(last.fate, Fate::Received(at) if at < timeout) {
        return stopper(trace, last, timeout, told);
    }

    let start = match last.fate {
        Fate::Received(at) if last.to == peer => at,
        _ => last.sent_in,
    };
    let step = (start..timeout).find(|step| crashed(trace.events_of(*step)).contains(peer))?;
    Some(Hindrance { step, message: None })
}

/// Returns whether a partition would have stopped a message whether or not its receiver had crashed:
/// the receiver was running then, or when the partition stopped a later copy.
fn partition_suffices(trace: &Trace, message: &MessageView) -> bool {
    let is_copy = |other: &&MessageView| {
        (other.from, other.to, &other.name) == (message.from, message.to, &message.name)
            && other.sent_in >= message.sent_in
    };
    trace.messages.iter().filter(is_copy).any(|copy| is_cut_off(trace, copy))
}

/// Returns the fault that kept a message from arriving before the step `end`. Among overlapping
/// partitions, it prefers one that is `told`, and then the first.
fn stopper<'a>(
    trace: &Trace,
    message: &'a MessageView,
    end: u32,
    told: &[u32],
) -> Option<Hindrance<'a>> {
    let step = match message.fate {
        Fate::Received(at) if at < end => return None,
        Fate::Lost(at, Loss::Dropped) if at < end => at,
        Fate::Lost(at, Loss::Cut) if at < end && partition_suffices(trace, message) => {
            cuts_between(trace, message.from, message.to, at)
                .min_by_key(|step| (!told.contains(step), *step))?
        }
        Fate::Lost(at, _) if at < end => last_crash(trace, message.to, at)?,
        _ => (message.sent_in..end).find(|step| {
            matches!(fault(trace, *step), Some(Fault::Delay { .. }))
                && message_at(trace, *step).is_some_and(|held| core::ptr::eq(held, message))
        })?,
    };
    Some(Hindrance { step, message: Some(message) })
}
