//! Describes the steps of a saga by their effect on the business, and those of several services together.

use alloc::{format, string::String, vec::Vec};

use super::{
    caption::takes_effect,
    outcome,
    reaction::Reaction,
    suspects::Run,
    words::{agree, list, subject},
};
use crate::{
    analysis::verdict::{Reason, SagaReason},
    event::Event,
    protocol::{
        Decision, Note, Phase, ProcessId, ProcessSet, Purpose, Work, WorkOutcome,
        vocabulary::saga::{Answer, SagaMessage},
    },
    trace::Trace,
};

/// The maximum number of steps that one sentence lists.
pub(super) const MAX_STEPS: usize = 3;

/// Returns whether the run is of a built-in saga, whose records and replies are routine.
pub(super) fn is_built_in(trace: &Trace) -> bool {
    trace.scenario.info().family.info().has_steps && !trace.setup.has_source()
}

/// Returns whether a message reports that a call of a built-in saga succeeded.
pub(super) fn is_success(trace: &Trace, name: &str) -> bool {
    matches!(
        trace.setup.saga_message(name),
        Some(SagaMessage::Reply(_, Answer::Done) | SagaMessage::Event(_, Answer::Done))
    )
}

/// Returns the verb, its past tense and the object of a step or its compensation.
fn action(trace: &Trace, step: u8, undoes: bool) -> (&'static str, &'static str, String) {
    let setup = &trace.setup;
    let shop = || {
        let (verb, object) = setup.shop_action(step, undoes)?;
        let (done, undone) = setup.story_role(setup.workers().into_iter().nth(step.into())?)?.verbs;
        Some((verb, if undoes { undone } else { done }, object.into()))
    };
    let (verb, past) = if undoes { ("compensate", "compensated") } else { ("execute", "executed") };
    shop().unwrap_or_else(|| (verb, past, setup.step_label("step", step)))
}

/// Describes a step or a compensation that took effect, as in `refunded $30`.
pub(super) fn done(trace: &Trace, step: u8, undoes: bool) -> String {
    let (_, past, object) = action(trace, step, undoes);
    format!("{past} {object}")
}

/// A step or a compensation that a service ended or refused.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Deed {
    step: u8,
    undoes: bool,
    outcome: WorkOutcome,
    /// Whether the work succeeded, but no record made it take effect.
    is_void: bool,
}

impl Deed {
    pub(super) fn of(trace: &Trace, reaction: &Reaction<'_>) -> Option<Self> {
        let refused = notes(reaction).find_map(|note| match note {
            Note::Refused { step, .. } => Some((Work::Step(step), WorkOutcome::Refused)),
            _ => None,
        });
        // A service that finishes one saga's step may refuse that of a queued saga in the same reaction.
        let has_effect =
            notes(reaction).any(|it| matches!(it, Note::Applied { .. } | Note::Compensated { .. }));
        let refused = refused.filter(|_| !has_effect);
        let (work, outcome) = match *reaction.input {
            Event::WorkEnded { work, outcome, .. } => refused.unwrap_or((work, outcome)),
            Event::Received { .. } if is_built_in(trace) => refused?,
            _ => return None,
        };
        let (Work::Step(step) | Work::Compensate(step)) = work else { return None };
        let undoes = work != Work::Step(step);
        let is_void = outcome == WorkOutcome::Done
            && trace.setup.shop_action(step, undoes).is_some()
            && !takes_effect(trace, &[reaction.step], work);
        Some(Self { step, undoes, outcome, is_void })
    }

    pub(super) fn words(self, trace: &Trace) -> String {
        let Self { step, undoes, outcome, is_void } = self;
        let (verb, past, object) = action(trace, step, undoes);
        match outcome {
            WorkOutcome::Done if is_void => format!("tried to {verb} {object}"),
            WorkOutcome::ReadOnly if !undoes => {
                format!("executed {}", trace.setup.step_label("step", step))
            }
            WorkOutcome::Done | WorkOutcome::ReadOnly => format!("{past} {object}"),
            WorkOutcome::Refused => format!("refused to {verb} {object}"),
            WorkOutcome::Failed => format!("failed to {verb} {object}"),
        }
    }
}

/// A fact about several services.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Fact {
    Effects { steps: Vec<(ProcessId, u8)>, undoes: bool },
    FalseReplies(ProcessSet),
}

impl Fact {
    pub(super) fn sentence(&self, trace: &Trace) -> String {
        let setup = &trace.setup;
        match self {
            Self::Effects { steps, undoes } if steps.len() > MAX_STEPS => {
                let who = subject(setup, steps.iter().map(|(id, _)| *id).collect());
                format!(
                    "{who} {} {} steps.",
                    if *undoes { "compensated" } else { "executed" },
                    steps.len()
                )
            }
            Self::Effects { steps, undoes } => {
                let part = |&(id, step)| {
                    format!("{} {}", setup.display_name(id), done(trace, step, *undoes))
                };
                list(&steps.iter().map(part).collect::<Vec<_>>()) + "."
            }
            Self::FalseReplies(who) => format!(
                "{} replied “done” without undoing anything: {} did no work, and answered from the record of the original request.",
                subject(setup, *who),
                agree(*who, "it", "each"),
            ),
        }
    }
}

fn notes(reaction: &Reaction<'_>) -> impl Iterator<Item = Note> {
    reaction.events.iter().filter_map(|(_, event)| match event {
        Event::Noted { note, .. } => Some(*note),
        _ => None,
    })
}

/// Returns the steps of a saga that took effect and were never compensated, in order.
pub(super) fn not_undone(trace: &Trace, wanted: u8) -> Vec<u8> {
    let (mut applied, mut undone) = (Vec::new(), Vec::new());
    for event in &trace.events {
        match *event {
            Event::Noted { note: Note::Applied { saga, step }, .. } if saga == wanted => {
                applied.push(step);
            }
            Event::Noted { note: Note::Compensated { saga, step }, .. } if saga == wanted => {
                undone.push(step);
            }
            _ => {}
        }
    }
    applied.sort_unstable();
    applied.dedup();
    applied.retain(|it| !undone.contains(it));
    applied
}

/// Returns the built-in saga whose incomplete rollback is the violation, if any.
pub(super) fn half_undone(run: Run<'_>) -> Option<u8> {
    match outcome::violation(run.verdict).filter(|_| is_built_in(run.trace))?.reason {
        Reason::Saga(SagaReason::HalfDone(it)) if it.decision == Decision::Abort => {
            Some(it.place.saga)
        }
        _ => None,
    }
}

/// Describes a reaction together with those in which other services did the same. Also returns the last of their steps.
pub(super) fn together(run: Run<'_>, reaction: &Reaction<'_>) -> Option<(Fact, u32)> {
    if let Some(wanted) = half_undone(run) {
        let left = not_undone(run.trace, wanted);
        let is_left = |saga, step| (saga == wanted && left.contains(&step)).then_some(step);
        let applied = alike(run, reaction, |note| match note {
            Note::Applied { saga, step } => is_left(saga, step),
            _ => None,
        });
        let skipped = alike(run, reaction, |note| match note {
            Note::Settled { saga, step } => is_left(saga, step),
            _ => None,
        });
        return effects(&applied, false).or_else(|| false_replies(run, &skipped));
    }
    let is_routine = is_built_in(run.trace) && run.verdict.violated().is_none();
    let wanted = notes(reaction).filter(|_| is_routine).find_map(|note| match note {
        Note::Compensated { saga, .. } => Some(saga),
        _ => None,
    })?;
    let undone = alike(run, reaction, |note| match note {
        Note::Compensated { saga, step } if saga == wanted => Some(step),
        _ => None,
    });
    effects(&undone, true)
}

/// Returns the reactions with a note for which `step_of` returns a step, provided that `reaction` is one of them.
fn alike<'a>(
    run: Run<'a>,
    reaction: &Reaction<'_>,
    step_of: impl Fn(Note) -> Option<u8>,
) -> Vec<(&'a Reaction<'a>, u8)> {
    if notes(reaction).find_map(&step_of).is_none() {
        return Vec::new();
    }
    run.reactions.iter().filter_map(|it| Some((it, notes(it).find_map(&step_of)?))).collect()
}

fn effects(all: &[(&Reaction<'_>, u8)], undoes: bool) -> Option<(Fact, u32)> {
    let (last, _) = all.last().filter(|_| all.len() > 1)?;
    let steps = all.iter().map(|(it, step)| (it.process, *step)).collect();
    Some((Fact::Effects { steps, undoes }, last.main_step()))
}

/// Describes the services that confirmed a compensation although their step, which had taken effect, stayed in place.
fn false_replies(run: Run<'_>, all: &[(&Reaction<'_>, u8)]) -> Option<(Fact, u32)> {
    let is_false = |(it, _): &(&Reaction<'_>, u8)| {
        let log = run.trace.snapshot(it.step).processes.swap_remove(it.process.index()).log;
        let only_replies = it.effects().all(|(_, event)| {
            matches!(event, Event::Sent { name, phase: Phase::Compensation, .. } if is_success(run.trace, name))
        });
        only_replies
            && it.effects().next().is_some()
            && log.iter().any(|record| record.purpose == Purpose::Effect)
    };
    let (last, _) = all.last().filter(|_| all.iter().all(is_false))?;
    Some((Fact::FalseReplies(all.iter().map(|(it, _)| it.process).collect()), last.main_step()))
}
