//! Explains a run: its beats, its outcome, the cause of that outcome, and its fix or safeguards.
//!
//! Every sentence is derived from the events of the run or from a replay, so users' programs are
//! explained in the same way as the built-in protocols. All steps in this module count from 1.
//!
//! ```
//! use coordinator_engine::{scenario::entry, simulate::simulate};
//! use coordinator_explain::story::{Ending, Explanation};
//!
//! let trace = simulate(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
//! let explanation = Explanation::of(&trace);
//! assert_eq!(explanation.result, Ending::Blocked);
//! assert!(explanation.cause.iter().any(|it| it.sentence.starts_with("C crashed")));
//! ```

// The layers, in order. Each imports only earlier ones, which `tests/tidy/module_layers.rs` checks.
//
// - `words`: noun phrases and lists
// - `facts`: the faults, reactions and work of a run
// - `outcome`: how it ends, and its headline
// - `beats`: its parts and their captions
// - `replay`: the same run with other faults or other rules
// - `statement`: everything that a cause can say, and its wording
// - `cause`: the choice of statements
// - `advice`: fixes, safeguards, alternatives and twins
// - `crash_map`: the outcome of a crash at every moment
mod advice;
mod beats;
mod cause;
mod crash_map;
mod facts;
mod outcome;
mod replay;
mod statement;
mod words;

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use coordinator_engine::{
    analysis::{script_warning::ScriptWarning, verdict::Verdict},
    simulate::{early_stop, simulate_to_end},
    trace::Trace,
};
use serde::Serialize;

use crate::compare::ModelLimit;
pub use advice::{
    Advice,
    alternative::{Alternative, Alternatives},
    fix::{Fix, FixSearch},
    one_shard::OneShard,
    retry::Retry,
    safeguard::{Safeguard, SafeguardSearch},
    twins::{Twin, TwinSearch, Twins},
};
pub use beats::{Beat, BeatKind};
pub use cause::Cause;
pub use crash_map::{CrashMap, CrashMapError, CrashMapper, Moment, MovedCrash};
pub use facts::source_mark::{SourceMark, SourceMarkKind};
pub use outcome::Ending;
use outcome::{design::DesignNarrator, store::Store};
pub use words::push_new;
pub(crate) use words::{after_comma, agree, group, message, subject};
pub(crate) use {
    advice::{circumstances::circumstances, conclusion::Conclusion},
    facts::{
        events::crashed,
        faults::{is_cut_off, stopped},
    },
    replay::{
        as_written,
        variation::{Variation, is_safe_when_corrected},
    },
    statement::{blocked::repaired_runs, crash::record_clauses},
};
pub use {facts::order::has_usual_steps, outcome::design::design_story};

/// The explanation of a whole run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Explanation {
    /// The kind of outcome.
    pub result: Ending,
    /// The outcome, in one sentence. A second one follows if the simulation stopped early, or a limit kept the run from finishing.
    pub outcome: String,
    /// The name of the anomaly in a built-in store's run, such as `Lost update`, or `Not serialisable` if it has no name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub anomaly: Option<String>,
    /// A sentence that says that the isolation level allows the anomaly, if it does.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub allowed: Option<String>,
    /// The replay on one database, if the anomaly does not occur in it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub one_shard: Option<OneShard>,
    /// The warnings about a store's script.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<ScriptWarning>,
    /// The statements that lead to the outcome, or the whole story of a design's broken rule.
    pub cause: Vec<Cause>,
    /// The beats, which cover every step in order.
    pub beats: Vec<Beat>,
    /// The annotations for the source, if the protocol is a user's program.
    pub marks: Vec<SourceMark>,
    /// A link to the same run with more patience, if the simulation stopped before a retry that makes progress.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    continuation: Option<String>,
    #[serde(skip)]
    focus: Option<usize>,
    #[serde(skip)]
    model_limit: Option<ModelLimit>,
}

impl Explanation {
    /// Explains a run. This replays it without some of its faults, a bounded number of times.
    pub fn of(trace: &Trace) -> Self {
        if let Some(narrator) = DesignNarrator::of(trace, &[]) {
            return Self::of_design(&narrator);
        }
        Self::judged(trace, &Verdict::at(trace, trace.len()))
    }

    /// Explains how a run violates one of the properties with these ids, such as those that a search asked about, even
    /// if it violates others too. If it violates none of them, this equals [`Explanation::of`]. The label of a design's
    /// rule also counts as an id.
    pub fn about(trace: &Trace, properties: &[&str]) -> Self {
        if let Some(narrator) = DesignNarrator::of(trace, properties) {
            return Self::of_design(&narrator);
        }
        let asked = Verdict::asking(trace, trace.len(), properties);
        Self::judged(trace, &outcome::narrowed(asked, properties))
    }

    fn of_design(narrator: &DesignNarrator<'_>) -> Self {
        let beats = narrator.beats();
        let cause::Account { statements, marks, focus } = cause::design::account(narrator, &beats);
        Self {
            result: narrator.ending().0,
            outcome: narrator.outcome(),
            anomaly: None,
            allowed: None,
            one_shard: None,
            warnings: Vec::new(),
            cause: statements,
            beats,
            marks,
            continuation: None,
            focus,
            model_limit: None,
        }
    }

    fn judged(trace: &Trace, verdict: &Verdict) -> Self {
        let store = Store::of(trace, verdict);
        let harm = store.as_ref().and_then(|store| Some((store, store.harm.as_ref()?)));
        let stop = early_stop(trace);
        let beats = Beat::judged(trace, verdict, store.as_ref(), stop.is_some());
        let cause::Account { statements, marks, focus } =
            cause::of(trace, verdict, &beats, store.as_ref());
        let one_shard = store.as_ref().and_then(OneShard::of);

        Self {
            result: Ending::of(trace, verdict),
            outcome: outcome::with_limit(trace, verdict, stop.is_some()),
            anomaly: harm.map(|(_, harm)| harm.flaw.label()),
            allowed: harm.and_then(|(store, harm)| harm.allowance(store, one_shard.is_some())),
            one_shard,
            warnings: ScriptWarning::of_run(trace, trace.len()),
            cause: statements,
            beats,
            marks,
            continuation: stop
                .and_then(|stop| stop.longer)
                .map(|longer| replay::link(&longer, &simulate_to_end(&longer).0)),
            focus,
            model_limit: if verdict.violated().is_none() { ModelLimit::of(trace) } else { None },
        }
    }

    /// Returns the statement at which to open the run and the source: a crash that prevented or lost a log write,
    /// or else the reaction that fixed the outcome. Only an empty run has none.
    pub fn focus(&self) -> Option<&Cause> {
        self.cause.get(self.focus?)
    }

    /// Returns the limit of the model, if that is the only reason why the result is [`Ending::Blocked`].
    pub const fn model_limit(&self) -> Option<ModelLimit> {
        self.model_limit
    }

    /// Returns the name of the anomaly, followed by `across shards` if its replay on one database lacks it.
    pub fn anomaly_label(&self) -> Option<String> {
        let place = if self.one_shard.is_some() { " across shards" } else { "" };
        self.anomaly.as_ref().map(|name| format!("{name}{place}"))
    }

    /// Returns the outcome and the cause as lines of plain text.
    pub fn summary(&self) -> String {
        format!("{}\n\n{}", self.headline(), self.reasons())
    }

    fn headline(&self) -> String {
        let name = self.anomaly_label().map_or_default(|name| format!("{name}: "));
        let replay = self.one_shard.as_ref().map(|replay| &replay.sentence);
        let mut text = name + &self.outcome;
        for sentence in self.allowed.iter().chain(replay) {
            text.push(' ');
            text.push_str(sentence);
        }
        text
    }

    fn reasons(&self) -> String {
        let row = |cause: &Cause| {
            let Cause { sentence, step, line, .. } = cause;
            let step = if cause.is_counterfactual() { String::new() } else { format!("{step}") };
            let line = line.map_or_default(|line| format!(" (line {line})"));
            format!("  {step:>7}  {sentence}{line}\n")
        };
        let rows: String = self.cause.iter().map(row).collect();
        format!("Why, by step:\n{rows}")
    }
}

/// Formats the outcome, the cause and the beats as plain text.
impl fmt::Display for Explanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.write(f, &Advice::default())
    }
}

/// An explanation together with its advice, as the command line and the JavaScript module report them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct AdvisedExplanation {
    /// The outcome, the cause and the beats.
    #[serde(flatten)]
    pub explanation: Explanation,
    /// The fix and the safeguards.
    #[serde(flatten)]
    pub advice: Advice,
}

impl AdvisedExplanation {
    /// Explains a run, and finds its fix and its safeguards.
    pub fn of(trace: &Trace) -> Self {
        Self::new(Explanation::of(trace), trace)
    }

    /// Adds the fix and the safeguards of a run to its explanation.
    pub fn new(explanation: Explanation, trace: &Trace) -> Self {
        Self { explanation, advice: Advice::of(trace) }
    }

    /// Returns the links, so that the address of a site can be added to them.
    pub fn links_mut(&mut self) -> impl Iterator<Item = &mut String> {
        let one_shard = self.explanation.one_shard.iter_mut().map(|replay| &mut replay.link);
        one_shard.chain(&mut self.explanation.continuation).chain(self.advice.links_mut())
    }
}

/// Formats the outcome, the cause, the advice and the beats as plain text.
impl fmt::Display for AdvisedExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.explanation.write(f, &self.advice)
    }
}

impl Explanation {
    fn write(&self, f: &mut fmt::Formatter<'_>, advice: &Advice) -> fmt::Result {
        writeln!(f, "{}", self.headline())?;
        if let Some(replay) = &self.one_shard {
            writeln!(f, "  On one database: {}", replay.link)?;
        }
        if let Some(link) = &self.continuation {
            writeln!(f, "  Continue: {link}")?;
        }

        for warning in &self.warnings {
            writeln!(f, "Warning: {}", warning.sentence)?;
        }

        write!(f, "\n{}{advice}", self.reasons())?;
        writeln!(f, "\nWhat happens, by step:")?;
        for Beat { first_step, last_step, title, caption, .. } in &self.beats {
            let mut steps = format!("{first_step}");
            if last_step > first_step {
                steps = format!("{steps}-{last_step}");
            }
            writeln!(f, "  {steps:>7}  {title}: {caption}")?;
        }
        Ok(())
    }
}
