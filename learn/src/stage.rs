//! Lab stages: their definitions, and the diagnosis of a program that fails one.

mod search;

use coordinator_core::{
    analysis::verdict::Verdict,
    event::Event,
    protocol::Program,
    scenario::{Link, Scenario},
    simulate::{Edited, edited, simulate},
    trace::Trace,
};
use serde::{Deserialize, Serialize};

use crate::{
    blocks::{Check, Hint},
    judge,
};
pub use search::{PARTICIPANTS, StageSearch};

/// What the Lab gets of a stage: the site writes it beside the stage's page. Sentences are HTML whose links hold from the
/// folder of the playground on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stage {
    /// The title, with the stage's number.
    pub title: String,
    /// What it is about.
    pub purpose: String,
    /// The text to begin with.
    pub start: String,
    /// A text that passes.
    pub answer: String,
    /// What is asked of every schedule, the easiest first.
    pub checks: Vec<Check>,
    /// What is known to go wrong.
    pub mistakes: Vec<KnownMistake>,
    /// Hints for a text that fails. `when` is [what fails](Failure::because).
    pub hints: Vec<Hint>,
    /// What there is to say once it is solved.
    pub after: Option<String>,
    /// The stage after it.
    pub next: Option<NextStage>,
}

/// The stage after another one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextStage {
    /// The file name of its page.
    pub name: String,
    /// Its title, with its number.
    pub title: String,
    /// Whether it begins with what passes the one before, so that one goes on with one's own text.
    pub goes_on: bool,
}

/// Why a protocol does not pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The check that it fails, by its place.
    pub check: usize,
    /// The property that is violated, else the goal that is reached, else the write that is not needed.
    pub because: String,
    /// The same as a sentence.
    pub why: String,
    /// Opens the run that shows it. A write that is not needed has none.
    pub run: Option<String>,
    /// The role of the process that crashes first in that run.
    pub crashed: Option<String>,
}

/// A mistake that a stage knows, and how a text with it fails.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownMistake {
    /// The failure of a right answer that has this mistake.
    pub failure: Failure,
    /// What goes wrong, in words.
    pub why: String,
}

impl Failure {
    /// Whether a hint is about it.
    pub fn fits(&self, hint: &Hint) -> bool {
        hint.when == self.because && (hint.crashed.is_none() || hint.crashed == self.crashed)
    }

    /// The place of the known mistake that a text makes: each of the two fails alike under the schedule of the other, and
    /// crashes take unwritten records, and leave others to be read, in both or in neither. How the text is written does not count.
    pub fn mistake(&self, known: &[KnownMistake]) -> Option<usize> {
        known.iter().position(|mistake| self.is_like(&mistake.failure))
    }

    fn is_like(&self, other: &Self) -> bool {
        if self.because != other.because {
            return false;
        }
        match (&self.run, &other.run) {
            (Some(run), Some(known)) => match (Link::parse(run), Link::parse(known)) {
                (Ok(run), Ok(known)) => {
                    self.happens(&run.scenario, known.scenario.program.as_ref())
                        && self.happens(&known.scenario, run.scenario.program.as_ref())
                }
                _ => false,
            },
            (None, None) => true,
            _ => false,
        }
    }

    /// Whether another program fails alike under the schedule of a run.
    fn happens(&self, run: &Scenario, program: Option<&Program>) -> bool {
        let Edited { draft, left_out } = edited(run, |draft| draft.program = program.cloned());
        let Ok(scenario) = draft.build() else { return false };
        let trace = simulate(&scenario);
        let violated = Verdict::at(&trace, trace.len()).violated().map(|property| property.id);
        let reaches = || {
            let goal = judge::goal(&self.because, &trace, trace.len());
            goal.is_ok_and(|judged| judged.is_solved())
        };
        left_out.is_empty()
            && records_at_crashes(&trace) == records_at_crashes(&simulate(run))
            && (violated == Some(&*self.because) || reaches())
    }
}

/// Whether a crash took records that were not on disk yet, and whether who restarted first found some there.
fn records_at_crashes(trace: &Trace) -> (bool, bool) {
    let loses = |event: &Event| matches!(event, Event::Crashed { lost_records: 1.., .. });
    let finds = (0..trace.len()).find_map(|step| {
        trace.events_of(step).iter().find_map(|event| match event {
            Event::Recovered { process } => {
                Some(!trace.snapshot(step).processes[process.index()].log.is_empty())
            }
            _ => None,
        })
    });
    (trace.events.iter().any(loses), finds.unwrap_or(false))
}
