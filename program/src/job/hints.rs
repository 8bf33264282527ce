//! Selects the hints that fit a failed check. `program/GRADING.md` describes the syntax of
//! [`Hint::when`].
//!
//! Many mistakes violate the same property, so the property alone cannot show which code is wrong.
//! A hint that blames particular code therefore also describes a reaction that the specification
//! forbids, and applies only if the counterexample contains one.

mod reaction;
#[cfg(test)]
mod tests;

use coordinator_engine::{event::Event, simulate::simulate, trace::Trace};
use coordinator_explain::job::{Grade, Mark, hint_applies};
use coordinator_protocols::protocol::{Note, PropertyId};

use crate::Hint;
use reaction::Reaction;

/// The property that a runtime error violates.
const RUNS: &str = PropertyId::Runs.code();

/// Returns the first hint whose pattern matches the run of a failed check, or else the hints
/// without a pattern. Later patterns often match only the consequences of the same mistake.
pub(super) fn fitting(hints: &[Hint], check: &str, grade: &Grade) -> Vec<Hint> {
    select(hints, check, grade).hints
}

/// The hints that fit a failed check.
#[derive(Default)]
pub(super) struct Selection {
    hints: Vec<Hint>,
    /// The process and the cursor of each reaction that matches the hint's pattern, if it has one.
    pub(super) reactions: Vec<(String, u32)>,
}

/// Like [`fitting`], but also returns the reactions that the hint is about.
pub(super) fn select(hints: &[Hint], check: &str, grade: &Grade) -> Selection {
    if grade.mark != Mark::Failed {
        return Selection::default();
    }

    let trace = grade.run.as_ref().map(|run| simulate(&run.scenario));
    // A process stops at a runtime error, which explains anything else that goes wrong in the run.
    let has_error = grade.because == RUNS || trace.as_ref().is_some_and(has_runtime_error);
    let causes: &[&str] = if has_error { &[RUNS] } else { &[&grade.because, check] };

    let run = trace.map(|trace| (trace.snapshot(0), trace));
    let reactions: Vec<_> =
        run.iter().flat_map(|(first, trace)| Reaction::all(trace, first)).collect();

    let mut general = Vec::new();
    for hint in hints {
        let (names, pattern) = split(&hint.when);
        let is_cause =
            |name| hint_applies(name, hint.crashed.as_deref(), causes, grade.first_crash());
        if !names.split('|').any(is_cause) {
            continue;
        }

        match pattern.map(Pattern::parse) {
            None => general.push(hint.clone()),
            Some(Some(pattern)) if reactions.iter().any(|it| pattern.matches(it)) => {
                let matching = reactions.iter().filter(|reaction| pattern.matches(reaction));
                let places = matching
                    .map(|Reaction { place: (name, cursor), .. }| ((*name).into(), *cursor));
                return Selection { hints: vec![hint.clone()], reactions: places.collect() };
            }
            Some(_) => {}
        }
    }

    Selection { hints: general, reactions: Vec::new() }
}

fn has_runtime_error(trace: &Trace) -> bool {
    trace.events.iter().any(|it| matches!(it, Event::Noted { note: Note::Broken { .. }, .. }))
}

/// Splits [`Hint::when`] into its causes and its pattern.
fn split(when: &str) -> (&str, Option<&str>) {
    when.split_once(": ").map_or((when, None), |(causes, pattern)| (causes, Some(pattern)))
}

/// A description of a reaction, such as `participant, in READY, on timeout, not sends INQUIRY`.
struct Pattern<'a> {
    role: &'a str,
    /// Each condition, and whether it must hold or must not.
    conditions: Vec<(Condition<'a>, bool)>,
}

/// A condition on a reaction. Each text is a list of alternatives, separated by `|`.
enum Condition<'a> {
    In(&'a str),
    On(&'a str),
    From(&'a str),
    Logged(&'a str),
    Ends(&'a str),
    Sends(&'a str),
    SendsBefore { messages: &'a str, records: &'a str },
    Broadcasts(&'a str),
    Writes(&'a str),
    Performs,
    Waits,
    Busy,
    Crashes,
    EarlyUnless(&'a str),
    Repeats,
    Stale,
    Redirects,
}

impl<'a> Pattern<'a> {
    /// Returns `None` if a condition is unknown.
    fn parse(text: &'a str) -> Option<Self> {
        let mut clauses = text.split(", ");
        let role = clauses.next()?;
        let condition = |clause: &'a str| match clause.strip_prefix("not ") {
            Some(negated) => Some((Condition::parse(negated)?, false)),
            None => Some((Condition::parse(clause)?, true)),
        };
        Some(Self { role, conditions: clauses.map(condition).collect::<Option<_>>()? })
    }

    fn matches(&self, reaction: &Reaction<'_>) -> bool {
        reaction.role == self.role
            && self.conditions.iter().all(|(it, expected)| it.holds(reaction) == Some(*expected))
    }
}

impl<'a> Condition<'a> {
    fn parse(text: &'a str) -> Option<Self> {
        Some(match text.split(' ').collect::<Vec<_>>()[..] {
            ["in", states] => Self::In(states),
            ["on", inputs] => Self::On(inputs),
            ["from", roles] => Self::From(roles),
            ["logged", records] => Self::Logged(records),
            ["ends", states] => Self::Ends(states),
            ["sends", messages] => Self::Sends(messages),
            ["sends", messages, "before", records] => Self::SendsBefore { messages, records },
            ["broadcasts", messages] => Self::Broadcasts(messages),
            ["writes", records] => Self::Writes(records),
            ["performs"] => Self::Performs,
            ["waits"] => Self::Waits,
            ["busy"] => Self::Busy,
            ["crashes"] => Self::Crashes,
            ["early"] => Self::EarlyUnless(""),
            ["early", "unless", messages] => Self::EarlyUnless(messages),
            ["repeats"] => Self::Repeats,
            ["stale"] => Self::Stale,
            ["redirects"] => Self::Redirects,
            _ => return None,
        })
    }

    /// Returns `None` if the answer is unknown, because a crash interrupted the reaction.
    fn holds(&self, reaction: &Reaction<'_>) -> Option<bool> {
        let is_one_of = |names: &str, name: &str| names.split('|').any(|it| it == name);
        let end = reaction.end();
        Some(match *self {
            Self::In(states) => is_one_of(states, reaction.state),
            Self::On(inputs) => is_one_of(inputs, reaction.input),
            Self::From(roles) => reaction.sender_role.is_some_and(|it| is_one_of(roles, it)),
            Self::Logged(records) => reaction.log.iter().any(|it| is_one_of(records, it)),
            Self::Ends(states) => is_one_of(states, end?.state),
            Self::Sends(messages) => reaction.sends().any(|(it, _)| is_one_of(messages, it)),
            Self::SendsBefore { messages, records } => {
                reaction.sent.iter().any(|(message, stable)| {
                    is_one_of(messages, message)
                        && !stable.iter().any(|record| is_one_of(records, record))
                })
            }
            Self::Broadcasts(messages) => messages.split('|').any(|it| reaction.broadcasts(it)),
            Self::Writes(records) => reaction.writes().any(|it| is_one_of(records, it)),
            Self::Performs => reaction.performs(),
            Self::Waits => end?.has_timer,
            Self::Busy => reaction.is_busy,
            Self::Crashes => reaction.precedes_crash,
            Self::EarlyUnless(messages) => {
                reaction.missing.iter().any(|sent| !sent.iter().any(|it| is_one_of(messages, it)))
            }
            Self::Repeats => reaction.has_repeat,
            Self::Stale => reaction.is_stale(),
            Self::Redirects => reaction.redirects(),
        })
    }
}
