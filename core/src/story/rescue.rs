//! Says how a run got past its faults, from its own events. A [`Safeguard`] says more, but needs a known mistake.

mod messages;

use alloc::{format, string::String, vec::Vec};

use super::{
    Ending, Safeguard,
    beats::fault,
    counterfactual::is_repair,
    intervention::stopped,
    mistake, outcome,
    reaction::Reaction,
    recovery::question,
    statement::message,
    words::{agree, fault_noun, group},
};
use crate::{
    analysis::{stored_votes::StoredVotes, verdict::Verdict},
    event::Event,
    fault::Fault,
    protocol::{
        Decision, Note, Phase, ProcessId, ProcessSet, WorkOutcome,
        vocabulary::{commit::Keyword, paxos::PaxosMessage},
    },
    simulate::SourceLines,
    trace::{Fate, MessageView, Trace},
};

/// The maximum number of rules to name.
const MAX_RULES: usize = 2;

/// Describes a rule that a run relied on, if it did.
type Rule = fn(&Trace, &[Reaction<'_>]) -> Option<String>;

/// The rules by which a process may decide despite a fault. A mistake may make them unsafe.
const DECIDING: [Rule; 4] = [majority, new_ballot, termination, quorum];
/// The rules that end a wait safely, or make up for a lost or repeated message.
const CATCHING_UP: [Rule; 7] = [
    early_abort,
    compensation,
    inquiry,
    resumption,
    messages::retries,
    messages::repeated_work,
    messages::second_copy,
];

impl Safeguard {
    /// Returns a sentence or two on how a built-in protocol's run got past its faults, for a run in which
    /// [`Self::all`] finds nothing. If the run has a mistake, they warn of it. This replays nothing.
    ///
    /// Returns `None` if the run has no fault, goes wrong or does not finish.
    ///
    /// ```
    /// use coordinator_core::{scenario::entry, simulate::simulate, story::Safeguard};
    ///
    /// let trace = simulate(&entry("paxos-commit-partition").expect("it is in the library").scenario());
    /// assert!(Safeguard::observed(&trace).is_some_and(|sentence| sentence.contains("majority")));
    /// ```
    pub fn observed(trace: &Trace) -> Option<String> {
        let is_fault = |step: &u32| fault(trace, *step).is_some() && !is_repair(trace, *step);
        let first = (0..trace.len()).find(is_fault).filter(|_| trace.setup.is_built_in())?;
        let ending = Ending::of_run(trace);
        if !ending.is_settled() && !matches!(ending, Ending::Parked | Ending::ReadOnly) {
            return None;
        }

        let warning = mistake::enabled(&trace.scenario).next().map(|mistake| {
            format!("The rule “{}” is a mistake: it did no harm here, but breaks a guarantee in other runs.", mistake.rules.wrong)
        });
        let room = MAX_RULES - usize::from(warning.is_some());
        let reactions = Reaction::all(trace, &SourceLines::default());
        let deciding: &[Rule] = if warning.is_none() { &DECIDING } else { &[] };
        let rules = deciding.iter().chain(&CATCHING_UP);
        let found = rules.filter_map(|rule| rule(trace, &reactions));

        let mut sentences: Vec<String> = found.take(room).collect();
        if sentences.is_empty() && warning.is_none() {
            sentences.extend(harmless(trace, first));
        }
        sentences.extend(warning);
        Some(sentences.join(" "))
    }
}

/// Returns the first reaction in which a process reaches a decision that nobody announced to it.
fn first_decision<'r, 'a>(
    trace: &Trace,
    reactions: &'r [Reaction<'a>],
) -> Option<&'r Reaction<'a>> {
    reactions.iter().find(|reaction| reaction.decision.is_some() && !reaction.obeys(trace))
}

/// Describes the first decision on the acceptors' confirmations, if some acceptors were out of reach at that time.
fn majority(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let setup = Some(&trace.setup).filter(|setup| StoredVotes::applies(setup))?;
    let is_confirmation = |received: &MessageView| {
        matches!(setup.paxos_message(&received.name), Some(PaxosMessage::Stored(_)))
    };
    let &Reaction { step, process: learner, .. } = reactions.iter().find(|reaction| {
        reaction.decision.is_some() && reaction.message(trace).is_some_and(is_confirmation)
    })?;

    let then = trace.snapshot(step);
    let has_confirmed = |id: ProcessId| {
        trace.messages.iter().any(|sent| {
            let has_arrived = matches!(sent.fate, Fate::Received(at) if at <= step);
            (sent.from, sent.to) == (id, learner) && has_arrived && is_confirmation(sent)
        })
    };
    let is_away = |id: &ProcessId| {
        // An acceptor that fails after its confirmation has left is still one of the majority.
        if has_confirmed(*id) {
            return false;
        }
        let is_linked = then.connected(learner, *id) && then.connected(*id, learner);
        !then.processes[id.index()].up || !(is_linked || setup.share_host(learner, *id))
    };
    let away: ProcessSet = setup.acceptors().into_iter().filter(is_away).collect();

    (!away.is_empty()).then(|| {
        format!(
            "A majority of the acceptors is enough, so {} could decide while {} {} out of reach.",
            setup.display_name(learner),
            group(setup, away),
            agree(away, "was", "were")
        )
    })
}

/// Describes a decision of Paxos Commit that needed a new ballot.
fn new_ballot(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let setup = &trace.setup;
    let first = reactions.iter().find(|reaction| {
        reaction.decision.is_some() && reaction.message(trace).is_some() && !reaction.obeys(trace)
    })?;
    let PaxosMessage::Stored(votes) = setup.paxos_message(&first.message(trace)?.name)? else {
        return None;
    };

    (votes.ballot > 0).then(|| {
        let leader = setup.display_name(first.process);
        format!(
            "The acceptors hold the votes, so {leader} could ask them and finish in a new ballot."
        )
    })
}

/// Describes a decision of three-phase commit that was made without hearing from every process.
fn termination(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let setup = &trace.setup;
    let first = first_decision(trace, reactions)?;
    let name = setup.display_name(first.process);
    let polls = |sent: &MessageView| {
        sent.from == first.process
            && sent.sent_in <= first.main_step()
            && Keyword::of(&sent.name) == Some(Keyword::Poll)
    };

    if trace.messages.iter().any(polls) {
        return Some(format!(
            "The termination protocol let {name} decide from the states of the processes that it could reach."
        ));
    }
    (first.is_timeout()
        && first.decision == Some(Decision::Commit)
        && setup.leaders().contains(first.process))
    .then(|| format!("Every vote was YES, so {name} could commit when its wait for an acknowledgement timed out."))
}

/// Describes a commit under quorum rules for which some acknowledgements of PRE-COMMIT were not on their way.
fn quorum(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let is_acknowledgement = |sent: &MessageView| Keyword::of(&sent.name) == Some(Keyword::Ack);
    let first = first_decision(trace, reactions)?;
    let commits = first.decision == Some(Decision::Commit)
        && first.message(trace).is_some_and(is_acknowledgement);

    let answers = trace.messages.iter().filter(|sent| {
        is_acknowledgement(sent)
            && sent.sent_in < first.step
            && matches!(sent.fate, Fate::Received(_))
    });
    let silent = trace.setup.workers().without(answers.map(|sent| sent.from).collect());
    (commits && !silent.is_empty()).then(|| {
        let (name, silent) = (trace.setup.display_name(first.process), group(&trace.setup, silent));
        format!(
            "A majority had pre-committed, so {name} could commit without hearing from {silent}."
        )
    })
}

/// Describes an abort after a timeout, a restart or lost work, by a process that had promised nothing.
fn early_abort(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let setup = Some(&trace.setup).filter(|_| !trace.scenario.info().family.info().has_steps)?;
    let faults_before = |step: u32| (0..step).filter_map(|earlier| fault(trace, earlier));
    let is_faulty = |id: ProcessId, step: u32| {
        faults_before(step).any(|fault| {
            matches!(fault, Fault::Crash(process) | Fault::Fail { process, .. } if process == id)
        })
    };
    let has_promised = |id: ProcessId, step: u32| {
        trace.messages.iter().any(|sent| {
            (sent.from == id && sent.sent_in < step)
                && (sent.vote == Some(WorkOutcome::Done) || sent.phase == Phase::PreCommit)
        })
    };

    let first = reactions.iter().find(|reaction| {
        let own = (reaction.process, reaction.step);
        let (sender, sent_in) =
            reaction.message(trace).map_or(own, |message| (message.from, message.sent_in));
        reaction.decision == Some(Decision::Abort)
            && !reaction.obeys(trace)
            && !has_promised(reaction.process, reaction.step)
            && faults_before(reaction.step).next().is_some()
            && (reaction.is_timeout() || is_faulty(sender, sent_in))
    })?;
    // A leader of Paxos Commit may only abort what the acceptors let it abort.
    let leads = setup.leaders().contains(first.process);
    let name = setup.display_name(first.process);
    match (leads, StoredVotes::applies(setup)) {
        (true, true) => None,
        (true, false) => {
            Some(format!("{name} had not decided to commit, so it was free to abort."))
        }
        (false, _) => Some(format!("{name} had not voted YES, so it was free to abort.")),
    }
}

/// Describes an orchestrator that stopped waiting for a service.
fn compensation(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let is_parked = |event: &Event| matches!(event, Event::Noted { note: Note::Parked { .. }, .. });
    if let Some(last) = reactions.iter().find(|reaction| reaction.has(is_parked)) {
        let name = trace.setup.display_name(last.process);
        return Some(format!("{name} handed the saga to an operator, rather than drop it."));
    }

    let compensates = |event: &Event| {
        matches!(event, Event::Sent { phase: Phase::Compensation, again: false, .. })
    };
    let first = reactions.iter().find(|reaction| reaction.has(compensates))?;
    first.is_timeout().then(|| {
        let name = trace.setup.display_name(first.process);
        format!("{name} stopped waiting, and compensated the steps that might have run.")
    })
}

/// Describes a process in doubt that asked for the outcome.
fn inquiry(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let learns =
        |reaction: &&Reaction<'_>| reaction.obeys(trace) && question(reactions, reaction).is_some();
    let last = reactions.iter().find(learns)?;

    let name = |id| trace.setup.display_name(id);
    let (who, from) = (name(last.process), name(last.message(trace)?.from));
    Some(format!("{who} did not decide alone, but asked {from} for the outcome."))
}

/// Describes a process that restarted, and sent a message that its log called for.
fn resumption(trace: &Trace, reactions: &[Reaction<'_>]) -> Option<String> {
    let has_log = |reaction: &&Reaction<'_>| {
        !trace.snapshot(reaction.step).processes[reaction.process.index()].log.is_empty()
    };
    reactions.iter().filter(|reaction| reaction.is_restart()).filter(has_log).find_map(|restart| {
        let name = restart.effects().find_map(|(_, event)| match event {
            Event::Sent { name, phase, .. } if *phase != Phase::Recovery => Some(name),
            _ => None,
        })?;
        let who = trace.setup.display_name(restart.process);
        Some(format!(
            "{who}'s log survived the crash, and told it to send {}.",
            message(trace, name)
        ))
    })
}

/// Says why the fault of a step needed no remedy.
fn harmless(trace: &Trace, step: u32) -> Option<String> {
    let name = |id| trace.setup.display_name(id);
    let target = trace.events_of(step).iter().find_map(Event::message);
    let target = target.map(|id| &trace.messages[id.index()]);
    let is_on_time = |delayed: &MessageView| {
        let Fate::Received(arrival) = delayed.fate else { return false };
        !(step..arrival)
            .flat_map(|at| trace.events_of(at))
            .any(|event| matches!(event, Event::TimedOut { .. }))
    };
    let sends_again = |id| trace.messages.iter().any(|sent| sent.from == id && sent.sent_in > step);
    let is_decided = !outcome::decisions(trace, &Verdict::at(trace, step)).contains(&None);

    Some(match (fault(trace, step)?, target) {
        (Fault::Crash(id), _) if is_decided => {
            format!("The outcome was already decided when {} crashed.", name(id))
        }
        (Fault::Crash(id), _) if sends_again(id) => {
            format!("{} restarted, and carried on.", name(id))
        }
        (Fault::Crash(id), _) => format!("The outcome needed nothing more from {}.", name(id)),
        (Fault::Delay { .. }, Some(delayed)) if is_on_time(delayed) => {
            "The delayed message arrived before any timeout.".into()
        }
        (Fault::Drop(_), _) => "The outcome did not need the lost message.".into(),
        (Fault::Cut { .. }, _) if stopped(trace, step).next().is_none() => {
            "The partition kept no message from a running process.".into()
        }
        (Fault::Cut { .. }, _) => "The outcome did not need the messages that were cut off.".into(),
        (other, _) => {
            format!("The usual rules reached an outcome despite the {}.", fault_noun(other))
        }
    })
}
