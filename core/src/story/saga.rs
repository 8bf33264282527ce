//! Explains a saga by the effect of its steps on the business.

mod chain;
mod fact;
mod history;
mod stock;

use alloc::{format, string::String, vec::Vec};

pub(super) use chain::chain;
pub(super) use fact::Fact;
use fact::Job;

use super::{
    caption::takes_effect,
    outcome::{self, order::shop_action},
    reaction::Reaction,
    suspects::Run,
};
use crate::{
    analysis::verdict::{Reason, SagaReason},
    event::Event,
    protocol::{Decision, Note, ProcessId, Role, Work, WorkOutcome},
    trace::Trace,
    vocabulary::saga::{Answer, Call, SagaMessage},
};

/// The maximum number of steps that one sentence lists.
const MAX_STEPS: usize = 3;

/// Returns whether the run is of a built-in saga, whose records and replies are routine.
pub(super) fn is_built_in(trace: &Trace) -> bool {
    trace.scenario.info().family.info().has_steps && !trace.setup.has_source()
}

fn is_choreographed(trace: &Trace) -> bool {
    !trace.setup.with_role(Role::Bus).is_empty()
}

fn service(trace: &Trace, step: u8) -> Option<ProcessId> {
    trace.setup.workers().into_iter().nth(step.into())
}

/// Returns whether some work is the step of this service, or its compensation.
pub(super) fn is_own_step(trace: &Trace, process: ProcessId, work: Work) -> bool {
    matches!(work, Work::Step(step) | Work::Compensate(step) if service(trace, step) == Some(process))
}

/// Returns the noun phrase for the step that a service works on. A program's messages and records
/// count steps from 0, as in `DO(0)`, so a sentence that may quote them names the step's service
/// instead of counting from 1.
pub(super) fn step_noun(trace: &Trace, step: u8, is_own: bool) -> String {
    let setup = &trace.setup;
    match service(trace, step).filter(|_| setup.has_source() && setup.program.is_some()) {
        Some(_) if is_own => "its step".into(),
        Some(id) => format!("the step of {}", setup.display_name(id)),
        None => setup.step_label("step", step),
    }
}

/// Returns the noun phrase for a step or its compensation, such as `Charge` or `step 2`.
pub(super) fn call(trace: &Trace, step: u8, undoes: bool) -> String {
    let setup = &trace.setup;
    match (shop_action(trace, step, undoes), undoes) {
        (Some(_), false) => Call::Step(step).label(setup),
        (Some(_), true) => Call::Compensation(step).label(setup),
        (None, false) => setup.step_label("step", step),
        (None, true) => format!("the compensation of {}", setup.step_label("step", step)),
    }
}

/// Returns whether a message reports that a call of a built-in saga succeeded.
fn is_success(trace: &Trace, name: &str) -> bool {
    matches!(
        trace.setup.saga_message(name),
        Some(SagaMessage::Reply(_, Answer::Done) | SagaMessage::Event(_, Answer::Done))
    )
}

/// Returns the verb, its past tense and the object of a step or its compensation.
fn action(
    trace: &Trace,
    step: u8,
    undoes: bool,
    is_own: bool,
) -> (&'static str, &'static str, String) {
    let setup = &trace.setup;
    let shop = || {
        let (verb, object) = shop_action(trace, step, undoes)?;
        let (done, undone) = setup.story_role(service(trace, step)?)?.verbs;
        Some((verb, if undoes { undone } else { done }, object.into()))
    };
    let (verb, past) = if undoes { ("compensate", "compensated") } else { ("execute", "executed") };
    shop().unwrap_or_else(|| (verb, past, step_noun(trace, step, is_own)))
}

/// Describes a step or a compensation that took effect, as in `refunded $30`.
pub(super) fn done(trace: &Trace, step: u8, undoes: bool) -> String {
    let (_, past, object) = action(trace, step, undoes, false);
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
    /// Returns the work whose end is the input of a reaction.
    const fn ended(reaction: &Reaction<'_>) -> Option<Self> {
        match *reaction.input {
            Event::WorkEnded {
                work: work @ (Work::Step(step) | Work::Compensate(step)),
                outcome,
                ..
            } => Some(Self {
                step,
                undoes: matches!(work, Work::Compensate(_)),
                outcome,
                is_void: false,
            }),
            _ => None,
        }
    }

    pub(super) fn of(trace: &Trace, reaction: &Reaction<'_>) -> Option<Self> {
        let refused = notes(reaction).find_map(|note| match note {
            Note::Refused { step, .. } => Some((Work::Step(step), WorkOutcome::Refused)),
            _ => None,
        });
        // A service that finishes one saga's step may refuse that of a queued saga in the same
        // reaction.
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
            && shop_action(trace, step, undoes).is_some()
            && !takes_effect(trace, &[reaction.step], work);
        Some(Self { step, undoes, outcome, is_void })
    }

    pub(super) const fn work(self) -> Work {
        if self.undoes { Work::Compensate(self.step) } else { Work::Step(self.step) }
    }

    pub(super) fn words(self, trace: &Trace) -> String {
        self.words_of(trace, false)
    }

    /// Like [`Self::words`], for a sentence whose subject may be the step's own service.
    pub(super) fn words_of(self, trace: &Trace, is_own: bool) -> String {
        let Self { step, undoes, outcome, is_void } = self;
        let (verb, past, object) = action(trace, step, undoes, is_own);
        match outcome {
            WorkOutcome::Done if is_void => format!("tried to {verb} {object}"),
            WorkOutcome::ReadOnly if !undoes => {
                format!("executed {}", step_noun(trace, step, is_own))
            }
            WorkOutcome::Done | WorkOutcome::ReadOnly => format!("{past} {object}"),
            WorkOutcome::Refused => format!("refused to {verb} {object}"),
            WorkOutcome::Failed => format!("failed to {verb} {object}"),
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
fn not_undone(trace: &Trace, wanted: u8) -> Vec<u8> {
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

/// Describes a reaction of a workflow together with the reactions in which other services did the
/// same. Also returns the step of the last of them.
pub(super) fn together<'a>(run: Run<'_>, reaction: &Reaction<'_>) -> Option<(Fact<'a>, u32)> {
    let half_undone = half_undone(run).map(|saga| (saga, not_undone(run.trace, saga)));
    let is_routine = is_built_in(run.trace) && run.verdict.violated().is_none();
    let job = |it: &Reaction<'_>| {
        notes(it).find_map(|note| match (note, &half_undone) {
            (Note::Applied { saga, step }, Some((wanted, left))) => (saga == *wanted
                && left.contains(&step))
            .then_some(Job { saga, step, undoes: false }),
            (Note::Compensated { saga, step }, None) => {
                is_routine.then_some(Job { saga, step, undoes: true })
            }
            _ => None,
        })
    };

    job(reaction)?;
    let all: Vec<_> = run.reactions.iter().filter_map(|it| Some((it, job(it)?))).collect();
    let (last, _) = all.last().filter(|_| all.len() > 1)?;
    Some((
        Fact::Effects(all.iter().map(|(it, job)| (it.process, *job)).collect()),
        last.main_step(),
    ))
}
