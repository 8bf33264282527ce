//! Names the steps of a saga, and finds the work that took effect.

use alloc::{format, string::String};

use coordinator_engine::{event::Event, program::SetupExt, trace::Trace};
use coordinator_protocols::{
    protocol::{Note, ProcessId, Role, Work, WorkOutcome},
    vocabulary::saga::Call,
};

use super::{events::note_of, order::shop_action, reaction::Reaction};

/// Returns whether the run is of a built-in saga, whose records and replies are routine.
pub(crate) fn is_built_in(trace: &Trace) -> bool {
    trace.scenario.info().family.info().has_steps && !trace.setup.has_source()
}

pub(crate) fn is_choreographed(trace: &Trace) -> bool {
    !trace.setup.with_role(Role::Bus).is_empty()
}

pub(crate) fn service(trace: &Trace, step: u8) -> Option<ProcessId> {
    trace.setup.workers().into_iter().nth(step.into())
}

/// Returns whether some work is the step of this service, or its compensation.
pub(crate) fn is_own_step(trace: &Trace, process: ProcessId, work: Work) -> bool {
    matches!(work, Work::Step(step) | Work::Compensate(step) if service(trace, step) == Some(process))
}

/// Returns the noun phrase for the step that a service works on. A program's messages and records
/// count steps from 0, as in `DO(0)`, so a sentence that may quote them names the step's service
/// instead of counting from 1.
pub(crate) fn step_noun(trace: &Trace, step: u8, is_own: bool) -> String {
    let setup = &trace.setup;
    let is_program = setup.has_source() && setup.program.is_some();
    match service(trace, step) {
        Some(_) if is_program && is_own => "its step".into(),
        Some(id) if is_program => format!("the step of {}", setup.display_name(id)),
        _ => setup.step_label("step", step),
    }
}

/// Returns the noun phrase for a step or its compensation, such as `Charge` or `step 2`.
pub(crate) fn call(trace: &Trace, step: u8, undoes: bool) -> String {
    let setup = &trace.setup;
    match (shop_action(trace, step, undoes), undoes) {
        (Some(_), false) => Call::Step(step).label(setup),
        (Some(_), true) => Call::Compensation(step).label(setup),
        (None, false) => setup.step_phrase("step", step),
        (None, true) => format!("the compensation of {}", setup.step_phrase("step", step)),
    }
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
pub(crate) fn done(trace: &Trace, step: u8, undoes: bool) -> String {
    let (_, past, object) = action(trace, step, undoes, false);
    format!("{past} {object}")
}

/// A step or its compensation in one saga. Both count from 0.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Job {
    pub(crate) saga: u8,
    pub(crate) step: u8,
    pub(crate) undoes: bool,
}

impl Job {
    /// Returns the work that has taken effect according to a note.
    pub(crate) const fn of(note: Note) -> Option<Self> {
        match note {
            Note::Applied { saga, step } => Some(Self { saga, step, undoes: false }),
            Note::Compensated { saga, step } => Some(Self { saga, step, undoes: true }),
            _ => None,
        }
    }
}

/// A step or a compensation that a service ended or refused.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Deed {
    pub(crate) step: u8,
    pub(crate) undoes: bool,
    pub(crate) outcome: WorkOutcome,
    /// Whether the work succeeded, but no record made it take effect.
    pub(crate) is_void: bool,
}

impl Deed {
    /// Returns the work whose end is the input of a reaction.
    pub(crate) const fn ended(reaction: &Reaction<'_>) -> Option<Self> {
        let Event::WorkEnded { work, outcome, .. } = *reaction.input else { return None };
        let (Work::Step(step) | Work::Compensate(step)) = work else { return None };
        Some(Self { step, undoes: matches!(work, Work::Compensate(_)), outcome, is_void: false })
    }

    pub(crate) fn of(trace: &Trace, reaction: &Reaction<'_>) -> Option<Self> {
        let refused = notes(reaction).find_map(|note| match note {
            Note::Refused { step, .. } => Some((Work::Step(step), WorkOutcome::Refused)),
            _ => None,
        });
        // A service that finishes one saga's step may refuse that of a queued saga in the same
        // reaction.
        let has_effect = notes(reaction).any(|note| Job::of(note).is_some());
        let refused = if has_effect { None } else { refused };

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

    pub(crate) const fn work(self) -> Work {
        if self.undoes { Work::Compensate(self.step) } else { Work::Step(self.step) }
    }

    pub(crate) fn words(self, trace: &Trace) -> String {
        self.words_of(trace, false)
    }

    /// Like [`Self::words`], for a sentence whose subject may be the step's own service.
    pub(crate) fn words_of(self, trace: &Trace, is_own: bool) -> String {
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

pub(crate) fn notes(reaction: &Reaction<'_>) -> impl Iterator<Item = Note> {
    reaction.events.iter().filter_map(|(_, event)| note_of(event))
}

/// Returns whether work that ends in these steps takes effect. That needs a later log write, which
/// a crash can prevent.
pub(crate) fn takes_effect(trace: &Trace, steps: &[u32], work: Work) -> bool {
    steps.iter().any(|step| settling_step(trace, *step, work, true).is_some())
}

/// Returns the step that saves the effect or the refusal of the work that ends in `at`, unless a
/// crash comes first.
pub(crate) fn settling_step(trace: &Trace, at: u32, work: Work, is_done: bool) -> Option<u32> {
    let ends =
        |event: &&Event| matches!(event, Event::WorkEnded { work: ended, .. } if *ended == work);
    let id = trace.events_of(at).iter().find(ends)?.process();

    for now in at..trace.len() {
        for event in trace.events_of(now).iter().filter(|event| event.process() == id) {
            let settled = match *event {
                Event::Crashed { .. } => return None,
                Event::WorkEnded { work: ended, .. } if ended == work && now > at => return None,
                Event::Noted { note: Note::Applied { step, .. }, .. } if is_done => {
                    Work::Step(step)
                }
                Event::Noted { note: Note::Refused { step, .. }, .. } if !is_done => {
                    Work::Step(step)
                }
                Event::Noted { note: Note::Compensated { step, .. }, .. } => Work::Compensate(step),
                _ => continue,
            };
            if settled == work {
                return Some(now);
            }
        }
    }
    None
}
