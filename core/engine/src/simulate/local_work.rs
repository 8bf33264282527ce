//! Determines the results of local work from the scenario's votes and any injected failures.

use alloc::{vec, vec::Vec};

use coordinator_protocols::protocol::{ProcessId, RefusalsLeft, Setup, Work, WorkOutcome};

use crate::{
    event::Event,
    fault::Fault,
    scenario::{Scenario, WorkOutcomes},
    world::Observer,
};

/// The results of local work. A failure is fixed when the work begins, and a refusal when it ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LocalWork {
    outcomes: WorkOutcomes,
    /// The remaining number of failures for each process, where 0 means unlimited.
    failing: Vec<Option<u16>>,
    refusals: Vec<RefusalsLeft>,
    /// The work in progress at each process, with its result.
    under_way: Vec<Vec<(Work, WorkOutcome)>>,
}

impl LocalWork {
    pub(super) fn new(scenario: &Scenario, setup: &Setup) -> Self {
        let processes = setup.processes.len();
        Self {
            outcomes: scenario.work_outcomes(setup),
            failing: vec![None; processes],
            refusals: vec![RefusalsLeft::new(setup); processes],
            under_way: vec![vec![]; processes],
        }
    }

    /// Returns the result that work in progress has if it ends now.
    pub(super) fn outcome_of(&self, process: ProcessId, work: Work) -> WorkOutcome {
        let under_way = &self.under_way[process.index()];
        let known = under_way.iter().find(|(other, _)| *other == work);
        let planned =
            known.map_or_else(|| self.outcomes.of(process, work), |(_, outcome)| *outcome);
        self.outcome_now(process, work, planned)
    }

    /// Returns the result of work that ends now, given the result that was planned when it began.
    pub(super) fn outcome_now(
        &self,
        process: ProcessId,
        work: Work,
        planned: WorkOutcome,
    ) -> WorkOutcome {
        self.refusals[process.index()].outcome(work, planned)
    }

    /// Returns the remaining number of failures for each process.
    pub(super) fn failures_left(&self) -> &[Option<u16>] {
        &self.failing
    }

    /// Returns how future work ends, or `None` while that depends on a count of failures.
    pub(super) fn future_outcome(&self, process: ProcessId, work: Work) -> Option<WorkOutcome> {
        match (self.failing[process.index()], self.outcomes.of(process, work)) {
            (Some(0), _) | (_, WorkOutcome::Failed) => Some(WorkOutcome::Failed),
            (Some(_), _) => None,
            (None, planned) => Some(self.outcome_now(process, work, planned)),
        }
    }

    fn next_outcome(&mut self, process: ProcessId, work: Work) -> WorkOutcome {
        let failing = &mut self.failing[process.index()];
        let Some(times) = *failing else {
            return self.outcomes.of(process, work);
        };

        // A count of 0 is unlimited, and stays 0.
        *failing = if times == 1 { None } else { Some(times.saturating_sub(1)) };
        WorkOutcome::Failed
    }

    /// Updates the state of local work from an event.
    pub(super) fn observe(&mut self, event: &Event) {
        match event {
            Event::WorkBegan { process, work } => {
                let outcome = self.next_outcome(*process, *work);
                self.under_way[process.index()].push((*work, outcome));
            }
            Event::WorkEnded { process, work, outcome } => {
                self.refusals[process.index()].observe(*work, *outcome);
                let under_way = &mut self.under_way[process.index()];
                if let Some(place) = under_way.iter().position(|(other, _)| other == work) {
                    under_way.remove(place);
                }
            }
            Event::Fault { process, fault: Fault::Fail { times, .. } } => {
                self.failing[process.index()] = Some(*times);
            }
            Event::Crashed { process, .. } => self.under_way[process.index()].clear(),
            _ => {}
        }
    }
}

/// Tracks local work when no trace is being recorded.
impl Observer for LocalWork {
    fn watches(&self) -> bool {
        false
    }

    fn see(&mut self, event: Event) {
        self.observe(&event);
    }
}
