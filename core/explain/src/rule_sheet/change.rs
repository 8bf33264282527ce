//! Says what a change of the rules did to a run. The replay and the outcomes are those of `story`.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::costs::MeasuredCosts,
    event::Event,
    scenario::{Draft, LeftOut, NoPlace, Notes, Scenario},
    simulate::{Edited, edited},
    trace::Trace,
};
use coordinator_protocols::{protocol::Convention, words::counted};

use super::{RuleSheet, assumptions};
use crate::story::{Conclusion, Variation, after_comma, as_written};

/// The difference between two runs that have the same faults and other rules.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleChange {
    /// The first step of the new run, counted from 0, that the picture shows differently. `None` if there is none.
    pub first_difference: Option<u32>,
    /// The effect of the change on the kind of outcome, in one or two short sentences.
    pub sentence: String,
    /// The sentences to show after it: any faults that only one run has, the outcome as the run's
    /// explanation states it, what the customer gets, and the difference in cost between correct rules.
    pub details: Vec<String>,
    /// Whether `details` tell of a fault that is missing from one run, or strikes at another point.
    pub faults_differ: bool,
    /// The first sentences of `details`, without which `sentence` can mislead: differences in the
    /// faults, a changed decision, and a broken assumption.
    pub qualifications: Vec<String>,
}

/// The origin of the run that another is compared with.
#[derive(Clone, Copy)]
enum Baseline {
    Previous,
    Corrected,
}

impl RuleChange {
    /// Returns a run with the faults and notes of `original`, and everything else from `settings`.
    /// It is the replay that a [`Fix`](crate::story::Fix) would offer, unless the run is too long for one.
    ///
    /// The replay may rewrite a trigger. Derive each of several changes from the same original, so
    /// that its own settings restore it.
    #[must_use]
    pub fn replay(original: &Trace, settings: &Draft) -> Edited {
        let run = &original.scenario;
        let Draft { interventions, notes, .. } = run.draft();
        let target = Draft { interventions, notes, ..settings.clone() };
        if target == **run {
            return Edited { draft: target, left_out: Vec::new() };
        }

        let translated = || edited(run, |draft| draft.clone_from(&target));
        let Some(replay) = Variation::of(original, &target) else { return translated() };
        let mut draft = as_written(original, &replay.trace).draft();
        if run.notes != Notes::default() {
            draft.notes = translated().draft.notes;
        }

        // A replay carries only the interventions that took effect.
        let mut left_out = replay.left_out;
        for idle in &original.refused {
            let intervention = run.interventions[usize::from(idle.intervention)].clone();
            left_out
                .push(LeftOut { intervention, why: NoPlace::Senseless("it had no effect".into()) });
        }
        Edited { draft, left_out }
    }

    /// Compares the run after a change with the run before it.
    pub fn between(before: &Trace, after: &Trace) -> Self {
        Self::compared(before, after, Baseline::Previous)
    }

    /// Compares a run that makes a mistake with its [replay](Self::replay) under the correct rules.
    /// Returns `None` if the run has no mistake or no sheet.
    pub fn of_mistake(trace: &Trace) -> Option<Self> {
        let options = RuleSheet::corrected(&trace.scenario)?;
        if options == trace.scenario.options {
            return None;
        }

        let Some(correct) = Variation::of(trace, &Draft { options, ..trace.scenario.draft() })
        else {
            let own = Conclusion::of(trace);
            let [does, _] = own.predicates();
            let sentence = format!("This run {does}.");
            return Some(Self {
                first_difference: None,
                sentence,
                details: own.details(),
                faults_differ: false,
                qualifications: Vec::new(),
            });
        };
        Some(Self::against_correct(&correct.trace, trace))
    }

    /// Returns the run that [`Self::of_mistake`] compares with, unless it is too long to replay.
    pub fn corrected(trace: &Trace) -> Option<Scenario> {
        let options = RuleSheet::corrected(&trace.scenario)?;
        let correct = Variation::of(trace, &Draft { options, ..trace.scenario.draft() })?;
        Some(as_written(trace, &correct.trace))
    }

    /// Like [`Self::of_mistake`], for a caller that has the run under the correct rules.
    pub fn against_correct(correct: &Trace, trace: &Trace) -> Self {
        Self::compared(correct, trace, Baseline::Corrected)
    }

    fn compared(before: &Trace, after: &Trace, baseline: Baseline) -> Self {
        let first_difference = first_difference(before, after);
        let (old, new) = (Conclusion::of(before), Conclusion::of(after));
        let ([old_does, old_did], [does, _]) = (old.predicates(), new.predicates());
        let has_same_gist = old.gist() == new.gist();

        let sentence = match baseline {
            _ if first_difference.is_none() && old.is_like(&new) => {
                "It makes no difference to this run.".into()
            }
            Baseline::Previous if has_same_gist => format!("Your run still {does}."),
            Baseline::Previous => format!("Your run {old_did}. Now it {does}."),
            Baseline::Corrected => {
                let also = if has_same_gist { "also " } else { "" };
                format!("This run {does}. With the correct rule, it {also}{old_does}.")
            }
        };

        let there = match baseline {
            Baseline::Previous => "With the previous rule",
            Baseline::Corrected => "With the correct rule",
        };
        let mut details = Vec::new();
        if let Some(faults) = old.faults_beyond(&new) {
            details.push(format!("This run lacks {faults} of the other run."));
        }
        if let Some(faults) = new.faults_beyond(&old) {
            details.push(format!("{there}, the run lacks {faults}."));
        }
        let has_same_faults = details.is_empty();
        if has_same_faults {
            details.extend(new.moved_crash(&old));
        }
        let faults_differ = !details.is_empty();
        details.extend(new.opposite_decision(&old).map(String::from));
        details.extend(assumptions::broken(after));
        let qualifications = details.clone();

        details.extend(new.details());
        // One verb can stand for two different harms, or for the waits of different processes.
        if has_same_gist && !old.is_like(&new) {
            details.push(after_comma(there, &before.setup, &old.sentence()));
        }

        // A mistake, a missing fault or getting stuck is no saving.
        let is_correct =
            |run: &Trace| RuleSheet::corrected(&run.scenario) == Some(run.scenario.options);
        if has_same_gist && has_same_faults && is_correct(before) && is_correct(after) {
            details.extend(cost(before, after));
        }
        Self { first_difference, sentence, details, faults_differ, qualifications }
    }
}

/// States the counts of messages and forced writes that differ between two runs, if any do.
fn cost(before: &Trace, after: &Trace) -> Option<String> {
    let [old, new] =
        [before, after].map(|run| MeasuredCosts::of(run, run.len(), Convention::RStar).total);
    let counts = [
        ("message", old.messages, new.messages),
        ("forced write", old.forced_writes, new.forced_writes),
    ];

    let changes: Vec<_> = counts
        .into_iter()
        .filter(|(_, old, new)| old != new)
        .map(|(noun, old, new)| format!("{} instead of {old}", counted(new as usize, noun)))
        .collect();
    let scope =
        if old.repeated + new.repeated > 0 { "In total, apart from retries" } else { "In total" };
    (!changes.is_empty()).then(|| format!("{scope}, this run takes {}.", changes.join(", and ")))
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
