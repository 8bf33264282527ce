//! Explains Paxos Commit by the votes that the acceptors held, what a new ballot found, and what
//! was chosen.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    analysis::stored_votes::{Custody, StoredVotes, Vote},
    trace::{MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Phase, ProcessId, ProcessSet, WorkOutcome},
    vocabulary::paxos::{PaxosMessage, Votes},
};

use super::{Chain, Link, suspects::Run};
use crate::story::{
    facts::events::inbox,
    outcome::violating_step,
    statement::{
        Statement,
        consensus::{Fact, Found},
    },
};

/// Returns the account of a run of the built-in Paxos Commit in which the acceptors or a leader
/// reached a decision.
pub(super) fn chain(run: Run<'_>) -> Option<Chain<'_>> {
    let Run { trace, reactions, .. } = run;
    if !StoredVotes::applies(&trace.setup) {
        return None;
    }

    let first = |decision| {
        reactions.iter().position(|reaction| {
            reaction.decision == Some(decision)
                && reaction.message(trace).is_some_and(|message| message.phase != Phase::Decision)
        })
    };

    let mut chain =
        Chain { essential: broken_promise(run).into_iter().collect(), optional: vec![] };
    // An abort needs more explanation, since a commit can only repeat the votes.
    let mut rest = Vec::new();
    for index in [Decision::Abort, Decision::Commit].into_iter().filter_map(first) {
        let message = reactions[index].message(trace)?;
        let Some(PaxosMessage::Stored(votes)) = trace.setup.paxos_message(&message.name) else {
            let fact = Fact::Refused { leader: reactions[index].process, by: message.from };
            chain.essential.extend(reactions[index].trigger.map(Link::Reaction));
            chain.essential.push(link(run, index, fact));
            continue;
        };

        chain.essential.extend(chosen(run, index, votes));
        if let Some((proposal, held)) = proposal(run, reactions[index].process, votes) {
            if rest.is_empty() { &mut chain.essential } else { &mut rest }.push(proposal);
            rest.extend(held);
        } else if votes.are_yes {
            chain.optional.extend(voted(run, reactions[index].step));
        }
    }

    chain.essential.extend(rest);
    if chain.essential.is_empty() {
        return None;
    }
    chain.essential.extend(mistaken_proposal(run));

    // That a YES had not arrived would seem to contradict another ballot that then finds it.
    let finds_all = |link: &Link<'_>| match link {
        Link::Fact(_, step, Statement::Consensus(Fact::Proposed { found, .. })) => {
            matches!(found, Found::AllYes).then_some(*step)
        }
        _ => None,
    };
    let found = chain.essential.iter().filter_map(finds_all).max();
    chain.essential.retain(|link| {
        !matches!(link, Link::State(step, Statement::Consensus(Fact::Held { .. })) if found > Some(*step))
    });
    Some(chain)
}

/// Returns the first proposal that contradicts the reported votes, whichever ballot decides.
fn mistaken_proposal(run: Run<'_>) -> Option<Link<'_>> {
    let trace = run.trace;
    let first_sends = run.reactions.iter().filter_map(|reaction| reaction.sent(trace).next());
    let mut proposals = first_sends.filter(|sent| !sent.again).filter_map(|sent| {
        let PaxosMessage::Store(votes) = trace.setup.paxos_message(&sent.name)? else {
            return None;
        };
        Some(proposal(run, sent.from, votes)?.0)
    });

    proposals.find(|link| {
        let Link::Fact(.., Statement::Consensus(Fact::Proposed { found, .. })) = link else {
            return false;
        };
        matches!(found, Found::Ignored(_) | Found::Missing { proposes_yes: true, .. })
    })
}

fn link(run: Run<'_>, index: usize, fact: Fact) -> Link<'_> {
    Link::Fact(index, run.reactions[index].main_step(), Statement::Consensus(fact))
}

/// Returns the messages of one kind that a process had received up to a step.
fn received(trace: &Trace, id: ProcessId, step: u32, kind: PaxosMessage) -> Vec<&MessageView> {
    let all = inbox(trace, id, step + 1);
    all.filter(|message| trace.setup.paxos_message(&message.name) == Some(kind)).collect()
}

/// Returns the votes that the senders of some messages had when they sent them, with the
/// participant of each.
fn reported(trace: &Trace, messages: &[&MessageView]) -> Vec<(ProcessId, Vote, Custody)> {
    let mut all = Vec::new();
    let mut senders = ProcessSet::EMPTY;
    for message in messages {
        if !senders.contains(message.from)
            && let Some(state) = StoredVotes::at(trace, message.sent_in + 1)
            && let Some((_, acceptor)) =
                state.acceptors().iter().find(|(id, _)| *id == message.from)
        {
            senders.insert(message.from);
            for id in trace.setup.workers() {
                if let Some((vote, custody @ (Custody::Stored | Custody::Unsaved))) =
                    acceptor.vote(id)
                {
                    all.push((id, vote, custody));
                }
            }
        }
    }
    all
}

/// Describes the confirmations on which a process decided, and what became of other ballots.
fn chosen(run: Run<'_>, index: usize, votes: Votes) -> Option<Link<'_>> {
    let trace = run.trace;
    let reaction = &run.reactions[index];
    let confirmations =
        received(trace, reaction.process, reaction.step, PaxosMessage::Stored(votes));
    let held = reported(trace, &confirmations);
    let fact = Fact::Chosen {
        by: confirmations.iter().map(|message| message.from).collect(),
        ballot: votes.ballot,
        against: held.iter().filter(|(_, vote, _)| !vote.is_yes).map(|(id, ..)| *id).collect(),
        is_saved: held.iter().all(|(.., custody)| *custody == Custody::Stored),
        learner: reaction.process,
        decision: reaction.decision?,
    };

    let facts = [fact].into_iter().chain(rejected(run, votes)).chain(repeated(run, index, votes));
    let parts = facts.map(Statement::Consensus).collect();
    Some(Link::Fact(index, reaction.main_step(), Statement::Several(parts)))
}

/// Describes the last newer ballot in which a leader reached the same decision, since the acceptors
/// then hold that ballot.
fn repeated(Run { trace, reactions, .. }: Run<'_>, index: usize, chosen: Votes) -> Option<Fact> {
    let decision = reactions[index].decision;
    reactions[index..].iter().rev().filter(|later| later.decision == decision).find_map(|later| {
        match trace.setup.paxos_message(&later.message(trace)?.name)? {
            PaxosMessage::Stored(Votes { ballot, .. }) if ballot > chosen.ballot => {
                Some(Fact::Repeated { leader: later.process, ballot })
            }
            _ => None,
        }
    })
}

/// Describes the rejection of an older ballot that proposed the opposite of the chosen votes,
/// unless the run has a violation.
fn rejected(Run { trace, verdict, reactions }: Run<'_>, chosen: Votes) -> Option<Fact> {
    if verdict.violated().is_some() {
        return None;
    }

    let kind = |message: &MessageView| trace.setup.paxos_message(&message.name);
    let rejections = reactions.iter().filter_map(|reaction| {
        let reply = reaction.sent(trace).next()?;
        match (kind(reaction.message(trace)?)?, kind(reply)?) {
            (PaxosMessage::Store(proposal), PaxosMessage::Rejected(_)) => Some((reply, proposal)),
            _ => None,
        }
    });

    let (first, proposal) = rejections
        .clone()
        .find(|(_, other)| other.ballot < chosen.ballot && other.are_yes != chosen.are_yes)?;
    let by = rejections.filter(|(_, other)| *other == proposal).map(|(reply, _)| reply.from);
    Some(Fact::Rejected { by: by.collect(), leader: first.to, proposal })
}

/// Describes what the leader of a ballot found and proposed, and where the votes were that it did
/// not find.
fn proposal(run: Run<'_>, leader: ProcessId, votes: Votes) -> Option<(Link<'_>, Option<Link<'_>>)> {
    let Run { trace, reactions, .. } = run;
    let store = Some(PaxosMessage::Store(votes));
    let proposes = |sent: &MessageView| trace.setup.paxos_message(&sent.name) == store;
    let index = reactions.iter().position(|reaction| {
        votes.ballot > 0 && reaction.process == leader && reaction.sent(trace).any(proposes)
    })?;

    let promises =
        received(trace, leader, reactions[index].step, PaxosMessage::Promise(votes.ballot));
    let reports = reported(trace, &promises);
    let newest = reports.iter().map(|(_, vote, _)| vote.ballot).max();
    let with = |is_yes| -> ProcessSet {
        reports
            .iter()
            .filter(|(_, vote, _)| Some(vote.ballot) == newest && vote.is_yes == is_yes)
            .map(|(id, ..)| *id)
            .collect()
    };
    let missing = trace.setup.workers().without(with(true));

    let state = StoredVotes::at(trace, reactions[index].step + 1)?;
    let aborts = state.leaders().iter().find(|known| known.id == leader)?.proposed_aborts();
    let ignored = with(true).intersection(aborts);
    let found = match with(false) {
        _ if !ignored.is_empty() => Found::Ignored(ignored),
        against if !against.is_empty() => Found::Against(against),
        _ if missing.is_empty() => Found::AllYes,
        _ => Found::Missing { who: missing, proposes_yes: votes.are_yes },
    };

    let takes_over = trace.setup.leaders().into_iter().next() != Some(leader);
    let asked = promises.iter().map(|promise| promise.from).collect();

    let holds_all = |promise: &&MessageView| {
        let own = reported(trace, &[*promise]);
        let is_yes = matches!(found, Found::AllYes | Found::Ignored(_));
        let holds = |id| own.iter().any(|(voter, vote, _)| (*voter, vote.is_yes) == (id, is_yes));
        match found {
            Found::AllYes => trace.setup.workers().into_iter().all(holds),
            Found::Against(who) | Found::Ignored(who) => who.into_iter().all(holds),
            Found::Missing { .. } => true,
        }
    };
    let at = promises.iter().copied().filter(holds_all).map(|promise| promise.from).collect();
    let fact = Fact::Proposed { leader, takes_over, ballot: votes.ballot, asked, at, found };

    let start = promises.iter().map(|promise| promise.sent_in).min()?;
    let held = match found {
        Found::Missing { who, .. } => held(run, who, start),
        Found::AllYes | Found::Against(_) | Found::Ignored(_) => None,
    };
    Some((link(run, index, fact), held))
}

/// Says which acceptors the votes of some participants had reached before a step, if they were no
/// majority. A NO has a statement of its own.
fn held(Run { trace, .. }: Run<'_>, missing: ProcessSet, step: u32) -> Option<Link<'_>> {
    let state = StoredVotes::at(trace, step)?;
    let status = |id| {
        let holders = state.acceptors().iter().filter(|(_, acceptor)| acceptor.vote(id).is_some());
        (state.cast_by(id), holders.map(|(holder, _)| *holder).collect::<ProcessSet>())
    };

    let first = missing.into_iter().min_by_key(|id| state.cast_by(*id))?;
    let (vote, holders) = status(first);
    let is_majority = holders.len() as usize >= state.quorum();
    if is_majority || vote == Some(false) {
        return None;
    }

    let who = missing.into_iter().filter(|id| status(*id) == (vote, holders)).collect();
    let fact = Fact::Held { who, has_voted: vote.is_some(), holders };
    Some(Link::State(step, Statement::Consensus(fact)))
}

/// Says that every participant had sent its YES to the acceptors before a step.
fn voted(Run { trace, .. }: Run<'_>, step: u32) -> Option<Link<'_>> {
    let votes = trace.messages.iter().filter(|message| {
        message.vote == Some(WorkOutcome::Done) && !message.again && message.sent_in < step
    });
    let last = votes.clone().map(|message| message.sent_in).max()?;
    Some(Link::State(
        last,
        Statement::Consensus(Fact::Voted(votes.map(|message| message.from).collect())),
    ))
}

/// Returns the first reaction before the violation in which an acceptor accepts a ballot below its
/// promise.
fn broken_promise(run: Run<'_>) -> Option<Link<'_>> {
    let trace = run.trace;
    let (end, _) = violating_step(trace, run.verdict)?;
    let state = StoredVotes::at(trace, end + 1)?;
    let (who, promised) = state
        .acceptors()
        .iter()
        .find_map(|(id, acceptor)| Some((*id, acceptor.broken_promise?)))?;

    let own = run.reactions.iter().enumerate().filter(|(_, reaction)| reaction.process == who);
    let ballot = |sent: &MessageView| match trace.setup.paxos_message(&sent.name)? {
        PaxosMessage::Promise(ballot) | PaxosMessage::Stored(Votes { ballot, .. }) => Some(ballot),
        _ => None,
    };
    let answers =
        own.filter_map(|(index, reaction)| Some((index, reaction.sent(trace).find_map(ballot)?)));
    let (index, accepted) = answers
        .skip_while(|(_, ballot)| *ballot < promised)
        .find(|(_, ballot)| *ballot < promised)?;

    let from = run.reactions[index].message(trace)?.from;
    Some(link(run, index, Fact::BrokePromise { who, promised, accepted, from }))
}
