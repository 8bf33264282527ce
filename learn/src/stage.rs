//! Lab stages: their definitions, and the diagnosis of a program that fails one.

mod search;

use coordinator_engine::{
    analysis::verdict::Verdict,
    event::Event,
    program::Program,
    scenario::{Link, Scenario},
    simulate::{Edited, edited, simulate},
    trace::Trace,
};
use coordinator_explain::job::hint_applies;
use serde::{Deserialize, Serialize};

use crate::{
    blocks::{Check, Hint},
    judge,
};
pub use search::{PARTICIPANTS, StageSearch};

/// A stage definition, which the generator writes next to the stage's page for the Lab to load.
/// Prose is HTML with links relative to the site root.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stage {
    /// The title, with the number of the stage's task.
    pub title: String,
    /// The introduction.
    pub purpose: String,
    /// The source of the starter program.
    pub start: String,
    /// The source of a solution.
    pub answer: String,
    /// The checks to pass, easiest first.
    pub checks: Vec<Check>,
    /// The mistakes that the stage can diagnose.
    pub mistakes: Vec<KnownMistake>,
    /// Hints for a failing program. `when` matches the [cause of the failure](Failure::because).
    pub hints: Vec<Hint>,
    /// The text shown once the stage is solved.
    pub after: Option<String>,
    /// The next stage, if any.
    pub next: Option<NextStage>,
}

/// A reference to the next stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NextStage {
    /// The file name of the stage's page.
    pub name: String,
    /// The title, with the number of the stage's task.
    pub title: String,
    /// Whether the stage starts from the previous solution, so that learners can continue with
    /// their own program.
    pub goes_on: bool,
}

/// The reason that a program fails a stage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The index of the failed check.
    pub check: usize,
    /// The cause of the failure: the violated property if any, or else the goal reached or the
    /// unnecessary write.
    pub because: String,
    /// A sentence describing the cause.
    pub why: String,
    /// A link to the counterexample. An unnecessary write has none.
    pub run: Option<String>,
    /// The role of the process that crashes first in that run.
    pub crashed: Option<String>,
}

/// A mistake that a stage can diagnose, and the failure that it causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownMistake {
    /// The failure caused by adding this mistake to the solution.
    pub failure: Failure,
    /// An explanation of the mistake.
    pub why: String,
}

impl Failure {
    /// Returns whether `hint` applies to this failure.
    pub fn fits(&self, hint: &Hint) -> bool {
        hint_applies(&hint.when, hint.crashed.as_deref(), &[&self.because], self.crashed.as_deref())
    }

    /// Returns the index of the matching known mistake. Matching compares behaviour, not source.
    /// Each program must fail in the same way under the other's schedule. The runs must also agree
    /// on whether a crash loses records, and on whether the first process to restart has an empty
    /// log.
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

    /// Returns whether `program` fails the same way under the schedule of `run`.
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

/// Returns whether a crash lost unflushed records, and whether the first process to restart found
/// any in its log.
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
