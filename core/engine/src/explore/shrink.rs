//! Shrinks a run to the fewest interventions that give the same outcome.

use alloc::vec::Vec;

use coordinator_protocols::{
    num::bounded,
    protocol::{Decision, ProcessSet},
};

use crate::{
    analysis::verdict::{Occurrence, Ruling, Verdict},
    event::Event,
    scenario::{Fault, Intervention, Scenario, Trigger},
    simulate::{is_recorded, simulate},
    trace::Trace,
};

/// The outcome of a run that shrinking preserves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// The property with this id is violated. It may be an anomaly that the store's level allows.
    Violated(&'static str),
    /// A process is blocked at the end.
    Blocked,
    /// No violation or blocking occurred. Holds the decision of each process, in setup order.
    Decided(Vec<Option<Decision>>),
}

impl Symptom {
    /// Returns the symptom of a run.
    pub fn of(trace: &Trace) -> Self {
        let verdict = Verdict::at(trace, trace.len());
        match verdict.violated() {
            Some(broken) => Self::Violated(broken.id),
            None if verdict.blocked != ProcessSet::EMPTY => Self::Blocked,
            None => match Occurrence::allowed(trace, trace.len()).first() {
                Some(found) => Self::Violated(found.anomaly.id()),
                None => Self::Decided(verdict.decisions),
            },
        }
    }

    fn shows(&self, trace: &Trace) -> bool {
        match self {
            Self::Violated(id) => Verdict::asking(trace, trace.len(), &[id])
                .property(id)
                .is_some_and(|it| it.ruling == Ruling::Violated),
            Self::Blocked => !trace.blocked_at(trace.len()).is_empty(),
            Self::Decided(_) => Self::of(trace) == *self,
        }
    }
}

/// Up to this many interventions, all subsets are tried in order of size, so that the result is
/// minimal.
const FEW: usize = 10;
/// The maximum number of runs to simulate.
const MAX_RUNS: u32 = 4_000;

/// Returns the scenario with the fewest of its interventions that give the same outcome. Step
/// triggers are replaced by event triggers if that preserves the outcome.
pub fn shrink(scenario: &Scenario) -> Scenario {
    let trace = simulate(scenario);
    let mut shrinking =
        Shrinking { symptom: Symptom::of(&trace), rules: broken_rules(&trace), runs: 0 };

    let mut best = shrinking.with_plain_moments(scenario.clone());
    best = shrinking.without_halves(best);
    best = shrinking.with_plain_moments(best);
    shrinking.least_of_all(best)
}

struct Shrinking {
    symptom: Symptom,
    rules: Vec<usize>,
    runs: u32,
}

/// Returns the broken rules of a design, which a symptom does not tell apart.
fn broken_rules(trace: &Trace) -> Vec<usize> {
    trace.design_run().map_or_default(|run| run.broken().collect())
}

impl Shrinking {
    /// Returns the scenario with these interventions, if all take effect and the outcome is
    /// unchanged.
    fn try_with(&mut self, scenario: &Scenario, these: &[Intervention]) -> Option<Scenario> {
        if self.runs >= MAX_RUNS {
            return None;
        }
        self.runs += 1;

        let mut draft = scenario.draft();
        draft.interventions.clear();
        draft.interventions.extend_from_slice(these);
        let scenario = draft.build().ok()?;
        let trace = simulate(&scenario);
        // A costly run of a design counts as several.
        self.runs += bounded::<u32>(trace.design_work() / 50_000);

        let is_alike = self.symptom.shows(&trace) && broken_rules(&trace) == self.rules;
        (trace.refused.is_empty() && is_alike && is_recorded(&scenario)).then_some(scenario)
    }

    /// Removes interventions by delta debugging (Zeller, Hildebrandt, 2002): first halves, then
    /// quarters, and finally single ones.
    fn without_halves(&mut self, mut best: Scenario) -> Scenario {
        let mut size = best.interventions.len().div_ceil(2);
        while size > 0 {
            let mut place = 0;
            while place < best.interventions.len() {
                let end = (place + size).min(best.interventions.len());
                let kept: Vec<bool> =
                    (0..best.interventions.len()).map(|at| !(place..end).contains(&at)).collect();
                match self.try_with(&best, &selected(&best, &kept)) {
                    Some(smaller) => best = smaller,
                    None => place = end,
                }
            }
            size = if size == 1 { 0 } else { size.div_ceil(2) };
        }
        best
    }

    /// Tries every subset, smallest first.
    fn least_of_all(&mut self, best: Scenario) -> Scenario {
        let count = best.interventions.len();
        if count > FEW {
            return best;
        }

        let mut selections: Vec<u32> = (0..1 << count).collect();
        selections.sort_by_key(|selection| selection.count_ones());
        for selection in selections {
            let kept: Vec<bool> = (0..count).map(|at| selection & (1 << at) != 0).collect();
            if let Some(least) = self.try_with(&best, &selected(&best, &kept)) {
                return least;
            }
        }
        best
    }

    /// Replaces step triggers with event triggers.
    fn with_plain_moments(&mut self, mut best: Scenario) -> Scenario {
        for place in 0..best.interventions.len() {
            let trace = simulate(&best);
            for trigger in plain_moments(&trace, place) {
                let mut these = best.interventions.clone();
                these[place].trigger = trigger;
                if let Some(plain) = self.try_with(&best, &these) {
                    best = plain;
                    break;
                }
            }
        }
        best
    }
}

/// Returns the kept interventions, adjusting step triggers for earlier ones that were removed.
fn selected(scenario: &Scenario, kept: &[bool]) -> Vec<Intervention> {
    let gone = |step: u32| {
        let before = scenario.interventions.iter().zip(kept).filter(|(other, kept)| {
            !**kept && matches!(other.trigger, Trigger::Step(at) if at < step)
        });
        bounded::<u32>(before.count())
    };

    let chosen = scenario.interventions.iter().zip(kept).filter(|(_, kept)| **kept);
    chosen
        .map(|(intervention, _)| match intervention.trigger {
            Trigger::Step(at) => {
                let trigger = Trigger::Step(at.saturating_sub(gone(at)).max(1));
                Intervention { trigger, fault: intervention.fault }
            }
            _ => intervention.clone(),
        })
        .collect()
}

/// Returns candidate replacements for an intervention's step trigger, simplest first.
fn plain_moments(trace: &Trace, place: usize) -> Vec<Trigger> {
    let intervention = &trace.scenario.interventions[place];
    let Trigger::Step(step) = intervention.trigger else {
        return Vec::new();
    };

    match &intervention.fault {
        Fault::Drop(message) | Fault::Duplicate(message) | Fault::Deliver(message) => {
            alloc::vec![Trigger::Sent(*message)]
        }
        Fault::Crash(process) => {
            let (mut writes, mut sends) = (0, 0);
            for event in trace.events_until(step) {
                match event {
                    Event::Wrote { process: by, .. } if by == process => writes += 1,
                    Event::Sent { from, .. } if from == process => sends += 1,
                    _ => {}
                }
            }

            let process = *process;
            let after_send = (sends > 0).then_some(Trigger::AfterSend { process, nth: sends });
            let after_write = (writes > 0).then_some(Trigger::AfterWrite { process, nth: writes });
            let before_write = Some(Trigger::BeforeWrite { process, nth: writes + 1 });
            [before_write, after_write, after_send].into_iter().flatten().collect()
        }
        _ => Vec::new(),
    }
}
