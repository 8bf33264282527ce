//! Describes a pair of twins by what their observers have not seen.

use alloc::{format, string::String, vec::Vec};

use super::{
    Twin, Twins,
    doubt::{Doubt, Unknown, deciders, reachable},
};
use crate::{
    event::Event,
    protocol::{Decision, Note, OutcomeStatus, Phase, ProcessId, ProcessSet, WorkOutcome},
    scenario::{Fault, Link},
    simulate::SourceLines,
    story::{
        facts::{
            events::crashed,
            faults::{fault, is_idle_cut},
            reaction::Reaction,
            saga,
        },
        statement::disturbance::Disturbance,
        words::{agree, definite_subject, group, subject},
    },
    trace::Trace,
};

/// Describes the twins of a run. The answer to the doubt is no in the first, and yes in the second.
pub(super) fn twins(original: &Trace, doubt: Doubt, runs: [Trace; 2]) -> Twins {
    let Doubt { observers, horizon, unknown } = doubt;
    let setup = &original.setup;
    let has_original = runs.iter().any(|run| run.scenario == original.scenario);
    let which = if has_original { "these two runs apart" } else { "your run from these two" };
    let cannot_tell = format!("{} cannot tell {which}", definite_subject(setup, observers));

    let (question, sentence, conclusion) = match unknown {
        Unknown::Decision => (
            agree(
                original.blocked_at(original.len()).union(observers),
                "Why can't it just decide?",
                "Why can't they just decide?",
            ),
            cannot_tell + &asking(original, observers),
            format!(
                "A decision is final, even if nobody has heard of it. Either guess can be wrong, so {} must wait.",
                agree(observers, &group(setup, observers), "they")
            ),
        ),
        Unknown::Effect(step) => (
            "Did it happen?",
            format!("When {} times out, {cannot_tell}.", saga::call(original, step, false)),
            "Either guess can be wrong, so a retry or a compensation must be safe in both runs."
                .into(),
        ),
    };

    Twins {
        question: question.into(),
        sentence,
        observers: observers.into_iter().map(|id| setup.name(id).into()).collect(),
        tick: horizon.0,
        runs: runs.map(|run| twin(original, doubt, &run.named_like(original))),
        conclusion,
        hidden: setup.ids().filter(|id| !observers.contains(*id)).collect(),
    }
}

/// Ends the opening sentence with what asking would achieve, as far as the pair or the run shows it.
fn asking(original: &Trace, observers: ProcessSet) -> String {
    if observers.len() > 1 {
        return ", even by asking each other.".into();
    }

    let last = original.snapshot(original.len());
    let knows = |id: &ProcessId| {
        matches!(last.processes[id.index()].status.outcome_status, OutcomeStatus::Decided(_))
    };
    let informed: ProcessSet =
        observers.into_iter().flat_map(|id| reachable(original, id)).filter(knows).collect();
    if informed.is_empty() {
        return ".".into();
    }

    let (who, know) = (subject(&original.setup, informed), agree(informed, "knows", "know"));
    format!(
        ". {who} {know} the outcome, but {} has not learned it.",
        group(&original.setup, observers)
    )
}

fn twin(original: &Trace, doubt: Doubt, run: &Trace) -> Twin {
    let setup = &run.setup;
    let cursor = doubt.cursor(run);
    let holds = doubt.answer(run) == Some(true);

    let unit = if setup.is_shop() { "order" } else { "transaction" };
    let call = |step| saga::call(run, step, false);
    let (guess, fact) = match (doubt.unknown, holds) {
        (Unknown::Decision, false) => ("Commit anyway?", format!("the {unit} is already aborted")),
        (Unknown::Decision, true) => ("Abort anyway?", format!("the {unit} is already committed")),
        (Unknown::Effect(step), false) => {
            ("Assume that it worked?", format!("{} has not taken effect", call(step)))
        }
        (Unknown::Effect(step), true) => {
            ("Assume that it failed?", format!("{} has taken effect", call(step)))
        }
    };

    let who = definite_subject(setup, doubt.observers);
    let (which, caption) = if run.scenario == original.scenario {
        ("your", format!("{who} cannot know that in your run {fact}."))
    } else {
        ("another possible", format!("{who} saw the same as in your run, but in this one {fact}."))
    };

    let mut sentences = unseen(doubt, run);
    sentences.insert(0, format!("That is wrong in {which} run, where {fact}"));
    if holds && doubt.unknown != Unknown::Decision {
        sentences.push("No reply arrived in time".into());
    }

    let link =
        Link { cursor: Some(cursor), check: Some(run.digest()), ..Link::new(run.scenario.clone()) };
    Twin {
        guess: guess.into(),
        sentence: sentences.join(". ") + ".",
        link: link.address(),
        caption,
        scenario: link.scenario,
        cursor,
    }
}

/// Describes the faults and repairs that the observers have not seen, and the event that settles their
/// doubt, in order.
fn unseen(doubt: Doubt, run: &Trace) -> Vec<String> {
    let settling = match doubt.unknown {
        Unknown::Decision => first_decision(run),
        Unknown::Effect(step) => effect(run, step),
    };

    let mut told = faults(doubt, run);
    told.extend(settling.filter(|(step, _)| *step < doubt.cursor(run)));
    told.sort_by_key(|(step, _)| *step);
    told.into_iter().map(|(_, sentence)| sentence).collect()
}

fn effect(run: &Trace, step: u8) -> Option<(u32, String)> {
    let process = saga::service(run, step)?;
    let applied = Event::Noted { process, note: Note::Applied { saga: 0, step } };
    let at = (0..run.len()).find(|at| run.events_of(*at).contains(&applied))?;
    Some((at, format!("{} {}", run.setup.display_name(process), saga::done(run, step, false))))
}

fn first_decision(run: &Trace) -> Option<(u32, String)> {
    let reactions = Reaction::all(run, &SourceLines::default());
    let deciding = reactions.iter().filter(|reaction| reaction.decision.is_some());
    let reaction = deciding.min_by_key(|reaction| reaction.main_step())?;
    let decision = reaction.decision?;

    let name = |id| run.setup.display_name(id);
    let reason = match (reaction.input, reaction.message(run)) {
        (Event::TimedOut { .. }, _) => "timed out, and ".into(),
        (Event::WorkEnded { outcome: WorkOutcome::Refused | WorkOutcome::Failed, .. }, _) => {
            "could not prepare, and ".into()
        }
        (_, Some(message)) if message.vote.is_some() && decision == Decision::Commit => {
            "received every vote, and ".into()
        }
        (_, Some(message)) if reaction.obeys(run) => {
            format!("received {} from {}, and ", message.name, name(message.from))
        }
        _ => String::new(),
    };
    Some((
        reaction.main_step(),
        format!("{} {reason}decided to {}", name(reaction.process), decision.name()),
    ))
}

/// Describes the faults and repairs up to the horizon, except those of the observers, each with its step.
fn faults(doubt: Doubt, run: &Trace) -> Vec<(u32, String)> {
    let mut told = Vec::new();
    let mut messages: Vec<(u32, Disturbance<'_>)> = Vec::new();
    let mut is_cut = false;
    for step in 0..doubt.cursor(run) {
        let Some(disturbance) = Disturbance::at(run, step) else { continue };
        let victims = crashed(run.events_of(step));
        let machine =
            fault(run, step).and_then(|fault| Some(run.setup.on_host_of(*fault.process()?)));

        match disturbance {
            _ if machine
                .is_some_and(|machine| !machine.intersection(doubt.observers).is_empty()) => {}
            _ if !victims.is_empty() => told.push((step, crash(run, step, victims))),
            Disturbance::Other(Fault::Recover(id)) => {
                told.push((step, format!("{} restarted", run.setup.display_name(id))));
            }
            Disturbance::Other(Fault::Heal) if is_cut => told.push((step, disturbance.words(run))),
            // The messages that a partition stops may come after the horizon.
            Disturbance::Partition { from, to, both_ways, .. } if !is_idle_cut(run, step) => {
                is_cut = true;
                told.push((
                    step,
                    Disturbance::Partition { from, to, both_ways, missed: None }.words(run),
                ));
            }
            Disturbance::Message { .. } => {
                match messages
                    .iter_mut()
                    .find_map(|(_, known)| Some((known.merged(disturbance)?, known)))
                {
                    Some((merged, known)) => *known = merged,
                    None => messages.push((step, disturbance)),
                }
            }
            Disturbance::Partition { .. } | Disturbance::Other(_) => {}
        }
    }

    told.extend(messages.into_iter().map(|(step, disturbance)| (step, disturbance.words(run))));
    told
}

fn crash(run: &Trace, step: u32, victims: ProcessSet) -> String {
    let earlier = run.events_until(step);
    let informed = deciders(earlier).intersection(victims).intersection(run.setup.leaders());
    let announces = |event: &Event| matches!(event, Event::Sent { phase: Phase::Decision, .. });
    let is_secret = !informed.is_empty() && !earlier.iter().any(announces);

    let who = subject(&run.setup, victims);
    format!("{who} crashed{}", if is_secret { " before telling anyone" } else { "" })
}
