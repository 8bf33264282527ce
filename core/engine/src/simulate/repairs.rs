//! Finds the repairs that unblock processes, by simulating each one.

use alloc::vec::Vec;

use coordinator_protocols::protocol::{ProcessId, ProcessSet};

use super::{continued, simulate};
use crate::{
    fault::Fault,
    scenario::{Draft, Intervention, Notes, Trigger},
    trace::Trace,
};

/// The maximum number of repairs to try. A longer list would not help the user.
const MAX_REPAIRS: usize = 16;

/// A repair after which blocked processes learn the outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Repair {
    /// The repair to apply: restarting a process or healing the network.
    pub fault: Fault,
    /// The processes that this repair alone unblocks, assuming no further faults.
    pub frees: ProcessSet,
}

/// Returns the repairs that free at least one process that is blocked after `cursor` steps. There
/// may be none, because some processes need two repairs and some cannot be freed at all.
///
/// ```
/// use coordinator_engine::{fault::Fault, scenario, simulate::{repairs, simulate}};
/// use coordinator_protocols::protocol::ProcessId;
///
/// let blocks = scenario::entry("2pc-coordinator-crash").expect("it is in the library");
/// let trace = simulate(&blocks.scenario());
/// let found = repairs(&trace, trace.len());
/// assert_eq!(found[0].fault, Fault::Recover(ProcessId(0)), "the coordinator is to restart");
/// assert_eq!(found[0].frees, trace.blocked_at(trace.len()));
/// ```
pub fn repairs(trace: &Trace, cursor: u32) -> Vec<Repair> {
    let blocked = trace.blocked_at(cursor);
    if blocked.is_empty() {
        return Vec::new();
    }

    let now = trace.snapshot(cursor);
    let down = trace.setup.ids().zip(&now.processes).filter(|(_, process)| !process.up);
    let mut candidates: Vec<_> = down.map(|(id, _)| Fault::Recover(id)).collect();
    if !now.cuts.is_empty() {
        candidates.push(Fault::Heal);
    }

    candidates
        .into_iter()
        .take(MAX_REPAIRS)
        .filter_map(|fault| try_repair(trace, cursor, fault, blocked))
        .collect()
}

/// Returns the repair that `fault` makes at the cursor, if it frees any of the `blocked` processes.
fn try_repair(trace: &Trace, cursor: u32, fault: Fault, blocked: ProcessSet) -> Option<Repair> {
    let after = with_repair(trace, cursor, fault)?;
    let end = after.of_groups().snapshot(after.len());

    let is_free = |id: &ProcessId| {
        let process = &end.processes[id.index()];
        process.up && !process.in_doubt()
    };
    let frees: ProcessSet = blocked.into_iter().filter(is_free).collect();
    if frees.is_empty() { None } else { Some(Repair { fault, frees }) }
}

/// Simulates the run up to the cursor, applies the repair, and continues without further
/// interventions.
fn with_repair(trace: &Trace, cursor: u32, fault: Fault) -> Option<Trace> {
    let mut draft = Draft { notes: Notes::default(), ..trace.scenario.draft() };

    let happened: Vec<u16> =
        trace.steps[..cursor as usize].iter().filter_map(|step| step.intervention).collect();
    let mut place = 0;
    draft.interventions.retain(|_| {
        place += 1;
        happened.contains(&(place - 1))
    });
    draft.interventions.push(Intervention { trigger: Trigger::Step(cursor), fault });

    // Building fails if the scenario already has the maximum number of interventions.
    let repaired = simulate(&draft.build().ok()?);
    Some(continued(&repaired).map_or(repaired, |longer| simulate(&longer)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario;

    fn of_run(id: &str) -> (Trace, Vec<Repair>) {
        let trace = simulate(&scenario::entry(id).expect("in the library").scenario());
        let found = repairs(&trace, trace.len());
        (trace, found)
    }

    #[test]
    fn where_no_process_is_blocked_nothing_is_to_be_repaired() {
        assert_eq!(of_run("2pc-commit").1, []);
    }

    #[test]
    fn the_end_of_a_cut_frees_those_behind_it() {
        for entry in scenario::LIBRARY {
            let trace = simulate(&entry.scenario());
            let end = trace.len();
            for repair in repairs(&trace, end) {
                let now = trace.snapshot(end);
                match repair.fault {
                    Fault::Heal => assert!(!now.cuts.is_empty(), "{}", entry.id),
                    Fault::Recover(id) => assert!(!now.processes[id.index()].up, "{}", entry.id),
                    other => panic!("{}: {other:?} repairs nothing", entry.id),
                }
                assert!(repair.frees.into_iter().all(|id| trace.blocked_at(end).contains(id)));
            }
        }
    }

    #[test]
    fn a_process_that_never_asks_is_not_freed_by_a_restart() {
        let (trace, found) = of_run("2pc-xa-orphan");
        assert!(trace.blocked_at(trace.len()).contains(ProcessId(1)));
        assert_eq!(found, []);
    }
}
