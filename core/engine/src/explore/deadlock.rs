//! Looks for a deadlock of a store's script without faults, and for a change to the script that
//! prevents it.
//!
//! The search covers only the locks of the statements, so it is much cheaper than a model check. A
//! cycle that it finds counts only once the simulator has reproduced it.

mod locks;
#[cfg(test)]
mod tests;

use alloc::{boxed::Box, vec, vec::Vec};

use coordinator_protocols::protocol::{Level, OptionKind, WorkOutcome};

use crate::{
    analysis::history::{Replay, Wait},
    program::Workload,
    scenario::{Draft, Environment, Link, Notes, Scenario},
    simulate::simulate,
    trace::Trace,
};
use locks::Locks;

/// The result of the search for a deadlock.
pub enum DeadlockSearch {
    /// The transactions cannot deadlock without a fault, or the run is not one of a built-in store.
    None,
    /// The simulator has reproduced a deadlock.
    Found(Box<Deadlock>),
    /// The locks allow a cycle of waits, but the simulator has not reproduced it.
    Unconfirmed,
}

/// A simulated run in which transactions wait for each other.
pub struct Deadlock {
    /// The record of the run.
    pub trace: Trace,
    /// The first cursor at which the cycle stands.
    pub cursor: u32,
    /// The waits that form the cycle.
    pub cycle: Vec<Wait>,
    /// A change after which the search finds no cycle.
    pub remedy: Option<Remedy>,
}

/// A change to the locks of a script.
#[derive(Debug, PartialEq, Eq)]
pub struct Remedy {
    /// The keys that every transaction must lock in this order. It is empty if the order can stay.
    pub lock_order: Vec<u8>,
    /// The keys to read `for update`, each with the transactions that would otherwise upgrade a
    /// shared lock on it.
    pub for_update: Vec<(u8, Vec<u8>)>,
}

impl DeadlockSearch {
    /// Searches every order of a scenario's statements, at its level and with its shards.
    pub fn of(scenario: &Scenario) -> Self {
        let setup = scenario.setup();
        let Some(level) = Level::of(&setup) else { return Self::None };
        if uses_wait_die(scenario) {
            return Self::None;
        }
        let Some(workload) = Workload::of(&setup) else { return Self::None };

        let locks = Locks::of(&workload, level);
        let Some(order) = locks.order_to_deadlock() else { return Self::None };

        let replay = ordered(scenario, &workload, &order).map(|run| simulate(&run));
        let Some(((cursor, cycle), trace)) = replay.and_then(|run| Some((first_cycle(&run)?, run)))
        else {
            return Self::Unconfirmed;
        };
        Self::Found(Box::new(Deadlock { trace, cursor, cycle, remedy: locks.remedy() }))
    }
}

impl Deadlock {
    /// Returns a link that opens the run where the cycle stands.
    pub fn link(&self) -> Link {
        let (cursor, check) = (Some(self.cursor), Some(self.trace.digest()));
        Link { cursor, check, ..Link::new(self.trace.scenario.clone()) }
    }
}

/// Returns whether a store lets only older transactions wait for younger ones, so that no cycle can
/// form.
fn uses_wait_die(scenario: &Scenario) -> bool {
    let info = scenario.info();
    info.option("deadlock").is_some_and(|option| match info.options[option].kind {
        OptionKind::Choice(policies) => {
            policies[usize::from(scenario.options.get(option))].id == "wait-die"
        }
        OptionKind::Number { .. } => false,
    })
}

/// Returns the run of a script in an order, without the faults, refusals and durations of the given
/// run.
fn ordered(scenario: &Scenario, workload: &Workload, order: &[u8]) -> Option<Scenario> {
    let draft = Draft {
        votes: vec![WorkOutcome::Done; scenario.votes.len()],
        interventions: Vec::new(),
        notes: Notes::default(),
        environment: Environment::default(),
        ..scenario.draft()
    };
    draft.with_workload(workload.with_order(order).ok()?).ok()?.build().ok()
}

/// Returns the first cycle of waits in a run, with its cursor.
fn first_cycle(trace: &Trace) -> Option<(u32, Vec<Wait>)> {
    let mut replay = Replay::new(trace)?;
    (0..trace.len()).find_map(|step| {
        replay.apply(step);
        let cycle = replay.history.deadlock();
        (!cycle.is_empty()).then_some((step + 1, cycle))
    })
}
