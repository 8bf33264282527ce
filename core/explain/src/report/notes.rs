//! Notes on the timing that the result of a check depends on, and on the anomalies that a pass
//! leaves possible.

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{script_warning::ScriptWarning, verdict::Anomaly},
    explore::{
        Query, Timing, Witness,
        timeouts::{self, Overtaking, ProcessTimer, Suspicion},
    },
    scenario::Scenario,
    simulate::simulate,
    trace::Trace,
};
use serde::{Deserialize, Serialize};

use super::bounds::size;

/// A remark on the result of a check. It changes neither the result nor the exit status.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify), tsify(missing_as_null))]
pub struct NoteReport {
    /// The subject of the note.
    pub kind: NoteKind,
    /// The note, as one or two sentences.
    pub sentence: String,
    /// A sentence explaining the note's own run, if it has one.
    pub why: Option<String>,
    /// A link to that run, if its program fits in a link.
    pub link: Option<String>,
}

/// The subject of a [`NoteReport`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
pub enum NoteKind {
    /// The check passed, but a timer that fires early can violate a safety property.
    EarlyTimeout,
    /// In the counterexample, a timer fires although a shorter one is due first.
    TimerOrder,
    /// In the counterexample, a process times out waiting for one that is merely slow.
    FalseSuspicion,
    /// The check passed, but a run has an anomaly that the isolation level allows.
    AllowedAnomaly,
    /// The result for the script as written, if a caveat has taken its place in the headline.
    AsWritten,
    /// The result of the same search on one shard, after an anomaly on several.
    OneShard,
    /// The job was stopped before it had searched the variations of its script, or could not confirm a deadlock.
    Unfinished,
    /// A caveat, in [`JobReport::script_notes`](crate::job::JobReport::script_notes) only.
    Caveat,
    /// A warning, in [`JobReport::script_notes`](crate::job::JobReport::script_notes) only.
    Warning,
    /// The transactions of a script can deadlock without a fault. The link opens a run where the cycle of waits stands.
    Deadlock,
    /// A script with an anomaly tests a value that it has read, and so tests the client's copy instead of the row.
    ClientCopy,
    /// The full check has failed, although the run that it was given violates no property.
    HealthyRun,
    /// A declaration in the source, or another size, would exclude the counterexample.
    Assumption,
}

impl NoteReport {
    /// Returns a note that has no run of its own.
    pub(crate) const fn plain(kind: NoteKind, sentence: String) -> Self {
        Self { kind, sentence, why: None, link: None }
    }

    /// Returns the id of the design pattern that the note leads to, if any.
    pub const fn pattern(&self) -> Option<&'static str> {
        match self.kind {
            NoteKind::ClientCopy => Some("optimistic-locking"),
            _ => None,
        }
    }

    /// Returns the notes on a run that was found for `query`. Call it again if the run is minimised.
    pub fn of_counterexample(query: &Query, run: &Scenario) -> Vec<Self> {
        if !query.target().is_ok_and(|it| it.is_about_properties() || it.is_about_blocking()) {
            return Vec::new();
        }

        let trace = simulate(run);
        // Asynchronous timing lets timers fire in any order on purpose.
        let is_synchronous = query.timing == Timing::Synchronous && !query.budget.unbounded;
        let ignores_lengths = is_synchronous && !query.follows_timer_lengths();
        let overtaking = if ignores_lengths { timeouts::overtaking(&trace) } else { None };
        let suspicion = timeouts::suspicion(&trace, overtaking.as_ref().map(|it| it.step));
        let suspicion = suspicion.map(|it| Self::false_suspicion(&trace, &it));
        suspicion.into_iter().chain(overtaking.map(|it| Self::timer_order(&trace, &it))).collect()
    }

    /// Describes a violation that was found for the asynchronous `query`.
    pub(crate) fn early_timeout(query: &Query, run: &Witness) -> Self {
        let property =
            query.scenario.info().family.property_label(run.property.unwrap_or_default());
        let faults = if query.budget.can_fail() { "the same faults" } else { "no other faults" };

        let sentence = format!(
            "This result assumes that no timer fires early. If one does, a run with {} and {faults} violates {property}.",
            size(&run.scenario)
        );
        let (why, link) = (Some(run.why.clone()), run.link().shareable());
        Self { kind: NoteKind::EarlyTimeout, sentence, why, link }
    }

    /// Describes a run with an anomaly that its level allows. `is_own` is whether the check was given that run.
    pub(crate) fn allowed_anomaly(anomaly: Anomaly, run: &Witness, is_own: bool) -> Self {
        let subject = if is_own {
            "The given run has"
        } else {
            "Even without faults, these transactions can cause"
        };
        let mut sentence =
            format!("{subject} {} ({}), which this level allows.", anomaly.phrase(), anomaly.id());

        let trace = simulate(&run.scenario);
        if let Some(warning) = ScriptWarning::of_false_conditions(&trace, trace.len()) {
            sentence.extend([" ", &warning.sentence]);
        }
        let (why, link) = (Some(run.why.clone()), run.link().shareable());
        Self { kind: NoteKind::AllowedAnomaly, sentence, why, link }
    }

    fn timer_order(trace: &Trace, Overtaking { step, longer, shorter }: &Overtaking) -> Self {
        let timer = |(process, kind): &ProcessTimer| {
            let info = &trace.scenario.info().timers[usize::from(*kind)];
            let (name, length) = (trace.setup.display_name(*process), info.timeouts);
            format!("{name}'s timer for “{}” (length {length})", info.awaits)
        };

        let sentence = format!(
            "The search ignores timer lengths, and this run relies on that: in step {}, {} fires before {}.",
            step + 1,
            timer(longer),
            timer(shorter)
        );
        Self { kind: NoteKind::TimerOrder, sentence, why: None, link: None }
    }

    fn false_suspicion(trace: &Trace, suspicion: &Suspicion) -> Self {
        let Suspicion { step, process, suspected, is_in_flight } = *suspicion;
        let (name, others) =
            (trace.setup.display_name(process), trace.setup.display_names(suspected));
        let although = match suspected.len() {
            _ if is_in_flight => format!("a message from {others} is in flight"),
            1 => format!("{others} is up and reachable"),
            _ => format!("{others} are up and reachable"),
        };

        let sentence = format!(
            "This run relies on suspecting a live process: in step {}, {name} times out although {although}. \
             A perfect failure detector would rule that out.",
            step + 1
        );
        Self { kind: NoteKind::FalseSuspicion, sentence, why: None, link: None }
    }
}
