//! Finds a run in which a saga stalls because a failure is never repaired.
//!
//! The search for a blocked saga assumes a repair, which the search of a commit protocol does not.

use alloc::{vec, vec::Vec};

use coordinator_engine::{
    scenario::{Environment, Fault, Scenario, Trigger},
    simulate::{continued, simulate},
    trace::Trace,
};
use coordinator_protocols::protocol::WorkOutcome;

use crate::{compare::LockTimes, story::Ending};

/// A run that ends with an unfinished saga and an unrepaired failure.
pub(super) struct Stall {
    pub(super) scenario: Scenario,
    /// Whether only some of the steps are in effect. A saga of one step is never half done.
    pub(super) is_half_done: bool,
}

impl Stall {
    /// Tries the user's own run, and then crashes in the searched `case`. Returns the first run
    /// that stalls half done, or else the first that stalls.
    pub(super) fn find(run: &Trace, case: &Scenario) -> Option<Self> {
        let replays = crashes(case).into_iter().filter_map(|crash| Self::of(&simulate(&crash)));
        Self::of(run).into_iter().chain(replays).min_by_key(|stall| !stall.is_half_done)
    }

    fn of(run: &Trace) -> Option<Self> {
        let last = run.snapshot(run.len());
        let needs_repair = !last.cuts.is_empty() || last.processes.iter().any(|view| !view.up);
        if !needs_repair || Ending::of_run(run) != Ending::Undecided || continued(run).is_some() {
            return None;
        }

        let is_half_done = LockTimes::at(run, run.len())?.half_done.is_open();
        Some(Self { scenario: run.scenario.clone(), is_half_done })
    }
}

/// Returns a run for each process, in which it crashes just after the first step.
fn crashes(case: &Scenario) -> Vec<Scenario> {
    let setup = case.setup();
    let Some(first) = setup.workers().into_iter().next() else { return vec![] };
    let trigger = Trigger::AfterWrite { process: first, nth: 1 };

    let mut draft = case.draft();
    draft.votes.fill(WorkOutcome::Done);
    draft.environment = Environment::default();
    draft.notes.title.clear();
    setup
        .ids()
        .filter_map(|id| draft.clone().with(trigger.clone(), Fault::Crash(id)).build().ok())
        .collect()
}
