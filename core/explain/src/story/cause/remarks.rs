//! Completes the statements about a built-in protocol that would mislead alone.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::shortage::{has_site_quorums, majority},
    event::{Event, Loss},
    fault::Fault,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Level, Phase, ProcessId, ProcessSet},
    vocabulary::commit::Keyword,
};

use super::{Placed, Subject, suspects::Run, waits::Hindrance};
use crate::story::{
    facts::{
        events::{crashed, inbox},
        faults::left_down,
    },
    statement::{
        Statement,
        disturbance::Disturbance,
        predicate::{Action, Input, Predicate, Response},
        three_phase,
    },
};

/// Follows a crash or partition with the awaited message that it stopped and with its repair, if no
/// statement mentions them. Also says why a commit needed only some acknowledgements.
pub(super) fn add<'a>(
    run: Run<'a>,
    hindrances: &[Hindrance<'a>],
    chosen: &mut [(Subject, Placed<'a>)],
) {
    if !run.trace.setup.is_built_in() {
        return;
    }

    let untold = untold_restarts(run, chosen);
    let restarted = |who: ProcessSet| {
        let who = who.intersection(untold);
        if who.is_empty() { None } else { Some(Statement::Restarted(who)) }
    };
    let is_heal_told = chosen.iter().any(|(_, placed)| is_heal(&placed.statement));

    for (_, placed) in chosen {
        let own = hindrances.iter().filter(|found| found.step == placed.step);
        let awaited: Vec<_> = own.filter_map(|found| found.message).collect();

        // The first message that a partition stopped may be neither a vote nor awaited.
        if let Statement::Disturbed(Disturbance::Partition { missed, .. }) = &mut placed.statement
            && !awaited.is_empty()
        {
            let votes = run.trace.messages.iter().filter(|sent| sent.vote.is_some());
            let mut telling = votes.chain(awaited.iter().copied());
            missed.take_if(|(name, _, who)| {
                !telling.any(|lost| lost.name == *name && who.contains(lost.to))
            });
        }

        let mut parts = vec![placed.statement.clone()];
        match &placed.statement {
            Statement::Crashed(crash) => {
                parts.extend(missed_in_crash(run.trace, &awaited, placed.step));
                if untold.contains(crash.process) {
                    parts.extend(restarted(crashed(run.trace.events_of(placed.step))));
                }
            }
            Statement::CrashedTogether(who) => parts.extend(restarted(*who)),
            Statement::Disturbed(Disturbance::Partition { from, to, missed, .. }) => {
                if missed.is_none() {
                    parts.extend(stopped(&awaited));
                }
                if !is_heal_told && has_healed(run.trace, *from, *to) {
                    parts.push(Statement::Healed);
                }
            }
            Statement::Reacted { who, predicate, .. } if is_quorum(run.trace, predicate) => {
                parts.push(Statement::ThreePhase(three_phase::Fact::Quorum(*who)));
            }
            _ => continue,
        }
        placed.statement = Statement::Several(parts);
    }
}

/// Names the first of the awaited messages that a partition stopped, with the equal ones to the same
/// receiver, or else from the same sender.
fn stopped<'a>(awaited: &[&'a MessageView]) -> Option<Statement<'a>> {
    let first = *awaited.iter().min_by_key(|lost| lost.sent_in)?;
    let equal = awaited.iter().filter(|lost| lost.name == first.name);
    let senders = |to| {
        equal.clone().filter(|lost| lost.to == to).map(|lost| lost.from).collect::<ProcessSet>()
    };
    let from = senders(first.to);
    let to = equal.clone().map(|lost| lost.to).filter(|to| senders(*to) == from).collect();
    Some(Statement::Stopped { name: &first.name, from, to })
}

/// Names the most telling message that a machine misses after its crash in a step: an `awaited`
/// message, or else the first that the protocol needs and that never arrives.
fn missed_in_crash<'a>(
    trace: &'a Trace,
    awaited: &[&'a MessageView],
    crash: u32,
) -> Option<Statement<'a>> {
    let victims = crashed(trace.events_of(crash));
    // It goes without saying that a process that stays down misses its messages.
    let restarted = victims.without(left_down(trace));
    if let Some(lost) = awaited.iter().find(|lost| restarted.contains(lost.to)) {
        return Some(missed(trace, lost, crash));
    }

    let is_store = Level::of(&trace.setup).is_some();
    let is_telling = |lost: &&MessageView| {
        // A store's own account mentions no messages, so any request to a server is news.
        if is_store {
            return !trace.setup.leaders().contains(lost.to) && lost.phase != Phase::Decision;
        }
        let is_routine =
            matches!(lost.phase, Phase::Acknowledgement | Phase::Receipt | Phase::Recovery);
        let mut received = inbox(trace, lost.to, trace.len());
        !is_routine
            && restarted.contains(lost.to)
            && !received.any(|other| (other.from, &other.name) == (lost.from, &lost.name))
    };
    let lost = victims.into_iter().flat_map(|victim| lost_in_outage(trace, victim, crash));
    Some(missed(trace, lost.filter(is_telling).min_by_key(|lost| lost.sent_in)?, crash))
}

/// Names a message that its receiver missed after the step `crash`, with every sender of an equal one.
fn missed<'a>(trace: &Trace, lost: &'a MessageView, crash: u32) -> Statement<'a> {
    let equal = lost_in_outage(trace, lost.to, crash).filter(|other| other.name == lost.name);
    let from = equal.map(|other| other.from).chain([lost.from]).collect();
    let who = (crashed(trace.events_of(crash)).len() > 1).then_some(lost.to);
    Statement::Missed { who, name: &lost.name, from }
}

/// Returns the messages that reach a process between the step `crash` and its next restart.
fn lost_in_outage(
    trace: &Trace,
    process: ProcessId,
    crash: u32,
) -> impl Iterator<Item = &MessageView> {
    let restarts = |at: &u32| trace.events_of(*at).contains(&Event::Recovered { process });
    let outage = crash..(crash..trace.len()).find(restarts).unwrap_or(u32::MAX);

    trace.messages.iter().filter(move |message| {
        message.to == process
            && matches!(message.fate, Fate::Lost(at, Loss::ReceiverDown) if outage.contains(&at))
    })
}

const fn is_heal(statement: &Statement<'_>) -> bool {
    matches!(
        statement,
        Statement::Disturbed(Disturbance::Other(Fault::Heal))
            | Statement::Unblocked { restart: None, .. }
    )
}

fn has_healed(trace: &Trace, from: ProcessSet, to: ProcessSet) -> bool {
    let last = trace.snapshot(trace.len());
    from.into_iter().any(|one| to.into_iter().any(|other| last.connected(one, other)))
}

/// Returns the processes that are up at the end, except those whose restart has a statement.
fn untold_restarts(run: Run<'_>, chosen: &[(Subject, Placed<'_>)]) -> ProcessSet {
    let described = chosen.iter().flat_map(|(subject, placed)| {
        let own = if let Subject::Reaction(index) = subject { Some(*index) } else { None };
        let start = match &placed.statement {
            Statement::Recovered(recovery) => recovery.start.as_ref().map(|(index, _)| *index),
            _ => None,
        };
        own.into_iter().chain(start).map(|index| &run.reactions[index])
    });
    let told = described.filter(|reaction| reaction.is_restart()).map(|restart| restart.process);

    let up = run.trace.setup.ids().collect::<ProcessSet>().without(left_down(run.trace));
    up.without(told.collect())
}

/// Returns whether the coordinator commits once a majority, but not everyone, has pre-committed.
fn is_quorum(trace: &Trace, Predicate { input, response }: &Predicate<'_>) -> bool {
    let (Some(Input::Received { name, from, .. }), Response::Acted(actions)) = (input, response)
    else {
        return false;
    };

    let workers = trace.setup.workers();
    has_site_quorums(&trace.scenario)
        && Keyword::of(name) == Some(Keyword::Ack)
        && actions.contains(&Action::Decided { decision: Decision::Commit, leads: true })
        && *from != workers
        && from.len() + 1 == majority(workers.len() + 1)
}
