//! Reports of runs and searches as plain data, shared by the CLI's JSON output, the JavaScript API
//! and the web worker. The field names are a stable interface: fields may be added, but not renamed
//! or removed.

mod advice;
mod bound;
mod bounds;
mod check;
mod comparison;
mod fault_matrix;
pub(crate) mod full_check;
mod isolation;
mod notes;
mod search;
mod shrink;
mod writes;

use alloc::{format, string::String, vec::Vec};

use coordinator_engine::{
    analysis::{
        costs::MeasuredCosts,
        narrate,
        verdict::{Ruling, Verdict},
    },
    fault::Nature,
    program::SetupExt,
    scenario::{Link, Scenario},
    simulate::{is_recorded, simulate},
    trace::{self, End, Trace},
};
use coordinator_protocols::protocol::Decision;
use serde::{Serialize, Serializer};
use thiserror::Error;

pub use bound::BoundReport;
pub use check::{CaseReport, CheckReport, PropertyReport, PropertyResult};
pub use comparison::Comparison;
pub use isolation::{IsolationReport, UnpromisedProperty};
pub use notes::{NoteKind, NoteReport};
pub use search::{CellReport, SearchReport, SearchResult, goal_in_words, grouped};
pub use shrink::ShrinkReport;
pub use writes::{WriteReport, WritesReport};

/// A simulated run, analysed up to a cursor.
#[derive(Clone, Debug)]
pub struct Played {
    /// The complete trace.
    pub trace: Trace,
    /// The number of steps analysed.
    pub cursor: u32,
    /// The verdict at the cursor.
    pub verdict: Verdict,
    /// The costs up to the cursor.
    pub measures: MeasuredCosts,
    /// A link to the run at the last analysed step.
    pub link: Link,
}

/// An error from replaying a link.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unplayable {
    /// The run differs from the one for which the link was created.
    #[error(
        "this version of Coordinator simulates the run differently from the version that created the link (checksum \
            {here:08x}, expected {there:08x}): open the link on the site that created it"
    )]
    Differs {
        /// The checksum in the link.
        there: u32,
        /// The digest of the replayed run.
        here: u32,
    },
    /// The run ends before the requested step.
    #[error("the link points to step {cursor}, but this run has only {steps} steps")]
    Beyond {
        /// The requested cursor.
        cursor: u32,
        /// The number of steps in the run.
        steps: u32,
    },
    /// Some interventions have no effect, or lead beyond a recording. Holds an explanation for each.
    #[error("{}", several(.0))]
    Refused(Vec<String>),
}

/// The error for a recorded run that was edited beyond the replies in its recording.
pub const NOT_RECORDED: &str = "The recording does not contain the program's replies for this run. To play it, run the \
    program itself with `coordinator program run`.";

/// Returns the first sentence, followed by the number of remaining ones.
fn several(sentences: &[String]) -> String {
    let first = sentences.first().map_or("", |first| first.trim_end_matches('.'));
    match sentences.len() {
        0 | 1 => format!("{first}."),
        2 => format!("{first}; 1 other intervention also has no effect."),
        all => format!("{first}; {} other interventions also have no effect.", all - 1),
    }
}

/// Prepares untrusted text for a one-line message by escaping control characters and truncating long input.
///
/// ```
/// use coordinator_explain::report::legible;
///
/// assert_eq!(legible("no run is called `a\nb`"), "no run is called `a\\nb`");
/// assert!(legible(&"x".repeat(900_000)).chars().count() < 1_000);
/// ```
pub fn legible(text: &str) -> String {
    const MOST: usize = 900;
    let mut words = String::new();
    for (place, letter) in text.chars().enumerate() {
        if place == MOST {
            words.push('…');
            break;
        }
        match letter {
            '\n' => words.push_str("\\n"),
            control if control.is_control() => words.extend(control.escape_unicode()),
            other => words.push(other),
        }
    }
    words
}

/// Checks that every intervention takes effect before a cursor, or may do so later.
pub(crate) fn check_effects(trace: &Trace, cursor: u32) -> Result<(), Unplayable> {
    let sentences: Vec<String> = trace
        .refused
        .iter()
        .filter(|refused| refused.step.is_none_or(|step| step < cursor))
        .map(|refused| narrate::refused(trace, refused))
        .collect();
    if sentences.is_empty() { Ok(()) } else { Err(Unplayable::Refused(sentences)) }
}

impl Played {
    /// Simulates a run and analyses it at the link's cursor. A cursor of 0 means the end of the run.
    /// A link that gets a [`Trace::shortening_notice`] is accepted despite its checksum and cursor.
    ///
    /// # Errors
    /// If the checksum does not match, the step does not exist, or an earlier intervention has no effect.
    pub fn new(link: Link) -> Result<Self, Unplayable> {
        let cursor = link.cursor.filter(|step| *step > 0);
        Self::judged(link, cursor)?.effective()
    }

    /// Simulates a run and analyses it after `cursor` steps, instead of at the link's cursor.
    ///
    /// # Errors
    /// As for [`Self::new`].
    pub fn until(link: Link, cursor: u32) -> Result<Self, Unplayable> {
        Self::judged(link, Some(cursor))?.effective()
    }

    /// Simulates a run and analyses it at its end, allowing interventions that have no effect.
    ///
    /// # Errors
    /// If the checksum does not match, or the link's cursor is beyond the end of the run.
    pub fn whole(link: Link) -> Result<Self, Unplayable> {
        let cursor = link.cursor.unwrap_or(0);
        let played = Self::judged(link, None)?;
        let steps = played.trace.len();
        if cursor > steps && played.trace.end != End::Endless {
            return Err(Unplayable::Beyond { cursor, steps });
        }
        Ok(played)
    }

    fn judged(mut link: Link, mut cursor: Option<u32>) -> Result<Self, Unplayable> {
        if !is_recorded(&link.scenario) {
            return Err(Unplayable::Refused([NOT_RECORDED.into()].into()));
        }

        let trace = simulate(&link.scenario);
        let (here, steps) = (trace.digest(), trace.len());
        if trace.shortening_notice(&link).is_some() {
            link.check = None;
            if cursor == link.cursor {
                cursor = cursor.map(|step| step.min(steps));
            }
        }

        match (link.check, cursor) {
            (Some(there), _) if there != here => return Err(Unplayable::Differs { there, here }),
            (_, Some(cursor)) if cursor > steps => {
                return Err(Unplayable::Beyond { cursor, steps });
            }
            _ => {}
        }

        let cursor = cursor.unwrap_or(steps);
        Ok(Self {
            verdict: Verdict::at(&trace, cursor),
            measures: MeasuredCosts::of(&trace, cursor, link.view.convention),
            link: Link { cursor: Some(cursor), check: Some(here), ..link },
            cursor,
            trace,
        })
    }

    /// Returns `self` if every intervention takes effect in the analysed steps or may do so later.
    ///
    /// # Errors
    /// Returns an explanation for each intervention that has no effect.
    pub fn effective(self) -> Result<Self, Unplayable> {
        check_effects(&self.trace, self.cursor)?;
        Ok(self)
    }

    /// Returns the name and one-word decision of each process, in setup order. A design has none.
    pub fn decisions(&self) -> Vec<(&str, &'static str)> {
        if !self.trace.setup.kind().has_decisions() {
            return Vec::new();
        }
        let made = self.verdict.decisions.iter();
        let word = |made: &Option<Decision>| made.map_or("undecided", Decision::name);
        self.trace.setup.ids().map(|id| self.trace.setup.name(id)).zip(made.map(word)).collect()
    }
}

/// The report of a simulated run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Run<'a> {
    /// The id of the variant.
    pub protocol: &'static str,
    /// The number of steps analysed.
    pub steps: u32,
    /// The analysed steps.
    pub story: Vec<Step>,
    /// The decision of each process.
    pub decisions: Decisions<'a>,
    /// The processes that are blocked.
    pub blocked: Vec<&'a str>,
    /// The ruling on each property of the protocol.
    pub properties: Vec<Property<'a>>,
    /// The measured costs.
    pub measures: Measured,
    /// A link to the run at the last analysed step.
    pub link: String,
}

/// A step of a run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Step {
    /// The simulated time of the step.
    pub tick: u32,
    /// The source line executed, if the protocol is a Lab program.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "typescript", tsify(optional))]
    pub line: Option<u32>,
    /// A description of the step.
    pub sentence: String,
    /// The description, split into one sentence per event.
    pub events: Vec<String>,
}

/// The decision of each process, keyed by name, in setup order.
#[derive(Clone, Debug)]
#[cfg_attr(
    feature = "typescript",
    derive(tsify::Tsify),
    tsify(type = "Record<string, \"commit\" | \"abort\" | \"undecided\">")
)]
pub struct Decisions<'a>(Vec<(&'a str, &'static str)>);

impl Serialize for Decisions<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self.0.iter().copied())
    }
}

/// A property and its ruling in a run.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Property<'a> {
    /// The id used in the literature.
    pub id: &'static str,
    /// `true` unless the property is violated.
    pub holds: bool,
    /// The ruling.
    pub ruling: Ruling,
    /// The reason for the ruling, as a sentence.
    pub why: &'a str,
}

/// The costs of a run. Times are in ticks, summed over processes.
#[derive(Clone, Copy, Debug, Serialize)]
#[cfg_attr(feature = "typescript", derive(tsify::Tsify))]
pub struct Measured {
    /// The id of the counting convention.
    pub convention: &'static str,
    /// The number of messages sent from machine to machine, excluding retransmissions and duplicates.
    pub messages: u32,
    /// The number of messages on the longest causal chain to the outcome.
    pub delays: u32,
    /// The number of log writes that a process waited for.
    pub forced_writes: u32,
    /// The number of forced writes on the longest causal chain to the outcome.
    pub write_delays: u32,
    /// The number of messages that never arrived.
    pub lost: u32,
    /// The number of messages that the network duplicated.
    pub duplicated: u32,
    /// The number of messages that a process sent again.
    pub repeated: u32,
    /// The time that processes spent blocked.
    pub blocked_ticks: u32,
    /// Time for which a saga's effects were visible but could still be undone, summed over services.
    pub semantic_lock_ticks: u32,
}

impl<'a> Run<'a> {
    /// Creates the report for a run.
    pub fn of(played: &'a Played) -> Self {
        let Played { trace, verdict, .. } = played;
        let info = trace.scenario.info();
        let properties = verdict.properties.iter().map(|property| Property {
            id: property.id,
            holds: property.ruling != Ruling::Violated,
            ruling: property.ruling,
            why: &property.why,
        });

        Self {
            protocol: info.variant_of(&trace.scenario.options).id,
            steps: played.cursor,
            story: (0..played.cursor).map(|step| Step::of(trace, step)).collect(),
            decisions: Decisions(played.decisions()),
            blocked: verdict.blocked.into_iter().map(|id| trace.setup.name(id)).collect(),
            properties: properties.collect(),
            measures: Measured::of(&played.measures),
            link: played.link.address(),
        }
    }
}

impl Step {
    /// Creates the report for a step, which must exist in the trace.
    pub fn of(trace: &Trace, step: u32) -> Self {
        let events = narrate::sentences(trace, step);
        let trace::Step { at, line, .. } = trace.steps[step as usize];
        Self { tick: at.0, line, sentence: events.join(" "), events }
    }
}

impl Measured {
    /// Reports the costs of a run.
    pub fn of(measures: &MeasuredCosts) -> Self {
        let total = &measures.total;
        Self {
            convention: measures.convention.id(),
            messages: total.messages,
            delays: total.delays,
            forced_writes: total.forced_writes,
            write_delays: total.write_delays,
            lost: total.lost,
            duplicated: total.duplicated,
            repeated: total.repeated,
            blocked_ticks: total.blocked_ticks,
            semantic_lock_ticks: total.semantic_lock_ticks,
        }
    }
}

/// Returns a phrase for each intervention that only reorders events.
pub fn ordering(scenario: &Scenario) -> Vec<String> {
    let phrases = interventions(scenario).into_iter().zip(&scenario.interventions);
    phrases.filter(|(_, it)| it.fault.nature() == Nature::Order).map(|(phrase, _)| phrase).collect()
}

/// Returns a phrase for each intervention.
pub fn interventions(scenario: &Scenario) -> Vec<String> {
    let setup = scenario.setup();
    let sentence = |it| narrate::shown_intervention(&setup, scenario.info(), it);
    scenario.interventions.iter().map(sentence).collect()
}
