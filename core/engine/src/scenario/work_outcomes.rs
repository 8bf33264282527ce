//! The result of each process's local work, unless an intervention makes it fail.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{ProcessId, Setup, Work, WorkOutcome};

use super::Scenario;

/// The result of each process's local work, unless an intervention makes it fail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkOutcomes(Vec<WorkOutcome>);

impl Scenario {
    /// Returns the result of each process's local work, unless an intervention makes it fail. The
    /// nth vote belongs to the nth worker.
    pub fn work_outcomes(&self, setup: &Setup) -> WorkOutcomes {
        let mut votes = self.votes.iter().copied();
        let outcome = |id: ProcessId| {
            let works = setup.processes[id.index()].role.works();
            works.then(|| votes.next()).flatten().unwrap_or(WorkOutcome::Done)
        };
        WorkOutcomes(setup.ids().map(outcome).collect())
    }
}

impl WorkOutcomes {
    /// Returns the result of a process's local work. A compensation always succeeds, regardless of
    /// the process's vote.
    pub fn of(&self, id: ProcessId, work: Work) -> WorkOutcome {
        match work {
            Work::Compensate(_) => WorkOutcome::Done,
            Work::Prepare | Work::Step(_) => self.0[id.index()],
        }
    }

    /// Returns whether the local work of two processes has the same result.
    pub fn are_alike(&self, one: ProcessId, other: ProcessId) -> bool {
        self.0[one.index()] == self.0[other.index()]
    }
}
