//! Tracks which processes have had PRE-COMMIT in three-phase commit. The termination rules depend
//! on it, but a process's state no longer shows it once the process has decided.
//!
//! ```
//! use coordinator_core::{analysis::pre_commits::{self, PreCommit}, scenario, simulate::simulate};
//!
//! let trace = simulate(&scenario::entry("3pc-split-brain").unwrap().scenario());
//! let [checkout, p1, p2] = ["C", "p1", "p2"].map(|name| trace.setup.named(name).unwrap());
//! let all = pre_commits::at(&trace, trace.len());
//! assert_eq!(all[p1.index()], PreCommit::Accepted(checkout));
//! assert_eq!(all[p2.index()], PreCommit::Missing);
//! ```

use alloc::{vec, vec::Vec};

use crate::{
    event::Event,
    protocol::{OutcomeStatus, ProcessId},
    trace::Trace,
    vocabulary::commit::three_phase,
};

/// How far a process has come in the phase between the vote and the decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PreCommit {
    /// It has not voted YES, so the phase does not concern it.
    NotPrepared,
    /// It has voted YES, and has received no PRE-COMMIT.
    Missing,
    /// It has received PRE-COMMIT, but has not entered that state.
    Received,
    /// It has entered the state on a PRE-COMMIT from this process.
    Accepted(ProcessId),
    /// It has entered the state by itself, as a coordinator.
    Began,
    /// It has entered the opposite state, PRE-ABORT, which only the protocols with quorums have.
    PreAborted,
}

/// Returns whether a run is of a built-in three-phase commit.
pub fn applies(trace: &Trace) -> bool {
    trace.setup.is_built_in()
        && matches!(trace.scenario.info().id, three_phase::ID | three_phase::QUORUM_ID)
}

/// Returns the progress of every process after `cursor` steps, or nothing unless the run is of
/// three-phase commit.
pub fn at(trace: &Trace, cursor: u32) -> Vec<PreCommit> {
    let count = if applies(trace) { trace.setup.processes.len() } else { 0 };
    // The second field is the sender of the PRE-COMMIT that the process is handling.
    let mut all = vec![(PreCommit::NotPrepared, None); count];
    for event in trace.events_until(cursor.min(trace.len())) {
        let Some((progress, sender)) = event.process().and_then(|id| all.get_mut(id.index()))
        else {
            continue;
        };

        match event {
            Event::Received { message, .. } => {
                let message = &trace.messages[message.index()];
                *sender = (message.name == three_phase::PRE_COMMIT).then_some(message.from);
                if sender.is_some() && *progress == PreCommit::Missing {
                    *progress = PreCommit::Received;
                }
            }
            Event::TimedOut { .. } => *sender = None,
            Event::Changed { status, .. } => {
                *progress = match (&*status.state, *progress) {
                    (three_phase::QUORUM_PRE_ABORTED, _) => PreCommit::PreAborted,
                    (_, known @ (PreCommit::Accepted(_) | PreCommit::Began)) => known,
                    (
                        three_phase::COORDINATOR_PRE_COMMITTED
                        | three_phase::PRE_COMMITTED
                        | three_phase::QUORUM_PRE_COMMITTED,
                        _,
                    ) => sender.map_or(PreCommit::Began, PreCommit::Accepted),
                    (_, PreCommit::NotPrepared)
                        if status.outcome_status == OutcomeStatus::InDoubt =>
                    {
                        PreCommit::Missing
                    }
                    (_, known) => known,
                };
            }
            _ => {}
        }
    }

    all.into_iter().map(|(progress, _)| progress).collect()
}
