//! Explains three-phase commit by who knew of PRE-COMMIT when a participant had to decide without
//! the coordinator.

use alloc::vec::Vec;

use coordinator_engine::{
    event::Event,
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Phase, ProcessId, ProcessSet, WorkOutcome},
    vocabulary::commit::{
        Keyword,
        three_phase::{QUORUM_PRE_ABORTED, QUORUM_PRE_COMMITTED},
    },
};

use super::{Chain, Link, deviation::Deviation, suspects::Run};
use crate::story::{
    facts::{events::inbox, reaction::Reaction},
    statement::{Statement, three_phase::Fact},
};

/// Returns the account of a built-in protocol's run in which every participant voted YES, and a
/// timeout or a restart then mattered.
pub(super) fn chain<'a>(run: Run<'a>, deviation: Option<Deviation<'a>>) -> Option<Chain<'a>> {
    let Run { trace, reactions, .. } = run;
    let yes = trace.messages.iter().filter(|message| message.vote == Some(WorkOutcome::Done));
    let voters: ProcessSet = yes.map(|message| message.from).collect();
    let is_three_phase = ["3pc", "3pc-quorum"].contains(&trace.scenario.info().id);
    if !is_three_phase || voters != trace.setup.workers() {
        return None;
    }

    let deciding = run.own_decisions();
    let step = reactions[turning_point(run, &deciding)?].step;
    let mut essential: Vec<_> =
        deviation.iter().map(|wrong| Link::Reaction(wrong.reaction)).collect();

    let informed_before =
        |step| trace.setup.workers().into_iter().filter(|id| knew(trace, *id, step)).collect();
    let informed: ProcessSet = informed_before(step);
    // "No participant" would seem to contradict a PRE-COMMIT that is still in flight.
    if informed.is_empty() && informed != informed_before(trace.len()) {
        return Some(Chain { essential, optional: Vec::new() });
    }
    let informed =
        Link::State(step.saturating_sub(1), Statement::ThreePhase(Fact::Informed(informed)));
    // A termination says who knew.
    let is_told = deciding.iter().any(|index| terminated(run, *index).is_some());
    let mut optional = Vec::new();
    // A process that has pre-aborted may receive PRE-COMMIT without adopting it.
    let last = trace.snapshot(trace.len());
    if last.processes.iter().all(|process| process.status.state != QUORUM_PRE_ABORTED) {
        if is_told { &mut optional } else { &mut essential }.push(informed);
    }

    Some(Chain { essential, optional })
}

/// Returns the reaction at which it began to matter who knew of PRE-COMMIT, if it ever did.
fn turning_point(run: Run<'_>, deciding: &[usize]) -> Option<usize> {
    let Run { trace, verdict, reactions } = run;
    let start = |index: usize| poll(run, index).unwrap_or(index);
    let is_unusual = |index: &usize| {
        let reaction @ Reaction { process, step, .. } = &reactions[*index];
        // A coordinator that misses a vote aborts as in two-phase commit.
        if reaction.is_timeout() && trace.setup.leaders().contains(*process) {
            return knew(trace, *process, *step);
        }
        let input = reaction.message(trace);
        start(*index) != *index || input.is_none_or(|message| message.phase == Phase::Recovery)
    };

    if deciding.is_empty() && !verdict.blocked.is_empty() {
        return reactions.iter().rposition(Reaction::is_timeout);
    }
    deciding.iter().copied().find(is_unusual).map(start)
}

/// Returns whether a process had logged, sent or received PRE-COMMIT before a step.
fn knew(trace: &Trace, id: ProcessId, step: u32) -> bool {
    let sent = trace.messages.iter().filter(|message| message.from == id && message.sent_in < step);
    let is_pre_commit = |name: &str| Keyword::of(name) == Some(Keyword::PreCommit);
    let logs = |event: &Event| matches!(event, Event::Wrote { process, name, .. } if *process == id && is_pre_commit(name));
    sent.chain(inbox(trace, id, step)).any(|message| is_pre_commit(&message.name))
        || trace.events_until(step).iter().any(logs)
}

/// Returns the last reaction, up to this one and since its last restart, in which a process asked
/// for the others' states.
fn poll(Run { trace, reactions, .. }: Run<'_>, index: usize) -> Option<usize> {
    let asks = |sent: &MessageView| !sent.again && Keyword::of(&sent.name) == Some(Keyword::Poll);
    let own =
        (0..=index).rev().filter(|earlier| reactions[*earlier].process == reactions[index].process);
    own.take_while(|earlier| !reactions[*earlier].is_restart())
        .find(|earlier| reactions[*earlier].sent(trace).any(asks))
}

/// Describes a decision that follows from who knew of PRE-COMMIT. Under quorum rules, a newer
/// PRE-ABORT can outweigh that.
pub(super) fn terminated(run: Run<'_>, index: usize) -> Option<Fact> {
    let trace = run.trace;
    let reaction = &run.reactions[index];
    let start = poll(run, index)?;
    let who = reaction.process;
    let decision = reaction.decision?;

    let own = run.reactions[start..=index].iter().filter(|other| other.process == who);
    let answers = own.filter_map(|own| own.message(trace)).filter(|answer| {
        matches!(Keyword::of(&answer.name), Some(Keyword::Uncertain | Keyword::State))
    });
    let heard = answers.clone().map(|answer| answer.from).collect();
    let mut informed: ProcessSet = answers
        .filter(|answer| knew(trace, answer.from, answer.sent_in))
        .filter(|answer| decision == Decision::Abort || reports_pre_commit(&answer.name))
        .map(|answer| answer.from)
        .collect();
    informed.set(who, knew(trace, who, run.reactions[start].step));

    let fact = Fact::Terminated { who, heard, knew: informed, decision };
    (informed.is_empty() == (decision == Decision::Abort)).then_some(fact)
}

fn reports_pre_commit(answer: &str) -> bool {
    Keyword::of(answer) == Some(Keyword::State)
        && answer.split(' ').nth(1).is_none_or(|state| state == QUORUM_PRE_COMMITTED)
}

/// Describes a coordinator that commits when its wait for the acknowledgements of PRE-COMMIT times
/// out.
pub(super) fn suspected(Run { trace, reactions, .. }: Run<'_>, index: usize) -> Option<Fact> {
    let reaction = &reactions[index];
    let who = reaction.process;
    // Under quorum rules, a commit rests on the answers rather than on the silence.
    let suspects = trace.scenario.info().id == "3pc"
        && trace.setup.leaders().contains(who)
        && reaction.is_timeout()
        && reaction.decision == Some(Decision::Commit);
    if !suspects {
        return None;
    }

    let acknowledgements = inbox(trace, who, reaction.step)
        .filter(|reply| Keyword::of(&reply.name) == Some(Keyword::Ack));
    let silent = trace.setup.workers().without(acknowledgements.map(|reply| reply.from).collect());
    if silent.is_empty() { None } else { Some(Fact::Suspected { who, silent }) }
}
