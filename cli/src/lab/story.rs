//! The steps of a run found by checking a program, truncated to the part that explains the result.

use std::{collections::BTreeSet, fmt::Write};

use coordinator_engine::{
    analysis::verdict::{Ruling, Verdict},
    explore::Witness,
    scenario::Scenario,
    simulate::simulate,
    trace::{End, Trace},
};
use coordinator_explain::{job::Job, report::Step};
use coordinator_protocols::num::bounded;
use serde::Serialize;

/// The most steps shown after the last intervention of an endless run. A retry that carries a
/// counter never repeats exactly, so removing repetitions alone does not bound the story.
const MAX_ENDLESS_STEPS: usize = 200;

#[derive(Default, Serialize)]
pub(crate) struct Story {
    #[serde(rename = "story")]
    steps: Vec<Step>,
    /// Whether the run never ends, and `steps` is only its beginning.
    endless: bool,
    /// The number of steps in the text, which omits the repetitions of an endless run.
    #[serde(skip)]
    printed: u32,
}

impl Story {
    /// Returns the steps up to the one that shows the goal or violates the named property.
    pub(crate) fn of(witness: &Witness) -> Self {
        Self::until(&witness.scenario, witness.cursor, witness.property)
    }

    /// Formats the steps of a job's run with an early timeout, or returns an empty string if it has
    /// none.
    pub(crate) fn of_early_timeout(job: &Job) -> String {
        let text = |run| format!("\nThe run with an early timeout:{}", Self::of(run).text());
        job.early_timeout_run().map_or_default(text)
    }

    /// Returns the steps of a run up to a cursor, or else up to the first violation of a property.
    pub(crate) fn until(scenario: &Scenario, cursor: Option<u32>, property: Option<&str>) -> Self {
        let trace = simulate(scenario);
        let violation = || property.map(|id| first_violation(&trace, id));
        let shown = cursor.or_else(violation).unwrap_or(trace.len());
        let endless = shown == trace.len() && trace.end != End::Quiet;
        let printed = if endless { before_repetition(&trace) } else { shown };
        Self { steps: (0..shown).map(|step| Step::of(&trace, step)).collect(), endless, printed }
    }

    /// Formats the steps as a table with their source lines.
    pub(crate) fn text(&self) -> String {
        let mut text = String::new();
        if !self.steps.is_empty() {
            text.push_str("\n  step  line\n");
        }
        for (number, step) in (1..=self.printed).zip(&self.steps) {
            let line = step.line.map_or_else(String::new, |line| line.to_string());
            let _ = writeln!(text, "{number:6}{line:>6}  {}", step.sentence);
        }
        if self.endless {
            text.push_str("The run continues like this and never finishes.\n");
        }
        text
    }
}

/// Returns the number of steps after which a property is first violated.
fn first_violation(trace: &Trace, id: &str) -> u32 {
    let is_violated = |cursor| {
        Verdict::asking(trace, cursor, &[id])
            .property(id)
            .is_some_and(|it| it.ruling == Ruling::Violated)
    };

    // A violated property stays violated, so bisection finds the step.
    let (mut before, mut at) = (0, trace.len());
    while before + 1 < at {
        let middle = before.midpoint(at);
        if is_violated(middle) { at = middle } else { before = middle }
    }
    at
}

/// Returns the number of steps after which an endless run only repeats itself.
fn before_repetition(trace: &Trace) -> u32 {
    let last_intervention = trace.steps.iter().rposition(|step| step.intervention.is_some());
    let start: u32 = bounded(last_intervention.map_or(0, |step| step + 1));

    let mut seen = BTreeSet::new();
    let mut end = start;
    for step in (start..trace.len()).take(MAX_ENDLESS_STEPS) {
        let Step { line, sentence, .. } = Step::of(trace, step);
        if seen.insert((line, sentence)) {
            end = step + 1;
        }
    }
    end
}
