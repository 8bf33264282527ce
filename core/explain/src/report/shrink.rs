//! The report of a minimised run.

use alloc::{
    format,
    string::{String, ToString},
    vec::Vec,
};

use coordinator_engine::{
    analysis::{
        narrate::Counted,
        verdict::{ON_REQUEST, Verdict},
    },
    explore::Symptom,
    program::Program,
    scenario::{Link, Scenario},
    simulate::simulate,
};
use serde::{Deserialize, Serialize};

use super::{interventions, ordering};

/// A run with the fewest interventions that lead to the same outcome.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ShrinkReport {
    /// The preserved outcome.
    pub outcome: String,
    /// The number of interventions before shrinking.
    pub before: usize,
    /// The number of interventions after shrinking.
    pub after: usize,
    /// A phrase for each remaining intervention.
    pub interventions: Vec<String>,
    /// The interventions that only reorder events.
    pub ordering: Vec<String>,
    /// A sentence stating how many interventions are needed.
    pub sentence: String,
    /// A sentence explaining the violation or blocking, if there is any.
    pub why: Option<String>,
    /// A link to the minimised run.
    pub link: String,
}

impl ShrinkReport {
    /// Reports the result of [`shrink`](coordinator_engine::explore::shrink).
    pub fn new(before: &Scenario, least: &Scenario) -> Self {
        let trace = simulate(least);
        let verdict = Verdict::asking(&trace, trace.len(), &ON_REQUEST);
        let (outcome, why) = match Symptom::of(&trace) {
            Symptom::Violated(id) => {
                (format!("{id} is violated"), verdict.property(id).map(|it| it.why.clone()))
            }
            Symptom::Blocked => ("a process is blocked".into(), Some(verdict.blocked_why)),
            Symptom::Decided(_) if !least.kind().has_decisions() => {
                ("no rule is broken".into(), None)
            }
            Symptom::Decided(_) => ("the same decisions".into(), None),
        };

        let (many, few) = (before.interventions.len(), least.interventions.len());
        let counted = |it: &Scenario| Counted::from_iter(&it.interventions);
        let sentence = match few {
            0 => "The run has the same outcome with no injected faults, repairs or reorderings.".into(),
            _ if few == many && before.program.as_ref().is_some_and(Program::is_recording) => {
                "No fault, repair or reordering could be removed, but the recording covers only some of the shorter runs.".into()
            }
            _ if few == many => {
                "The run is already minimal: removing any fault, repair or reordering changes the outcome.".into()
            }
            _ => {
                let be = if few == 1 { "is" } else { "are" };
                let enough = counted(least).among(counted(before));
                format!("{enough} {be} enough to produce the same outcome.")
            }
        };

        Self {
            outcome,
            before: many,
            after: few,
            interventions: interventions(least),
            ordering: ordering(least),
            sentence,
            why,
            link: Link { check: Some(trace.digest()), ..Link::new(least.clone()) }.to_string(),
        }
    }
}
