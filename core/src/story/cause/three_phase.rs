//! Explains three-phase commit by who knew of PRE-COMMIT when a participant had to decide without
//! the coordinator.

use alloc::vec::Vec;

use super::{
    Chain, Link,
    deviation::Deviation,
    suspects::{Run, Suspects},
};
use crate::{
    event::Event,
    protocol::{Decision, Phase, ProcessId, ProcessSet, WorkOutcome},
    story::{
        facts::{events::inbox, reaction::Reaction},
        statement::{Statement, three_phase::Fact},
    },
    trace::{MessageView, Trace},
    vocabulary::commit::{
        Keyword,
        three_phase::{QUORUM_PRE_ABORTED, QUORUM_PRE_COMMITTED},
    },
};

/// Returns the account of a built-in protocol's run in which every participant voted YES, and a
/// timeout or a restart then mattered.
pub(super) fn chain<'a>(
    run: Run<'a>,
    deviation: Option<Deviation<'a>>,
    suspects: &Suspects,
) -> Option<Chain<'a>> {
    let Run { trace, reactions, .. } = run;
    let voters: ProcessSet = trace
        .messages
        .iter()
        .filter(|message| message.vote == Some(WorkOutcome::Done))
        .map(|message| message.from)
        .collect();
    let is_three_phase = ["3pc", "3pc-quorum"].contains(&trace.scenario.info().id);
    if !is_three_phase || voters != trace.setup.workers() {
        return None;
    }

    let first = |decision| {
        reactions
            .iter()
            .position(|reaction| reaction.decision == Some(decision) && !reaction.obeys(trace))
    };
    let mut deciding: Vec<usize> =
        [Decision::Commit, Decision::Abort].into_iter().filter_map(first).collect();
    deciding.sort_unstable();
    let step = reactions[turning_point(run, &deciding)?].step;

    let mut essential: Vec<_> =
        deviation.iter().map(|wrong| Link::Reaction(wrong.reaction)).collect();
    let others =
        deciding.iter().filter(|index| deviation.is_none_or(|wrong| wrong.reaction != **index));
    essential.extend(others.map(|&index| {
        terminated(run, index).or_else(|| suspected(run, index)).unwrap_or(Link::Reaction(index))
    }));

    let informed = trace.setup.workers().into_iter().filter(|id| knew(trace, *id, step)).collect();
    let informed =
        Link::State(step.saturating_sub(1), Statement::ThreePhase(Fact::Informed(informed)));
    // A termination says who knew.
    let is_told = essential
        .iter()
        .any(|link| matches!(link, Link::Fact(.., Statement::ThreePhase(Fact::Terminated { .. }))));
    let mut optional = Vec::new();
    // A process that has pre-aborted may receive PRE-COMMIT without adopting it.
    let last = trace.snapshot(trace.len());
    if last.processes.iter().all(|process| process.status.state != QUORUM_PRE_ABORTED) {
        if is_told { &mut optional } else { &mut essential }.push(informed);
    }

    let last_vote = suspects.decisive.first().filter(|_| deciding.is_empty());
    essential.extend(last_vote.map(|index| Link::Reaction(*index)));
    Some(Chain { essential, optional })
}

/// Returns the reaction at which it began to matter who knew of PRE-COMMIT, if it ever did.
fn turning_point(run: Run<'_>, deciding: &[usize]) -> Option<usize> {
    let Run { trace, verdict, reactions } = run;
    let start = |index: usize| poll(run, index).unwrap_or(index);
    let is_unusual = |index: &usize| {
        start(*index) != *index
            || reactions[*index]
                .message(trace)
                .is_none_or(|message| message.phase == Phase::Recovery)
    };
    // A coordinator that misses a vote aborts as in two-phase commit.
    let misses_vote = |index: &usize| {
        let reaction = &reactions[*index];
        reaction.is_timeout()
            && trace.setup.leaders().contains(reaction.process)
            && !knew(trace, reaction.process, reaction.step)
    };

    match deciding.iter().copied().find(is_unusual) {
        _ if deciding.len() == 1 && deciding.iter().any(misses_vote) => None,
        Some(index) => Some(start(index)),
        None if deciding.is_empty() && !verdict.blocked.is_empty() => {
            reactions.iter().rposition(Reaction::is_timeout)
        }
        None => None,
    }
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
fn terminated(run: Run<'_>, index: usize) -> Option<Link<'_>> {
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
    (informed.is_empty() == (decision == Decision::Abort))
        .then(|| Link::Fact(index, reaction.main_step(), Statement::ThreePhase(fact)))
}

fn reports_pre_commit(answer: &str) -> bool {
    Keyword::of(answer) == Some(Keyword::State)
        && answer.split(' ').nth(1).is_none_or(|state| state == QUORUM_PRE_COMMITTED)
}

/// Describes a coordinator that commits when its wait for the acknowledgements of PRE-COMMIT times
/// out.
fn suspected(Run { trace, reactions, .. }: Run<'_>, index: usize) -> Option<Link<'_>> {
    let reaction = &reactions[index];
    let who = reaction.process;
    let is_acknowledgement = |reply: &&MessageView| Keyword::of(&reply.name) == Some(Keyword::Ack);
    let heard = inbox(trace, who, reaction.step).filter(is_acknowledgement).map(|reply| reply.from);
    let silent = trace.setup.workers().without(heard.collect());

    // Under quorum rules, a commit rests on the answers rather than on the silence.
    let suspects = trace.scenario.info().id == "3pc"
        && trace.setup.leaders().contains(who)
        && reaction.is_timeout()
        && reaction.decision == Some(Decision::Commit);
    let fact = Statement::ThreePhase(Fact::Suspected { who, silent });
    (suspects && !silent.is_empty()).then(|| Link::Fact(index, reaction.main_step(), fact))
}
