//! Describes a pair of twins by what their observers have not seen.

use alloc::{format, string::String, vec::Vec};

use super::{
    Twin, Twins,
    doubt::{Doubt, Unknown, deciders, reachable},
};
use crate::{
    event::Event,
    protocol::{Decision, OutcomeStatus, Phase, ProcessId, ProcessSet, Work, WorkOutcome},
    scenario::Link,
    simulate::SourceLines,
    story::{
        facts::{faults::fault_steps, reaction::Reaction, saga},
        statement::disturbance::Disturbance,
        words::{agree, by_machine, definite_subject, group, push_new, subject},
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
            format!("Either guess can be wrong, so {}.", agree(observers, "it waits", "they wait")),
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

    let (guess, fact, harm) = match doubt.unknown {
        Unknown::Decision => {
            let unit = if setup.is_shop() { "order" } else { "transaction" };
            let (guess, ended, harm) = if holds {
                ("Abort anyway?", "committed", "undo a committed")
            } else {
                ("Commit anyway?", "aborted", "commit an aborted")
            };
            let who = definite_subject(
                setup,
                doubt.observers.intersection(original.blocked_at(original.len())),
            );
            (guess, format!("the {unit} is already {ended}"), format!("{who} would {harm} {unit}"))
        }
        Unknown::Effect(step) => {
            let (guess, has) = if holds {
                ("Assume that it failed?", "has")
            } else {
                ("Assume that it worked?", "has not")
            };
            let service = saga::service(run, step).map_or("", |id| setup.display_name(id));
            let effect = format!("{service} {has} {}", saga::done(run, step, false));
            (guess, effect.clone(), effect)
        }
    };

    let mut sentences = unseen(doubt, run);
    sentences.push(harm);

    let who = definite_subject(setup, doubt.observers);
    let caption = if run.scenario == original.scenario {
        sentences.insert(0, "This is your run".into());
        format!("{who} cannot know that in your run {fact}.")
    } else {
        format!("{who} saw the same as in your run, but in this one {fact}.")
    };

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

/// Describes the faults, the refusals and the first decision that the observers have not seen, in order.
fn unseen(doubt: Doubt, run: &Trace) -> Vec<String> {
    let cursor = doubt.cursor(run);
    let mut told = faults(doubt, run);

    let reactions = Reaction::all(run, &SourceLines::default());
    let reactions = reactions.iter().filter(|reaction| reaction.main_step() < cursor);
    let first = reactions
        .filter(|reaction| reaction.decision.is_some())
        .min_by_key(|reaction| reaction.main_step());
    told.extend(
        first
            .filter(|_| doubt.unknown == Unknown::Decision)
            .map(|first| (first.main_step(), decision(run, first))),
    );
    told.sort_by_key(|(step, _)| *step);

    let mut sentences = Vec::new();
    for (_, sentence) in told {
        push_new(&mut sentences, sentence);
    }
    sentences
}

fn decision(run: &Trace, reaction: &Reaction<'_>) -> String {
    let reason = match (reaction.input, reaction.message(run)) {
        (Event::TimedOut { .. }, _) => "timed out, and ",
        (Event::Recovered { .. }, _) => "restarted, and ",
        (Event::WorkEnded { work: Work::Prepare, outcome: WorkOutcome::Refused, .. }, _) => {
            "could not prepare, and "
        }
        (_, Some(message))
            if message.vote.is_some() && reaction.decision == Some(Decision::Commit) =>
        {
            "received every vote, and "
        }
        _ => "",
    };
    let verb = reaction.decision.map_or("", Decision::name);
    format!("{} {reason}decided to {verb}", run.setup.display_name(reaction.process))
}

/// Describes the faults up to the horizon, except those of the observers, each with its step.
fn faults(doubt: Doubt, run: &Trace) -> Vec<(u32, String)> {
    let mut told = Vec::new();
    let mut disturbances: Vec<(u32, Disturbance<'_>)> = Vec::new();
    for step in fault_steps(run).filter(|step| *step < doubt.cursor(run)) {
        let crashes =
            run.events_of(step).iter().filter(|event| matches!(event, Event::Crashed { .. }));
        let victims: ProcessSet = crashes.filter_map(Event::process).collect();

        match Disturbance::at(run, step) {
            _ if !victims.intersection(doubt.observers).is_empty() => {}
            _ if !victims.is_empty() => told.push((step, crash(run, step, victims))),
            // The messages that a partition stops may come after the horizon.
            Some(Disturbance::Partition { from, to, both_ways, .. }) => {
                disturbances
                    .push((step, Disturbance::Partition { from, to, both_ways, missed: None }));
            }
            Some(new @ Disturbance::Message { .. }) => {
                match disturbances
                    .iter_mut()
                    .find_map(|(_, known)| Some((known.merged(new)?, known)))
                {
                    Some((merged, known)) => *known = merged,
                    None => disturbances.push((step, new)),
                }
            }
            Some(Disturbance::Other(_)) | None => {}
        }
    }

    told.extend(disturbances.into_iter().map(|(step, disturbance)| (step, disturbance.words(run))));
    told
}

fn crash(run: &Trace, step: u32, victims: ProcessSet) -> String {
    let earlier = run.events_until(step);
    let informed = deciders(earlier).intersection(victims).intersection(run.setup.leaders());
    let announces = |event: &Event| matches!(event, Event::Sent { phase: Phase::Decision, .. });
    let is_secret = !informed.is_empty() && !earlier.iter().any(announces);

    let who = subject(&run.setup, by_machine(&run.setup, victims));
    format!("{who} crashed{}", if is_secret { " before telling anyone" } else { "" })
}
