//! Chooses the facts that explain a run of a built-in saga.

mod history;

use alloc::vec::Vec;

use coordinator_engine::{
    analysis::verdict::{Place, Reason, SagaReason},
    event::Loss,
    simulate::SourceLines,
    trace::{Fate, MessageView, Trace},
};
use coordinator_protocols::{
    protocol::{Decision, Phase, ProcessId},
    vocabulary::saga::{Answer, Call, SagaMessage},
};

use super::{
    Chain, Link,
    deviation::Deviation,
    suspects::{Run, half_undone},
};
use crate::story::{
    facts::{
        events::inbox,
        faults::left_down,
        order::is_undone,
        reaction::Reaction,
        saga::{Job, is_built_in, is_choreographed, notes, service},
    },
    outcome::{self, violating_step},
    statement::{
        Omitted, Statement,
        saga::{Fact, Guard, Missed, stock::Stock},
    },
};
use history::{Entry, History};

/// The number of facts that are essential at most, since a long saga repeats itself.
const MAX_ESSENTIAL: usize = 4;

/// The worst rank of a fact that is essential.
const ESSENTIAL: u8 = 4;

/// Returns the account of a run of a built-in saga. `told` is its replay without the untold faults.
pub(super) fn chain<'a>(
    run @ Run { trace, verdict, .. }: Run<'a>,
    deviation: Option<Deviation<'a>>,
    told: Option<&Trace>,
) -> Option<Chain<'a>> {
    if !trace.setup.is_built_in_saga() {
        return None;
    }

    let History { mut entries, effects, .. } = History::of(trace, run.reactions);
    if let Some(replay) = told {
        keep_recoveries_of(replay, &mut entries);
    }

    let reason = outcome::violation(verdict).and_then(|property| match property.reason {
        Reason::Saga(reason) => Some(reason),
        _ => None,
    });
    if let Some(reason) = reason
        && !matches!(reason, SagaReason::Interference { .. })
    {
        let end = violating_step(trace, verdict).map_or(u32::MAX, |(step, _)| step);
        entries.retain(|entry| {
            run.reactions[entry.reaction].step <= end && concerns(&entry.fact, reason)
        });
    }

    omit_repeated_events(trace, &mut entries);

    let entries = merge_effects(entries).into_iter();

    let rank = |fact: &Fact<'_>| match reason {
        Some(reason) => rank_if_wrong(trace, fact, reason),
        None => rank_if_correct(trace, fact),
    };
    let link = |Entry { reaction, step, fact }| {
        Some((rank(&fact)?, Link::Fact(reaction, step, Statement::Saga(fact))))
    };
    let at_end = |fact| Some((rank(&fact)?, Link::State(trace.len() - 1, Statement::Saga(fact))));
    let mut ranked: Vec<_> =
        entries.filter_map(link).chain(stays_down(run).and_then(at_end)).collect();

    // The facts of rank 0 are mistakes that describe themselves.
    if let Some(deviation) = deviation
        && ranked.iter().all(|(rank, _)| *rank > 0)
    {
        add_deviation(run, deviation, &effects, &mut ranked);
    }
    if let Some(SagaReason::Reversed { .. } | SagaReason::Unfounded { .. }) = reason {
        let last = violating_step(trace, verdict).and_then(|(step, _)| run.at(step));
        let first = run.reactions.iter().position(|reaction| reaction.decision.is_some());
        ranked.extend(
            last.into_iter()
                .chain(first.filter(|index| Some(*index) < last))
                .map(|index| (2, Link::Reaction(index))),
        );
    }

    ranked.sort_by_key(|(rank, _)| *rank);
    // Beside three better facts, a correct saga needs no account of its retries.
    let has_enough = reason.is_none() && ranked.get(2).is_some_and(|(rank, _)| *rank < ESSENTIAL);
    let worst = ESSENTIAL - u8::from(has_enough);
    let essential = ranked.partition_point(|(rank, _)| *rank <= worst);
    let optional = ranked.split_off(essential.min(MAX_ESSENTIAL));
    let links = |all: Vec<(u8, Link<'a>)>| all.into_iter().map(|(_, link)| link).collect();
    Some(Chain { essential: links(ranked), optional: links(optional) })
}

/// Leaves out the retries, restarts and repeats that a replay lacks.
fn keep_recoveries_of(replay: &Trace, entries: &mut Vec<Entry<'_>>) {
    let kept = History::of(replay, &Reaction::all(replay, &SourceLines::default())).entries;
    entries.retain(|Entry { fact, .. }| {
        match *fact {
        Fact::Retried { who, name, .. } => kept.iter().any(|other| {
            matches!(other.fact, Fact::Retried { who: by, name: of, .. } if (by, of) == (who, name))
        }),
        Fact::Resumed { .. } | Fact::Restarted { .. } | Fact::Recognised { .. } => {
            kept.iter().any(|other| other.fact == *fact)
        }
        _ => true,
    }
    });
}

/// Leaves out the repeated events of a run that its outbox saved. They are a side effect of the
/// crash.
fn omit_repeated_events(trace: &Trace, entries: &mut Vec<Entry<'_>>) {
    let is_resumed = entries.iter().any(|entry| matches!(entry.fact, Fact::Resumed { .. }));
    if !is_choreographed(trace) || !is_resumed {
        return;
    }

    let is_missed = |sent: &MessageView| matches!(sent.fate, Fate::Lost(_, Loss::ReceiverDown));
    let met_outage = |who| trace.messages.iter().any(|sent| sent.from == who && is_missed(sent));
    entries.retain(|entry| match entry.fact {
        Fact::Retried { who, .. } => !met_outage(who),
        Fact::Recognised { .. } => false,
        _ => true,
    });
}

/// Returns whether a fact may bear on a violation. Work on other steps does not.
fn concerns(fact: &Fact<'_>, reason: SagaReason) -> bool {
    let is_at =
        |job: Job, Place { saga, step, .. }: Place<u32>| (job.saga, job.step) == (saga, step);
    jobs(fact).all(|job| match reason {
        SagaReason::Repeated { place, compensation } => {
            is_at(job, place) && job.undoes == compensation
        }
        SagaReason::OutOfOrder { place, .. } if job.undoes => is_at(job, place),
        SagaReason::OutOfOrder { place, later } => is_at(job, Place { step: later, ..place }),
        SagaReason::HalfDone(half_done) => job.saga == half_done.place.saga,
        _ => true,
    })
}

/// Gives the steps of each saga one fact, and its compensations another. A fact is placed at its
/// last effect, so a step that takes effect after a compensation does not take the earlier steps
/// with it.
fn merge_effects(entries: Vec<Entry<'_>>) -> Vec<Entry<'_>> {
    let mut merged: Vec<Entry<'_>> = Vec::new();
    let kind = |fact: &Fact<'_>| jobs(fact).next().map(|job| (job.saga, job.undoes));

    for mut entry in entries {
        let own_kind = kind(&entry.fact);
        let earlier =
            merged.iter().rposition(|other| own_kind.is_some() && kind(&other.fact) == own_kind);
        let undone: Vec<Job> = merged[earlier.unwrap_or(merged.len())..]
            .iter()
            .flat_map(|other| jobs(&other.fact))
            .filter(|job| job.undoes && own_kind == Some((job.saga, false)))
            .collect();

        if let Some(earlier) = earlier
            && !undone.is_empty()
        {
            // Steps that were all undone say nothing that their compensations do not.
            if jobs(&merged[earlier].fact).all(|job| undone.contains(&Job { undoes: true, ..job }))
            {
                merged.remove(earlier);
            }
        } else if let Some(earlier) = earlier
            && let (Fact::Effects(before), Fact::Effects(own)) =
                (merged.remove(earlier).fact, &mut entry.fact)
        {
            own.splice(0..0, before);
        }
        merged.push(entry);
    }
    merged
}

fn jobs(fact: &Fact<'_>) -> impl Iterator<Item = Job> {
    let all = if let Fact::Effects(all) = fact { &all[..] } else { &[] };
    all.iter().map(|(_, job)| *job)
}

/// Ranks a fact of a run that violates nothing: first what decided the outcome, then how the saga
/// recovered.
fn rank_if_correct(trace: &Trace, fact: &Fact<'_>) -> Option<u8> {
    let is_alone = trace.setup.leaders().len() == 1;
    Some(match fact {
        Fact::StaysDown { .. } | Fact::GaveUp { .. } | Fact::Unsuccessful { .. } => 1,
        Fact::Stock(..)
        | Fact::Resumed { .. }
        | Fact::Recognised { .. }
        | Fact::TurnedAway { .. } => 2,
        Fact::NothingToUndo { .. } => 3,
        Fact::Retried { had_reply, .. } if is_alone || !had_reply => 4,
        Fact::Effects(all) if is_alone && all.iter().any(|(_, job)| job.undoes) => 3,
        Fact::Restarted { .. } => 5,
        Fact::Effects(_) if is_alone => 6,
        Fact::Ended { .. } if is_alone => 7,
        _ => return None,
    })
}

/// Ranks a fact of a run by how much it says about the violation.
fn rank_if_wrong(trace: &Trace, fact: &Fact<'_>, reason: SagaReason) -> Option<u8> {
    let is_repeat = |name| {
        let SagaReason::Repeated { place, compensation } = reason else { return false };
        let call = if compensation { Call::Compensation } else { Call::Step };
        match trace.setup.saga_message(name) {
            Some(SagaMessage::Command(asked)) => asked == call(place.step),
            Some(SagaMessage::Event(Call::Step(step), Answer::Done)) => {
                !compensation && step + 1 == place.step
            }
            // Any other event of the next step starts the compensation.
            Some(SagaMessage::Event(Call::Step(step) | Call::Compensation(step), answer)) => {
                compensation && answer != Answer::Cancelled && step == place.step + 1
            }
            _ => false,
        }
    };

    Some(match (fact, reason) {
        (Fact::Stock(_, _, Stock::MustWait), _) => return None,
        (Fact::Repeated(..), SagaReason::Repeated { .. })
        | (Fact::Late(..), SagaReason::Late(_))
        | (Fact::Stock(..), SagaReason::Interference { .. }) => 0,
        (Fact::FalseReplies(_), SagaReason::HalfDone(half_done))
            if half_done.decision == Decision::Abort =>
        {
            0
        }
        (Fact::NothingToUndo { step, guard, .. }, SagaReason::Late(place))
            if *step == place.step =>
        {
            u8::from(*guard == Guard::Tombstone)
        }
        (Fact::GaveUp { .. }, SagaReason::Interference { lost_update: Some(_), .. }) => 1,
        (Fact::Unsuccessful { .. }, SagaReason::Interference { .. })
        | (Fact::Effects(_), SagaReason::Repeated { .. } | SagaReason::OutOfOrder { .. }) => 2,
        (_, SagaReason::Interference { .. }) => return None,
        (Fact::Retried { name, .. } | Fact::Resumed { name, .. }, _) if is_repeat(name) => 2,
        (
            Fact::Unsuccessful { .. } | Fact::GaveUp { .. },
            SagaReason::Repeated { .. } | SagaReason::Reversed { .. },
        )
        | (Fact::NothingToUndo { .. }, SagaReason::OutOfOrder { .. }) => 5,
        (Fact::Resumed { .. }, SagaReason::Reversed { .. })
        | (
            Fact::GaveUp { .. }
            | Fact::StaysDown { .. }
            | Fact::Repeated(..)
            | Fact::Late(..)
            | Fact::FalseReplies(_),
            _,
        ) => 3,
        (Fact::Unsuccessful { .. } | Fact::Effects(_) | Fact::NothingToUndo { .. }, _) => 4,
        (Fact::Stock(..) | Fact::Resumed { .. }, _) => 5,
        _ => return None,
    })
}

/// Adds the reaction in which a mistake shows. If a message is never sent, also adds the work that
/// it would have started.
fn add_deviation<'a>(
    run: Run<'a>,
    deviation: Deviation<'a>,
    effects: &[Job],
    ranked: &mut Vec<(u8, Link<'a>)>,
) {
    let trace = run.trace;
    let index = deviation.reaction;
    let reaction = &run.reactions[index];
    let unsent = match deviation.omitted {
        Some(Omitted::Send { name, is_retry, .. }) => Some((name, is_retry)),
        _ => None,
    };

    let gave_up = ranked.iter_mut().find(|(_, link)| match link {
        Link::Fact(at, _, Statement::Saga(Fact::GaveUp { .. })) => *at == index,
        _ => false,
    });
    match (gave_up, unsent) {
        (Some((rank, _)), _) => *rank = 1,
        (None, Some((name, is_retry))) if is_choreographed(trace) => {
            let fact = Fact::Forgot { who: reaction.process, name, is_retry };
            ranked.push((1, Link::Fact(index, reaction.step, Statement::Saga(fact))));
        }
        (None, _) => ranked.push((1, Link::Reaction(index))),
    }

    if let Some(fact) =
        unsent.and_then(|(name, _)| never_asked(trace, reaction.process, name, effects))
    {
        ranked.push((2, Link::State(trace.len() - 1, Statement::Saga(fact))));
    }
}

/// Describes the work that an unsent message would have started, unless that message arrives or the
/// work takes effect anyway.
fn never_asked<'a>(
    trace: &Trace,
    sender: ProcessId,
    name: &'a str,
    effects: &[Job],
) -> Option<Fact<'a>> {
    let (saga, step, undoes) = match trace.setup.saga_message(name)? {
        SagaMessage::Command(Call::Step(step)) => (sender.0, step, false),
        SagaMessage::Command(Call::Compensation(step)) => (sender.0, step, true),
        SagaMessage::Event(Call::Step(step), Answer::Done) => (0, step + 1, false),
        SagaMessage::Event(Call::Step(step) | Call::Compensation(step), _) => {
            (0, step.checked_sub(1)?, true)
        }
        _ => return None,
    };
    let who = service(trace, step)?;
    let job = Job { saga, step, undoes };

    if has_arrived(trace, who, name) || effects.contains(&job) {
        return None;
    }
    let mut copies = trace.messages.iter().filter(|sent| sent.to == who && sent.name == name);
    let was_down = copies.any(|sent| matches!(sent.fate, Fate::Lost(_, Loss::ReceiverDown)));
    Some(Fact::NeverAsked { who, name, job, was_down })
}

/// Returns whether a process receives a message of this name at any time in the run.
fn has_arrived(trace: &Trace, who: ProcessId, name: &str) -> bool {
    inbox(trace, who, trace.len()).any(|message| message.name == name)
}

/// Returns a process that is still down at the end, if a saga is unfinished or its lock is held.
fn stays_down(Run { trace, verdict, .. }: Run<'_>) -> Option<Fact<'_>> {
    let is_held = outcome::is_held(verdict);
    let is_open = |id: ProcessId| verdict.decisions[id.index()].is_none();
    let leaders = trace.setup.leaders();
    let last_lost = |who| {
        let mut own = trace
            .messages
            .iter()
            .filter(|message| message.to == who && message.phase != Phase::Receipt);
        own.rfind(|message| message.fate != Fate::InFlight)
            .filter(|message| matches!(message.fate, Fate::Lost(..)))
    };

    let who = left_down(trace).into_iter().find(|id| {
        let is_needed = if leaders.contains(*id) { is_open(*id) } else { last_lost(*id).is_some() };
        is_needed && (is_held || leaders.into_iter().any(is_open))
    })?;

    Some(Fact::StaysDown { who, missed: last_lost(who).and_then(|lost| missed(trace, lost)) })
}

/// Returns what the receiver of a lost message missed by being down. That is nothing if the message
/// had arrived before and is no retry.
fn missed<'a>(trace: &Trace, lost: &'a MessageView) -> Option<Missed<'a>> {
    if !matches!(lost.fate, Fate::Lost(_, Loss::ReceiverDown)) {
        None
    } else if has_arrived(trace, lost.to, &lost.name) {
        lost.again.then_some(Missed::Retry(&lost.name))
    } else {
        Some(Missed::Message(&lost.name))
    }
}

/// Describes a reaction of a workflow together with the reactions in which other services did the
/// same. Also returns the step of the last of them.
pub(super) fn together<'a>(run: Run<'_>, reaction: &Reaction<'_>) -> Option<(Fact<'a>, u32)> {
    let half_undone = half_undone(run);
    let is_routine = is_built_in(run.trace) && run.verdict.violated().is_none();
    let is_told = |job: &Job| match (half_undone, job.undoes) {
        (Some(saga), false) => job.saga == saga && !is_undone(run.trace, saga, job.step),
        (None, true) => is_routine,
        _ => false,
    };
    let job = |reaction: &Reaction<'_>| notes(reaction).filter_map(Job::of).find(is_told);

    job(reaction)?;
    let all: Vec<_> = run.reactions.iter().filter_map(|other| Some((other, job(other)?))).collect();
    let [_, .., (last, _)] = all[..] else { return None };
    let effects = all.iter().map(|(reaction, job)| (reaction.process, *job)).collect();
    Some((Fact::Effects(effects), last.main_step()))
}
