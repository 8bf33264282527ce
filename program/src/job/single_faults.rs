//! Lists the runs of a program with at most one refusal and one fault.

use coordinator_engine::{
    event::Event,
    fault::{Budget, Fault},
    scenario::{Draft, Intervention, Scenario, Trigger},
    simulate::simulate_prefix,
    trace::Trace,
};
use coordinator_protocols::protocol::WorkOutcome;

use crate::rules::MAX_STEPS;

/// An iterator over those runs. The runs without a fault come first, and every crash is repaired.
pub(super) struct SingleFaults {
    /// The runs that are still to be played, last first.
    pending: Vec<Draft>,
    /// The kinds of fault that the task has.
    budget: Budget,
}

impl SingleFaults {
    pub(super) fn new(cases: &[Scenario], budget: Budget) -> Self {
        let mut pending = Vec::new();
        for scenario in cases {
            pending.push(scenario.draft());
            for index in 0..scenario.votes.len() {
                let mut draft = scenario.draft();
                draft.votes[index] = WorkOutcome::Refused;
                pending.push(draft);
            }
        }
        pending.reverse();
        Self { pending, budget }
    }

    /// Returns each single fault that can follow a send or a write of a run, with its repair.
    fn faults(&self, trace: &Trace) -> Vec<Vec<Intervention>> {
        let mut all = Vec::new();
        for step in 0..trace.len() {
            let after =
                |steps: u32, fault| Intervention { trigger: Trigger::Step(step + steps), fault };
            for event in trace.events_of(step) {
                if let Event::Sent { message, .. } = event {
                    let message = trace.messages[message.index()].named();
                    all.extend(
                        (self.budget.losses > 0).then(|| vec![after(1, Fault::Drop(message))]),
                    );
                    all.extend(
                        (self.budget.duplicates > 0)
                            .then(|| vec![after(1, Fault::Duplicate(message))]),
                    );
                }

                if let Event::Sent { from: process, .. } | Event::Wrote { process, .. } = *event
                    && self.budget.recoveries > 0
                {
                    all.push(vec![
                        after(1, Fault::Crash(process)),
                        after(2, Fault::Recover(process)),
                    ]);
                }
            }
        }
        all
    }
}

impl Iterator for SingleFaults {
    type Item = Trace;

    fn next(&mut self) -> Option<Trace> {
        let scenario = std::iter::from_fn(|| self.pending.pop()).find_map(|it| it.build().ok())?;
        let trace = simulate_prefix(&scenario, MAX_STEPS);
        if scenario.interventions.is_empty() {
            let faulty = self.faults(&trace).into_iter().rev();
            self.pending.splice(
                0..0,
                faulty.map(|interventions| Draft { interventions, ..scenario.draft() }),
            );
        }
        Some(trace)
    }
}
