//! Explains a run: its beats, its outcome, the cause of that outcome, and its fix or safeguards.
//!
//! Every sentence is derived from the events of the run or from a replay, so users' programs are explained in the same
//! way as the built-in protocols. All steps in this module count from 1.
//!
//! ```
//! use coordinator_core::{scenario::entry, simulate::simulate, story::{Ending, Explanation}};
//!
//! let trace = simulate(&entry("2pc-coordinator-crash").expect("it is in the library").scenario());
//! let explanation = Explanation::of(&trace);
//! assert_eq!(explanation.result, Ending::Blocked);
//! assert!(explanation.cause.iter().any(|it| it.sentence.starts_with("C crashed")));
//! ```

mod advice;
mod alternative;
mod beats;
mod blocked;
mod caption;
mod cause;
mod consensus;
mod counterfactual;
mod crash;
mod crash_map;
mod design;
mod deviation;
mod fix;
mod intervention;
mod irregular;
mod mistake;
mod outcome;
mod reaction;
mod recovery;
mod rescue;
mod safeguard;
mod saga;
mod source_mark;
mod statement;
mod store;
mod suspects;
mod three_phase;
mod variation;
mod violation;
mod words;

use alloc::{format, string::String, vec::Vec};
use core::fmt;

use serde::Serialize;

use crate::{analysis::verdict::Verdict, trace::Trace};
pub use advice::Advice;
pub use alternative::{Alternative, Alternatives};
pub use beats::{Beat, BeatKind};
pub use cause::Cause;
pub use crash_map::{CrashMap, CrashMapError, CrashMapper, Moment, MovedCrash};
use design::DesignNarrator;
#[doc(hidden)]
pub use design::design_story;
pub use fix::Fix;
pub use outcome::Ending;
#[doc(hidden)]
pub use outcome::order::has_usual_steps;
pub use safeguard::{Safeguard, SafeguardSearch};
pub use source_mark::{SourceMark, SourceMarkKind};
use store::Store;

/// The explanation of a whole run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct Explanation {
    /// The kind of outcome.
    pub result: Ending,
    /// The outcome, in one sentence.
    pub outcome: String,
    /// The name of the anomaly in a built-in store's run, such as `Lost update`, or `Not serialisable` if it has no name.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub anomaly: Option<String>,
    /// A sentence that says that the isolation level allows the anomaly, if it does.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub allowed: Option<String>,
    /// At most six statements that lead to the outcome, or the whole story of a design's broken rule.
    pub cause: Vec<Cause>,
    /// The beats, which cover every step in order.
    pub beats: Vec<Beat>,
    /// The annotations for the source, if the protocol is a user's program.
    pub marks: Vec<SourceMark>,
    #[serde(skip)]
    focus: Option<usize>,
}

impl Explanation {
    /// Explains a run. This replays it without some of its faults, a bounded number of times.
    pub fn of(trace: &Trace) -> Self {
        if let Some(narrator) = DesignNarrator::of(trace, &[]) {
            return narrator.explanation();
        }
        Self::judged(trace, &Verdict::at(trace, trace.len()))
    }

    /// Explains how a run violates one of the properties with these ids, such as those that a search asked about, even
    /// if it violates others too. If it violates none of them, this equals [`Explanation::of`]. The label of a design's
    /// rule also counts as an id.
    pub fn about(trace: &Trace, properties: &[&str]) -> Self {
        if let Some(narrator) = DesignNarrator::of(trace, properties) {
            return narrator.explanation();
        }
        let asked = Verdict::asking(trace, trace.len(), properties);
        Self::judged(trace, &outcome::narrowed(asked, properties))
    }

    fn judged(trace: &Trace, verdict: &Verdict) -> Self {
        let store = Store::of(trace, verdict);
        let harm = store.as_ref().and_then(|it| Some((it, it.harm.as_ref()?)));
        let beats = Beat::judged(trace, verdict, store.as_ref());
        let cause::Account { statements, marks, focus } =
            cause::of(trace, verdict, &beats, store.as_ref());
        Self {
            result: Ending::of(trace, verdict),
            outcome: outcome::sentence(trace, verdict),
            anomaly: harm.map(|(_, it)| it.flaw.label()),
            allowed: harm.and_then(|(store, it)| it.allowance(store)),
            cause: statements,
            beats,
            marks,
            focus,
        }
    }

    /// Returns the statement at which to open the run and the source: a crash that prevented or lost a log write,
    /// or else the reaction that fixed the outcome. Only an empty run has none.
    pub fn focus(&self) -> Option<&Cause> {
        self.cause.get(self.focus?)
    }

    /// Returns the outcome and the cause as lines of plain text.
    pub fn summary(&self) -> String {
        let row = |Cause { sentence, step, line, .. }: &Cause| {
            let line = line.map(|line| format!(" (line {line})")).unwrap_or_default();
            format!("  {step:>7}  {sentence}{line}\n")
        };
        let name = self.anomaly.as_ref().map(|it| format!("{it}: ")).unwrap_or_default();
        let allowed = self.allowed.as_ref().map(|it| format!(" {it}")).unwrap_or_default();
        let rows: String = self.cause.iter().map(row).collect();
        format!("{name}{}{allowed}\n\nWhy:\n{rows}", self.outcome)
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
#[non_exhaustive]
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
}

/// Formats the outcome, the cause, the advice and the beats as plain text.
impl fmt::Display for AdvisedExplanation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.explanation.write(f, &self.advice)
    }
}

impl Explanation {
    fn write(&self, f: &mut fmt::Formatter<'_>, advice: &Advice) -> fmt::Result {
        write!(f, "{}{advice}", self.summary())?;
        writeln!(f, "\nWhat happens:")?;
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
