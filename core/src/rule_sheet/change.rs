//! Says what a change of the rules did to a run.

use alloc::{format, string::String};

use super::{RuleSheet, ends_within};
use crate::{
    analysis::verdict::Verdict,
    event::Event,
    protocol::{Options, ProtocolFamily},
    scenario::Draft,
    simulate::{continued, edited, simulate_to_end},
    story::Ending,
    trace::Trace,
};

/// The limit on a run's steps times its interventions. Carrying one intervention to other rules
/// replays the run.
const MAX_CARRIED_STEPS: u64 = 100_000;

/// The limit on the steps of a replay under the correct rules.
const MAX_STEPS: u32 = 10_000;

/// The difference between two runs that have the same faults and other rules.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RuleChange {
    /// The first step of the new run, counted from 0, that the picture shows differently. `None` if there is none.
    pub first_difference: Option<u32>,
    /// The effect of the change on the outcome, in one sentence.
    pub sentence: String,
}

impl RuleChange {
    /// Compares the run after a change with the run before it.
    pub fn between(before: &Trace, after: &Trace) -> Self {
        let first_difference = first_difference(before, after);
        let (old, new) = (outcome(before), outcome(after));

        let sentence = if old != new {
            format!("This run now {new}. Under the previous rule, it {old}.")
        } else if first_difference.is_some() {
            format!("This run takes other steps, but still {new}.")
        } else {
            "It makes no difference to this run.".into()
        };
        Self { first_difference, sentence }
    }

    /// Compares a run that makes a mistake with the same faults under the correct rules. Returns
    /// `None` if the run has no mistake or no sheet.
    pub fn of_mistake(trace: &Trace) -> Option<Self> {
        let options = RuleSheet::corrected(&trace.scenario)?;
        if options == trace.scenario.options {
            return None;
        }

        let own = outcome(trace);
        let Some(correct) = replayed(trace, options) else {
            return Some(Self { first_difference: None, sentence: format!("This run {own}.") });
        };

        let first_difference = first_difference(&correct, trace);
        let right = outcome(&correct);
        let sentence = if own != right {
            format!("This run {own}. With the correct rule, it {right}.")
        } else if first_difference.is_some() {
            format!("This run {own}, as it does with the correct rule.")
        } else {
            "It makes no difference to this run.".into()
        };
        Some(Self { first_difference, sentence })
    }
}

/// Replays a run under other options. Returns `None` if it is too long, or if a fault does not
/// happen there.
fn replayed(trace: &Trace, options: Options) -> Option<Trace> {
    if u64::from(trace.len()) * trace.scenario.interventions.len() as u64 > MAX_CARRIED_STEPS {
        return None;
    }

    if !ends_within(Draft { options, ..trace.scenario.draft() }, MAX_STEPS) {
        return None;
    }

    let carried = edited(&trace.scenario, |draft| draft.options = options);
    let (mut replay, _) = simulate_to_end(&carried.draft.build().ok()?);
    if let Some(longer) = continued(&replay) {
        replay = simulate_to_end(&longer).0;
    }

    let has_all_faults = carried.left_out.is_empty() && replay.refused.len() <= trace.refused.len();
    has_all_faults.then_some(replay)
}

/// Words the outcome of a run as a predicate, such as `blocks`.
fn outcome(trace: &Trace) -> String {
    let family = trace.scenario.info().family;
    let verdict = Verdict::at(trace, trace.len());
    if let Some(property) = verdict.violated() {
        return format!("breaks {}", family.property_label(property.id));
    }

    let is_saga = family == ProtocolFamily::Saga;
    let words = match Ending::of_run(trace) {
        Ending::Committed if is_saga => "completes",
        Ending::Committed => "commits",
        Ending::Aborted if is_saga => "is compensated",
        Ending::Aborted => "aborts",
        Ending::Mixed => "completes one order and compensates the other",
        Ending::Blocked => "blocks",
        Ending::Parked => "goes to an operator",
        Ending::ReadOnly => "needs no decision",
        Ending::Undecided => "stays unfinished",
        Ending::Unknown | Ending::Violated | Ending::Anomaly | Ending::Holds => {
            "has no known outcome"
        }
    };
    words.into()
}

/// Returns the step of the first visible event of `after` that `before` lacks, or the last step if
/// `after` merely ends sooner.
fn first_difference(before: &Trace, after: &Trace) -> Option<u32> {
    let mut old = before.events.iter().filter(|event| is_visible(event));
    for step in 0..after.len() {
        for event in after.events_of(step).iter().filter(|event| is_visible(event)) {
            if old.next() != Some(event) {
                return Some(step);
            }
        }
    }
    old.next().map(|_| after.len().saturating_sub(1))
}

/// Returns whether the picture shows an event, as opposed to a plan, a note or the start of a timer.
const fn is_visible(event: &Event) -> bool {
    !matches!(
        event,
        Event::Planned { .. } | Event::Armed { .. } | Event::Disarmed { .. } | Event::Noted { .. }
    )
}
